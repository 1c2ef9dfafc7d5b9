/** `cutcheck init LANGUAGE DIR`: writes a small adapter project, with the kit of its language in the folder `cutcheck`. Nothing is downloaded. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Option, type Command } from 'commander';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { makeDirectory } from '../shared/make-directory.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { PROFILES } from '../driver/options.js';
import { pagePath } from '../shared/manual.js';
import { didYouMean } from '../shared/nearest.js';
import { printLines } from '../shared/print.js';
import { updateKit } from './kit-update.js';
import { adapters, filesIn, filesOfKit, KIT_FOLDER, KITS } from './kits.js';
import { withGaps } from './tutorial-gaps.js';

/** Template files that are renamed on copying, since npm leaves these dotfiles out of a package. */
const NAMES: ReadonlyMap<string, string> = new Map([['_gitignore', '.gitignore'], ['_npmrc', '.npmrc']]);

/** @throws InputError unless the folder is empty or does not exist */
function checkFree(folder: string): void {
  const fail = (got: string): InputError => new InputError(`expected a directory that is empty or not there yet, got "${folder}", ${got}; nothing was written`);
  if (folder === '') throw new InputError('expected a directory, got nothing');
  if (!existsSync(folder)) return;
  let entries: string[];
  try {
    entries = readdirSync(folder);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw fail(code === 'ENOTDIR' ? 'which is a file' : `which cannot be read (${code ?? ''})`);
  }
  if (entries.length > 0) throw fail(`which has ${entries.slice(0, 3).join(', ')}${entries.length > 3 ? ', …' : ''}`);
}

/** The files of a store, with a copy of the kit if its language has one to copy. */
function withKit(store: string, language: string, safety: boolean): ReadonlyMap<string, string> {
  const kitFiles = KITS.filter((kit) => kit.language === language && kit.isForSafety === safety)
    .flatMap((kit) => [...filesOfKit(kit)]);
  return new Map([...filesIn(store), ...kitFiles.map(([file, source]) => [join(KIT_FOLDER, file), source] as const)]);
}

/** The files of a new project: each path in the project, with the path of its source in the package. */
function filesOf(language: string, safety: boolean): ReadonlyMap<string, string> {
  const template = join(adapters(), safety ? 'safety/templates' : 'templates', language);
  if (!existsSync(template)) {
    throw new UsageError(safety
      ? `the profile safety has no kit for ${language}; ${pagePath('docs/safety-protocol.md')} has its protocol`
      : `${language} has a kit for the profile safety alone; add --profile safety`);
  }
  return withKit(template, language, safety);
}

/** The example store of Stage 6E, with a copy of the TypeScript kit. */
function filesOfExample(flag: string, language: string, profile: string | undefined): ReadonlyMap<string, string> {
  if (language !== 'typescript') throw new UsageError(`${flag}: expected the language typescript, got ${language}`);
  if (profile !== undefined && profile !== 'proposal') {
    throw new UsageError(`${flag} follows the profile proposal, got --profile ${profile}; leave one of them out`);
  }
  return withKit(join(adapters(), 'typescript-store'), language, false);
}

const LEVELS = `
Kits for Stage 6E:
  go          level L2 (replica and leader), with the admin call
  typescript  level L2 (replica and leader), with the admin call
  python      level L1 (replica only)
Kits for the profile safety: go, rust, typescript. That profile has no levels.`;

const LINKED = 'its package.json links this installation of cutcheck; the README says how to use it on another machine';

/** Reads a template file. In `package.json`, it fills in the path of this installation. */
const content = (source: string): Buffer | string =>
  basename(source) !== 'package.json' ? readFileSync(source)
  : readFileSync(source, 'utf8').replace('"file:CUTCHECK"', () => JSON.stringify(`file:${packageRoot()}`));

function writeProject(files: ReadonlyMap<string, string>, folder: string, hasGaps: boolean): void {
  checkFree(folder);
  try {
    for (const [file, source] of files) {
      const path = join(folder, dirname(file), NAMES.get(basename(file)) ?? basename(file));
      makeDirectory(dirname(path));
      writeFileSync(path, hasGaps ? withGaps(file, content(source).toString()) : content(source), { flag: 'wx' });
    }
  } catch (error) {
    const { code, path } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    throw new InputError(`expected a directory that can be written, got "${folder}" (${code}: ${path ?? ''})`);
  }
}

interface Flags {
  readonly profile?: string;
  readonly example?: boolean;
  readonly tutorial?: boolean;
  readonly update?: string;
}

function createProject(language: string, folder: string, { profile, example = false, tutorial = false }: Flags): void {
  const files = example || tutorial
    ? filesOfExample(tutorial ? '--tutorial' : '--example', language, profile)
    : filesOf(language, profile === 'safety');
  writeProject(files, folder, tutorial);
  const next = tutorial
    ? '"cutcheck book tutorial" explains how to fill its gaps'
    : `${join(folder, 'README.md')} has the command of the first check`;
  printLines([`wrote ${folder}; ${next}`]);
  if (example || tutorial || (language === 'typescript' && profile === 'safety')) printLines([LINKED]);
}

const LANGUAGES = ['go', 'python', 'rust', 'typescript'];

function init(language: string | undefined, folder: string | undefined, flags: Flags): void {
  if (flags.update !== undefined) {
    if (language !== undefined) {
      throw new UsageError('--update: expected only a directory, as in "cutcheck init --update DIR", got more');
    }
    printLines(updateKit(flags.update));
    return;
  }
  if (language === undefined || !LANGUAGES.includes(language)) {
    const got = language === undefined ? 'nothing' : `"${language}"${didYouMean(language, LANGUAGES)}`;
    throw new UsageError(`language: expected one of ${LANGUAGES.join(', ')}, got ${got}`);
  }
  if (folder === undefined) {
    throw new UsageError(`expected a directory, as in "cutcheck init ${language} DIR", got nothing`);
  }
  createProject(language, folder, flags);
}

export function register(program: Command): void {
  program.command('init')
    .description('create an adapter project with a copy of its kit. A TypeScript project made with --example, '
      + '--tutorial or --profile safety also depends on this installation of cutcheck')
    .usage('[options] <language> <dir> | --update [dir]')
    .argument('[language]', `the language of your store: ${LANGUAGES.join(', ')}`)
    .argument('[dir]', 'where to write it; the directory must be empty or not there yet')
    .addOption(new Option('--profile <profile>',
      'safety: a kit for a store of any design, with an example that passes').choices(PROFILES))
    .option('--example', 'typescript only: a small store that implements Stage 6E as designed')
    .addOption(new Option('--tutorial', 'typescript only: the example with gaps, which you fill in the tutorial')
      .conflicts('example'))
    .addOption(new Option('--update [dir]', 'replace the kit of an existing project, and keep the old one beside it')
      .preset('.').conflicts(['profile', 'example', 'tutorial']))
    .addHelpText('after', LEVELS)
    .action(init);
}
