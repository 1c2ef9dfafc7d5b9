/**
 * Cold start: where replay begins after a restart, and what the replica does with an entry at or below the applied index.
 *
 * Implements 6E-2/replay-from-applied (spec/6E-2/cold-start.md).
 *
 * Sources: Not in the design document. Behaviour as in elastickv engine.go, elastickv fsm.go.
 */
import { isVolatilePayload } from '../base/fsm-dispatch.js';
import type { RaftIndex } from '../base/ids.js';
import type { CommittedEntry, Dispatch, OpenedEntry } from './apply-hook.js';

/**
 * The state machine gets an entry at or below the applied index again only if the entry changes nothing but memory.
 *
 * @clause 6E-2/replay-from-applied base/lease-entry
 */
export const onDuplicate = (volatile: boolean): 'reapply' | 'drop' => (volatile ? 'reapply' : 'drop');

/** What cold start needs of the design. */
export interface ColdStartParts {
  readonly openEntry: (entry: CommittedEntry, dispatch: Dispatch) => OpenedEntry;
  readonly onDuplicate: (volatile: boolean) => 'reapply' | 'drop' | 'apply';
}

/**
 * What cold start does with an entry. `pass`: nothing. `again`: the state machine gets it again. `begin`: replay begins here, with the
 * apply hook.
 */
export type ColdStart =
  | { readonly step: 'pass' }
  | { readonly step: 'again'; readonly payload: Uint8Array }
  | { readonly step: 'begin' };

/**
 * Decides about one entry at or below the applied index.
 *
 * @clause 6E-2/replay-from-applied
 */
export function coldStart(design: ColdStartParts, entry: CommittedEntry, dispatch: Dispatch): ColdStart {
  // 1. "A membership entry ends the scan." The library needs it to rebuild its configuration.
  if (entry.type === 'conf-change') return { step: 'begin' };
  const opened = design.openEntry(entry, dispatch);
  // 2. "An entry above the cutover index that does not unwrap also ends the scan." The apply hook then halts at it.
  if (opened.opened === 'halt') return { step: 'begin' };
  if (opened.opened === 'nothing') return { step: 'pass' };
  // 3. "At any other entry the scan goes on. If that entry is a lease, the node applies it."
  switch (design.onDuplicate(isVolatilePayload(opened.payload))) {
    case 'drop': return { step: 'pass' };
    case 'reapply': return { step: 'again', payload: opened.payload };
    case 'apply': return { step: 'begin' };
  }
}

/**
 * Goes through the committed entries of the log from the first on, once in each start. From the point where replay begins, all entries
 * go through the apply hook, also those at or below the applied index.
 *
 * @clause 6E-2/replay-from-applied
 */
export class ColdStartWalk {
  #begun = false;

  /** Decides about the next entry. `begin`: the apply hook takes it. */
  next(design: ColdStartParts, entry: CommittedEntry, applied: RaftIndex, dispatch: Dispatch): ColdStart {
    if (this.#begun) return BEGIN;
    const found = entry.index > applied ? BEGIN : coldStart(design, entry, dispatch);
    this.#begun = found.step === 'begin';
    return found;
  }
}

const BEGIN: ColdStart = { step: 'begin' };
