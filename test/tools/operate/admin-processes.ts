/** Processes that each run one `cutcheck admin` after another. Loading the command costs more than most calls. */
import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { cutcheck, type CommandResult } from '../../support/command.js';

const program = fileURLToPath(import.meta.url);
const idle: ChildProcess[] = [];

/** Runs `cutcheck admin` with these arguments. Calls at the same time get processes of their own. */
export async function runAdmin(args: readonly string[]): Promise<CommandResult> {
  const child = idle.pop() ?? fork(program, { execArgv: [], stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  const answered = new AbortController();
  child.channel?.ref();
  child.send(['admin', ...args]);
  const [answer] = await Promise.race([
    once(child, 'message', answered),
    once(child, 'exit', answered).then(() => { throw new Error(`"admin ${args.join(' ')}" has crashed`); }),
  ]) as [CommandResult];
  answered.abort();
  // An idle process keeps nobody waiting, and ends with its parent.
  child.unref();
  child.channel?.unref();
  idle.push(child);
  return answer;
}

if (process.argv[1] === program) {
  process.on('disconnect', () => process.exit(0));
  process.on('message', (args: readonly string[]) => {
    void cutcheck(args).then((answer) => process.send?.(answer));
  });
}
