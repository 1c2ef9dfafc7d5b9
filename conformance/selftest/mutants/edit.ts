/**
 * Mutants that are an edit of the reference: a text of its source, and what stands there instead.
 *
 * The build writes all of them into one copy of the reference, each switched off (`test/tools/edited-files.ts`). The record says which checks
 * catch them (`kills.json`), so a row claims nothing.
 */
import type { ClauseId } from '../../../spec/clauses.js';
import type { Composition } from '../../../spec/rules.js';
import type { Claim } from './mutant.js';

/** A file below `src/`, or below `conformance/adapters/reference/designs/` as `designs/NAME`, without its ending, a text that stands there once and inside a function, and what takes its place. */
export type Edit = readonly [file: string, text: string, instead: string];

/** Permanent slug, the clause that it breaks, what is wrong in one line, and its edits: mostly one. */
export type EditRow = readonly [id: string, clause: ClauseId, wrong: string, ...edits: readonly [Edit, ...Edit[]]];

export interface EditedMutant {
  readonly id: string;
  readonly wrong: string;
  readonly clause: ClauseId;
  /** The vector format that it is judged by, or `scenarios`. */
  readonly format: string;
  /** A mutant of a format is judged by the scenarios too. */
  readonly scenarios?: boolean;
  /** What it is composed from, where that is not the reference as shipped. */
  readonly base?: Composition;
  readonly edits: readonly [Edit, ...Edit[]];
  /** Where only a crash shows it: no run without one does. */
  readonly claims?: readonly Claim[];
}

/** Rows that are judged by the same checks and made from the same composition. */
export const edited = (judged: Pick<EditedMutant, 'format' | 'scenarios' | 'base'>, rows: readonly EditRow[]): readonly EditedMutant[] =>
  rows.map(([id, clause, wrong, ...edits]) => ({ id, wrong, clause, ...judged, edits }));

/** A row that only a crash shows: the scenario in which it comes, and the point of the reference at which the node dies. A replay then comes to another state. */
export const shownByCrash = (scenario: string, point: string, ...row: EditRow): EditedMutant => ({
  ...edited({ format: 'scenarios' }, [row])[0] as EditedMutant, claims: [{ check: 'invariants/i10-replay-total', crash: { scenario, point }, answers: { result: 'broken' } }],
});
