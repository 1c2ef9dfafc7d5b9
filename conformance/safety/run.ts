/** A run of the profile `safety`: its processes and directories, and its reports. */
import { join } from 'node:path';
import { UsageError } from '../../spec/common/errors.js';
import { packageVersion } from '../../spec/common/package-root.js';
import type { AdapterOfAnyKind } from '../adapters/safety/node-adapter.js';
import { Interrupted, removeAtExit } from '../shared/processes.js';
import { NotDriven } from '../driver/process/sessions.js';
import { isTranscript } from '../driver/events.js';
import { RunLog } from '../driver/log.js';
import { Directories } from '../driver/directories.js';
import { AdapterFault, Connection, type Connect } from './adapter/connection.js';
import { Counterexamples, type CounterexampleOptions } from './failures/counterexamples.js';
import { WATCHED_CASES } from './cases/halt-watch.js';
import { CRASH_CASES } from './crash/coverage.js';
import { requireTracing } from './crash/player.js';
import { Judge, type JudgeOptions } from './judge.js';
import { CheckNames } from './failures/known-failures.js';
import { Notes } from './failures/notes.js';
import { ScenarioFiles, type ScenarioFileOptions } from './failures/scenario-files.js';
import { safetyJunit, safetyPage } from './report/page.js';
import { lacksPlaintextTest, statementOf, strictFailuresOf } from './report/report.js';
import type { SafetyFailure, SafetyReport } from './report/report.js';

/** `replayWith` defaults to `--` and the adapter's command. */
export interface SafetyRun extends JudgeOptions, CounterexampleOptions, ScenarioFileOptions {
  readonly target: AdapterOfAnyKind | readonly string[];
  readonly data?: string | undefined;
  /** Without `data`: where to make a temporary directory, in place of the system's. */
  readonly temporaryRoot?: string | undefined;
  readonly strict?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Gets what was judged until the signal. */
  readonly onInterrupt?: ((report: SafetyReport) => void) | undefined;
}

/** @throws UsageError for an adapter without the profile; InputError; Interrupted */
export async function runSafety(run: SafetyRun): Promise<SafetyReport> {
  const { target, cases, out = null, signal, slow = 1, baseline } = run;
  const command = 'open' in target ? null : [...target];
  if (run.crashStates !== undefined) requireCrashTools(command);
  const [started, begun] = [new Date().toISOString(), performance.now()];
  const directories = Directories.below(run.data ?? null, out, run.temporaryRoot);
  const endWatch = run.data === undefined ? removeAtExit(directories.root) : undefined;
  const connections: Connection[] = [];
  let log: RunLog | undefined;
  try {
    log = new RunLog(out);
    const { add, events } = log;
    const numbers = naturals();
    const connect: Connect = (changed) => {
      const connection = new Connection({
        target, slow, out, dataRoot: directories.root, ...signal && { signal }, ...changed,
        nextNumber: () => numbers.next().value,
        onEvent: (event) => { if (!isTranscript(event)) add(event); },
      });
      connections.push(connection);
      return connection;
    };
    const checks = new CheckNames([...cases.keys(), ...CRASH_CASES.keys(), ...WATCHED_CASES.keys()]);
    const replayWith = command === null ? undefined : run.replayWith ?? ['--', ...command];
    const files = new ScenarioFiles({ out: run.out, replayWith });
    const counterexamples = new Counterexamples(files, run);
    const notes = new Notes(files);
    // A store in this process may have global state.
    const jobs = command === null ? 1 : run.jobs;
    const tools = { connect, command, slow, directories, counterexamples, notes, checks };
    const judge = new Judge({ ...run, jobs }, tools);
    const end = await judge.all().catch((error: unknown) => {
      directories.space.throwIfCauseOf(error);
      if (error instanceof NotDriven || error instanceof Interrupted) return error;
      throw error;
    });
    await Promise.all(connections.map((connection) => connection.close()));

    const { badReplies, excused, remarks } = notes;
    const afterCrash = badReplies[0] && `after a crash, ${badReplies[0].problem}`;
    const atBye = connections.find(({ byeProblem }) => byeProblem !== null)?.byeProblem;
    const problem = (end instanceof Error ? end.message : undefined) ?? atBye ?? afterCrash ?? null;
    if (problem !== null && !(end instanceof Interrupted)) directories.space.throwIfFull(problem);
    const implementation = judge.hello && { ...judge.hello.implementation, safety: judge.hello.safety };
    const found = counterexamples.describe();
    const failures = found.map(({ failure }) => withHint(failure, judge.hintForEntries));
    const stderr = events.flatMap((event) =>
      event.type === 'stop' && event.stderr ? join(out ?? '', event.stderr) : []);
    const statement = statementOf(judge, problem, failures, notes.save());
    const tested = judge.tested(lacksPlaintextTest(statement));
    const report: SafetyReport = {
      schema: 1, profile: 'safety', suite: { version: packageVersion() }, started,
      duration_ms: Math.round(performance.now() - begun), command, implementation, problem,
      ...end instanceof AdapterFault && end.trace !== undefined && { stack: end.trace },
      ...statement, notes: [...statement.notes, ...remarks], failures,
      ...excused.length > 0 && { excused },
      ...run.strict === true && { strict_failures: strictFailuresOf(statement) },
      ...badReplies.length > 0 && { bad_replies: badReplies },
      ...stderr.length > 0 && { stderr: stderr.sort() },
      ...baseline && problem === null && { baseline: baseline.compare(counterexamples.failures, tested) },
    };
    if (out !== null) {
      log.write({
        'report.json': `${JSON.stringify(report, null, 2)}\n`,
        'junit.xml': safetyJunit(report),
        'report.html': safetyPage(report, found.map(({ frames }) => frames)),
      });
    }
    if (run.records === true && problem === null && report.verdict !== 'nothing-ran') {
      baseline?.record(counterexamples.failures, tested, packageVersion());
    }
    if (!(end instanceof Interrupted)) return report;
    run.onInterrupt?.(report);
    throw Object.assign(end, { report: out && join(out, 'report.json') });
  } finally {
    await Promise.all(connections.map((connection) => connection.close()));
    log?.close();
    directories.end();
    await endWatch?.();
  }
}

/** @throws UsageError */
function requireCrashTools(command: readonly string[] | null): void {
  if (command !== null) return requireTracing('--crash all');
  throw new UsageError('crash: expected a command, since strace traces a process, got an adapter in this process; '
    + 'call serveAdapter(adapter) in a file of its own, and pass the command that runs it');
}

const withHint = (failure: SafetyFailure, hint: string | null): SafetyFailure =>
  hint === null || failure.property !== 'no-plaintext' || failure.entry === undefined ? failure
    : { ...failure, got: `${failure.got} (${hint})` };

function* naturals(): Generator<number, never> {
  for (let number = 1; ; number += 1) yield number;
}
