/** A node of the reference on a virtual disk, which can restart into another release. */
import { compositions } from '../../../conformance/adapters/reference/designs/compositions.js';
import { snapshotOf } from '../../../conformance/adapters/reference/node-messages.js';
import { Nodes, type OpenReplica } from '../../../conformance/adapters/reference/nodes.js';
import { Halted, Refused } from '../../../conformance/adapters/serve.js';
import type { SnapshotMessage } from '../../../conformance/protocol/leader-operations.js';
import type { OperationAnswer, OperationArgs, OperationName } from '../../../conformance/protocol/operations.js';
import { concat, hex } from '../../../src/base/bytes.js';
import { deriveNodeId } from '../../../src/base/ids.js';
import { serialiseSidecar } from '../../../src/base/sidecar-text.js';
import { readSidecar, type SidecarState } from '../../../src/base/sidecar.js';
import { encodeSnapshotBody } from '../../../src/base/snapshot-body.js';
import { designOf } from '../../../src/node/design.js';
import { REPLICA_LAYOUT } from '../../../src/node/replica-paths.js';
import { Replica } from '../../../src/node/replica.js';
import { readSnapshot } from '../../../src/repair/snapshot-adoption.js';
import { kek } from '../../support/replica-logs.js';
import { decisionsThrough, repairedOnly, type Decision } from './decisions.js';
import { oldSnapshot, oldStores, type Migration } from './migration.js';

export interface Release {
  readonly base: 'proposal' | 'upstream';
  readonly stage: number;
  /** Decisions of later stages that it already has. */
  readonly early?: readonly Decision[];
  readonly migration?: Migration;
}

/** What a correct upgrade avoids. The first harm ends a play. */
export class Harm extends Error {}

/** A crash is planned only for `apply`, whose answer nobody reads. */
export type Answer<Name extends OperationName> = Exclude<OperationAnswer<Name>, { crashed: string }>;

export class Member {
  readonly name: string;
  readonly id: string;
  /** Whether it runs, and the leader's Raft messages reach it. */
  isReachable = false;
  #release: Release;
  /** The last snapshot that it has taken or installed. As in etcd's raft, a leader sends this stored one. */
  #snapshot: { readonly message: SnapshotMessage; readonly isOld: boolean } | null = null;
  readonly #nodes = new Nodes();
  readonly #design = designOf();

  private constructor(name: string, release: Release) {
    this.name = name;
    this.id = `${deriveNodeId(name)}`;
    this.#release = release;
  }

  /** Starts a node with an empty directory. */
  static async create(name: string, release: Release): Promise<Member> {
    const member = new Member(name, release);
    const setting = { aead: kek.aead, kek, dataRoot: '', seed: '1' };
    await member.#nodes.begin({ ...setting, design: member.#design, open: member.#open });
    await member.restart(release);
    return member;
  }

  async restart(release: Release): Promise<void> {
    const { base, stage, early = [] } = release;
    await this.stop();
    this.#release = release;
    Object.assign(this.#design, compositions[base], repairedOnly([...decisionsThrough(stage), ...early]));
    await this.ask('open', { disk: 'virtual', directory: '', sync: false });
    this.isReachable = true;
  }

  async stop(): Promise<void> {
    this.isReachable = false;
    await this.ask('close', {});
  }

  async compact(): Promise<void> {
    this.#snapshot = { message: await this.ask('snapshot.take', {}), isOld: this.#isOld };
    await this.ask('compact', {});
  }

  async installFrom(leader: Member): Promise<void> {
    const stored = leader.#snapshot;
    if (stored === null) throw new Error(`${leader.name} has no snapshot`);
    // An old release gets stage 2's fields, because the reference's decoder needs them. Its store drops them.
    const message = stored.isOld && !this.#isOld ? await this.#receiveOld(stored.message) : stored.message;
    await this.ask('snapshot.install', message);
    this.#snapshot = stored;
  }

  /** Removes stage 2's fields from a snapshot, and passes it through the release's migration. */
  async #receiveOld(message: SnapshotMessage): Promise<SnapshotMessage> {
    const sent = oldSnapshot(readSnapshot(snapshotOf(message)));
    const { migration } = this.#release;
    const received = migration === undefined ? sent : migration.beforeInstall(sent, await this.readSidecar());
    if (received === null) throw new Harm(`${this.name} refuses an old snapshot`);
    return { ...message, data: hex(concat(received.head, encodeSnapshotBody(received.body))) };
  }

  async readSidecar(): Promise<SidecarState | null> {
    const { data } = await this.ask('disk.read', { path: REPLICA_LAYOUT.sidecar });
    return data === null ? null : readSidecar(Buffer.from(data, 'hex'));
  }

  async editSidecar(change: Partial<SidecarState>): Promise<void> {
    const sidecar = await this.readSidecar();
    if (sidecar === null) throw new Error(`${this.name} has no sidecar`);
    const data = hex(Buffer.from(serialiseSidecar({ ...sidecar, ...change })));
    await this.ask('disk.write', { path: REPLICA_LAYOUT.sidecar, data });
  }

  /** One operation of the adapter protocol. @throws Harm if the node refuses or halts */
  async ask<Name extends OperationName>(op: Name, args: OperationArgs<Name>): Promise<Answer<Name>> {
    try {
      return await this.#nodes.operations[op]?.(args, this.name) as Answer<Name>;
    } catch (error) {
      if (error instanceof Halted) throw new Harm(`${this.name} halts: ${error.reasons[0]}`);
      if (error instanceof Refused) throw new Harm(`${this.name} refuses ${op}: ${error.reasons[0]}`);
      throw error;
    }
  }

  get #isOld(): boolean {
    return this.#release.stage < 2;
  }

  readonly #open: OpenReplica = async (design, ports, options) => {
    await this.#release.migration?.atStart(design, ports, options);
    return Replica.open(design, this.#isOld ? { ...ports, openStore: oldStores(ports) } : ports, options);
  };
}
