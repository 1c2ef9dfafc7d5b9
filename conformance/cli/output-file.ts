/** A file to which a flag has a result written: it is looked at before a run of minutes, and not after it. */
import { accessSync, constants, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { InputError } from '../../spec/common/errors.js';
import { makeDirectory } from '../shared/make-directory.js';

/** Makes the directory of the file, where there is none. @throws InputError when the file cannot be written */
export function checkOutputFile(flag: string, path: string | undefined): void {
  if (path === undefined) return;
  try {
    makeDirectory(dirname(path));
    const there = statSync(path, { throwIfNoEntry: false });
    if (path === '' || there?.isDirectory() === true) throw new InputError(`${flag}: expected a file, got ${path === '' ? 'nothing' : `the directory ${path}`}`);
    accessSync(there === undefined ? dirname(path) : path, constants.W_OK);
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(`${flag}: cannot write ${path} (${(error as NodeJS.ErrnoException).code ?? ''})`);
  }
}
