/**
 * A run of the profile `safety`: the positive control, the cases on as many adapter processes as there are jobs, the
 * shrinking of failures, and the reports.
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { packageVersion } from '../../../spec/common/package-root.js';
import { shellWords } from '../../../spec/common/text.js';
import type { NodeAdapter } from '../../adapters/safety/node-adapter.js';
import type { SafetyHello } from '../../protocol/safety.js';
import { safetyScenarioText } from '../../suite/safety/files.js';
import type { SafetyScenario } from '../../suite/safety/scenario.js';
import { controlSteps } from '../../suite/safety/scenarios.js';
import { NotDriven } from '../process/sessions.js';
import type { Progress } from '../progress.js';
import type { Compared } from '../report/baseline.js';
import { isTranscript, type KnownFailure } from '../report/events.js';
import { RunLog, writable } from '../report/log.js';
import { Directories } from '../scenarios/directories.js';
import { lackedBy } from './cases.js';
import { Connection } from './connection.js';
import { safetyJunit, safetyPage } from './page.js';
import { Player, type Frame, type Played, type Script } from './play.js';
import { clauseOf, PROPERTIES, type Violation } from './properties.js';
import { statementOf, type CaseResult, type SafetyFailure, type SafetyReport } from './report.js';
import type { Place } from './search.js';

export interface SafetyRun {
  readonly target: NodeAdapter | readonly string[];
  readonly cases: ReadonlyMap<string, Script>;
  /** Default: all. */
  readonly selected?: ReadonlySet<string>;
  /** What follows the file in the command that replays a failure. Default: `--` and the adapter's command. */
  readonly replayWith?: readonly string[] | undefined;
  readonly baseline?: { readonly file: string; readonly known: readonly KnownFailure[] } | undefined;
  readonly out?: string | undefined;
  readonly data?: string | undefined;
  readonly slow?: number | undefined;
  readonly jobs?: number | undefined;
  readonly failFast?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

/** So many kinds of failure are shrunk in one run. */
const MOST_SHRUNK = 4;
/** The folder of a report that has the counterexamples. */
const SAVED = 'safety';

interface Failed extends Played { readonly id: string; readonly script: Script; readonly violation: Violation }

/** @throws UsageError for an adapter without the profile; InputError; Interrupted */
export async function runSafety(run: SafetyRun): Promise<SafetyReport> {
  const { target, cases, out = null, signal, slow = 1 } = run;
  const [started, begun] = [new Date().toISOString(), performance.now()];
  const directories = Directories.below(run.data ?? null, out);
  const connections: Connection[] = [];
  let log: RunLog | undefined;
  try {
    const { add } = log = new RunLog(out);
    let processes = 0;
    const connect = (): Connection => {
      const connection = new Connection({
        target, slow, out, dataRoot: directories.root, ...signal && { signal },
        nextNumber: () => processes += 1,
        onEvent: (event) => { if (!isTranscript(event)) add(event); },
      });
      connections.push(connection);
      return connection;
    };
    const judge = new Judge(run, connect, directories);
    const problem = await judge.all().catch((error: unknown) => {
      if (error instanceof NotDriven) return error.message;
      throw error;
    });
    const results = [...cases].map(([id, { title }]): CaseResult =>
      judge.results.get(id) ?? { id, title, ms: 0, verdict: 'deselected', flipsBit: false });
    const implementation = judge.hello && { ...judge.hello.implementation, safety: judge.hello.safety };
    const failures = failuresOf(run, judge);
    const report: SafetyReport = {
      schema: 1, profile: 'safety', suite: { version: packageVersion() }, started,
      duration_ms: Math.round(performance.now() - begun), command: 'open' in target ? null : [...target],
      implementation, problem, ...statementOf({ implementation, problem, results, blind: judge.blind }),
      cases: results.map(({ id, title, verdict, ms }) => ({ id, title, verdict, ms })), failures,
      ...run.baseline && problem === null && { baseline: compare(run.baseline, failures, judge.results) },
    };
    if (out !== null) {
      log.write({
        'report.json': `${JSON.stringify(report, null, 2)}\n`,
        'junit.xml': safetyJunit(report),
        'report.html': safetyPage(report, new Map([...judge.shrunk].map(([id, { frames }]) => [id, frames]))),
      });
    }
    return report;
  } finally {
    await Promise.all(connections.map((connection) => connection.close()));
    log?.close();
    await directories.end();
  }
}

interface Counterexample { readonly scenario: SafetyScenario; readonly frames: readonly Frame[]; readonly got: string }

class Judge {
  hello: SafetyHello | null = null;
  blind: readonly Place[] = [];
  readonly results = new Map<string, CaseResult>();
  readonly failed: Failed[] = [];
  readonly shrunk = new Map<string, Counterexample>();
  readonly #run: SafetyRun;
  readonly #connect: () => Connection;
  readonly #directories: Directories;

  constructor(run: SafetyRun, connect: () => Connection, directories: Directories) {
    this.#run = run;
    this.#connect = connect;
    this.#directories = directories;
  }

  /** @returns how an adapter broke down at its end, if one did @throws NotDriven, Interrupted */
  async all(): Promise<string | null> {
    const { target, cases, selected, jobs = 2, failFast = false, onProgress } = this.#run;
    const first = this.#connect();
    const { safety } = this.hello = await first.hello();
    const player = new Player(first, this.#directories);
    this.blind =
      blindPlaces(await player.play({ title: '', steps: controlSteps() }, { control: true, stepsOnly: true }));

    const queue: [string, Script][] = [];
    for (const [id, script] of cases) {
      if (lackedBy(safety, script) !== undefined) {
        this.results.set(id, { id, title: script.title, ms: 0, verdict: 'unsupported', flipsBit: false });
      } else if (selected?.has(id) !== false) queue.push([id, script]);
    }
    const total = queue.length;
    onProgress?.({ done: 0, total, current: '' });
    const work = async (connection: Connection): Promise<void> => {
      for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
        onProgress?.({ done: total - queue.length, total, current: next[0] });
        const violation = await this.#judge(new Player(connection, this.#directories), ...next);
        if (violation !== null && (failFast || violation.hung)) queue.length = 0;
      }
    };
    const more = 'open' in target || failFast ? 0 : Math.max(0, Math.min(jobs, total) - 1);
    const connections = [first, ...Array.from({ length: more }, this.#connect)];
    const ends = await Promise.allSettled(connections.map((one) => work(one).finally(() => { queue.length = 0; })));
    const order = [...cases.keys()];
    this.failed.sort((one, other) => order.indexOf(one.id) - order.indexOf(other.id));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;

    await this.#shrink(player);
    const breakdowns = await Promise.all(connections.map((connection) => connection.close()));
    return breakdowns.map((one) => one && `${one}, at "bye".`).find((one) => one !== null) ?? null;
  }

  async #judge(player: Player, id: string, script: Script): Promise<Violation | null> {
    const begun = performance.now();
    const played = await player.play(script);
    const { violation } = played;
    if (violation !== null) this.failed.push({ ...played, id, script, violation });
    this.results.set(id, {
      id, title: script.title, ms: Math.round(performance.now() - begun), flipsBit: script.ends === 'bit-flip',
      verdict: violation === null ? 'passed' : 'failed', ...violation && { violated: violation.property },
    });
    return violation;
  }

  /** Shrinks the first failure of each kind. Known failures are no news. */
  async #shrink(player: Player): Promise<void> {
    const kinds = new Set<string>();
    const known = new Set(this.#run.baseline?.known.map(({ check }) => check));
    for (const failed of this.failed) {
      const { id, script, violation } = failed;
      if (kinds.has(violation.kind) || kinds.size === MOST_SHRUNK || known.has(checkOf(failed))) continue;
      kinds.add(violation.kind);
      const scenario = await player.shrink(script, failed);
      const frames: Frame[] = [];
      const again = await player.play(scenario, { onFrame: (frame) => { frames.push(frame); } });
      const got = again.violation?.message
        ?? `${violation.message} (not repeated on replay: does the store report idle?)`;
      this.shrunk.set(id, { scenario: { ...scenario, steps: again.steps }, frames, got });
    }
  }
}

/** Where the search cannot be trusted: it misses a write from before the cutover. */
function blindPlaces({ search: { readable }, acknowledged }: Played): Place[] {
  const places = new Map<Place, ReadonlySet<string>>([['entries', new Set()], ...readable]);
  return [...places].filter(([, keys]) => !acknowledged.some((key) => keys.has(key))).map(([place]) => place);
}

const checkOf = ({ id, violation }: Failed): string => `${id}/${violation.property}`;

/** Saves the counterexamples, if the run has a directory for reports. @throws InputError */
function failuresOf({ out, target, replayWith }: SafetyRun, { failed, shrunk }: Judge): SafetyFailure[] {
  const texts = new Map<string, string>();
  const failures = failed.map((one): SafetyFailure => {
    const { id, violation: { property, message } } = one;
    const small = shrunk.get(id);
    const name = `${id.replace(/^safety\//, '').replace(/[^\w-]+/g, '-')}.json`;
    const file = small === undefined || out === undefined ? undefined : join(out, SAVED, name);
    if (small !== undefined && file !== undefined) texts.set(file, safetyScenarioText(small.scenario));
    const again = 'open' in target ? undefined
      : shellWords(['cutcheck', 'replay', file ?? id, ...replayWith ?? ['--', ...target]]);
    return {
      check: checkOf(one), case: id, property, clause: clauseOf(property), expected: PROPERTIES[property],
      got: small?.got ?? message, steps: small?.frames.map(({ sentence }) => sentence) ?? [],
      ...file !== undefined && { scenario: file }, ...again !== undefined && { again },
    };
  });
  // Counterexamples of earlier runs stay: users replay them while they repair the store.
  if (out !== undefined && texts.size > 0) {
    writable(out, () => {
      mkdirSync(join(out, SAVED), { recursive: true });
      for (const [file, text] of texts) writeFileSync(file, text);
    });
  }
  return failures;
}

/** A known failure is one property in one case. So it can hide no other case, and no other property. */
function compare(
  { file, known }: NonNullable<SafetyRun['baseline']>, failures: readonly SafetyFailure[], results: Judge['results'],
): Compared {
  const [listed, failing] = [known, failures].map((rows) => new Set(rows.map(({ check }) => check)));
  const absent = known.filter(({ check }) => failing?.has(check) !== true);
  const ran = (check: string): boolean =>
    /passed|failed/.test(results.get(check.slice(0, check.lastIndexOf('/')))?.verdict ?? '');
  const over = absent.filter(({ check, gone }) => gone === true || ran(check));
  return {
    file, same: known.length - absent.length, untested: absent.length - over.length,
    differing: [
      ...failures.filter(({ check }) => listed?.has(check) !== true)
        .map(({ check }) => ({ check, is: 'new' as const, now: 'answer' })),
      ...over.map(({ check, gone, fails }) =>
        ({ check, is: gone === true ? 'gone' as const : 'passes' as const, known: fails })),
    ],
  };
}
