/** `docs/cli.md`: every command with its options, made from what the commands say of themselves in their help. */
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

const HEAD = `\`cutcheck COMMAND --help\` prints the same in a terminal. [Install cutcheck](../README.md#install) first.

Every command exits with 2 for a wrong option or input file, and with 70 for a bug in cutcheck.
Its other exit codes follow its options.
`;

/** The page lists the values of `--composition` once, at its end. */
const COMPOSITION_LIST = /^Values of --composition:\n(?: {2}.*\n?)+/m;

/** What the help of a command has below its options: exit codes, examples. */
function noteOf(command: Command): string {
  let help = '';
  command.configureOutput({ writeOut: (text) => { help += text; } }).outputHelp();
  const options = command.helpInformation();
  return help.slice(help.indexOf(options) + options.length).replace(COMPOSITION_LIST, '').trim();
}

const optionList = (command: Command, options: readonly Option[]): string[] => {
  const help = command.createHelp();
  const description = (option: Option): string => option.argChoices?.join() === Object.keys(COMPOSITIONS).join()
    ? `${option.description}; see [the variants](#design-variants)`
    : help.optionDescription(option).replace(' (default: [])', '');
  return options.length === 0 ? [] : [...options.flatMap((option) => wrapped(`\`${help.optionTerm(option)}\`: ${description(option)}`, '- ', '  ')), ''];
};

/** The same, below the headings that the help groups them by. */
const groupedOptions = (command: Command, options: readonly Option[]): string[] =>
  [...new Set(options.map(({ helpGroupHeading }) => helpGroupHeading))].flatMap((heading) => [
    ...heading === undefined ? [] : [heading, ''],
    ...optionList(command, options.filter(({ helpGroupHeading }) => helpGroupHeading === heading)),
  ]);

const sentence = (text: string): string => text.slice(0, 1).toUpperCase() + text.slice(1);

/** A command, then its own commands. What the parent has said already is left out. */
function part(command: Command, path: string, depth: string, told: ReadonlySet<string>): string[] {
  const name = `${path} ${command.name()}`;
  const calls = command.commands.filter((each) => each.name() !== 'help');
  const note = noteOf(command).split('\n\n').filter((paragraph) => !told.has(paragraph)).join('\n\n');
  const shared = command.options.length > 0 || calls.length < 2 ? [] : (calls[0]?.options ?? []).filter(({ flags }) => calls.every(({ options }) => options.some((other) => other.flags === flags)));
  const known = new Set([...told, note, ...shared.map(({ flags }) => flags)]);
  return [
    `${depth} \`${name}\``, '', ...wrapped(`${sentence(command.description())}.`), '',
    ...calls.length > 0 ? [] : ['```text', `${name} ${command.usage()}`.trimEnd(), '```', ''],
    ...command.registeredArguments.filter(({ description }) => description !== '')
      .flatMap((argument) => [...wrapped(`\`${argument.name()}\`: ${argument.description}.`), '']),
    ...groupedOptions(command, command.options.filter(({ flags, hidden }) => !hidden && !told.has(flags))),
    ...shared.length === 0 ? [] : ['Options of each of its commands:', '', ...optionList(command, shared)],
    ...note === '' ? [] : ['```text', note, '```', ''],
    ...calls.flatMap((call) => part(call, name, `${depth}#`, known)),
  ];
}

/** The whole page in Markdown. */
export async function cliPage(): Promise<string> {
  const program = new CommandLine('cutcheck');
  for (const load of Object.values(COMMANDS)) (await load()).register(program);
  for (const register of [node, admin, group, rehearse, audit, log]) register(program);
  return [
    '<!-- Made by `npm run generate` from the help of the commands; change it there. -->',
    '# Commands', '', HEAD,
    ...wrapped(program.commands.map((one) => `[${one.name()}](#cutcheck-${one.name()})`).join(' · ')), '',
    ...program.commands.flatMap((command) => part(command, 'cutcheck', '##', new Set())),
    '## Design variants', '', '`--composition` selects one of these variants of the bundled reference.', '',
    '| name | design |', '|---|---|',
    ...Object.entries(COMPOSITIONS).map(([name, meaning]) => `| \`${name}\` | ${meaning} |`), '',
  ].join('\n');
}
