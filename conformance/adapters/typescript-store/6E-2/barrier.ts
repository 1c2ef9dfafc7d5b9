/**
 * The quiescence barrier. Design document: §2.2 and §5, after §7.1 of its parent design.
 *
 * Replicas decrypt from the entry after the cutover entry, but the leader starts to encrypt only
 * once it has applied that entry. The barrier keeps user writes out of the time in between.
 */
import type { CutoverCall } from '#kit/leader';
import { awaitCutover } from '../6E-1/cutover-entry.js';
import type { Node } from '../base/node.js';
import type { Coordinator } from './wrap-on-propose.js';

/**
 * Takes the cutover entry through the log, and returns the cutover index.
 * `reached` lets the suite pause the call between two steps; in production it does nothing.
 */
export async function runBarrier(
  node: Node,
  coordinator: Coordinator,
  entry: Uint8Array,
  { signal, reached }: CutoverCall,
): Promise<bigint> {
  const { engine } = node;
  const { gate } = coordinator;

  // 1. Block new user proposals.
  gate.close();
  try {
    await reached('gated');

    // 2. Drain. A proposal that has passed the gate is plaintext, and may have no index yet.
    //    It must not get one after the cutover entry.
    await engine.whileLeading(gate.drained(), signal);
    await reached('drained');

    // 3. Propose the cutover entry. It is plaintext, because no replica decrypts yet.
    //    Its source tag takes it through the closed gate.
    const proposal = await gate.pass('encryption_admin', () => engine.propose(entry, signal));

    // 4. Wait until it is committed and applied here. Until then it may still be lost, and
    //    ciphertext without a cutover would reach the state machines as garbage.
    const cutoverIndex = await awaitCutover(node, proposal);
    await reached('applied');

    // 5. Encrypt from now on.
    coordinator.wrapOnPropose = true;
    await reached('switched');
    return cutoverIndex;
  } finally {
    // 6. Unblock, also after a failure. The gate exists only in this process, so it cannot stop
    //    the next leader. That is finding H2.
    gate.open();
  }
}
