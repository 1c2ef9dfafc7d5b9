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

export class Violation extends Error {
  override readonly name = 'Violation';
  readonly property: Property;
  /** What shrinking must keep, or one failure would turn into another. */
  readonly kind: string;
  /** True if the adapter hung. Each further try would take as long. */
  hung = false;

  /** @param what one sentence, without what the store said @param detail what the store said */
  constructor(property: Property, what: string, detail = '') {
    super(detail === '' ? what : `${what}: ${detail}`);
    this.property = property;
    this.kind = `${property}: ${what.replace(/\d+/g, '#')}`;
  }
}
