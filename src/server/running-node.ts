/**
 * A running node: its directory, its KEK, its groups, and the server in front of them. This file connects them.
 */
import { accessSync, constants } from 'node:fs';
import type { Refusal } from '../base/errors.js';
import { deriveNodeId } from '../base/ids.js';
import type { KeptMembers } from '../group/core-start.js';
import type { GroupNode, GroupPorts } from '../group/group-node.js';
import { designOf, type Design } from '../node/design.js';
import { replicaPaths } from '../node/replica-paths.js';
import type { OpenStore } from '../ports/store.js';
import { openLevelStore } from '../ports/store-level.js';
import { idsOf, membersOfAdded } from './added-group.js';
import { exists, isEmpty, makeOwnDirectory, openToOthers } from './data-directory.js';
import { FIRST_GROUP, groupDirectory, groupsToStart, storedGroups } from './groups.js';
import { kekAt, makeKekFile } from './kek-file.js';
import { KnownMembers } from './known-members.js';
import type { Address } from './listen.js';
import type { Peer } from './peers.js';
import { openGroup, type MemberParts, type ServedGroup } from './served-group.js';
import { NodeServer, type TlsMaterial } from './server.js';
import { describedFor } from './services.js';
import { refuseStopped } from './stopped-member.js';

const TICK_MS = 50;
const UPKEEP_MS = 1_000;
/** How long running calls may take after the node is told to stop. */
const GRACE_MS = 2_000;

/** The options of a start. */
export interface NodeOptions {
  readonly data: string;
  /**
   * The file with the KEK. Null for the default: the name of the directory with `.kek` at the end. A start with an empty directory creates
   * that file.
   */
  readonly kek: string | null;
  readonly raftId: string;
  readonly listen: Address;
  readonly tls: TlsMaterial | null;
  /** The other members. Default: none. */
  readonly peers?: readonly Peer[];
  /** True if the group exists already. Then `peers` are some of its members. */
  readonly joins?: boolean;
  /** The number of raft groups. Default: as many as the directory has, and one for a new directory. */
  readonly groups?: number | null;
  /** Default: the repaired design. */
  readonly design?: Design;
  /** Takes messages for the operator. They never contain a key or a value. */
  readonly tell: (line: string) => void;
  /** Takes the events of the running node. Default: they are not logged. */
  readonly log?: GroupPorts['log'];
  /** Default: a store on the disk, with syncs. */
  readonly openStore?: OpenStore;
}

/** A node that serves calls. */
export interface RunningNode {
  /** The node of the first group. */
  readonly node: GroupNode;
  /** The nodes of all groups, by the names of the groups. */
  readonly groups: ReadonlyMap<string, GroupNode>;
  readonly address: Address;
  readonly halted: Promise<Refusal>;
  close(): Promise<void>;
}

/**
 * Starts a node and its server.
 *
 * @throws Refusal of the start; the system's error for an address that cannot be listened on; CallFailed if a joining node gets the list
 *   of members from no member;
 *   UsageError for fewer groups than the directory has; InputError for a member that has stopped for good;
 *   GroupNotAdded
 */
export async function startNode({ data, kek: given, raftId, listen, tls, tell, log = () => {}, peers = [], joins = false, groups: asked = null, design = designOf(), openStore = openLevelStore }: NodeOptions): Promise<RunningNode> {
  const groups = groupsToStart(data, asked);
  for (const name of groups) refuseStopped(groupDirectory(data, name));
  makeOwnDirectory(data);
  // Check the permissions here, because the error of the store would not name them.
  accessSync(data, constants.R_OK | constants.W_OK | constants.X_OK);
  const path = given ?? `${data.replace(/\/+$/, '')}.kek`;
  // All members of a group need the same KEK. So a member of a group does not create one.
  const withoutKek = peers.length > 0 && given === null && !exists(path);
  if (withoutKek) tell('no KEK: the group can have no keys until each of its members is started with the same --kek FILE');
  else if (isEmpty(data)) {
    if (given === null && makeKekFile(path)) tell(`made a KEK file, ${path}: whoever has it can read the data; keep it, and keep it elsewhere`);
    // Read the KEK before anything is written. If it is refused, the directory stays empty.
    kekAt(path);
  }
  const parts: MemberParts = { design, data, raftId, kek: withoutKek ? null : () => kekAt(path), tls, peers, joins, openStore, tell, log, groups };
  const served: ServedGroup[] = [];
  const server = new NodeServer((error) => tell(`error: ${error instanceof Error ? `${error.name}: ${error.message}` : 'unknown'}`));
  // The clock runs from the beginning: a member that its log leaves alone needs ticks to elect itself.
  const tick = (): void => { for (const { node } of served) void node.tick(BigInt(TICK_MS)).catch(() => {}); };
  const clocks = [setInterval(tick, TICK_MS)];
  const ready = (): Promise<unknown> => Promise.all(served.map(({ node }) => node.ready()));
  // A node with --join founds no group, so it announces only those that it has.
  const announced = (): readonly string[] => joins ? served.map(({ name }) => name) : groups;
  let address: Address | null = null;
  let serving = 0;
  /** Serves the groups that were opened since the last call. */
  const serve = async (): Promise<Address> => {
    const opened = served.slice(serving);
    serving = served.length;
    for (const group of opened) group.addTo(server, announced);
    address ??= { ...listen, port: await server.listen(listen, tls) };
    for (const group of opened) group.begin(address, listen);
    return address;
  };
  const close = async (): Promise<void> => {
    for (const clock of clocks) clearInterval(clock);
    await server.close(GRACE_MS);
    await Promise.all(served.map((group) => group.close()));
  };
  try {
    await openGroups(parts, served, () => ready().then(serve));
    const open = openToOthers(data);
    if (open !== null) tell(`other users may read ${data} (mode ${open}), and not everything in it is encrypted: chmod 700 ${data}`);
    await ready();
    const health = server.describe(describedFor(groups));
    for (const group of served) group.watch(health);
    const bound = await serve();
    clocks.push(setInterval(() => { for (const group of served) group.look(); }, UPKEEP_MS));
    const nodes = new Map(served.map(({ name, node }) => [name, node]));
    return {
      node: nodes.get(FIRST_GROUP) as GroupNode, groups: nodes, address: bound,
      halted: Promise.race(served.map(({ halted }) => halted)),
      close: async () => {
        health.end();
        await close();
      },
    };
  } catch (error) {
    await close();
    throw error;
  }
}

/**
 * Opens all groups, and appends each to `served`. In a new directory, they all begin with the flags. Otherwise the
 * other members decide how a new group begins.
 *
 * @param serve serves the groups that are open
 */
async function openGroups(parts: MemberParts, served: ServedGroup[], serve: () => Promise<unknown>): Promise<void> {
  const { data, groups, peers } = parts;
  if (!exists(replicaPaths(data).log)) {
    for (const name of groups) served.push(await openGroup(name, parts));
    return;
  }
  const stored = storedGroups(data);
  const first = await openGroup(FIRST_GROUP, parts);
  served.push(first);
  const membersOf = async (name: string): Promise<KeptMembers> => {
    // A node that founds a group alone must not answer yet: see added-group.ts.
    if (peers.length > 0) await serve();
    return await membersOfAdded(name, first, parts);
  };
  // A stored group has no members if a crash interrupted its creation.
  for (const name of stored.slice(1)) served.push(await openGroup(name, parts, () => membersOf(name)));
  // Decide for all before any is created, so that a refused start leaves nothing.
  const added = new Map<string, KeptMembers>();
  for (const name of groups.slice(stored.length)) added.set(name, await membersOf(name));
  for (const [name, kept] of added) {
    const directory = groupDirectory(data, name);
    const ids = idsOf(kept.members);
    makeOwnDirectory(directory);
    // The flags may lack the addresses of its members.
    new KnownMembers(directory, peers).store(first.peers().filter((peer) => ids.includes(deriveNodeId(peer.name))));
    served.push(await openGroup(name, parts, () => Promise.resolve(kept)));
  }
}
