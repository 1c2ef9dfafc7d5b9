/**
 * `docs/design-map.md`, and its longer page in the book. spec/design-sections.ts has the requirements of each section;
 * everything else follows from the clause ids.
 */
import type { Suite } from '../../../conformance/suite/scenarios/library.js';
import { clauses, type ClauseId } from '../../../spec/clauses.js';
import { DIFFERENCES } from '../../../spec/design-differences.js';
import { scenariosOfTest } from '../../../spec/design-names.js';
import {
  addressOf, DESIGN_DOCUMENT, designSections, PARENT_REPAIRS, SECTION_NUMBERS, type Requirement, type SectionNumber,
} from '../../../spec/design-sections.js';
import { clausesOf, MILESTONES, milestones, repairsOf, type Milestone } from '../../../spec/milestones.js';
import { citedSections, mainSourceOf, originOf, type Origin } from '../../../spec/sources.js';
import { verification } from '../../../spec/verification.js';
import { clauseTags } from '../code/traceability.js';
import { cellsOfBook, cellsOfManual, slugLink, type Cells } from './design-cells.js';
import { argumentsSection, link, namesSection, scenarioLink, wrapped } from './design-guide.js';
import { slugOf } from './markdown.js';

const HEAD = `<!-- Made by \`npm run generate\` from spec/design-*.ts and the clauses; change it there. -->
# From the design to the project

This page follows the [Stage 6E design document](${DESIGN_DOCUMENT})
section by section. N is the cutover index. *Repairs* are rules that cutcheck adds, because the section is
[unsafe without them](../spec/findings/README.md). §0, §1 and §8 require nothing. Below the sections are
[what the document does not contain](#not-in-the-document), and [where we differ](#differences-from-the-document).
`;

const ONLY_IN_BOOK = `\`cutcheck book design-map\` adds checks, TLA+ properties, the design's names, and a command that tests each of its arguments.
`;

/** The page of the manual, in Markdown. */
export const designMap = (root: string): string =>
  [HEAD, ONLY_IN_BOOK, ...mapLines(cellsOfManual(root, clauseTags(root)), null)].join('\n');

/** The page of the book, in Markdown. */
export function wholeDesignMap(root: string, suite: Suite): string {
  const tags = clauseTags(root);
  return [
    HEAD, 'After those come the design\'s [arguments](#the-arguments-of-the-design) and [names](#the-names-of-the-design).\n',
    ...mapLines(cellsOfBook(root, tags, suite), suite), ...argumentsSection(tags), ...namesSection(tags, suite),
  ].join('\n');
}

/** @param suite null leaves out the scenarios of the design's tests */
const mapLines = (cells: Cells, suite: Suite | null): string[] => [
  ...MILESTONES.flatMap(milestoneLines),
  ...SECTION_NUMBERS.flatMap((number) => sectionLines(number, cells, suite)),
  ...apartLines(cells),
  '## Differences from the document', '', ...DIFFERENCES.flatMap((text, at) => wrapped(`${at + 1}. ${text}`)), '',
];

const headingOf = (number: SectionNumber): string => `§${number} ${designSections[number].title}`;
export const anchorOfSection = (number: SectionNumber): string => slugOf(headingOf(number));

function milestoneLines(milestone: Milestone): string[] {
  const { title, sections } = milestones[milestone];
  const links = SECTION_NUMBERS.filter((number) => sections.some((one) => one.number === number))
    .map((number) => `[§${number}](#${anchorOfSection(number)})`);
  const review = link('review', `spec/${milestone}/review.md`);
  return [`## Milestone ${milestone}`, '', ...wrapped(`${title}: ${links.join(', ')}, §6.4 (${review}).`), ''];
}

function sectionLines(number: SectionNumber, cells: Cells, suite: Suite | null): string[] {
  const { requirements, tested } = designSections[number];
  const head = [`## ${headingOf(number)}`, ''];
  const original = `[Original](${addressOf(number)}).`;
  if (tested !== undefined) return [...head, original, ...testLines(number, tested, suite), ''];
  const repairs = repairsOf(number);
  const rows: readonly Requirement[] = repairs.length === 0 ? requirements : [...requirements, ['*Repairs*', ...repairs]];
  return [...head, original, '', ...table('requirement', rows, cells)];
}

/** The tests that the design document lists for a milestone, each with the scenarios that answer it. */
function testLines(number: SectionNumber, tested: readonly ClauseId[], suite: Suite | null): string[] {
  const names = MILESTONES.filter((id) => milestones[id].sections.some((one) => one.number === number))
    .flatMap((id) => Object.keys(verification[id]));
  const summary = wrapped(`${names.length} tests, of ${tested.map(slugLink).join(', ')}.`);
  if (suite === null) return summary;
  const scenarios = (name: string): string => scenariosOfTest(name, suite.scenarios).map(scenarioLink).join(', ');
  return [...summary, '', ...names.map((name) => `- \`${name}\`: ${scenarios(name)}`)];
}

const OTHER_ORIGINS: readonly Origin[] = ['parent design', 'later revision', 'elastickv', 'ours'];

/** The clauses of the milestones that cite no section, by their main source. */
function apartLines(cells: Cells): string[] {
  const apart = MILESTONES.flatMap(clausesOf).filter((id) => citedSections(id).length === 0);
  const sources = new Set(OTHER_ORIGINS.flatMap((one) => apart.filter((id) => originOf(id) === one).map(sourceText).sort()));
  const rows = [
    ...[...sources].map((source): Requirement => [source, ...apart.filter((id) => sourceText(id) === source)]),
    ...PARENT_REPAIRS.map(({ text, href, repairs }): Requirement => [`*Repairs* of [${text}](${href})`, ...repairs]),
  ];
  return [
    '## Not in the document', '',
    'These clauses have [other sources](../spec/README.md#sources).', '',
    ...table('main source', rows, cells),
  ];
}

/** The parent design is named with its stage, or with its section if the clause gives no stage. */
function sourceText(id: ClauseId): string {
  const origin = originOf(id);
  if (origin === 'elastickv') return "elastickv's code";
  if (origin !== 'parent design') return origin;
  const last = mainSourceOf(id).at(-1)?.text ?? '';
  return `parent design, [${last.replace('parent design ', '')}](${clauses[id].links[0] ?? ''})`;
}

function table(first: string, rows: readonly Requirement[], { heads, of }: Cells): string[] {
  const row = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [
    row([first, ...heads]), `|${'---|'.repeat(heads.length + 1)}`,
    ...rows.map(([says, ...ids]) => row([says, ...of(ids)])), '',
  ];
}
