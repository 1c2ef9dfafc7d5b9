/** An unchanged store meets the list of known failures that an earlier release has recorded for it. */
import { join } from 'node:path';
import test from 'ava';
import { report } from '../../conformance/driver/report-schema.js';
import { cutcheck, home, json } from '../support/released-files.js';
import { exampleOf } from '../support/released-kits.js';

/** The lists were recorded with the same options and selection. */
const OPTIONS = ['--profile', 'proposal', '--seed', '01', '--slow', '10', '--jobs', '1'];
const NO_RACES = ['--skip', 'preempt/**', '--skip', 'race/**'];
const LISTS = [
  ['701d135', 'example', []], ['701d135', 'upstream', NO_RACES],
  ['8398840', 'example', []], ['8398840', 'upstream', NO_RACES],
  ['79508d9', 'example', NO_RACES], ['79508d9', 'upstream', NO_RACES], ['ef697f3', 'example', NO_RACES],
] as const;

/** Real bugs of the released examples: by the list, the required checks that find one, each with the bug. */
const RELEASED_BUGS: Readonly<Record<string, Readonly<Record<string, string>>>> = {};

for (const [release, store, selection] of LISTS) {
  test.serial(`${store} meets its list of ${release}, and one line counts the newer failures`, async (t) => {
    const list = join(home, release, `lists/${store}.txt`);
    const adapter = store === 'example' ? ['--', ...exampleOf(release).build(false)] : ['--composition', store];
    const { stdout } = await cutcheck('run', ...OPTIONS, ...selection, '--baseline', list, '--out', 'out', ...adapter);
    const { baseline, failures } = report.parse(json('out/report.json'));
    const required = new Set(failures.filter((one) => one.required).map(({ check }) => check));
    // A new required check may find another fault of upstream.
    if (store === 'upstream') t.true(required.size > 0);
    else t.deepEqual([...required].sort(), Object.keys(RELEASED_BUGS[release] ?? {}).sort());
    t.deepEqual(baseline?.differing.filter(({ check, since }) => since === undefined || !required.has(check)), []);
    t.regex(stdout, /^note: .* is older than \d+ failures? that the profile allows; .*--record/m);
  });
}
