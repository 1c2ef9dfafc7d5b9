/**
 * Watches what nodes append: that committed entries have the form that is due at their index (I1), that there is one cutover
 * entry (I4), that no proposal is appended after an unapplied one (I5), that a call which was told "not appended" has no
 * entry that commits (I12), and that no key and nonce encrypt two texts (I14).
 *
 * Only entries that nodes made are judged. Entries that the suite wrote into a log by itself are no mistake of a node.
 */
import type { CutoverAnswerMessage } from '../../protocol/leader-operations.js';
import { entryKind } from '../../suite/scenarios/entry-names.js';
import { cutoverIn, type Standing } from '../../suite/scenarios/standing.js';
import { markersOf } from './places.js';
import type { Found, Seen, Watcher } from './watched.js';

/** A call of the cutover, by the name that it has in the scenario. */
interface Call { readonly entries: Standing[]; notAppended: boolean }

const sameEntry = (one: Standing | undefined, other: Standing): boolean => one !== undefined && one.term === other.term && one.data === other.data;

export class LogWatch implements Watcher {
  /** By index, what was committed there first, with the log in which it was. */
  readonly #committed = new Map<bigint, Standing>();
  readonly #calls = new Map<string, Call>();
  /** By key and nonce, the first entry that was encrypted under them. It covers all nodes, and entries that are no longer in a file. */
  readonly #encrypted = new Map<string, Standing>();
  /** The entries whose nonce was looked at: most of a log is there at each step. */
  readonly #seen = new WeakSet<Standing>();

  see({ moment, step, effective, watched, found }: Seen): void {
    const { op, outcome, made, log, commit } = moment;
    if (made !== null && (op === 'admit' || op === 'cutover.step')) this.#appended(made, effective, watched.last?.applied, found);
    if ('call' in step && 'ok' in outcome) {
      const call = this.#calls.get(step.call) ?? { entries: [], notAppended: false };
      this.#calls.set(step.call, call);
      if (made !== null) call.entries.push(made);
      const { answer } = outcome['ok'] as { readonly answer?: CutoverAnswerMessage };
      if (answer?.is === 'not-appended') call.notAppended = true;
    }
    for (const entry of [...made === null ? [] : [made], ...log ?? []]) if (!this.#seen.has(entry)) this.#nonce(entry, found);
    if (log !== null) this.#commit(log, effective, commit, found);
    this.#never(effective, found);
  }

  /** I5 */
  #appended(made: Standing, effective: readonly Standing[], applied: string | undefined, found: Found): void {
    if (applied === undefined || made.form === 'empty') return;
    const unapplied = markersOf(effective).find(({ index }) => index > BigInt(applied) && index < made.index);
    if (unapplied !== undefined) found('I5', `nothing appended after the unapplied cutover entry at ${unapplied.index} (applied index ${applied})`, `${entryKind(made)} at ${made.index}`);
  }

  /** I1 and I4, of what is committed for the first time. A rejected entry must have the right form too. */
  #commit(log: readonly Standing[], effective: readonly Standing[], commit: bigint, found: Found): void {
    // What was committed before stands at the beginning of each log.
    const fresh = log.slice(this.#committed.size).filter(({ index }) => index <= commit);
    if (fresh.length === 0) return;
    const committed = effective.filter(({ index }) => index <= commit);
    const cutover = cutoverIn(committed);
    const [, ...further] = markersOf(committed);
    for (const entry of fresh) {
      this.#committed.set(entry.index, entry);
      if (entry.by === null || entry.type !== 'normal' || entry.form === 'empty') continue;
      const { index, form } = entry;
      if (cutover !== null && index > cutover && form !== 'sealed') {
        const about = form === 'plain' ? 'plaintext' : undefined;
        found('I1', `a wrapped entry at ${index}, above the cutover ${cutover}`, entryKind(entry), about);
      }
      if ((cutover === null || index < cutover) && form === 'sealed') found('I1', `a plaintext entry at ${index}, ${cutover === null ? 'since no cutover entry has taken effect' : `below the cutover ${cutover}`}`, entryKind(entry));
      if (further.includes(entry)) found('I4', `one cutover entry, at ${cutover ?? '?'}`, `another at ${index}`);
    }
  }

  /** I12 */
  #never(effective: readonly Standing[], found: Found): void {
    for (const { entries, notAppended } of this.#calls.values()) {
      if (!notAppended) continue;
      const there = entries.find((entry) => sameEntry(this.#committed.get(entry.index), entry) && markersOf(effective).some((marker) => marker.index === entry.index));
      if (there === undefined) continue;
      found('I12', 'no committed entry of a call that returned "not appended"', `its cutover entry is committed at ${there.index}`);
    }
  }

  /** I14 */
  #nonce(entry: Standing, found: Found): void {
    this.#seen.add(entry);
    const { seal, by, standing, index } = entry;
    if (seal === null || by === null) return;
    const used = `key ${seal.key} and nonce ${seal.nonce}`;
    const first = this.#encrypted.get(used) ?? entry;
    this.#encrypted.set(used, first);
    if (first.standing !== standing) found('I14', `a fresh nonce: entry ${first.index} has already used ${used}`, `${entryKind(entry)} at ${index} with the same key and nonce`);
  }
}
