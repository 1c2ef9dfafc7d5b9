/** The words for one failed case. The console, report.html and junit.xml only lay them out. Pure. */
import { rangeLabel } from '../../shared/step-range.js';
import type { Cause } from '../report/causes.js';
import { failuresInCase } from '../report/failed-cases.js';
import { causeReport } from '../report/report-json.js';
import type { Tally } from '../report/tally.js';

export type Labelled = readonly [label: string, text: string];

export interface CaseText {
  /** The sentence of the check, or else the opening of the clause. */
  readonly rule: string | undefined;
  /** A store may obey the sentence of a check, and fail it through another bug. So that is not called a rule. */
  readonly ruleLabel: 'check' | 'rule';
  readonly title: string | undefined;
  /** Each sentence is labelled with its steps in the scenario. */
  readonly story: readonly Labelled[];
  /** The node that is to blame, the scenario, and the step. */
  readonly place: string;
  /** `expected`, `got`, what the store said or threw, the schedule in which it threw, and the members of its group. */
  readonly difference: readonly Labelled[];
  /** The finding, its repair, and a note. */
  readonly remarks: readonly Labelled[];
  readonly again: string;
  readonly replay: string | undefined;
}

const present = (rows: Readonly<Record<string, string | undefined>>): Labelled[] =>
  Object.entries(rows).flatMap(([label, text]) => text === undefined ? [] : [[label, text] as const]);

/** About the case `cause.shown`. */
export function caseText(cause: Cause, tallied: Tally): CaseText {
  const {
    case: id, title, story = [], step, expected, got, message, group, exception, finding, repair, note, again,
    replay, schedule, rule, name, story_steps: ranges = [],
  } = causeReport(cause, tallied);
  const isFlaky = failuresInCase(cause.shown).some((failure) => failure.order_dependent === true);
  // A check that was never reached, or that a refusal in the set-up happened to hit, names no broken rule.
  const hasRule = name === undefined && cause.symptom?.source !== 'unreached';
  const sentence = cause.symptom?.says ?? rule;
  const isOfCheck = cause.shown.symptoms.some(({ source, says }) => source === 'check' && says === sentence);
  // A check that only reads the state is no step of the story.
  const lastTold = ranges.at(-1)?.to ?? Infinity;
  const when = step !== undefined && lastTold < step.number ? `after step ${lastTold}` : `at step ${step?.number}`;
  return {
    rule: hasRule ? sentence : undefined,
    ruleLabel: isOfCheck ? 'check' : 'rule',
    title, again, replay,
    story: story.map((sentence, at) => [rangeLabel(ranges[at] ?? { from: at + 1, to: at + 1 }), sentence]),
    place: step === undefined ? `fails in ${id}` : `fails on ${step.node} in ${id}, ${when}`,
    difference: [
      ...present({ expected, got: isFlaky ? `${got} (passes in a fresh process)` : got, message, group, schedule }),
      ...exception?.stack.map((frame): Labelled => ['at', frame]) ?? [],
      ...exception?.stderr.map((line): Labelled => ['stderr', line]) ?? [],
    ],
    remarks: present({ finding, [`${cause.shown.findings[0]}'s repair`]: repair, note }),
  };
}

/** The same cause, shown in another of its cases. */
export const shownIn = (cause: Cause, shown: Cause['shown']): Cause =>
  shown === cause.shown ? cause : { ...cause, shown, symptom: shown.symptoms[0] };
