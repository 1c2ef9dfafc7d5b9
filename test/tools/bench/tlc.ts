/** `cutcheck model` against plain TLC on the same configuration. CPU time varies less with load than wall time. */
import { execFile } from 'node:child_process';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { promisify } from 'node:util';
import { models, MODULES, type ModelName } from '../../../conformance/models/models.js';
import { findJar } from '../../../conformance/models/tlc/jar.js';
import { findJava } from '../../../conformance/models/tlc/java.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { aim, quotient, table } from './figures.js';

const QUESTIONS: readonly (readonly [model: ModelName, ...options: string[]])[] = [
  ['barrier', '--property', 'I12'],
  ['members', '--bound', 'nodes=3'],
  ['cutover', '--bound', 'nodes=5', 'rotations=0'],
];

interface Timed { readonly stdout: string; readonly seconds: number }

/** User and system time of a command and its children: the last line of the shell's `times`. */
async function timed(cwd: string, command: readonly string[]): Promise<Timed> {
  const { stdout } = await promisify(execFile)('sh', ['-c', '"$@" && times', 'sh', ...command], { cwd });
  const parts = [...(stdout.trim().split('\n').at(-1) ?? '').matchAll(/(\d+)m([\d.]+)s/g)];
  const seconds = parts.reduce((sum, [, minutes, rest]) => sum + Number(minutes) * 60 + Number(rest), 0);
  return { stdout, seconds };
}

export async function benchTlc(): Promise<void> {
  const [java, jar] = await Promise.all([findJava(), findJar()]);
  const own = await mkdtemp(join(tmpdir(), 'cutcheck-bench-'));
  try {
    await cp(MODULES, own, { recursive: true });
    await mkdir(join(own, 'tmp'));
    const rows: string[][] = [];
    for (const question of QUESTIONS) {
      const ask = [process.execPath, join(packageRoot(), 'dist/conformance/cli/main.js'), 'model', ...question];
      const { stdout: config } = await promisify(execFile)(process.execPath, [...ask.slice(1), '--config']);
      await writeFile(join(own, 'question.cfg'), config);
      const tlc = [java.command, '-XX:+UseParallelGC', '-Djava.io.tmpdir=tmp', '-cp', jar.path, 'tlc2.TLC'];
      // At the same time, so that both meet the same load.
      const [plain, ours] = await Promise.all([
        timed(own, [...tlc, '-config', 'question.cfg', basename(models[question[0]].module)]), timed(own, ask),
      ]);
      const states = /holds in all (\d+) states/.exec(ours.stdout)?.[1] ?? 'none';
      if (!plain.stdout.includes(` ${states} distinct states found, 0`)) {
        throw new Error(`${question.join(' ')}: expected ${states} states from plain TLC too, got another result`);
      }
      const ratio = quotient([plain.seconds, ours.seconds], 1);
      const seconds = [plain, ours].map((one) => one.seconds.toFixed(1));
      rows.push([question.join(' '), states, ...seconds, ratio.toFixed(2), aim(ratio, 1)]);
    }
    console.log('\nCPU seconds with one worker, one run each');
    table(['question', 'states', 'plain TLC', 'cutcheck model', 'ratio', 'aim'], rows);
  } finally {
    await rm(own, { recursive: true, force: true });
  }
}
