/**
 * The reference implementation of Stage 6E as a library: `import { … } from 'cutcheck/reference'`.
 *
 * A function whose first parameter is `design` or `guards` takes `designOf()`, the repaired design.
 *
 * @example Wrap an entry, and read it back through the apply hook
 * ```ts
 * import assert from 'node:assert/strict';
 * import { randomBytes } from 'node:crypto';
 * import * as ref from 'cutcheck/reference';
 *
 * const keys = new ref.KeyStore(ref.nodeAead);
 * keys.set(ref.keyId(1), randomBytes(32));
 * const payload = ref.raftWrap(keys, ref.keyId(1), randomBytes(12), Buffer.from('hello'));
 * const data = ref.encodeProposal({ id: ref.proposalId(1n), payload });
 *
 * // The cutover is at index 7, so entry 8 is unwrapped.
 * const cutover = ref.raftIndex(7n);
 * const result = ref.applyEntry(
 *   ref.designOf(), { index: ref.raftIndex(8n), type: 'normal', data }, cutover,
 *   { boundary: ref.dispatchBoundary(cutover), keys },
 *   { isVolatile: () => false, setIndex: () => {}, apply: (plain) => ({ verdict: 'answered', answer: plain }) },
 * );
 * assert.ok(result.outcome === 'apply');
 * assert.equal(Buffer.from(result.payload).toString(), 'hello');
 * ```
 * @example Step the barrier: it waits until the proposals in flight have drained
 * ```ts
 * import assert from 'node:assert/strict';
 * import { barrierStep, beginCall, designOf, keyId, raftIndex } from 'cutcheck/reference';
 *
 * const call = beginCall('cutover', keyId(1), { checked: true, proposer: null, atAppend: () => {} });
 * const [commit, applied, recorded] = [raftIndex(5n), raftIndex(5n), raftIndex(0n)];
 * const facts = { commit, applied, recorded, raftKey: keyId(1), knowsEpoch: true };
 * assert.deepEqual(barrierStep(designOf(), call, { ...facts, inFlight: 2 }), { does: 'waits', for: 'drain' });
 * assert.equal(barrierStep(designOf(), call, { ...facts, inFlight: 0 }).does, 'moves');
 * ```
 * @example Run the start-up guards: encryption is on, but no KEK is configured
 * ```ts
 * import assert from 'node:assert/strict';
 * import { deriveNodeId, designOf, localEpoch, runGuards, type StartUp } from 'cutcheck/reference';
 *
 * const start: StartUp = {
 *   encryption: true, kekConfigured: false, kek: () => null,
 *   sidecarThere: () => false, sidecar: () => null, newestSnapshot: () => null, probeFilesystem: () => {},
 *   nodeId: deriveNodeId('n1'), members: [], groups: 1, group: null,
 *   rows: { get: () => null }, epochs: { storage: localEpoch(0), raft: localEpoch(0) },
 * };
 * await assert.rejects(runGuards(designOf(), start, 1, 9), { reason: 'flag-without-kek' });
 * ```
 * @module cutcheck/reference
 * @primaryExport
 */

// Keys, and the envelope of an entry.
export { raftUnwrap, raftWrap } from './base/raft-envelope.js';
export { encodeProposal } from './base/proposal-envelope.js';
export { KeyStore } from './base/key-store.js';
export { Kek } from './base/kek.js';
export { NonceFactory } from './base/nonce.js';
export { nodeAead } from './ports/aead-node.js';

// 6E-2: the apply hook and the barrier.
export { applyEntry, dispatchBoundary } from './6E-2/apply-hook.js';
export type { AppliedEntry, CommittedEntry, StateMachine } from './6E-2/apply-hook.js';
export { barrierStep, beginCall, proposed } from './6E-2/quiescence-barrier.js';
export type { BarrierCall, BarrierFacts, BarrierStep } from './6E-2/quiescence-barrier.js';

// 6E-3: the start-up guards, and the sidecar that they check.
export { runGuards, type StartUp } from './6E-3/start-up-order.js';
export { readSidecar } from './base/sidecar.js';

// A whole node.
export { openNode, type NodeOptions } from './group/open-node.js';
export type { SoloNode } from './group/solo.js';

// What all of them take or throw.
export { designOf } from './node/design.js';
export { Refusal } from './base/errors.js';
export { deriveNodeId, keyId, localEpoch, narrowNodeId, proposalId, raftIndex } from './base/ids.js';
