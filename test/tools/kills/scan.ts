/** The logs that killed members have left, over all of their lives, judged as those of a rehearsal. */
import type { SeenEntry } from '../../../src/server/log-reader.js';
import { judgeLogs } from '../../../conformance/rehearse/checks/logs.js';

export class SeenLogs {
  readonly #logs = new Map<string, readonly SeenEntry[]>();
  readonly #seen = new Set<string>();
  readonly #nonces = new Set<string>();
  #cutover: bigint | null = null;

  /**
   * What a member has in its log now.
   *
   * @param from whose log it is, and when: a fault names it
   * @param recorded the cutover that the member has recorded, which its log may not have any more; 0: none
   */
  add(from: string, entries: readonly SeenEntry[], recorded = 0n): void {
    const isNew = ({ index, term }: SeenEntry): boolean => this.#seen.size < this.#seen.add(`${from.split(' ')[0]} ${index} ${term}`).size;
    this.#logs.set(from, entries.filter(isNew));
    for (const { keyId, nonce } of entries) if (nonce !== null) this.#nonces.add(`${keyId} ${nonce}`);
    if (recorded !== 0n) this.#cutover = recorded;
  }

  /** So many sealed entries were seen, under so many keys. */
  get sealed(): { readonly entries: number; readonly keys: number } {
    return { entries: this.#nonces.size, keys: new Set([...this.#nonces].map((nonce) => nonce.split(' ')[0])).size };
  }

  /** What is wrong with them. */
  faults(): readonly string[] {
    return judgeLogs(this.#logs, new Map(this.#cutover === null ? [] : [['', this.#cutover]])).flatMap(({ verdict, what }) => verdict === 'failed' ? [what] : []);
  }
}

/** The first entry up to an index that two members have, and have otherwise; null: they agree. */
export function differenceOf(one: readonly SeenEntry[], other: readonly SeenEntry[], to: bigint): string | null {
  const text = ({ term, form, kind, keyId, nonce, put }: SeenEntry): string => [`term ${term}`, form, kind, keyId, nonce, put && Buffer.concat([put.key, put.value]).toString('hex')].join(' ');
  const known = new Map(one.map((entry) => [entry.index, text(entry)]));
  const differs = other.find((entry) => entry.index <= to && (known.get(entry.index) ?? text(entry)) !== text(entry));
  return differs === undefined ? null : `entry ${differs.index} is "${known.get(differs.index)}" here and "${text(differs)}" there`;
}
