/** What all commands share: help that fits a terminal, and the nearest valid spelling after a mistake. */
import { Command, InvalidArgumentError, Option } from 'commander';
import type { AddHelpTextContext, AddHelpTextPosition, Argument, ErrorOptions, ParseOptions } from 'commander';
import { UsageError } from '../../spec/common/errors.js';
import { HELP_COLUMNS, wrapHelp } from './help-text.js';
import { didYouMean, nameIn } from './nearest.js';

/** A command that has one of these options accepts the other too. */
const SYNONYMS: ReadonlyMap<string, string> = new Map([['composition', 'design'], ['design', 'composition']]);

/** A command that lacks the first option, and has the second, suggests that one. */
const COUNTERPARTS: ReadonlyMap<string, string> = new Map([['--profile', '--design']]);

class UnknownOption extends Error {
  readonly flag: string;
  readonly command: Command;

  constructor(flag: string, command: Command) {
    super(`unknown option '${flag}'`);
    this.flag = flag;
    this.command = command;
  }
}

export class CommandLine extends Command {
  readonly #loadAll: () => Promise<Command>;

  /** @param loadAll gives the program with all its commands, to find those that have a misplaced option */
  constructor(name?: string, loadAll?: () => Promise<Command>) {
    super(name);
    this.#loadAll = loadAll ?? (() => Promise.resolve(this));
    const width = (): number => Math.min(process.stdout.columns || 80, HELP_COLUMNS);
    this.showSuggestionAfterError(false).configureOutput({ getOutHelpWidth: width, getErrHelpWidth: width });
  }

  override createCommand(name?: string): Command {
    return new CommandLine(name);
  }

  override addHelpText(position: AddHelpTextPosition, text: string | ((context: AddHelpTextContext) => string)): this {
    return super.addHelpText(position, (context) => wrapHelp(typeof text === 'string' ? text : text(context)));
  }

  override addArgument(argument: Argument): this {
    if (argument.argChoices !== undefined) argument.argParser(choiceOf(argument.argChoices));
    return super.addArgument(argument);
  }

  override addOption(option: Option): this {
    if (option.argChoices !== undefined) option.argParser(choiceOf(option.argChoices));
    const synonym = SYNONYMS.get(option.name());
    if (synonym !== undefined) {
      const alias = new Option(`--${synonym} <name>`).hideHelp();
      alias.attributeName = () => option.attributeName();
      if (option.argChoices !== undefined) alias.argParser(choiceOf(option.argChoices));
      option.description += `; also spelt --${synonym}`;
      super.addOption(alias);
    }
    return super.addOption(option);
  }

  override error(message: string, options?: ErrorOptions): never {
    // Commander gives the unknown word only in its message.
    const word = /'(.*)'/s.exec(message)?.[1] ?? '';
    if (options?.code === 'commander.unknownOption') throw new UnknownOption(word.replace(/=.*/s, ''), this);
    if (options?.code !== 'commander.unknownCommand') return super.error(message, options);
    const names = descendantsOf(this).map((command) => pathOf(command).slice(pathOf(this).length + 1));
    const nested = names.find((name) => name.endsWith(` ${word}`));
    return super.error(message + (didYouMean(nested ?? word, names, 1) || helpHint(this)), options);
  }

  override async parseAsync(argv?: readonly string[], options?: ParseOptions): Promise<this> {
    try {
      return await super.parseAsync(argv, options);
    } catch (error) {
      if (!(error instanceof UnknownOption)) throw error;
      throw new UsageError(error.message + optionHint(error, await this.#loadAll()));
    }
  }
}

const choiceOf = (choices: readonly string[]) => (given: string): string => {
  const choice = nameIn(choices, given);
  if (choice !== undefined) return choice;
  // The docs call `proposal` the published design.
  const meant = given.toLowerCase() === 'published' ? 'proposal' : given;
  throw new InvalidArgumentError(`Allowed choices are ${choices.join(', ')}${didYouMean(meant, choices, 1)}`);
};

const descendantsOf = ({ commands }: Command): Command[] => commands.flatMap((one) => [one, ...descendantsOf(one)]);
const flagsOf = ({ options }: Command): string[] => options.flatMap(({ long }) => long ?? []);
const pathOf = (command: Command): string =>
  command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`;

const helpHint = (command: Command): string => `; see "${pathOf(command)} --help"`;

function optionHint({ flag, command }: UnknownOption, program: Command): string {
  const ownersBelow = (parent: Command): Command[] =>
    descendantsOf(parent).filter((one) => flagsOf(one).includes(flag));
  const subcommands = ownersBelow(command);
  const meant = subcommands.find((one) => command.args.includes(one.name())) ?? subcommands[0];
  if (meant !== undefined) return `; put it after the command: ${pathOf(meant)} ${flag}`;
  const owners = ownersBelow(program).slice(0, 3).map((one) => `"${pathOf(one)}"`);
  const counterpart = flagsOf(command).find((one) => one === COUNTERPARTS.get(flag));
  const spelling = didYouMean(counterpart ?? flag, [...flagsOf(command), '--help'], 1);
  return owners.length === 0 ? spelling || helpHint(command) : `; it belongs to ${owners.join(', ')}${spelling}`;
}
