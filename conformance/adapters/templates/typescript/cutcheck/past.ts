/**
 * The kit's journal for one node: the entry that was appended at each index, and the chain (the running hash of the
 * applied payloads) after each index. Each line of its file is `KIND INDEX VALUE`, and the last line for a key wins.
 *
 * The file lies outside the node's directory, so it survives both a crash and the restore of an older copy of the
 * store.
 */
import { createHash } from 'node:crypto';
import { appendFileSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';

const EMPTY_CHAIN = '00'.repeat(32);
/** Marks a chain as unknown: the kit did not see how the state was built, as with a copy from another node. */
const UNKNOWN = '?';

export class Past {
  readonly #file: string;
  readonly #values = new Map<string, string>();

  constructor(file: string) {
    this.#file = file;
    const exists = statSync(file, { throwIfNoEntry: false }) !== undefined;
    for (const line of exists ? readFileSync(file, 'utf8').split('\n') : []) {
      const [kind = '', index = '', value] = line.split(' ');
      if (value !== undefined) this.#values.set(`${kind} ${index}`, value);
    }
  }

  /** Returns the entry that was last appended at this index, as `TERM:TYPE:HEX`. */
  entry(index: bigint): string | undefined {
    return this.#values.get(`entry ${index}`);
  }

  appended(index: bigint, entry: string): void {
    this.#put(`entry ${index}`, entry);
  }

  /** Returns the chain at an applied index, or undefined if it is unknown. */
  chain(applied: bigint): string | undefined {
    const chain = this.#values.get(`chain ${applied}`) ?? EMPTY_CHAIN;
    return chain === UNKNOWN ? undefined : chain;
  }

  /** Records a start. If the journal has no chain for the applied index, it is unknown. A new log begins at `first`. */
  started(applied: bigint, first: bigint): void {
    if (applied >= first && !this.#values.has(`chain ${applied}`)) this.#put(`chain ${applied}`, UNKNOWN);
  }

  /** Stores the chain of a snapshot in a journal that all nodes of the scenario share. */
  taken(index: bigint, term: bigint): void {
    this.#snapshots().#put(`term-${term} ${index}`, this.chain(index) ?? UNKNOWN);
  }

  /** Copies the chain of the node that took a snapshot. Call it before the install, which may crash. */
  installing(index: bigint, term: bigint): void {
    this.#put(`chain ${index}`, this.#snapshots().#values.get(`term-${term} ${index}`) ?? UNKNOWN);
  }

  #snapshots(): Past {
    return new Past(join(dirname(this.#file), 'snapshots.chains'));
  }

  /** The highest index that was ever applied. */
  get highest(): bigint {
    return BigInt(this.#values.get('highest 0') ?? 0);
  }

  applied(index: bigint): void {
    if (index > this.highest) this.#put('highest 0', `${index}`);
  }

  /** Records the chain at an index, just before the apply. A null payload leaves the chain as it is. */
  applying(index: bigint, payload: Uint8Array | null): void {
    const before = this.chain(index - 1n);
    if (before === undefined) return this.#put(`chain ${index}`, UNKNOWN);
    const indexBytes = Buffer.alloc(8);
    indexBytes.writeBigUInt64BE(index);
    this.#put(`chain ${index}`, payload === null ? before : createHash('sha256').update(before, 'hex').update(indexBytes).update(payload).digest('hex'));
  }

  #put(key: string, value: string): void {
    this.#values.set(key, value);
    appendFileSync(this.#file, `${key} ${value}\n`);
  }
}
