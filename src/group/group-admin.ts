/**
 * Group admin: the calls of an operator at one member. What a call needs next is brought, until it has its answer.
 *
 * Does the server's part of the calls (spec/6E-1/admin-service.md): members are asked, and a follower passes the call on to the leader. The steps of a cutover are no part
 * of it: the loop of the member takes them, also when the caller has gone.
 */
import type { AdminAnswer, AdminNext } from '../6E-1/admin-answers.js';
import type { AdminMessage, AdminRequest, AdminRpc } from '../6E-1/admin-messages.js';
import type { AdminService } from '../6E-1/admin-service.js';
import { equal } from '../base/bytes.js';
import { refusalIn, refuse } from '../base/errors.js';
import { deriveNodeId } from '../base/ids.js';
import type { Admin } from '../node/admin-node.js';
import { withResyncRemedy } from '../repair/foreign-keys.js';
import { withCapabilityReason } from './capability-reasons.js';
import { changeMember, type GroupChange } from './group-members.js';
import type { MemberLoop } from './member-loop.js';
import type { Membership } from './membership.js';
import type { Peers } from './group-options.js';

export type { Peers } from './group-options.js';

/** What it works with. */
export interface GroupAdminParts {
  readonly admin: Admin;
  readonly loop: MemberLoop;
  readonly membership: Membership;
  readonly raftId: string;
  /** Left out: this node is alone. */
  readonly peers: Peers | undefined;
}

/** @clause 6E-1/admin-checks 6E-1/admin-messages 6E-1/follower-call 6E-1/capability-check */
export class GroupAdmin {
  readonly #parts: GroupAdminParts;

  constructor(parts: GroupAdminParts) {
    this.#parts = parts;
  }

  /**
   * The answer of a call. A refusal is an answer too.
   *
   * @param gone aborted when the caller goes
   * @param forwarded it comes from another member, which does not lead
   */
  async call<Rpc extends AdminRpc>(rpc: Rpc, request: AdminRequest<Rpc>, gone: AbortSignal, forwarded: boolean): Promise<AdminAnswer<Rpc>> {
    const answer = await this.#drive((service) => service.call(rpc, request, { forwarded }), gone, (to) => this.#parts.peers?.forward(to, rpc, request, gone));
    return answer as AdminAnswer<Rpc>;
  }

  /** @throws Refusal as `changeMember` of group-members.ts */
  async change(change: GroupChange, raftId: string, gone: AbortSignal): Promise<bigint> {
    const { loop, membership } = this.#parts;
    return await changeMember({
      log: loop.core, members: () => membership.members, run: (operation) => loop.run(operation), until: (holds) => loop.until(holds, gone),
      join: (member) => this.#drive((service) => service.join(member), gone),
      capability: (member) => this.#capability(member), upToDate: () => loop.core.reads.upToDate(gone),
    }, change, raftId);
  }

  /**
   * Takes over the keys of a leader, before its snapshot is installed.
   *
   * @param gone aborted when the snapshot is no longer wanted
   * @throws Refusal; what `gone` was aborted with
   */
  async fetchKeys(from = this.#parts.loop.core.standing.leader, gone = new AbortController().signal): Promise<void> {
    const { peers, raftId, admin, loop, membership } = this.#parts;
    if (peers === undefined) return;
    const leader = membership.nameOf(from) ?? `${from}`;
    // GetSidecarState never waits. A new leader of an earlier version answers ResyncSidecar only after its no-op is
    // committed, and its quorum may need this member.
    const listed = await peers.forward(leader, 'GetSidecarState', {}, gone);
    if (listed.is === 'response' && await this.#hasKeys(listed.response.wrappedDeksById)) return;
    gone.throwIfAborted();
    const answer = await peers.forward(leader, 'ResyncSidecar', { callerFullNodeId: deriveNodeId(raftId) }, gone);
    if (answer.is === 'response') {
      return await loop.run(() => admin.resync(answer.response)).catch((error: unknown) => {
        throw withResyncRemedy(refusalIn(error));
      });
    }
    refuse('snapshot-key-missing', {
      clause: 'repair/keys-first', field: `keys of ${leader}`, expected: 'all of them', got: `none: ${answer.message}`,
    });
  }

  /** Does the sidecar have each of these wrapped keys, under the same id? */
  async #hasKeys(wrappedById: ReadonlyMap<number, Uint8Array>): Promise<boolean> {
    const own = await this.#parts.loop.run(({ replica }) => replica.applier.sidecar?.read()?.keys);
    return [...wrappedById].every(([id, wrapped]) => equal(wrapped, own?.get(`${id}`)?.wrapped ?? new Uint8Array()));
  }

  /** Time goes by: members that do not answer count as silent. */
  async tick(ms: bigint): Promise<void> {
    await this.#ask((service) => service.tick(ms));
  }

  async #drive(
    ask: (service: AdminService) => Promise<{ readonly call: string; readonly next: AdminNext }>, gone: AbortSignal,
    forward: (to: string) => Promise<AdminAnswer> | undefined = () => undefined,
  ): Promise<AdminAnswer> {
    // Taken before the node is asked, so that no change between the two is missed.
    let { nextChange } = this.#parts.loop;
    const begun = await this.#ask(ask);
    const { call } = begun;
    const reports = new Map<string, AdminMessage<'CapabilityReport'> | null>();
    const expire = (): void => { void this.#ask((service) => service.expire(call)).catch(() => {}); };
    gone.addEventListener('abort', expire, { once: true });
    if (gone.aborted) expire();
    try {
      for (let next: AdminNext = begun.next; ; next = await this.#ask((service) => service.poll(call))) {
        switch (next.is) {
          case 'answer':
            return withCapabilityReason(next.answer, reports);
          case 'forward': {
            const answer = forward(next.to);
            if (answer === undefined) throw new Error(`a group of one has no other leader, and ${next.to} was named as one`);
            return await answer;
          }
          // All at once.
          case 'probes':
            await Promise.all(next.members.map(async ({ raftId }) => {
              const report = await this.#capability(raftId);
              reports.set(raftId, report);
              await this.#ask((service) => service.capability(call, raftId, report));
            }));
            break;
          // If the append is refused, the next poll tells.
          case 'ticket':
            await this.#admit(next.ticket).catch(refusalIn);
            break;
          // The loop takes the steps of a cutover (`MemberLoop.#cutOver`). Here the call only waits for the next change.
          case 'waits':
            await nextChange;
        }
        ({ nextChange } = this.#parts.loop);
      }
    } finally {
      gone.removeEventListener('abort', expire);
    }
  }

  /** Does something with the calls, and has the loop look for what they have begun. */
  async #ask<Of>(operation: (service: AdminService) => Promise<Of>): Promise<Of> {
    const { loop, admin: { service } } = this.#parts;
    const answer = await loop.run(() => operation(service));
    loop.wake();
    return answer;
  }

  async #admit(ticket: string): Promise<void> {
    const { loop } = this.#parts;
    await loop.run(({ leader }) => leader.admit(ticket));
    loop.core.collectSoon();
  }

  /** What a member says of itself, this one among them; null: it does not answer. */
  async #capability(member: string): Promise<AdminMessage<'CapabilityReport'> | null> {
    const { peers, raftId } = this.#parts;
    if (member !== raftId) return await peers?.capability(member) ?? null;
    const { next }: { readonly next: AdminNext<'GetCapability'> } = await this.#ask((service) => service.call('GetCapability', {}));
    return next.is === 'answer' && next.answer.is === 'response' ? next.answer.response : null;
  }
}
