/** Mistakes that stores have made in their guards and epochs. Each fails a run that selects only its scenario. */
import test from 'ava';
import type { Profile } from '../../conformance/protocol/messages.js';
import { startsServed } from '../../conformance/driver/process/in-process.js';
import { verdictsOf } from '../../conformance/selftest/drive.js';
import { scenariosOf } from '../../conformance/selftest/judged.js';
import { serveCommand } from '../../conformance/selftest/mutants/serve.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';

const whole = { name: 'scenarios', checks: 0, crash: null, suite: { ...loadSuite(), checks: [], invariantChecks: [] } };

/** The verdicts on the run and on one check, for the reference with these arguments. */
async function judge(check: string, profile: Profile, ...args: string[]): Promise<[string, string]> {
  const { suite } = scenariosOf(whole, (id) => check.startsWith(`${id}/`));
  const options = { profile, slow: 10, start: startsServed({ serveCommand }) };
  const { verdict, verdicts } = await verdictsOf(['-', '-', '--virtual', ...args], suite, options);
  return [verdict, verdicts.find((each) => each.check === check)?.verdict ?? 'not run'];
}

const MISTAKES: readonly (readonly [mutant: string, profile: Profile, check: string])[] = [
  ['last-raft-epoch-reused', 'proposal', 'guards/raft-epoch-rolled-back/epoch-not-reused'],
  ['snapshot-without-sidecar-passes', 'proposal', 'guards/snapshot-without-a-sidecar/refused'],
  ['refusal-raises-the-epoch', 'proposal', 'start/refusal-keeps-the-epochs/for-the-groups'],
  ['higher-sidecar-cutover-passes', 'proposal', 'guards/cutover-divergence/higher-cutover'],
  ['raised-epoch-not-saved', 'repaired', 'guards/row-ahead-of-the-sidecar/raft-epoch-was-saved'],
];

for (const [mutant, profile, check] of MISTAKES) {
  test.serial(`${mutant} fails ${check}`, async (t) => {
    t.deepEqual(await judge(check, profile, '--composition', profile), ['conformant', 'passed']);
    t.deepEqual(await judge(check, profile, '--mutant', mutant), ['nonconformant', 'failed']);
  });
}

test.serial("a refusal for the storage key does not pass the check of the raft key's guard", async (t) => {
  const check = 'guards/row-of-another-node/of-the-raft-key';
  const args = ['--composition', 'proposal', '--mutant', 'equal-row-refused-at-once'];
  const [, verdict] = await judge(check, 'proposal', ...args);
  t.is(verdict, 'not run');
});
