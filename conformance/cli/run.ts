/** `cutcheck run`: judges an adapter, or the bundled reference. */
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { Option, type Command } from 'commander';
import { profile as profiles, type Profile } from '../protocol/messages.js';
import { consoleOf } from '../report/console.js';
import { isTranscript, type RunEvent } from '../report/events.js';
import { recordedWords } from '../report/baseline.js';
import { exitCodeOf } from '../report/report-json.js';
import type { Report } from '../report/schema.js';
import { tally } from '../report/tally.js';
import { checkIds } from '../runner/plan.js';
import { run } from '../runner/run.js';
import { withSignals } from '../processes.js';
import { tellFirst } from '../explore/first.js';
import { TracedSyncs } from '../runner/traced-syncs.js';
import { loadSuite } from '../scenarios/library.js';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { commandOf, referenceOptions, slowOf } from './adapter.js';
import { referenceCommand, type ReferenceFlags } from '../runner/bundled.js';
import { knownIn, readBaseline, writeBaseline, type BaselineFile } from './baseline-file.js';
import { directoryOf } from './directory.js';
import { EXIT_CODES, tell } from '../exit.js';
import { knownFaults } from './known-faults.js';
import { checkOutputFile } from './output-file.js';
import { crashProgress, progressBar } from './progress.js';
import { palette, printJson, printText } from '../print.js';

interface Flags extends ReferenceFlags {
  readonly profile: Profile;
  readonly run: readonly string[];
  readonly skip: readonly string[];
  readonly vectors?: string;
  readonly scenarios?: string;
  readonly crash: string;
  readonly crashTime?: number;
  readonly strace?: boolean;
  readonly data?: string;
  readonly out: string;
  readonly seed?: string;
  readonly slow: number;
  readonly jobs: number;
  readonly json?: boolean;
  readonly figures?: boolean;
  readonly failFast?: boolean;
  readonly baseline?: string;
  readonly record?: boolean;
}

const seedOf = (text: string): string => {
  if (!/^(?:[0-9a-fA-F]{2}){1,64}$/.test(text)) throw new UsageError(`--seed: expected 1 to 64 bytes in hex, got "${text}"`);
  return text.toLowerCase();
};

const MOST_JOBS = 64;
const jobsOf = (text: string): number => {
  const jobs = /^[1-9]\d?$/.test(text) ? Number(text) : 0;
  if (jobs < 1 || jobs > MOST_JOBS) throw new UsageError(`--jobs: expected a number from 1 to ${MOST_JOBS}, got "${text}"`);
  return jobs;
};

const crashOf = (text: string): string => {
  if (text === '') throw new UsageError('--crash: expected "all", "none" or a crash point, got nothing');
  return text;
};

const UNITS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000 };
const timeOf = (text: string): number => {
  const [, number = '', unit = ''] = /^([1-9]\d{0,4})([smh])$/.exec(text) ?? [];
  const ms = Number(number) * (UNITS[unit] ?? 0);
  if (ms === 0) throw new UsageError(`--crash-time: expected a time such as 90s, 5m or 1h, got "${text}"`);
  return ms;
};

const also = (text: string, before: readonly string[]): readonly string[] => [...before, text];

export function register(program: Command): void {
  referenceOptions(program.command('run'))
    .description('test an implementation through its adapter; without a command, test the bundled reference')
    .usage('[options] -- COMMAND [ARG...]')
    .argument('[command...]', 'the adapter and its arguments; no shell is used')
    .addOption(new Option('--profile <profile>', 'which rules the implementation must follow: the proposal as written, or with the repairs').choices(profiles.options).default('repaired'))
    .option('--run <pattern>', 'run only these checks: * matches within a part of an id, ** across parts; clause:ID means those of a clause; @FILE reads one pattern on each line (repeatable)', also, [])
    .option('--skip <pattern>', 'leave out these checks (repeatable)', also, [])
    .option('--vectors <dir>', 'add golden files of your own', directoryOf('--vectors'))
    .option('--scenarios <dir>', 'add scenarios of your own; their ids begin with extra/', directoryOf('--scenarios'))
    .option('--crash <points>', 'also crash the node in scenarios that allow it: at all points, at none, or at one point that the adapter declares', crashOf, 'none')
    .option('--crash-time <time>', 'stop crashing the node after this time, such as 90s, 5m or 1h; the seed decides which scenarios come first', timeOf)
    .option('--strace', 'watch the system calls of the adapter: its log must be synced before it answers that entries are in it (needs strace)')
    .option('--data <dir>', 'directory for the data of the nodes; it must be empty or from an earlier run, and not that of the reports (default: a temporary one)', directoryOf('--data'))
    .option('--out <dir>', 'directory for the reports', directoryOf('--out'), './cutcheck-report')
    .option('--seed <hex>', 'seed of the run (default: random)', seedOf)
    .option('--slow <n>', 'multiply the time limits by n; below 1, the limit of a start stays', slowOf, 1)
    .option('--jobs <n>', 'run up to n adapter processes in parallel', jobsOf, 2)
    .option('--json', 'print only report.json to stdout')
    .option('--figures', 'also print how the checks are spread over chapters, capabilities and formats')
    .option('--fail-fast', 'stop after the first group or scenario that fails')
    .option('--baseline <file>', 'list of known failures: end with exit code 0 as long as these checks fail, in this way, and no others')
    .option('--record', 'write the failures of this run into the list; your remarks stay')
    .addHelpText('after', EXIT_CODES)
    .action(async (operands: string[], flags: Flags) => {
      process.exitCode = await judge(commandOf(operands, flags), flags);
    });
}

async function judge(command: readonly string[] | null, flags: Flags): Promise<number> {
  const library = loadSuite({ ...(flags.vectors !== undefined && { vectors: flags.vectors }), ...(flags.scenarios !== undefined && { scenarios: flags.scenarios }) });
  const baseline = baselineOf(flags, checkIds(library));
  const events: RunEvent[] = [];
  const traced = flags.strace === true ? new TracedSyncs() : null;
  const progress = progressBar();
  try {
    const report = await withSignals((signal) => run({
      library, signal, command: command ?? referenceCommand(flags, flags.profile),
      profile: flags.profile, run: flags.run, skip: flags.skip, crash: flags.crash, data: flags.data ?? null, out: flags.out,
      ...(flags.crashTime !== undefined && { crashMs: flags.crashTime }), onCrashProgress: crashProgress, ...(traced !== null && { traced }),
      seed: flags.seed ?? randomBytes(8).toString('hex'), slow: flags.slow, jobs: flags.jobs, failFast: flags.failFast === true,
      ...(baseline !== null && { baseline: { file: baseline.path, known: knownIn(baseline) } }),
      again: { command, options: optionsAgain(flags) },
      // The reference is compared with itself nowhere, and a part of a run stays one.
      ...command !== null && flags.run.length + flags.skip.length === 0 && flags.failFast !== true && {
        last: async (tell) => tellFirst(tell, { command, profile: flags.profile, slow: flags.slow, signal, checks: library.invariantChecks }),
      },
      onEvent: (event) => {
        if (!isTranscript(event)) events.push(event);
        progress.onEvent(event);
      },
    }));
    progress.stop();
    if (report.problem !== null) tell(report.problem);
    if (flags.json === true) printJson(report);
    else printText(consoleOf(tally(events), report, flags.out, palette(), { known: knownFaults, records: flags.record === true, figures: flags.figures === true }));
    return baseline !== null && flags.record === true ? recorded(baseline, report) : exitCodeOf(report.verdict, report.baseline);
  } finally {
    progress.stop();
    traced?.end();
  }
}

/** The list of known failures, before anything is run. */
function baselineOf({ baseline: path, record = false, failFast = false }: Flags, checks: readonly string[]): BaselineFile | null {
  if (path === undefined) {
    if (record) throw new UsageError('--record: expected --baseline FILE too, the list to write');
    return null;
  }
  if (path === '') throw new UsageError('--baseline: expected a file, got nothing');
  if (failFast) throw new UsageError('--baseline: leave out --fail-fast, which ends the run at the first known failure');
  if (record) checkOutputFile('--baseline', path);
  else if (!existsSync(path)) throw new InputError(`--baseline: there is no file "${path}"; the same command with --record writes it`);
  return readBaseline(path, existsSync(path), checks);
}

/** Writes the list of known failures. After a run without a verdict it stays as it is. */
function recorded(baseline: BaselineFile, { verdict, baseline: compared }: Report): number {
  const told = compared !== undefined && verdict !== 'nothing-ran';
  if (told) writeBaseline(baseline, compared);
  tell(told ? recordedWords(compared) : `${baseline.path} was not written, since the run has no verdict.`);
  return told ? 0 : exitCodeOf(verdict);
}

/** The options that change what a check asks or how long it may take. */
function optionsAgain({ profile, aead, composition, vectors, scenarios, crash, strace, seed, slow }: Flags): string[] {
  return [
    ...(profile === 'repaired' ? [] : ['--profile', profile]), ...(aead === undefined ? [] : ['--aead', aead]),
    ...(composition === undefined ? [] : ['--composition', composition]),
    ...(vectors === undefined ? [] : ['--vectors', vectors]), ...(scenarios === undefined ? [] : ['--scenarios', scenarios]),
    ...(crash === 'none' ? [] : ['--crash', crash]), ...(strace === true ? ['--strace'] : []), ...(seed === undefined ? [] : ['--seed', seed]), ...(slow === 1 ? [] : ['--slow', String(slow)]),
  ];
}
