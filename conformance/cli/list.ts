/** `cutcheck list`: every check of vectors, scenarios and invariants, and every group of vectors that is published and not judged yet. */
import { Option, type Command } from 'commander';
import { clauses } from '../../spec/clauses.js';
import { readPatterns, selectIds, type Pattern } from '../driver/patterns.js';
import type { Level } from '../protocol/messages.js';
import { loadSuite, type Suite } from '../suite/scenarios/library.js';
import { withCells } from '../suite/tables/cells.js';
import { withRaceCells } from '../suite/tables/race-scenarios.js';
import { idsOutside, suiteOfPatterns } from '../suite/tables/subset.js';
import type { Library } from '../suite/vectors/library.js';
import { directoryOf } from './directory.js';
import { DRIVER_CHECKS } from './driver-checks.js';
import { columns, printJson, printLines } from '../shared/print.js';

/** One line of the list. */
export interface Listed {
  readonly id: string;
  readonly kind: 'vectors' | 'scenario' | 'invariant';
  readonly level: Level;
  /** Of vectors; of others their kind. */
  readonly class: string;
  readonly profile: string;
  readonly clauses: readonly string[];
  /** Of a check of a scenario 1, of an invariant the scenarios in which it is watched. */
  readonly cases: number;
  /** False for a group that no check judges yet. */
  readonly judged: boolean;
}

export const listed = ({ checks, unjudged, scenarioChecks = [], invariantChecks = [] }: Library & Partial<Pick<Suite, 'scenarioChecks' | 'invariantChecks'>>): Listed[] => [
  ...checks.map(({ id, kind, level, class: name, profile, clause, cases }) =>
    ({ id, kind, level, class: name, profile, clauses: [clause], cases: cases.length, judged: true })),
  ...scenarioChecks.map(({ id, kind, level, profile, clause }) => ({ id, kind, level, class: kind, profile, clauses: [clause], cases: 1, judged: true })),
  ...invariantChecks.map(({ id, kind, level, profile, clause, scenarios }) => ({ id, kind, level, class: kind, profile, clauses: [clause], cases: scenarios.length, judged: true })),
  ...unjudged.map(({ id, class: name, clauses: named, cases }) => {
    const levels = named.flatMap((clause) => clauses[clause].level ?? []).sort();
    return { id, kind: 'vectors' as const, level: levels[0] ?? 'L1', class: name, profile: 'both', clauses: named, cases, judged: false };
  }),
];

/** @throws UsageError for a pattern that matches nothing */
function matching(written: Suite, patterns: readonly Pattern[]): Listed[] {
  const suite = suiteOfPatterns(written, patterns.map(({ text }) => text));
  const ofDriver = DRIVER_CHECKS.map(({ id, clause }): Listed => ({
    id, kind: 'invariant', level: 'L1', class: 'invariant', profile: 'both', clauses: [clause], cases: 1, judged: true,
  }));
  const ofSuite = listed(suite);
  const rows = [...ofSuite, ...ofDriver];
  const clauseById = new Map(ofSuite.filter(({ judged }) => judged).map((row) => [row.id, row.clauses.join()]));
  // The ids of the other cells serve as suggestions.
  const selected = selectIds([...rows.map(({ id }) => id), ...idsOutside(suite)], patterns, [], clauseById);
  return rows.filter(({ id }) => selected.has(id));
}

export function register(program: Command): void {
  program.command('list').argument('[pattern...]', 'list only these checks; the patterns are those of run --run')
    .option('--json', 'print an array of checks').option('--vectors <dir>', 'add golden files of your own', directoryOf('--vectors'))
    .option('--scenarios <dir>', 'add scenarios of your own', directoryOf('--scenarios'))
    .addOption(new Option('--profile <profile>', 'list the cases of the profile safety instead').choices(['safety']))
    .description('list all checks, and the vector groups that no check uses')
    .action(async (given: string[], { json = false, vectors, scenarios, profile }: { json?: boolean; vectors?: string; scenarios?: string; profile?: 'safety' }) => {
      const patterns = readPatterns('list', given);
      if (profile === 'safety') {
        const { safetyCases } = await import('../safety/cases/cases.js');
        const all = [...safetyCases(scenarios)].map(([id, { title }]) => ({ id, title }));
        const selected = selectIds(all.map(({ id }) => id), patterns, []);
        const cases = all.filter(({ id }) => selected.has(id));
        return json ? printJson(cases) : printLines(columns(['id', 'title'], cases.map(({ id, title }) => [id, title])));
      }
      const suite = loadSuite({ vectors, scenarios });
      const rows = patterns.length === 0 ? listed(withRaceCells(withCells(suite))) : matching(suite, patterns);
      if (json) return printJson(rows);
      printLines(columns(['id', 'level', 'class', 'profile', 'cases', 'clauses'],
        rows.map((row) => [row.id, row.level, row.judged ? row.class : `${row.class} (not judged)`, row.profile, row.cases, row.clauses.join(' ')])));
    });
}
