/** What clients have asked and were told, and what replicas have shown. It judges values, and knows no format. */
import { createHash } from 'node:crypto';
import type { Activity } from '../../protocol/safety.js';
import { printable } from '../../../spec/common/text.js';
import { Violation } from './properties.js';

/** A call of a client or of the operator. */
export interface Call {
  readonly name: string;
  /** The node that serves it. Its term changes while the call runs. */
  readonly node: { readonly id: string; readonly term: number };
  readonly kind: 'write' | 'cutover' | 'rotate';
  state: 'running' | 'cancelled' | 'acknowledged' | 'failed';
  error?: string;
}

export interface Write {
  readonly call: Call;
  readonly key: string;
  readonly value: string;
  /** True if it must not be readable anywhere (safety/no-plaintext). */
  readonly secret: boolean;
  /** The writes of its key that were acknowledged before it began. All others are concurrent, or came later. */
  readonly supersedes: readonly Write[];
}

export interface WriteOptions {
  /** Of the value. */
  readonly length?: number | undefined;
  /** Write the first key again. Otherwise the key is new. */
  readonly overwrite?: boolean | undefined;
}

/** Long enough that a search cannot find it by chance. */
const VALUE_LENGTH = 32;

export const isAcknowledged = ({ call }: Write): boolean => call.state === 'acknowledged';

export class History {
  readonly calls: Call[] = [];
  readonly writes: Write[] = [];
  /** The term in which the cutover was first acknowledged; null before that. */
  cutoverTerm: number | null = null;
  /** By applied index: the values of the first replica that was read there. */
  readonly #states = new Map<number, { readonly node: string; readonly values: ReadonlyMap<string, string | null> }>([
    [0, { node: 'a new node', values: new Map() }],
  ]);

  begin(kind: Call['kind'], node: Call['node']): Call {
    const call: Call = { name: `c${this.calls.length + 1}`, node, kind, state: 'running' };
    this.calls.push(call);
    return call;
  }

  /** Every write has a value of its own, which follows from its number and does not compress. */
  beginWrite(node: Call['node'], { length = VALUE_LENGTH, overwrite = false }: WriteOptions): Write {
    const newKey = `k${String(this.writes.length + 1).padStart(2, '0')}`;
    const key = overwrite ? this.writes[0]?.key ?? newKey : newKey;
    const value = createHash('shake128', { outputLength: length }).update(newKey).digest('base64')
      .replace(/[+/]/g, 'x').slice(0, length);
    const supersedes = this.#writesOf(key).filter(isAcknowledged);
    // A leader of an earlier term cannot know of the cutover.
    const secret = this.cutoverTerm !== null && node.term >= this.cutoverTerm;
    const write = { call: this.begin('write', node), key, value, secret, supersedes };
    this.writes.push(write);
    return write;
  }

  /** Records an answer, and returns it in words; null for a call that the suite did not make or that has ended. */
  answer({ call: name, error }: Activity['answers'][number]): string | null {
    const call = this.calls.find((one) => one.name === name);
    if (call === undefined || call.state === 'acknowledged' || call.state === 'failed') return null;
    const what = this.describe(call);
    if (error !== undefined) {
      [call.state, call.error] = ['failed', printable(error, 120)];
      return `${what} fails: ${call.error}`;
    }
    call.state = 'acknowledged';
    if (call.kind === 'cutover') this.cutoverTerm = Math.min(this.cutoverTerm ?? Infinity, call.node.term);
    return `${what} is acknowledged`;
  }

  describe(call: Call): string {
    const write = this.writes.find((one) => one.call === call);
    if (write === undefined) return call.kind === 'cutover' ? 'the cutover' : 'the rotation';
    const nth = this.#writesOf(write.key).indexOf(write) + 1;
    return nth === 1 ? `the write of ${write.key}` : `write ${nth} of ${write.key}`;
  }

  #writesOf(key: string): Write[] {
    return this.writes.filter((write) => write.key === key);
  }

  #valueText(key: string, value: string | null): string {
    const writes = this.#writesOf(key);
    const nth = writes.findIndex((write) => write.value === value) + 1;
    if (nth === 0) return value === null ? 'no value' : 'a wrong value';
    return writes.length === 1 ? 'the written value' : `the value of write ${nth}`;
  }

  /** safety/no-divergence. @param values of all writes so far, in their order @throws Violation */
  compare(node: string, applied: number, values: readonly (string | null)[]): void {
    const own = new Map(this.writes.map(({ key }, at) => [key, values[at] ?? null]));
    const first = this.#states.get(applied) ?? { node, values: own };
    this.#states.set(applied, first);
    for (const [key, here] of own) {
      const there = first.values.get(key) ?? null;
      if (here === there) continue;
      throw new Violation('no-divergence', `at applied index ${applied}, ${node} has ${this.#valueText(key, here)} `
        + `for ${key}, where ${first.node} had ${this.#valueText(key, there)}`);
    }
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
