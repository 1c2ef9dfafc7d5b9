/** How every command ends: exit codes, and one sentence for each kind of error. */
import { CommanderError } from 'commander';
import { EndedBySignal, InputError, UsageError } from '../../spec/common/errors.js';
import { visible } from '../../spec/common/text.js';
import { InputErrors } from './input-errors.js';
import { tellText } from './print.js';

export const USAGE = 2;
const INTERNAL = 70;

export const EXIT_CODES = `
Exit codes:
  0    all required checks passed
  1    at least one failed, or the adapter answered "unsupported"
  2    usage or input error; or no verdict, because the disk of the nodes is full
  3    run --baseline: known failures pass now, or their checks are gone
  4    the adapter could not be driven
  5    no check ran, or --crash all checked no state
  70   an internal error of cutcheck
  129, 130, 131, 143  ended by SIGHUP, SIGINT, SIGQUIT, SIGTERM`;

/** Tells the error on stderr, and gives the exit code. Never a stack, unless CUTCHECK_DEBUG asks for it. */
export function tellError(error: unknown): number {
  // Commander has told its own errors.
  if (error instanceof CommanderError) return error.exitCode === 0 || error.code === 'commander.helpDisplayed' || error.code === 'commander.version' ? 0 : USAGE;
  if (error instanceof EndedBySignal) {
    tell(error.report === null ? `${error.message}; no report was written.` : `${error.message}; ${error.report} has what was judged until then.`);
    return error.exitCode;
  }
  if (error instanceof UsageError || error instanceof InputError) {
    for (const sentence of error instanceof InputErrors ? error.sentences : [error.message]) tell(sentence);
    return USAGE;
  }
  const debug = process.env['CUTCHECK_DEBUG'] !== undefined && process.env['CUTCHECK_DEBUG'] !== '';
  tell(`internal error: ${error instanceof Error ? error.message : String(error)}${debug ? '' : ' (CUTCHECK_DEBUG=1 shows where)'}`);
  if (debug && error instanceof Error) tellText(error.stack ?? '');
  return INTERNAL;
}

export const tell = (sentence: string): void => {
  tellText(`cutcheck: ${visible(sentence)}`);
};
