/**
 * Runs the admin RPCs on one member. `AdminService` decides what each call needs next, but has no network. This file
 * performs those actions: it probes the members' capabilities, appends proposals, and forwards calls to the leader.
 *
 * Invariant: the service runs only between two turns of the Ready loop, and no RPC to a peer blocks that loop. The loop
 * itself advances a cutover's barrier (member-loop.ts), so a cancelled call cannot leave one half done.
 *
 * Implements the server's part of spec/6E-1/admin-service.md.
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

/** The dependencies of `GroupAdmin`. */
export interface GroupAdminParts {
  readonly admin: Admin;
  readonly loop: MemberLoop;
  readonly membership: Membership;
  readonly raftId: string;
  /** Undefined on a single node. */
  readonly peers: Peers | undefined;
}

/** @clause 6E-1/admin-checks 6E-1/admin-messages 6E-1/follower-call 6E-1/capability-check */
export class GroupAdmin {
  readonly #parts: GroupAdminParts;

  constructor(parts: GroupAdminParts) {
    this.#parts = parts;
  }

  /**
   * Runs an admin RPC, or forwards it to the leader. A refusal is returned, not thrown.
   *
   * @param signal aborts when the caller cancels or its deadline passes
   * @param forwarded true if a follower has forwarded this call
   */
  async call<Rpc extends AdminRpc>(
    rpc: Rpc, request: AdminRequest<Rpc>, signal: AbortSignal, forwarded: boolean,
  ): Promise<AdminAnswer<Rpc>> {
    const answer = await this.#drive(
      (service) => service.call(rpc, request, { forwarded }),
      signal,
      (leader) => this.#parts.peers?.forward(leader, rpc, request, signal),
    );
    return answer as AdminAnswer<Rpc>;
  }

  /** Changes the membership, or transfers the leadership. @throws Refusal as `changeMember` of group-members.ts */
  async change(change: GroupChange, raftId: string, signal: AbortSignal): Promise<bigint> {
    const { loop, membership } = this.#parts;
    return await changeMember({
      log: loop.core,
      members: () => membership.members,
      run: (operation) => loop.run(operation),
      until: (condition) => loop.until(condition, signal),
      join: (member) => this.#drive((service) => service.join(member), signal),
      capability: (member) => this.#capability(member),
      upToDate: () => loop.core.reads.upToDate(signal),
    }, change, raftId);
  }

  /**
   * Copies the leader's wrapped keys into this member's sidecar, before the leader's snapshot is installed.
   *
   * @param signal aborts when a newer snapshot replaces that one
   * @throws Refusal; the signal's abort reason
   */
  async fetchKeys(from = this.#parts.loop.core.standing.leader, signal = new AbortController().signal): Promise<void> {
    const { peers, raftId, admin, loop, membership } = this.#parts;
    if (peers === undefined) return;
    const leader = membership.nameOf(from) ?? `${from}`;
    // Try GetSidecarState first, which never blocks. ResyncSidecar can deadlock: a new leader of an earlier version
    // answers it only after its no-op is committed, and its quorum may need this member.
    const listed = await peers.forward(leader, 'GetSidecarState', {}, signal);
    if (listed.is === 'response' && await this.#hasKeys(listed.response.wrappedDeksById)) return;
    signal.throwIfAborted();
    const answer = await peers.forward(leader, 'ResyncSidecar', { callerFullNodeId: deriveNodeId(raftId) }, signal);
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

  /** Advances the service's clock, so that unanswered capability probes time out. */
  async tick(ms: bigint): Promise<void> {
    await this.#withService((service) => service.tick(ms));
  }

  /** Begins a call, and performs each action that the service asks for, until it has an answer. */
  async #drive(
    begin: (service: AdminService) => Promise<{ readonly call: string; readonly next: AdminNext }>,
    signal: AbortSignal,
    forward: (to: string) => Promise<AdminAnswer> | undefined = () => undefined,
  ): Promise<AdminAnswer> {
    // Read before each request to the service, so that no wake-up is missed.
    let { nextChange } = this.#parts.loop;
    const begun = await this.#withService(begin);
    const { call } = begun;
    const reports = new Map<string, AdminMessage<'CapabilityReport'> | null>();
    const expire = (): void => { void this.#withService((service) => service.expire(call)).catch(() => {}); };
    signal.addEventListener('abort', expire, { once: true });
    if (signal.aborted) expire();
    try {
      for (let next: AdminNext = begun.next; ; next = await this.#withService((service) => service.poll(call))) {
        switch (next.is) {
          case 'answer':
            return withCapabilityReason(next.answer, reports);
          case 'forward': {
            const answer = forward(next.to);
            if (answer === undefined) {
              throw new Error(`a group of one has no other leader, and ${next.to} was named as one`);
            }
            return await answer;
          }
          // Ask all members for their capabilities, in parallel.
          case 'probes':
            await Promise.all(next.members.map(async ({ raftId }) => {
              const report = await this.#capability(raftId);
              reports.set(raftId, report);
              await this.#withService((service) => service.capability(call, raftId, report));
            }));
            break;
          // A ticket is an accepted proposal. If its append is refused, the next poll reports that.
          case 'ticket':
            await this.#appendProposal(next.ticket).catch(refusalIn);
            break;
          // The call waits for the loop to apply an entry, or to advance the barrier (`MemberLoop.#cutOver`).
          case 'waits':
            await nextChange;
        }
        ({ nextChange } = this.#parts.loop);
      }
    } finally {
      signal.removeEventListener('abort', expire);
    }
  }

  /** Runs an operation on the service between two turns. Then it wakes the loop, which may have new work. */
  async #withService<Of>(operation: (service: AdminService) => Promise<Of>): Promise<Of> {
    const { loop, admin: { service } } = this.#parts;
    const answer = await loop.run(() => operation(service));
    loop.wake();
    return answer;
  }

  async #appendProposal(ticket: string): Promise<void> {
    const { loop } = this.#parts;
    await loop.run(({ leader }) => leader.admit(ticket));
    loop.core.collectSoon();
  }

  /** Calls GetCapability on a member, which may be this one. Returns null if it does not answer. */
  async #capability(member: string): Promise<AdminMessage<'CapabilityReport'> | null> {
    const { peers, raftId } = this.#parts;
    if (member !== raftId) return await peers?.capability(member) ?? null;
    const { next }: { readonly next: AdminNext<'GetCapability'> } =
      await this.#withService((service) => service.call('GetCapability', {}));
    return next.is === 'answer' && next.answer.is === 'response' ? next.answer.response : null;
  }
}
