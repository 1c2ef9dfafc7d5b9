/** A real store has several habits at once. The suite must accuse it only where a scenario triggers its flaw. */
import { failsOnlyByItsFlaw, FAILURES } from '../support/go-habits-run.js';
import { withGo } from '../support/go-store.js';

/** Cells in which the audit, the kit or an invariant could accuse one of the habits. */
const INNOCENT = [
  'tables/pairs/backlog/restart/*', 'tables/pairs/tail/overwrite/*', 'tables/pairs/write-appended/install-over/*',
  'tables/key-pairs/raft-down/raft-up/*', 'preempt/write-x-cancel/*',
];

withGo('in a selection, each required failure follows from a cancelled call of the scenario', async (t) => {
  await failsOnlyByItsFlaw(t, [...INNOCENT, ...Object.keys(FAILURES).map((id) => `${id}/**`)]);
});
