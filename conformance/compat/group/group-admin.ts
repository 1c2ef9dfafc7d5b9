/** `cutcheck/group/group-admin` as released. */
import type { AdminAnswer, AdminNext } from '../../../src/6E-1/admin-answers.js';
import type { AdminMessage, AdminRequest, AdminRpc } from '../../../src/6E-1/admin-messages.js';
import type { Member } from '../../../src/6E-1/admin-node.js';
import type { AdminService } from '../../../src/6E-1/admin-service.js';
import { deriveNodeId, type FullNodeId } from '../../../src/base/ids.js';
import { decodeMembers } from '../../../src/ports/raft-core-members.js';
import { drive, driveCall, type DrivenNode } from './admin-driver.js';
import type { Admin } from '../../../src/node/admin-node.js';
import type { CoreLog } from './core-log.js';
import { changeMember, type GroupChange } from '../../../src/group/group-members.js';
import type { OpenNode } from '../../../src/group/node-queue.js';

/** The other members, for the calls of an operator. */
export interface Peers {
  /** What a member says of itself; null: it does not answer. */
  capability(member: string): Promise<AdminMessage<'CapabilityReport'> | null>;
  /** Makes a call at another node, marked as forwarded, and gives its answer. */
  forward<Rpc extends AdminRpc>(to: string, rpc: Rpc, request: AdminRequest<Rpc>, gone: AbortSignal): Promise<AdminAnswer<Rpc>>;
}

/** What it works with. */
export interface GroupAdminParts {
  readonly admin: Admin;
  readonly log: CoreLog;
  readonly raftId: string;
  readonly groups: number;
  readonly peers: Peers | undefined;
  readonly run: <T>(operation: (node: OpenNode) => T | Promise<T>) => Promise<T>;
  /** Resolves with the next change that a call may wait for. */
  readonly changed: () => Promise<void>;
  readonly tellChanged: () => void;
  /** As in GroupPorts. */
  readonly membersChange: () => void;
  readonly until: (holds: (node: OpenNode) => boolean, gone?: AbortSignal) => Promise<void>;
}

/** @clause 6E-1/admin-checks 6E-1/follower-call 6E-1/capability-check */
export class GroupAdmin {
  readonly #parts: GroupAdminParts;
  readonly #names = new Map<bigint, string>();
  /** The cutovers whose steps are being taken. */
  readonly #followed = new Set<string>();
  #members: readonly Member[] = [];

  constructor(parts: GroupAdminParts, names: readonly string[]) {
    this.#parts = parts;
    for (const name of names) this.#names.set(deriveNodeId(name), name);
  }

  get members(): readonly Member[] {
    return this.#members;
  }

  get service(): AdminService {
    return this.#parts.admin.service;
  }

  nameOf(id: bigint): string | null {
    return this.#names.get(id) ?? null;
  }

  /** There is a member of this name. */
  knows(name: string): void {
    this.#names.set(deriveNodeId(name), name);
    this.configured();
  }

  /** Looks who belongs to the group. */
  configured(): void {
    const { admin, log, groups, membersChange } = this.#parts;
    const { index, members } = log.members;
    const { voters, learners } = decodeMembers(members);
    this.#members = [...voters, ...learners].map((id) => ({ raftId: this.#names.get(id) ?? `${id}`, fullNodeId: id as FullNodeId, learner: learners.includes(id) }));
    admin.configured({ index, pending: log.changing > index, groups, members: this.#members });
    membersChange();
  }

  /** A call of the operator; its answer says what came of it, and is never thrown. */
  async call<Rpc extends AdminRpc>(rpc: Rpc, request: AdminRequest<Rpc>, gone: AbortSignal, forwarded: boolean): Promise<AdminAnswer<Rpc>> {
    return await driveCall(this.#driven, rpc, request, gone, forwarded);
  }

  /** @throws Refusal as `changeMember` of group-members.ts */
  async change(change: GroupChange, raftId: string, gone: AbortSignal): Promise<bigint> {
    const { log, run, until, peers } = this.#parts;
    return await changeMember({
      log, run, members: () => this.#members, until: (holds) => until(holds, gone),
      join: (member) => drive(this.#driven, (admin) => admin.join(member), gone),
      capability: (member) => peers?.capability(member) ?? Promise.resolve(null),
    }, change, raftId);
  }

  /** Takes over the keys of the leader, for a member that has joined late or has lost its own. @throws Refusal */
  async fetchKeys(): Promise<void> {
    const { peers, raftId, admin, run, log } = this.#parts;
    const leader = this.nameOf(log.standing.leader);
    if (peers === undefined || leader === null) return;
    const answer = await peers.forward(leader, 'ResyncSidecar', { callerFullNodeId: deriveNodeId(raftId) }, new AbortController().signal);
    if (answer.is === 'response') await run(() => admin.resync(answer.response));
  }

  get #driven(): DrivenNode {
    const { run, log, changed, peers, raftId } = this.#parts;
    return {
      run: (operation) => run(() => operation(this.service)),
      admit: (ticket) => run(async ({ leader }) => {
        await leader.admit(ticket);
        log.tell(() => {});
      }),
      follow: (cutover) => { if (!this.#followed.has(cutover)) void this.#follow(cutover); },
      changed,
      ...(peers !== undefined && {
        capability: (member: string) => member === raftId ? capabilityOf(run, this.service) : peers.capability(member),
        forward: peers.forward.bind(peers),
      }),
    };
  }

  /** Takes the steps of a cutover until it is over. */
  async #follow(cutover: string): Promise<void> {
    const { run, log, changed, tellChanged } = this.#parts;
    this.#followed.add(cutover);
    try {
      for (let phase = ''; phase !== 'idle';) {
        const change = changed();
        const report = await run(({ leader }) => leader.step(cutover));
        log.tell(() => {});
        if (report.waits !== null) await change;
        else tellChanged();
        ({ phase } = report);
      }
    } catch {
      // The replica has halted or the node was closed, and with them the cutover is over; whoever waits for it hears of it.
    } finally {
      this.#followed.delete(cutover);
    }
  }
}

async function capabilityOf(run: GroupAdminParts['run'], service: AdminService): Promise<AdminMessage<'CapabilityReport'> | null> {
  const { next }: { readonly next: AdminNext<'GetCapability'> } = await run(() => service.call('GetCapability', {}));
  return next.is === 'answer' && next.answer.is === 'response' ? next.answer.response : null;
}
