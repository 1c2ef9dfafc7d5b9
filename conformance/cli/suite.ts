/** Runs the command of the suite that the arguments of this process name. */
import { suiteProgram } from './program.js';

const program = await suiteProgram(process.argv[2]);
await program.parseAsync();
