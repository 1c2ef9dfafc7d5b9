/**
 * The link to one member. It sends messages in order, and drops them while the member is unreachable.
 *
 * A member may move to another address. While it answers, the link keeps its address. Once it does not, the link probes
 * an address that another member has reported, and switches to it if the member answers there.
 */
import { randomInt } from 'node:crypto';
import { status } from '@grpc/grpc-js';
import type { AppliedDigest } from '../group/group-node.js';
import { CallFailed, NodeClient } from './client.js';
import { toldAddress, type KnownPeer, type Peer } from './known-members.js';
import { addressText, type Address } from './listen.js';
import { MESSAGE_LIMIT, type TlsMaterial } from './server.js';
import { groupService, type GroupCalls } from './services.js';

/** The maximum bytes of messages in one call. */
const PART = MESSAGE_LIMIT / 2;
/** The maximum bytes queued for a member. Further messages are dropped, and the Raft core resends them. */
const MAX_QUEUED_BYTES = 64 * MESSAGE_LIMIT;
/** A running member answers at once. */
const TIMEOUT_MS = 3_000;
/** The minimum interval between probes of a reported address, since peers repeat it with every message. */
const PROBE_INTERVAL_MS = 1_000;
/** A member that has been unreachable for this long counts as missing. A restart takes less. */
export const MISSING_MS = 5_000;

const NOTHING = new Uint8Array();

/** What a link needs from its network. */
export interface LinkWays {
  readonly self: string;
  readonly tls: TlsMaterial | null;
  readonly group: string;
  readonly addresses: () => readonly string[];
  /** The group id of this member; empty if it has none. */
  readonly groupId: () => string;
  /** Called when messages are lost. */
  readonly lost: () => void;
  /** Called when the member has another address. */
  readonly moved: (to: Address) => void;
  /** Reports why the member is unreachable, if a retry cannot fix it. */
  readonly tell: (line: string) => void;
}

/** The reachability of a member. */
export interface Reach {
  /** Null before the first call. */
  readonly answers: boolean | null;
  /** The time of the last change, on the monotonic clock of `performance.now()`. */
  readonly since: number;
  /** Why it does not answer; empty while it does. */
  readonly why: string;
  /** True if the member answers that this node does not belong to its group. */
  readonly disowns: boolean;
}

export const isMissing = ({ answers, since }: Reach): boolean => answers === false && performance.now() > since + MISSING_MS;

export class Link {
  readonly #ways: LinkWays;
  #peer: KnownPeer;
  #client: NodeClient;
  #reach: Reach = { answers: null, since: performance.now(), why: '', disowns: false };
  #queue: Uint8Array[] = [];
  #bytes = 0;
  #sending = false;
  /**
   * The sequence number of the last call. It starts at random, so that it cannot continue the calls of an earlier
   * process.
   */
  #number = BigInt(randomInt(1, 2 ** 47));
  #digest: AppliedDigest | null = null;
  /** The reason why this member is unreachable has been reported. Reset when it answers again. */
  #isReported = false;
  /** Another address that a member has reported. `byItself`: the member itself reported it. */
  #candidate: { readonly address: Address; readonly byItself: boolean } | null = null;
  #tried = -Infinity;

  constructor(peer: KnownPeer, ways: LinkWays) {
    this.#peer = peer;
    this.#ways = ways;
    this.#client = this.#connect();
  }

  get peer(): KnownPeer {
    return this.#peer;
  }

  get reach(): Reach {
    return this.#reach;
  }

  get client(): NodeClient {
    return this.#client;
  }

  send(message: Uint8Array): void {
    if (this.#bytes > MAX_QUEUED_BYTES) return;
    this.#queue.push(message);
    this.#bytes += message.length;
    if (!this.#sending) void this.#sendAll();
  }

  /** Sends the digest together with the next message. */
  sendDigest(digest: AppliedDigest): void {
    this.#digest = digest;
  }

  /**
   * Notes a reported address, to probe it if the current one fails. The member's own report counts if it is new. A
   * third party's counts only while the member is missing.
   */
  heard(address: Address, byItself: boolean): void {
    const text = toldAddress(address);
    if (byItself ? text === this.#peer.told : !isMissing(this.#reach)) return;
    if (text === toldAddress(this.#peer.address)) {
      if (byItself) this.#peer = { ...this.#peer, told: text };
      return;
    }
    if (performance.now() < this.#tried + PROBE_INTERVAL_MS) return;
    this.#tried = performance.now();
    this.#candidate = { address, byItself };
    this.send(NOTHING);
  }

  /** Switches to a new address. The caller has checked that the member answers there. */
  move(address: Address, told: string | null = null): void {
    this.#client.close();
    this.#peer = { ...this.#peer, address, told };
    this.#client = this.#connect();
    this.#answered(false);
    this.#ways.moved(address);
  }

  close(): void {
    this.#client.close();
  }

  #connect(): NodeClient {
    return new NodeClient(this.#peer.address, { tls: this.#ways.tls, group: this.#ways.group, timeoutMs: TIMEOUT_MS });
  }

  async #sendAll(): Promise<void> {
    this.#sending = true;
    try {
      for (let rest: Uint8Array | null = null; rest !== null || this.#queue.length > 0;) {
        const continues: boolean = rest !== null;
        const parts: Uint8Array[] = [];
        for (let room = PART; room > 0 && (rest !== null || this.#queue.length > 0);) {
          const message: Uint8Array = rest ?? this.#next();
          parts.push(message.subarray(0, room));
          rest = message.length > room ? message.subarray(room) : null;
          room -= message.length;
        }
        const [other, digest] = [this.#candidate, this.#digest];
        this.#digest = null;
        const { response } = await this.#client.call(groupService, 'Send', {
          ...messageTo(this.#peer.name, this.#ways), addresses: this.#ways.addresses(), parts, continues, unfinished: rest !== null, number: this.#number += 1n,
          ...digest !== null && { digestIndex: digest.index, digest: digest.digest },
        });
        this.#answered(response.outsider);
        // The member answers here, although another address was reported. So this address stays.
        if (other !== null && other === this.#candidate) {
          if (other.byItself) this.#peer = { ...this.#peer, told: toldAddress(other.address) };
          this.#candidate = null;
        }
      }
    } catch (error) {
      [this.#queue, this.#bytes] = [[], 0];
      this.#ways.lost();
      // Any other error means that this node stops.
      if (error instanceof CallFailed) await this.#failed(error);
    } finally {
      this.#sending = false;
    }
  }

  #answered(disowns: boolean): void {
    this.#isReported = false;
    if (this.#reach.answers !== true || this.#reach.disowns !== disowns) this.#reach = { answers: true, since: performance.now(), why: '', disowns };
  }

  async #failed(error: CallFailed): Promise<void> {
    const since = this.#reach.answers === false ? this.#reach.since : performance.now();
    this.#reach = { answers: false, since, why: reasonOf(error), disowns: false };
    const other = this.#candidate;
    this.#candidate = null;
    if (other !== null && await whyNotAt({ name: this.#peer.name, address: other.address }, this.#ways) === null) {
      this.move(other.address, other.byItself ? toldAddress(other.address) : null);
    } else if (!this.#isReported) {
      void this.#tellWhy(error);
    }
  }

  async #tellWhy(error: CallFailed): Promise<void> {
    this.#isReported = true;
    const why = await this.#client.whyNot(error);
    if (why === null) this.#isReported = false;
    else this.#ways.tell(`the member ${this.#peer.name} at ${addressText(this.#peer.address)} was not reached: ${why}`);
  }

  #next(): Uint8Array {
    const message = this.#queue.shift() ?? NOTHING;
    this.#bytes -= message.length;
    return message;
  }
}

/** A call without messages. Only the named member accepts it, so it serves as a probe. */
const messageTo = (to: string, { self: from, groupId }: Pick<LinkWays, 'self' | 'groupId'>): GroupCalls['Send']['request'] =>
  ({ from, to, addresses: [], parts: [], continues: false, unfinished: false, digestIndex: 0n, digest: NOTHING, number: 0n, groupId: groupId() });

/** Checks whether a member answers at an address. @returns null if it does; otherwise the reason, as the end of a sentence */
export async function whyNotAt({ name, address }: Peer, ways: Pick<LinkWays, 'self' | 'tls' | 'group' | 'groupId'>): Promise<string | null> {
  const { tls, group } = ways;
  const client = new NodeClient(address, { tls, group, timeoutMs: TIMEOUT_MS });
  try {
    await client.call(groupService, 'Send', messageTo(name, ways));
    return null;
  } catch (error) {
    if (!(error instanceof CallFailed)) throw error;
    return await client.whyNot(error) ?? reasonOf(error);
  } finally {
    client.close();
  }
}

/** Why a member did not answer, as the end of a sentence. */
function reasonOf({ code, message }: CallFailed): string {
  if (code === status.DEADLINE_EXCEEDED) return `no answer within ${TIMEOUT_MS / 1000} s`;
  if (code !== status.UNAVAILABLE) return message;
  if (message.includes('ECONNREFUSED')) return 'connection refused';
  return message.includes('Name resolution') ? 'unknown host name' : 'no connection';
}
