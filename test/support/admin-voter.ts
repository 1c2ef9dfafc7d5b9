/** A group of one voter under the admin service: its own append is the quorum, and its server brings what each call needs. */
import type { AdminAnswer, AdminNext } from '../../src/6E-1/admin-answers.js';
import { adminMessage, type AdminMessage, type AdminRequest, type AdminRpc } from '../../src/6E-1/admin-messages.js';
import type { Configuration, Member } from '../../src/6E-1/admin-node.js';
import type { AdminService } from '../../src/6E-1/admin-service.js';
import { Refusal } from '../../src/base/errors.js';
import { deriveNodeId, type FullNodeId, type RaftIndex } from '../../src/base/ids.js';
import type { Kek } from '../../src/base/kek.js';
import { openAdmin, type Admin } from '../../src/node/admin-node.js';
import type { Design } from '../../src/node/design.js';
import { Leader } from '../../src/node/leader.js';
import { Replica, type ReplicaPorts } from '../../src/node/replica.js';
import { kek, machine, n1, RAFT, sound, STORAGE, wrapped } from './replica-logs.js';

export const member = (raftId: string, learner = false): Member => ({ raftId, fullNodeId: deriveNodeId(raftId), learner });
export const configuration = (members: readonly Member[] = [member('n1')], change: Partial<Configuration> = {}): Configuration =>
  ({ index: 1n as RaftIndex, members, pending: false, groups: 1, ...change });

/** The keys of the tests, with these writers. */
export const bootstrapRequest = (change: Partial<AdminRequest<'BootstrapEncryption'>> = {}): AdminRequest<'BootstrapEncryption'> => adminMessage('BootstrapEncryptionRequest', {
  storageDekId: STORAGE, wrappedStorageDek: wrapped(STORAGE), raftDekId: RAFT, wrappedRaftDek: wrapped(RAFT), writerBatch: [writer(n1)], ...change,
});
export const writer = (fullNodeId: bigint, localEpoch = 0): AdminMessage<'WriterRegistryEntry'> => ({ fullNodeId, localEpoch });
export const proposer = (proposerNodeId: FullNodeId | bigint = n1, proposerLocalEpoch = 0): AdminRequest<'EnableRaftEnvelope'> => ({ proposerNodeId, proposerLocalEpoch });

export class Voter {
  readonly replica: Replica;
  readonly leader: Leader;
  readonly admin: Admin;

  private constructor(replica: Replica, leader: Leader, admin: Admin) {
    this.replica = replica;
    this.leader = leader;
    this.admin = admin;
  }

  static async open(design: Design = sound, { ports = machine().ports, as = kek }: { readonly ports?: ReplicaPorts; readonly as?: Kek | null } = {}): Promise<Voter> {
    const replica = await Replica.open(design, ports, { directory: '/n1', raftId: 'n1', kek: as });
    const leader = await Leader.open(design, replica);
    const admin = openAdmin(design, replica, leader, { raftId: 'n1', buildSha: 'test' });
    admin.configured(configuration());
    const voter = new Voter(replica, leader, admin);
    await leader.lead(replica.lastTerm + 1n);
    await voter.settle();
    return voter;
  }

  get service(): AdminService {
    return this.admin.service;
  }

  /** All that stands in the log is committed and applied. */
  async settle(): Promise<void> {
    this.replica.commit(this.replica.last);
    const { halted } = await this.replica.apply();
    if (halted !== null) throw halted.refusal;
  }

  /** Takes a call to its answer. */
  async call<Rpc extends AdminRpc>(rpc: Rpc, request: AdminRequest<Rpc>): Promise<AdminAnswer<Rpc>> {
    const { call, next } = await this.service.call(rpc, request);
    return await this.bring(call, next) as AdminAnswer<Rpc>;
  }

  async bring(call: string, given: AdminNext): Promise<AdminAnswer> {
    let next = given;
    for (let turn = 0; turn < 50; turn += 1) {
      switch (next.is) {
        case 'answer': return next.answer;
        case 'ticket': await this.leader.admit(next.ticket).catch(refusal); break;
        case 'waits': if (next.cutover !== null) await this.leader.step(next.cutover).catch(refusal); break;
        case 'probes': case 'forward': throw new Error(`a group of one asks nobody: ${next.is}`);
      }
      await this.settle();
      next = await this.service.poll(call);
    }
    throw new Error(`${call} never comes to an answer: ${next.is}`);
  }

  /** A write, up to the state machine. */
  async write(payload: Uint8Array): Promise<Uint8Array> {
    const { data } = await this.leader.admit((await this.leader.propose('client-write', payload)).ticket);
    await this.settle();
    return data;
  }

  /** Its registration, where it needs one to wrap. */
  async register(): Promise<void> {
    await this.leader.admit((await this.leader.propose('registration', null)).ticket);
    await this.settle();
  }
}

/** What the append refuses, the call tells. */
function refusal(error: unknown): void {
  if (!(error instanceof Refusal)) throw error;
}

/** An answer in one line. */
export const told = (answer: AdminAnswer): string =>
  `${answer.code} ${answer.trailers['cutcheck-outcome']}${answer.is === 'refusal' ? ` ${answer.refusal?.reason ?? '?'}` : answer.trailers['cutcheck-outcome'] === 'applied' && 'appliedIndex' in answer.response ? ` at ${answer.response.appliedIndex}` : ''}`;
