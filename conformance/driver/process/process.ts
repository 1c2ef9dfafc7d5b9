/**
 * The process group of an adapter.
 *
 * Input: a command. Output: bytes of its stdout and stderr, and how it ended. What the bytes mean is not known here.
 */
import { existsSync } from 'node:fs';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { setTimeout as after } from 'node:timers/promises';
import { Child, type Exit } from '../../shared/processes.js';
import { processorWait } from './processor-wait.js';

/** Where the bytes go. All are called in the order in which things happened. */
export interface ProcessListener {
  onStdout(chunk: Buffer): void;
  onStderr(chunk: Buffer): void;
  /** No more stdout will come: it was closed, or the process ended and everything was read. */
  onStdoutEnd(): void;
  /** Writing to its stdin failed: it was closed. */
  onStdinClosed(): void;
}

/** The command could not be started at all: it is not there, or may not be executed. */
export class SpawnError extends Error {
  override readonly name = 'SpawnError';
}

/** An adapter that runs, wherever it does. */
export interface RunningAdapter {
  readonly pid: number;
  readonly exited: Promise<Exit>;
  readonly stdoutRead: Promise<void>;
  write(bytes: string): void;
  closeInput(): void;
  end(graceMs: number): Promise<void>;
  exitedWithin(ms: number): Promise<Exit | null>;
  stderrRead(): Promise<void>;
  /** So many ms the adapter and the runner have waited for a processor. Left out where this cannot be measured. */
  waited?(): number;
}

/** Starts what a command names. @throws SpawnError when there is nothing to start */
export type StartAdapter = (command: readonly string[], listener: ProcessListener, env?: NodeJS.ProcessEnv) => Promise<RunningAdapter>;

// If no parent reaps a dead member, the group's id stays alive although nothing runs. So the wait after SIGKILL has an end.
const REAP_GRACE_MS = 500;
// What an exiting process wrote is still in the pipe when its exit is told, and a child of it may hold the pipe open.
// On a busy machine 180 kB came whole in that time; a reply that is lost all the same is reported as silence, never as a wrong answer.
const DRAIN_MS = 250;

export class AdapterProcess implements RunningAdapter {
  readonly #group: Child;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #listener: ProcessListener;
  readonly pid: number;
  /** Resolves when the leader of the group has ended. */
  readonly exited: Promise<Exit>;
  /** Resolves when all of stdout was read that is waited for. */
  readonly stdoutRead: Promise<void>;
  readonly #stderrOver: Promise<void>;
  #tellStdoutRead: () => void = () => undefined;
  #stdoutOver = false;
  #ending: Promise<void> | undefined;

  private constructor(group: Child, pid: number, listener: ProcessListener) {
    this.#group = group;
    const child = this.#child = group.process;
    this.#listener = listener;
    this.pid = pid;
    const exit = new Promise<Exit>((resolve) => { child.once('exit', (code, signal) => resolve({ code, signal })); });
    this.exited = exit;
    child.stdout.on('data', (chunk: Buffer) => { if (!this.#stdoutOver) listener.onStdout(chunk); });
    child.stderr.on('data', (chunk: Buffer) => listener.onStderr(chunk));
    child.stdout.on('close', () => this.#endStdout());
    void exit.then(() => after(DRAIN_MS, undefined, { ref: false })).then(() => this.#endStdout());
    child.stdin.on('error', () => listener.onStdinClosed());
    child.stdout.on('error', () => this.#endStdout());
    child.stderr.on('error', () => undefined);
    this.#stderrOver = new Promise((resolve) => { child.stderr.once('close', resolve); });
    this.stdoutRead = new Promise((resolve) => { this.#tellStdoutRead = resolve; });
  }

  /** @throws SpawnError when there is nothing to start */
  static async start(command: readonly string[], listener: ProcessListener, env: NodeJS.ProcessEnv = process.env): Promise<AdapterProcess> {
    const [file, ...args] = command;
    if (file === undefined || file === '') throw new SpawnError('no command was given');
    let group: Child;
    try {
      group = Child.group(file, args, { env }, ['stderr']);
    } catch (error) {
      throw new SpawnError(spawnProblem(file, error));
    }
    const { process: child, process: { pid } } = group;
    if (pid === undefined) {
      group.release();
      const error = await new Promise<Error>((resolve) => { child.once('error', resolve); });
      throw new SpawnError(spawnProblem(file, error));
    }
    child.on('error', () => undefined);
    return new AdapterProcess(group, pid, listener);
  }

  write(bytes: string): void {
    if (this.#child.stdin.writable) this.#child.stdin.write(bytes);
    else this.#listener.onStdinClosed();
  }

  closeInput(): void {
    this.#child.stdin.end();
  }

  /** Ends the whole group: SIGTERM, the grace, SIGKILL. Resolves when none of it is left. */
  end(graceMs: number): Promise<void> {
    return this.#ending ??= this.#end(graceMs);
  }

  async #end(graceMs: number): Promise<void> {
    if (this.#group.signal('SIGTERM')) {
      await this.#groupGone(graceMs);
      if (this.#group.signal('SIGKILL')) await this.#groupGone(REAP_GRACE_MS);
    }
    this.#group.release();
    for (const stream of [this.#child.stdin, this.#child.stdout, this.#child.stderr]) stream.destroy();
    this.#child.unref();
  }

  /** Waits for the leader, at most so long. */
  async exitedWithin(ms: number): Promise<Exit | null> {
    const waiting = new AbortController();
    const exit = await Promise.race([this.exited, after(ms, null, { signal: waiting.signal }).catch(() => null)]);
    waiting.abort();
    return exit;
  }

  waited(): number {
    return processorWait(this.pid) + processorWait('self');
  }

  /** Waits until all of its stderr was read; not for long, since a child of it may hold the pipe open. */
  async stderrRead(): Promise<void> {
    await Promise.race([this.#stderrOver, after(DRAIN_MS, undefined, { ref: false })]);
  }

  async #groupGone(ms: number): Promise<void> {
    const until = performance.now() + ms;
    for (let pause = 2; performance.now() < until && this.#group.signal(0); pause = Math.min(pause * 2, 25)) await after(pause);
  }

  #endStdout(): void {
    if (this.#stdoutOver) return;
    this.#stdoutOver = true;
    this.#listener.onStdoutEnd();
    this.#tellStdoutRead();
  }
}

function spawnProblem(file: string, error: unknown): string {
  const code = (error as NodeJS.ErrnoException).code ?? 'error';
  const missing = file.includes('/') && existsSync(file) ? 'the file exists, but not the interpreter in its first line' : 'there is no such command';
  const why: Record<string, string> = {
    ENOENT: missing, ENOTDIR: 'part of its path is not a directory', EACCES: 'it is not executable', ENOEXEC: 'it is not a program', E2BIG: 'its arguments are too long',
  };
  return `the command "${file}" could not be started: ${why[code] ?? (error instanceof Error ? error.message : code)} (${code})`;
}
