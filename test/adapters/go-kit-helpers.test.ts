/** Correct stores that use the helpers of the Go kit pass a whole run, and stores that misuse them fail. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { runSuite } from '../../conformance/index.js';
import {
  CHAINS_TIMERS, CLASSIFIES_ERRORS, MUTEX_AROUND_WRITES, PAUSE_ON_THE_CLOCK, pollingDrain, POLLS_IN_REAL_TIME,
  READS_INDEX, TAKES_COMMITTED_FOR_APPLIED, USES_THE_CONTEXT, USES_THE_OPTIONS, WAITS_AT_THE_GATE,
} from '../support/go-designs.js';
import { buildGoStore, buildLeader, buildPreemptible, type Edit } from '../support/go-store-build.js';
import { withGo } from '../support/with-go.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-go-helpers-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const goStoreWith = (...designs: (readonly Edit[])[]) => () => [buildPreemptible(home, designs.flat())];

const STORES = {
  'waits for its no-op with ReadIndex, chains its timers and leaves the chain to the kit':
    goStoreWith(READS_INDEX, CHAINS_TIMERS, USES_THE_CONTEXT, USES_THE_OPTIONS, CLASSIFIES_ERRORS),
  'has a mutex around its writes, lets callers wait at its gate and polls its drain':
    goStoreWith(MUTEX_AROUND_WRITES, WAITS_AT_THE_GATE, POLLS_IN_REAL_TIME),
  'has its own layout and its state in memory, and exits when it refuses to start':
    () => [buildLeader(home), 'own', 'in-memory'],
};

for (const [design, build] of Object.entries(STORES)) {
  withGo(`a store that ${design} passes a whole run`, async (t) => {
    const command = build();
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
  const failures = await failuresOf([...USES_THE_CONTEXT, forgetsCutover], 'holes/h3/*', 'repaired');
  // A kit that lost the chain at the install would report none here, and not another one.
  t.regex(failures.find(({ check }) => check === 'holes/h3/no-write-is-lost')?.got ?? '', /^chain: "[0-9a-f]{16}/);
});
