/**
 * The sweep of injected faults under the profile `safety`. Each fault gets a run of its own. Two laws hold:
 *
 * 1. A fault fails the run, or the report names its excuse. `KINDS` pins the names that each kind of play may give.
 * 2. Where a halt fails the run, every worse answer to the same request fails it too. Only strace excuses a hang.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import type { AdapterOfAnyKind } from '../../conformance/adapters/safety/node-adapter.js';
import { parseBaseline } from '../../conformance/driver/baseline-file.js';
import { safetyCases, schedules } from '../../conformance/safety/cases/cases.js';
import type { Script } from '../../conformance/safety/cases/play.js';
import { KnownFailures } from '../../conformance/safety/failures/known-failures.js';
import type { Excuse } from '../../conformance/safety/oracle/excuses.js';
import { safetyExitCode, type SafetyReport } from '../../conformance/safety/report/report.js';
import { runSafety, type SafetyRun } from '../../conformance/safety/run.js';
import { stepsOf } from '../../conformance/safety/suite/notation.js';
import type { Ending } from '../../conformance/safety/suite/scenario.js';
import { Draws } from '../../conformance/shared/faults/draws.js';
import { Interrupted } from '../../conformance/shared/processes.js';
import * as stores from '../safety/crash-states/stores.js';
import { byTag } from './safety-designs.js';
import { ERRORS, INJECTED, Saboteur, type Injection, type Place } from './safety-saboteur.js';
import { withTimers } from './safety-timers.js';
import { SEED } from './seed.js';
import { withStrace } from './strace.js';

export interface Setup extends Partial<SafetyRun> {
  readonly store: AdapterOfAnyKind;
  readonly cases: SafetyRun['cases'];
  /** The text of a list of known failures. */
  readonly list?: string;
  readonly playsControlRuns?: boolean;
}

interface Kind {
  readonly draw: (draws: Draws) => Setup;
  /** The requests to aim at. Default: all after the control runs. */
  readonly aims?: (places: readonly Place[]) => readonly Place[];
  /** The names that may excuse a fault. */
  readonly excuses?: readonly (Excuse | 'known')[];
  /** The run first records its own failures, and then has that list. */
  readonly hasList?: boolean;
  readonly needsStrace?: boolean;
}

// Only the model of the disk needs the fsyncs, and in memory they cost nothing.
const home = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'cutcheck-safety-sweep-'));
process.on('exit', () => rmSync(home, { recursive: true, force: true }));
export const LIST = join(home, 'known.txt');

const CONTROL_RUNS = 'the control runs';
const ALL = safetyCases();
/** The control runs have a kind of their own, so all other runs share those of the first. */
const memo = {};

export const builtIn = (id: string): Setup['cases'] => new Map([[`safety/${id}`, ALL.get(`safety/${id}`) as Script]]);
export const own = (steps: string, more: Partial<Script> = {}): Setup['cases'] =>
  new Map([['extra/own', { title: 'A scenario of the user', steps: stepsOf(steps), ...more }]]);

export const withFiles = (name: 'stateFile' | 'ownFiles', variant: string) => ({
  store: stores[name](variant),
  target: [process.execPath, join(packageRoot(), 'dist/test/safety/crash-states/serve.js'), name, variant],
});

export const ending = (ends: Ending): Setup =>
  ({ store: stores.ownFiles('own'), cases: own('n1 elect, n1 cutover!', { ends }) });
export const leaking = (): Setup => ({ store: byTag('new-leader-does-not-wait'), cases: builtIn('leader/unapplied') });
export const crashing = (variant: string, states: number): Setup =>
  ({ ...withFiles('stateFile', variant), cases: own('n1 elect, n1 write!'), crashStates: { states } });

const where = (holds: (place: Place) => boolean) => (places: readonly Place[]) => places.filter(holds);
const isRestart = ({ phase, isTraced }: Place): boolean => phase === 'crash states' && !isTraced;
const afterFirstReset = (places: readonly Place[]): readonly Place[] =>
  places.slice(places.findIndex(({ op, phase }) => op === 'reset' && phase !== CONTROL_RUNS) + 1);
const inLast = (count: number) => (places: readonly Place[]) => places.slice(-count - 2, -1);

const PLAIN = [...ALL].filter(([id, { steps, ends, onlyWith, generation, awaitsSnapshots, proposal }]) =>
  !id.includes('/random/') && steps.length < 30 && [ends, onlyWith, generation, awaitsSnapshots, proposal]
    .every((field) => field === undefined));
const scenario = (draws: Draws): Setup => ({ store: withTimers(), cases: new Map([draws.pick(PLAIN)]) });
const CRASH = { on: 'n1', kind: 'process-crash', during: 'apply' } as const;

const KINDS: Readonly<Record<string, Kind>> = {
  'a scenario': { draw: scenario },
  'a random schedule': {
    draw: (draws) => ({ store: withTimers(), cases: schedules(1 + draws.below(100), 1) }),
    excuses: ['flipped-bit', 'wrong-key'],
  },
  'the reset after a case': { draw: scenario, aims: where(({ op }) => op === 'reset') },
  'bye': { draw: scenario, aims: where(({ op }) => op === 'bye') },
  'a control run': {
    draw: (draws) => ({ ...scenario(draws), playsControlRuns: true }),
    aims: where(({ op, phase }) => phase === CONTROL_RUNS && op !== 'hello'),
  },
  'the reset after a control run': {
    draw: (draws) => ({ ...scenario(draws), playsControlRuns: true }),
    aims: where(({ op, phase }) => phase === CONTROL_RUNS && op === 'reset'),
  },
  'a flipped bit in an entry': { draw: () => ending('bit-flip'), aims: inLast(6), excuses: ['flipped-bit'] },
  'a flipped bit in a snapshot': { draw: () => ending('snapshot-bit-flip'), aims: inLast(6), excuses: ['flipped-bit'] },
  'a wrong key': { draw: () => ending('wrong-key'), aims: inLast(6), excuses: ['wrong-key'] },
  'a wrong key before the right one': {
    draw: () => ending('wrong-then-right-key'), aims: where(({ hasWrongKey }) => hasWrongKey), excuses: ['wrong-key'],
  },
  'a start after a restore': {
    draw: () => ending('restore'), aims: (places) => places.filter(({ op }) => op === 'open').slice(-3),
    excuses: ['refusal-after-restore'],
  },
  'a case with a known failure': { draw: leaking, hasList: true },
  'the reset after a known failure': {
    draw: () => ({ ...leaking(), list: 'safety/leader/unapplied/no-plaintext answer\n' }),
    aims: where(({ op }) => op === 'reset'),
  },
  'the plays that repeat and shrink a failure under --record': {
    draw: () => ({ ...leaking(), list: '', records: true }), aims: afterFirstReset,
  },
  'a recording under strace': {
    draw: () => crashing('correct', 2), aims: where(({ isTraced, op }) => isTraced && op !== 'hello'),
    excuses: ['strace'], needsStrace: true,
  },
  'the end of a recording under strace': {
    draw: () => crashing('correct', 2), aims: where(({ isTraced, op }) => isTraced && /^(reset|bye)$/.test(op)),
    excuses: ['strace'], needsStrace: true,
  },
  'a restart from a crash state': {
    draw: () => crashing('correct', 4), aims: where(isRestart), excuses: ['first-start'], needsStrace: true,
  },
  'the reset after a crash state': {
    draw: () => crashing('correct', 4), aims: where((place) => isRestart(place) && place.op === 'reset'),
    needsStrace: true,
  },
  'the restarts that study a known failure of a crash state': {
    draw: () => crashing('no-fsync', 6), aims: where(isRestart), excuses: ['first-start', 'known'], hasList: true,
    needsStrace: true,
  },
  "a user's scenario with a crash": {
    draw: () => ({ ...withFiles('stateFile', 'correct'), cases: own('n1 elect, n1 write!', { crash: CRASH }) }),
    excuses: ['first-start', 'strace'], needsStrace: true,
  },
};

/** A new failure decides the run, so it ends there, before the shrinking. */
export async function sabotaged(
  { store, list, playsControlRuns = false, ...run }: Setup,
  aim?: { readonly number: number; readonly injection: Injection },
): Promise<{ readonly report: SafetyReport; readonly places: readonly Place[] }> {
  const saboteur = Saboteur.take(store, aim);
  const abort = new AbortController();
  if (list !== undefined) writeFileSync(LIST, list);
  const listed = list?.split('\n').map((line) => line.split(' ')[0] ?? '') ?? [];
  let interrupted: SafetyReport | undefined;
  const report = await runSafety({
    target: ['in-process'], memo: playsControlRuns ? {} : memo, jobs: 1, slow: 10, temporaryRoot: home,
    signal: abort.signal,
    baseline: list === undefined ? undefined : new KnownFailures(parseBaseline(LIST, list, listed)),
    onStatus: (status) => { saboteur.phase = status; },
    onFailure: () => { if (run.records !== true) abort.abort(); },
    onInterrupt: (soFar) => { interrupted = soFar; },
    ...run,
  }).catch((error: unknown) => {
    if (error instanceof Interrupted && interrupted !== undefined) return interrupted;
    throw error;
  });
  return { report, places: saboteur.places };
}

/** `--record` exits with 0 whatever fails. So there a fault must stop the recording, or go into the list. */
const hasFailed = ({ records }: Setup, report: SafetyReport): boolean => records === true
  ? report.problem !== null || readFileSync(LIST, 'utf8').includes('/no-halt ')
  : [1, 4].includes(safetyExitCode(report));

/** The names under which the report has the fault. An exit just after a halt of the store belongs to that halt. */
function excusesOf({ excused = [], failures }: SafetyReport, { isAfterHalt }: Place, injection: Injection): string[] {
  const named = excused.filter(({ got }) => isAfterHalt || INJECTED.test(got)).map(({ excuse }) => excuse);
  const isKnown = failures.some(({ known, property }) => known === true && property === 'no-halt');
  return named.length === 0 && isKnown && (injection === 'halt' || isAfterHalt) ? ['known'] : [...new Set(named)];
}

async function sweep(t: ExecutionContext, kind: Kind, draws: Draws, errors: readonly Injection[]): Promise<void> {
  let setup = kind.draw(draws);
  if (kind.hasList === true) {
    await sabotaged({ ...setup, list: '', records: true });
    setup = { ...setup, list: readFileSync(LIST, 'utf8') };
  }
  const clean = await sabotaged(setup);
  t.false(hasFailed(setup, clean.report), `without a fault: ${clean.report.problem ?? clean.report.headline}`);
  const place = draws.pick((kind.aims ?? where(({ phase }) => phase !== CONTROL_RUNS))(clean.places));

  let haltFails = false;
  // An adapter need not implement `bye`.
  const fitting = errors.filter((error) => error !== 'unsupported' || place.op !== 'bye');
  for (const injection of ['halt', ...fitting] as const) {
    const { report, places } = await sabotaged(setup, { number: place.number, injection });
    const fault = `${injection} at ${JSON.stringify(place)} of ${[...setup.cases.keys()].join()}`;
    t.is(places[place.number]?.op, place.op, `${fault} was not injected`);
    const fails = hasFailed(setup, report);
    if (injection === 'halt') haltFails = fails;
    if (injection === 'exception' && report.failures.length === 0) t.is(safetyExitCode(report), 4, fault);
    if (fails) continue;

    const names = excusesOf(report, place, injection);
    const isSlowness = injection === 'hang' && place.isTraced;
    t.true(names.length > 0, `${fault} has escaped`);
    t.deepEqual(names.filter((name) => !kind.excuses?.some((one) => one === name)), [], fault);
    t.true(isSlowness || injection === 'halt' || injection === 'death', `${fault} is excused by ${names.join()}`);
    t.true(isSlowness || !haltFails, `${fault} passes, although a halt there fails`);
  }
}

/** A run whose control runs all others share. */
export const playControlRuns = () => sabotaged({ store: withTimers(), cases: new Map() });

/** Declares a test for each kind of play. Presubmit has one place of each, and fewer faults under strace. */
export function sweepSafety(part: 'presubmit' | 'whole'): void {
  test.before(async () => { await playControlRuns(); });
  for (const [name, kind] of Object.entries(KINDS)) {
    const isCostly = kind.needsStrace === true;
    const rounds = part === 'presubmit' ? 1 : isCostly ? 2 : 5;
    const declare = isCostly ? withStrace : test.serial;
    declare(`a fault fails the run, or has a named excuse: ${name}`, async (t: ExecutionContext) => {
      const draws = new Draws(SEED, `${part} ${name}`);
      for (let round = 0; round < rounds; round += 1) {
        await sweep(t, kind, draws, part === 'presubmit' && isCostly ? [draws.pick(ERRORS)] : ERRORS);
      }
    });
  }
}
