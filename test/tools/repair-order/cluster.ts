/** A cluster whose members run different releases. It plays Raft, a client and the operator's RPCs. */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { AdminResponseMessage } from '../../../conformance/protocol/admin-operations.js';
import type { LogEntryMessage, OperationArgs } from '../../../conformance/protocol/operations.js';
import { hex, u64be } from '../../../src/base/bytes.js';
import { PURPOSE } from '../../../src/base/fsm-entries.js';
import type { Purpose } from '../../../src/base/sidecar.js';
import { request, wrapped } from '../../support/replica-logs.js';
import { Harm, Member, type Answer, type Release } from './member.js';

const MAX_POLLS = 30;

export class Cluster {
  members: readonly Member[];
  #leader: Member;
  #term = 0;
  #lastKey = 2;
  #replacements = 0;
  readonly #log: LogEntryMessage[] = [];

  constructor(leader: Member, ...followers: readonly Member[]) {
    this.members = [leader, ...followers];
    this.#leader = leader;
  }

  /** A client's write. @throws Harm unless every reachable member then has it, and all earlier ones */
  async write(): Promise<void> {
    const payload = request(`write after ${this.#log.length}`);
    const accept = () => this.#leader.ask('propose', { source: 'client-write', data: hex(payload) });
    const register = async () => this.#admit(await this.#leader.ask('propose', { source: 'registration' }));
    const ticket = await retrying(accept, 'writer-not-registered', register);
    const { chain = '' } = await this.#leader.ask('state', {});
    await this.#admit(ticket);
    const index = u64be(BigInt(this.#log.length));
    const due = createHash('sha256').update(chain, 'hex').update(index).update(payload).digest('hex');
    for (const member of this.#reachable) {
      if ((await member.ask('state', {})).chain !== due) throw new Harm(`${member.name} silently loses a write`);
    }
  }

  /** @throws Harm if a reachable member has other keys, cutovers or registry rows than the leader */
  async compare(): Promise<void> {
    const view = async (member: Member) => [await keysOf(member), (await member.ask('state', {})).registry];
    const [keys, registry] = await view(this.#leader);
    for (const member of this.#reachable) {
      const [itsKeys, itsRegistry] = await view(member);
      if (!isDeepStrictEqual(itsKeys, keys)) throw new Harm(`${member.name} has other keys or cutovers`);
      if (!isDeepStrictEqual(itsRegistry, registry)) throw new Harm(`${member.name} has other registry rows`);
    }
  }

  // The operator

  async bootstrap(): Promise<void> {
    await this.#configure();
    await this.elect(this.#leader);
    const keys = { wrapped_storage_dek: hex(wrapped(1)), wrapped_raft_dek: hex(wrapped(2)) };
    const writers = this.members.map(({ id }) => ({ full_node_id: id }));
    await this.#call({
      rpc: 'BootstrapEncryption', request: { ...keys, storage_dek_id: 1, raft_dek_id: 2, writer_batch: writers },
    });
  }

  async cutOver(purpose: Purpose): Promise<void> {
    const rpc = purpose === 'raft' ? 'EnableRaftEnvelope' : 'EnableStorageEnvelope';
    await this.#call({ rpc, request: await this.#proposer(purpose) });
  }

  async rotate(purpose: Purpose): Promise<void> {
    this.#lastKey += 1;
    const key = { purpose: PURPOSE[purpose], new_dek_id: this.#lastKey, wrapped_new_dek: hex(wrapped(this.#lastKey)) };
    await this.#call({ rpc: 'RotateDEK', request: { ...key, ...await this.#proposer(purpose) } });
  }

  /** Restarts a follower, and lets it catch up. */
  async restart(member: Member, release: Release): Promise<void> {
    await member.restart(release);
    await this.#configure();
    await this.replicate();
  }

  /** Adds a member with an empty directory, and removes a follower. */
  async replace(old: Member, release: Release): Promise<Member> {
    this.#replacements += 1;
    const added = await Member.create(`n${this.members.length + this.#replacements}`, release);
    this.members = [...this.members.filter((member) => member !== old), added];
    await this.#finish(this.#leader, await this.#leader.ask('members.add', { node: added.name, learner: false }));
    await old.stop();
    await this.#configure();
    await this.replicate();
    return added;
  }

  async #proposer(purpose: Purpose) {
    const { epochs } = await this.#leader.ask('state', {});
    return { proposer_node_id: this.#leader.id, proposer_local_epoch: epochs?.[purpose] ?? 0 };
  }

  async #call(args: OperationArgs<'admin'>, server = this.#leader): Promise<AdminResponseMessage> {
    return this.#finish(server, await server.ask('admin', args));
  }

  /** Gives an RPC the reports and appends that it waits for. @throws Harm unless it succeeds */
  async #finish(server: Member, { call }: Answer<'admin'>): Promise<AdminResponseMessage> {
    for (let poll = 0; poll < MAX_POLLS; poll++) {
      const { next } = await server.ask('admin.poll', { call });
      if (next.is === 'answer' && next.code === 'OK') return next.response ?? {};
      if (next.is === 'answer') throw new Harm(`${server.name} refuses an RPC: ${next.reasons?.[0]}`);
      if (next.is === 'ticket') await this.#admit(next);
      if (next.is === 'waits' && next.cutover !== undefined) {
        await this.#commit((await server.ask('cutover.step', { call: next.cutover })).entry);
      }
      for (const member of this.members.filter(({ name }) => next.is === 'probes' && next.members.includes(name))) {
        const report = await this.#call({ rpc: 'GetCapability', request: {} }, member);
        await server.ask('capability', { call, member: member.name, report });
      }
    }
    throw new Error(`${server.name} has not answered an RPC after ${MAX_POLLS} polls`);
  }

  // Raft

  get leader(): Member {
    return this.#leader;
  }

  async elect(member: Member): Promise<void> {
    await this.#leader.ask('role', { is: 'follower' });
    this.#leader = member;
    this.#term += 1;
    await this.#commit((await member.ask('role', { is: 'leader', term: `${this.#term}` })).entry);
  }

  async compact(): Promise<void> {
    for (const member of this.#reachable) await member.compact();
  }

  /** Every reachable member applies the whole log, after a snapshot if it needs one. */
  async replicate(): Promise<void> {
    const { first } = await logOf(this.#leader);
    for (const member of this.#reachable) {
      if ((await logOf(member)).last + 1 < first) {
        await retrying(() => member.installFrom(this.#leader), 'snapshot-key-missing', () => this.#resync(member));
      }
      const entries = this.#log.slice((await logOf(member)).last);
      if (entries.length > 0) await member.ask('append', { entries });
      await member.ask('commit', { to: `${this.#log.length}` });
      await member.ask('apply', {});
    }
  }

  async #resync(member: Member): Promise<void> {
    const response = await this.#call({ rpc: 'ResyncSidecar', request: { caller_full_node_id: member.id } });
    await member.ask('sidecar.resync', { response });
  }

  async #admit({ ticket }: { readonly ticket: string }): Promise<void> {
    await this.#commit({ type: 'normal', ...await this.#leader.ask('admit', { ticket }) });
  }

  async #commit(entry: LogEntryMessage | undefined): Promise<void> {
    if (entry === undefined) return;
    this.#log.push(entry);
    await this.replicate();
  }

  async #configure(): Promise<void> {
    const members = this.members.map(({ name }) => ({ node: name, learner: false }));
    for (const member of this.#reachable) {
      await member.ask('members', { index: `${1 + this.#replacements}`, members, pending: false, groups: 1 });
    }
  }

  get #reachable(): Member[] {
    return this.members.filter(({ isReachable }) => isReachable);
  }
}

/** The key ids and cutovers in a member's sidecar. */
export async function keysOf(member: Member): Promise<unknown> {
  const { keys, active, storageEnvelopeCutover, raftEnvelopeCutover } = await member.readSidecar() ?? {};
  return { ids: new Set(keys?.keys()), active, storageEnvelopeCutover, raftEnvelopeCutover };
}

async function logOf(member: Member): Promise<{ first: number; last: number }> {
  const { log } = await member.ask('state', {});
  return { first: Number(log?.first), last: Number(log?.last) };
}

/** After a refusal for that reason, applies the remedy that a running node would, and tries once more. */
async function retrying<T>(attempt: () => Promise<T>, reason: string, remedy: () => Promise<void>): Promise<T> {
  try {
    return await attempt();
  } catch (error) {
    if (!(error instanceof Harm && error.message.endsWith(reason))) throw error;
    await remedy();
    return attempt();
  }
}
