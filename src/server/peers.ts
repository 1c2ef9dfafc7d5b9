/** The network of a member: a link to each of the other members, with its address. */
import type { AdminAnswer, GrpcCode } from '../6E-1/admin-answers.js';
import { adminMessage, type AdminMessage, type AdminRequest, type AdminResponse, type AdminRpc } from '../6E-1/admin-messages.js';
import { deriveNodeId } from '../base/ids.js';
import type { Peers } from '../group/group-admin.js';
import type { AppliedDigest, GroupNode, GroupPorts } from '../group/group-node.js';
import type { Network } from '../ports/network.js';
import { CallFailed, NodeClient } from './client.js';
import { peerOf, peerText, toldAddress, type KnownPeer, type Peer } from './known-members.js';
import { isMissing, Link, MISSING_MS, whyNotAt, type Reach } from './link.js';
import { addressText, isWildcard, type Address } from './listen.js';
import type { TlsMaterial } from './server.js';
import { adminService, groupService } from './services.js';
import { sendSnapshot } from './snapshot-transfer.js';

export { peerOf, type Peer } from './known-members.js';

const CALL_TIMEOUT_MS = 60_000;

/** How to reach the other members. */
export interface NetworkWay {
  readonly tls: TlsMaterial | null;
  /** The group that the members belong to. */
  readonly group: string;
}

/** Where the network reports problems and events. */
export interface NetworkWords {
  /** Reports once why a member is unreachable, if a retry cannot fix it. */
  readonly tell: (line: string) => void;
  readonly log: NonNullable<GroupPorts['log']>;
}

/** What the network needs from its node. */
type OwnNode = Pick<GroupNode, 'members' | 'knows' | 'unreached' | 'groupId'>;

/** The other members over gRPC. */
export class PeerNetwork implements Network, Peers {
  readonly self: string;
  readonly #way: NetworkWay;
  readonly #words: NetworkWords;
  readonly #links = new Map<string, Link>();
  readonly #names = new Map<bigint, string>();
  /** The members that are already logged as unreachable. */
  readonly #silent = new Set<string>();
  /** The members that the operator is adding. Their addresses are advertised before they belong to the group. */
  readonly #joining = new Set<string>();
  #address: Address | null = null;
  /** This node's address survives a restart, so it may be advertised. */
  #isAddressStable = false;
  /** Null while the node is opening. */
  #node: OwnNode | null = null;
  readonly #groupId = (): string => this.#node?.groupId ?? '';

  constructor(self: string, members: readonly KnownPeer[], way: NetworkWay, words: NetworkWords) {
    this.self = self;
    this.#way = way;
    this.#words = words;
    for (const peer of members) this.#addLink(peer);
  }

  /** Attaches the opened node, and tells it the known members. Later it is told which of them are unreachable. */
  serve(node: OwnNode): void {
    this.#node = node;
    for (const name of this.#links.keys()) node.knows(name);
  }

  /** Call this once the node listens, to advertise its address. @param asked the value of `--listen` */
  begin(address: Address, asked: Address): void {
    this.#address = address;
    // If the system chooses the port, it differs after the next start.
    this.#isAddressStable = asked.port !== 0 && !isWildcard(asked);
    for (const link of this.#links.values()) link.send(new Uint8Array());
  }

  addressOf(name: string): string | null {
    if (name === this.self) return this.#address && toldAddress(this.#address);
    const link = this.#links.get(name);
    return link === undefined ? null : toldAddress(link.peer.address);
  }

  /** Whether a member answers; null if this node does not know its address. */
  reach(name: string): Reach | null {
    return this.#links.get(name)?.reach ?? null;
  }

  /** True if all members that answer have reported for some time that this node does not belong to their group. */
  get disowned(): boolean {
    const answering = [...this.#links.values()].flatMap(({ reach }) => reach.answers === true ? [reach] : []);
    return answering.length > 0 && answering.every(({ disowns, since }) => disowns && performance.now() > since + MISSING_MS);
  }

  /** The other members of the group, with their addresses. */
  get members(): readonly KnownPeer[] {
    const names = new Set(this.#node?.members.members.map(({ raftId }) => raftId));
    return [...this.#links.values()].flatMap(({ peer }) => names.has(peer.name) ? [peer] : []);
  }

  /** Notes the addresses that another member advertises. */
  heard(from: string, addresses: readonly string[]): void {
    for (const text of addresses) {
      const peer = peerOf('address of a member', text);
      const link = this.#links.get(peer.name);
      if (link === undefined) this.#addLink({ ...peer, told: peer.name === from ? toldAddress(peer.address) : null });
      else link.heard(peer.address, peer.name === from);
    }
  }

  /**
   * Adopts an address that the operator gives for a member, after probing it.
   *
   * @returns null if the member answers there; otherwise the reason, as the end of a sentence
   */
  async take(peer: Peer): Promise<string | null> {
    const why = await whyNotAt(peer, { self: this.self, ...this.#way, groupId: this.#groupId });
    if (why !== null) return why;
    this.#joining.add(peer.name);
    const link = this.#links.get(peer.name);
    if (link === undefined) this.#addLink({ ...peer, told: null });
    else if (peerText(link.peer) !== peerText(peer)) link.move(peer.address);
    // A replaced member has only just started, so the old connection may still be in its backoff.
    else await link.client.unreached();
    return null;
  }

  /** Sends the other members the digest of what this node has applied. */
  tellDigest(digest: AppliedDigest): void {
    for (const { name } of this.members) this.#links.get(name)?.sendDigest(digest);
  }

  /** Checks which members answer. Logs those that do not, and those that answer again. */
  look(): void {
    const belongs = this.#node?.members.members.some(({ raftId }) => raftId === this.self) === true;
    for (const { name, address } of this.members) {
      this.#joining.delete(name);
      const reach = this.reach(name);
      // Followers send each other no messages. So an empty message finds out whether a silent member answers again, and whether this node
      // still belongs to the group.
      if (reach?.answers !== true || reach.disowns || !belongs) this.#links.get(name)?.send(new Uint8Array());
      if (reach !== null && isMissing(reach) && !this.#silent.has(name)) {
        this.#silent.add(name);
        this.#words.log('warning', `${name} at ${addressText(address)} does not answer: ${reach.why}`);
      } else if (reach?.answers === true && this.#silent.delete(name)) {
        this.#words.log('info', `${name} at ${addressText(address)} answers again`);
      }
    }
  }

  send(to: bigint, message: Uint8Array): void {
    this.#links.get(this.#names.get(to) ?? '')?.send(message);
  }

  async sendSnapshot(to: bigint, message: Uint8Array, snapshot: Uint8Array): Promise<boolean> {
    return await this.sendParts(to, message, [snapshot]);
  }

  async sendParts(to: bigint, message: Uint8Array, parts: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<boolean> {
    const link = this.#links.get(this.#names.get(to) ?? '');
    return link !== undefined && await sendSnapshot({ from: this.self, peer: link.peer, ...this.#way }, message, parts);
  }

  async capability(member: string): Promise<AdminMessage<'CapabilityReport'> | null> {
    try {
      const call = this.#links.get(member)?.client.call(adminService, 'GetCapability', adminMessage('Empty'));
      return call === undefined ? null : (await call).response;
    } catch {
      return null;
    }
  }

  async groupId(member: string): Promise<string | null> {
    try {
      const answer = await this.#links.get(member)?.client.call(groupService, 'Members', {});
      return answer?.response.groupId || null;
    } catch (error) {
      if (error instanceof CallFailed) return null;
      throw error;
    }
  }

  async forward<Rpc extends AdminRpc>(to: string, rpc: Rpc, request: AdminRequest<Rpc>, gone: AbortSignal): Promise<AdminAnswer<Rpc>> {
    const link = this.#links.get(to);
    if (link === undefined) return noAnswer(`the address of ${to} is unknown`, 'not-appended');
    const { requestSerialize, responseDeserialize } = adminService.definition[rpc];
    const client = new NodeClient(link.peer.address, { ...this.#way, timeoutMs: CALL_TIMEOUT_MS });
    try {
      const { response } = await client.call(groupService, 'Forward', { call: rpc, request: requestSerialize(request) }, gone);
      const trailers = { 'cutcheck-outcome': response.outcome as 'applied', ...(response.proposer !== '' && { 'cutcheck-proposer': response.proposer }) };
      if (response.code === 'OK') return { is: 'response', code: 'OK', response: responseDeserialize(Buffer.from(response.response)) as AdminResponse<Rpc>, trailers };
      return { is: 'refusal', code: response.code as Exclude<GrpcCode, 'OK'>, refusal: null, message: response.message, trailers };
    } catch (error) {
      if (error instanceof CallFailed) return error.unsent ? noAnswer(`the leader ${to} was not reached`, 'not-appended') : noAnswer(`the leader ${to} has not answered: ${error.message}`, 'unknown');
      throw error;
    } finally {
      client.close();
    }
  }

  close(): void {
    for (const link of this.#links.values()) link.close();
    this.#links.clear();
  }

  #addLink(peer: KnownPeer): void {
    if (peer.name === this.self || peer.name === '') return;
    const id = deriveNodeId(peer.name);
    this.#names.set(id, peer.name);
    this.#links.set(peer.name, new Link(peer, {
      self: this.self, ...this.#way, addresses: () => this.#addresses(), lost: () => this.#node?.unreached(id), tell: this.#words.tell,
      groupId: this.#groupId, moved: (to) => this.#words.log('info', `${peer.name} is at ${addressText(to)} now`),
    }));
    this.#node?.knows(peer.name);
  }

  #addresses(): readonly string[] {
    const self = this.#address !== null && this.#isAddressStable ? [{ name: this.self, address: this.#address }] : [];
    const joining = [...this.#joining].flatMap((name) => this.#links.get(name)?.peer ?? []);
    return [...self, ...this.members, ...joining].map(peerText);
  }
}

const noAnswer = (message: string, outcome: 'not-appended' | 'unknown'): AdminAnswer<never> & { is: 'refusal' } =>
  ({ is: 'refusal', code: outcome === 'unknown' ? 'UNKNOWN' : 'UNAVAILABLE', refusal: null, message, trailers: { 'cutcheck-outcome': outcome } });
