/**
 * What was appended and applied at each index. It stands in a file beside the directory of the node, so that it is still there when the
 * process has ended, and when an older copy of the store was put back.
 */
import { createHash } from 'node:crypto';
import { appendFileSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';

const EMPTY = '00'.repeat(32);
/** In place of a chain, for a state that the kit has not seen made, such as a copy from another node. */
const UNKNOWN = '?';

export class Past {
  readonly #file: string;
  readonly #known = new Map<string, string>();

  constructor(file: string) {
    this.#file = file;
    const exists = statSync(file, { throwIfNoEntry: false }) !== undefined;
    for (const line of exists ? readFileSync(file, 'utf8').split('\n') : []) {
      const [what = '', index = '', value] = line.split(' ');
      if (value !== undefined) this.#known.set(`${what} ${index}`, value);
    }
  }

  /** The entry that was appended last at this index, as text. */
  entry(index: bigint): string | undefined {
    return this.#known.get(`entry ${index}`);
  }

  appended(index: bigint, entry: string): void {
    this.#put(`entry ${index}`, entry);
  }

  /** The chain over all payloads that the state machine got, when the entry at this index was the last one applied. */
  chain(applied: bigint): string | undefined {
    const chain = this.#known.get(`chain ${applied}`) ?? EMPTY;
    return chain === UNKNOWN ? undefined : chain;
  }

  /** The node has started with this applied index. `first` is the index of a new log's first entry. */
  started(applied: bigint, first: bigint): void {
    if (applied >= first && !this.#known.has(`chain ${applied}`)) this.#put(`chain ${applied}`, UNKNOWN);
  }

  /** Leaves the chain of a snapshot where the other nodes of the scenario find it. */
  taken(index: bigint, term: bigint): void {
    this.#snapshots().#put(`term-${term} ${index}`, this.chain(index) ?? UNKNOWN);
  }

  /** A snapshot is about to be installed. It brings the chain of the node that has taken it. */
  installing(index: bigint, term: bigint): void {
    this.#put(`chain ${index}`, this.#snapshots().#known.get(`term-${term} ${index}`) ?? UNKNOWN);
  }

  #snapshots(): Past {
    return new Past(join(dirname(this.#file), 'snapshots.chains'));
  }

  /** The highest index that was ever applied. */
  get highest(): bigint {
    return BigInt(this.#known.get('highest 0') ?? 0);
  }

  applied(index: bigint): void {
    if (index > this.highest) this.#put('highest 0', `${index}`);
  }

  /** An entry is about to be applied. The state machine gets `payload`, or nothing. */
  applying(index: bigint, payload: Uint8Array | null): void {
    const before = this.chain(index - 1n);
    if (before === undefined) return this.#put(`chain ${index}`, UNKNOWN);
    const place = Buffer.alloc(8);
    place.writeBigUInt64BE(index);
    this.#put(`chain ${index}`, payload === null ? before : createHash('sha256').update(before, 'hex').update(place).update(payload).digest('hex'));
  }

  #put(key: string, value: string): void {
    this.#known.set(key, value);
    appendFileSync(this.#file, `${key} ${value}\n`);
  }
}
