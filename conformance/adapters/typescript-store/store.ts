/** Starts one node, and connects the milestones of Stage 6E to it. */
import type { LeaderPlace } from '#kit/leader';
import { applyCutoverEntry } from './6E-1/cutover-entry.js';
import { EncryptionAdmin } from './6E-1/enable-raft-envelope.js';
import { applyNormalEntry } from './6E-2/apply-hook.js';
import { runBarrier } from './6E-2/barrier.js';
import { Coordinator } from './6E-2/wrap-on-propose.js';
import { checkAfterStart, checkBeforeStart } from './6E-3/guards.js';
import { Node } from './base/node.js';
import { replicaOf, type Store } from './base/replica.js';

export function openStore(place: LeaderPlace): Store {
  const node = new Node(place, applyCutoverEntry);
  checkBeforeStart(node);
  node.encryption.start();
  checkAfterStart(node);

  const coordinator = new Coordinator(node);
  const admin = new EncryptionAdmin(node, (entry, call) =>
    runBarrier(node, coordinator, entry, call));

  return {
    ...replicaOf(node, applyNormalEntry),
    state: () => ({ ...node.state(), ...coordinator.state() }),
    propose: (caller, payload, signal) =>
      coordinator.propose(caller, payload ?? node.ownRegistration(), signal),
    cutover: (call) => admin.cutover(call),
    admin,
  };
}
