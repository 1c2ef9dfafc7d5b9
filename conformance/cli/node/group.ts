/** `cutcheck group DIR`: runs a group of three nodes on this machine, each in its own process. */
import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Command } from 'commander';
import { UsageError } from '../../../spec/common/errors.js';
import { tell } from '../../shared/exit.js';
import { printLines } from '../../shared/print.js';
import { shellWords } from '../../../spec/common/text.js';
import { makeOwnDirectory } from '../../../src/server/data-directory.js';
import { freePorts } from '../../../src/server/free-ports.js';
import { makeKekFile } from '../../../src/server/kek-file.js';
import { addressOf, addressText, checkListen } from '../../../src/server/listen.js';
import { addressOption, addressSource, compositionOption, groupsOption } from './flags.js';

const NAMES = ['n1', 'n2', 'n3'] as const;
const NOT_STARTED = 1;
/** A node that has not exited this long after SIGTERM is killed. That is safe: acknowledged writes are on its disk. */
const STOP_TIMEOUT_MS = 10_000;

const HELP = `
It prints "endpoint=" with the addresses of all three, for the option --endpoint of "cutcheck admin", and "ready" for each node with its process id. It
stops all of them on SIGINT or SIGTERM. If you kill one, the others continue, and the command that starts it again is printed.

Exit codes:
  0    it stopped on a signal
  1    a node did not start; it prints the reason
  2    usage or input error
  70   an internal error of cutcheck`;

export function register(program: Command): void {
  program.command('group').argument('<dir>', 'directory for the data of the three nodes, and for their KEK file; created if it does not exist')
    .description('run three nodes on this machine as one group')
    .addOption(addressOption('--listen', 'address of the first node; the others take the next ports. With port 0 the system chooses all'))
    .addOption(groupsOption())
    .addOption(compositionOption())
    .addHelpText('after', HELP)
    .action(serve);
}

async function serve(directory: string, { listen, composition, groups }: { readonly listen: string; readonly composition: string; readonly groups?: number }, command: Command): Promise<void> {
  const first = addressOf(addressSource('--listen', command), listen);
  checkListen(first, { tls: false, insecure: false });
  if (first.port > 65_533) throw new UsageError(`--listen: expected a port up to 65533, got ${first.port}: the other nodes use the next two`);
  const ports = first.port === 0 ? await freePorts(NAMES.length, first.host) : NAMES.map((_, at) => first.port + at);
  const addresses = ports.map((port) => ({ ...first, port }));
  makeOwnDirectory(directory);
  const kek = join(directory, 'kek');
  if (!existsSync(kek) && makeKekFile(kek)) tell(`created the KEK file ${kek} for all three nodes: anyone who has it can read the data`);
  const commands = NAMES.map((name, at) => [
    'node', '--data', join(directory, name), '--kek', kek, '--id', name, '--listen', addressText(addresses[at] ?? first),
    ...NAMES.flatMap((other, of) => other === name ? [] : ['--peer', `${other}=${addressText(addresses[of] ?? first)}`]),
    ...groups === undefined ? [] : ['--groups', `${groups}`],
    ...composition === 'repaired' ? [] : ['--composition', composition],
  ]);

  let isStopping = false;
  const nodes: ChildProcess[] = [];
  const stop = (): void => {
    isStopping = true;
    for (const node of nodes) node.kill('SIGTERM');
    setTimeout(() => { for (const node of nodes) node.kill('SIGKILL'); }, STOP_TIMEOUT_MS).unref();
  };
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, stop);
  const ended = commands.map((command, at) => {
    const node = spawn(process.execPath, [process.argv[1] ?? '', ...command], { stdio: ['ignore', 'pipe', 'inherit'] });
    nodes.push(node);
    const name = NAMES[at] ?? '';
    let ready = false;
    createInterface({ input: node.stdout }).on('line', (line) => {
      ready ||= line.startsWith('ready');
      printLines([`${line.replace(/^ready/, `ready id=${name}`)} pid=${node.pid}`]);
    });
    return new Promise<void>((resolve) => {
      node.on('close', (code, signal) => {
        resolve();
        if (isStopping) return;
        tell(`${name} exited (${signal ?? code}). To start it again: ${shellWords(['cutcheck', ...command])}`);
        if (ready) return;
        process.exitCode = NOT_STARTED;
        stop();
      });
    });
  });
  printLines([`endpoint=${addresses.map(addressText).join(',')}`]);
  await Promise.all(ended);
}
