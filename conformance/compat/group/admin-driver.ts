/** `cutcheck/group/admin-driver` as released. */
import { setTimeout as after } from 'node:timers/promises';
import type { AdminAnswer, AdminNext } from '../../../src/6E-1/admin-answers.js';
import { adminMessage, type AdminMessage, type AdminRequest, type AdminRpc } from '../../../src/6E-1/admin-messages.js';
import type { AdminService } from '../../../src/6E-1/admin-service.js';
import { refusalIn } from '../../../src/base/errors.js';

const AGAIN_MS = 1;

/** The node's side of it; each is one operation in its queue. */
export interface DrivenNode {
  /** Does something with the calls. */
  run<T>(operation: (admin: AdminService) => Promise<T>): Promise<T>;
  /** Appends the proposal of a ticket, and answers when it is applied. @throws Refusal */
  admit(ticket: string): Promise<unknown>;
  /** Takes the steps of a cutover, until it is over. Whoever comes second changes nothing. */
  follow(cutover: string): void;
  /** Answers when something has changed that a call may wait for. Left out: after a moment. */
  changed?(): Promise<void>;
  /** What another member says of itself; null: it does not answer. Left out by a node that is alone. */
  capability?(member: string): Promise<AdminMessage<'CapabilityReport'> | null>;
  /** Makes the call at the leader, and gives its answer. Left out by a node that is alone. */
  forward?<Rpc extends AdminRpc>(to: string, rpc: Rpc, request: AdminRequest<Rpc>, gone: AbortSignal): Promise<AdminAnswer<Rpc>>;
}

/**
 * The answer of one call.
 *
 * @clause 6E-1/admin-messages 6E-1/follower-call
 * @param gone aborted when the caller goes
 * @param forwarded it comes from another member, which does not lead
 */
export async function driveCall<Rpc extends AdminRpc>(node: DrivenNode, rpc: Rpc, request: AdminRequest<Rpc>, gone: AbortSignal, forwarded = false): Promise<AdminAnswer<Rpc>> {
  const answer = await drive(node, (admin) => admin.call(rpc, request, { forwarded }), gone, (to) => node.forward?.(to, rpc, request, gone));
  return answer as AdminAnswer<Rpc>;
}

/**
 * The same for whatever has been asked of the service.
 *
 * @clause 6E-1/admin-messages
 * @param forward makes the call at the leader; undefined: nobody can
 */
export async function drive(
  node: DrivenNode, ask: (admin: AdminService) => Promise<{ readonly call: string; readonly next: AdminNext }>, gone: AbortSignal,
  forward: (to: string) => Promise<AdminAnswer> | undefined = () => undefined,
): Promise<AdminAnswer> {
  // Taken before the node is asked, so that no change between the two is missed.
  let changed = node.changed?.();
  const begun = await node.run(ask);
  const { call } = begun;
  const expire = (): void => { void node.run((admin) => admin.expire(call)).catch(() => {}); };
  gone.addEventListener('abort', expire, { once: true });
  if (gone.aborted) expire();
  try {
    for (let next: AdminNext = begun.next; ; next = await node.run((admin) => admin.poll(call))) {
      if (next.is === 'answer') return next.answer;
      const answer = next.is === 'forward' ? forward(next.to) : undefined;
      if (answer !== undefined) return await answer;
      await doNext(node, call, next, changed);
      changed = node.changed?.();
    }
  } finally {
    gone.removeEventListener('abort', expire);
  }
}

async function doNext(node: DrivenNode, call: string, next: Exclude<AdminNext, { is: 'answer' }>, changed: Promise<void> | undefined): Promise<void> {
  switch (next.is) {
    // All at once. The only member of a group of one is itself.
    case 'probes':
      return void await Promise.all(next.members.map(async ({ raftId }) => {
        const report = await (node.capability?.(raftId) ?? capabilityOf(node));
        await node.run((admin) => admin.capability(call, raftId, report));
      }));
    // What it refuses, the next poll tells.
    case 'ticket':
      return void await node.admit(next.ticket).catch(refusalIn);
    case 'waits':
      // Its steps belong to the node and not to the call: they go on also when nobody waits for them.
      if (next.cutover !== null) node.follow(next.cutover);
      return void await (changed ?? after(AGAIN_MS));
    case 'forward':
      throw new Error(`a group of one has no other leader, and ${next.to} was named as one`);
  }
}

async function capabilityOf(node: DrivenNode): Promise<AdminMessage<'CapabilityReport'> | null> {
  const { next } = await node.run((admin) => admin.call('GetCapability', adminMessage('Empty')));
  return next.is === 'answer' && next.answer.is === 'response' ? next.answer.response : null;
}
