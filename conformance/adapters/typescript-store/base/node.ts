/** One node as the earlier stages left it: log, state machine, keys and Raft engine. */
import type { LeaderPlace } from '#kit/leader';
import type { State } from '#kit/replica';
import { registrationPayload, type Rotation, type WriterRow } from 'cutcheck/base/fsm-entries';
import { deriveNodeId, type FullNodeId, type RaftIndex } from 'cutcheck/base/ids';
import { Disk } from './disk.js';
import { Encryption } from './encryption.js';
import { Engine } from './engine.js';
import { StoreError } from './errors.js';
import { DEFAULTS } from './formats.js';
import { Log } from './log.js';
import { StateMachine } from './state-machine.js';

/** One run of a node: the part of a nonce that no other writer may share. */
export type Writer = Pick<WriterRow, 'fullNodeId' | 'localEpoch'>;

export class Node {
  /** The raft id, such as `n1`. */
  readonly name: string;
  readonly id: FullNodeId;
  readonly disk: Disk;
  readonly log: Log;
  readonly encryption: Encryption;
  readonly fsm: StateMachine;
  readonly engine: Engine;
  /** The raft ids of voters and learners, and the number of Raft groups that share the sidecar. */
  configuration: { readonly members: readonly string[]; readonly groups: number };

  /** Opens log and state. The keys are loaded later, by `encryption.start`. */
  constructor(
    readonly place: LeaderPlace,
    applyCutoverEntry: (node: Node, entry: Rotation, index: RaftIndex) => void,
  ) {
    this.name = place.node;
    this.id = deriveNodeId(place.node);
    this.configuration = { members: [], groups: 1, ...place.as };
    this.disk = new Disk(place);
    this.log = new Log(this.disk);
    this.encryption = new Encryption(place, this.disk);
    this.fsm = new StateMachine(this.disk, this.encryption, applyCutoverEntry.bind(null, this));
    this.engine = new Engine(place.raft);

    const { installed } = this.fsm.state;
    if (installed?.index === this.fsm.applied && installed.index > this.log.compactedThrough) {
      this.log.compact(installed.index, installed.term);
    }
    if (this.fsm.applied < this.log.compactedThrough || this.fsm.applied > this.log.last) {
      throw new StoreError('log-unreadable', 'log and state do not fit; restore both together');
    }
  }

  get writer(): Writer {
    return { fullNodeId: this.id, localEpoch: this.encryption.epochs.raft };
  }

  /** Does the registry have this run as a writer under the active raft key? */
  get isRegistered(): boolean {
    const row = this.fsm.findRow(this.encryption.sidecar.active.raft, this.id);
    return row?.fullNodeId === this.id && row.lastSeen === this.writer.localEpoch;
  }

  /** The payload that registers this run. */
  ownRegistration(): Uint8Array {
    this.engine.checkLeads();
    const dekId = this.encryption.sidecar.active.raft;
    if (dekId === 0) {
      throw new StoreError('not-bootstrapped', 'the sidecar has no raft key; bootstrap first');
    }
    return registrationPayload(DEFAULTS, { ...this.writer, dekId });
  }

  /** What the suite inspects, under the field names of the protocol. */
  state(): State {
    const { log, fsm, encryption } = this;
    const { sidecar } = encryption;
    return {
      applied: fsm.applied,
      first: log.compactedThrough + 1n,
      last: log.last,
      chain: fsm.state.chain,
      lease_ms: fsm.lease,
      cutover: encryption.raftEnvelopeCutoverIndex,
      keys: encryption.keys,
      epochs: encryption.epochs,
      sidecar: !encryption.hasSidecar ? null : {
        index: sidecar.raftAppliedIndex,
        cutover: sidecar.raftEnvelopeCutover,
        storage: sidecar.storageEnvelopeActive,
        storage_cutover: sidecar.storageEnvelopeCutover,
      },
      registry: fsm.writers.map((row) => ({
        dek_id: row.dekId,
        full_node_id: row.fullNodeId,
        first_seen: row.firstSeen,
        last_seen: row.lastSeen,
      })),
    };
  }
}
