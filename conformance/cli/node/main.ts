/** Runs the command for running nodes that the arguments of this process name. */
import { nodeProgram } from './program.js';

const program = await nodeProgram(process.argv[2]);
await program.parseAsync();
