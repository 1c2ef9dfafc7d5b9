/** A default `explore` finds bugs that no scenario was written for, and saves each as a regression test. */
import test, { type ExecutionContext } from 'ava';
import { explore } from '../../conformance/runner/explore/explore.js';
import { DEFAULT_SEEDS, failedChecks, firstFailure } from '../support/explore.js';
import { EXAMPLE_BUGS, exampleWith, GO_BUGS, goStoreWith, type HistoryBug } from '../support/history-bugs.js';
import { withGo } from '../support/with-go.js';

/** Shrinking takes most of the time, so only these are shrunk: a burst, an RPC, and a violation under `proposal`. */
const SHRUNK = ['scan-reads-one-page', 'keys-read-before-the-wait', 'already-encrypted'];

async function isFound(t: ExecutionContext, name: string, bug: HistoryBug, commandWith: (bug?: string) => string[]) {
  const { seed: hint, kind, profile = 'repaired' } = bug;
  const [faulty, correct] = [{ command: commandWith(name), profile }, { command: commandWith(), profile }];
  const failure = await firstFailure(faulty, [hint, ...DEFAULT_SEEDS]);
  t.log(`seed ${failure?.seed}: ${failure?.kind}`);
  t.regex(failure?.kind ?? '', kind);
  const seed = failure?.seed ?? hint;
  t.is(await firstFailure(correct, [seed]), undefined);
  if (!SHRUNK.includes(name) && !('CUTCHECK_SEEDS' in process.env)) return;

  const { counterexamples = [] } = await explore({ ...faulty, slow: 20, from: seed, histories: 1 }) ?? {};
  t.is(counterexamples.length, 1);
  for (const saved of counterexamples) {
    t.true(saved.steps < 60, `${saved.steps} steps`);
    t.notDeepEqual(await failedChecks(faulty, saved), []);
    t.deepEqual(await failedChecks(correct, saved), []);
  }
}

for (const [name, bug] of Object.entries(GO_BUGS)) {
  withGo(`explore fails a Go store that ${bug.does}`, (t) => isFound(t, name, bug, goStoreWith));
}

for (const [name, bug] of Object.entries(EXAMPLE_BUGS)) {
  test.serial(`explore fails an example that ${bug.does}`, (t) => isFound(t, name, bug, exampleWith));
}
