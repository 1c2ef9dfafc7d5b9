/**
 * The page "Clauses": how many operations, checks and mutants every clause has, and for every milestone what the proposal wants it to be tested for.
 */
import type { Suite } from '../../../conformance/suite/scenarios/library.js';
import type { Clause } from '../../../spec/registry.js';
import { verification, type VerificationItem } from '../../../spec/verification.js';
import { withoutLinks } from './markdown.js';
import type { Trace } from '../code/traceability.js';

const chapters = ['6E-1', '6E-2', '6E-3', 'repair', 'base'] as const;
type Chapter = (typeof chapters)[number];

const facts = ({ keyword, level }: Clause): string => `${keyword}, ${level ?? 'no level'}`;
const count = (all: readonly unknown[]): string => all.length === 0 ? '–' : String(all.length);

/** One line of the table. The clause itself names what is counted here. */
const row = ({ clause, operations, checks, mutants }: Trace): string =>
  `| \`${clause.id}\` | ${withoutLinks(clause.text).replaceAll('|', '\\|')} | ${facts(clause)} | ${count(operations)} | ${count(checks)} | ${count(mutants)} |`;

/** What no check exercises, level by level, and why. */
function notExercised(traces: readonly Trace[]): string[] {
  const without = traces.filter(({ checks }) => checks.length === 0);
  const named = (which: (trace: Trace) => boolean): string => without.filter(which).map(({ clause: { id } }) => `\`${id}\``).join(', ') || 'none';
  return [
    '## What no check exercises', '',
    `- No check can, since the clause is not observable: ${named(({ clause }) => clause.level === null)}.`,
    `- Implemented, and not exercised: ${named(({ clause }) => clause.level !== null)}.`, '',
  ];
}

/** What the proposal wants a milestone to be tested for, and what answers it; nothing for the chapters that are no milestones. */
function verified(chapter: Chapter, { scenarios, scenarioChecks }: Suite): string[] {
  if (!(chapter in verification)) return [];
  const items = Object.entries(verification[chapter as keyof typeof verification]) as [VerificationItem, string][];
  const answering = (item: VerificationItem): string[] => scenarios.filter(({ scenario }) => scenario.verification.includes(item)).map(({ scenario: { id } }) => id);
  const checksIn = (item: VerificationItem): string => scenarioChecks.filter(({ scenario }) => answering(item).includes(scenario)).map(({ id }) => `\`${id}\``).join(', ');
  return ['The design document requires these tests:', '', ...items.map(([item, says]) => `- ${says} \`${item}\`<details><summary>Checks</summary>${checksIn(item) || 'none'}</details>`), ''];
}

/** The table of all clauses, chapter by chapter, and for a milestone what the proposal wants it to be tested for. */
export function clausesPage(traces: readonly Trace[], suite: Suite): string {
  const of = (chapter: Chapter): Trace[] => traces.filter(({ clause }) => clause.id.startsWith(`${chapter}/`));
  return [
    '# Clauses', '',
    'Every clause, with the number of operations that implement it, of checks that test it, and of mutants that violate it. The clause itself names them.', '',
    ...notExercised(traces),
    ...chapters.flatMap((chapter) => [
      `## Chapter ${chapter}`, '', ...verified(chapter, suite), '| clause | what it demands | keyword, level | code | checks | mutants |', '|---|---|---|---|---|---|', ...of(chapter).map(row), '',
    ]),
  ].join('\n');
}
