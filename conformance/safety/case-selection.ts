/** `--run` and `--skip` under the profile `safety`: which cases are played, and which crash states they get. */
import { UsageError } from '../../spec/common/errors.js';
import { matchedIds, readPatterns, selectIds, type Pattern } from '../driver/patterns.js';
import { CONTROL_RUNS } from './cases/halt-watch.js';
import type { CrashOptions } from './crash/check.js';
import { CRASH_CASES } from './crash/coverage.js';
import type { JudgeOptions } from './judge.js';
import { PROPERTY_IDS } from './oracle/properties.js';

interface CaseSelection extends Required<Pick<JudgeOptions, 'selected' | 'namesCases' | 'skipsControlRuns'>> {
  readonly crashCases: Pick<CrashOptions, 'deselected' | 'skipped'>;
}

const CRASH_IDS = [...CRASH_CASES.keys()];
/** A restart checks all properties, so the id of a crash check stands for its case. */
const CRASH_CHECK = new RegExp(`^(safety/(?:crash|power-loss)/[^/]+)/(?:${PROPERTY_IDS.join('|')})$`);

/**
 * Crash states come from the cases that are played, so the two are selected independently.
 *
 * @throws UsageError, InputError
 */
export function selectCases(
  ids: readonly string[], run: readonly string[], skip: readonly string[], hasCrashStates: boolean,
): CaseSelection {
  const played = [...ids, CONTROL_RUNS];
  const [runCases, runCrashes] = splitPatterns(played, readPatterns('--run', run));
  const [skipCases, skipCrashes] = splitPatterns(played, readPatterns('--skip', skip));
  const [crashPattern] = runCrashes;
  if (crashPattern !== undefined && !hasCrashStates) {
    throw new UsageError(`${crashPattern.from}: "${crashPattern.text}" selects crash states; add --crash all`);
  }
  const crashesBeyond = (kept: ReadonlySet<string>): Set<string> => new Set(CRASH_IDS.filter((id) => !kept.has(id)));
  return {
    selected: selectIds(played, runCases, skipCases),
    namesCases: runCases.length > 0,
    skipsControlRuns: !selectIds(played, [], skipCases).has(CONTROL_RUNS),
    crashCases: {
      deselected: crashesBeyond(selectIds(CRASH_IDS, runCrashes, skipCrashes)),
      skipped: crashesBeyond(selectIds(CRASH_IDS, [], skipCrashes)),
    },
  };
}

/** A pattern that matches a played case is not about crash cases, so a wide glob leaves out no crash state. */
function splitPatterns(played: readonly string[], given: readonly Pattern[]): [cases: Pattern[], crashes: Pattern[]] {
  const patterns = given.map(({ text, from }) => ({ text: text.replace(CRASH_CHECK, '$1'), from }));
  // This refuses a pattern that matches nothing, and suggests ids of both kinds.
  selectIds([...played, ...CRASH_IDS], patterns, []);
  const ofCases = patterns.filter(({ text }) => matchedIds(played, [text], new Map()).size > 0);
  return [ofCases, patterns.filter((pattern) => !ofCases.includes(pattern))];
}
