/** What a model has found in a design as it is written: the steps and the diagram, from the trace that is kept in the repository. */
import { keptTraces } from '../../../conformance/models/traces.js';
import { sequenceDiagram, story } from '../../../conformance/models/story.js';
import { INVARIANTS } from '../../../conformance/suite/scenarios/schema.js';
import { COMPOSITIONS } from '../../../spec/rules.js';

/** @throws Error where no trace of this configuration is kept */
export function counterexample(configuration: string): string[] {
  const trace = keptTraces().find((one) => one.configuration === configuration);
  if (trace === undefined) throw new Error(`no counterexample of ${configuration} is kept: "cutcheck model ${configuration} --record" writes it`);
  const { design, breaks, model } = trace;
  return [
    `The model \`${model}\`, built as \`${design}\` (${COMPOSITIONS[design]}), breaks ${breaks} in ${trace.states.length - 1} steps: ${INVARIANTS[breaks].says}. No shorter run does.`,
    'Entry 1 is the first one after the bootstrap.', '',
    ...story(trace).map((says, at) => `${at + 1}. ${says}`), '',
    '```mermaid', sequenceDiagram(trace), '```', '',
    `\`cutcheck model ${configuration} --to-scenario\` prints it as a scenario.`,
  ];
}
