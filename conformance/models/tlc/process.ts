/**
 * A process that is read line by line and does not outlive the process that started it.
 *
 * When a signal ends this process, Node calls no exit handler. On Linux the kernel then ends the child (`withParent`). Elsewhere the caller has to pass
 * `signal`, or to handle the signals.
 */
import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';
import { Child } from '../../shared/processes.js';

export interface Lines {
  readonly args: readonly string[];
  readonly onLine: (line: string) => void;
  readonly cwd?: string;
  /** A file that the process gets to read; nothing otherwise. */
  readonly input?: string;
  /** Its stdin stays open after that file, until it ends or is killed. */
  readonly keepsInputOpen?: boolean;
  readonly onErrorLine?: (line: string) => void;
  readonly deadlineMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface End { readonly exitCode: number | null; readonly milliseconds: number; readonly late: boolean; readonly stderr: string }

/** Runs to its end, or to the deadline. @throws the reason of the signal when that ended it */
export async function runLines(command: string, options: Lines): Promise<End> {
  const { args, onLine, onErrorLine, cwd, input, keepsInputOpen = false, deadlineMs, signal } = options;
  signal?.throwIfAborted();
  const started = performance.now();
  const owned = Child.single(command, args, { cwd });
  const child = owned.process;
  const kill = (): void => { child.kill('SIGKILL'); };
  let late = false;
  const deadline = deadlineMs === undefined ? undefined : setTimeout(() => { late = true; kill(); }, deadlineMs);
  signal?.addEventListener('abort', kill);
  try {
    let stderr = '';
    child.stderr.on('data', (chunk: Buffer) => { stderr = (stderr + chunk.toString()).slice(-10_000); });
    // It may end before it has read everything.
    child.stdin.on('error', () => undefined);
    if (input === undefined) child.stdin.end();
    else createReadStream(input).on('error', kill).pipe(child.stdin, { end: !keepsInputOpen });
    if (onErrorLine !== undefined) {
      createInterface({ input: child.stderr, crlfDelay: Infinity }).on('line', onErrorLine);
    }
    const lines = createInterface({ input: child.stdout, crlfDelay: Infinity }).on('line', onLine);
    const [exitCode] = await Promise.all([
      new Promise<number | null>((resolve, reject) => { child.once('error', reject).once('close', resolve); }),
      new Promise<void>((resolve) => { lines.once('close', resolve); }),
    ]);
    signal?.throwIfAborted();
    return { exitCode, milliseconds: performance.now() - started, late, stderr };
  } finally {
    clearTimeout(deadline);
    signal?.removeEventListener('abort', kill);
    owned.release();
  }
}
