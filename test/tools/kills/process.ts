/** A node as a process of its own: started as a user starts it, and killed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Processes } from '../../../conformance/rehearse/cluster/processes.js';
import { packageRoot } from '../../../spec/common/package-root.js';
import { shellWords } from '../../../spec/common/text.js';
import { addressOf, type Address } from '../../../src/server/listen.js';
import type { Phase } from '../../../src/6E-2/cutover-call.js';

/** The built command. */
export const COMMAND = join(packageRoot(), 'dist', 'conformance', 'cli', 'main.js');

const DYING = fileURLToPath(new URL('dying.js', import.meta.url));

/** The nodes of this program. */
export const processes = new Processes(process.cwd());
process.once('exit', () => { processes.end(); });

/**
 * The shell command that runs a node. The node also ends when this program is killed: its stdin ends then, and `cat` with it.
 *
 * @param args options of `cutcheck node`
 * @param dies a phase of the cutover in which the node ends itself, as `kill -9` does
 * @param version the command of another version; left out: the built one
 */
export const nodeCommand = (args: string, { dies, version = COMMAND }: { readonly dies?: Phase; readonly version?: string } = {}): string =>
  `exec 3<&0; (cat <&3 && kill -9 0) >/dev/null 2>&1 & exec ${shellWords([process.execPath, ...dies === undefined ? [version, 'node'] : [DYING, '--dies', dies]])} ${args} 3<&-`;

/** How a process has ended. */
export type Ended = number | NodeJS.Signals | null;

/** A node that said that it is ready. */
export interface NodeProcess {
  readonly address: Address;
  readonly pid: number;
  /** Milliseconds of processor time that it has used; only Linux tells. */
  readonly processorTime: () => number;
  /** The most MB of memory that it has had; only Linux tells. */
  readonly peakMemory: () => number;
  /** Resolves with how it has ended, also if it was not told to. */
  readonly ended: Promise<Ended>;
  /** All that it has said on stderr so far. */
  readonly said: () => string;
  /** Stops its clock, or lets it go on. */
  readonly freeze: (frozen: boolean) => void;
  /** Ends it at once, as `kill -9` does, and answers when it is gone. */
  readonly kill: () => Promise<Ended>;
  /** Asks it to stop, and answers with its exit code, or the signal that ended it. */
  readonly stop: () => Promise<Ended>;
}

/**
 * Starts `cutcheck node` on a port of the system's choice.
 *
 * @param more options; the last one of a name counts
 * @param fileKb the longest that a file may become
 * @throws Error with what it said, when it ends before it is ready
 */
export async function startProcess(data: string, more: readonly string[] = [], { fileKb, ...how }: { readonly fileKb?: number } & Parameters<typeof nodeCommand>[1] = {}): Promise<NodeProcess> {
  // A shell counts in blocks of 512 bytes.
  const limit = fileKb === undefined ? '' : `ulimit -f ${2 * fileKb}; `;
  const running = processes.start(limit + nodeCommand(shellWords(['--data', data, '--listen', '127.0.0.1:0', ...more]), how));
  const { child } = running;
  const { pid = 0 } = child;
  let said = '';
  child.stderr?.on('data', (text: string) => { said += text; });
  const ended = running.ended.then(({ code, signal: by }) => code ?? by);
  const ready = new Promise<string>((resolve) => {
    child.stdout?.on('data', () => {
      const address = /^ready address=(\S+)\s/m.exec(running.output)?.[1];
      if (address !== undefined) resolve(address);
    });
  });
  const address = await Promise.race([ready, ended.then(() => null)]);
  if (address === null) throw new Error(`the node ended with ${await ended} before it was ready: ${said}`);
  const end = (by: NodeJS.Signals): Promise<Ended> => {
    running.signal(by);
    return ended;
  };
  return {
    ended, address: addressOf('ready', address), said: () => said, freeze: (frozen) => { running.signal(frozen ? 'SIGSTOP' : 'SIGCONT'); }, kill: () => end('SIGKILL'), stop: () => end('SIGTERM'),
    // Fields 14 and 15, in hundredths of a second; the name in brackets may have blanks.
    pid, processorTime: () => (readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ').slice(11, 13) ?? []).reduce((sum, ticks) => sum + Number(ticks) * 10, 0),
    peakMemory: () => Number(/^VmHWM:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1_000,
  };
}
