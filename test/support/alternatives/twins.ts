/** Faulty stores that resemble a permitted one. Each must fail the checks that accept its twin. */
import type { Edit } from '../stores.js';
import { FINISHES_BY_APPLY, UNKNOWN_WHEN_CANCELLED } from './kit-callers.js';
import { HALTS_IN_MEMORY, restoresSnapshot } from './kit-halts.js';
import { GO, TS, type Kit } from './kit-stores.js';
import { WAITS_AT_GATE } from './kit-waits.js';

/** An invariant is judged in the scenarios of the other checks, and in `run`. */
type Twin = readonly [kit: Kit, edits: readonly Edit[], fails: readonly string[], run?: string];

const answersAtTheGate = (error: string): Edit[] =>
  [GO.beforeAsking, GO.afterAsking].map((place) => place(`if !n.isOpen() { return response, ${error} }`));

const LOST_WRITE = ['compaction/older-state/no-gap', 'invariants/i13-no-sealed-bytes'];
const REPLAY = 'invariants/i10-replay-total';
const ANSWERS = 'invariants/i20-proposal-resolved-once';

export const TWINS: Readonly<Record<string, Twin>> = {
  'a waiting RPC that appends a second cutover entry': ['typescript', [
    TS.cutover(`if (this.node.coordinator.gate.isClosed) {
      while (this.node.coordinator.gate.isClosed) await nextChange(this.node, call.signal, 'admin');
      const index = await this.proposeCutover(cutoverEntry(this.node, proposer), call);
      return { index, wasAlreadyActive: false }; }`),
  ], ['admin/waiting-call/returns', 'admin/cutover-while-asking/looks-again-after-waiting']],

  'a waiting RPC that nobody wakes': ['go', [
    GO.rpc('if !n.isOpen() { n.unlocked(func() { <-ctx.Done() }) }'), ...WAITS_AT_GATE.go,
  ], ['admin/waiting-call/returns', 'admin/waiting-for-a-cancelled-call/goes-on']],

  'a second RPC that is refused as "unknown"': ['go', answersAtTheGate('unknown(errCutoverInProgress)'), [
    'admin/caller-goes/retry-at-once', 'admin/enable-codes/worth-a-retry', 'admin/enable-codes/waiting-call-returns',
    'admin/order-of-the-cutover/one-call-at-a-time', 'admin/cutover-while-asking/held-by-the-other',
  ]],

  'a cancelled RPC that reports success before its append': ['go', [
    GO.rpc('ofCaller := ctx; defer func() { if ofCaller.Err() != nil { err = nil } }()'),
  ], ['admin/caller-goes/gone-while-held']],

  'a write that outlives its caller': ['typescript', [TS.appended('return proposal.applied();')],
    ['intake/what-callers-are-told/entry-stays', ANSWERS]],

  'a key change that outlives its caller, and is then reported as lost': ['typescript', [
    TS.appended(`if (sourceTagOf(caller) !== 'user') return proposal.applied().then(() => {
      if (signal.aborted) throw new StoreError('call-expired', 'too late'); });`),
  ], [ANSWERS], 'tables/waits/rotation-appended/cancel/*'],

  'a write that answers "unknown", and is appended later': ['typescript', [
    TS.submit(`const applied = engine.propose(body).then((appended) => appended.applied());
      return engine.whileLeading(applied, signal).catch(() => { throw new Unknown('cancelled'); });`),
  ], ['intake/what-callers-are-told/cancelled-is-never-appended', 'tables/waits/write-accepted/cancel/settled']],

  'a write that times out as "unknown", and is appended later': ['typescript', [
    TS.submit(`const timeout = new Promise((_, reject) =>
        this.node.place.timeout(2000).addEventListener('abort', () => reject(new Unknown('timeout'))));
      return (await Promise.race([engine.propose(body, signal), timeout])).applied(signal);`),
  ], ['gate/bounded-wait/never-appended']],

  'a write that answers "unknown", and stays in flight': ['go', [
    GO.accept(`before := n.log.lastIndex()
      defer func() { if n.log.lastIndex() == before { l.pending[0] = &proposal{} } }()`),
    ...UNKNOWN_WHEN_CANCELLED.go,
  ], ['intake/what-callers-are-told/cancelled-before-the-append', 'gate/bounded-wait/caller-is-told']],

  'a dropped write that only times out, as "unknown"': ['go', [
    GO.raftReturned('if errors.Is(err, cutcheck.ErrProposalDropped) { n.unlocked(func() { <-ctx.Done() }) }'),
    ...UNKNOWN_WHEN_CANCELLED.go,
  ], [ANSWERS, 'tables/waits/call-drained/drop/settled'], 'barrier/dropped-write/*'],

  'a refusal at the gate that is "unknown"': ['go', [
    GO.accept('if !n.gateOpen(sourceOf(caller)) { return unknown(errCutoverInProgress) }'),
  ], ['barrier/caller-goes-behind-the-append/users-wait-for-the-log']],

  'a cancelled cutover that apply does not finish': ['typescript', FINISHES_BY_APPLY.typescript.slice(0, -1),
    ['barrier/caller-goes-behind-the-append/goes-on-without-its-caller']],

  'a restore that lacks a write': ['go', restoresSnapshot('state.Chain = n.state.Chain').go, LOST_WRITE],

  'a restore of only the applied index, whose chain the kit keeps': ['go', [
    ...restoresSnapshot('state = n.state; state.Applied = n.log.SnapshotIndex').go, GO.stateReport('s.Chain = nil'),
  ], LOST_WRITE],

  'a halt at a damaged sidecar for another reason': ['go',
    [...HALTS_IN_MEMORY.go, GO.halt('cause = errUnwrapFailed')], [REPLAY], 'damage/retired-key/*'],

  'a halt in a replay with a healthy sidecar': ['go', [
    ...HALTS_IN_MEMORY.go, GO.apply('if index < n.sidecar.Index { return n.halt(errCutoverDivergence) }'),
  ], [REPLAY], 'replay/older-rotation/*'],

  'a start with an adopted storage cutover': ['go', [GO.identityCheck('if !inLog { return nil }')],
    ['identity/adopted-storage-cutover/refused']],
};
