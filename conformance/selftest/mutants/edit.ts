/**
 * The types and builders of mutants that are text replacements in the reference's source.
 *
 * The build compiles all edits into one copy of the reference, each behind a switch (`test/tools/edited-files.ts`). A
 * row does not name the checks that kill it: `kills.json` records those.
 */
import type { ClauseId } from '../../../spec/clauses.js';
import type { Composition } from '../../../spec/rules.js';
import type { Claim } from './mutant.js';

/**
 * Replaces `text`, which must occur exactly once in the file, and inside a function. `file` has no extension. It is
 * relative to `src/`, or is `designs/NAME` for a file in `conformance/adapters/reference/designs/`.
 */
export type Edit = readonly [file: string, text: string, instead: string];

/** A mutant: its permanent id, the clause that it violates, its bug in one line, and its edits. */
export type EditRow = readonly [id: string, clause: ClauseId, wrong: string, ...edits: readonly [Edit, ...Edit[]]];

export interface EditedMutant {
  readonly id: string;
  readonly wrong: string;
  readonly clause: ClauseId;
  /** The vector format whose checks run against it, or `scenarios`. */
  readonly format: string;
  /** Also run the scenarios against a mutant of a format. */
  readonly scenarios?: boolean;
  /** The composition that it modifies. The default is the repaired reference. */
  readonly base?: Composition;
  readonly edits: readonly [Edit, ...Edit[]];
  /** The checks that must kill it. Only a mutant that needs a crash to show lists them. */
  readonly claims?: readonly Claim[];
}

/** Builds mutants that share their checks and their base composition. */
export const edited = (judged: Pick<EditedMutant, 'format' | 'scenarios' | 'base'>, rows: readonly EditRow[]): readonly EditedMutant[] =>
  rows.map(([id, clause, wrong, ...edits]) => ({ id, wrong, clause, ...judged, edits }));

/**
 * Builds a mutant that only a crash exposes: after a crash at `point` in `scenario`, the replay reaches a different
 * state, which violates I10.
 */
export const shownByCrash = (scenario: string, point: string, ...row: EditRow): EditedMutant => ({
  ...edited({ format: 'scenarios' }, [row])[0] as EditedMutant, claims: [{ check: 'invariants/i10-replay-total', crash: { scenario, point }, answers: { result: 'broken' } }],
});
