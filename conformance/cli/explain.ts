/** `cutcheck explain CLAUSE`: what a clause says, and everything that is tied to it: reasons, checks, mutants, source, models. */
import type { Command } from 'commander';
import { clauses, type ClauseId } from '../../spec/clauses.js';
import { reasons } from '../../spec/reasons.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { milestoneNamed, MILESTONES } from '../../spec/milestones.js';
import { modelsOf, type ClauseModel } from '../models/clause-models.js';
import { shortModelsOf, type ShortClauseModel } from '../models/short-models.js';
import { OF_CLAUSE } from '../driver/patterns.js';
import { loadSuite } from '../suite/scenarios/library.js';
import { withCellsFor } from '../suite/tables/cells.js';
import { UsageError } from '../../spec/common/errors.js';
import { shellWords } from '../../spec/common/text.js';
import { didYouMean } from '../shared/nearest.js';
import { exampleSymbolsOf, type ExampleSymbol } from './example-code.js';
import { abridged, briefCheck, briefClause, briefMilestone, sectionOf } from './explain-brief.js';
import { casesOfClause, explainedCase, propertyLines, safetyCaseIds, type PropertyCases } from './explain-safety.js';
import { knownTerms } from './glossary.js';
import { knownFaults } from './known-faults.js';
import { meaningOf, meanings, termLines } from './lookup.js';
import { milestoneLines, milestoneSummary } from './milestone.js';
import { pagePath } from '../shared/manual.js';
import { printJson, printLines } from '../shared/print.js';
import { scenarioOf } from '../runner/plan/rerun.js';
import { scenarioIds } from './show-scenario.js';
import { show, vectorsNamed } from './show.js';
import { symbolsOf, type SourceSymbol } from './source-symbols.js';

/** A property of the profile `safety` has `cases` and `findings`, and no `checks`. */
interface Explained extends Partial<PropertyCases> {
  readonly id: ClauseId;
  readonly keyword: string;
  readonly level: string | null;
  readonly source: string;
  readonly links: readonly string[];
  readonly page: string;
  readonly text: string;
  readonly choices: readonly string[];
  readonly free: readonly string[];
  readonly aliases: readonly string[];
  readonly implemented: boolean;
  readonly reasons: readonly { readonly reason: string; readonly what: string }[];
  /** With `crashes`, it is judged in the crash runs of so many scenarios, and in nothing else. */
  readonly checks: readonly { readonly id: string; readonly kind: 'vectors' | 'scenario' | 'invariant'; readonly cases: number; readonly crashes?: true }[];
  /** Groups of vectors that will exercise it and are not judged yet. */
  readonly notJudged: readonly string[];
  /** Wrong implementations that a check of this clause finds out. */
  readonly mutants: readonly string[];
  readonly symbols: readonly SourceSymbol[];
  readonly models: readonly ClauseModel[];
  readonly shortModels: readonly ShortClauseModel[];
  readonly example: readonly ExampleSymbol[];
}

/** A clause by its id or an earlier one, in any letter case. @throws UsageError with the nearest ids */
export function clauseNamed(id: string): ClauseId {
  if (Object.hasOwn(clauses, id)) return id as ClauseId;
  const known = Object.entries(clauses) as [ClauseId, (typeof clauses)[ClauseId]][];
  const renamed = known.find(([name, { aliases }]) => [name, ...aliases].some((one) => one.toLowerCase() === id.toLowerCase()));
  if (renamed !== undefined) return renamed[0];
  if (/^6e[^/]*$/i.test(id)) throw new UsageError(`expected one of the milestones ${MILESTONES.join(', ')}, got "${id}"`);
  const clauseNames = known.flatMap(([name, { aliases }]) => [name, ...aliases]);
  const others = [...MILESTONES, ...meanings(), ...clauseNames, ...safetyCaseIds(), ...knownTerms(), ...suiteIds(id)];
  if (id.startsWith('extra/')) {
    throw new UsageError(`"${id}" is from your own files; use "cutcheck show" with their --scenarios or --vectors`);
  }
  throw new UsageError(`expected a clause, a check, or another name that a run prints, got "${id}"${didYouMean(id, others)}`);
}

export function explained(given: string): Explained {
  const id = clauseNamed(given);
  const { keyword, level, source, links, page, text, choices, free, aliases, implemented } = clauses[id];
  const suite = loadSuite();
  const checks = [...suite.checks, ...suite.scenarioChecks, ...suite.invariantChecks].filter((check) => check.clause === id);
  return {
    id, keyword, level, source, links, page, text, choices, free, aliases, implemented,
    reasons: Object.entries(reasons).flatMap(([reason, { clause, what }]) => clause === id ? [{ reason, what }] : []),
    checks: checks.map((check) => ({
      id: check.id, kind: check.kind, cases: check.kind === 'vectors' ? check.cases.length : check.kind === 'scenario' ? 1 : check.scenarios.length,
      ...(check.kind === 'invariant' && check.crashes && { crashes: true }),
    })),
    notJudged: suite.unjudged.filter((group) => group.clauses.includes(id)).map((group) => group.id),
    mutants: mutantsKilledBy(new Set(checks.map((check) => check.id))),
    symbols: symbolsOf(id),
    models: modelsOf(id),
    shortModels: shortModelsOf(id),
    example: exampleSymbolsOf(id),
    ...casesOfClause(id),
  };
}

const mutantsKilledBy = (checks: ReadonlySet<string>): string[] =>
  knownFaults().filter(({ caught }) => [...caught].some((one) => checks.has(one.slice(0, one.indexOf(' '))))).map(({ id }) => id);

/** The checks and scenarios among which to look for an id. */
function suiteIds(id: string): string[] {
  const suite = withCellsFor(id, loadSuite());
  return [...suite.checks.map((check) => check.id), ...scenarioIds(suite)];
}

const isInSuite = (id: string): boolean =>
  !Object.hasOwn(clauses, id) && (suiteIds(id).includes(scenarioOf(id)) || vectorsNamed(id, loadSuite()).length > 0);

function checkNamed(id: string) {
  const { checks, scenarioChecks, invariantChecks } = withCellsFor(id, loadSuite());
  return [...checks, ...scenarioChecks, ...invariantChecks].find((one) => one.id === id);
}

/** Lists and tables keep their lines. A link keeps only its text. */
const sectionLines = (id: ClauseId): string[] =>
  sectionOf(id).flatMap((text) => ['', ...text.replace(/\[([^\]]*)\]\([^)]*\)/g, '$1').split('\n')]);

/** What a check or a scenario does, and then the whole clause of a check. */
function showWithClause(id: string): void {
  show(id, false);
  const clause = checkNamed(id)?.clause;
  if (clause !== undefined) printLines(['', `The clause ${clause}`, ...sectionLines(clause)]);
}

/** Null if the id is not that of a check. */
function checkLines(id: string): string[] | null {
  const check = checkNamed(id);
  if (check === undefined) return null;
  const crash = check.kind === 'invariant' && check.crashes ? ['--crash', 'all'] : [];
  const profile = 'profile' in check && check.profile === 'proposal' ? ['--profile', 'proposal'] : [];
  return briefCheck(id, check.clause, shellWords(['cutcheck', 'run', ...profile, '--run', id, ...crash]));
}

export function register(program: Command): void {
  program.command('explain').argument('<name...>', 'a milestone such as 6E-2, a clause such as base/raft-aad, '
    + 'a term of the glossary such as wrap switch, '
    + 'a name of the design such as wrapOnPropose, a case or property of the profile safety, '
    + 'or a check, finding, invariant, reason, rule, mutant, short model or TLA+ property')
    .option('--all', 'also print the whole clause, and the long lists: code, TLA+ models, reasons, checks and mutants')
    .option('--json', 'print all of it as JSON')
    .description('explain a milestone, a term, or a name that a run printed; for a clause: the rule, its reason, its code, and the command that tests it')
    .action((words: string[], { json = false, all = false }: { json?: boolean; all?: boolean }) => {
      const id = words.join(' ');
      const milestone = milestoneNamed(id);
      if (milestone !== undefined) {
        const summary = milestoneSummary(milestone);
        return json ? printJson(summary) : printLines(all ? milestoneLines(summary) : briefMilestone(summary));
      }
      const other = withTerm(meaningOf(id), termLines(id));
      if (other !== null) return json ? printJson({ id, text: other.join('\n') }) : printLines(all ? other : abridged(other));
      const ofSafety = explainedCase(id);
      if (ofSafety !== null) return json ? printJson(ofSafety.json) : printLines(ofSafety.lines);
      const ofCheck = all || json ? null : checkLines(id);
      if (ofCheck !== null) return printLines(ofCheck);
      if (isInSuite(id)) return json ? show(id, json) : showWithClause(id);
      const found = explained(id);
      if (json) printJson(found);
      else printLines(all ? page(found) : briefClause(found.id, found.symbols, testCommand(found)));
    });
}

/** A term may also be the name of a model, a design or a reason. Null if the name is neither. */
function withTerm(meaning: readonly string[] | null, term: readonly string[]): readonly string[] | null {
  if (term.length === 0) return meaning;
  return meaning === null ? term : [...meaning, '', ...term];
}

function testCommand(found: Explained): string | null {
  if (found.cases !== undefined) return 'cutcheck run --profile safety';
  return found.checks.length === 0 ? null : commandOf(found);
}

function page(found: Explained): string[] {
  const list = (title: string, lines: readonly string[], none: string): string[] =>
    ['', lines.length === 0 ? `${title}: ${none}` : title, ...lines.map((line) => `  ${line}`)];
  const head = [
    `${found.id} · ${found.keyword} · ${found.level ?? 'no level'} · ${found.source}`,
    pagePath(`spec/${found.page}`), ...found.links, ...sectionLines(found.id),
  ];
  const { cases, findings = [] } = found;
  if (cases !== undefined) return [...head, ...propertyLines({ cases, findings })];
  return [
    ...head,
    ...(found.choices.length === 0 ? [] : ['', `An implementation declares its choice: ${found.choices.join(' or ')}.`]),
    ...(found.free.length === 0 ? [] : ['', `An implementation may differ here without saying so: ${found.free.join(', ')}.`]),
    ...(found.aliases.length === 0 ? [] : ['', `Earlier ids: ${found.aliases.join(', ')}`]),
    ...list(`Implemented in ${packageRoot()}`, found.symbols.map(({ name, file, line }) => `${name} (${file}:${line})`), 'no source here'),
    ...list('In the example, which is the design as published, and unsafe', found.example.map(({ symbol, file }) => `${symbol} (${file})`), 'no code of its own'),
    ...list('Models', [...found.shortModels.map(withCommand), ...found.models].flatMap(modelLines), 'none covers it'),
    ...list('Reasons', found.reasons.map(({ reason, what }) => `${reason}: ${what}`), 'none'),
    ...list('Checks', found.checks.map((check) => `${check.id} (${casesOf(check)})`), 'none yet'),
    ...found.checks.length === 0 ? [] : ['', `To run exactly these: ${commandOf(found)}`],
    ...(found.notJudged.length === 0 ? [] : list('Vectors not judged yet', found.notJudged, '')),
    ...list('Mutants that its checks catch', found.mutants, 'none recorded'),
  ];
}

const withCommand = (short: ShortClauseModel): Omit<ClauseModel, 'model'> =>
  ({ ...short, commands: [{ command: `cutcheck model ${short.model}`, fails: false }] });

const modelLines = ({ module, definitions, properties, commands }: Omit<ClauseModel, 'model'>): string[] => [
  pagePath(module),
  ...definitions.length === 0 ? [] : [`  modelled by ${definitions.join(', ')}`],
  ...properties.length === 0 ? [] : [`  checked by ${properties.join(', ')}`],
  ...commands.map(({ command, fails }) => `  ${fails ? 'fails without the clause' : 'to check it'}: ${command}`),
  ...commands.length === 0 ? ['  no property of this model is known to fail without the clause'] : [],
];

/** Add `--` and the command of an adapter to test that. */
const commandOf = ({ id, checks }: Explained): string => shellWords(['cutcheck', 'run', '--run', `${OF_CLAUSE}${id}`, ...checks.some(({ crashes }) => crashes) ? ['--crash', 'all'] : []]);

const casesOf = ({ kind, cases, crashes }: Explained['checks'][number]): string => {
  if (kind === 'scenario') return kind;
  return crashes === true ? `crash runs of ${counted(cases, 'scenario')}, with --crash only` : counted(cases, kind === 'vectors' ? 'case' : 'scenario');
};

const counted = (count: number, thing: string): string => `${count} ${thing}${count === 1 ? '' : 's'}`;
