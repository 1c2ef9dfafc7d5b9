/** What the build puts into the script (build.ts): the scenarios of the suite, the code of the decisions, and the style. */
import type { Composition } from '../../../spec/rules.js';
import { fromColumns, type ScenarioColumns } from './scenario-columns.js';

/** A function with its place. */
export interface Source { readonly file: string; readonly line: number; readonly text: string; readonly about: string; readonly clauses: readonly string[] }

export interface Decisions {
  /** By composition and decision, the name of the function that decides. */
  readonly made: Readonly<Record<Composition, Readonly<Record<string, string>>>>;
  /** By that name; a composition may also have a function that it alone has, without a name of its own. */
  readonly sources: Readonly<Record<string, Source>>;
}

export interface Content { readonly scenarios: ScenarioColumns; readonly decisions: Decisions; readonly style: string }

declare const CUTCHECK_CONTENT: Content;
export const content = { ...CUTCHECK_CONTENT, scenarios: fromColumns(CUTCHECK_CONTENT.scenarios) };
