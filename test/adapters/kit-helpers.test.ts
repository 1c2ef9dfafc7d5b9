/** Correct stores that together use every helper of the TypeScript and Python kits pass the fixed selection. */
import test from 'ava';
import { runReference } from '../support/reference-run.js';
import { waitsForItsNoOp } from '../support/leader-designs.js';
import { variant } from '../support/scenario-verdicts.js';
import { allCells, withCells } from '../../conformance/suite/tables/cells.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { failuresOf, FIXED, FIXED_FOR_LEADERS, judge } from '../support/judge.js';
import { example, program, type Edit } from '../support/stores.js';
import {
  FORWARDS_TO_THE_LEADER, HAS_ITS_OWN_LAYOUT, LEAVES_THE_CHAIN_TO_THE_KIT, MUTEX_AFTER_THE_GATE, MUTEX_BEFORE_THE_GATE,
  REFUSES_EARLY_APPENDS, waitingAtTheGate, WAITS_FOR_ITS_NO_OP, wrappedIn,
} from './kits/example-variants.js';
import { REFERENCE_ADAPTERS } from './kits/reference-adapters.js';
import { withTool } from './kits/tools.js';

/** The example itself uses `timeout`, `reached`, `askMember`, `again`, `passed` and `operations`. */
const LEADERS: Readonly<Record<string, readonly Edit[]>> = {
  'a mutex after its gate, ReadIndex, Forward, its own layout and the chain of the kit': [
    ...HAS_ITS_OWN_LAYOUT,
    MUTEX_AFTER_THE_GATE, wrappedIn(WAITS_FOR_ITS_NO_OP, FORWARDS_TO_THE_LEADER, LEAVES_THE_CHAIN_TO_THE_KIT),
  ],
  'a mutex before a gate at which callers wait, tick, mayAppend, graceMs and quietMs': [
    wrappedIn(
      REFUSES_EARLY_APPENDS, waitingAtTheGate({ afterCall: 'wake();', onTick: 'wake();' }), MUTEX_BEFORE_THE_GATE,
    ),
    ['adapter.js', 'reasons: reasonsOf,', 'reasons: reasonsOf, graceMs: 30, quietMs: 1,'],
  ],
};

for (const [features, edits] of Object.entries(LEADERS)) {
  test.serial(`a leader with ${features} conforms`, async (t) => {
    const report = await judge(example, edits, FIXED_FOR_LEADERS);
    t.deepEqual(failuresOf(report), []);
    t.like(report, { verdict: 'conformant', partial: null });
  });
}

test.serial('a leader that waits for its no-op conforms to the repaired design', async (t) => {
  const library = withCells(loadSuite(), allCells().filter(({ isDefault }) => isDefault));
  const { report } = await runReference([], { ...variant('repaired', {}, waitsForItsNoOp), library });
  t.deepEqual(failuresOf(report), []);
  t.is(report.verdict, 'conformant');
});

for (const [language, commandOf] of Object.entries(REFERENCE_ADAPTERS)) {
  withTool(language, `a replica in ${language} that decides, and has its own format, conforms`, async (t) => {
    const report = await judge(program(...commandOf('--decides', '--own')), [], FIXED);
    t.deepEqual(failuresOf(report), []);
    t.like(report, { verdict: 'conformant', partial: null });
  });

  withTool(language, `a replica in ${language} whose state is in memory conforms`, async (t) => {
    const report = await judge(program(...commandOf('--in-memory')), [], FIXED);
    t.deepEqual(failuresOf(report), []);
    t.like(report, { verdict: 'conformant', partial: null });
  });
}
