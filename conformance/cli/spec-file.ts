/** Validates the files that a user passes to TLC. */
import { readFileSync, statSync } from 'node:fs';
import { InputError } from '../../spec/common/errors.js';

/**
 * Checks that a file exists and has no NUL byte, as UTF-16 would. TLC's own errors for these mistakes are misleading.
 * @param what describes the expected file, for the message
 * @throws InputError
 */
export function checkText(file: string, what: string): void {
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) throw new InputError(`${file}: expected ${what}, and there is no such file`);
  if (readFileSync(file).includes(0)) throw new InputError(`${file}: expected ${what} in UTF-8, got another encoding; save it as UTF-8`);
}
