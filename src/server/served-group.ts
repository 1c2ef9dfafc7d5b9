/**
 * One group of a running member: its replica on real files, its network and its gRPC services. The groups of a member
 * are independent of each other.
 */
import { resolve } from 'node:path';
import { Refusal, systemCode } from '../base/errors.js';
import type { Kek } from '../base/kek.js';
import type { KeptMembers } from '../group/core-start.js';
import { hasOwner } from '../group/group-file.js';
import { GroupNode, type GroupPorts } from '../group/group-node.js';
import { damagedCopies } from '../node/damaged-state.js';
import type { Design } from '../node/design.js';
import { replicaPaths } from '../node/replica-paths.js';
import { systemClock } from '../ports/clock.js';
import { posixFiles } from '../ports/files-posix.js';
import { systemRandom } from '../ports/random.js';
import type { OpenStore } from '../ports/store.js';
import { exists, makeOwnDirectory } from './data-directory.js';
import { adminHandlers } from './encryption-admin.js';
import type { Health } from './for-tools.js';
import { groupHandlers } from './group.js';
import { FIRST_GROUP, groupDirectory } from './groups.js';
import { membersToJoin } from './joining-node.js';
import { keyValueHandlers } from './key-value.js';
import { KnownMembers, type KnownPeer } from './known-members.js';
import { addressText, type Address } from './listen.js';
import { PeerNetwork, type Peer } from './peers.js';
import type { NodeServer, TlsMaterial } from './server.js';
import { adminService, groupService, keyValueService } from './services.js';
import { storeStop, tellStop } from './stopped-member.js';
import { Upkeep } from './upkeep.js';

/** What all groups of a member share. */
export interface MemberParts {
  readonly design: Design;
  readonly data: string;
  readonly raftId: string;
  readonly kek: (() => Kek) | null;
  readonly tls: TlsMaterial | null;
  /** The members of a new group. If the group exists already, some of its members. */
  readonly peers: readonly Peer[];
  readonly joins: boolean;
  readonly openStore: OpenStore;
  readonly tell: (line: string) => void;
  readonly log: NonNullable<GroupPorts['log']>;
  /** All groups of the member. */
  readonly groups: readonly string[];
}

/** A group whose replica is open. */
export interface ServedGroup {
  readonly name: string;
  readonly node: GroupNode;
  /** Resolves when the replica has halted. */
  readonly halted: Promise<Refusal>;
  /** False while nothing shows that the directory belongs to this `--id`: it has no owner, and the id is no member. */
  isOwn(): boolean;
  /** The other members whose addresses are known. */
  peers(): readonly KnownPeer[];
  /** @param announced the groups that the node reports to others */
  addTo(server: NodeServer, announced: () => readonly string[]): void;
  /** Starts reporting the group's status to the health service. */
  watch(health: Health): void;
  /** Call this once the server listens. @param asked the value of `--listen` */
  begin(address: Address, asked: Address): void;
  /** Does the work of `Upkeep`, once a second. */
  look(): void;
  close(): Promise<void>;
}

/**
 * Opens the replica of a group, and creates it if there is none.
 *
 * @param firstMembers gives the members if the directory has none yet. Default: `--peer` and `--join` decide
 * @throws Refusal of the start; as `membersToJoin`
 */
export async function openGroup(
  name: string, parts: MemberParts, firstMembers?: () => Promise<KeptMembers>,
): Promise<ServedGroup> {
  const { design, data, raftId, kek, tls, peers, joins, openStore, groups } = parts;
  const directory = groupDirectory(data, name);
  // If the member has only one group, its messages do not name it.
  const named = (line: string): string => groups.length === 1 ? line : `group ${name}: ${line}`;
  const tell = (line: string): void => parts.tell(named(line));
  const isNew = !exists(replicaPaths(directory).log);
  const asks = firstMembers ?? (joins ? (): Promise<KeptMembers> => membersToJoin(name, parts) : null);
  // Fetch the membership before creating the directory, so that a refused join leaves no files.
  const told = asks && isNew ? await asks() : null;
  makeOwnDirectory(directory);
  let opened: GroupNode | null = null;
  // A single-node group logs only warnings and errors.
  const log: MemberParts['log'] = (level, line) => { if (level !== 'info' || opened?.alone === false) parts.log(level, named(line)); };
  const known = new KnownMembers(directory, peers);
  if (known.damage !== null) parts.tell(known.damage);
  if (!hasOwner(posixFiles, directory)) known.checkOwner(raftId);
  const network = new PeerNetwork(raftId, known.atStart, { tls, group: name }, { tell, log });
  let upkeep: Upkeep | null = null;
  const ports = { files: posixFiles, openStore, clock: systemClock, random: systemRandom, sync: true, tell, log, network, membersChange: () => upkeep?.storeMembers() };
  const node = opened = await GroupNode.open(design, ports, {
    directory, raftId, kek, voters: [raftId, ...peers.map((peer) => peer.name)], peers: network, ...(asks && { joins: async () => told ?? await asks() }),
  }).catch((error: unknown) => { throw error instanceof Refusal ? ofGroup(error, name, groups) : error; });
  if (isNew) parts.tell(`made a new store in ${directory}`);
  network.serve(node);
  const halted = async (): Promise<Refusal> => {
    const refusal = ofGroup(await node.halted, name, groups);
    if (refusal.reason !== 'state-differs') return refusal;
    try {
      storeStop(directory, refusal.message);
    } catch (error) {
      if (systemCode(error) === null) throw error;
      tell(`this member must not start again, and no file could be written that says so: ${(error as Error).message}`);
    }
    await tellStop(refusal.message, raftId, network.members, { tls, group: name });
    return refusal;
  };
  const isOwn = (): boolean =>
    node.members.members.some((member) => member.raftId === raftId) || hasOwner(posixFiles, directory);
  const copies = (): string[] => damagedCopies(posixFiles, resolve(replicaPaths(directory).fsm));
  return {
    name, node, halted: halted(), isOwn, peers: () => network.members,
    addTo: (server, announced) => {
      server.add(keyValueService, keyValueHandlers(node, network, copies), name);
      server.add(adminService, adminHandlers(node, network, tell), name);
      const reported = (): readonly string[] => name === FIRST_GROUP && groups.length > 1 ? announced() : [];
      server.add(groupService, groupHandlers(node, network, reported), name);
    },
    watch: (health) => { upkeep = new Upkeep({ group: name, node, network, known, isOwn, health, log }); },
    begin: (address, asked) => {
      network.begin(address, asked);
      log('info', `it listens on ${addressText(address)}; the others: ${network.members.map((other) => `${other.name} at ${addressText(other.address)}`).join(', ')}`);
    },
    look: () => upkeep?.look(),
    close: async () => {
      await node.close();
      network.close();
    },
  };
}

/** A refusal that names the group, if the member has several. */
function ofGroup(refusal: Refusal, name: string, groups: readonly string[]): Refusal {
  return groups.length === 1 ? refusal : new Refusal(refusal.reason, { ...refusal, field: `group ${name}: ${refusal.field}` }, refusal.marks);
}
