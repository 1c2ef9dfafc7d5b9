/** A real store has several habits at once. The suite must accuse it only where a scenario triggers its flaw. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { failsOnlyByItsFlaw } from '../support/go-habits-run.js';
import { withGo } from '../support/go-store.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-go-habits-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

withGo('in a whole run, each required failure follows from a cancelled call of the scenario', async (t) => {
  await failsOnlyByItsFlaw(t, home, []);
});
