/**
 * The reference implementation of Stage 6E as a library: `import { … } from 'cutcheck/reference'`.
 *
 * | to | use |
 * |---|---|
 * | run one node, and cut it over | {@link openNode} |
 * | run three nodes in one process | {@link src/group/group-node!GroupNode GroupNode}, as in the last example below |
 * | encrypt or decrypt one payload | {@link raftWrap}, {@link raftUnwrap} |
 * | apply a committed entry, and unwrap it if it follows the cutover | {@link applyEntry} |
 * | check a node's files before it starts | {@link runGuards} |
 * | drive the barrier from your own program | {@link beginCall}, {@link barrierStep} |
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
 * @example Cut three nodes over in one process
 * ```ts
 * import assert from 'node:assert/strict';
 * import { randomBytes } from 'node:crypto';
 * import { setTimeout as sleep } from 'node:timers/promises';
 * import { GroupNode, type GroupOptions, type GroupPorts } from 'cutcheck/group/group-node';
 * import { systemClock } from 'cutcheck/ports/clock';
 * import { posixFiles } from 'cutcheck/ports/files-posix';
 * import { openLevelStore } from 'cutcheck/ports/store-level';
 * import { deriveNodeId, designOf, Kek, nodeAead } from 'cutcheck/reference';
 *
 * const voters = ['n1', 'n2', 'n3'];
 * const kek = new Kek(nodeAead, 'example', randomBytes(32));
 * const signal = AbortSignal.timeout(60_000);
 * const nodes = new Map<bigint, GroupNode>();
 * const named = (name: string) => nodes.get(deriveNodeId(name))!;
 *
 * // Raft messages and RPCs between the members are function calls.
 * const ports: GroupPorts = {
 *   files: posixFiles, openStore: openLevelStore, clock: systemClock,
 *   random: randomBytes, sync: true,
 *   network: {
 *     send: (to, message) => setImmediate(() => nodes.get(to)?.receive(message)),
 *     sendSnapshot: (to, message, snapshot) => nodes.get(to)!.receiveSnapshot(message, snapshot),
 *   },
 * };
 * const peers: GroupOptions['peers'] = {
 *   capability: async (member) => {
 *     const answer = await named(member).admin('GetCapability', {}, signal);
 *     assert.ok(answer.code === 'OK');
 *     return answer.response;
 *   },
 *   forward: (to, rpc, request) => named(to).admin(rpc, request, signal, true),
 * };
 * for (const raftId of voters) {
 *   const options = { raftId, voters, peers, kek, directory: `cluster/${raftId}` };
 *   nodes.set(deriveNodeId(raftId), await GroupNode.open(designOf(), ports, options));
 * }
 *
 * // Advance the nodes' clocks, and wait for an election.
 * const clock = setInterval(() => nodes.forEach((node) => node.tick(50n)), 50);
 * const findLeader = () => voters.map(named).find((node) => node.standing.role === 'leader');
 * while (findLeader() === undefined) await sleep(50, null, { signal });
 * const leader = findLeader()!;
 * const key = Buffer.from('k');
 * await leader.put({ key, value: Buffer.from('plaintext') });
 *
 * // Install the first keys, and cut over.
 * const newKey = () => kek.wrap(randomBytes(32), randomBytes);
 * await leader.admin('BootstrapEncryption', {
 *   storageDekId: 1, wrappedStorageDek: newKey(), raftDekId: 2, wrappedRaftDek: newKey(),
 *   writerBatch: voters.map((name) => ({ fullNodeId: deriveNodeId(name), localEpoch: 0 })),
 * }, signal);
 * const proposer = { proposerNodeId: deriveNodeId(leader.name), proposerLocalEpoch: 0 };
 * const cutover = await leader.admin('EnableRaftEnvelope', proposer, signal);
 * assert.equal(cutover.code, 'OK');
 *
 * // Every member unwraps the next write.
 * await leader.put({ key, value: Buffer.from('encrypted in the log') });
 * for (const node of nodes.values()) {
 *   const value = await node.read(key, signal);
 *   assert.equal(Buffer.from(value ?? []).toString(), 'encrypted in the log');
 * }
 * clearInterval(clock);
 * for (const node of nodes.values()) await node.close();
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
