/** Vector groups of the format `raft-envelope`: wrap, unwrap, nonces and node ids. */
import { z } from 'zod';
import { hex, loadedKeys, u16, u32, u64, u8 } from '../values.js';
import { format, group, outcome } from './format.js';

const wrap = { keys: loadedKeys, key_id: u32, nonce: hex, payload: hex };
const unwrap = { keys: loadedKeys, envelope: hex };

/** One operation on the wrapper of a node. */
const wrapperOperation = z.discriminatedUnion('op', [
  z.strictObject({ op: z.literal('propose'), payload: hex }),
  z.strictObject({ op: z.literal('mark'), dek_id: u32, local_epoch: u16 }).describe('A registration of this node has committed.'),
  z.strictObject({ op: z.literal('install'), cutover: u64, raft_dek_id: u32 }).describe('A cutover entry was applied, for the first time or again.'),
  z.strictObject({ op: z.literal('rotate'), raft_dek_id: u32 }).describe('A raft key was rotated. Before the cutover this changes nothing.'),
]);
export type WrapperOperation = z.infer<typeof wrapperOperation>;

export const raftEnvelope = format('raft-envelope', 'The form of a payload after the cutover, with the nonces and node ids that it needs.', {
  'aad': group('Build the additional authenticated data of an envelope.', { version: u8, key_id: u32 }, { aad: hex }),
  'wrap': group('Wrap a payload.', wrap, { envelope: hex }),
  'wrap-rejects': group('Refuse to wrap with an invalid key id or nonce.', wrap, { envelope: hex }),
  'unwrap': group('Unwrap a payload.', unwrap, { payload: hex }),
  'unwrap-rejects': group('Refuse an envelope that does not unwrap. `keys: []` is a cipher with an empty key store.', unwrap, { payload: hex }),
  'nonce': group('Make a nonce factory with the counter `consumed_before`, and call it `calls` times. Return one outcome for each call. The result of the case is `valid`, even if a call is refused.',
    { node_id16: u16, local_epoch: u16, consumed_before: u64, calls: z.int().min(0).max(10_000) },
    { outcomes: z.array(outcome({ nonce: hex.optional() })) }),
  'node-id': group('Derive the ids of a node from its raft id.', { raft_id: z.string() },
    { full_node_id: u64, full_node_id_hex: hex, node_id16: u16 }),
  'proposal-wrapping': group('Start the part of a node that wraps proposals, and run the operations on it. Return one outcome for each. The result is `invalid` if the node does not start.', {
    raft_id: z.string(), raft_epoch: u16.describe('The raft epoch that the node has started with.'), keys: loadedKeys,
    start_cutover: u64.describe('The cutover index at the start, or 0.'), start_raft_dek_id: u32.describe('The active raft key at the start, or 0.'),
    commits: z.enum(['unset', 'known', 'unknown']).describe('The answer of the registry when a key is installed. `known`: the registration of this run has committed.'),
    operations: z.array(wrapperOperation).max(64).optional(),
  }, {
    outcomes: z.array(outcome({
      dispatch_cutover: u64.describe('Entries above this index are unwrapped from now on. Before the cutover, return 18446744073709551615.'),
      sent: z.enum(['clear', 'sealed']).optional().describe('For `propose`, say whether the payload was sent in plaintext (`clear`) or wrapped (`sealed`).'),
      envelope: hex.optional(),
    })),
  }),
});
