/**
 * The trials of the runner: one run against the puppet for each way to misbehave. The runner must see it, name it, keep
 * it to the group in which it happened, come to its end in time, and leave no process behind.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { verdictsOf } from '../drive.js';
import type { Finding } from '../kills.js';
import { misbehaviours, type Kind } from './misbehaviours.js';
import { inParallel } from '../parallel.js';
import { CASES_HERE, CHECK_HERE, leaderTrial, nodeTrial, SCENARIO_HERE, vectorTrial } from './trial-suites.js';

/** Longest that a trial may take: three lost processes with all their graces take half a minute, and on a busy machine many times that. */
const BOUND_MS = 300_000;
/** Where a time-out is what is waited for, less than the usual patience does. */
const IMPATIENT = 0.4;
const patience = (kind: Kind): number => ['hangs', 'ignores-sigterm', 'stays-silent', 'node-hangs'].includes(kind) ? IMPATIENT : 1;

const TRIALS = {
  L0: { suite: vectorTrial, crash: null, declared: { level: 'L0', formats: { puppet: ['codec'] } } },
  L1: { suite: nodeTrial, crash: 'all', declared: { level: 'L1', caps: ['disk.virtual', 'crash.points'] } },
  L2: { suite: leaderTrial, crash: 'all', declared: { level: 'L2', caps: ['disk.virtual', 'crash.points'] } },
} as const;

/** The command of the puppet. @param module URL of the module with its faults @param declared members of its answer to `hello` */
export const puppetCommand = (module: string, name: string, declared: object, pids: string): readonly string[] =>
  [process.execPath, fileURLToPath(new URL('puppet.js', import.meta.url)), module, name, JSON.stringify(declared), pids];

const FAULTS = new URL('misbehaviours.js', import.meta.url).href;

/** The result of a trial. */
export interface Outcome {
  readonly verdict: string;
  readonly problem: string | null;
  /** Ids of the checks that did not pass, and of the cases in them, with the kinds of their failures. */
  readonly failures: readonly { readonly check: string; readonly case?: string; readonly kind: string }[];
  readonly ended: boolean;
  readonly leftBehind: readonly number[];
}

/** What is wrong with the runner, judging by a trial. */
export function judgeTrial(kind: Kind, { verdict, problem, failures, ended, leftBehind }: Outcome): Finding[] {
  const finding = (says: string): Finding => ({ part: 'puppet', subject: kind, says });
  const found = leftBehind.length === 0 ? [] : [finding(`${leftBehind.length === 1 ? 'a process' : `${leftBehind.length} processes`} still running after the run`)];
  if (!ended) return [finding(`the run did not end within ${BOUND_MS / 1000} s`), ...found];
  const { due, level } = misbehaviours[kind];
  if (due === 'conformant') {
    if (verdict !== 'conformant') found.push(finding(`is allowed, and the verdict is ${verdict}: ${problem ?? failures.map(({ check, kind: how }) => `${check} ${how}`).join(', ')}`));
    return found;
  }
  if ('problem' in due) {
    if (verdict !== 'not-driven') found.push(finding(`expected the verdict not-driven, got ${verdict}`));
    else if (!due.problem.test(problem ?? '')) found.push(finding(`expected a message that matches ${due.problem.source}, got "${problem ?? ''}"`));
    return found;
  }
  if (verdict !== 'nonconformant') found.push(finding(`expected the verdict nonconformant, got ${verdict}${problem === null ? '' : ` (${problem})`}`));
  const isHere = (failure: Outcome['failures'][number]): boolean => level === 'L0' ? failure.check === CHECK_HERE : failure.case?.split('@')[0] === SCENARIO_HERE;
  const here = failures.filter(isHere);
  if ((level === 'L0' ? here.length !== CASES_HERE : here.length === 0) || here.some((failure) => failure.kind !== due.failure)) {
    const what = level === 'L0' ? `${CASES_HERE} failed cases` : 'a failed scenario';
    found.push(finding(`expected ${what} of the kind ${due.failure}, got ${here.length === 0 ? 'none' : here.map((failure) => failure.kind).join(', ')}`));
  }
  const beyond = failures.filter((failure) => !isHere(failure));
  if (beyond.length > 0) found.push(finding(`also fails ${beyond.map(({ check }) => check).join(', ')}, where the adapter behaves correctly`));
  return found;
}

export interface TrialsOptions {
  readonly jobs?: number;
  readonly signal?: AbortSignal;
  readonly onTrial?: (done: number, of: number) => void;
}

/** Runs the trials. @returns what is wrong with the runner @throws Interrupted when `signal` is aborted */
export async function trials(kinds: readonly Kind[], options: TrialsOptions = {}): Promise<Finding[]> {
  const found = new Map<Kind, Finding[]>();
  let done = 0;
  // Those that are waited for go first, so that the others run beside them.
  const inOrder = [...kinds].sort((left, right) => patience(left) - patience(right));
  await inParallel(options.jobs ?? 3, inOrder, async (kind) => {
    found.set(kind, judgeTrial(kind, await trial(kind, options.signal)));
    options.onTrial?.(done += 1, kinds.length);
  });
  return kinds.flatMap((kind) => found.get(kind) ?? []);
}

async function trial(kind: Kind, signal?: AbortSignal): Promise<Outcome> {
  const { suite, crash, declared } = TRIALS[misbehaviours[kind].level];
  const directory = mkdtempSync(join(tmpdir(), 'cutcheck-puppet-'));
  const pids = join(directory, 'pids');
  const over = new AbortController();
  const interrupt = new AbortController();
  const late = after(BOUND_MS, null, { signal: over.signal }).catch(() => null);
  try {
    const ends = AbortSignal.any(signal === undefined ? [interrupt.signal] : [interrupt.signal, signal]);
    const outcome = await Promise.race([verdictsOf(puppetCommand(FAULTS, kind, declared, pids), suite, { crash, slow: patience(kind), signal: ends }), late]);
    // A run that does not come to its end is interrupted; what it leaves behind then counts like everything else.
    if (outcome === null) interrupt.abort();
    const noted = existsSync(pids) ? readFileSync(pids, 'utf8').trim().split('\n').map(Number) : [];
    const leftBehind = await survivors(noted);
    if (outcome === null) return { verdict: 'none', problem: null, failures: [], ended: false, leftBehind };
    const failures = outcome.verdicts.flatMap(({ check, case: id, failure }) => failure === undefined ? [] : [{ check, case: id, kind: failure.kind }]);
    return { verdict: outcome.verdict, problem: outcome.problem, failures, ended: true, leftBehind };
  } finally {
    over.abort();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** The processes that still run a moment after the run; they are ended here, being our own. */
export async function survivors(pids: readonly number[]): Promise<number[]> {
  for (let tries = 0; tries < 20 && pids.some(runs); tries += 1) await after(25);
  const left = pids.filter(runs);
  for (const pid of left) {
    try {
      process.kill(pid, 'SIGKILL');
    } catch {
      // It went by itself meanwhile.
    }
  }
  return left;
}

function runs(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
  // One that has ended and was not collected yet by its parent runs no more; only Linux lets us see that.
  const status = `/proc/${pid}/stat`;
  try {
    return !existsSync(status) || !/\) Z /.test(readFileSync(status, 'utf8'));
  } catch {
    return false;
  }
}
