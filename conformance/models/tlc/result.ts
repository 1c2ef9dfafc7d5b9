/** What a run of TLC came to: the schema from which types and JSON Schema are made. */
import { z } from 'zod';
import { tlaValue } from './values.js';

const count = z.int().min(0);

export const verdict = z.enum(['holds', 'violated', 'deadlock', 'nothing-found', 'broken'])
  .describe('`holds`: TLC saw all states, and every property is true. `nothing-found`: the same for a part of the states (simulation, bounded depth, or a temporal property with symmetry or a constraint). `broken`: the run says nothing about the model.');
export type Verdict = z.infer<typeof verdict>;

export const violated = z.object({
  kind: z.enum(['invariant', 'action-property', 'temporal', 'assertion']),
  name: z.string().nullable().describe('The name of the property, or the message of the assertion. Null for temporal properties, which TLC does not name.'),
});
export type Violated = z.infer<typeof violated>;

export const traceState = z.object({
  action: z.string().nullable().describe('The action that led here. Null for an initial state, and in a search of bounded depth, which does not name it.'),
  variables: z.record(z.string(), tlaValue),
  text: z.string().describe('The state as TLC wrote it.'),
});
export type TraceState = z.infer<typeof traceState>;

export const trace = z.object({
  states: z.array(traceState),
  lasso: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('stuttering') }).describe('After the last state nothing changes any more.'),
    z.object({ kind: z.literal('back'), to: z.int().min(1).describe('Number of the state, from 1, to which the last one leads back.') }),
  ]).nullable().describe('How a counterexample to a temporal property continues for ever.'),
});
export type Trace = z.infer<typeof trace>;

export const tlcResult = z.object({
  verdict,
  problem: z.string().nullable().describe('Why the run is broken, in one sentence.'),
  exitCode: z.int().nullable().describe('Of TLC. Null if it was killed, or not started.'),
  violated: violated.nullable(),
  trace: trace.nullable(),
  generated: count.nullable(),
  distinct: count.nullable().describe('With symmetry, states that are images of each other count once.'),
  queue: count.nullable().describe('States whose successors were not computed. 0 if all states were seen.'),
  depth: count.nullable().describe('Levels of the search: one more than the steps to the farthest state. Exact with one worker.'),
  milliseconds: count.describe('Time of the whole process.'),
  coverage: z.array(z.object({ action: z.string(), distinct: count.describe('New states that it led to.'), generated: count }))
    .describe('With `coverage`: how often each action occurred.'),
  branches: z.array(z.object({ action: z.string(), module: z.string(), line: z.int().min(1), lastLine: z.int().min(1), reached: count }))
    .describe('With `coverage`: how often TLC reached each condition and change of an action, by its lines in the module.'),
  warnings: z.array(z.string()),
  checked: z.array(z.string()).optional()
    .describe('The invariants and properties of the configuration. Empty if the run is broken.'),
  initialOnly: z.array(z.string()).optional()
    .describe('The state predicates under `PROPERTY`. TLC checks those in the initial states only.'),
  narrowedBy: z.array(z.string()).optional()
    .describe('The constraints, the view and the symmetry of the configuration, such as `CONSTRAINT Bound`.'),
  tlc: z.string().optional().describe('The build that ran, as it names itself: `TLC 2.18 of 20 March 2023`.'),
});
export type TlcResult = z.infer<typeof tlcResult>;

/** As in the result. A simulation tells what it generated and nothing else. */
export type Progress = Pick<TlcResult, 'generated' | 'distinct' | 'queue' | 'depth'>;
