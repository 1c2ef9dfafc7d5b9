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

/** What it means that an invariant breaks. */
const DAMAGE: Readonly<Record<string, string>> = {
  I1: 'an entry is committed on the wrong side of the cutover',
  I2: 'a healthy replica halts',
  I3: 'replicas treat one entry differently',
  I4: 'a second cutover entry is committed',
  I5: 'an entry follows an unapplied cutover entry',
  I6: 'the recorded cutover index is wrong',
  I7: 'a snapshot has the wrong cutover index',
  I8: 'the wrap switch disagrees with the log',
  I9: 'a replica lacks a key that it needs',
  I10: 'a replay reaches another state',
  I11: 'the leader cannot write after a successful cutover',
  I12: 'a cutover that was reported as failed takes effect',
  I13: 'the state machine misses a committed entry',
};

/** The title is a condition: a store that fails the scenario may have another bug than the one that the model had. */
function titleOf({ design, dropped, breaks }: KeptTrace, module: string | undefined): string {
  const damage = DAMAGE[breaks] ?? `${breaks} is violated`;
  if (module !== undefined) {
    const without = dropped.length === 0 ? '' : ` without ${dropped.join(' and ')}`;
    return `A counterexample of your model ${module}${without}, in which ${damage}`;
  }
  const mistake = dropped.map((rule) => rules[rule].wrong).join(' and ') || `follows the design "${design}"`;
  return `A model's counterexample: if a node ${mistake}, then ${damage}`;
}

/**
 * @param module the user's own module, if the counterexample is from one. Its edits may be the cause, so the scenario
 * blames no bundled design or finding.
 * @throws InputError for a run that no scenario can give
 */
export function toScenario(trace: KeptTrace, module?: string): ScenarioFile {
  const { model, design, dropped } = trace;
  const hole = module === undefined ? holesOf(dropped[0]) : [];
  const { level, ...made } = model === 'dispatch' ? dispatchSteps(trace) : cutoverSteps(trace);
  // No leader appends a wrapped second cutover entry, so stores may differ in whether it closes a follower's gate.
  const isValidated = !dropped.includes('first-cutover-wins');
  return {
    $schema: 'urn:cutcheck:schema:scenario:1',
    id: `${FROM_MODELS}/${dropped.length === 0 ? design : dropped.join('-and-')}`,
    title: titleOf(trace, module),
    level, since: '0.3.0',
    ...hole.length > 0 && { hole: [...hole] },
    ...isValidated && { model: 'cutover' },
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
