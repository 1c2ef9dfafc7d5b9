/** Checks the crash states of a few scenarios, without the control runs and the shrinking of a whole run. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { packageRoot } from '../../../spec/common/package-root.js';
import { Connection, type Connect } from '../../../conformance/safety/adapter/connection.js';
import { safetyCases } from '../../../conformance/safety/cases/cases.js';
import type { Played, Script } from '../../../conformance/safety/cases/play.js';
import { CrashCheck, type CrashOptions } from '../../../conformance/safety/crash/check.js';
import type { CrashCounts } from '../../../conformance/safety/crash/coverage.js';
import { CrashPlayer } from '../../../conformance/safety/crash/player.js';
import { Directories } from '../../../conformance/driver/directories.js';

const probe = spawnSync('python3', ['-c', 'import sqlite3, sys; print(sys.executable)'], { encoding: 'utf8' });
export const hasPython = probe.status === 0;
/** The interpreter itself. `python3` may be a shell script, which is slow under strace. */
export const PYTHON = hasPython ? probe.stdout.trim() : 'python3';

/** The command of python/adapter.py. */
export const pythonStore = (...args: readonly string[]): string[] =>
  [PYTHON, '-B', '-S', join(packageRoot(), 'test/safety/crash-states/python/adapter.py'), ...args];

export async function withPlayer<Result>(
  command: readonly string[], work: (player: CrashPlayer) => Promise<Result>,
): Promise<Result> {
  const directories = Directories.below(null, null);
  const slow = 10;
  const connect: Connect = (changed) => new Connection({
    target: command, slow, out: null, dataRoot: directories.root, nextNumber: () => 1, onEvent() {}, ...changed,
  });
  const player = new CrashPlayer(connect(), { command, connect, directories, slow });
  try {
    return await work(player);
  } finally {
    await player.recorder.close();
    await player.connection.close();
    directories.end();
  }
}

export interface Checked {
  readonly counts: CrashCounts;
  /** The lines of the verdict: what was not tested, and the notes. */
  readonly verdict: string;
  /** For each failure: its case and property, the step with the crash, and the message. */
  readonly failures: readonly string[];
  readonly badReplies: readonly Played[];
}

/** @param scenarios built-in ones by their id without `safety/` @param endsAt the failure that ends the check */
export function checkStates(
  command: readonly string[], scenarios: readonly (string | Script)[], options: CrashOptions, endsAt = /./,
): Promise<Checked> {
  const builtIn = safetyCases();
  const cases = scenarios.map((one) => typeof one === 'string'
    ? [`safety/${one}`, builtIn.get(`safety/${one}`) as Script] as const : ['safety/own', one] as const);
  const failures: string[] = [];
  const badReplies: Played[] = [];
  const check = new CrashCheck(cases, options, {
    onChecked() {},
    onBadReply: (played) => badReplies.push(played),
    onViolation(id, { sentences }, { property, message }) {
      const failure = `${id}/${property}: ${sentences.at(-1)} ${message}`;
      failures.push(failure);
      return Promise.resolve(endsAt.test(failure));
    },
  });
  return withPlayer(command, async (player) => {
    const { safety } = await player.connection.hello();
    await check.run([player]);
    const verdict = [...check.coverage.gaps(safety), ...check.coverage.notes].join('\n');
    return { counts: check.coverage.counts(safety), verdict, failures, badReplies };
  });
}
