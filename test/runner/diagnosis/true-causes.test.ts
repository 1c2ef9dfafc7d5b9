/** In whole runs with many failures, the heading, rule, `expected` and `got` of each cause come from one failure. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { NO_CLAUSE } from '../../../conformance/driver/events.js';
import type { Report } from '../../../conformance/driver/report-schema.js';
import { symptomOf } from '../../../conformance/runner/report/symptoms.js';
import { tally, type Tally } from '../../../conformance/runner/report/tally.js';
import { home, judged } from '../../support/puppet-run.js';
import { runReference, suite } from '../../support/reference-run.js';
import { bundleExample } from '../../tools/mutate/example/bundle.js';
import { ACTIVE_FILE, NO_MUTATION } from '../../tools/mutate/example/switches.js';

/** These clauses name a symptom. The diagnosis replaces them by the rule behind the same failure. */
const REFINED = ['6E-3/start-up-order', '6E-2/barrier-1-block'];

function checkCauses(t: ExecutionContext, { causes = [], failures }: Report, { checks }: Tally): void {
  t.true(causes.length > 20);
  for (const cause of causes) {
    const where = JSON.stringify({ ...cause, story: undefined, checks: undefined });
    const asksToApply = /applies entry \d+, (a plaintext|another cutover)/.test(cause.expected);
    const hasWrongForm = failures.some((one) => one.case === cause.case && one.check.startsWith('invariants/i1-'));
    t.false(asksToApply && hasWrongForm, where);
    // A step without a check has its clause and its words from the same fault.
    if (cause.check === undefined) continue;
    const { check, cases = [] } = checks.find((each) => each.check.id === cause.check) ?? {};
    const failure = cases.find(({ id }) => id === cause.case)?.failure;
    if (check === undefined || failure === undefined) return t.fail(`its check did not fail: ${where}`);
    // A race names the clause of its first problem.
    t.true([failure.race?.clause ?? check.clause, NO_CLAUSE].includes(cause.clause)
      || REFINED.includes(check.clause), where);
    const own = symptomOf(check, failure);
    if (cause.expected === own.expected && cause.got.includes(own.got)) continue;
    // Other words must be about the very step that the check has judged, or about the halt that it has seen.
    const isSameHalt = cause.got.includes('halts') && /halt/.test(own.got);
    t.true(isSameHalt || cause.step?.number === failure.step?.number, `${where}\nits check got: ${own.got}`);
  }
}

const library = { ...suite, checks: [] };

test.serial('every cause of the example under repaired is one failure', async (t) => {
  writeFileSync(join(home, ACTIVE_FILE), `${NO_MUTATION}`);
  const { report, events } = await judged(await bundleExample([], home), library, { slow: 60 });
  checkCauses(t, report, tally(events));
});

test.serial('every cause of the composition upstream is one failure', async (t) => {
  const { report, tallied } = await runReference(['--composition', 'upstream'], { library });
  checkCauses(t, report, tallied);
});
