#!/usr/bin/env node
/** The command `cutcheck`: which commands there are is decided by the first word, and every error becomes an exit code. */
import { InputError } from '../../spec/common/errors.js';
import { reportingStall } from '../shared/event-loop.js';
import { tellError } from '../shared/exit.js';
import { optimizeOnlyHotCode } from '../shared/warm-up.js';
import { isNodeCommand } from './node-commands.js';

// If the reader of the output has gone away (`| head`), that is no error, and no message would reach it. A full disk is an error.
process.stderr.on('error', () => undefined);
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') return;
  const code = tellError(new InputError(`stdout: expected a writable file, and writing failed (${error.code ?? error.message})`));
  process.once('exit', () => { process.exitCode = code; });
});

// Otherwise Node would end with 1, which reads as a verdict.
process.on('uncaughtException', (error) => process.exit(tellError(error)));

// The suite only lists the commands of a node, so `help node` has to reach the command itself.
if (process.argv[2] === 'help' && isNodeCommand(process.argv[3])) process.argv = [...process.argv.toSpliced(2, 1), '--help'];

// A node runs for long, so it keeps V8's defaults.
if (process.argv[2] !== 'node') optimizeOnlyHotCode();

try {
  // A node that runs is the reference, which the suite does not know: it is loaded by its place, into a process that has nothing of the suite.
  const program = isNodeCommand(process.argv[2]) ? new URL('./node/main.js', import.meta.url).href : './suite.js';
  await reportingStall('cutcheck', import(program));
} catch (error) {
  process.exitCode = tellError(error);
}
