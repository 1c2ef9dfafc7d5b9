/**
 * Counterexamples that are kept in the repository (tla/traces), so that pages and scenarios are made from them without Java. `cutcheck model --record`
 * writes those that are expected.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { COMPOSITIONS, type Composition } from '../../spec/rules.js';
import { MODELLED } from '../../spec/rule-switches.js';
import { packageRoot } from '../../spec/common/package-root.js';
import type { TlcResult } from './tlc/result.js';
import { rowOf } from './check.js';
import type { Configuration } from './configuration.js';
import { INVARIANTS, type Invariant } from '../suite/scenarios/schema.js';
import { modelState } from './states.js';

export const keptTrace = z.strictObject({
  configuration: z.string(),
  model: z.enum(['dispatch', 'cutover']),
  design: z.enum(Object.keys(COMPOSITIONS) as [Composition, ...Composition[]]),
  dropped: z.array(z.enum(MODELLED)),
  breaks: z.enum(Object.keys(INVARIANTS) as [Invariant, ...Invariant[]]),
  states: z.array(z.strictObject({ action: z.string().nullable(), variables: modelState })).min(2),
});
/** A counterexample, and the question that it answers. */
export type KeptTrace = z.infer<typeof keptTrace>;

/** Where they lie, from the root of the repository. */
export const TRACES = 'tla/traces';
export const traceFile = (configuration: string): string => `${TRACES}/${configuration.replace('/', '-')}.json`;

/** What is kept of a run; null where it has no counterexample, or none of a model that has scenarios. */
export function toKeep(configuration: Configuration, result: TlcResult): KeptTrace | null {
  const { name, model, design, dropped, asks } = configuration;
  const row = rowOf(configuration, result);
  if ((model !== 'dispatch' && model !== 'cutover') || !('invariants' in asks) || typeof row === 'string' || row.comes_to === 'holds' || result.trace === null) return null;
  // A scenario can show only an invariant that the suite watches.
  if (!Object.hasOwn(INVARIANTS, row.breaks)) return null;
  return keptTrace.parse({
    configuration: name, model, design, dropped, breaks: row.breaks, states: result.trace.states.map(({ action, variables }) => ({ action, variables: modelState.parse(variables) })),
  });
}

/** The text of its file, a state a line. */
export const traceText = ({ states, ...question }: KeptTrace): string =>
  `{${JSON.stringify(question).slice(1, -1)},"states":[\n${states.map((state) => JSON.stringify(state)).join(',\n')}\n]}\n`;

/** All that are kept, in the order of their files. @throws SyntaxError or ZodError where one is none */
export const keptTraces = (root = packageRoot()): KeptTrace[] => readdirSync(join(root, TRACES)).filter((name) => name.endsWith('.json')).sort()
  .map((name) => keptTrace.parse(JSON.parse(readFileSync(join(root, TRACES, name), 'utf8'))));
