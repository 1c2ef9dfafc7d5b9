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
}

/** Long enough that a search cannot find it by chance. */
const VALUE_LENGTH = 32;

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

  /** Every write has a key of its own, and a value that follows from the key and does not compress. */
  beginWrite(node: Call['node'], length = VALUE_LENGTH): Write {
    const key = `k${String(this.writes.length + 1).padStart(2, '0')}`;
    const value = createHash('shake128', { outputLength: length }).update(key).digest('base64')
      .replace(/[+/]/g, 'x').slice(0, length);
    // A leader of an earlier term cannot know of the cutover.
    const secret = this.cutoverTerm !== null && node.term >= this.cutoverTerm;
    const write = { call: this.begin('write', node), key, value, secret };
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
    const key = this.writes.find((write) => write.call === call)?.key;
    return key !== undefined ? `the write of ${key}` : call.kind === 'cutover' ? 'the cutover' : 'the rotation';
  }

  /** safety/no-divergence. @param values of all writes so far, in their order @throws Violation */
  compare(node: string, applied: number, values: readonly (string | null)[]): void {
    const own = new Map(this.writes.map(({ key }, at) => [key, values[at] ?? null]));
    const first = this.#states.get(applied) ?? { node, values: own };
    this.#states.set(applied, first);
    for (const write of this.writes) {
      const [here, there] = [own.get(write.key) ?? null, first.values.get(write.key) ?? null];
      if (here === there) continue;
      const shown = (value: string | null): string =>
        value === null ? 'no value' : value === write.value ? 'the written value' : 'a wrong value';
      throw new Violation('no-divergence', `at applied index ${applied}, ${node} has ${shown(here)} for ${write.key}, `
        + `where ${first.node} had ${shown(there)}`);
    }
  }

  /** safety/no-lost-write, for a replica that has applied the whole log. @throws Violation */
  checkNoneLost(node: string, values: readonly (string | null)[]): void {
    const lost = this.writes.find(({ call, value }, at) => call.state === 'acknowledged' && values[at] !== value);
    if (lost !== undefined) throw new Violation('no-lost-write', `${node} lacks the acknowledged write of ${lost.key}`);
  }
}
