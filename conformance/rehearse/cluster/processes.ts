/** The processes of a rehearsal: each with a group of its own, and none outlives the run. */
import type { ChildProcess } from 'node:child_process';
import { appendFileSync } from 'node:fs';
import { Child, type Exit } from '../../shared/processes.js';

/** So much of the end of what a process prints is kept. */
const KEPT = 20_000;
const LAST_WORDS_MS = 1_000;

/** A shell command that runs, with all that it has started. */
export class Running {
  readonly #group: Child;
  readonly child: ChildProcess;
  readonly ended: Promise<Exit>;
  /** The end of what it has printed. */
  output = '';
  /** The rehearsal has ended it. */
  told = false;
  exit: Exit | null = null;

  /** @param path all that it prints is added to this file; null: to none @param heard told all that it prints */
  constructor(command: string, cwd: string, path: string | null = null, heard: (text: string) => void = () => {}) {
    this.#group = Child.group('/bin/sh', ['-c', command], { cwd });
    this.child = this.#group.process;
    this.child.stdin?.on('error', () => {});
    const keep = (text: string): void => {
      this.output = (this.output + text).slice(-KEPT);
      if (path !== null) appendFileSync(path, text);
      heard(text);
    };
    for (const stream of [this.child.stdout, this.child.stderr]) stream?.setEncoding('utf8').on('data', keep);
    this.ended = new Promise((resolve) => {
      this.child.once('error', (error) => { keep(error.message); resolve(this.exit = { code: 127, signal: null }); });
      this.child.once('exit', (code, signal) => {
        const end = (): void => { resolve(this.exit = { code, signal }); };
        // What it has said last may arrive after its end. What it has left behind ends with it.
        this.child.once('close', end);
        setTimeout(end, LAST_WORDS_MS).unref();
        this.#group.signal('SIGKILL');
      });
    });
    void this.ended.then(() => this.#group.release());
  }

  /** Sends a signal to it and to all that it has started. */
  signal(signal: NodeJS.Signals): void {
    if (this.child.exitCode === null && this.child.signalCode === null && (signal === 'SIGKILL' || signal === 'SIGTERM')) this.told = true;
    this.#group.signal(signal);
  }
}

export interface Result { readonly code: number | null; readonly stdout: string; readonly output: string; readonly late: boolean }

export class Processes {
  readonly #cwd: string;
  readonly #running = new Set<Running>();
  #over = false;

  constructor(cwd: string) {
    this.#cwd = cwd;
  }

  start(command: string, printed: string | null = null, heard?: (text: string) => void): Running {
    if (this.#over) throw new Error('the rehearsal is over');
    const running = new Running(command, this.#cwd, printed, heard);
    this.#running.add(running);
    void running.ended.then(() => this.#running.delete(running));
    return running;
  }

  /** Runs a command to its end, or for so long. */
  async run(command: string, ms: number): Promise<Result> {
    const running = this.start(command);
    let [stdout, late] = ['', false];
    running.child.stdin?.end();
    running.child.stdout?.on('data', (text: string) => { if (stdout.length < KEPT) stdout += text; });
    const timer = setTimeout(() => { late = true; running.signal('SIGKILL'); }, ms);
    const closed = new Promise((resolve) => { running.child.once('close', resolve).once('error', resolve); });
    const { code } = await running.ended;
    await closed;
    clearTimeout(timer);
    return { code, stdout, output: running.output, late };
  }

  /** Ends all of them at once. */
  end(): void {
    this.#over = true;
    for (const running of this.#running) running.signal('SIGKILL');
  }
}
