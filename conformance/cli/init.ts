/** `cutcheck init LANGUAGE DIR`: writes a small adapter project, with the kit of its language in the folder `cutcheck`. Nothing is downloaded. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Argument, type Command } from 'commander';
import { InputError } from '../../spec/common/errors.js';
import { makeDirectory } from '../shared/make-directory.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { printLines } from '../shared/print.js';

const adapters = (): string => join(packageRoot(), 'conformance/adapters');

/** npm packs no file of the second name. */
const NAMES: ReadonlyMap<string, string> = new Map([['_gitignore', '.gitignore']]);

/** The files below a folder, by their paths in it; none where there is no such folder. What a run of them left there is not among them. */
const filesIn = (folder: string): string[] => !existsSync(folder) ? [] : readdirSync(folder, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile() && basename(entry.parentPath) !== '__pycache__').map((entry) => join(entry.parentPath, entry.name).slice(folder.length + 1)).sort();

/** @throws InputError where something is there already, or nothing can be written */
function checkFree(folder: string): void {
  const fail = (got: string): InputError => new InputError(`expected a directory that is empty or not there yet, got "${folder}", ${got}; nothing was written`);
  if (folder === '') throw new InputError('expected a directory, got nothing');
  if (!existsSync(folder)) return;
  let there: string[];
  try {
    there = readdirSync(folder);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw fail(code === 'ENOTDIR' ? 'which is a file' : `which cannot be read (${code ?? ''})`);
  }
  if (there.length > 0) throw fail(`which has ${there.slice(0, 3).join(', ')}${there.length > 3 ? ', …' : ''}`);
}

/** Copies the template of a language, and its kit where that is a folder of its own. */
function writeProject(language: string, folder: string): void {
  checkFree(folder);
  const sources = [[join(adapters(), 'templates', language), folder], [join(adapters(), `${language}-kit`), join(folder, 'cutcheck')]] as const;
  try {
    for (const [from, to] of sources) {
      for (const file of filesIn(from)) {
        const path = join(to, dirname(file), NAMES.get(basename(file)) ?? basename(file));
        makeDirectory(dirname(path));
        writeFileSync(path, readFileSync(join(from, file)), { flag: 'wx' });
      }
    }
  } catch (error) {
    const { code, path } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    throw new InputError(`expected a directory that can be written, got "${folder}" (${code}: ${path ?? ''})`);
  }
}

export function register(program: Command): void {
  program.command('init').description('write a small adapter project, with everything that it needs')
    .addArgument(new Argument('<language>', 'of your store').choices(readdirSync(join(adapters(), 'templates'))))
    .argument('<dir>', 'where to write it; the directory must be empty or not there yet')
    .action((language: string, folder: string) => {
      writeProject(language, folder);
      printLines([`wrote ${folder}; ${join(folder, 'README.md')} has the command of the first check`]);
    });
}
