/** What clients have asked and were told, and what replicas have shown. It judges values, and knows no format. */
import { createHash } from 'node:crypto';
import type { Activity } from '../../protocol/safety.js';
import { printable } from '../../../spec/common/text.js';
import type { NodeId } from '../suite/scenario.js';
import { Violation } from './properties.js';

/** A call of a client or of the operator. */
export interface Call {
  readonly name: string;
  /** The node that serves it. Its term changes while the call runs. */
  readonly node: { readonly id: NodeId; readonly term: number };
  readonly kind: 'write' | 'cutover' | 'rotate';
  /** A write that began at a follower. */
  readonly isForwarded: boolean;
  state: 'running' | 'cancelled' | 'acknowledged' | 'failed';
  error?: string;
  trace?: string | undefined;
}

export interface Write {
  readonly call: Call;
  readonly key: string;
  readonly value: string;
  /** True if it must not be readable anywhere (safety/no-plaintext). */
  readonly secret: boolean;
  /** It began after the cutover, but at a leader of an earlier term, and so is not secret. */
  readonly isStale: boolean;
  /** Its value is one repeated character. */
  readonly constant: boolean;
  /** The writes of its key that were acknowledged before it began. All others are concurrent, or came later. */
  readonly supersedes: readonly Write[];
}

export interface WriteOptions {
  readonly long?: boolean | undefined;
  /** A value of one character: known plaintext for the key search, and the most compressible there is. */
  readonly constant?: boolean | undefined;
  readonly isForwarded?: boolean | undefined;
  /** Write the first key again. Otherwise the key is new. */
  readonly overwrite?: boolean | undefined;
}

/** Long enough that a search cannot find it by chance. */
export const VALUE_LENGTH = 32;
/** Such a value dwarfs any header, so the middle of its entry is ciphertext. */
export const LONG_VALUE = 4_096;
export const CONSTANT = 'U';
const LONGEST_ERROR = 4_000;

export const isAcknowledged = ({ call }: Write): boolean => call.state === 'acknowledged';

export class History {
  readonly calls: Call[] = [];
  readonly writes: Write[] = [];
  /** The term in which the cutover was first acknowledged; null before that. 0 if no call has switched it on. */
  cutoverTerm: number | null = null;
  /** By applied index: the values of the first replica that was read there, for the writes that had begun. */
  readonly #states = new Map<number, { readonly node: string; readonly values: readonly (string | null)[] }>([
    [0, { node: 'a new node', values: [] }],
  ]);
  /** By generation and applied index: the first digest that a replica gave there. */
  readonly #digests = new Map<string, { readonly node: string; readonly digest: string }>();
  readonly #byKey = new Map<string, Write[]>();

  begin(kind: Call['kind'], node: Call['node'], isForwarded = false): Call {
    const call: Call = { name: `c${this.calls.length + 1}`, node, kind, isForwarded, state: 'running' };
    this.calls.push(call);
    return call;
  }

  /** Unless it is constant, a value is unique, follows from the number of its write, and does not compress. */
  beginWrite(node: Call['node'], { long, overwrite = false, constant = false, isForwarded }: WriteOptions): Write {
    const length = long === true ? LONG_VALUE : VALUE_LENGTH;
    const newKey = `k${String(this.writes.length + 1).padStart(2, '0')}`;
    const key = overwrite ? this.writes[0]?.key ?? newKey : newKey;
    const value = constant ? CONSTANT.repeat(length)
      : createHash('shake128', { outputLength: length }).update(newKey).digest('base64')
        .replace(/[+/]/g, 'x').slice(0, length);
    const supersedes = this.#writesOf(key).filter(isAcknowledged);
    // A leader of an earlier term cannot know of the cutover.
    const secret = this.cutoverTerm !== null && node.term >= this.cutoverTerm;
    const isStale = this.cutoverTerm !== null && !secret;
    const write = { call: this.begin('write', node, isForwarded), key, value, secret, isStale, constant, supersedes };
    this.writes.push(write);
    this.#byKey.set(key, [...this.#writesOf(key), write]);
    return write;
  }

  /** Records an answer, and returns its call; null for one that the suite did not make, or that has ended. */
  answer({ call: name, error, trace }: Activity['answers'][number]): Call | null {
    const call = this.calls.findLast((one) => one.name === name);
    if (call === undefined || call.state === 'acknowledged' || call.state === 'failed') return null;
    if (error !== undefined) {
      [call.state, call.error, call.trace] = ['failed', printable(error, LONGEST_ERROR), trace];
      return call;
    }
    call.state = 'acknowledged';
    if (call.kind === 'cutover') this.cutoverTerm = Math.min(this.cutoverTerm ?? Infinity, call.node.term);
    return call;
  }

  describe(call: Call): string {
    const write = this.writes.findLast((one) => one.call === call);
    if (write === undefined) return call.kind === 'cutover' ? 'the cutover' : 'the rotation';
    const nth = this.#writesOf(write.key).indexOf(write) + 1;
    return nth === 1 ? `the write of ${write.key}` : `write ${nth} of ${write.key}`;
  }

  #writesOf(key: string): readonly Write[] {
    return this.#byKey.get(key) ?? [];
  }

  #valueText(key: string, value: string | null): string {
    const writes = this.#writesOf(key);
    const nth = writes.findIndex((write) => write.value === value) + 1;
    if (nth === 0) return value === null ? 'no value' : 'a wrong value';
    return writes.length === 1 ? 'the written value' : `the value of write ${nth}`;
  }

  /** safety/no-divergence. @param values of all writes so far, in their order @throws Violation */
  compare(node: string, applied: number, values: readonly (string | null)[]): void {
    const { writes } = this;
    const first = this.#states.get(applied);
    if (first === undefined) {
      // The write's own string stands for an equal one, so that a long scenario keeps each value once.
      const shared = writes.map(({ value }, at) => values[at] === value ? value : values[at] ?? null);
      this.#states.set(applied, { node, values: shared });
      return;
    }
    for (const [at, { key }] of writes.entries()) {
      // Only the first key is ever overwritten.
      const [here, there] = [values[at] ?? null, first.values[key === writes[0]?.key ? 0 : at] ?? null];
      if (here === there) continue;
      throw new Violation('no-divergence', `at applied index ${applied}, ${node} has ${this.#valueText(key, here)} `
        + `for ${key}, where ${first.node} had ${this.#valueText(key, there)}`);
    }
  }

  /** safety/no-divergence. Another generation may compute its digest in another way. @throws Violation */
  compareDigest(node: string, generation: number, applied: number, digest: string): void {
    const moment = `${generation} ${applied}`;
    const first = this.#digests.get(moment) ?? { node, digest };
    this.#digests.set(moment, first);
    if (digest === first.digest) return;
    const what = `at applied index ${applied}, ${node} has another digest than ${first.node} had`;
    throw new Violation('no-divergence', what);
  }

  /** All nodes go back to a backup, which was made after so many calls. The later writes are lost on purpose. */
  beginTimeline(calls: number): void {
    for (const call of this.calls.slice(calls)) call.state = 'failed';
    this.#states.clear();
    this.#digests.clear();
  }

  /**
   * safety/no-lost-write, for a replica that has applied the whole log. A write that failed or timed out may take
   * effect at any time, so only an older acknowledged write must not win.
   *
   * @throws Violation
   */
  checkNoneLost(node: string, values: readonly (string | null)[]): void {
    const lost = this.writes.find((write, at) => {
      const winner = this.#writesOf(write.key).find(({ value }) => value === values[at]);
      return isAcknowledged(write) && (winner === undefined || write.supersedes.includes(winner));
    });
    if (lost === undefined) return;
    const what = this.describe(lost.call).replace(/^the /, '');
    throw new Violation('no-lost-write', `${node} lacks the acknowledged ${what}`);
  }
}
