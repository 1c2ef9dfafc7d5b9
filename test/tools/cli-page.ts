/** `docs/cli.md`: the commands and their exit codes, made from their help, which has the rest. */
import type { Command, Option } from 'commander';
import { COMMANDS } from '../../conformance/cli/commands.js';
import { CommandLine } from '../../conformance/shared/command-line.js';
import { COMPOSITIONS } from '../../spec/rules.js';
import { wrapped } from './publish/type-text.js';
import { register as admin } from '../../conformance/cli/node/admin.js';
import { register as audit } from '../../conformance/cli/node/audit.js';
import { register as group } from '../../conformance/cli/node/group.js';
import { register as log } from '../../conformance/cli/node/log.js';
import { register as node } from '../../conformance/cli/node/node.js';
import { register as rehearse } from '../../conformance/cli/node/rehearse.js';

const HEAD = `This page has the options of \`run\`, and the exit codes of the commands that test a store or a model. \`cutcheck COMMAND --help\` has the rest.

Every command exits with 2 for a wrong option or input file, and with 70 for a bug in cutcheck. A run that SIGHUP, SIGINT, SIGQUIT or SIGTERM ends exits
with 129, 130, 131 or 143.
`;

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

function optionText(command: Command, option: Option): string {
  const help = command.createHelp();
  const description = option.argChoices?.join() === Object.keys(COMPOSITIONS).join()
    ? `${option.description}; see [the compositions](#compositions)`
    : help.optionDescription(option).replace(' (default: [])', '');
  return `\`${help.optionTerm(option)}\`: ${description}`;
}

/** The options, below the headings that the help groups them by. */
const explainedOptions = (command: Command, options: readonly Option[]): string[] =>
  [...new Set(options.map(({ helpGroupHeading }) => helpGroupHeading))].flatMap((heading) => [
    ...heading === undefined ? [] : [heading, ''],
    ...options.filter(({ helpGroupHeading }) => helpGroupHeading === heading)
      .flatMap((option) => wrapped(optionText(command, option), '- ', '  ')),
    '',
  ]);

const fenced = (text: string): string[] => text === '' ? [] : ['```text', text, '```', ''];

function part(command: Command, hasExitCodes: boolean): string[] {
  const [name, description] = [`cutcheck ${command.name()}`, command.description()];
  const options = command.options.filter(({ hidden }) => !hidden);
  return [
    `## \`${name}\``, '', ...wrapped(`${description.slice(0, 1).toUpperCase()}${description.slice(1)}.`), '',
    ...command.name() === 'run' ? [...fenced(`${name} ${command.usage()}`), ...explainedOptions(command, options)] : [],
    ...hasExitCodes ? [...new Set([command, ...command.commands].map(exitCodesOf))].flatMap(fenced) : [],
  ];
}

/** The whole page in Markdown. */
export async function cliPage(): Promise<string> {
  const program = new CommandLine('cutcheck');
  for (const load of Object.values(COMMANDS)) (await load()).register(program);
  const testing = [...program.commands];
  for (const register of [node, admin, group, rehearse, audit, log]) register(program);
  return [
    '<!-- Made by `npm run generate` from the help of the commands; change it there. -->',
    '# Commands', '', HEAD,
    ...program.commands.flatMap((command) => part(command, testing.includes(command))),
    '## Compositions', '', '`--composition` selects one of these for the bundled reference.', '',
    '| name | design |', '|---|---|',
    ...Object.entries(COMPOSITIONS).map(([name, meaning]) => `| \`${name}\` | ${meaning} |`), '',
  ].join('\n');
}
