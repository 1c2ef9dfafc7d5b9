/** Which hole of the proposal an entry comes from that has the wrong form above the cutover index (spec/findings). */
import type { CoreEntry } from '../../../src/ports/raft-core.js';

/** A normal entry with data, as one leader has appended it. */
export interface Written {
  readonly entry: CoreEntry;
  readonly sealed: boolean;
  /** The tag of the payload that is plain; of a wrapped one 1. */
  readonly tag: number;
  readonly cutover: boolean;
  /** How its leader stood when it appended; null: not known. */
  readonly author: Author | null;
}

/** How a leader stood when it appended an entry. */
export interface Author {
  readonly name: string;
  readonly applied: bigint;
  readonly wraps: boolean;
  /** It came over the cutover by a snapshot. */
  readonly crossed: boolean;
}

/** Requests of clients, and leases: the gate is there to stop them. The other entries change keys, and pass it. */
const USERS: readonly number[] = [0, 2];

/** @returns its id; null: none that the simulator knows */
export function holeOf(written: Written, cutover: Written): string | null {
  const { author, entry, tag } = written;
  if (written.cutover) return 'H5';
  if (author === null) return null;
  if (author.applied < cutover.entry.index) {
    if (entry.term !== cutover.entry.term) return 'H2';
    return USERS.includes(tag) ? 'H6' : 'H7';
  }
  if (author.wraps) return 'H8';
  return author.crossed ? 'H3' : 'H1';
}
