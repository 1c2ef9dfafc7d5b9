/** `cutcheck replay FILE`: plays one scenario, or one failing case of a report, step by step, and shows what is asked and answered. */
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Option, type Command } from 'commander';
import type { Profile } from '../protocol/messages.js';
import { readTranscript } from '../driver/transcripts.js';
import { replayScenario, type ReplayEvent } from '../runner/replay/replay.js';
import { replayTranscript } from '../runner/replay/resend.js';
import { NotDriven } from '../driver/process/sessions.js';
import { withSignals } from '../shared/processes.js';
import { checksOf } from '../suite/scenarios/lint.js';
import { loadSuite } from '../suite/scenarios/library.js';
import { readScenario, type LoadedScenario } from '../suite/scenarios/load.js';
import { withCellsFor } from '../suite/tables/cells.js';
import { reading } from '../suite/vectors/import.js';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { didYouMean } from '../shared/nearest.js';
import { askFor, palette, printJsonLine, printText } from '../shared/print.js';
import { decoded } from '../shared/read-text.js';
import { commandOf, referenceOptions, slowOf } from './adapter.js';
import { referenceCommand, type ReferenceFlags } from '../driver/process/bundled.js';
import { tell } from '../shared/exit.js';
import { replayView } from './replay-view.js';
import { scenarioIds } from './show-scenario.js';
import { PROFILES } from '../driver/options.js';
import { isSafetyCase, replaySafety } from './replay-safety.js';

interface Flags extends ReferenceFlags { readonly profile?: Profile | 'safety'; readonly slow?: number; readonly step?: boolean; readonly json?: boolean; readonly requests?: boolean }

const NOT_DRIVEN = 4;
const NOTHING_RAN = 5;

const HELP = `
FILE is a scenario (*.json), the transcript of a failing case (*.ndjson, in the directory fail/ of a report), or the id of a scenario or of
one of its checks. A transcript is sent again with the seed, profile and timeouts of its run, and the answers are compared with the recorded ones.

With --step, press Enter for the next step, "c" to continue to the end, "q" to quit.

Exit codes:
  0    nothing failed; for a transcript: no required check fails again
  1    a required check failed, or an invariant was violated; for a transcript: a required check fails again,
       or the adapter crashed, hung, panicked, or answered a valid request with a fault that the recording lacks
  2    usage or input error; or no verdict, because the disk of the nodes is full
  4    the adapter could not be driven
  5    the scenario needs something that the adapter does not declare
  70   an internal error of cutcheck
  129, 130, 131, 143  ended by SIGHUP, SIGINT, SIGQUIT, SIGTERM`;

export function register(program: Command): void {
  referenceOptions(program.command('replay'))
    .description('run one scenario or one failing case of a report, and print every step; without a command, on the bundled reference')
    .usage('[options] FILE -- COMMAND [ARG...]')
    .argument('<file>', 'a scenario, a transcript of a failing case, or the id of a scenario')
    .argument('[command...]', 'the adapter and its arguments; no shell is used')
    .option('--step', 'wait before each step')
    .option('--requests', 'print each request and reply under the profile safety; the other profiles always do')
    .addOption(new Option('--profile <profile>', 'which rules the implementation must follow (default: repaired, or as in the transcript)').choices(PROFILES))
    .option('--slow <n>', 'multiply the timeouts by n; the start-up timeout never shrinks', slowOf)
    .option('--json', 'print only the events to stdout, one JSON object on each line')
    .addHelpText('after', HELP)
    .action(async (file: string, operands: string[], flags: Flags) => {
      const command = commandOf(operands, flags);
      if (command !== null && command.length > operands.length) throw new UsageError('expected a scenario or a transcript before "--", got nothing');
      process.exitCode = await withSignals(async (signal) => {
        const pacing = flags.step === true ? new Pacing(signal) : null;
        try {
          return await replay(file, command, flags, signal, () => pacing?.wait() ?? Promise.resolve(true));
        } catch (error) {
          if (!(error instanceof NotDriven)) throw error;
          tell(error.message);
          return NOT_DRIVEN;
        } finally {
          pacing?.end();
        }
      });
    });
}

async function replay(
  what: string, command: readonly string[] | null, flags: Flags, signal: AbortSignal, pace: () => Promise<boolean>,
): Promise<number> {
  if (flags.profile === 'safety' || isSafetyCase(what)) return await replaySafety(what, command, flags, signal, pace);
  const { slow } = flags;
  const source = sourceOf(what);
  const profile = flags.profile ?? ('head' in source ? source.head.profile : 'repaired');
  const show = flags.json === true ? (event: ReplayEvent): void => printJsonLine(event) : replayView(printText, palette());
  const options = { command: command ?? referenceCommand(flags, profile), profile, signal, onEvent: show, pace };
  const { failed, unable } = 'head' in source ? await replayTranscript(source, { ...options, seed: source.head.seed, slow: slow ?? source.head.slow, digest: source.head.digest })
    : await replayScenario(source.loaded, { ...options, seed: randomBytes(8).toString('hex'), slow: slow ?? 1, digest: source.digest });
  return unable.length > 0 ? NOTHING_RAN : failed ? 1 : 0;
}

/** What is meant: a file, where there is one, or else an id. @throws UsageError or InputError */
function sourceOf(what: string): ReturnType<typeof readTranscript> | { readonly loaded: LoadedScenario; readonly digest: string } {
  const isFile = existsSync(what);
  if (isFile && /\.ndjson$/i.test(what)) return readTranscript(what, decoded(what, bytesOf(what)));
  if (isFile) return { loaded: readScenario({ name: what, bytes: bytesOf(what) }, '', ''), digest: loadSuite().digest };
  const suite = withCellsFor(what, loadSuite());
  const loaded = suite.scenarios.find(({ scenario }) => scenario.id === what || scenario.steps.some((step) => checksOf(step).some(({ check }) => `${scenario.id}/${check}` === what)));
  if (loaded === undefined) {
    throw new UsageError(`expected a scenario file, the transcript of a failing case or the id of a scenario, got "${what}", which is none of them${didYouMean(what, scenarioIds({ ...suite, invariantChecks: [] }))}`);
  }
  return { loaded, digest: suite.digest };
}

function bytesOf(file: string): Uint8Array {
  const bytes = reading(file, 'file', () => statSync(file).isFIFO() ? null : readFileSync(file));
  if (bytes === null) throw new InputError(`${file}: expected a file that can be read, got a pipe`);
  return bytes;
}

/** Waits for lines of stdin. */
class Pacing {
  readonly #lines;
  /** Lines that came before they were waited for. */
  readonly #ahead: string[] = [];
  #waiting: ((line: string | null) => void) | null = null;
  #over = false;
  #running = false;

  constructor(signal: AbortSignal) {
    this.#lines = createInterface({ input: process.stdin });
    this.#lines.on('line', (line) => {
      if (this.#waiting === null) this.#ahead.push(line);
      else this.#give(line);
    });
    // After the end of the input no more lines come, so the replay goes on without waiting.
    this.#lines.on('close', () => {
      this.#over = true;
      this.#give(null);
    });
    signal.addEventListener('abort', () => this.#lines.close(), { once: true });
  }

  /** False: it ends here. */
  async wait(): Promise<boolean> {
    while (!this.#running) {
      if (process.stdin.isTTY) askFor('Enter: next step · c: continue · q: quit > ');
      const line = await this.#line();
      if (line === null || line === 'c') this.#running = true;
      else if (line === 'q') return false;
      else if (line === '') return true;
    }
    return true;
  }

  end(): void {
    this.#lines.close();
  }

  #line(): Promise<string | null> {
    const [ahead] = this.#ahead.splice(0, 1);
    if (ahead !== undefined) return Promise.resolve(ahead.trim());
    if (this.#over) return Promise.resolve(null);
    return new Promise((resolve) => { this.#waiting = (line) => resolve(line === null ? null : line.trim()); });
  }

  #give(line: string | null): void {
    const waiting = this.#waiting;
    this.#waiting = null;
    waiting?.(line);
  }
}
