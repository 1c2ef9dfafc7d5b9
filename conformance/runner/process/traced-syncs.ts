/**
 * Durability on real files, seen from outside: the adapter runs under `strace`, and whenever it answers that entries are in its log, a sync of the log
 * has to come between a write to it and the answer.
 *
 * Input: the starts and the lines of adapter processes. Output: how many such answers there were, and which came too early. What is written through
 * memory maps is not seen, and such answers are not counted.
 */
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import picomatch from 'picomatch';
import { AdapterProcess, type StartAdapter } from './process.js';
import { requireStrace, underStrace } from './strace.js';

const CALLS = 'openat,write,writev,pwrite64,pwritev,pwritev2,sendmsg,fsync,fdatasync,msync,sync,syncfs';
const FLAGS = ['-ttt', '-s', '0', '-e', `trace=${CALLS}`];

/** Operations after which entries are durable. */
const APPENDS: ReadonlySet<string> = new Set(['append', 'admit', 'role']);

/** From a request to its answer, by the clock of the system in seconds. */
interface Window { readonly op: string; readonly directory: string; readonly from: number; to: number }
interface Call { readonly at: number; readonly does: 'write' | 'sync' | 'answer'; readonly path: string }

export interface SyncsSeen {
  /** Answers before which a write to the log was seen. */
  readonly answers: number;
  /** Those among them that came before the log was synced, in words. */
  readonly early: readonly string[];
}

/**
 * The time of the system at the beginning of a millisecond, which it waits for: what was seen before is earlier. (A finer clock does not follow when that
 * of the system is set.)
 */
function nextMillisecond(): number {
  const before = Date.now();
  let at = before;
  while (at === before) at = Date.now();
  return at / 1000;
}

export class TracedSyncs {
  readonly #directory: string;
  readonly #processes: { readonly file: string; readonly windows: Window[] }[] = [];

  /** @throws UsageError if `strace` is missing, or the system does not let it trace */
  constructor() {
    requireStrace('--strace', FLAGS);
    this.#directory = mkdtempSync(join(tmpdir(), 'cutcheck-strace-'));
  }

  /** Starts a command under the tool. */
  readonly start: StartAdapter = async (command, listener, env) => {
    const traced = { file: join(this.#directory, `${this.#processes.length}`), windows: [] as Window[] };
    this.#processes.push(traced);
    const directories = new Map<string, string>();
    let open: Window | null = null;
    const child = await AdapterProcess.start(underStrace(FLAGS, traced.file, command), {
      ...listener,
      onStdout: (chunk) => {
        if (open !== null) {
          open.to = (Date.now() + 1) / 1000;
          if (/"ok"\s*:/.test(chunk.toString('latin1', 0, 200))) traced.windows.push(open);
        }
        open = null;
        listener.onStdout(chunk);
      },
    }, env);
    return {
      pid: child.pid, exited: child.exited, stdoutRead: child.stdoutRead,
      write: (line) => {
        const { op, node = '', args } = JSON.parse(line) as { readonly op: string; readonly node?: string; readonly args: { readonly disk?: string; readonly directory?: string; readonly sync?: boolean } };
        if (op === 'open') directories.set(node, args.disk === 'dir' && args.sync === true ? args.directory ?? '' : '');
        const directory = directories.get(node) ?? '';
        open = APPENDS.has(op) && directory !== '' ? { op, directory, from: nextMillisecond(), to: Infinity } : null;
        child.write(line);
      },
      closeInput: () => { child.closeInput(); },
      end: (graceMs) => child.end(graceMs),
      exitedWithin: (ms) => child.exitedWithin(ms),
      stderrRead: () => child.stderrRead(),
    };
  };

  /** What was seen, once the processes have ended. `log`: the role of the handshake. */
  seen(log: string): SyncsSeen {
    const isLog = picomatch(log, { dot: true, nonegate: true });
    let answers = 0;
    const early: string[] = [];
    for (const { file, windows } of this.#processes) {
      const calls = existsSync(file) ? callsIn(readFileSync(file, 'latin1')) : [];
      for (const { op, directory, from, to } of windows) {
        const root = `${real(directory)}/`;
        const within = calls.filter(({ at }) => at >= from && at <= to);
        const answer = within.findIndex(({ does }) => does === 'answer');
        const before = answer === -1 ? within : within.slice(0, answer);
        const written = [...before.entries()].filter(([, { does, path }]) => does === 'write' && path.startsWith(root) && isLog(path.slice(root.length)));
        const [first] = written;
        if (first === undefined) continue;
        answers += 1;
        // A store may have files of its own beside the log that need no sync.
        const synced = written.some(([place, { path }]) => before.slice(place).some((call) => call.does === 'sync' && (call.path === path || call.path === '')));
        if (!synced) early.push(`${op} was answered before ${first[1].path.slice(root.length)} was synced`);
      }
    }
    return { answers, early };
  }

  end(): void {
    rmSync(this.#directory, { recursive: true, force: true });
  }
}

/** As the tool names it. The directories of nodes may be gone by now, those above them are not links that change. */
function real(path: string): string {
  for (let known = path, rest = ''; known !== '/' && known !== ''; rest = known.slice(known.lastIndexOf('/')) + rest, known = known.slice(0, known.lastIndexOf('/'))) {
    if (existsSync(known)) return realpathSync(known) + rest;
  }
  return path;
}

const LINE = /^(\d+) +(\d+\.\d+) (?:<\.\.\. (\w+) resumed>|(\w+)\((?:(\d+)<([^>]*)>)?)(.*)$/;

/** Writes, syncs and answers, in their order. A call that was cut in two counts when it ends. */
function callsIn(text: string): readonly Call[] {
  const cut = new Map<string, { readonly descriptor: string; readonly path: string }>();
  /** Files that were opened so that each write is a sync. */
  const synced = new Set<string>();
  return text.split('\n').flatMap((line): Call[] => {
    const [, thread = '', time = '', resumed, begun, descriptor = '', path = '', rest = ''] = LINE.exec(line) ?? [];
    const name = resumed ?? begun;
    if (name === undefined) return [];
    if (rest.includes('<unfinished')) {
      cut.set(thread, { descriptor, path });
      // What is written can be read before the call ends.
      if (descriptor !== '1') return [];
    }
    const of = resumed === undefined ? { descriptor, path } : cut.get(thread) ?? { descriptor: '', path: '' };
    if (/= -1 /.test(rest)) return [];
    if (name === 'openat') {
      const made = /= \d+<([^>]*)>/.exec(rest)?.[1];
      if (made !== undefined && /O_D?SYNC/.test(line)) synced.add(made);
      return [];
    }
    const at = Number(time);
    if (/sync/.test(name)) return [{ at, does: 'sync', path: name === 'sync' || name === 'syncfs' ? '' : of.path }];
    if (of.descriptor === '1') return resumed === undefined ? [{ at, does: 'answer', path: '' }] : [];
    return [{ at, does: 'write', path: of.path }, ...synced.has(of.path) ? [{ at, does: 'sync' as const, path: of.path }] : []];
  });
}
