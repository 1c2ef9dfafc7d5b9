/** The profile `safety` on the command line: its console summary, and its part of `explore` and `replay`. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../spec/common/errors.js';
import { count } from '../../spec/common/text.js';
import { referenceFlags, safetyReferenceCommand, type ReferenceFlags } from '../runner/process/bundled.js';
import { comparedLines } from '../runner/report/baseline.js';
import { exitCodeOf } from '../runner/report/report-json.js';
import { lackedBy, safetyCases, schedules, seedOf } from '../runner/safety/cases.js';
import { Connection } from '../runner/safety/connection.js';
import { Player, type Script } from '../runner/safety/play.js';
import { nameOf } from '../runner/safety/properties.js';
import { failureLines, propertyRow, type SafetyReport } from '../runner/safety/report.js';
import { runSafety } from '../runner/safety/run.js';
import { Directories } from '../runner/scenarios/directories.js';
import { tell } from '../shared/exit.js';
import { didYouMean } from '../shared/nearest.js';
import { palette, printJsonLine, printLines } from '../shared/print.js';
import { withSignals } from '../shared/processes.js';
import { isOfSafety, readSafetyScenario } from '../suite/safety/files.js';
import { progressBar } from './progress.js';

/** The counterexamples, then the verdict with what it rests on. */
export function printSafety(report: SafetyReport, out: string): void {
  const { bold, green, red } = palette();
  const { failures, baseline } = report;
  const shrunk = failures.filter(({ steps }) => steps.length > 0);
  const others = failures.length - shrunk.length - (baseline?.same ?? 0);
  printLines([
    ...shrunk.flatMap((failure) => [
      `${red('FAIL')} ${failure.case}`, ...failureLines(failure), `  again: ${failure.again}`, '',
    ]),
    ...others > 0 ? [`${count(others, 'more case fails', 'more cases fail')}; the report lists them.`, ''] : [],
    bold((report.verdict === 'conformant' ? green : red)(report.headline)),
    ...report.implementation === null ? [] : [
      ...report.properties.map(propertyRow).map(([name, result]) => `  ${name.padEnd(15)}${result}`),
      'Not tested:', ...report.not_tested.map((gap) => `  ${gap}`), ...report.notes,
    ],
    ...baseline === undefined ? [] : comparedLines(baseline),
    `Report: ${join(out, 'report.html')}`,
  ]);
}

interface ExploreFlags extends ReferenceFlags {
  readonly histories: number;
  readonly out: string;
  readonly slow: number;
}

/** A run holds the ids and results of all its schedules. */
const MOST_SCHEDULES = 100_000;

/** Plays the schedules from a seed on. @returns the exit code */
export async function exploreSafety(
  command: readonly string[] | null, from: number, flags: ExploreFlags,
): Promise<number> {
  const { histories, out, slow } = flags;
  if (histories > MOST_SCHEDULES) {
    throw new UsageError(`--histories: expected at most ${MOST_SCHEDULES} under the profile safety, got ${histories}; `
      + 'go on with --seed in another run');
  }
  const { onProgress, stop } = progressBar();
  const report = await withSignals((signal) => runSafety({
    target: command ?? safetyReferenceCommand(flags), cases: schedules(from, histories), out, slow, signal, onProgress,
    replayWith: command === null ? referenceFlags(flags) : undefined,
  })).finally(stop);
  if (report.problem !== null) tell(report.problem);
  printSafety(report, out);
  printLines([`Seeds ${from} to ${from + histories - 1}; --seed ${from + histories} goes on.`]);
  return exitCodeOf(report.verdict);
}

export const isSafetyCase = (what: string): boolean => existsSync(what) ? isOfSafety(what) : what.startsWith('safety/');

/** @throws UsageError, InputError */
function scriptOf(what: string): Script {
  if (existsSync(what)) return readSafetyScenario(what);
  const seed = seedOf(what);
  const cases = seed === null ? safetyCases() : schedules(seed, 1);
  const script = cases.get(what);
  if (script !== undefined) return script;
  throw new UsageError(`expected a scenario file or the id of a case of the profile safety, got "${what}"`
    + didYouMean(what, [...cases.keys()]));
}

interface ReplayFlags extends ReferenceFlags { readonly slow?: number; readonly json?: boolean }

class Quit extends Error {}

/**
 * Plays one case, and prints its steps.
 *
 * @param pace awaited after each step; false ends the replay
 * @returns the exit code
 * @throws NotDriven, Interrupted
 */
export async function replaySafety(
  what: string, command: readonly string[] | null, flags: ReplayFlags, signal: AbortSignal,
  pace: () => Promise<boolean>,
): Promise<number> {
  const script = scriptOf(what);
  const directories = Directories.below(null);
  const connection = new Connection({
    target: command ?? safetyReferenceCommand(flags), slow: flags.slow ?? 1, signal, dataRoot: directories.root,
    nextNumber: () => 1,
  });
  const show = (event: object, line: string): void => flags.json === true ? printJsonLine(event) : printLines([line]);
  try {
    const lacked = lackedBy((await connection.hello()).safety, script);
    if (lacked !== undefined) {
      tell(`the scenario needs ${lacked}, which the adapter does not declare`);
      return exitCodeOf('nothing-ran');
    }
    show({ type: 'replay', title: script.title }, script.title);
    let step = 0;
    const { violation } = await new Player(connection, directories).play(script, {
      onFrame: async (frame) => {
        show({ type: 'step', step: step += 1, ...frame }, `${String(step).padStart(3)}. ${frame.sentence}`);
        if (!await pace()) throw new Quit();
      },
    });
    const line = violation === null ? 'nothing failed'
      : `Violated "${nameOf(violation.property)}": ${violation.message}`;
    show({ type: 'replayed', failed: violation !== null, property: violation?.property, got: violation?.message },
      line);
    return violation === null ? 0 : 1;
  } catch (error) {
    if (error instanceof Quit) return 0;
    throw error;
  } finally {
    await connection.close();
    await directories.end();
  }
}
