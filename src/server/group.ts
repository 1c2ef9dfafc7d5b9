/** The gRPC group service: Raft messages and snapshots from other members, and the operator's membership calls. */
import { status } from '@grpc/grpc-js';
import { ADMIN_RPCS, type AdminRequest, type AdminRpc } from '../6E-1/admin-messages.js';
import { deriveNodeId, type RaftIndex } from '../base/ids.js';
import type { GroupNode } from '../group/group-node.js';
import { withCallErrors } from './failures.js';
import { addressOf } from './listen.js';
import type { PeerNetwork } from './peers.js';
import { CallError, outcome, type Handlers } from './server.js';
import { adminService, CHANGE, type GroupCalls } from './services.js';
import { standingOf } from './standing.js';
import { StoppedMembers } from './stopped-member.js';

/** @param groups lists the node's groups; empty if it has only one, or if this is not its first */
export function groupHandlers(
  node: GroupNode, network: PeerNetwork, groups: () => readonly string[] = () => [],
): Handlers<GroupCalls> {
  /** A large message spans several calls. By sender: its parts so far, and the number of the call that continues it. */
  const partial = new Map<string, { readonly whole: readonly Uint8Array[]; readonly next: bigint }>();
  const stopped = new StoppedMembers();
  const checkRecipient = (to: string): void => {
    if (to !== network.self) throw new CallError(status.FAILED_PRECONDITION, `this is ${network.self}, and the message is for ${to}: the addresses of the members are mixed up`);
  };
  /**
   * Adopts a member's address after probing it. A joining member is probed even at a known address.
   * @throws CallError
   */
  const checkAddress = async (id: string, given: string, isJoining: boolean): Promise<void> => {
    const known = network.addressOf(id);
    if (!isJoining && (given === '' || given === known)) return;
    const text = given === '' ? known : given;
    if (text === null) throw new CallError(status.FAILED_PRECONDITION, `the address of ${id} is unknown: pass it as ID=HOST:PORT`, outcome('not-appended'));
    const why = await network.take({ name: id, address: addressOf('address', text) });
    if (why !== null) throw new CallError(status.FAILED_PRECONDITION, `${id} does not answer at ${text}: ${why}. Nothing has changed`, outcome('not-appended'));
  };
  const isMember = (name: string): boolean => {
    const id = deriveNodeId(name);
    return node.members.members.some(({ fullNodeId }) => fullNodeId === id);
  };
  return {
    Send: async ({ from, to, addresses, parts, continues, unfinished, digestIndex, digest, number, groupId = '' }) => {
      checkRecipient(to);
      const isForeign = groupId !== '' && node.groupId !== null && groupId !== node.groupId;
      // The node validates Raft messages itself. Here, only keep out the addresses and digests of another cluster.
      if (!isForeign) {
        network.heard(from, addresses);
        stopped.heard(from);
        if (digestIndex > 0n) node.compare(from, { index: digestIndex as RaftIndex, digest });
      }
      const first = partial.get(from);
      // A call from an earlier connection may arrive late. Its first part continues a different message, so it is
      // dropped.
      const before = !continues ? [] : first?.next === number ? first.whole : undefined;
      if (parts.length > 0) partial.delete(from);
      parts.forEach((part, at) => {
        const whole = at > 0 ? [part] : before && [...before, part];
        if (whole === undefined) return;
        if (unfinished && at === parts.length - 1) partial.set(from, { whole, next: number === 0n ? 0n : number + 1n });
        else if (whole.some(({ length }) => length > 0)) node.receive(Buffer.concat(whole));
      });
      if (isForeign) {
        const why = `it has a directory of another cluster: expected group ${groupId}, got ${node.groupId}`;
        throw new CallError(status.FAILED_PRECONDITION, why);
      }
      // Without a leader, this node's membership may be stale, so it calls no sender an outsider.
      return { response: { taken: true, outsider: node.standing.leader !== null && !isMember(from) } };
    },

    Snapshot: async ({ to, message, ...part }) => {
      checkRecipient(to);
      return { response: { taken: await node.receivePart(part, message.length > 0 ? message : null), outsider: false } };
    },

    Forward: async ({ call, request }, gone) => {
      if (!Object.hasOwn(ADMIN_RPCS, call)) throw new CallError(status.UNIMPLEMENTED, `expected a call of the admin service, got "${call}"`, outcome('not-appended'));
      const { requestDeserialize, responseSerialize } = adminService.definition[call as AdminRpc];
      const answer = await node.admin(call as AdminRpc, requestDeserialize(Buffer.from(request)) as AdminRequest, gone, true);
      const { 'cutcheck-outcome': became, 'cutcheck-proposer': proposer = '' } = answer.trailers;
      const told = { code: answer.code, outcome: became, proposer };
      return answer.is === 'response'
        ? { response: { ...told, message: '', response: (responseSerialize as (response: object) => Buffer)(answer.response) } }
        : { response: { ...told, message: answer.message, response: new Uint8Array() } };
    },

    Stops: async ({ from, to, why }) => {
      checkRecipient(to);
      stopped.stops(from, why);
      return { response: { taken: true, outsider: !isMember(from) } };
    },

    Members: async () => {
      const { members, kept: { index, members: kept } } = node.members;
      const { leader, applied, term } = node.standing;
      const progress = new Map(node.progress.map((one) => [one.raftId, one]));
      return { response: {
        index, kept, self: node.name, applied, term, standing: standingOf(node, network), groups: groups(), groupId: node.groupId ?? '',
        members: members.map(({ raftId, learner }) => {
          const [reach, replication] = [network.reach(raftId), progress.get(raftId)];
          // A failed call shows at once that a member is down, while the Raft core notices only after a timeout.
          const answers = reach?.answers === false ? false : replication?.reached ?? reach?.answers ?? null;
          return {
            id: raftId, address: network.addressOf(raftId) ?? '', role: learner ? 'learner' : 'voter', leads: raftId === leader,
            reach: raftId === node.name || answers === true ? 'reached' : answers === false ? 'unreached' : '',
            has: replication?.has ?? 0n, installs: replication?.installs ?? false, why: reach?.why ?? '', stopped: stopped.why(raftId),
            stalled: replication?.stalled ?? false,
          };
        }),
      } };
    },

    ChangeMembers: ({ change, id, address }, gone) => withCallErrors(node, network, async () => {
      const name = (Object.keys(CHANGE) as (keyof typeof CHANGE)[]).find((one) => CHANGE[one] === change);
      if (name === undefined || id === '') throw new CallError(status.INVALID_ARGUMENT, 'expected a change and the id of a member', outcome('not-appended'));
      await checkAddress(id, address, name === 'add' && !isMember(id));
      return { response: { appliedIndex: await node.changeMember(name, id, gone) }, trailers: outcome('applied') };
    }),
  };
}
