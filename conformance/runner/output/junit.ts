/** junit.xml, made from the events of a run: a suite a format or a folder of scenarios, a test case a check. Pure. */
import { knownBy, newsOf, noLongerRun } from '../report/baseline.js';
import { isGuarded } from '../report/guarded.js';
import { newJunit } from '../../shared/junit-builder.js';
import { failureTexts } from './junit-failure.js';
import { shelfOf, type Tally, type TalliedCheck } from '../report/tally.js';

export function junitOf(tallied: Tally): string {
  const { run, end, checks } = tallied;
  const isKnown = knownBy(tallied);
  const news = new Map(newsOf(tallied).map((each) => [each.check, each]));
  const failureText = failureTexts([...news.values()], tallied);
  const root = newJunit();
  const secondsOf = timesOf(tallied);
  const lapsed = noLongerRun(tallied);
  if (end.problem !== null) root.testSuite().name('adapter').testCase().className('adapter').name('can be driven').failure(end.problem, 'not-driven').stacktrace(end.problem);
  for (const [shelf, own] of byShelf(checks)) {
    const suite = root.testSuite().name(shelf);
    for (const each of own) {
      const testCase = suite.testCase().className(shelf).name(each.check.id).time(secondsOf(each));
      const required = isGuarded(each.check, run.baseline) && each.verdict !== 'not-run';
      const lost = lapsed.find(({ check }) => check === each.check);
      if (lost !== undefined) testCase.failure(`no longer run: ${lost.why ?? ''}`, each.verdict);
      else if (each.verdict === 'deselected' || each.verdict === 'not-declared' || (!required && each.verdict !== 'passed')) testCase.skipped();
      else if (isKnown(each)) testCase.skipped().standardOutput(`known failure: ${run.baseline?.known.find(({ check }) => check === each.check.id)?.remark || `see ${run.baseline?.file}`}`);
      else if (each.verdict !== 'passed' && !news.has(each.check)) testCase.skipped();
      else if (each.verdict !== 'passed') {
        const text = failureText(news.get(each.check) ?? each);
        // Some CI systems show the attribute, and some the content of the element.
        testCase.failure(text, each.verdict).stacktrace(text);
      }
    }
  }
  return root.build();
}

function byShelf(checks: readonly TalliedCheck[]): Map<string, TalliedCheck[]> {
  const shelves = new Map<string, TalliedCheck[]>();
  for (const each of checks) {
    const shelf = shelfOf(each.check);
    const own = shelves.get(shelf) ?? [];
    own.push(each);
    shelves.set(shelf, own);
  }
  return shelves;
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
