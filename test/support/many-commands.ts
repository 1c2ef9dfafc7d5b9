/** A table of command lines for the harness in command.ts. */
import { cutcheck, cutcheckProcess, type CommandResult } from './command.js';

/** Runs them in turn. The reference and the mutants get processes, so other tests may use them meanwhile. */
export async function manyCommands(lines: readonly (readonly string[])[], cwd: string): Promise<CommandResult[]> {
  const results: CommandResult[] = [];
  for (const args of lines) {
    // A node keeps its signal handlers, and ends its process.
    const result = args[0] === 'node' ? cutcheckProcess(args, { cwd }) : cutcheck(args, { cwd, adapterProcess: true });
    results.push(await result);
  }
  return results;
}
