/** The commands of the suite: one file a subcommand; here they are put together. */
import { Command } from 'commander';
import { packageVersion } from '../../spec/common/package-root.js';
import { COMMANDS } from './commands.js';
import { EXIT_CODES } from '../shared/exit.js';
import { COMMANDER_OUTPUT } from '../shared/print.js';
import { NODE_COMMANDS } from './node-commands.js';

/** A command is loaded when it is named, and all of them where none is. */
const named = Object.entries(COMMANDS).filter(([name]) => name === process.argv[2]);

const program = new Command('cutcheck')
  .description('Tests whether a Raft store can switch its log from plaintext to encrypted entries without losing a write, halting a replica or leaking plaintext.')
  .version(packageVersion())
  .showHelpAfterError('(--help lists the commands and options)')
  .addHelpText('after', EXIT_CODES)
  .configureOutput(COMMANDER_OUTPUT)
  .exitOverride();

for (const [, load] of named.length > 0 ? named : Object.entries(COMMANDS)) (await load()).register(program);
// The commands of a node that runs are only listed here. If the user names one, main.ts loads them without the suite.
for (const [name, description] of Object.entries(NODE_COMMANDS)) program.command(name).description(description);

await program.parseAsync();
