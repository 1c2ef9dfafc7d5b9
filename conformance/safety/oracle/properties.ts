/** The six properties of spec/safety/properties.md. */
import type { ClauseId } from '../../../spec/clauses.js';

/** What each demands, in one line. */
export const PROPERTIES = {
  'no-halt': 'no replica stops or refuses to start',
  'no-divergence': 'replicas with equal applied index have equal values',
  'no-lost-write': 'every acknowledged write is on every replica, also after a restart of all',
  'no-plaintext': 'no write after the acknowledged cutover is readable without the master key',
  'integrity': 'at a flipped bit, a replica halts or has the right value',
  'progress': 'once faults end, the cutover completes, and each node can lead and write',
} as const;
export type Property = keyof typeof PROPERTIES;
export const PROPERTY_IDS = Object.keys(PROPERTIES) as [Property, ...Property[]];

export const clauseOf = (property: Property): ClauseId => `safety/${property}`;
/** As a sentence has it: "no lost write". */
export const nameOf = (property: Property): string => property.replaceAll('-', ' ');

/** A message without what differs from one occurrence to the next: directories, UUIDs, hex, base64 and numbers. */
export const withoutIds = (text: string): string => text
  .replace(/(?<![^\s"'(=[])\/\S*?\/run-\d{5,}|cutcheck-\w{6}(?=\/)/g, 'DIR')
  // A path in a URI, say. Lists of earlier versions have it with the directory of their machine.
  .replace(/(?<=[:,;<{`])\/\S*?\/run-(\d{5,}|#)/g, 'DIR')
  .replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|0x[\da-f]+|\b[\da-f]{6,}\b|\b(?=[a-f]*\d)[\da-f]+\b/gi, '#')
  .replace(/[A-Za-z\d+]{16,}=*/g, (word) => /\d/.test(word) ? '#' : word)
  .replace(/[\d#]+(\.[\d#]+)*/g, '#');

/** A message as one line without ids and numbers. A pattern is its own pattern. */
export const patternOf = (message: string): string => withoutIds(message).replace(/\s+/g, ' ').trim();

export interface EntryAt { readonly node: string; readonly index: number }

interface Circumstances {
  /** What the store said. */
  readonly detail?: string | undefined;
  /** Where in its code. */
  readonly stack?: string | undefined;
  readonly entry?: EntryAt | undefined;
  /** True if the adapter hung. Each further try would take as long. */
  readonly hung?: boolean | undefined;
  /** True if the adapter's process ended. */
  readonly exited?: boolean | undefined;
  /** The message that earlier versions gave, if it was another. */
  readonly formerly?: string | undefined;
}

export class Violation extends Error {
  override readonly name = 'Violation';
  readonly property: Property;
  /** The suite's part of the message, without ids and numbers. A deterministic store repeats it. */
  readonly symptom: string;
  /** The same with the store's part. Failures are grouped by it, and shrinking keeps it. */
  readonly kind: string;
  /** The same without the property, as lists of known failures have it. */
  readonly pattern: string;
  /** The pattern in lists of earlier versions, if it was another. */
  readonly formerPattern?: string | undefined;
  /** What the store said, as it said it. */
  readonly detail: string;
  readonly storeStack: string | undefined;
  readonly entry: EntryAt | undefined;
  readonly hung: boolean;
  readonly exited: boolean;
  /** The first version in which it fails a run, if earlier ones let it pass. Their lists cannot have it. */
  since: string | undefined;

  /** @param what one sentence, without what the store said */
  constructor(property: Property, what: string, circumstances: Circumstances = {}) {
    const { detail = '', stack, entry, hung = false, exited = false, formerly } = circumstances;
    super(detail === '' ? what : `${what}: ${detail}`);
    this.property = property;
    // Shrinking may turn a batch into one entry, and the second write of a key into its only one.
    const general = what.replace(/entries \d+ to /, 'entry ').replace(/the value of write \d+/g, 'the written value')
      .replace(/write \d+ of/, 'write of');
    this.symptom = `${property}: ${withoutIds(general)}`;
    this.kind = `${this.symptom}: ${withoutIds(detail)}`;
    this.pattern = patternOf(detail === '' ? general : `${general}: ${detail}`);
    this.formerPattern = formerly && patternOf(formerly);
    this.detail = detail;
    this.storeStack = stack;
    this.entry = entry;
    this.hung = hung;
    this.exited = exited;
  }
}

/** Marks a violation in a place where versions before 0.12.0 let it pass. */
export function newlyCounted(violation: Violation): Violation {
  violation.since = '0.12.0';
  return violation;
}
