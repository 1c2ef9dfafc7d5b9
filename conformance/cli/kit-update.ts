/** `cutcheck init --update`: replaces a project's copy of a kit, and keeps the old copy in a hidden folder. */
import {
  existsSync, lstatSync, mkdirSync, readFileSync, realpathSync, renameSync, rmSync, writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { InputError } from '../../spec/common/errors.js';
import { packageVersion } from '../../spec/common/package-root.js';
import { printable } from '../../spec/common/text.js';
import { adapters, filesIn, filesOfKit, KIT_FOLDER, kitIn, type Kit } from './kits.js';

/** No kit has these. A folder that has one is more than a kit, and moving it would break the project. */
const PROJECT_FILES = ['.git', 'package.json', 'go.mod'];

const SOURCE_FILE = /\.([cm]?[jt]s|[jt]sx|go|py|pyi|rs|c|cc|cpp|h|s|proto)$/i;
const MOST_NAMES = 20;

const refusal = (message: string): InputError => new InputError(`--update: ${message}; nothing was changed`);

function findKit(directory: string): { kit: Kit; folder: string } {
  if (directory === '') throw refusal('expected a directory, got nothing');
  for (const folder of [resolve(directory, KIT_FOLDER), resolve(directory)]) {
    const kit = kitIn(folder);
    if (kit !== undefined) return { kit, folder };
  }
  const problem = existsSync(directory) ? 'which is neither' : 'which does not exist';
  throw refusal(`expected a kit, or a project with a kit in ${KIT_FOLDER}/, got "${directory}", ${problem}. `
    + 'Name the folder that has your copy of the kit');
}

function checkIsCopy(folder: string): void {
  if (lstatSync(folder).isSymbolicLink()) {
    throw refusal(`expected a copy of a kit, got the link "${folder}". Update "${realpathSync(folder)}" instead`);
  }
  if (realpathSync(folder).startsWith(`${realpathSync(adapters())}/`)) {
    throw refusal(`expected a copy of a kit, got "${folder}", which belongs to cutcheck itself`);
  }
  const projectFile = PROJECT_FILES.find((file) => existsSync(join(folder, file)));
  if (projectFile !== undefined) {
    throw refusal(`expected a folder with only a kit, got "${folder}", which also has ${projectFile}. `
      + 'Move the kit to a folder of its own');
  }
}

/** Refuses a folder with source files that no release of the kit has: they would be moved away with it. */
function checkHasOnlyKit(kit: Kit, folder: string): void {
  const known = new Set([...filesOfKit(kit).keys(), ...kit.formerFiles ?? []]);
  // Without an outDir, tsc writes its output beside each source file.
  const isOfKit = (file: string): boolean => known.has(file) || known.has(file.replace(/\.(js|d\.ts)$/, '.ts'));
  const foreign = [...filesIn(folder).keys()].filter((file) => SOURCE_FILE.test(file) && !isOfKit(file));
  if (foreign.length === 0) return;
  const names = foreign.slice(0, MOST_NAMES).map((file) => printable(file)).join(', ');
  const more = foreign.length > MOST_NAMES ? ` and ${foreign.length - MOST_NAMES} more` : '';
  throw refusal(`expected a folder with only a kit, got "${folder}", which also has ${names}${more}. `
    + 'Move those files out, or the kit to a folder of its own');
}

/** An unused path beside a folder. Go, tsc and Python ignore it, since its name begins with a dot. */
function hiddenSibling(folder: string, suffix: string): string {
  const first = join(dirname(folder), `.${basename(folder)}-${suffix}`);
  for (let number = 1; ; number += 1) {
    const path = number === 1 ? first : `${first}-${number}`;
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return path;
  }
}

/** Writes the whole new kit before it moves the old one, so that a full disk leaves the project as it was. */
function replaceFolder(folder: string, files: ReadonlyMap<string, string>, backup: string): void {
  const staging = hiddenSibling(folder, 'new');
  mkdirSync(staging);
  try {
    for (const [file, source] of files) {
      mkdirSync(dirname(join(staging, file)), { recursive: true });
      writeFileSync(join(staging, file), readFileSync(source));
    }
    renameSync(folder, backup);
    renameSync(staging, folder);
  } finally {
    if (!existsSync(folder)) renameSync(backup, folder);
    rmSync(staging, { recursive: true, force: true });
  }
}

function update(kit: Kit, folder: string): string[] {
  const oldFiles = filesIn(folder);
  const newFiles = filesOfKit(kit);
  const current = `the ${kit.name} of cutcheck ${packageVersion()}`;
  const isCurrent = [...newFiles]
    .every(([file, source]) => oldFiles.has(file) && readFileSync(join(folder, file)).equals(readFileSync(source)));
  if (isCurrent) return [`${folder} is already ${current}; nothing was changed`];

  const backup = hiddenSibling(folder, 'old');
  replaceFolder(folder, newFiles, backup);
  const dropped = [...oldFiles.keys()].filter((file) => !newFiles.has(file)).map((file) => printable(file));
  return [
    `${folder} is now ${current}; rebuild your adapter`,
    `the old kit is in ${backup}, with any changes that you made to it`,
    ...dropped.length === 0 ? [] : [`only the old kit has ${dropped.join(', ')}; copy back the files that you added`],
  ];
}

/**
 * @param directory a project, or the folder of its kit
 * @returns the lines to print
 * @throws InputError if it has no copy of a kit, or that cannot be replaced
 */
export function updateKit(directory: string): string[] {
  const { kit, folder } = findKit(directory);
  checkIsCopy(folder);
  try {
    checkHasOnlyKit(kit, folder);
    return update(kit, folder);
  } catch (error) {
    const { code, path = folder } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    throw refusal(`expected a project that can be read and written, got "${directory}" (${code}: ${path})`);
  }
}
