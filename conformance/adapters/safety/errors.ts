/** How the kit reports what a store has thrown, and values of a wrong type. */
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The adapter breaks the kit's contract. That ends the run, and is no verdict on the store. */
export class ContractError extends Error {}

export const messageOf = (error: unknown): string =>
  (error instanceof Error ? error.message : String(error)) || 'error';

const KIT = dirname(fileURLToPath(import.meta.url));
const isOfKit = (frame: string): boolean => frame.includes(KIT) && !frame.includes('/templates/');
const isOwnFrame = (line: string): boolean =>
  /^\s+at /.test(line)
  && (isOfKit(line) || /[( ]node:|<anonymous>\)$|\/runner\/safety\/|\/adapters\/serve\.[jt]s/.test(line));

/** The stack of an error and of its cause, without the frames of the kit and of Node. */
export function traceOf(error: unknown): { readonly trace?: string } {
  if (!(error instanceof Error) || error.stack === undefined) return {};
  const cause = error.cause instanceof Error ? `\nCaused by ${error.cause.stack}` : '';
  return { trace: `${error.stack}${cause}`.split('\n').filter((line) => !isOwnFrame(line)).join('\n') };
}

export function typeOf(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  if (value instanceof Uint8Array) return 'bytes';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}

/**
 * A copy of what a store has passed as bytes. A string is converted, which damages ciphertext: hence the hint.
 *
 * @param where the method that got or returned the value
 * @throws ContractError
 */
export function bytesOf(value: unknown, where: string, hints: Set<string>): Uint8Array {
  if (typeof value === 'string') {
    hints.add(`${where}: expected a Uint8Array, got a string, which the kit converted as UTF-8`);
    return Buffer.from(value);
  }
  try {
    return Buffer.from(value as Uint8Array);
  } catch {
    throw new ContractError(`${where}: expected a Uint8Array, got ${typeOf(value)}`);
  }
}
