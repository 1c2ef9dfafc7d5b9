/** A real store has several habits at once. The suite must accuse it only where a scenario triggers its flaw. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { failsOnlyByItsFlaw, FAILURES } from '../support/go-habits-run.js';
import { withGo } from '../support/go-store.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-go-habits-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

/** Cells in which the audit, the kit or an invariant could accuse one of the habits. */
const INNOCENT = [
  'tables/pairs/backlog/restart/*', 'tables/pairs/tail/overwrite/*', 'tables/pairs/write-appended/install-over/*',
  'tables/key-pairs/raft-down/raft-up/*', 'preempt/write-x-cancel/*',
];

withGo('in a selection, each required failure follows from a cancelled call of the scenario', async (t) => {
  await failsOnlyByItsFlaw(t, home, [...INNOCENT, ...Object.keys(FAILURES).map((id) => `${id}/**`)]);
});
