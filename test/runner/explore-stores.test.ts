/** Random histories accuse no store for a choice that the spec leaves open, and fail one that goes just beyond it. */
import test from 'ava';
import { referenceAdapter } from '../../conformance/adapters/reference/adapter.js';
import { compositions } from '../../conformance/adapters/reference/designs/compositions.js';
import { elastickvAdapter } from '../../conformance/adapters/reference/elastickv.js';
import { Refused, serve } from '../../conformance/adapters/serve.js';
import type { RunEvent } from '../../conformance/driver/events.js';
import { baseCommand, servedInProcess } from '../../conformance/driver/process/bundled.js';
import { startsInProcess, startsServed } from '../../conformance/driver/process/in-process.js';
import type {
  AdminNextMessage as Next, AdminResponseMessage, AdminRpc,
} from '../../conformance/protocol/admin-operations.js';
import type { Profile } from '../../conformance/protocol/messages.js';
import type { OperationArgs, StateMessage } from '../../conformance/protocol/operations.js';
import { runDefaultHistories } from '../../conformance/runner/explore/default-histories.js';
import { explore } from '../../conformance/runner/explore/explore.js';
import { mutantCommand } from '../../conformance/selftest/listed-mutants.js';
import { PURPOSES } from '../../conformance/suite/oracle/entries.js';
import { invariantChecks } from '../../conformance/suite/scenarios/library.js';
import { designOf } from '../../src/node/design.js';
import { aeadProvider } from '../../src/ports/aead-provider.js';
import { refusal, replying, WAITS } from '../support/alternatives/admin-wrappers.js';
import { VARIANTS } from '../support/alternatives/table.js';
import { adapterWith, type Variant } from '../support/alternatives/variant.js';
import { DEFAULT_SEEDS, failuresIn, firstFailure } from '../support/explore.js';
import { beginsAtTwo, differing, handled, keepsMembers, writesPuts, type Design } from '../support/other-designs.js';
import type { Edit } from '../support/stores.js';

const start = startsInProcess(servedInProcess);
const aead = await aeadProvider('node');
const command = ['-', '-'];

/** `CUTCHECK_SEEDS=1001-1200 node dist/test/tools/test.js explore-stores` gives the stores these seeds in turn. */
const [FROM = 101, TO = 130] = process.env['CUTCHECK_SEEDS']?.split('-').map(Number) ?? [];

/** The alternatives that most histories meet. With `CUTCHECK_SEEDS`, all of them. */
const FREQUENT = ['6E-1/follower-call refuse', '6E-1/admin-checks refused', '6E-2/barrier-2-drain applied',
  'base/leader-role waits-for-its-no-op', 'base/start replays-at-start', '6E-2/liveness unanswered',
  '6E-2/intake size-limit', '6E-2/intake validates-writes'];

const reference = () => referenceAdapter(aead, designOf(), { virtual: true });
const DESIGNS = {
  'begins at 2': () => beginsAtTwo(reference()),
  'keeps its members': () => keepsMembers(reference()),
  'makes one change at a time': () =>
    elastickvAdapter(aead, compositions.repaired, { virtual: true },
      ['applyCutoverEntry', 'startReplica', 'gateLeftClosed']),
  'writes requests of its own': () => writesPuts(reference()),
};

const STORES = [
  ...Object.entries(DESIGNS).map(([id, adapter]) => ({
    id, profile: 'repaired' as const,
    starter: () => startsServed({ serveCommand: (_args, streams) => serve(adapter(), streams) }),
  })),
  ...VARIANTS.filter(({ id }) => 'CUTCHECK_SEEDS' in process.env || FREQUENT.includes(id)).map((variant) => {
    const { id, profile = 'repaired' } = variant;
    return { id, profile, starter: () => adapterWith([variant], profile) };
  }),
];

const SEEDS_EACH = Math.ceil((TO - FROM + 1) / STORES.length);
for (const [at, { id, profile, starter }] of STORES.entries()) {
  test.serial(`histories pass the store "${id}"`, async (t) => {
    t.deepEqual(await failuresIn({ command, start: await starter(), profile }, FROM + at * SEEDS_EACH, SEEDS_EACH), []);
  });
}

const reportsNoCutoverAfterInstall: Design = (adapter) => {
  const installers = new Set<string>();
  return differing(adapter, {
    'snapshot.install': async (args, node) => {
      const reply = await handled(adapter, 'snapshot.install')(args, node);
      installers.add(node);
      return reply;
    },
    'state': async (args, node) => {
      const state = await handled(adapter, 'state')(args, node) as StateMessage;
      return installers.delete(node) ? { ...state, cutover: '0' } : state;
    },
  });
};

const SUCCESS: Next = { is: 'answer', code: 'OK', outcome: 'applied', response: {} };

/** Changes what one RPC says at a poll, or at its cancellation. */
const replyingAt = (op: 'admin.poll' | 'admin.expire', rpc: AdminRpc, change: (next: Next) => Next): Variant => ({
  wrap: (adapter) => {
    const calls = new Map<string, AdminRpc>();
    return differing(adapter, {
      'admin': async (args, node) => {
        const reply = await handled(adapter, 'admin')(args, node);
        if ('call' in reply) calls.set(`${node} ${reply.call}`, args.rpc);
        return reply;
      },
      'members.add': async (args, node) => {
        const reply = await handled(adapter, 'members.add')(args, node);
        if ('call' in reply) calls.delete(`${node} ${reply.call}`);
        return reply;
      },
      [op]: async (args: OperationArgs<typeof op>, node: string) => {
        const reply = await handled(adapter, op)(args, node);
        return 'next' in reply && calls.get(`${node} ${args.call}`) === rpc ? { next: change(reply.next) } : reply;
      },
    });
  },
});

const lateResync = (change: (response: AdminResponseMessage) => AdminResponseMessage): Variant =>
  replyingAt('admin.poll', 'ResyncSidecar', (next) =>
    next.is === 'answer' && next.response !== undefined ? { ...next, response: change(next.response) } : next);

const edited = (...edits: readonly Edit[]): Variant => ({ edits });
const resyncAwaits = (condition: string): Variant =>
  edited(['6E-1/admin-reads.js', 'node.ownTermApplied && node.applied >= commit', condition]);

const refusesAfterWait = (reason: string, condition = 'true'): Variant =>
  edited(['6E-1/key-entry-steps.js', 'export const itsTurn =', `export async function* itsTurn(node) {
    if (node.keysSettled) return;
    const waitedForKeyEntry = node.ownTermApplied;
    yield* awaitTurn(node);
    if (${condition}) throw new Refusal('${reason}', { clause: '6E-1/admin-checks', field: '', expected: '', got: '' });
  }
  const awaitTurn =`]);

const lowersItsEpoch = edited(['repair/fresh-epoch.js', 'const taken = this.#epochsOfEarlierProcesses();', `
  const taken = this.#epochsOfEarlierProcesses();
  const own = this.#parts.rows.registry().filter((row) => row.fullNodeId === this.#parts.nodeId);
  const next = Math.max(...own.map((row) => row.lastSeen)) + 1;
  if (own.length > 0 && next < this.#epochs.raft) this.useEpoch('raft', next);`]);

const blamesDrops: Design = (adapter) => differing(adapter, {
  'admit': async (args, node) => {
    try {
      return await handled(adapter, 'admit')(args, node);
    } catch (error) {
      throw error instanceof Refused ? new Refused(['proposal-dropped']) : error;
    }
  },
});

/** A test tries `seed` first, and then the other default seeds. */
type Bug = readonly [fault: string, profile: Profile, seed: number, kind: RegExp, variant: Variant];

/**
 * Stores that take an allowance where it does not apply, or go wrong directly after it. `explore-bugs` has two more.
 * Most must break an invariant, since an allowance may end the comparison.
 */
const BEYOND_ALLOWANCES: readonly Bug[] = [
  // Replicas and time limits.
  ['reports no cutover after an install, without a halt', 'repaired', 4, /^breaks/,
    { wrap: reportsNoCutoverAfterInstall }],
  ['goes on after a failed write of its sidecar', 'repaired', 15, /^breaks I2$/,
    edited(['base/sidecar-file.js', 'file.write(next);', 'try { file.write(next); } catch {}'])],
  ['has no time limit at all', 'repaired', 19, /^tick state/,
    { wrap: (adapter) => differing(adapter, { tick: () => ({}) }) }],
  ['lowers its raft epoch to just above its rows', 'repaired', 1, /^breaks I32/, lowersItsEpoch],

  // A success without its effect.
  ['reports a rotation while it still waits', 'repaired', 2, /^breaks I27/,
    replyingAt('admin.poll', 'RotateDEK', (next) => next.is === 'waits' ? SUCCESS : next)],
  ['reports a registration in place of its append', 'repaired', 8, /^breaks I27/,
    replyingAt('admin.poll', 'RegisterEncryptionWriter', (next) => next.is === 'ticket' ? SUCCESS : next)],
  ['reports a second bootstrap that it has refused', 'repaired', 49, /^breaks I27/,
    replyingAt('admin.poll', 'BootstrapEncryption', (next) =>
      next.is === 'answer' && next.reasons?.includes('apply-refused') ? SUCCESS : next)],
  ['lets a node join after the first of its two rows', 'repaired', 41, /^breaks I27/,
    edited(['base/pre-registration.js', 'yield* missingRow(rows, raftKey, member);', ''])],
  ['lets a node join before its no-op or its bootstrap is applied', 'repaired', 35, /^breaks I27/,
    { wrap: replying((next, kind) => kind === 'join' && next.is === 'waits' ? SUCCESS : next) }],
  ['reports success for an RPC whose term has ended', 'repaired', 4, /^breaks/, {
    wrap: replying((next, kind) => kind === 'RotateDEK' && next.is === 'answer' && next.outcome === 'unknown'
      ? { ...SUCCESS, response: { applied_index: '1' } } : next),
  }],

  // A false refusal, or no answer.
  ['never answers a repeated bootstrap', 'repaired', 51, /^breaks I26/, {
    wrap: replying((next, kind) =>
      kind === 'BootstrapEncryption' && next.is === 'answer' && next.response?.was_already_active ? WAITS : next),
  }],
  ['denies the entry of an RPC whose term has ended', 'repaired', 55, /^breaks I27/, {
    wrap: replying((next, kind) =>
      kind === 'RegisterEncryptionWriter' && next.is === 'answer' && next.outcome === 'unknown'
        ? refusal('not-leader') : next),
  }],
  ['denies the entry of a cancelled RPC', 'repaired', 11, /^breaks I27/,
    replyingAt('admin.expire', 'RotateDEK', (next) => next.is === 'answer' && next.outcome === 'unknown'
      ? { ...next, code: 'CANCELLED', outcome: 'not-appended' } : next)],
  ['refuses an RPC that has waited, as if it had no keys', 'repaired', 3, /^breaks I26/,
    refusesAfterWait('not-bootstrapped')],
  ['blames the request of an RPC that has waited for a key entry', 'repaired', 14, /^admin.poll answer is/,
    refusesAfterWait('proposer-absent', 'waitedForKeyEntry')],
  ['says that such an RPC has expired, although no time has passed', 'repaired', 14, /^admin.poll answer is/,
    refusesAfterWait('call-expired', 'waitedForKeyEntry')],
  ['refuses an RPC that has waited, as if a rotation had overtaken it', 'repaired', 7, /^admin.poll answer is/,
    replyingAt('admin.poll', 'RotateDEK', (next) => next.is === 'ticket' ? refusal('writer-not-registered') : next)],
  ['refuses a join for an epoch that is in range', 'repaired', 41, /^breaks I26/, {
    wrap: replying((next, kind) =>
      kind === 'join' && next.is === 'ticket' ? refusal('local-epoch-out-of-range') : next),
  }],
  ['refuses a cutover although no member lags', 'repaired', 2, /^breaks I26/, {
    wrap: replying((next, kind) =>
      kind === 'EnableStorageEnvelope' && next.is === 'ticket' ? refusal('member-not-capable') : next),
  }],
  ['blames a drop for every refusal at the append', 'repaired', 5, /^breaks I26/, { wrap: blamesDrops }],
  ['answers UNKNOWN to a request that it has refused', 'proposal', 2, /answer code/, {
    wrap: replying((next) =>
      next.is === 'answer' && next.code === 'FAILED_PRECONDITION' ? { ...next, code: 'UNKNOWN' } : next),
  }],

  // An entry that comes too early.
  ['appends a key entry behind an unapplied one', 'repaired', 1, /^breaks I31/,
    { rules: { mayAppendKeyEntry: ({ ownTermApplied }) => ownTermApplied } }],
  ['appends a key entry before it has applied its no-op', 'repaired', 44, /^breaks I31/,
    { rules: { mayAppendKeyEntry: ({ unapplied }) => unapplied === 0 } }],
  ['cuts over although a member lacks the last key change', 'repaired', 22, /^breaks I28/,
    edited(['repair/bound-evidence.js', 'report.appliedIndex >= through', 'true'])],

  // Resyncs.
  ['answers a resync before it has applied its no-op', 'repaired', 2, /^breaks I29/,
    resyncAwaits('node.applied >= commit')],
  ['answers a resync before it has applied all that is committed', 'repaired', 5, /^breaks I29/,
    resyncAwaits('node.ownTermApplied')],
  ['answers a cancelled resync with the keys that it has so far', 'repaired', 3, /^breaks I29/,
    edited(['6E-1/admin-reads.js', 'yield* until(', 'try { yield* until('],
      ['6E-1/admin-reads.js', 'cutover: null }));', 'cutover: null })); } catch {}'])],
  ['omits the cutover in a resync that has waited', 'repaired', 2, /^breaks I29/,
    lateResync(({ raft_envelope_cutover_index: _cutover, ...response }) => response)],
  ['calls every key a storage key in a resync that has waited', 'repaired', 5, /^breaks I(16|29)/,
    lateResync(({ purposes_by_id: purposes = {}, ...response }) => ({
      ...response, purposes_by_id: Object.fromEntries(Object.keys(purposes).map((id) => [id, PURPOSES.storage])),
    }))],
  ['reports a false index in a resync', 'repaired', 1, /^breaks I29/, {
    wrap: replying((next) => next.is === 'answer' && next.response?.leader_latest_applied_index !== undefined
      ? { ...next, response: { ...next.response, leader_latest_applied_index: '999' } } : next),
  }],
];

for (const [fault, profile, seed, kind, variant] of BEYOND_ALLOWANCES) {
  test.serial(`explore fails a store that ${fault}, under ${profile}`, async (t) => {
    const store = { command, start: await adapterWith([variant], profile), profile };
    const failure = await firstFailure(store, [...new Set([seed, ...DEFAULT_SEEDS])]);
    t.log(`seed ${failure?.seed}`);
    t.regex(failure?.kind ?? '', kind);
  });
}

test.serial('under proposal, the repaired design explains a difference', async (t) => {
  const options = { command: baseCommand('repaired'), start, profile: 'proposal', slow: 20 } as const;
  const { counterexamples = [] } = await explore({ ...options, from: 4, histories: 1 }) ?? {};
  t.deepEqual(counterexamples.map(({ composition, isExcused }) => [composition, isExcused]), [['repaired', true]]);
});

test.serial('a composition explains no difference that comes after its comparison has ended', async (t) => {
  const wrap: Design = (adapter) => differing(adapter, {
    'state': async (args, node) => {
      const state = await handled(adapter, 'state')(args, node) as StateMessage;
      const wrapsAsLeader = state.wrap === true && state.role?.is === 'leader';
      return wrapsAsLeader && state.gate ? { ...state, gate: { ...state.gate, admins: 'closed' } } : state;
    },
  });
  const options = { command, start: await adapterWith([{ wrap }], 'proposal'), profile: 'proposal', slow: 20 } as const;
  const { counterexamples = [] } = await explore({ ...options, from: 1, histories: 1 }) ?? {};
  t.deepEqual(counterexamples.map(({ composition, isExcused }) => [composition, isExcused]), [[null, false]]);
});

test.serial('another composition explains no broken invariant', async (t) => {
  const options = { command: baseCommand('upstream'), start, profile: 'repaired', slow: 20 } as const;
  const { counterexamples = [] } = await explore({ ...options, from: 1, histories: 1 }) ?? {};
  t.is(counterexamples.length, 1);
  t.truthy(counterexamples[0]?.failure.violation);
  t.is(counterexamples[0]?.composition, null);
});

test.serial('in a whole run a broken invariant is a verdict, and the summary says how to go on', async (t) => {
  const events: RunEvent[] = [];
  const options = { command: mutantCommand('active-keys-only'), start, profile: 'repaired', slow: 20 } as const;
  await runDefaultHistories((event) => events.push(event), { ...options, checks: invariantChecks([]) });
  const summary = events.flatMap((event) => event.type === 'explored' ? event.notes : []).at(-1) ?? '';
  t.regex(summary, /^explored 36 histories with \d+ steps: .*; \d+ steps judged without a comparison .* excused/);
  t.regex(summary, /for more, run "cutcheck explore --seed 37 -- .*"$/);
  t.true(events.some((event) => event.type === 'verdict' && event.verdict === 'failed'));
});
