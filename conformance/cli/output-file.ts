/** Validates an output path up front, so that a run of several minutes does not fail at its end. */
import { accessSync, constants, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { InputError } from '../../spec/common/errors.js';
import { makeDirectory } from '../shared/make-directory.js';

/** Creates the file's directory if it is missing. @throws InputError if the file cannot be written */
export function checkOutputFile(flag: string, path: string | undefined): void {
  if (path === undefined) return;
  try {
    makeDirectory(dirname(path));
    const stat = statSync(path, { throwIfNoEntry: false });
    if (path === '' || stat?.isDirectory() === true) throw new InputError(`${flag}: expected a file, got ${path === '' ? 'nothing' : `the directory ${path}`}`);
    accessSync(stat === undefined ? dirname(path) : path, constants.W_OK);
  } catch (error) {
    if (error instanceof InputError) throw error;
    throw new InputError(`${flag}: cannot write ${path} (${(error as NodeJS.ErrnoException).code ?? ''})`);
  }
}
