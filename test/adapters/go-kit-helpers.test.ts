/** Correct stores that use the helpers of the Go kit pass the fixed selection, and stores that misuse them fail. */
import {
  CHAINS_TIMERS, CLASSIFIES_ERRORS, MUTEX_AROUND_WRITES, PAUSE_ON_THE_CLOCK, pollingDrain, POLLS_IN_REAL_TIME,
  READS_INDEX, TAKES_COMMITTED_FOR_APPLIED, USES_THE_CONTEXT, USES_THE_OPTIONS, WAITS_AT_THE_GATE,
} from '../support/go-designs.js';
import { WITHOUT_KEY_ADMIN } from '../support/go-kit-defaults.js';
import { before } from '../support/go-races.js';
import { goVariants, type JudgeVariant } from '../support/go-variants.js';
import { failuresOf, FIXED_FOR_LEADERS, judge, runCommand } from '../support/judge.js';
import { goLeader, goStore, preemptibleGoStore, type Edit, type Store } from '../support/stores.js';
import { withGo } from '../support/with-go.js';

const STORES: Readonly<Record<string, readonly [store: Store, designs: (readonly Edit[])[], args?: string[]]>> = {
  'waits for its no-op with ReadIndex, chains its timers and leaves the chain to the kit':
    [preemptibleGoStore, [READS_INDEX, CHAINS_TIMERS, USES_THE_CONTEXT, USES_THE_OPTIONS, CLASSIFIES_ERRORS]],
  'has a mutex around its writes, lets callers wait at its gate and polls its drain':
    [preemptibleGoStore, [MUTEX_AROUND_WRITES, WAITS_AT_THE_GATE, POLLS_IN_REAL_TIME]],
  'has its own layout and its state in memory, and exits when it refuses to start':
    [goLeader, [], ['own', 'in-memory']],
};

for (const [design, [store, designs, args = []]] of Object.entries(STORES)) {
  withGo(`a store that ${design} passes the fixed selection`, async (t) => {
    const report = await judge(store, designs.flat(), FIXED_FOR_LEADERS, { args });
    t.deepEqual(failuresOf(report), []);
    t.like(report, { verdict: 'conformant', partial: null });
  });
}

withGo('a store that takes the read index for applied halts a replica', async (t) => {
  const { failures } = await judge(goStore, TAKES_COMMITTED_FOR_APPLIED, ['holes/h2-committed/*']);
  t.like(failures[0], { check: 'holes/h2-committed/no-replica-halts', required: true });
});

withGo('a drain that gives up after 30 polls fails', async (t) => {
  const edits = pollingDrain(PAUSE_ON_THE_CLOCK, 'polls < 30');
  const { failures } = await judge(goStore, edits, ['barrier/drain*/*'], { profile: 'proposal' });
  t.true(failures.some(({ required }) => required));
});

withGo('a write that is lost after an install is reported as one, although the kit keeps the chain', async (t) => {
  const forgetsCutover: Edit = ['base_snapshot.go', 'next.Cutover = cutover', ''];
  const { failures } = await judge(goStore, [...USES_THE_CONTEXT, forgetsCutover], ['holes/h3/*']);
  // A kit that lost the chain at the install would report none here, and not another one.
  t.regex(failures.find(({ check }) => check === 'holes/h3/no-write-is-lost')?.got ?? '', /^chain: "[0-9a-f]{16}/);
});

const variant = goVariants();
const inRpc = (code: string): Edit => before('6e1_admin.go', 'switch {\n\tcase n.halted:', code);
const inResync = (code: string): Edit => before('repair_keys_first.go', 'next, keys :=', code);

const ADMIN_BUGS: Readonly<Record<string, readonly [store: JudgeVariant, check: string]>> = {
  'appends a wrong number of a request':
    [variant(before('repair_append_rule.go', 'next := n.state', 'return nil')), 'holes/h9/refused-before-the-append'],
  'lets a colliding node join':
    [variant(before('repair_admin.go', 'collides :=', 'return false')), 'admin/colliding-id-after-rotations/refused'],
  'drops a key in a resync': [
    variant(inResync('delete(response.WrappedDeksByID, fmt.Sprint(*response.ActiveStorageID))')),
    'catch-up/epochs-of-fetched-keys/purposes-and-epochs',
  ],
  'forwards a forwarded RPC': [
    variant(inRpc('if call.Leader != "" { return adminResult{}, cutcheck.Forward(call.Leader) }')),
    'admin/call-on-a-follower/role-before-fields',
  ],
};

for (const [bug, [store, check]] of Object.entries(ADMIN_BUGS)) {
  withGo(`a KeyAdmin that ${bug} fails`, async (t) => {
    t.is((await judge(goStore, [], [check])).verdict, 'conformant');
    t.true(failuresOf(await store([check])).some((failure) => failure.startsWith(`${check} `)));
  });
}

const forwards = variant(inRpc(`if n.leader == nil && !call.Forwarded {
  return adminResult{}, cutcheck.Forward(call.Leader) }`));
const lacksResync = variant(inResync('return cutcheck.ErrNoResync'));

withGo('a KeyAdmin may forward its RPCs', async (t) => {
  t.like(await forwards(['admin/call-on-a-follower/*']), { verdict: 'conformant', failures: [] });
});

withGo('a KeyAdmin may lack the resync only under proposal', async (t) => {
  const run = ['admin/what-a-sidecar-says/*', 'tables/waits/write-accepted/resync/*'];
  t.is((await lacksResync(run, { profile: 'proposal' })).verdict, 'conformant');
  t.not((await lacksResync(run)).verdict, 'conformant');
});

withGo('a store that is no KeyAdmin passes, and the summary names that interface', async (t) => {
  const { code, stdout } = await runCommand(goStore, WITHOUT_KEY_ADMIN, ['admin/whole-cutover/*', 'holes/h9/*']);
  t.is(code, 0, stdout);
  t.regex(stdout.replace(/\s+/g, ' '), /Not tested: .*other admin calls \(implement cutcheck\.KeyAdmin\)/);
});
