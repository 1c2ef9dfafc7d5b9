/** The page "Options" of the book: the options of every command, as its help describes them. */
import type { Command, Option } from 'commander';
import { COMMANDS } from '../../../conformance/cli/commands.js';
import { nodeProgram } from '../../../conformance/cli/node/program.js';
import { CommandLine } from '../../../conformance/shared/command-line.js';

/** The whole page in Markdown. */
export async function optionsPage(): Promise<string> {
  const suite = new CommandLine('cutcheck');
  for (const load of Object.values(COMMANDS)) (await load()).register(suite);
  const commands = [...suite.commands, ...(await nodeProgram()).commands];
  return [
    '# Options', '',
    '`cutcheck COMMAND --help` also prints the defaults, the arguments and [the exit codes](docs/cli.md).', '',
    ...commands.flatMap((command) => sectionsOf(command, 'cutcheck')),
  ].join('\n');
}

/** A section for the command and for each of its subcommands, unless it has no options. */
function sectionsOf(command: Command, parent: string): string[] {
  const name = `${parent} ${command.name()}`;
  const rows = command.options.filter(({ hidden }) => !hidden).map(rowOf);
  const section = rows.length === 0 ? [] : [`## \`${name}\``, '', '| option | meaning |', '|---|---|', ...rows, ''];
  return [...section, ...command.commands.flatMap((one) => sectionsOf(one, name))];
}

function rowOf({ flags, description, argChoices }: Option): string {
  const meaning = argChoices === undefined ? description : `${description} (${argChoices.join(', ')})`;
  return `| \`${flags.replaceAll('|', '\\|')}\` | ${meaning.replace(/[\\`*_<|[]/g, '\\$&')} |`;
}
