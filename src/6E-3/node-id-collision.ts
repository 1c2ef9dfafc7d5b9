/**
 * Node id collision: no two members of a configuration share the 16 bits that keep their nonces apart.
 *
 * Implements 6E-3/node-id-collision (spec/6E-3/start-up-guards.md): step 7 of the order of the guards.
 *
 * Sources: Not in the design document. Behaviour as in parent design §4.1, parent design §9.1, Stage 6C-3.
 */
import { refuse } from '../base/errors.js';
import { deriveNodeId, narrowNodeId, type FullNodeId, type NodeId16 } from '../base/ids.js';
import { storageKeyOf, type StartUp } from './guard-facts.js';

/**
 * 7. "No two members share a 16-bit node id." It is part of each nonce.
 *
 * @clause 6E-3/node-id-collision
 */
export function nodeIdsDiffer(design: { checkMemberIds: typeof checkMemberIds }, facts: StartUp): void {
  if (storageKeyOf(facts) !== null) design.checkMemberIds(facts.members);
}

/**
 * The full node ids of members by their raft ids. A member without a name has none.
 *
 * @clause 6E-3/node-id-collision
 */
export const memberIds = (members: readonly string[]): readonly FullNodeId[] =>
  members.filter((name) => name !== '').map(deriveNodeId);

/**
 * Refuses two different ids with the same low 16 bits. The same id twice is one member.
 *
 * @main 6E-3/node-id-collision
 * @throws Refusal `node-id-collision`
 */
export function checkMemberIds(ids: readonly FullNodeId[]): void {
  const seen = new Map<NodeId16, FullNodeId>();
  for (const id of ids) {
    const narrow = narrowNodeId(id);
    const before = seen.get(narrow) ?? id;
    if (before !== id) {
      refuse('node-id-collision', { clause: '6E-3/node-id-collision', field: 'node ids of the members', expected: 'low 16 bits of their own', got: `${before} and ${id}` });
    }
    seen.set(narrow, id);
  }
}
