/**
 * The nodes of the reference: answers the operations of the levels from L1 on, and those of the capabilities, with a replica and
 * a leader on it for each node that is open. A refusal of them is the outcome `refused`, a halt `halted`; on a virtual disk a
 * planned crash is an answer. What no runner should ask for (a node that is not open, a path outside) is a fault that says so.
 */
import { hex } from '../../../src/base/bytes.js';
import { raftIndex } from '../../../src/base/ids.js';
import { Kek } from '../../../src/base/kek.js';
import { openAdmin } from '../../../src/node/admin-node.js';
import { openLeader } from '../../../src/node/leader.js';
import type { Design } from '../../../src/node/design.js';
import { replicaPaths } from '../../../src/node/replica-paths.js';
import type { Replica, ReplicaOptions, ReplicaPorts } from '../../../src/node/replica.js';
import { packageVersion } from '../../../spec/common/package-root.js';
import type { StartOptions } from '../../protocol/operations.js';
import type { Peer } from './peer.js';
import type { PreemptArgs, PreemptReply } from '../../protocol/preempt-operations.js';
import { Halted, type OperationHandlers } from '../serve.js';
import { adminHandlers } from './admins.js';
import { CRASH_POINTS, isCrashPoint, Passages } from './crash-points.js';
import { DroppingLogEnd } from './dropping-log-end.js';
import { failingFiles } from './failing-files.js';
import { FailingWrites, failingDisk } from './failing-writes.js';
import { bytes } from './handlers.js';
import { leaderHandlers } from './leaders.js';
import { machinePorts, VirtualDisk } from './machine.js';
import { entryOf, leaderStateMessage, resultMessages, snapshotMessage, snapshotOf, stateMessage } from './node-messages.js';
import { answered, died, lived, reasonsOf, type Machine, type Node, type OpenNode } from './node.js';
import { directoryBelow, realDisk } from './real-disk.js';
import type { Aead } from '../../../src/ports/aead.js';

/** What the nodes of a run have in common, from the handshake. */
export interface Setting {
  readonly aead: Aead;
  readonly design: Design;
  readonly kek: Kek | null;
  /** How a replica is opened: a store that starts otherwise brings its own. */
  readonly open: OpenReplica;
  readonly dataRoot: string;
  readonly seed: string;
}

export type OpenReplica = (design: Design, ports: ReplicaPorts, options: ReplicaOptions) => Promise<Replica>;

const KEK_LENGTH = 32;

/** Where a node on a virtual disk keeps its files: the disk is its own. */
const VIRTUAL_DIRECTORY = '/node';

export class Nodes {
  #begun: Setting | null = null;
  readonly #nodes = new Map<string, Node>();
  readonly #machines = new Map<string, Machine>();

  /** A handshake: forgets what was before it. */
  async begin(setting: Setting): Promise<void> {
    await this.reset();
    this.#begun = setting;
  }

  /** Closes all nodes, and forgets their virtual disks. */
  async reset(): Promise<void> {
    const nodes = [...this.#nodes.values()];
    this.#nodes.clear();
    this.#machines.clear();
    // Close each of them, also when closing another one fails.
    const closed = await Promise.allSettled(nodes.map(({ running }) => running?.replica.close()));
    const failed = closed.find((one) => one.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }

  readonly operations: OperationHandlers = {
    'open': async ({ disk, directory, sync, fails, as, group = '' }, id) => {
      const node = this.#node(id);
      const { machine } = node;
      const [raftId = id, named = ''] = id.split('/');
      if (group !== named) throw new Error(`open: ${id} is no name for the group "${group}" of a node`);
      if (node.running !== null) throw new Error(`open: the node ${id} is open already`);
      const below = disk === 'dir' ? directoryBelow(this.#setting.dataRoot, directory) : virtualDirectory(id);
      if (disk === 'dir' && machine.passages.waitsForPower) throw new Error(`open: the power of ${id} is to fail at a crash point, and it can on a virtual disk only`);
      if (disk === 'dir' && fails !== undefined) throw new Error('open: a virtual disk alone can be told to fail');
      machine.disk = disk === 'dir' ? realDisk(sync) : machine.virtual;
      machine.passages.revive();
      // On a virtual disk a sync costs nothing, and the power may fail at any time.
      const whole = machinePorts(failingDisk(machine.disk, machine.writes), machine.passages, sync || disk === 'virtual');
      const ports = fails === undefined ? whole : { ...whole, files: failingFiles(whole.files, fails, replicaPaths(below).encryption) };
      const others = (): readonly Replica[] => [...machine.groups].flatMap((other) => other === node || other.running === null ? [] : [other.running.replica]);
      return lived(node, async () => {
        const { design, open } = this.#setting;
        const replica = await open(design, ports, { directory: below, raftId, others, ...this.#startedAs(as) });
        node.starts += 1;
        try {
          const prefix = `${node.starts}-`;
          const logEnd = new DroppingLogEnd(replica);
          const leader = await openLeader(design, replica, prefix, logEnd);
          node.running = { replica, leader, logEnd, admin: openAdmin(design, replica, leader, { raftId, buildSha: packageVersion(), prefix }) };
        } catch (error) {
          await replica.close();
          throw error;
        }
        return {};
      });
    },
    'close': async (_, id) => {
      const node = this.#node(id);
      const { running } = node;
      node.running = null;
      return answered(async () => {
        await running?.replica.close();
        return {};
      });
    },
    'append': ({ entries }, id) => {
      const { node, replica } = this.#open('append', id);
      return lived(node, async () => ({ last: `${await replica.append(entries.map(entryOf))}` }));
    },
    'commit': ({ to }, id) => {
      const { replica } = this.#open('commit', id);
      return answered(() => {
        replica.commit(raftIndex(BigInt(to)));
        return {};
      });
    },
    'apply': ({ to, step }, id) => {
      const { node, replica } = this.#open('apply', id);
      return lived(node, async () => {
        const { applied, results, halted } = await replica.apply({ ...(to !== undefined && { to: raftIndex(BigInt(to)) }), ...(step !== undefined && { step }) });
        const told = resultMessages(results);
        if (halted !== null) throw new Halted(reasonsOf(halted.refusal), `${halted.index}`, told, halted.refusal.message);
        return { applied: `${applied}`, results: told };
      });
    },
    'state': (_, id) => {
      const { replica, leader } = this.#open('state', id);
      return { ...stateMessage(replica.state()), ...leaderStateMessage(leader.state()) };
    },
    'compact': (_, id) => {
      const { node, replica } = this.#open('compact', id);
      return lived(node, async () => ({ through: `${await replica.compact()}` }));
    },
    'snapshot.header': (_, id) => {
      const { replica } = this.#open('snapshot.header', id);
      return answered(() => ({ header: hex(replica.snapshotHeader()) }));
    },

    ...leaderHandlers((op, id) => this.#open(op, id)),
    ...adminHandlers((op, id) => this.#open(op, id)),
    'snapshot.take': (_, id) => {
      const { node, replica } = this.#open('snapshot.take', id);
      return lived(node, async () => snapshotMessage(replica.takeSnapshot()));
    },
    'snapshot.install': (snapshot, id) => {
      const { node, replica } = this.#open('snapshot.install', id);
      return lived(node, async () => ({ applied: `${await replica.installSnapshot(snapshotOf(snapshot))}` }));
    },

    'crash.arm': ({ point, nth, power = false, chance }, id) => {
      if (!isCrashPoint(point)) throw new Error(`crash.arm: there is no point "${point}"; there are ${CRASH_POINTS.join(', ')}`);
      const { machine } = this.#node(id);
      if (power && [...machine.groups].some(({ running }) => running !== null) && machine.disk !== machine.virtual) throw new Error('crash.arm: the power fails on a virtual disk only');
      machine.passages.arm(point, nth, !power ? null : chance === undefined ? 'all' : { chance });
      return {};
    },
    'crash.disarm': (_, id) => ({ reached: this.#node(id).machine.passages.disarm() }),
    'crash.now': ({ power = false }, id) => {
      const { machine } = this.#node(id);
      if (machine.disk === null) throw new Error(`crash.now: the node ${id} was never opened`);
      if (power && machine.disk !== machine.virtual) throw new Error('crash.now: the power fails on a virtual disk only');
      died(machine);
      machine.passages.disarm();
      machine.disk.die(power ? 'all' : null);
      return { crashed: 'now' };
    },

    'disk.fail': ({ what, from }, id) => {
      this.#node(id).machine.writes.fail(what, from);
      return {};
    },
    'disk.heal': (_, id) => this.#node(id).machine.writes.heal(),
    'disk.list': (_, id) => ({ paths: [...this.#node(id).machine.virtual.list(virtualDirectory(id))] }),
    'disk.read': ({ path }, id) => {
      const data = this.#node(id).machine.virtual.read(virtualPath(id, path));
      return { data: data && hex(data) };
    },
    'disk.write': ({ path, data }, id) => {
      this.#closed('disk.write', id).virtual.write(virtualPath(id, path), bytes(data));
      return {};
    },
    'disk.remove': ({ path }, id) => {
      this.#closed('disk.remove', id).virtual.remove(virtualPath(id, path));
      return {};
    },
  };

  /** The operation `preempt`. It uses the node up, so copies.ts calls it on a copy. */
  async playSchedule(args: PreemptArgs, id: string, peer: Peer): Promise<PreemptReply> {
    const { Schedule } = await import('./schedule.js');
    return new Schedule(this.#open('preempt', id), args, peer).run();
  }

  get #setting(): Setting {
    if (this.#begun === null) throw new Error('a node needs the key and the directory of the run, and hello was not asked yet');
    return this.#begun;
  }

  /** Encryption is on where the run has a KEK, and where it is not said otherwise. */
  #startedAs({ encryption, kek: which, members = [], groups = 1 }: StartOptions = {}): Omit<ReplicaOptions, 'directory'> {
    const { aead, kek } = this.#setting;
    const found = which === 'none' ? null : which === 'other' ? new Kek(aead, 'the KEK of another run', new Uint8Array(KEK_LENGTH)) : kek;
    return { kek: found, encryption: encryption ?? kek !== null, members, groups };
  }

  #node(id: string): Node {
    let node = this.#nodes.get(id);
    if (node === undefined) {
      node = { machine: this.#machine(id.split('/')[0] ?? id), running: null, starts: 0 };
      node.machine.groups.add(node);
      this.#nodes.set(id, node);
    }
    return node;
  }

  /** That of a node, by its raft id. */
  #machine(raftId: string): Machine {
    const known = this.#machines.get(raftId);
    if (known !== undefined) return known;
    const made: Machine = {
      virtual: new VirtualDisk(`${this.#setting.seed} ${raftId}`), disk: null, writes: new FailingWrites(), groups: new Set(),
      passages: new Passages((power) => made.disk?.die(power)),
    };
    this.#machines.set(raftId, made);
    return made;
  }

  #open(op: string, id: string): OpenNode {
    const node = this.#nodes.get(id);
    if (node === undefined || node.running === null) throw new Error(`${op}: the node ${id} is not open`);
    return { node, ...node.running };
  }

  #closed(op: string, id: string): Machine {
    const { running, machine } = this.#node(id);
    if (running !== null && machine.disk === machine.virtual) throw new Error(`${op}: the node ${id} is open; its files are changed while it is closed`);
    return machine;
  }
}

/** That of a replica: a further Raft group has its own below that of the first one. */
function virtualDirectory(id: string): string {
  const [, group] = id.split('/');
  return group === undefined ? VIRTUAL_DIRECTORY : `${VIRTUAL_DIRECTORY}/groups/${group}`;
}

/** @throws Error when it leads out of the directory */
function virtualPath(id: string, path: string): string {
  const parts = path.split('/');
  if (parts.some((part) => part === '' || part === '.' || part === '..')) throw new Error('a path on the disk is a path below the directory of the node: no empty part, no "." and no ".."');
  return `${virtualDirectory(id)}/${path}`;
}
