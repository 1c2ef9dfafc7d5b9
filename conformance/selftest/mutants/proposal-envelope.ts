/** Mutants of the proposal envelope and the two contexts. */
import { edited } from './edit.js';

export const proposalEnvelopeMutants = edited({ format: 'proposal-envelope' }, [
  ['proposal-id-little-endian', 'base/proposal-layout', 'writes and reads the proposal id little-endian',
    ['base/proposal-envelope', 'u64be(id)', 'u64be(id).reverse()'], ['base/proposal-envelope', 'getBigUint64(1)', 'getBigUint64(1, true)']],
  ['proposal-empty-payload-refused', 'base/proposal-decode', 'refuses a proposal with an empty payload as too short',
    ['base/proposal-envelope', 'data.length < HEADER_LENGTH', 'data.length <= HEADER_LENGTH']],
  ['proposal-version-ignored', 'base/proposal-decode', 'accepts any first byte for a proposal', ['base/proposal-envelope', 'data[0] !== VERSION', 'false']],
  ['read-context-longer-accepted', 'base/read-context', 'ignores extra bytes at the end of a read context', ['base/contexts', 'context.length !== READ_LENGTH', 'context.length < READ_LENGTH']],
  ['conf-change-trailing-accepted', 'base/conf-change-context', 'ignores extra bytes at the end of a membership change', ['base/contexts', 'context.length !== end', 'context.length < end']],
  ['conf-change-text-cut', 'base/conf-change-text-limit', 'truncates a text that is too long, instead of refusing it',
    ['base/contexts', 'encode(change.peerId)', 'encode(change.peerId).subarray(0, TEXT_LIMIT)'], ['base/contexts', 'encode(change.peerAddress)', 'encode(change.peerAddress).subarray(0, TEXT_LIMIT)']],
]);
