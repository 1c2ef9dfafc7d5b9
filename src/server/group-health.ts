/**
 * The health check of a group. It queries the given nodes and every member that they name, merges their views, and
 * gives a remedy for each problem.
 */
import { status } from '@grpc/grpc-js';
import { RESTORE_BACKUP } from '../../spec/reasons.js';
import { adminMessage, type AdminMessage } from '../6E-1/admin-messages.js';
import { deriveNodeId } from '../base/ids.js';
import { CallFailed, type NodeClient } from './client.js';
import { addressOf, addressText, type Address } from './listen.js';
import { adminService, groupService, type GroupView, type MemberLine } from './services.js';

/** A node that does not answer within this timeout counts as unreachable. */
const TIMEOUT_MS = 3_000;
/** A member that lacks more entries than this is reported as lagging. Under load, every member lacks a few. */
const MAX_LAG = 1_000n;

/** A node's answer. `view` is null if the node was unreachable, or has no group service. */
export interface Asked {
  readonly address: string;
  readonly view: GroupView | null;
  /** The applied index of a node from a version without groups. */
  readonly alone?: bigint;
  /** True if the node does not have the group. */
  readonly lacksGroup?: boolean;
}

/** The state of a member, merged from all answers. */
export interface MemberHealth {
  readonly id: string;
  readonly address: string;
  readonly role: string;
  readonly reached: boolean;
  /** How many entries it lacks; null if that is unknown. */
  readonly behind: bigint | null;
}

export interface GroupHealth {
  /** Null if no leader is known. */
  readonly leader: string | null;
  readonly members: readonly MemberHealth[];
  /** Each problem, and what to do about it. If there is none, the group is healthy. */
  readonly problems: readonly string[];
}

/** Queries the nodes at some addresses, and all members that they name. @param at makes the client of a node */
export async function askAll(addresses: readonly Address[], at: (address: Address) => NodeClient): Promise<readonly Asked[]> {
  const asked = new Map<string, Promise<Asked>>();
  const ask = async (address: Address): Promise<Asked> => {
    const reply = await query(at(address));
    await Promise.all((reply.view?.members ?? []).map((member) => member.address === '' ? null : once(addressOf('address of a member', member.address))));
    return { address: addressText(address), ...reply };
  };
  const once = (address: Address): Promise<unknown> | null => {
    const text = addressText(address);
    if (asked.has(text)) return null;
    const answer = ask(address);
    asked.set(text, answer);
    return answer;
  };
  await Promise.all(addresses.map(once));
  return await Promise.all(asked.values());
}

async function query(client: NodeClient): Promise<Omit<Asked, 'address'>> {
  const gone = AbortSignal.timeout(TIMEOUT_MS);
  const capability = async (): Promise<AdminMessage<'CapabilityReport'>> => (await client.call(adminService, 'GetCapability', adminMessage('Empty'), gone)).response;
  try {
    const view = await client.call(groupService, 'Members', {}, gone).then(({ response }) => response, (error: unknown) => {
      if (error instanceof CallFailed && error.code === status.UNIMPLEMENTED) return null;
      throw error;
    });
    if (view === null) return { view, alone: (await capability()).appliedIndex };
    if (view.self !== '') return { view };
    // A node of an earlier version reports neither its id nor its applied index here.
    const { fullNodeId, appliedIndex } = await capability();
    return { view: { ...view, self: view.members.find(({ id }) => deriveNodeId(id) === fullNodeId)?.id ?? '', applied: appliedIndex } };
  } catch (error) {
    if (error instanceof CallFailed) return { view: null, lacksGroup: error.lacksGroup };
    throw error;
  }
}

/** The health of the group, from all answers. */
export function healthOf(asked: readonly Asked[]): GroupHealth {
  const { views, foreign } = ofOneGroup(asked);
  const leading = newest(views.filter((view) => leaderIn(view) === view.self && view.self !== ''));
  const view = leading ?? newest(views.filter(({ standing }) => standing !== 'removed')) ?? newest(views);
  const strange = asked.flatMap(({ address, alone }) => alone === undefined ? [] :
    [`the node at ${address} answers, with ${alone} entries applied, and knows nothing of groups: it runs an earlier version, and is alone`]);
  if (view === null) {
    const lacking = asked.flatMap(({ address, lacksGroup }) => lacksGroup === true ? [`the node at ${address} has no such group: start it with more --groups`] : []);
    return { leader: null, members: [], problems: [...strange, ...lacking].length > 0 ? [...strange, ...lacking] : ['no node answers'] };
  }
  const lines = [...view.members].sort((a, b) => a.id < b.id ? -1 : 1);
  const members = lines.map((member): MemberHealth => {
    const own = views.find(({ self }) => self === member.id);
    const has = member.has > 0n ? member.has : own?.applied;
    return {
      id: member.id, address: member.address, role: leading?.self === member.id ? 'leader' : member.role,
      // Prefer the leader's view: this command may run on a different network than the members.
      reached: leading !== null && member.reach !== '' ? member.reach === 'reached' : own !== undefined,
      behind: leading === null || has === undefined ? null : has > leading.applied ? 0n : leading.applied - has,
    };
  });
  const voters = members.filter(({ role }) => role !== 'learner');
  const sound = voters.filter(({ id, reached }) => reached && !lines.some((line) => line.id === id && line.stopped));
  const group = { led: leading !== null, hasQuorum: sound.length * 2 > voters.length };
  const problems = [
    ...strange,
    ...foreign.map(({ problem }) => problem),
    ...leading === null ? withoutLeader(members, views) : [],
    ...members.flatMap((member, at) => foreign.some(({ address }) => address === member.address) ? [] : problemOf(member, lines[at], group) ?? []),
    ...views.flatMap((own) => strangerIn(own, members) ?? []),
    ...fewerGroups(views),
  ];
  return { leader: leading?.self ?? null, members, problems };
}

/** The views of the group that most nodes belong to, and the nodes with another group id. On a tie, a leader decides. */
function ofOneGroup(asked: readonly Asked[]): {
  readonly views: readonly GroupView[]; readonly foreign: readonly { readonly address: string; readonly problem: string }[];
} {
  const all = asked.flatMap(({ view }) => view ?? []);
  const weight = (view: GroupView): number =>
    2 * all.filter(({ groupId }) => groupId === view.groupId).length + Number(leaderIn(view) !== null);
  const id = all.filter(({ groupId }) => groupId).sort((a, b) => weight(b) - weight(a))[0]?.groupId;
  const isOwn = ({ groupId }: GroupView): boolean => !groupId || groupId === id;
  const named = all.filter(({ groupId }) => groupId === id).map(({ self }) => self).join(', ');
  const foreign = asked.flatMap(({ address, view }) => view === null || isOwn(view) ? [] : [{
    address,
    problem: `${view.self} at ${address} has a directory of group ${view.groupId}, and ${named} of group ${id}. `
      + 'These are two clusters: check --endpoint, and start each member with its own directory',
  }]);
  return { views: all.filter(isOwn), foreign };
}

const leaderIn = ({ members }: GroupView): string | null => members.find(({ leads }) => leads)?.id ?? null;

/** The view with the newest term. Nodes of an earlier version do not report their term, so among them the index decides. */
function newest(views: readonly GroupView[]): GroupView | null {
  let found: GroupView | null = null;
  for (const view of views) if (found === null || view.term > found.term || (view.term === found.term && view.index > found.index)) found = view;
  return found;
}

function withoutLeader(members: readonly MemberHealth[], views: readonly GroupView[]): readonly string[] {
  const voters = members.filter(({ role }) => role !== 'learner');
  const [there, needed] = [voters.filter(({ reached }) => reached).length, Math.floor(voters.length / 2) + 1];
  if (there < needed) return [`there is no leader: ${there} of ${voters.length} voters answer, and ${needed} are needed. Start the others again with their commands`];
  const apart = views.flatMap(({ self, members: seen }) => seen.flatMap(({ id, address, reach, why }) => reach === 'unreached' ? [`${self} does not reach ${id} at ${address} (${why})`] : []));
  const unknown = views.flatMap(({ self, members: seen }) => seen.flatMap(({ id, address }) => address === '' ? [`${self} does not know where ${id} is`] : []));
  const why = [...apart, ...unknown];
  if (why.length === 0) return ['there is no leader yet, though enough voters answer: an election takes some seconds'];
  return [`there is no leader: ${why.join('; ')}. If a member is at another address, tell it: "cutcheck admin add-member ID=HOST:PORT --endpoint" with the address of the node that does not reach it`];
}

/** Without a quorum of healthy members, a stopped member may have the only copy of acknowledged writes. */
const KEEP = 'Keep its directory: without a quorum of running members, it may have the only copy of acknowledged '
  + `writes. Check that the running members have their own directories, or ${RESTORE_BACKUP}`;

function problemOf(
  { id, address, role, reached, behind }: MemberHealth, seen: MemberLine | undefined,
  { led, hasQuorum }: { readonly led: boolean; readonly hasQuorum: boolean },
): string | null {
  if (seen?.stopped) {
    // The remedy of a member of an earlier version begins with "Remove".
    const why = hasQuorum ? seen.stopped : seen.stopped.replace(/(Replace|Remove) this member.*$/, KEEP);
    return `${id} at ${address || 'an unknown address'} has stopped for good: ${why}`;
  }
  if (!reached) {
    const why = seen?.why ? ` (${seen.why})` : '';
    return `${id} at ${address || 'an unknown address'} does not answer${why}. Start its node again${led && hasQuorum ? '. If it is lost, remove it with "cutcheck admin remove-member", and add another' : ''}`;
  }
  // A learner may always lack entries.
  if (role === 'learner') return null;
  if (seen?.installs === true) return `${id} is getting a snapshot. Wait until it has caught up before you stop another member`;
  if (seen?.stalled === true) {
    return `${id} lacks entries and makes no progress. Check its log and its disk before you stop another member`;
  }
  return behind !== null && behind > MAX_LAG ? `${id} lacks ${behind} entries. Wait until it has caught up before you stop another member` : null;
}

/** Reports members that were started with fewer groups than others. */
function fewerGroups(views: readonly GroupView[]): readonly string[] {
  const countOf = ({ groups = [] }: GroupView): number => Math.max(groups.length, 1);
  let most = 1;
  for (const view of views) most = Math.max(most, countOf(view));
  return views.flatMap((view) => countOf(view) < most ? [`${view.self} has fewer groups than other members. Start its node again with --groups ${most}`] : []);
}

/** Reports a node that has answered, but does not belong to the group. */
function strangerIn({ self, standing }: GroupView, group: readonly MemberHealth[]): string | null {
  if (self === '' || (group.some(({ id }) => id === self) && standing !== 'removed')) return null;
  if (standing === 'joining') return `${self} does not belong to the group yet. Add it with "cutcheck admin add-member"`;
  const left = group.flatMap(({ id }) => id === self ? [] : [id]);
  return `${self} was removed from the group. Stop its node, and leave it out of --endpoint; the others: ${left.join(', ')}`;
}
