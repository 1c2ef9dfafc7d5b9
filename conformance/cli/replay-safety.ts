/** `cutcheck replay` under the profile `safety`: plays one case, and prints its steps. */
import { existsSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { UsageError } from '../../spec/common/errors.js';
import { count, printable } from '../../spec/common/text.js';
import { safetyReferenceCommand, type ReferenceFlags } from '../driver/process/bundled.js';
import { NotDriven } from '../driver/process/sessions.js';
import type { RunEvent } from '../driver/events.js';
import { exitCodeOf } from '../driver/known-failures.js';
import { AdapterFault, Connection, type Connect } from '../safety/adapter/connection.js';
import { batchingControl, withBatchingTicks } from '../safety/cases/batching.js';
import { lackedBy, safetyCases, schedules, seedOf } from '../safety/cases/cases.js';
import { HaltWatch } from '../safety/cases/halt-watch.js';
import type { Script } from '../safety/cases/play.js';
import { CrashPlayer, requireLogLoad, requireTracing } from '../safety/crash/player.js';
import { nameOf } from '../safety/oracle/properties.js';
import { stackLines } from '../safety/report/report.js';
import { Directories } from '../driver/directories.js';
import { tell } from '../shared/exit.js';
import { didYouMean } from '../shared/nearest.js';
import { palette, printJsonLine, printLines, printText, tellText } from '../shared/print.js';
import { removeAtExit } from '../shared/processes.js';
import { isOfSafety, readSafetyScenario } from '../safety/suite/files.js';
import { replyLines, requestLine } from './replay-view.js';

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

interface ReplayFlags extends ReferenceFlags {
  readonly slow?: number;
  readonly json?: boolean;
  readonly requests?: boolean;
}

const CRASH_FIELD = 'the field crash of the scenario';

class Quit extends Error {}

/** Prints the adapter's stderr between the steps, in whole lines. */
class StderrEcho {
  readonly #decoder = new StringDecoder();
  #rest = '';

  readonly push = (chunk: Buffer): void => {
    const lines = `${this.#rest}${this.#decoder.write(chunk)}`.split(/\r?\n/);
    this.#rest = lines.pop() ?? '';
    for (const line of lines) tellText(`     stderr: ${line.replaceAll('\t', '    ')}`);
  };

  end(): void {
    if (this.#rest !== '') this.push(Buffer.from('\n'));
  }
}

/** Prints each request and reply at once, so that the adapter's stderr stands beside the request that caused it. */
class RequestEcho {
  readonly #isJson: boolean;
  #process = 1;
  #isOver = false;

  constructor(isJson: boolean) {
    this.#isJson = isJson;
  }

  readonly push = (event: RunEvent): void => {
    const lines = this.#isOver ? [] : this.#linesOf(event);
    if (lines.length === 0) return;
    if (this.#isJson) printJsonLine(event);
    else printText(`${lines.join('\n')}\n`);
  };

  /** Leaves out the final `bye`, so that the result stays the last line. */
  end(): void {
    this.#isOver = true;
  }

  #linesOf(event: RunEvent): string[] {
    if (event.type === 'reply') return replyLines(event, palette());
    if (event.type === 'breakdown') return [`    ✗ the adapter ${printable(event.detail)}`];
    if (event.type !== 'request') return [];
    const heading = event.process === this.#process ? [] : [`    adapter process ${event.process}:`];
    this.#process = event.process;
    return [...heading, requestLine(event)];
  }
}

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
  const crashes = script.crash !== undefined;
  if (crashes) requireTracing(CRASH_FIELD);
  const directories = Directories.below(null);
  const stderr = new StderrEcho();
  const requests = flags.requests === true ? new RequestEcho(flags.json === true) : undefined;
  const { slow = 1 } = flags;
  const target = command ?? safetyReferenceCommand(flags, crashes);
  let processes = 0;
  const nextNumber = (): number => {
    processes += 1;
    return processes;
  };
  const connections: Connection[] = [];
  const connect: Connect = (changed) => {
    const made = new Connection({
      target, slow, signal, dataRoot: directories.root, nextNumber, onStderr: stderr.push,
      ...requests && { onEvent: requests.push }, ...changed,
    });
    connections.push(made);
    return made;
  };
  const connection = connect();
  const player = new CrashPlayer(connection, { command: target, connect, directories, slow });
  const endWatch = removeAtExit(directories.root);
  const show = (event: object, ...lines: string[]): void =>
    flags.json === true ? printJsonLine(event) : printLines(lines);
  try {
    const { safety } = await connection.hello();
    for (const warning of connection.warnings) tellText(warning);
    if (crashes) requireLogLoad(CRASH_FIELD, safety);
    const lacked = lackedBy(safety, script);
    if (lacked !== undefined) {
      tell(`the scenario needs ${lacked.what}, which the adapter does not declare`);
      return exitCodeOf('nothing-ran');
    }
    const controlRun = new HaltWatch();
    const window = existsSync(what) ? 0 : await batchingControl(controlRun.over(player), safety);
    show({ type: 'replay', title: script.title }, script.title);
    let step = 0;
    const played = await player.play(withBatchingTicks(script, window), {
      onFrame: async (frame) => {
        step += 1;
        show({ type: 'step', step, ...frame }, `${String(step).padStart(3)}. ${frame.sentence}`);
        if (!await pace()) throw new Quit();
      },
    });
    const { missing, untested, problem, crashStates = 0 } = played;
    if (problem !== undefined) throw new NotDriven(problem);
    for (const { message } of played.leaks) show({ type: 'known', message }, `Known, so the steps went on: ${message}`);
    for (const note of played.notes) show({ type: 'note', ...note }, `Note: ${note.message}.`);
    const inControlRun = controlRun.halts[0]?.violation;
    const violation = played.violation ?? inControlRun;
    if (violation !== undefined) {
      const got = violation === inControlRun ? `in the control run, ${violation.message}` : played.got;
      const { property, storeStack: stack } = violation;
      show({ type: 'replayed', failed: true, property, got, stack }, `Violated "${nameOf(property)}": ${got}`,
        ...stackLines(stack));
      return 1;
    }
    requests?.end();
    await Promise.all([connection.close(), player.recorder.close()]);
    const atBye = connections.find(({ byeProblem }) => byeProblem !== null)?.byeProblem;
    if (atBye) throw new NotDriven(atBye);
    const gaps = { ...missing && { missing }, ...untested && { untested } };
    show({ type: 'replayed', failed: false, ...gaps, ...crashes && { crash_states: crashStates } },
      `nothing failed${crashStates > 0 ? ` in ${count(crashStates, 'crash state')}` : ''}`,
      ...missing === null ? [] : [`The scenario did not reach its state: it never happened that ${missing}.`],
      ...untested === null ? [] : [`Not tested: ${untested}`]);
    return crashes && untested !== null ? exitCodeOf('nothing-ran') : 0;
  } catch (error) {
    if (error instanceof Quit) return 0;
    directories.space.throwIfCauseOf(error);
    if (error instanceof AdapterFault) stackLines(error.trace).forEach(tellText);
    throw error;
  } finally {
    requests?.end();
    await Promise.all([connection.close(), player.recorder.close()]);
    stderr.end();
    directories.end();
    await endWatch();
  }
}
