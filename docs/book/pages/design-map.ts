/** `docs/design-map.md`, and its longer page in the book. spec/milestones.ts maps sections to clauses; everything else follows from the clause ids. */
import { basename } from 'node:path';
import { modelsOf, modelsOfAll } from '../../../conformance/models/clause-models.js';
import { models, type Model, type ModelName } from '../../../conformance/models/models.js';
import { SHORT_MODELS, shortModelsOf } from '../../../conformance/models/short-models.js';
import type { Suite } from '../../../conformance/suite/scenarios/library.js';
import { mainModuleOf } from '../../../spec/common/reference-files.js';
import { clauses, type ClauseId } from '../../../spec/clauses.js';
import { count } from '../../../spec/common/text.js';
import { scenariosOfTest } from '../../../spec/design-names.js';
import { clausesOf, DESIGN_DOCUMENT, MILESTONES, milestones, type Milestone, type Section } from '../../../spec/milestones.js';
import { verification } from '../../../spec/verification.js';
import { definitionOf } from '../code/tla-definitions.js';
import { clauseTags, type ClauseTag } from '../code/traceability.js';
import { argumentsSection, clauseLink, link, namesSection, scenarioLink } from './design-guide.js';

const HEAD = `<!-- Made by \`npm run generate\` from spec/milestones.ts and spec/design-*.ts; change it there. -->
# From the design to the project

This page is for readers of the [Stage 6E design document](${DESIGN_DOCUMENT}).
It follows the design's [arguments](#the-arguments-of-the-design) and [sections](#the-sections-of-the-design)
into the spec, the code and the models. The document has [a later revision](../spec/README.md#sources).
`;

const ONLY_IN_BOOK = `\`cutcheck book design-map\` adds the clauses and checks of each section, and the names of the design.
\`cutcheck explain wrapOnPropose\` finds such a name in a terminal.
`;

const SECTIONS = `## The sections of the design

Each row is a section of the design document, with the spec that restates it, the modules that implement it,
and the TLA+ properties that depend on it.
*Repairs* are rules that cutcheck adds, because the section is [unsafe without them](../spec/findings/README.md).
Three sections need no code, and have no row: §0 (why), §1 (out of scope) and §8 (what follows).
\`cutcheck explain 6E-2\` prints a milestone in a terminal, with the command that runs its checks.
`;

const unique = <T>(all: readonly T[]): T[] => [...new Set(all)];
const fold = (title: string, items: readonly string[], between = ', '): string =>
  items.length === 0 ? '' : `<details><summary>${title}</summary>${items.join(between)}</details>`;
const repairsLine = (links: readonly string[]): string => links.length === 0 ? '' : `<br>*Repairs:* ${links.join(', ')}`;
const clausesIn = ({ clauses: own, repairs = [] }: Section): ClauseId[] => [...own, ...repairs];

function specCell(section: Section): string {
  const pages = (ids: readonly ClauseId[]): string[] =>
    unique(ids.map((id) => clauses[id].page)).map((page) => link(basename(page, '.md'), `spec/${page}`));
  const all = clausesIn(section);
  return pages(section.clauses).join(', ') + repairsLine(pages(section.repairs ?? []))
    + fold(count(all.length, 'clause'), all.map((id) => clauseLink(id)));
}

/** The modules in the folder of a clause's chapter come first. Those that only use it are folded. */
function modulesCell(section: Section, tags: readonly ClauseTag[]): string {
  const files = (id: ClauseId): string[] =>
    tags.filter((tag) => tag.file.startsWith('src/') && tag.clauses.includes(id)).map(({ file }) => file);
  const isHome = (id: ClauseId, file: string): boolean =>
    file.split('/')[1] === id.split('/')[0] || file === mainModuleOf(`spec/${clauses[id].page}`);
  const home = (ids: readonly ClauseId[]): string[] =>
    unique(ids.flatMap((id) => files(id).filter((file) => isHome(id, file))));
  const [own, repairs] = [home(section.clauses), home(section.repairs ?? [])];
  const others = unique(clausesIn(section).flatMap(files)).filter((file) => ![...own, ...repairs].includes(file)).sort();
  const short = (file: string): string => link(basename(file), file);
  return own.map(short).join(', ') + repairsLine(repairs.map(short))
    + fold(`${others.length} more`, others.map((file) => link(file.slice('src/'.length), file)));
}

function checksCell(section: Section, { checks, scenarioChecks, invariantChecks }: Suite): string {
  const ids = clausesIn(section);
  const of = <Check extends { readonly clause: ClauseId }>(all: readonly Check[]): Check[] =>
    all.filter(({ clause }) => ids.includes(clause));
  const scenarios = unique(of(scenarioChecks).map(({ scenario }) => scenario)).map(scenarioLink);
  const formats = unique(of(checks).map(({ format }) => format)).map((format) => `[${format}](../conformance/vectors/formats.md#${format})`);
  const invariants = of(invariantChecks).map(({ id, clause }) => clauseLink(clause, `\`${id}\``));
  return fold(`${count(of(scenarioChecks).length, 'check')} in ${count(scenarios.length, 'scenario')}`, scenarios)
    + fold(count(of(checks).length, 'vector check'), formats)
    + fold(count(invariants.length, 'invariant'), invariants);
}

/** The tests that the design document lists for a milestone, each with the scenarios that answer it. */
function testsCell(milestone: Milestone, { scenarios }: Suite): string {
  const tests = Object.keys(verification[milestone])
    .map((name) => `\`${name}\`: ${scenariosOfTest(name, scenarios).map(scenarioLink).join(', ')}`);
  return fold(`${count(tests.length, 'test')}, with their scenarios`, tests, '<br>');
}

const byNumber = (left: string, right: string): number => left.localeCompare(right, 'en', { numeric: true });

/** A model may have its liveness properties in a module of their own, which extends it. */
function propertyLinks(root: string, model: ModelName, names: readonly string[]): string[] {
  const { module, fair = module }: Model = models[model];
  return unique(names).sort(byNumber).map((name) => link(name, definitionOf(root, `tla/${basename(fair)}`, name).module));
}

function shortModelsText(section: Section): string {
  const all = clausesIn(section).flatMap(shortModelsOf);
  return unique(all.map(({ module }) => module)).map((module) => {
    const properties = unique(all.filter((one) => one.module === module).flatMap((one) => one.properties));
    return `**${link(basename(module), module)}**: ${properties.map((name) => link(name, module)).join(', ')}<br>`;
  }).join('');
}

function modelsCell(root: string, section: Section): string {
  const all = clausesIn(section).flatMap(modelsOf);
  const full = modelsOfAll(clausesIn(section)).map(({ model, module, properties }) => {
    const own = propertyLinks(root, model, all.filter((one) => one.model === model).flatMap((one) => one.properties));
    const name = `**${link(basename(module), module)}**`;
    return own.length > 0 ? `${name}: ${own.join(', ')}<br>`
      : name + fold(`its ${properties.length} properties`, propertyLinks(root, model, properties));
  });
  return [shortModelsText(section), ...full].join('').replace(/<br>$/, '') || 'not modelled';
}

const row = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
const withoutFolds = (cell: string): string => cell.replace(/<details>.*?<\/details>/g, '<br>').replace(/<br>$/, '');
const sectionCell = ({ number, subject }: Section): string => `**§${number}** ${subject}`;

const milestoneTable = (milestone: Milestone, head: readonly string[], cells: (section: Section) => string[]): string[] => [
  `## Milestone ${milestone}`, '',
  `${milestones[milestone].title}. ${link('The review', `spec/${milestone}/review.md`)} (§6.4) says what can go wrong.`, '',
  row(head), `|${'---|'.repeat(head.length)}`,
  ...milestones[milestone].sections.map((section) => row(cells(section))), '',
];

/** The page of the manual, in Markdown. */
export function designMap(root: string): string {
  const tags = clauseTags(root);
  const table = (milestone: Milestone): string[] =>
    milestoneTable(milestone, ['section', 'spec', 'modules', 'TLA+ models and properties'], (section) =>
      [sectionCell(section), specCell(section), modulesCell(section, tags), modelsCell(root, section)].map(withoutFolds));
  return [HEAD, ONLY_IN_BOOK, ...argumentsSection(tags), SECTIONS, ...MILESTONES.flatMap(table)].join('\n');
}

/** The page of the book, in Markdown. It also lists the clauses, checks, names and properties. */
export function wholeDesignMap(root: string, suite: Suite): string {
  const tags = clauseTags(root);
  const table = (milestone: Milestone): string[] =>
    milestoneTable(milestone, ['section', 'spec', 'modules', 'checks', 'TLA+ models and properties'], (section) => [
      sectionCell(section), specCell(section), modulesCell(section, tags),
      section.listsTests === true ? testsCell(milestone, suite) : checksCell(section, suite), modelsCell(root, section),
    ]);
  const covered = MILESTONES.flatMap((milestone) => [...clausesOf(milestone), ...milestones[milestone].sections.flatMap(clausesIn)]);
  return [
    HEAD, ...argumentsSection(tags), SECTIONS, ...MILESTONES.flatMap(table),
    ...namesSection(tags, suite), '## Models', '',
    'Start with the first two models, which are short. Their property `Safe` is proved without bounds,',
    `under ${link('assumptions that the design does not meet', 'tla/README.md#what-is-proved')}.`,
    'TLC checks the other models within bounds. `cutcheck explain PROPERTY` says what a property requires.', '',
    ...SHORT_MODELS.flatMap(({ name, module, subject, properties }) => [
      `- **${link(basename(module), module)}** (\`cutcheck model ${name}\`), ${subject}:`,
      `  ${Object.keys(properties).map((property) => link(property, module)).join(',\n  ')}`,
    ]),
    ...modelsOfAll(covered).flatMap(({ model, module, properties }) => [
      `- **${link(basename(module), module)}** (\`cutcheck model ${model}\`):`,
      `  ${propertyLinks(root, model, properties).join(',\n  ')}`,
    ]), '',
  ].join('\n');
}
