/** `docs/cli.md`: the commands, made from their help. What several of them share stands once. */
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

const HEAD = `\`cutcheck COMMAND --help\` prints the full help of a command. [Install cutcheck](../README.md#install) first.

Every command exits with 2 for a wrong option or input file, and with 70 for a bug in cutcheck. A run that SIGHUP, SIGINT, SIGQUIT or SIGTERM ends exits
with 129, 130, 131 or 143. The other exit codes follow each command.
`;

/** The lines of a help that the head of the page replaces. */
const COMMON_EXIT_CODES = /^ {2}(2 +usage or input error|70 .*|129, 130, 131, 143 .*)$\n?/gm;

/** The page lists the values of `--composition` once, at its end. */
const COMPOSITION_LIST = /^Values of --composition:\n(?: {2}.*\n?)+/m;

/** What the help of a command has below its options: exit codes, examples. */
function noteOf(command: Command): string {
  let help = '';
  command.configureOutput({ writeOut: (text) => { help += text; } }).outputHelp();
  const options = command.helpInformation();
  return help.slice(help.indexOf(options) + options.length)
    .replace(COMPOSITION_LIST, '').replace(COMMON_EXIT_CODES, '').trim();
}

function optionText(command: Command, option: Option): string {
  const help = command.createHelp();
  const description = option.argChoices?.join() === Object.keys(COMPOSITIONS).join()
    ? `${option.description}; see [the variants](#design-variants)`
    : help.optionDescription(option).replace(' (default: [])', '');
  return `\`${help.optionTerm(option)}\`: ${description}`;
}

/**
 * The options, below the headings that the help groups them by.
 *
 * @param described maps the text of each option that the page has so far to its command. This adds to it
 */
function optionLines(command: Command, name: string, described: Map<string, string>): string[] {
  const options = command.options.filter(({ hidden }) => !hidden);
  const firstOf = (option: Option): string | undefined => described.get(optionText(command, option));
  const own = options.filter((option) => firstOf(option) === undefined);
  const lines = [...new Set(own.map(({ helpGroupHeading }) => helpGroupHeading))].flatMap((heading) => [
    ...heading === undefined ? [] : [heading, ''],
    ...own.filter(({ helpGroupHeading }) => helpGroupHeading === heading)
      .flatMap((option) => wrapped(optionText(command, option), '- ', '  ')),
    '',
  ]);
  const references = [...new Set(options.flatMap((option) => firstOf(option) ?? []))].map((earlier) => {
    const flags = options.filter((option) => firstOf(option) === earlier).map(({ long }) => `\`${long}\``);
    return `As for \`${earlier}\`: ${flags.join(', ')}.`;
  });
  for (const option of own) described.set(optionText(command, option), name);
  return [...lines, ...references.length === 0 ? [] : [...wrapped(references.join(' ')), '']];
}

const sentence = (text: string): string[] => [...wrapped(`${text.slice(0, 1).toUpperCase()}${text.slice(1)}.`), ''];
const fenced = (text: string): string[] => text === '' ? [] : ['```text', text, '```', ''];
const subcommandsOf = ({ commands }: Command): Command[] => commands.filter((each) => each.name() !== 'help');

/** A command of the suites or the models, and then its own commands. */
function part(command: Command, path: readonly string[], described: Map<string, string>): string[] {
  const words = [...path, command.name()];
  const name = words.join(' ');
  const calls = subcommandsOf(command);
  return [
    `${'#'.repeat(words.length + 1)} \`cutcheck ${name}\``, '', ...sentence(command.description()),
    ...command.registeredArguments.length === 0 ? [] : fenced(`cutcheck ${name} ${command.usage()}`),
    ...command.registeredArguments.filter(({ description }) => description !== '')
      .flatMap((argument) => [...wrapped(`\`${argument.name()}\`: ${argument.description}.`), '']),
    ...optionLines(command, name, described),
    ...fenced(noteOf(command)),
    ...calls.flatMap((call) => part(call, words, described)),
  ];
}

/** A command of the server or of rehearsals. Its own page shows the options in use, and its help lists them. */
function briefPart(command: Command): string[] {
  const calls = subcommandsOf(command).map((call) => `\`${call.name()}\``);
  return [
    `## \`cutcheck ${command.name()}\``, '', ...sentence(command.description()),
    ...calls.length === 0 ? [] : [...wrapped(`Its commands: ${calls.join(', ')}.`), ''],
    ...wrapped(`\`cutcheck ${command.name()}${calls.length === 0 ? '' : ' COMMAND'} --help\` lists the options.`), '',
    ...fenced(noteOf(command)),
  ];
}

/** The whole page in Markdown. */
export async function cliPage(): Promise<string> {
  const [suite, server] = [new CommandLine('cutcheck'), new CommandLine('cutcheck')];
  for (const load of Object.values(COMMANDS)) (await load()).register(suite);
  for (const register of [node, admin, group, rehearse, audit, log]) register(server);
  const described = new Map<string, string>();
  const links = [...suite.commands, ...server.commands].map((one) => `[${one.name()}](#cutcheck-${one.name()})`);
  return [
    '<!-- Made by `npm run generate` from the help of the commands; change it there. -->',
    '# Commands', '', HEAD, ...wrapped(links.join(' · ')), '',
    ...suite.commands.flatMap((command) => part(command, [], described)),
    ...server.commands.flatMap(briefPart),
    '## Design variants', '', '`--composition` selects one of these variants of the bundled reference.', '',
    '| name | design |', '|---|---|',
    ...Object.entries(COMPOSITIONS).map(([name, meaning]) => `| \`${name}\` | ${meaning} |`), '',
  ].join('\n');
}
