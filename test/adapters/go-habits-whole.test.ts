/** A real store has several habits at once. The suite must accuse it only where a scenario triggers its flaw. */
import { failsOnlyByItsFlaw, FAILURES } from '../support/go-habits-run.js';
import { withGo } from '../support/go-store.js';

withGo('in the fixed selection, each required failure follows from a cancelled call of the scenario', async (t) => {
  await failsOnlyByItsFlaw(t, { fixedAnd: Object.keys(FAILURES).map((id) => `${id}/**`) });
});
