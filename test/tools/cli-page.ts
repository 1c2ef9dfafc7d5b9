/** `docs/cli.md`: the exit codes of the commands, made from their help, which has the rest. */
import type { Command } from 'commander';
import { COMMANDS } from '../../conformance/cli/commands.js';
import * as audit from '../../conformance/cli/node/audit.js';
import * as rehearse from '../../conformance/cli/node/rehearse.js';
import { CommandLine } from '../../conformance/shared/command-line.js';
import { wrapped } from './publish/type-text.js';

const HEAD = `This page has the exit codes of the commands that test a store, a model or a cluster.
\`cutcheck --help\` lists all commands, and \`cutcheck COMMAND --help\` has the options of each.

Every command exits with 2 for a wrong option or input file, and with 70 for a bug in cutcheck. A run that SIGHUP, SIGINT, SIGQUIT or SIGTERM ends exits
with 129, 130, 131 or 143.
`;

/** Limits that decide an exit code, and that the help of the command leaves out. */
const LIMITS: Readonly<Record<string, string>> = {
  run: 'A run with a failure gives no verdict if the disk of the nodes was full: it had under 1 MiB or 64 inodes free, '
    + 'or the store got `EDQUOT`, or `ENOSPC` with under 256 MiB free. A truncated trace of `--strace`, in `TMPDIR`, '
    + 'has the same effect. The lock on `--data` is a FIFO, so a file system without FIFOs has no lock.',
};

/** The lines of a help that the head of the page replaces. */
const COMMON_EXIT_CODES = /^ {2}(2 +usage or input error|70 .*|129, 130, 131, 143 .*)$\n?/gm;

/** The exit codes in the help of a command. */
function exitCodesOf(command: Command): string {
  let help = '';
  command.configureOutput({ writeOut: (text) => { help += text; } }).outputHelp();
  const options = command.helpInformation();
  const note = help.slice(help.indexOf(options) + options.length).replace(COMMON_EXIT_CODES, '').trim();
  return /^Exit codes:(\n.+)*/m.exec(note)?.[0] ?? '';
}

/** A command without exit codes of its own has no section. */
function sectionOf(command: Command): string[] {
  const exitCodes = new Set([command, ...command.commands].map(exitCodesOf).filter((text) => text !== ''));
  if (exitCodes.size === 0) return [];
  const limits = LIMITS[command.name()];
  return [
    `## \`cutcheck ${command.name()}\``, '',
    ...[...exitCodes].flatMap((text) => ['```text', text, '```', '']),
    ...limits === undefined ? [] : [...wrapped(limits), ''],
  ];
}

/** The whole page in Markdown. */
export async function cliPage(): Promise<string> {
  const program = new CommandLine('cutcheck');
  for (const load of Object.values(COMMANDS)) (await load()).register(program);
  for (const { register } of [rehearse, audit]) register(program);
  return [
    '<!-- Made by `npm run generate` from the help of the commands; change it there. -->',
    '# Exit codes of the commands', '', HEAD,
    ...program.commands.flatMap(sectionOf),
  ].join('\n');
}
