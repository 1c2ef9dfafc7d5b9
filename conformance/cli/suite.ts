/** Runs the command of the suite that the arguments of this process name. */
import { suiteProgram } from './program.js';

// No argument and `help` ask for the top-level help, and `help COMMAND` needs only that command.
const [first, second] = process.argv.slice(2);
const subject = first === 'help' ? second : first;
const program = await suiteProgram(subject ?? '--help');
await program.parseAsync();
