/**
 * What a rehearsal needs of a store with two Raft groups, for the nodes of cutcheck: a key belongs to one of them.
 *
 * `client ADDRESSES` takes calls as lines of JSON, and `log DIR` prints the log of a node.
 */
import { execFileSync, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { COMMAND } from '../tools/kills/process.js';

const GROUPS = ['a', 'b'] as const;
type Answer = Readonly<Record<string, unknown>> & { readonly id: number; readonly ok: boolean };

/** A write or a read goes to the group of its key; everything else to all of them, and is done when all have done it. */
function client(addresses: string): void {
  const waiting = new Map<number, { left: number; failed: Answer | null }>();
  const programs = GROUPS.map((group) => {
    const program = spawn(process.execPath, [COMMAND, 'admin', 'client', '--endpoint', addresses, '--group', group], { stdio: ['pipe', 'pipe', 'inherit'] });
    createInterface(program.stdout).on('line', (line) => {
      const answer = JSON.parse(line) as Answer;
      const call = waiting.get(answer.id) ?? { left: 1, failed: null };
      call.left -= 1;
      if (!answer.ok) call.failed ??= answer;
      if (call.left > 0) return;
      waiting.delete(answer.id);
      console.log(JSON.stringify(call.failed ?? answer));
    });
    return program;
  });
  createInterface(process.stdin).on('line', (line) => {
    const call = JSON.parse(line) as { readonly id: number; readonly write?: string; readonly read?: string; readonly leader?: true };
    const key = call.write ?? call.read;
    const asked = key !== undefined ? programs.filter((_, at) => at === Number(key.slice(1)) % programs.length) : call.leader === true ? programs.slice(0, 1) : programs;
    waiting.set(call.id, { left: asked.length, failed: null });
    for (const program of asked) program.stdin.write(`${line}\n`);
  }).on('close', () => { for (const program of programs) program.stdin.end(); });
}

function log(directory: string): void {
  for (const group of GROUPS) {
    const entries = JSON.parse(execFileSync(process.execPath, [COMMAND, 'log', directory, '--group', group, '--json'], { encoding: 'utf8', maxBuffer: 1 << 28 })) as readonly object[];
    for (const entry of entries) console.log(JSON.stringify(entry));
  }
}

const [, , role, of = ''] = process.argv;
if (role === 'client') client(of);
else log(of);
