/** What `explain` says of the design's own names, and of the rules, properties and designs that `model` prints. */
import { clauses } from '../../spec/clauses.js';
import { shellWords } from '../../spec/common/text.js';
import { designName, designNames, scenariosOfTest } from '../../spec/design-names.js';
import { addressOf, isSection } from '../../spec/design-sections.js';
import { MILESTONES, milestones } from '../../spec/milestones.js';
import { COMPOSITIONS, modelSwitch, rules, type RuleId } from '../../spec/rules.js';
import { MODEL_NAMES, TLA_NAMES } from '../models/models.js';
import { propertiesOf, propertyNamed, sentenceOf } from '../models/properties.js';
import { evidenceOf, failingCommand, suiteEvidence } from '../models/rule-evidence.js';
import { SHORT_CONFIGURATIONS, SHORT_MODELS, shortConfigurationNamed } from '../models/short-models.js';
import { pagePath } from '../shared/manual.js';
import { loadSuite } from '../suite/scenarios/library.js';
import { symbolsOf } from './source-symbols.js';

const RULE_IDS = Object.keys(rules) as RuleId[];

/** Null if the name is none of them. */
export const designMeaningOf = (name: string): string[] | null =>
  ruleLines(name) ?? propertyLines(name) ?? variantLines(name) ?? nameLines(name) ?? sectionLines(name)
  ?? shortModelLines(name) ?? shortPropertyLines(name);

/** The names to suggest for a misspelt one. */
export const designMeanings = (): string[] => [
  ...RULE_IDS, ...Object.keys(TLA_NAMES).filter((id) => !/^I\d/.test(id)), ...designNames.map(({ name }) => name),
  ...SHORT_MODELS.flatMap(({ name, properties }) => [name, ...Object.keys(properties)]),
];

export function ruleLines(name: string): string[] | null {
  const id = RULE_IDS.find((one) => one === name.toLowerCase() || modelSwitch(one) === name);
  if (id === undefined) return null;
  const { wrong, clause, holes } = rules[id];
  const evidence = evidenceOf(id);
  const inModel = evidence === null ? [] : [
    `It protects ${evidence.property}: ${sentenceOf(evidence.property)}.`,
    `Its switch in the models is ${modelSwitch(id)}. This prints a counterexample:`,
    `  ${failingCommand(id) ?? ''}`, '',
  ];
  return [
    `rule ${id}`, '', `Without it, a node ${wrong}.`, '', ...inModel, ...suiteEvidence(id), '',
    ...holes.length === 0 ? [] : [`Findings: ${holes.join(', ')}`], `cutcheck explain ${clause}`,
  ];
}

function propertyLines(name: string): string[] | null {
  const id = propertyNamed(name);
  if (id === undefined) return null;
  const commands = MODEL_NAMES.filter((model) => propertiesOf(model).includes(id))
    .map((model) => `  cutcheck model ${model} --property ${id}`);
  const ofShort = SHORT_MODELS.filter(({ properties }) => Object.hasOwn(properties, TLA_NAMES[id]))
    .map((model) => `  cutcheck model ${model.name} --property ${TLA_NAMES[id]}`);
  return [`property ${id} (${TLA_NAMES[id]} in the models)`, '', sentenceOf(id), '', 'To check it:', ...commands, ...ofShort];
}

function shortModelLines(given: string): string[] | null {
  const model = shortConfigurationNamed(given)?.model;
  if (model === undefined) return null;
  return [
    `model ${model.name}: ${model.subject}`, pagePath(model.module), '',
    `Properties: ${Object.keys(model.properties).join(', ')}`,
    'To read what one requires: cutcheck explain PROPERTY', '',
    `${model.proved ? 'Safe is proved without bounds' : 'TLC checks them within bounds'}, under these assumptions:`,
    ...model.assumptions.map((one) => `  ${one}`), '',
    ...SHORT_CONFIGURATIONS.filter((one) => one.model === model)
      .map(({ name, says }) => `${name === model.name ? 'To check it' : `If ${says}`}: cutcheck model ${name}`),
  ];
}

/** Several short models may have a property of one name, such as `Safe`. */
function shortPropertyLines(given: string): string[] | null {
  const lines = SHORT_MODELS.flatMap((model) => Object.entries(model.properties)
    .filter(([property]) => property.toLowerCase() === given.toLowerCase())
    .flatMap(([property, sentence]) => [
      '', `property ${property} of ${pagePath(model.module)}`, '', sentence, '',
      `To check it: cutcheck model ${model.name} --property ${property}`,
      ...SHORT_CONFIGURATIONS.filter((one) => one.model === model && one.breaks === property)
        .map(({ name, says }) => `It fails if ${says}: cutcheck model ${name}`),
      `The assumptions of the model: cutcheck explain ${model.name}`,
    ]));
  return lines.length === 0 ? null : lines.slice(1);
}

function variantLines(name: string): string[] | null {
  const about = Object.entries(COMPOSITIONS).find(([id]) => id === name)?.[1];
  return about === undefined ? null : [`design ${name}`, '', about, '', `cutcheck model cutover --design ${name}`];
}

function nameLines(given: string): string[] | null {
  const found = designName(given);
  if (found === undefined) return null;
  const { name, kind, meaning, clause, symbol, reasons = [] } = found;
  const head = [`${name}, in the design (${kind})`, '', meaning, ''];
  if (clause === undefined) {
    const patterns = scenariosOfTest(name, loadSuite().scenarios).flatMap((id) => ['--run', `${id}/*`]);
    return [...head, `To run its scenarios: ${shellWords(['cutcheck', 'run', ...patterns])}`];
  }
  const places = symbolsOf(clause).filter((one) => one.name === symbol);
  return [
    ...head, ...places.map(({ file, line }) => `Here: ${symbol} (${pagePath(file)}:${line})`),
    ...reasons.map((reason) => `Here: the reason ${reason}`),
    `Spec: ${pagePath(`spec/${clauses[clause].page}`)}`, `cutcheck explain ${clause}`,
  ];
}

/** A section of the design document, such as `§2.2`. It may belong to several milestones. */
function sectionLines(name: string): string[] | null {
  const asked = name.replace(/^§\s*/, '');
  if (!isSection(asked)) return null;
  const lines = MILESTONES.flatMap((milestone) => milestones[milestone].sections
    .filter(({ number }) => number === asked)
    .flatMap(({ number, subject, clauses: own }) =>
      [`§${number} of the design document, milestone ${milestone}: ${subject}`, ...own.map((id) => `  ${id}`)]));
  return [...lines, addressOf(asked)];
}
