/**
 * One configuration: a model, a design with or without some of its rules, bounds, and what is asked. It becomes the text of a `.cfg` file.
 */
import { join } from 'node:path';
import { modelSwitch } from '../../spec/rules.js';
import { designs, MODELLED, RULE_GROUPS, type ModelledRule } from '../../spec/rule-switches.js';
import type { Composition } from '../../spec/rules.js';
import { tlaText } from './tlc/values.js';
import {
  boundConstants, INVARIANTS, isInvariant, isLiveness, LIVENESS, models, MODULES, TLA_NAMES,
  type Bounds, type InvariantId, type LivenessId, type ModelName, type PropertyId,
} from './models.js';

export interface Configuration {
  /** Permanent: the record knows it by this name. */
  readonly name: string;
  readonly model: ModelName;
  readonly design: Composition;
  readonly dropped: readonly ModelledRule[];
  readonly bounds: Partial<Bounds>;
  /**
   * What is asked of every state, in this order; what must come true again and again; what the whole behaviour comes to, in a module that extends the model; or a
   * situation, by the statement that it never comes up.
   */
  readonly asks: { readonly invariants: readonly InvariantId[] } | { readonly liveness: LivenessId } | { readonly refines: string; readonly module: string } | { readonly reaches: string; readonly inStep?: boolean; readonly fair?: boolean };
  /** A liveness property that is checked in the same run as the invariants of `asks`. */
  readonly withLiveness?: LivenessId;
  /** Further properties of any kind that are checked in the same run. */
  readonly alsoChecks?: readonly PropertyId[];
  /** Another formula than `Spec` for the behaviours. */
  readonly specification?: string;
  /** Other values of constants. */
  readonly constants?: Readonly<Record<string, boolean | number | string>>;
  /** Definitions of the module, each with the one that replaces it. */
  readonly overrides?: Readonly<Record<string, string>>;
  /** A module of the user that extends the module of the model. */
  readonly module?: string;
  /** For the state graph: every state by itself, and nothing behind one in which something was lost. */
  readonly graph?: boolean;
}

/** The module that TLC is given. */
export function moduleOf({ model, asks, module }: Configuration): string {
  const { module: own, fair = own } = models[model];
  return module ?? ('refines' in asks ? join(MODULES, asks.module) : 'liveness' in asks ? fair : own);
}

/** A value as TLA+ writes it; members of an array in a `.cfg` are a set. */
const valueOf = (value: boolean | number | string | readonly string[]): string =>
  typeof value === 'object' ? `{${value.map((one) => `"${one}"`).join(', ')}}` : tlaText(value);

/** The switches of a design without some of its rules, and its readings, each in a line of a `.cfg`. */
export function switchLines(design: Composition, dropped: readonly ModelledRule[]): string[] {
  const { on, readings } = designs[design];
  const switches = MODELLED.map((rule): [string, boolean] => [modelSwitch(rule), on.includes(rule) && !dropped.includes(rule)]);
  return [...switches, ...Object.entries(readings) as [string, string | boolean | readonly string[]][]].map(([constant, value]) => `  ${constant} = ${valueOf(value)}`);
}

/** The lines of a `.cfg`, apart from the switches. */
function partsOf(configuration: Configuration): { specification: string; bounds: string[]; checks: string[] } {
  const { model: name, bounds, asks, withLiveness, constants = {}, graph = false } = configuration;
  const { specification = 'Spec', alsoChecks = [], overrides = {} } = configuration;
  const model = models[name];
  const bound = boundConstants(model, bounds).map(([constant, value]): [string, typeof value] => [constant, constants[constant] ?? value]);
  const lines = bound.flatMap(([constant, value]) => {
    if (typeof value !== 'object' || !('nodes' in value)) return [`  ${constant} = ${valueOf(value)}`];
    const nodes = Array.from({ length: value.nodes }, (_, at) => `n${at + 1}`);
    return [...nodes.map((node) => `  ${node} = ${node}`), `  ${constant} = {${nodes.join(', ')}}`];
  });
  lines.push(...Object.entries(overrides).map(([definition, other]) => `  ${definition} <- ${other}`));
  const lively = 'liveness' in asks || withLiveness !== undefined || alsoChecks.some(isLiveness)
    || ('reaches' in asks && asks.fair === true);
  const checks = [
    // TLC's answers about what comes true are wrong under symmetry.
    ...model.symmetric && !lively && !graph ? ['SYMMETRY Exchangeable'] : [],
    ...graph ? ['ACTION_CONSTRAINT Sound']
      : 'invariants' in asks ? asks.invariants.map((id) => `INVARIANT ${INVARIANTS[id]}`)
        : 'refines' in asks ? [`PROPERTY ${asks.refines}`] : 'reaches' in asks ? [`${asks.inStep === true ? 'PROPERTY' : 'INVARIANT'} ${asks.reaches}`] : [`PROPERTY ${LIVENESS[asks.liveness]}`],
    ...alsoChecks.map((id) => `${isInvariant(id) ? 'INVARIANT' : 'PROPERTY'} ${TLA_NAMES[id]}`),
    ...withLiveness === undefined ? [] : [`PROPERTY ${LIVENESS[withLiveness]}`],
  ];
  return { specification: `SPECIFICATION ${lively ? 'FairSpec' : specification}`, bounds: lines, checks };
}

/** The `.cfg` that TLC is given. The record hashes this text, so any change to it outdates every row. */
export function configurationText(configuration: Configuration): string {
  const { specification, bounds, checks } = partsOf(configuration);
  const switches = switchLines(configuration.design, configuration.dropped);
  return [specification, 'CHECK_DEADLOCK FALSE', 'CONSTANTS', ...switches, ...bounds, ...checks, ''].join('\n');
}

/** The same configuration for a reader: bounds and properties first, then the rules by subject. */
export function readableConfigurationText(configuration: Configuration): string {
  const { specification, bounds, checks } = partsOf(configuration);
  const { design, dropped } = configuration;
  const switches = switchLines(design, dropped);
  const groups = Object.entries(RULE_GROUPS).flatMap(([subject, ids]) => [
    `  \\* Rules for ${subject}`, ...ids.flatMap((id) => switches[MODELLED.indexOf(id)] ?? []), '',
  ]);
  return [
    specification, 'CHECK_DEADLOCK FALSE', '',
    '\\* Bounds', 'CONSTANTS', ...bounds, '',
    '\\* Properties', ...checks, '',
    `\\* The design "${design}". FALSE drops a rule; "cutcheck explain StrictGreater" explains one.`,
    'CONSTANTS', ...groups,
    '  \\* Choices in which the designs differ: see Rules.tla', ...switches.slice(MODELLED.length), '',
  ].join('\n');
}
