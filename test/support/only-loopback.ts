/**
 * TLC's distributed mode in a process of its own. Java listens on all network interfaces there, so Linux gives the process a network that has nothing
 * but loopback. Where no such namespace can be made, the tests are skipped.
 *
 * Started as a program, it runs what its argument says, and prints the result.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { runDistributed, type DistributedRun } from '../../conformance/models/tlc/distributed.js';
import type { TlcResult } from '../../conformance/models/tlc/result.js';

/** @param enough a file that is written when so many states were seen */
type Run = Omit<DistributedRun, 'onProgress' | 'signal'> & { readonly enough?: { readonly states: number; readonly file: string } };

/** Arguments of `unshare` that run the command after them with nothing but loopback, and a host name that fits. */
export const ALONE = ['-rnu', 'sh', '-c', 'ip link set lo up && hostname localhost && exec "$@"', 'sh'];

export const hasNamespaces = (): boolean => spawnSync('unshare', [...ALONE, 'true']).status === 0;

export async function distributed(run: Run): Promise<TlcResult> {
  const command = [process.execPath, fileURLToPath(import.meta.url), JSON.stringify(run)] as const;
  const child = spawn('unshare', [...ALONE, ...command], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [printed] = await Promise.all([text(child.stdout), once(child, 'close')]);
  return JSON.parse(printed) as TlcResult;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const { enough, ...run } = JSON.parse(process.argv[2] ?? '') as Run;
  const result = await runDistributed({ ...run, onProgress: ({ distinct }) => { if (enough !== undefined && (distinct ?? 0) > enough.states) writeFileSync(enough.file, ''); } });
  process.stdout.write(JSON.stringify(result));
}
