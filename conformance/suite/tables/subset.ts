/** Chooses the cells that a run generates, and those that it plays. */
import { isCell, type Suite } from '../scenarios/library.js';
import { allCells, idOf, withCells } from './cells.js';
import { CHECK_NAMES, type Cell } from './script.js';

/** The options of a run that choose cells. */
interface Choice {
  readonly cells?: 'subset' | 'all' | undefined;
  readonly run?: readonly string[] | undefined;
  readonly skip?: readonly string[] | undefined;
}

export interface SuiteOfRun {
  /** It has the chosen cells, and every other cell that a pattern may match. */
  readonly library: Suite;
  /** The library without the cells that the run does not play. It gets the ids that the patterns have selected. */
  readonly narrow: (selected: ReadonlySet<string>) => Suite;
}

/** A pattern over ids reaches every cell. A clause has hundreds of cells, so `clause:` keeps to the chosen ones. */
export function suiteOfRun(suite: Suite, { cells: choice = 'subset', run = [], skip = [] }: Choice = {}): SuiteOfRun {
  const cells = allCells();
  const isChosen = (cell: Cell): boolean => choice === 'all' || cell.isDefault;
  const library = withCells(suite, cells.filter((cell) => isChosen(cell) || mayMatch([...run, ...skip], cell)));

  const narrow = (selected: ReadonlySet<string>): Suite => {
    const wanted = new Set(library.scenarioChecks.filter(({ id }) => selected.has(id)).map(({ scenario }) => scenario));
    const named = new Set(cells.filter((cell) => wanted.has(idOf(cell)) && mayMatch(run, cell)));
    const kept = new Set(cells.filter((cell) => isChosen(cell) || named.has(cell)).map(idOf));
    const isKept = (id: string): boolean => !isCell(id) || kept.has(id);
    // The invariants alone do not play a cell whose checks are all skipped.
    const isWatched = (id: string): boolean => !isCell(id) || (kept.has(id) && (run.length > 0 || wanted.has(id)));
    return {
      ...library,
      scenarios: library.scenarios.filter(({ scenario }) => isKept(scenario.id)),
      scenarioChecks: library.scenarioChecks.filter(({ scenario }) => isKept(scenario)),
      invariantChecks: library.invariantChecks.map((one) => ({ ...one, scenarios: one.scenarios.filter(isWatched) })),
      ...choice === 'subset' && named.size === 0 && { cells: { played: kept.size, total: cells.length } },
    };
  };
  return { library, narrow };
}

/** Judges a pattern by its text before the first wildcard. `@FILE` may match anything. */
function mayMatch(patterns: readonly string[], cell: Cell): boolean {
  const id = `${idOf(cell)}/`;
  const prefixes = patterns.map((pattern) => pattern.replace(/[^\w/:-].*/s, ''));
  return prefixes.some((prefix) => id.startsWith(prefix) || prefix.startsWith(id));
}

/** The ids that a list of known failures may have for the cells that a run has not generated. */
export function idsOutside({ scenarios }: Suite): string[] {
  const generated = new Set(scenarios.map(({ scenario }) => scenario.id));
  const others = allCells().map(idOf).filter((id) => !generated.has(id));
  return others.flatMap((id) => CHECK_NAMES.map((name) => `${id}/${name}`));
}
