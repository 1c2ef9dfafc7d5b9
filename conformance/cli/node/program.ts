/** The commands around a node that runs: one file a command. Only what was asked for is loaded, so that an operator's call begins soon. */
import type { Command } from 'commander';
import { COMMANDER_OUTPUT } from '../../shared/print.js';
import { CommandLine } from '../../shared/command-line.js';
import { packageVersion } from '../../../spec/common/package-root.js';

const FILES: Readonly<Record<string, () => Promise<{ readonly register: (program: Command) => void }>>> = {
  node: () => import('./node.js'),
  admin: () => import('./admin.js'),
  log: () => import('./log.js'),
  group: () => import('./group.js'),
  rehearse: () => import('./rehearse.js'),
  audit: () => import('./audit.js'),
};

/** @param first the first argument. If it names a command, only that one is loaded */
export async function nodeProgram(first = ''): Promise<Command> {
  const program = new CommandLine('cutcheck', nodeProgram)
    .version(packageVersion())
    .showHelpAfterError('(--help shows what there is)')
    .configureOutput(COMMANDER_OUTPUT)
    .exitOverride();

  const asked = Object.entries(FILES).filter(([name]) => name === first);
  for (const [, load] of asked.length === 1 ? asked : Object.entries(FILES)) (await load()).register(program);
  return program;
}
