/** The commands that repeat one failure on the user's adapter. Every output prints these. Pure. */
import { join } from 'node:path';
import { shellWords } from '../../../spec/common/text.js';
import { DEATHS_CHECK, DRAWN, type PlannedCheck } from '../../driver/events.js';
import { isHistory, scenarioOf } from '../plan/rerun.js';
import { isGuarded } from './guarded.js';
import { isOfCrashes, type Tally } from './tally.js';

export interface Commands {
  /** Judges the case anew. */
  readonly again: string;
  /** Shows it step by step. */
  readonly replay?: string;
}

/** @param id the case in which the check has failed; none if it did not run */
export function commandsFor(tallied: Tally, check: PlannedCheck, id = ''): Commands {
  const { again: { command }, out } = tallied.run;
  const adapter = command === null ? [] : ['--', ...command];
  // A run replaces the report and the transcripts in its folder.
  const folder = out === undefined ? [] : ['--out', join(out, 'again')];
  const again = shellWords(['cutcheck', ...againArguments(tallied, check, id), ...folder, ...adapter]);
  const replay = replayArguments(tallied, check, id);
  return replay === null ? { again } : { again, replay: shellWords(['cutcheck', ...replay, ...adapter]) };
}

function againArguments(tallied: Tally, check: PlannedCheck, id: string): string[] {
  const { again: { options }, baseline } = tallied.run;
  if (isHistory(id)) {
    const seed = id.slice(DRAWN.length);
    return ['explore', '--seed', seed, '--histories', '1', ...taken(options, ['--profile', '--slow'])];
  }
  // A race plays every yield point, since a fix can change the points that a default run chooses.
  const isRace = check.race === true || checksOf(tallied, id).some(({ race }) => race === true);
  const cells = isRace && !options.includes('--cells') ? ['--cells', 'all'] : [];
  // Only its list makes an unrequired check fail a run.
  const needsList = baseline !== undefined && !check.required && isGuarded(check, baseline);
  const list = needsList ? [...repeated('--run', passingCheck(tallied)), '--baseline', baseline.file] : [];
  return ['run', ...selectionFor(tallied, check, id), ...list, ...cells, ...options];
}

/** Some checks span the whole suite. Their failure also shows in its scenario or vector alone. */
function selectionFor(tallied: Tally, check: PlannedCheck, id: string): string[] {
  if (check.kind !== 'invariant') return ['--run', check.id];
  const { checks, scenarios, run: { selection } } = tallied;
  const failed = checks.find((each) => each.check.id === check.id)?.cases.find((one) => one.id === id);
  const scenario = scenarioOf(failed?.failure?.scenario ?? id);
  if (id.includes('@') || scenarios.some((one) => one.scenario === scenario)) {
    return repeated('--run', scenarioPatterns(tallied, check, scenario));
  }
  const vectors = checks.find((each) => each.check.kind === undefined && each.cases.some((one) => one.id === id));
  if (vectors !== undefined) return ['--run', vectors.check.id];
  if (check.id.startsWith('invariants/') || isOfCrashes(check)) return ['--run', check.id];
  // No pattern selects the driver's own checks, and only --last-failed can select a history.
  const patterns = selection.run.filter((pattern) => !isHistory(pattern));
  return [...repeated('--run', patterns), ...repeated('--skip', selection.skip)];
}

function scenarioPatterns(tallied: Tally, check: PlannedCheck, scenario: string): string[] {
  const own = checksOf(tallied, scenario);
  const needsOnlyChecks = own.length > 0 && (check.id === DEATHS_CHECK || isOfCrashes(check));
  const pattern = `${scenario}/${needsOnlyChecks ? '*' : '**'}`;
  if (own.some(({ required }) => required) || !check.required) return [pattern];
  return [pattern, ...passingCheck(tallied)];
}

/** A required check to add to a selection without one, which would end in `nothing-ran` once the store is repaired. */
function passingCheck(tallied: Tally): string[] {
  const required = tallied.checks.filter((each) => each.check.required && each.check.kind !== 'invariant');
  const other = required.find(({ verdict }) => verdict === 'passed')
    ?? required.find((each) => each.verdict === 'deselected' && each.check.scenario === BASIC_SCENARIO);
  return other === undefined ? [] : [other.check.id];
}

/** Every adapter that plays scenarios can play it. */
const BASIC_SCENARIO = 'cutover/recorded';

/** Null if there is nothing to replay. */
function replayArguments({ run, kept }: Tally, check: PlannedCheck, id: string): string[] | null {
  const { options } = run.again;
  const file = kept.get(id);
  if (file !== undefined) return ['replay', file, '--step', ...taken(options, ['--aead', '--composition'])];
  // Without a transcript, the scenario itself is played. That makes no crash, and added scenarios go by their files.
  const isScenario = check.kind !== undefined && id.includes('/') && !id.includes('@') && !isHistory(id);
  if (!isScenario || check.id === DEATHS_CHECK || id.startsWith('extra/')) return null;
  return ['replay', id, '--step', ...taken(options, ['--aead', '--composition', '--profile'])];
}

const checksOf = ({ checks }: Tally, scenario: string): PlannedCheck[] =>
  checks.filter(({ check }) => check.scenario === scenario).map(({ check }) => check);

const repeated = (flag: string, values: readonly string[]): string[] => values.flatMap((value) => [flag, value]);

/** Some of the options, each with its value. */
const taken = (options: readonly string[], names: readonly string[]): string[] =>
  options.flatMap((word, at) => names.includes(word) ? [word, options[at + 1] ?? ''] : []);
