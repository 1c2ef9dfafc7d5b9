/** Correct stores that use the helpers of the Go kit pass a whole run, and stores that misuse them fail. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { runSuite } from '../../conformance/index.js';
import {
  CHAINS_TIMERS, MUTEX_AROUND_WRITES, PAUSE_ON_THE_CLOCK, pollingDrain, READS_INDEX, TAKES_COMMITTED_FOR_APPLIED,
  USES_THE_CONTEXT, USES_THE_OPTIONS, WAITS_AT_THE_GATE,
} from '../support/go-designs.js';
import { buildGoStore, buildPreemptible, withGo, type Edit } from '../support/go-store.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-go-helpers-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const STORES = {
  'waits for its no-op with ReadIndex, chains its timers and leaves the chain to the kit':
    [...READS_INDEX, ...CHAINS_TIMERS, ...USES_THE_CONTEXT, ...USES_THE_OPTIONS],
  'has a mutex around its writes, and lets callers wait at its gate': [...MUTEX_AROUND_WRITES, ...WAITS_AT_THE_GATE],
};

for (const [design, edits] of Object.entries(STORES)) {
  withGo(`a store that ${design} passes a whole run`, async (t) => {
    const command = [buildPreemptible(home, edits)];
    const { verdict, failures, partial } = await runSuite({ command, profile: 'repaired', slow: 10 });
    t.deepEqual(failures.filter(({ required }) => required).map(({ check, got }) => `${check}: ${got}`), []);
    t.deepEqual([verdict, partial], ['conformant', null]);
  });
}

const failuresOf = async (edits: readonly Edit[], run: string, profile: 'proposal' | 'repaired') =>
  (await runSuite({ command: [buildGoStore(home, edits)], run: [run], profile, slow: 10 })).failures;

withGo('a store that takes the read index for applied halts a replica', async (t) => {
  const failures = await failuresOf(TAKES_COMMITTED_FOR_APPLIED, 'holes/h2-committed/*', 'repaired');
  t.like(failures[0], { check: 'holes/h2-committed/no-replica-halts', required: true });
});

withGo('a drain that gives up after 30 polls fails', async (t) => {
  const failures = await failuresOf(pollingDrain(PAUSE_ON_THE_CLOCK, 'polls < 30'), 'barrier/drain*/*', 'proposal');
  t.true(failures.some(({ required }) => required));
});

withGo('a write that is lost after an install is reported as one, although the kit keeps the chain', async (t) => {
  const forgetsCutover: Edit = ['base_snapshot.go', 'next.Cutover = cutover', ''];
  const command = [buildGoStore(home, [...USES_THE_CONTEXT, forgetsCutover])];
  const { causes } = await runSuite({ command, run: ['holes/h3/*', 'invariants/i13*'], profile: 'repaired', slow: 10 });
  t.regex(JSON.stringify(causes), /chain|lost/);
});
