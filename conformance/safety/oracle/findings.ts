/** What one case has found without ending: notes, and the leaks that it goes on after. */
import type { Place } from './coverage.js';
import type { Excused } from './excuses.js';
import type { Violation } from './properties.js';

/** A run prints one note of each topic and place. */
export const NOTE_TOPICS = [
  'key-stream-overwritten', 'key-stream-after-restore', 'refusal-after-restore', 'old-plaintext', 'stderr',
  'stale-plaintext', 'changed-entry',
] as const;
export type NoteTopic = (typeof NOTE_TOPICS)[number];

/** The notes that show a leak of a value written after the cutover. `--strict` does not accept them. */
export const LEAK_TOPICS: readonly NoteTopic[] =
  ['key-stream-overwritten', 'key-stream-after-restore', 'stderr', 'stale-plaintext'];

/** A weakness that no property forbids. It does not change the verdict. */
export interface Note {
  readonly topic: NoteTopic;
  readonly message: string;
  /** Entries and files often have separate keys and nonces, so a note on one must not hide a note on the other. */
  readonly place?: Place;
}

export class Findings {
  /** The first of each topic in each place. */
  readonly notes: Note[] = [];
  /** The first of each message, in their order. */
  readonly leaks: Violation[] = [];
  readonly excused: Excused[] = [];
  /** A node keeps its own log, and has not shown it after a restart. */
  hidesLog = false;
  /**
   * The first entry that a restart has lost from a node's own log. It fails the case unless another violation ends it,
   * so that a list of known failures which has that other violation stays valid.
   */
  lostEntry: Violation | null = null;
  readonly #goesOnAfter: (leak: Violation) => boolean;

  constructor(goesOnAfter: (leak: Violation) => boolean) {
    this.#goesOnAfter = goesOnAfter;
  }

  note(topic: NoteTopic, message: string, place?: Place): void {
    if (this.notes.some((one) => one.topic === topic && one.place === place)) return;
    this.notes.push({ topic, message, ...place && { place } });
  }

  /** A leak damages no node, so the case can go on, and a known leak hides no other. @throws the leak otherwise */
  leak(violation: Violation): void {
    if (!this.#goesOnAfter(violation)) throw violation;
    if (!this.leaks.some(({ kind }) => kind === violation.kind)) this.leaks.push(violation);
  }
}
