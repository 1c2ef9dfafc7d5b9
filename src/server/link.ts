/**
 * The link to one member. It sends messages in their order. If the member does not answer, the messages are lost.
 *
 * A member may have moved to another address. While it answers, the link keeps its address. When it does not answer, the link tries an
 * address that another member has reported, and takes it if this member answers there.
 */
import { randomInt } from 'node:crypto';
import { status } from '@grpc/grpc-js';
import type { AppliedDigest } from '../group/group-node.js';
import { CallFailed, NodeClient } from './client.js';
import { toldAddress, type KnownPeer, type Peer } from './known-members.js';
import { addressText, type Address } from './listen.js';
import { MESSAGE_LIMIT, type TlsMaterial } from './server.js';
import { groupService, type GroupCalls } from './services.js';

/** How many bytes of messages one call carries. */
const PART = MESSAGE_LIMIT / 2;
/** How many bytes may wait for a member. Later messages are lost, and the raft core sends them again. */
const MOST_WAITING = 64 * MESSAGE_LIMIT;
/** A running member answers at once. */
const TIMEOUT_MS = 3_000;
/** Other members report an address with each message. The link tries one at most once in this time. */
const AGAIN_MS = 1_000;
/** If a member does not answer for this time, it counts as missing. A restart is faster. */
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
  /** Takes the reason why the member is not reached, if waiting cannot help. */
  readonly tell: (line: string) => void;
}

/** Does a member answer? */
export interface Reach {
  /** Null before the first call. */
  readonly answers: boolean | null;
  /** The time of the last change, as `performance.now()` has it: that clock never goes back. */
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
  #waiting: Uint8Array[] = [];
  #bytes = 0;
  #sending = false;
  /** Of the last call. It begins anywhere, so that no call of an earlier start has the number before. */
  #number = BigInt(randomInt(1, 2 ** 47));
  #digest: AppliedDigest | null = null;
  /** True after the reason was reported why this member is not reached, until it answers again. */
  #told = false;
  /** Another address that a member has reported. `byItself`: the member itself reported it. */
  #other: { readonly address: Address; readonly byItself: boolean } | null = null;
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
    if (this.#bytes > MOST_WAITING) return;
    this.#waiting.push(message);
    this.#bytes += message.length;
    if (!this.#sending) void this.#sendAll();
  }

  /** Sends the digest together with the next message. */
  sendDigest(digest: AppliedDigest): void {
    this.#digest = digest;
  }

  /**
   * Takes a reported address of the member. If the member itself reports it, it counts if it is new. If another one does, it counts while
   * the member is missing.
   */
  heard(address: Address, byItself: boolean): void {
    const text = toldAddress(address);
    if (byItself ? text === this.#peer.told : !isMissing(this.#reach)) return;
    if (text === toldAddress(this.#peer.address)) {
      if (byItself) this.#peer = { ...this.#peer, told: text };
      return;
    }
    if (performance.now() < this.#tried + AGAIN_MS) return;
    this.#tried = performance.now();
    this.#other = { address, byItself };
    this.send(NOTHING);
  }

  /** Takes a new address. The caller has checked that the member answers there. */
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
      for (let rest: Uint8Array | null = null; rest !== null || this.#waiting.length > 0;) {
        const continues: boolean = rest !== null;
        const parts: Uint8Array[] = [];
        for (let room = PART; room > 0 && (rest !== null || this.#waiting.length > 0);) {
          const message: Uint8Array = rest ?? this.#next();
          parts.push(message.subarray(0, room));
          rest = message.length > room ? message.subarray(room) : null;
          room -= message.length;
        }
        const [other, digest] = [this.#other, this.#digest];
        this.#digest = null;
        const { response } = await this.#client.call(groupService, 'Send', {
          ...messageTo(this.#peer.name, this.#ways), addresses: this.#ways.addresses(), parts, continues, unfinished: rest !== null, number: this.#number += 1n,
          ...digest !== null && { digestIndex: digest.index, digest: digest.digest },
        });
        this.#answered(response.outsider);
        // The member answers here, although another address was reported. So this address stays.
        if (other !== null && other === this.#other) {
          if (other.byItself) this.#peer = { ...this.#peer, told: toldAddress(other.address) };
          this.#other = null;
        }
      }
    } catch (error) {
      [this.#waiting, this.#bytes] = [[], 0];
      this.#ways.lost();
      // Any other error means that this node stops.
      if (error instanceof CallFailed) await this.#failed(error);
    } finally {
      this.#sending = false;
    }
  }

  #answered(disowns: boolean): void {
    this.#told = false;
    if (this.#reach.answers !== true || this.#reach.disowns !== disowns) this.#reach = { answers: true, since: performance.now(), why: '', disowns };
  }

  async #failed(error: CallFailed): Promise<void> {
    const since = this.#reach.answers === false ? this.#reach.since : performance.now();
    this.#reach = { answers: false, since, why: reasonOf(error), disowns: false };
    const other = this.#other;
    this.#other = null;
    if (other !== null && await whyNotAt({ name: this.#peer.name, address: other.address }, this.#ways) === null) {
      this.move(other.address, other.byItself ? toldAddress(other.address) : null);
    } else if (!this.#told) {
      void this.#tellWhy(error);
    }
  }

  async #tellWhy(error: CallFailed): Promise<void> {
    this.#told = true;
    const why = await this.#client.whyNot(error);
    if (why === null) this.#told = false;
    else this.#ways.tell(`the member ${this.#peer.name} at ${addressText(this.#peer.address)} was not reached: ${why}`);
  }

  #next(): Uint8Array {
    const message = this.#waiting.shift() ?? NOTHING;
    this.#bytes -= message.length;
    return message;
  }
}

/** A call without messages. Only the member that it names accepts it, so it shows who answers at an address. */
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
