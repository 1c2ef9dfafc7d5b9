/** The text of a failed test in junit.xml. Pure. */
import { count } from '../../../spec/common/text.js';
import { caseText, shownIn, type Labelled } from './case-text.js';
import { causesOf, type Cause } from '../report/causes.js';
import { commandsFor } from '../report/commands.js';
import type { Failure, PlannedCheck } from '../../driver/events.js';
import { caseWords } from '../report/report-json.js';
import { surplusNote, symptomOf } from '../report/symptoms.js';
import type { TalliedCheck, Tally } from '../report/tally.js';

/** An invariant can fail in hundreds of cases. The later ones get no story. */
const CASES_WITH_STORY = 3;

/** @returns a function that gives the text for each of the failing checks */
export function failureTexts(failing: readonly TalliedCheck[], tallied: Tally): (each: TalliedCheck) => string {
  const byCase = new Map<string, Cause[]>();
  for (const cause of causesOf(failing, tallied)) {
    for (const one of cause.cases) byCase.set(one.id, [...byCase.get(one.id) ?? [], shownIn(cause, one)]);
  }
  return ({ check, cases }) => {
    const failed = cases.flatMap(({ id, failure }) => failure === undefined ? [] : [{ id, failure }]);
    if (failed.length === 0) return `${check.clause}: not run\nagain: ${commandsFor(tallied, check).again}`;
    const lines = failed.flatMap(({ id, failure }, at) => {
      const cause = check.kind === undefined ? undefined
        : byCase.get(id)?.find(({ shown }) => shown.dataRace === failure.data_race?.name
          && shown.checks.some((each) => each.check.id === check.id));
      const { again, replay } = commandsFor(tallied, check, id);
      // The vectors of a check share their command.
      const hasCommand = check.kind !== undefined || at === failed.length - 1;
      return [
        ...cause === undefined ? [vectorLine(id, failure)]
          : scenarioLines(cause, { check, failure }, tallied, at < CASES_WITH_STORY),
        ...replay === undefined ? [] : [`replay: ${replay}`],
        ...hasCommand ? [`again: ${again}`] : [],
      ];
    });
    return [`${check.clause}: ${count(failed.length, 'case')} of ${cases.length}`, ...lines].join('\n');
  };
}

const vectorLine = (id: string, failure: Failure): string =>
  `${caseWords(id, failure)}: expected ${failure.expected}, got ${failure.got}${surplusNote(failure)}`;

interface FailedCheck { readonly check: PlannedCheck; readonly failure: Failure }

const differenceLine = ([label, text]: Labelled): string => `  ${label.padEnd(8)} ${text}`;

/** Where the case first went wrong, as on the console. If that was not at this check, its own failure follows. */
function scenarioLines(cause: Cause, { check, failure }: FailedCheck, tallied: Tally, withStory: boolean): string[] {
  const own = cause.shown.symptoms.find((symptom) => symptom.check === check.id);
  const { rule, ruleLabel, title, story, place, difference, remarks } =
    caseText({ ...cause, symptom: own ?? cause.symptom }, tallied);
  const steps = story.map(([range, sentence]) => `${range.padStart(5)}. ${sentence}`);
  const isExplained = own !== undefined || cause.symptom === undefined || cause.shown.exception !== undefined;
  return [
    ...withStory && title !== undefined ? [`scenario: ${title}`, ...steps] : [],
    place,
    ...rule === undefined || !withStory ? [] : [differenceLine([ruleLabel, rule])],
    ...difference.map(differenceLine),
    ...remarks.map(([label, text]) => `${label}: ${text}`),
    ...isExplained ? [] : ownLines({ check, failure }),
  ];
}

function ownLines({ check, failure }: FailedCheck): string[] {
  const { source, expected, got } = symptomOf(check, failure);
  if (source === 'unreached') return [`This check could not be judged: ${got}`];
  const difference: Labelled[] = [['expected', expected], ['got', got]];
  const advice = 'Fix that first. This check fails in the same case, perhaps as a consequence:';
  return [advice, ...difference.map(differenceLine)];
}
