/** junit.xml, made from the events of a run: a suite a format or a folder of scenarios, a test case a check. Pure. */
import { isGuarded, knownBy, newsOf, noLongerRun } from './baseline.js';
import { newJunit } from '../../shared/junit-builder.js';
import { again, caseWords, replay } from './report-json.js';
import { surplusNote } from './symptoms.js';
import { shelfOf, type Tally, type TalliedCheck } from './tally.js';
import { count } from '../../../spec/common/text.js';

export function junitOf(tallied: Tally): string {
  const { run, end, checks, kept } = tallied;
  const isKnown = knownBy(tallied);
  const news = new Map(newsOf(tallied).map((each) => [each.check, each]));
  const root = newJunit();
  const secondsOf = timesOf(tallied);
  const lapsed = noLongerRun(tallied);
  if (end.problem !== null) root.testSuite().name('adapter').testCase().className('adapter').name('can be driven').failure(end.problem, 'not-driven').stacktrace(end.problem);
  for (const shelf of new Set(checks.map(({ check }) => shelfOf(check)))) {
    const suite = root.testSuite().name(shelf);
    for (const each of checks) {
      if (shelfOf(each.check) !== shelf) continue;
      const testCase = suite.testCase().className(shelf).name(each.check.id).time(secondsOf(each));
      const required = isGuarded(each.check, run.baseline) && each.verdict !== 'not-run';
      const lost = lapsed.find(({ check }) => check === each.check);
      if (lost !== undefined) testCase.failure(`no longer run: ${lost.why ?? ''}`, each.verdict);
      else if (each.verdict === 'deselected' || each.verdict === 'not-declared' || (!required && each.verdict !== 'passed')) testCase.skipped();
      else if (isKnown(each)) testCase.skipped().standardOutput(`known failure: ${run.baseline?.known.find(({ check }) => check === each.check.id)?.remark || `see ${run.baseline?.file}`}`);
      else if (each.verdict !== 'passed') {
        const text = failureText(news.get(each.check) ?? each, again(run, each.check.id), (id) => replayOf(run, kept.get(id)));
        // Some CI systems show the attribute, and some the content of the element.
        testCase.failure(text, each.verdict).stacktrace(text);
      }
    }
  }
  return root.build();
}

/** The checks of a scenario share its time equally. Vectors and invariants have no time of their own in a tally: 0. */
function timesOf({ scenarios, checks }: Tally): (check: TalliedCheck) => number {
  const [ms, sharing] = [new Map<string, number>(), new Map<string, number>()];
  for (const one of scenarios) ms.set(one.scenario, (ms.get(one.scenario) ?? 0) + one.ms);
  for (const { check: { scenario = '' }, cases } of checks) {
    if (cases.length > 0) sharing.set(scenario, (sharing.get(scenario) ?? 0) + 1);
  }
  return ({ check: { scenario = '' }, cases }) =>
    cases.length === 0 ? 0 : (ms.get(scenario) ?? 0) / (sharing.get(scenario) ?? 1) / 1_000;
}

const replayOf = (run: Tally['run'], file: string | undefined): string[] => file === undefined ? [] : [`replay: ${replay(run, file)}`];

function failureText({ check, cases }: TalliedCheck, command: string, replays: (id: string) => string[]): string {
  const failed = cases.filter(({ failure }) => failure !== undefined);
  const lines = failed.flatMap(({ id, failure }) => failure === undefined ? []
    : [`${caseWords(id, failure)}: expected ${failure.expected}, got ${failure.got}${surplusNote(failure)}`, ...replays(id)]);
  return [`${check.clause}: ${failed.length === 0 ? 'not run' : `${count(failed.length, 'case')} of ${cases.length}`}`, ...lines, `again: ${command}`].join('\n');
}
