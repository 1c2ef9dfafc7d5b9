/** `cutcheck node --data DIR`: the reference as a node that runs, alone or as a member of a group. */
import { Option, type Command } from 'commander';
import { UsageError } from '../../../spec/common/errors.js';
import { shellWords } from '../../../spec/common/text.js';
import { tell } from '../../shared/exit.js';
import { printLines, tellText } from '../../shared/print.js';
import { Refusal, systemCode } from '../../../src/base/errors.js';
import { compositions } from '../../adapters/reference/designs/compositions.js';
import { designOf } from '../../../src/node/design.js';
import { GroupNotAdded } from '../../../src/server/added-group.js';
import { CallFailed } from '../../../src/server/client.js';
import { whyHalted } from '../../../src/server/failures.js';
import { addressOf, addressText, checkListen } from '../../../src/server/listen.js';
import { logLine } from '../../../src/server/node-log.js';
import { startNode, type RunningNode } from '../../../src/server/running-node.js';
import { ListenFailed } from '../../../src/server/server.js';
import { othersOf, peersOf, type Peer } from '../../../src/server/known-members.js';
import { addressOption, addressSource, compositionOption, groupsOption, tlsOf, tlsOptions, type TlsFlags } from './flags.js';

interface Flags extends TlsFlags { readonly data: string; readonly kek?: string; readonly id: string; readonly listen: string; readonly insecureListen?: boolean; readonly groups?: number;
  readonly peer?: readonly Peer[]; readonly join?: boolean; readonly composition?: keyof typeof compositions;
}

const [NOT_STARTED, STAYS_STOPPED] = [1, 2];

/** A restart cannot help a member that differs from its group, so a service manager must not try one. */
const exitCodeOf = (why: unknown): number =>
  why instanceof Refusal && why.reason === 'state-differs' ? STAYS_STOPPED : NOT_STARTED;

const HELP = `
It prints "ready" and its address when it accepts calls, and stops on SIGINT or SIGTERM. You can kill it at any moment: after the next start it still has
every write that it has acknowledged.

It logs to stderr, one line per event: time, level (info, warning or error), id, event. A single node omits the level info.

Exit codes:
  0    it stopped on a signal
  1    it did not start, or its replica halted; it prints the reason, and what to do
  2    usage or input error; the directory of another member or cluster; --join of a voter on a new directory;
       or this member differs from its leader, and has stopped for good
  70   an internal error of cutcheck`;

export function register(program: Command): void {
  tlsOptions(program.command('node'))
    .description('run the reference as a server: a Raft log, a key-value store and the admin service')
    .requiredOption('--data <dir>', 'directory for its data; created if it does not exist')
    .option('--kek <file>', 'the key-encryption key: a file of 32 bytes that only its owner may read (default: DIR.kek, created for an empty directory)')
    .option('--id <raft-id>', 'its Raft id', 'n1')
    .addOption(addressOption('--listen', 'gRPC address; with port 0 the system chooses one'))
    .addOption(new Option('--insecure-listen', 'serve without TLS on an address that others can reach'))
    .addOption(groupsOption())
    .option('--peer <id=host:port>', 'id and address of another member of the group; repeatable. An address learned later takes precedence, until this option changes', (text: string, before: readonly Peer[] = []) => [...before, ...peersOf('--peer', text)])
    .option('--join', 'join a running group, once "admin add-member" adds this node; one --peer is enough')
    .addOption(compositionOption())
    .addHelpText('after', HELP)
    .action(serve);
}

async function serve({ data, kek, id, listen, insecureListen = false, groups, peer = [], join = false, composition = 'repaired', ...rest }: Flags, command: Command): Promise<void> {
  if (data === '' || id === '') throw new UsageError(`--${data === '' ? 'data' : 'id'}: expected a value, got nothing`);
  const [address, tls] = [addressOf(addressSource('--listen', command), listen), tlsOf(rest)];
  const peers = othersOf(id, address, peer);
  if (join && peers.length === 0) throw new UsageError('--join: expected a member of the group as --peer, got none');
  checkListen(address, { tls: tls !== null, insecure: insecureListen });
  const running = await started({ data, kek: kek ?? null, raftId: id, listen: address, tls, tell, peers, groups: groups ?? null, log: (level, line) => { tellText(logLine(new Date(), level, id, line)); }, joins: join, design: designOf(compositions[composition]) });
  if (running === null) return;
  // It ends once, however often it is told to.
  const signalled = new Promise<null>((resolve) => { for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => resolve(null)); });
  // A program that reads this line may send a signal at once.
  printLines([`ready address=${addressText(running.address)} data=${data}${running.groups.size === 1 ? '' : ` groups=${[...running.groups.keys()].join()}`}`]);
  const halted = await Promise.race([running.halted, signalled]);
  if (halted !== null) {
    tell(`the replica has halted, and the node stops: ${whyHalted(halted, data)}`);
    process.exitCode = exitCodeOf(halted);
  }
  await running.close();
  // A peer may hold its connection open for as long as it likes.
  process.exit();
}

/** Null where it did not start, which is told then. */
async function started(options: Parameters<typeof startNode>[0]): Promise<RunningNode | null> {
  try {
    return await startNode(options);
  } catch (error) {
    process.exitCode = exitCodeOf(error);
    tell(`the node did not start: ${whyOf(error, options.data)}`);
    // It has listened while it asked the other members, and one of them may keep its connection open.
    if (error instanceof GroupNotAdded) process.exit();
    return null;
  }
}

/** Why the node did not start. If the start was refused, the text also says what to do. @throws every other error: it is a mistake in this program */
function whyOf(error: unknown, data: string): string {
  if (error instanceof Refusal) return whyHalted(error, data);
  if (error instanceof GroupNotAdded) {
    return `${error.message}. Try again when "cutcheck admin health" says healthy. `
      + `Until then, start it with the groups that it has: ${commandWithoutGroups()}`;
  }
  if (error instanceof CallFailed) return `could not get the membership from any peer: ${error.message}`;
  if (error instanceof ListenFailed || (error instanceof Error && systemCode(error) !== null)) return error.message;
  throw error;
}

/** The command line of this process without `--groups`, whose default is the groups in the directory. */
function commandWithoutGroups(): string {
  const words = process.argv.slice(2);
  const kept = words.filter((word, at) => !/^--groups(=|$)/.test(word) && words[at - 1] !== '--groups');
  return shellWords(['cutcheck', ...kept]);
}
