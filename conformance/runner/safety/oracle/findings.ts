/** What one case has found without ending: notes, and the leaks that it goes on after. */
import type { Violation } from './properties.js';

/** A run prints one note of each topic. */
export const NOTE_TOPICS = [
  'key-stream-overwritten', 'key-stream-after-restore', 'refusal-after-restore', 'old-plaintext', 'stderr',
  'stale-plaintext',
] as const;
export type NoteTopic = (typeof NOTE_TOPICS)[number];

/** A weakness that no property forbids. It changes neither the verdict nor the exit code. */
export interface Note { readonly topic: NoteTopic; readonly message: string }

export class Findings {
  /** The first of each topic. */
  readonly notes: Note[] = [];
  /** The first of each message, in their order. */
  readonly leaks: Violation[] = [];
  readonly #goesOnAfter: (leak: Violation) => boolean;

  constructor(goesOnAfter: (leak: Violation) => boolean) {
    this.#goesOnAfter = goesOnAfter;
  }

  note(topic: NoteTopic, message: string): void {
    if (!this.notes.some((one) => one.topic === topic)) this.notes.push({ topic, message });
  }

  /** A leak damages no node, so the case can go on, and a known leak hides no other. @throws the leak otherwise */
  leak(violation: Violation): void {
    if (!this.#goesOnAfter(violation)) throw violation;
    if (!this.leaks.some(({ kind }) => kind === violation.kind)) this.leaks.push(violation);
  }
}
