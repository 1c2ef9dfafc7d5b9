/**
 * Runs `cutcheck` for a test. Loading the code costs far more than a short command, so prefer `cutcheck`, which runs
 * in the test's process. `cutcheckProcess` is for signals, for commands that never return, and for what main.ts does.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { Readable, Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { isNodeCommand } from '../../conformance/cli/node-commands.js';
import { nodeProgram } from '../../conformance/cli/node/program.js';
import { suiteProgram } from '../../conformance/cli/program.js';
import { AdapterProcess } from '../../conformance/driver/process/process.js';
import { tellError } from '../../conformance/shared/exit.js';
import { startBundledInProcess } from './bundled-adapters.js';

export const MAIN = fileURLToPath(new URL('../../conformance/cli/main.js', import.meta.url));

export interface CommandResult {
  /** -1 if a signal has killed the process. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface CommandOptions {
  readonly cwd?: string;
  /** Added to the environment of the test. */
  readonly env?: NodeJS.ProcessEnv;
  /** All of stdin. */
  readonly input?: string | Uint8Array;
}

export interface InProcessOptions extends CommandOptions {
  /** Starts the reference and the mutants as processes too. A crash on real files needs that, since it exits. */
  readonly adapterProcess?: boolean;
}

let previous: Promise<unknown> = Promise.resolve();

/**
 * Runs a command line in this process, and with it the reference or a mutant, on the same kind of disk as ever.
 *
 * Calls queue, since a command takes over the arguments, streams, environment and directory of the process, and
 * mutants are switched globally. Use `test.serial` if other tests of the file depend on these or start the reference.
 */
export function cutcheck(args: readonly string[], options: InProcessOptions = {}): Promise<CommandResult> {
  const result = previous.then(() => runInProcess(args, options));
  previous = result.catch(() => undefined);
  return result;
}

/** Runs a command line in a process of its own. */
export async function cutcheckProcess(
  args: readonly string[],
  { cwd, env, input = '', onStart }: CommandOptions & { readonly onStart?: (child: ChildProcess) => void } = {},
): Promise<CommandResult> {
  const child = spawn(process.execPath, [MAIN, ...args], { cwd, env: { ...process.env, ...env } });
  onStart?.(child);
  // The command may end without reading its input.
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return { code: child.exitCode ?? -1, stdout, stderr };
}

async function runInProcess(args: readonly string[], options: InProcessOptions): Promise<CommandResult> {
  const { cwd = '.', env = {}, input = '', adapterProcess = false } = options;
  const [stdout, stderr] = [new Recorder(), new Recorder()];
  // The adapter would answer this error as a fault, and a test that expects a failure would pass. So it is kept.
  let exitError: Error | undefined;
  const exit = (code?: number): never => {
    exitError = new Error(`cutcheck ${args.join(' ')} called process.exit(${code}) in the process of the test; `
      + 'use { adapterProcess: true } for a crash on real files, or else cutcheckProcess');
    throw exitError;
  };
  const directory = process.cwd();
  process.chdir(cwd);
  const envBefore = setEnvironment(env);
  const restoreProcess = replaceProperties(process, {
    argv: [process.execPath, MAIN, ...args], stdin: Readable.from([Buffer.from(input)]), stdout, stderr, exit,
  });
  const restoreStart = replaceProperties(AdapterProcess, adapterProcess ? {} : { start: startBundledInProcess });
  try {
    const code = await runProgram(args[0]);
    if (exitError !== undefined) throw exitError;
    return { code, stdout: stdout.text(), stderr: stderr.text() };
  } finally {
    restoreStart();
    restoreProcess();
    setEnvironment(envBefore);
    process.chdir(directory);
  }
}

/** Ends as conformance/cli/main.ts does, but returns the exit code. */
async function runProgram(name: string | undefined): Promise<number> {
  try {
    const program = await (isNodeCommand(name) ? nodeProgram(name) : suiteProgram(name));
    await program.parseAsync();
    return Number(process.exitCode ?? 0);
  } catch (error) {
    return tellError(error);
  } finally {
    process.exitCode = undefined;
  }
}

/** Sets variables, and removes those that are undefined. @returns their earlier values */
function setEnvironment(variables: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const before: NodeJS.ProcessEnv = {};
  for (const [name, value] of Object.entries(variables)) {
    before[name] = process.env[name];
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
  return before;
}

/** @returns a function that restores the properties */
function replaceProperties(target: object, values: Readonly<Record<string, unknown>>): () => void {
  const before: PropertyDescriptorMap = {};
  for (const [name, value] of Object.entries(values)) {
    before[name] = Object.getOwnPropertyDescriptor(target, name) ?? {};
    Object.defineProperty(target, name, { value, configurable: true, writable: true });
  }
  return () => Object.defineProperties(target, before);
}

class Recorder extends Writable {
  readonly #chunks: Buffer[] = [];

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.#chunks.push(chunk);
    done();
  }

  text(): string {
    return Buffer.concat(this.#chunks).toString();
  }
}
