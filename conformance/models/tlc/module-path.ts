/** The path under which TLC and SANY get a root module. */
import { access, realpath } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { InputError } from '../../../spec/common/errors.js';

/**
 * Resolves only the folder. If the module is a symbolic link, TLC looks for further modules beside the link.
 *
 * @throws InputError
 */
export async function modulePath(path: string): Promise<string> {
  await access(path).catch(() => {
    throw new InputError(`${path}: expected a module of TLA+, and there is no such file`);
  });
  return join(await realpath(dirname(path)), basename(path));
}
