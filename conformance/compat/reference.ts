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
export {
  raftUnwrap, raftWrap, encodeProposal, KeyStore, Kek, NonceFactory, nodeAead, applyEntry, dispatchBoundary, runGuards,
  readSidecar, openNode, designOf, Refusal, deriveNodeId, keyId, localEpoch, narrowNodeId, proposalId, raftIndex,
} from '../../src/index.js';
export type { AppliedEntry, CommittedEntry, StateMachine, StartUp, NodeOptions, SoloNode } from '../../src/index.js';

// Released, though no node runs them.
export { barrierStep, beginCall, proposed } from './6E-2/barrier-step.js';
export type { BarrierCall, BarrierFacts, BarrierStep } from './6E-2/barrier-step.js';
