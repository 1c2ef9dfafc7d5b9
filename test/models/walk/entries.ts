/** Entries of the models as the reference has them: what another node has written, and the form of what the node itself writes. */
import { isCutoverPayload } from '../../../src/6E-1/cutover-entry.js';
import { decodeRotation } from '../../../src/base/fsm-entries.js';
import { deriveNodeId, localEpoch, narrowNodeId, proposalId, raftIndex, type RaftIndex } from '../../../src/base/ids.js';
import { KeyStore } from '../../../src/base/key-store.js';
import type { LogEntry } from '../../../src/base/log-entry.js';
import { raftUnwrap, raftWrap } from '../../../src/base/raft-envelope.js';
import { decodeProposal, encodeProposal } from '../../../src/base/proposal-envelope.js';
import { NonceFactory } from '../../../src/base/nonce.js';
import { bootstrap, cutover, dataKey, lease, NEXT, RAFT, request } from '../../support/replica-logs.js';
import type { Entry, Form } from './states.js';
import { nodeAead } from '../../../src/ports/aead-node.js';

/** In front of the log of a model stand the bootstrap of the keys and the empty entry of its first term. */
export const BEFORE = 2;
export const termOf = (term: number): bigint => BigInt(term + 1);
export const indexOf = (index: number): RaftIndex => raftIndex(BigInt(index + BEFORE));
/** What a lease of an entry asks for. */
export const leaseOf = (index: number): bigint => BigInt(index) * 1000n;
export const WRITE = request('w');

const keys = new KeyStore(nodeAead);
for (const id of [RAFT, NEXT]) keys.set(id, dataKey(id));
const nonces = new NonceFactory({ nodeId16: narrowNodeId(deriveNodeId('elsewhere')), localEpoch: localEpoch(1) });
const sealed = (payload: Uint8Array): Uint8Array => raftWrap(keys, RAFT, nonces.next(), payload);
const damaged = (envelope: Uint8Array): Uint8Array => envelope.map((byte, at) => at === envelope.length - 1 ? byte ^ 1 : byte);

const PAYLOADS: Readonly<Record<Exclude<Form, 'empty' | 'none'>, (index: number) => Uint8Array>> = {
  'plain': () => WRITE,
  // A lease of a wrong length.
  'wrong': () => Uint8Array.of(0x02, 1),
  'lease': (index) => lease(leaseOf(index)),
  'cutover': (index) => cutover(index),
  'stale': (index) => cutover(index, NEXT),
  'sealed': () => sealed(WRITE),
  'sealed-cutover': (index) => sealed(cutover(index)),
  'damaged': () => damaged(sealed(WRITE)),
};

const known = new Map<string, LogEntry>();
/** An entry that another node has written. */
export function entryOf({ t, f }: Entry, index: number): LogEntry {
  const name = `${t} ${f} ${index}`;
  const before = known.get(name);
  if (before !== undefined) return before;
  const data = f === 'empty' ? new Uint8Array() : f === 'none' ? Uint8Array.of(9, 9)
    : encodeProposal({ id: proposalId(BigInt(index)), payload: PAYLOADS[f](index) });
  const entry: LogEntry = { index: indexOf(index), term: termOf(t), type: 'normal', data };
  known.set(name, entry);
  return entry;
}

export const KEYS: LogEntry = { index: indexOf(1 - BEFORE), term: termOf(0), type: 'normal', data: encodeProposal({ id: proposalId(1n), payload: bootstrap() }) };

/** An entry that the node itself has written. */
export function stateOf({ term, data }: LogEntry): Entry {
  const t = Number(term) - 1;
  if (data.length === 0) return { t, f: 'empty' };
  const { payload } = decodeProposal(data);
  const wrapped = payload[0] === 0x01;
  const plain = wrapped ? raftUnwrap(keys, payload) : payload;
  if (!isCutoverPayload(plain)) return { t, f: wrapped ? 'sealed' : 'plain' };
  return { t, f: wrapped ? 'sealed-cutover' : decodeRotation(plain.subarray(1)).dekId === NEXT ? 'stale' : 'cutover' };
}
