/** What `cutcheck explain` prints without `--all`: one screen. */
import { readFileSync } from 'node:fs';
import { clauses, type ClauseId } from '../../spec/clauses.js';
import { mainModuleOf } from '../../spec/common/reference-files.js';
import { count } from '../../spec/common/text.js';
import { designArguments } from '../../spec/design-arguments.js';
import { rules } from '../../spec/rules.js';
import { pagePath } from '../shared/manual.js';
import { INVARIANTS } from '../suite/scenarios/schema.js';
import { exampleSymbolsOf } from './example-code.js';
import { knownFaults } from './known-faults.js';
import { meaningOf, paragraph, plain } from './lookup.js';
import type { MilestoneSummary } from './milestone.js';
import { symbolsOf, type SourceSymbol } from './source-symbols.js';

const MOST_SYMBOLS = 3;
const MOST_LIST_LINES = 12;

/** The paragraphs of a clause's section in Markdown, from its rule on. */
export function sectionOf(id: ClauseId): string[] {
  const page = readFileSync(pagePath(`spec/${clauses[id].page}`), 'utf8').replaceAll('\r\n', '\n');
  const section = page.split(/^#{2,3} /m).find((part) => part.startsWith(`\`${id}\``)) ?? '';
  // The heading and the metadata come first, and a page ends with the addresses of its links.
  return section.trim().split('\n\n').slice(2).filter((text) => !/^\[.*\]: /.test(text));
}

/** The paragraph after the rule, if it stands alone: it is no list or table, and introduces none. */
function commentaryOf(id: ClauseId): string | undefined {
  const [, next] = sectionOf(id);
  return next === undefined || /^(\d+\. |- |\||```|#)|:$/.test(next) ? undefined : next;
}

/** The design's own argument, or else what the spec says, or else a mistake that the clause rules out. */
function reasonOf(id: ClauseId): string | undefined {
  const stated = designArguments.find(({ clause }) => clause === id)?.reason ?? commentaryOf(id);
  // Many different mistakes break an invariant, so a single one would mislead.
  if (id.startsWith('repair/') && Object.values(INVARIANTS).some(({ clause }) => clause === id)) {
    const findings = clauses[id].source.match(/\b[HN]\d+[a-z]?\b/g) ?? [];
    const known = findings.map((finding) => `${meaningOf(finding)?.[0] ?? finding}.`).join(' ');
    const advice = 'This is an invariant, so the mistake may lie in an earlier step.';
    return `${plain(stated ?? '')} ${advice}${known && ` Known causes are ${known}`}`.trim();
  }
  if (stated !== undefined) return plain(stated);
  const mistake = [...Object.values(rules), ...knownFaults()].find(({ clause }) => clause === id);
  return mistake && `It rules out an implementation that ${plain(mistake.wrong)}.`;
}

function ruleLines(id: ClauseId, symbols: readonly SourceSymbol[], command: string | null): string[] {
  const { text, page } = clauses[id];
  const reason = reasonOf(id);
  // The main declaration, and then those in the module of the page. The others mostly use the rule.
  const own = mainModuleOf(`spec/${page}`);
  const shown = symbols.filter(({ file }, at) => at === 0 || file === own).slice(0, MOST_SYMBOLS);
  return [
    ...paragraph(text), '', ...reason === undefined ? [] : [...paragraph(reason), ''],
    `Spec:      ${pagePath(`spec/${page}`)}`,
    ...shown.map(({ name, file, line }) => `Reference: ${name} (${pagePath(file)}:${line})`),
    ...exampleSymbolsOf(id).slice(0, 1)
      .map(({ symbol, file }) => `Example:   ${symbol} (${pagePath(file)}), as published and unsafe`),
    command === null ? 'No check tests it.' : `Test it:   ${command} -- COMMAND`,
  ];
}

/** @param command runs the clause's checks; null if it has none */
export const briefClause = (id: ClauseId, symbols: readonly SourceSymbol[], command: string | null): string[] => [
  id, '', ...ruleLines(id, symbols, command),
  '', `--all has the whole clause, and ${id.startsWith('safety/') ? 'its cases and findings' : 'its code, models, checks and mutants'}.`,
];

export const briefCheck = (id: string, clause: ClauseId, command: string): string[] => [
  `check ${id}, which tests ${clause}`, '', ...ruleLines(clause, symbolsOf(clause), command),
  '', '--all shows what the check does, and its whole clause.',
];

export const briefMilestone = ({ id, title, sections, clauses: own }: MilestoneSummary): string[] => [
  `Milestone ${id}: ${title}`, '', 'Sections of the design document',
  ...sections.map(({ number, subject }) => `  §${number.padEnd(4)} ${subject}`), '',
  `Spec:      ${pagePath(`spec/${id}`)}`,
  `Reference: ${pagePath(`src/${id}`)}`,
  `Test it:   cutcheck run --milestone ${id} -- COMMAND`,
  '', `--all lists its ${count(own.length, 'clause')}, its modules and its models.`,
];

/** Cuts each long list of indented lines short. */
export function abridged(lines: readonly string[]): string[] {
  return lines.join('\n').replace(/(?:\n {2}.*)+/g, (list) => {
    const items = list.split('\n').slice(1);
    if (items.length <= MOST_LIST_LINES + 1) return list;
    const more = `  … and ${items.length - MOST_LIST_LINES} more, which --all lists`;
    return ['', ...items.slice(0, MOST_LIST_LINES), more].join('\n');
  }).split('\n');
}
