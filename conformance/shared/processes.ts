/**
 * Child processes and signals, for the runner, rehearsals and TLC. No child outlives this process.
 *
 * Importing this module installs nothing. The exit handler exists while children do, and signal handlers exist only
 * where a command asks for them.
 */
import { spawn, spawnSync, type ChildProcess, type ChildProcessWithoutNullStreams } from 'node:child_process';
import type { SpawnOptions, SpawnOptionsWithoutStdio } from 'node:child_process';
import { closeSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { EndedBySignal } from '../../spec/common/errors.js';
import { takePipe } from './pipes.js';

export interface Exit { readonly code: number | null; readonly signal: NodeJS.Signals | null }

const OUTPUTS = ['stdout', 'stderr'] as const;
type Output = typeof OUTPUTS[number];

const children = new Set<Child<ChildProcess>>();

function killChildren(): void {
  for (const child of children) child.signal('SIGKILL');
}

/** A child process, or the process group that it leads. Until `release`, it is killed when this process exits. */
export class Child<Process extends ChildProcess = ChildProcessWithoutNullStreams> {
  readonly process: Process;
  readonly #leadsGroup: boolean;
  #gone = false;

  private constructor(started: Process, leadsGroup: boolean) {
    this.process = started;
    this.#leadsGroup = leadsGroup;
    if (children.size === 0) process.on('exit', killChildren);
    children.add(this);
  }

  /**
   * Starts a process group with piped stdio, without a shell. A descendant that calls `setsid` leaves the group.
   *
   * @param byName the outputs that it can also open as `/dev/stdout` or `/dev/stderr`. The `close` event of the
   * process does not wait for these streams.
   */
  static group(
    file: string, args: readonly string[], options: SpawnOptionsWithoutStdio, byName: readonly Output[] = [],
  ): Child {
    const pipes = OUTPUTS.map((name) => ({ name, pipe: byName.includes(name) ? takePipe() : null }));
    const readers = pipes.flatMap(({ name, pipe }) =>
      pipe === null ? [] : [[name, new Socket({ fd: pipe.read, readable: true, writable: false })] as const]);
    try {
      const stdio = ['pipe' as const, ...pipes.map(({ pipe }) => pipe?.write ?? 'pipe' as const)];
      const started = Object.assign(spawn(file, args, { ...options, stdio, detached: true }), Object.fromEntries(readers));
      return new Child(started as ChildProcessWithoutNullStreams, true);
    } finally {
      // If the start has failed, no writer is left now, and the readers close by themselves.
      for (const { pipe } of pipes) if (pipe !== null) closeSync(pipe.write);
    }
  }

  /** Starts a process in the group of this one, so that Ctrl-C reaches both. See `withParent`. */
  static single(file: string, args: readonly string[], options: SpawnOptionsWithoutStdio): Child;
  static single(file: string, args: readonly string[], options: SpawnOptions): Child<ChildProcess>;
  static single(file: string, args: readonly string[], options: SpawnOptions): Child<ChildProcess> {
    return new Child(spawn(...withParent(file, args), options), false);
  }

  /**
   * Signals the process, or its whole group. Signal 0 only probes.
   *
   * @returns false if nothing is left. A group that was seen gone is never signalled again: its id may be reused.
   */
  signal(signal: NodeJS.Signals | 0): boolean {
    const { pid } = this.process;
    if (this.#gone || pid === undefined) return false;
    if (!this.#leadsGroup) return this.process.kill(signal);
    try {
      return process.kill(-pid, signal);
    } catch (error) {
      // EPERM: a process is left, and belongs to another user.
      this.#gone = (error as NodeJS.ErrnoException).code !== 'EPERM';
      return !this.#gone;
    }
  }

  /** Gives up the child once it has ended. Later signals do nothing. */
  release(): void {
    this.#gone = true;
    if (children.delete(this) && children.size === 0) process.off('exit', killChildren);
  }
}

const PDEATHSIG = ['--pdeathsig', 'KILL'] as const;
let hasPdeathsig: boolean | undefined;

/**
 * The same command, so that the kernel kills it when this process dies: after a fatal signal, Node runs no exit
 * handler. This needs Linux and the `setpriv` of util-linux 2.33. Elsewhere the command is returned as it is.
 */
export function withParent(command: string, args: readonly string[]): [command: string, args: string[]] {
  hasPdeathsig ??= process.platform === 'linux'
    && spawnSync('setpriv', [...PDEATHSIG, 'true'], { stdio: 'ignore' }).status === 0;
  return hasPdeathsig ? ['setpriv', [...PDEATHSIG, command, ...args]] : [command, [...args]];
}

/** The signals that end a command, with the exit codes that a shell expects. */
const EXIT_CODES = { SIGHUP: 129, SIGINT: 130, SIGQUIT: 131, SIGTERM: 143 } as const;
export type EndingSignal = keyof typeof EXIT_CODES;

/** Handles every signal that ends a command. @returns a function that removes the handler */
export function onEndingSignal(handler: (signal: EndingSignal) => void): () => void {
  const signals = Object.keys(EXIT_CODES) as EndingSignal[];
  for (const signal of signals) process.on(signal, handler);
  return () => { for (const signal of signals) process.off(signal, handler); };
}

/** @returns a function that removes the listener */
export function onUnhandledRejection(listener: (reason: unknown) => void): () => void {
  process.on('unhandledRejection', listener);
  return () => { process.off('unhandledRejection', listener); };
}

/**
 * Removes a temporary directory if this process ends before it could, also by a signal for which it has no handler:
 * a shell outside the process group waits for the end of its input.
 *
 * @returns a function that ends the watch
 */
export function removeAtExit(directory: string): () => Promise<void> {
  const remove = (): void => rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  const script = 'read -r done || rm -rf -- "$1" || { sleep 1; rm -rf -- "$1"; }';
  const shell = spawn('sh', ['-c', script, 'sh', directory], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  const ended = new Promise((resolve) => { shell.once('close', resolve).once('error', resolve); });
  shell.stdin.on('error', () => undefined);
  process.on('exit', remove);
  return async () => {
    process.off('exit', remove);
    shell.stdin.end('\n');
    await ended;
  };
}

/** Exits now, and kills all children. */
export const exitOn = (signal: EndingSignal): never => process.exit(EXIT_CODES[signal]);

/** The work was aborted. */
export class Interrupted extends Error {
  override readonly name = 'Interrupted';
  /** The path of the partial report; null if none was written. */
  report: string | null = null;
}

/** Stopping adapters takes at most two grace periods of two seconds. Work that takes longer than this hangs. */
const PATIENCE_MS = 8_000;
/** `timeout` and `npx` forward a signal that the process already has. One that follows this soon is such a copy. */
const COPY_MS = 500;

/**
 * Runs the work, and aborts it on a signal. A second signal exits at once.
 *
 * @throws EndedBySignal if the work stopped for a signal
 */
export async function withSignals<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const controller = new AbortController();
  let first: { readonly signal: EndingSignal; readonly at: number } | undefined;
  const remove = onEndingSignal((signal) => {
    if (first === undefined) {
      first = { signal, at: performance.now() };
      setTimeout(() => exitOn(signal), PATIENCE_MS).unref();
      controller.abort();
    } else if (performance.now() - first.at >= COPY_MS) exitOn(first.signal);
  });
  try {
    return await work(controller.signal);
  } catch (error) {
    if (first === undefined || !(error instanceof Interrupted || error === controller.signal.reason)) throw error;
    throw new EndedBySignal(first.signal, EXIT_CODES[first.signal], error instanceof Interrupted ? error.report : null);
  } finally {
    remove();
  }
}
