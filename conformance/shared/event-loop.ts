/** If the event loop runs empty under a top-level await, Node.js exits with 13 and prints nothing. */
import { tellText } from './print.js';

const INTERNAL = 70;

/** Awaits the whole work of a command. If nothing is left that could finish it, it ends as an internal error. */
export async function reportingStall<T>(command: string, work: Promise<T>): Promise<T> {
  const report = (): void => {
    tellText(`${command}: internal error: the command did not finish: its event loop ran empty while it was waiting`);
    process.exitCode = INTERNAL;
  };
  process.once('beforeExit', report);
  try {
    return await work;
  } finally {
    process.off('beforeExit', report);
  }
}
