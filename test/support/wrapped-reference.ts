/**
 * The reference behind a wrapper that adds the habits which its arguments name:
 *
 * - `wrong-reason`, `never-restarts`: a restart without encryption, or every restart, is refused for a wrong KEK;
 * - `race=N:A:B`: at the Nth `reset`, it prints a data race between two functions, as Go's detector does;
 * - `panic=N`: the Nth `reset` panics;
 * - `exit=STATUS`: its status after `bye`;
 * - `no-detector`: its kit declares a build without the detector.
 */
import { spawn } from 'node:child_process';
import { writeSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { z } from 'zod';
import { packageRoot } from '../../spec/common/package-root.js';

const habits = process.argv.slice(2);
const valuesOf = (name: string): string[] =>
  habits.flatMap((habit) => habit.startsWith(`${name}=`) ? habit.slice(name.length + 1) : []);

const request = z.object({ id: z.number(), op: z.string(), node: z.string().optional() });
const success = z.looseObject({ ok: z.looseObject({}) });

const reference = join(packageRoot(), 'dist/conformance/adapters/reference/main.js');
const store = spawn(process.execPath, [reference, '--virtual'], { stdio: ['pipe', 'pipe', 'inherit'] });
const replies = createInterface({ input: store.stdout })[Symbol.asyncIterator]();

const access = (kind: string, name: string, line: number): string =>
  `${kind} at 0x00c000012340 by goroutine 7:\n  ${name}()\n      /store/node.go:${line} +0x1\n`;

async function printRaces(resets: number): Promise<void> {
  for (const [at, first = '', second = ''] of valuesOf('race').map((value) => value.split(':'))) {
    if (Number(at) !== resets) continue;
    const accesses = [access('Write', first, resets), access('Previous read', second, resets + 10)];
    writeSync(2, `==================\nWARNING: DATA RACE\n${accesses.join('\n')}==================\n`);
    // The report must arrive before the reply, which has a pipe of its own.
    await setTimeout(100);
  }
}

const withState = new Set<string | undefined>();
let resets = 0;

async function replyTo(line: string): Promise<unknown> {
  const { id, op, node } = request.parse(JSON.parse(line));
  const isRefused = habits.includes('never-restarts')
    || (habits.includes('wrong-reason') && line.includes('"encryption":false'));
  if (op === 'open' && withState.has(node) && isRefused) return { id, refused: { reasons: ['kek-mismatch'] } };
  if (op === 'apply') withState.add(node);
  store.stdin.write(`${line}\n`);
  const reply: unknown = JSON.parse(z.string().parse((await replies.next()).value));
  if (op === 'hello' && habits.includes('no-detector')) {
    return { id, ok: { ...success.parse(reply).ok, kit: { name: 'Go kit', raceDetector: false } } };
  }
  if (op !== 'reset') return reply;
  withState.clear();
  resets += 1;
  await printRaces(resets);
  return valuesOf('panic').includes(`${resets}`) ? { id, fault: { message: 'nil map', panic: true } } : reply;
}

for await (const line of createInterface({ input: process.stdin })) console.log(JSON.stringify(await replyTo(line)));
store.stdin.end();
process.exitCode = Number(valuesOf('exit')[0] ?? 0);
