/** The answer to `state`. The restart after a race carries it too. */
import { z } from 'zod';
import { leaderState } from './leader-operations.js';
import { hex, u16, u32, u64 } from './values.js';

/** What a node says of itself. Members that a node does not know are left out, never null; checks that need them then fail as unsupported. */
export const stateReply = z.object({
  applied: u64,
  cutover: u64.describe('The cutover index that the node uses, or "0" before the cutover.'),
  wrap: z.boolean().describe('The wrap switch: true if the node would wrap a proposal now.'),
  halted: z.array(z.string().min(1)).nullable().describe('The reasons for which the node halted, or null.'),
  sidecar: z.object({ index: u64, cutover: u64, storage: z.boolean(), storage_cutover: u64 }).nullable().describe('What the sidecar on disk records, or null if there is none: its applied index, its cutover index, whether the storage envelope is active, and since which index.'),
  keys: z.array(z.object({ id: u32, purpose: z.enum(['storage', 'raft']), epoch: u16, loaded: z.boolean(), active: z.boolean() })).describe('The keys in the sidecar, by ascending id. `loaded` says whether the node has the key in memory.'),
  epochs: z.object({ storage: u16, raft: u16 }).describe('The epochs that the node puts into its nonces now. '
    + 'If it has raised its storage epoch since its start, `storage` may also be the raised one, which its entries name.'),
  registry: z.array(z.object({ dek_id: u32, full_node_id: u64, first_seen: u16, last_seen: u16 })).describe('The rows of the writer registry. Sort them by dek_id, then by the low 16 bits of full_node_id.'),
  lease_ms: u64.describe('The lease ceiling: the highest lease that the state machine has seen, in milliseconds.'),
  log: z.object({ first: u64, last: u64, commit: u64 }).describe('The first and last index of the log ("0" if it is empty) and the commit index. After a snapshot `first` is the next index, and `last` is at least the index of the snapshot.'),
  chain: hex.describe('A hash over all payloads that the state machine got. docs/protocol.md defines it.'),
  chain_by_kit: z.boolean().describe('The store keeps no chain. If absent, true for an adapter that uses a kit.'),
  ...leaderState,
}).partial().required({ applied: true }).meta({ id: 'StateReply' });
export type StateMessage = z.infer<typeof stateReply>;
