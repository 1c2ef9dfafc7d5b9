/** Serves the Stage 6E reference and its mutants in the process of a test. */
import { fileURLToPath } from 'node:url';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import { AdapterProcess, type StartAdapter } from '../../conformance/driver/process/process.js';

const built = (path: string): string => new URL(`../../conformance/${path}`, import.meta.url).href;
const MUTANTS = fileURLToPath(built('selftest/mutants/main.js'));

/** For each program, the module that serves the same arguments. */
const MODULES: ReadonlyMap<string, string> = new Map([
  [fileURLToPath(built('adapters/reference/main.js')), built('adapters/reference/command.js')],
  [MUTANTS, built('selftest/mutants/serve.js')],
]);

const startProcess = AdapterProcess.start;

/** @param flags such as `--virtual` */
export const mutantCommand = (id: string, ...flags: readonly string[]): string[] =>
  [process.execPath, MUTANTS, ...flags, '--mutant', id];

/** Starts a process for every other command, and for the profile `safety`, whose kit takes over the console. */
export const startBundledInProcess: StartAdapter = (command, listener, env) => {
  const module = MODULES.get(command[1] ?? '');
  if (module === undefined || command.includes('--safety')) return startProcess(command, listener, env);
  return startsInProcess(module)(command, listener);
};
