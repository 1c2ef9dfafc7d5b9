/**
 * A counterexample as a scenario: what is a step of a node in the model is asked of one, and the suite does what the environment does there.
 *
 * It is the same run only where the rule is missing. Elsewhere a node refuses something on the way: a step that needs what was refused is passed
 * over (`if`), one of an entry that was never written too. At the end everything is replicated, committed and applied, and one check says of
 * the nodes what the broken invariant says of the model.
 */
import { designs } from '../../spec/rule-switches.js';
import { rules } from '../../spec/rules.js';
import { InputError } from '../../spec/common/errors.js';
import type { ScenarioFile } from '../suite/scenarios/schema.js';
import { cutoverSteps } from './cutover-steps.js';
import { dispatchSteps } from './dispatch-steps.js';
import { keptTraces, type KeptTrace } from './traces.js';
import { scenarioText } from '../suite/scenarios/text.js';

/** The folder of the scenarios that are made of the kept counterexamples. */
export const FROM_MODELS = 'from-models';
/** The holes that it shows: those of the rule, if the proposal lacks it too. */
function holesOf(rule: KeptTrace['dropped'][number] | undefined): readonly string[] {
  return rule === undefined || designs.proposal.on.includes(rule) ? [] : rules[rule].holes;
}

/** @throws InputError for a run that no scenario can give */
export function toScenario(trace: KeptTrace): ScenarioFile {
  const { model, design, dropped, breaks } = trace;
  const hole = holesOf(dropped[0]);
  const { level, ...made } = model === 'dispatch' ? dispatchSteps(trace) : cutoverSteps(trace);
  return {
    $schema: 'urn:cutcheck:schema:scenario:1',
    id: `${FROM_MODELS}/${dropped.length === 0 ? design : dropped.join('-and-')}`,
    title: `The shortest run of the model ${model} in which \`${design}\`${dropped.length === 0 ? '' : ` without \`${dropped.join('` and `')}\``} breaks ${breaks}`,
    level, since: '0.3.0',
    ...hole.length > 0 && { hole: [...hole] },
    ...made,
  };
}

/** The scenarios of the rules, of the kept counterexamples: path from the root of the repository to text. And why some have none. */
export function scenariosOfRules(traces = keptTraces()): { readonly files: ReadonlyMap<string, string>; readonly without: ReadonlyMap<string, string> } {
  const [files, without] = [new Map<string, string>(), new Map<string, string>()];
  for (const trace of traces.filter(({ dropped }) => dropped.length > 0)) {
    try {
      const made = toScenario(trace);
      files.set(`conformance/scenarios/${made.id}.json`, scenarioText(made));
    } catch (error) {
      if (!(error instanceof InputError)) throw error;
      without.set(trace.dropped.join(), error.message);
    }
  }
  return { files, without };
}
