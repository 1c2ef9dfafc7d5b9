/**
 * The code that the subcommands of `cutcheck admin` share: their options, the connection, and the exit codes. On a node
 * with several Raft groups, a put or get goes to one group, and any other call to each group in turn.
 */
import type { Command } from 'commander';
import { status } from '@grpc/grpc-js';
import { printJson, printLines } from '../../shared/print.js';
import { tell } from '../../shared/exit.js';
import { UsageError } from '../../../spec/common/errors.js';
import { CallFailed } from '../../../src/server/client.js';
import { GroupClient } from '../../../src/server/group-client.js';
import { askAll } from '../../../src/server/group-health.js';
import { FIRST_GROUP, groupOf } from '../../../src/server/groups.js';
import { addressesOf, addressOf, addressText, type Address } from '../../../src/server/listen.js';
import { Operator } from '../../../src/server/operator.js';
import { groupService, type GroupView } from '../../../src/server/services.js';
import { jsonOf, printAnswer, type Answer } from './admin-text.js';
import { addressOption, addressSource, tlsOf, tlsOptions, type TlsFlags } from './flags.js';

interface Common extends TlsFlags { readonly endpoint: string; readonly timeout: number; readonly json?: boolean; readonly group?: string }

export const REFUSED = 1;
const NOT_REACHED = 4;
const UNKNOWN = 6;

export const CALL_HELP = `
Exit codes:
  0    done now, or earlier
  1    refused, and nothing has changed; for "get": there is no such key; for "health": the group is not healthy
  2    usage or input error
  4    the node could not be reached, or did not answer; nothing has changed
  6    the result is indeterminate: the call may still take effect, or it failed for some groups. Check with "status" before you retry: "rotate-dek" is not idempotent
  70   an internal error of cutcheck`;

/** The clients with which a subcommand calls its group. */
export interface Session {
  readonly operator: Operator;
  readonly client: GroupClient;
}

/** Returns a function that adds a subcommand with the common options. */
export const callsOf = (admin: Command) => (name: string, description: string): Command => tlsOptions(admin.command(name).description(description))
  .addOption(addressOption('--endpoint', 'address of the node, or a comma-separated list of members of its group'))
  .option('--group <name>', 'the group, where the node has several (default: a for "put", "get" and "client"; for other calls each of them, one after the other)', groupOf)
  .option('--timeout <ms>', 'deadline of the whole call', millisOf, 10_000)
  .option('--json', 'print the answer as JSON')
  .addHelpText('after', CALL_HELP);

type Ask<Flags, Arguments extends (string | undefined)[]> = (session: Session, flags: Flags, ...given: Arguments) => Promise<Answer>;

/**
 * Builds the action of a subcommand for one group: it connects, calls `ask`, and prints the answer or sets the exit
 * code.
 */
export const asked = <Flags, Arguments extends (string | undefined)[]>(ask: Ask<Flags, Arguments>) => actionOf(ask, () => Promise.resolve([]));

/**
 * Like `asked`, but calls `ask` for each group.
 * @param asksAll get the list of groups from all members, and not only from the one that answers first
 */
export const askedOfEach = <Flags, Arguments extends (string | undefined)[]>(ask: Ask<Flags, Arguments>, { asksAll = false } = {}) => actionOf(ask, asksAll ? viewsOfAll : viewOfOne);

function actionOf<Flags, Arguments extends (string | undefined)[]>(ask: Ask<Flags, Arguments>, viewsAt: (client: GroupClient) => Promise<readonly GroupView[]>) {
  return async (...all: unknown[]): Promise<void> => {
    // Commander passes the arguments, then the flags, then the command.
    const [given, flags, command] = [all.slice(0, -2) as Arguments, all.at(-2) as Flags & Common, all.at(-1) as Command];
    const addresses = addressesOf(addressSource('--endpoint', command), flags.endpoint);
    const options = { tls: tlsOf(flags), timeoutMs: flags.timeout };
    const client = new GroupClient(addresses, { ...options, group: flags.group ?? FIRST_GROUP });
    // eslint-disable-next-line no-restricted-syntax -- as many as the command declares
    const answerAt = (at: GroupClient): Promise<Answer> => ask({ client: at, operator: new Operator(at) }, flags, ...given);
    try {
      const why = await client.unreached();
      if (why !== null) {
        tell(why === '' ? `no node answers at ${flags.endpoint.trim()}` : `the node at ${flags.endpoint.trim()} was not reached: ${why}`);
        process.exitCode = NOT_REACHED;
        return;
      }
      const views = flags.group === undefined ? await viewsAt(client) : [];
      const groups = groupsIn(views);
      if (groups.length > 1) return await callEachGroup(groups, (group) => new GroupClient(memberAddresses(client, views), { ...options, group }), answerAt, flags.json === true);
      const result = await answerOrExitCode(() => answerAt(client));
      if (typeof result === 'number') process.exitCode = result;
      else printAnswer(result, flags.json === true);
    } finally {
      client.close();
    }
  };
}

/** Makes the call for each group in turn, and continues after a failure. Each output line begins with its group. */
async function callEachGroup(groups: readonly string[], clientOf: (group: string) => GroupClient, answerAt: (client: GroupClient) => Promise<Answer>, asJson: boolean): Promise<void> {
  const [answers, failed]: [object[], Map<string, number>] = [[], new Map()];
  for (const group of groups) {
    const client = clientOf(group);
    const result = await answerOrExitCode(() => answerAt(client), `group ${group}: `).finally(() => client.close());
    if (typeof result === 'number') failed.set(group, result);
    else if (asJson) answers.push({ group, ...jsonOf(result.json) });
    else if ('lines' in result) printLines(result.lines.map((line) => `group=${group} ${line}`));
  }
  if (asJson) printJson({ groups: answers });
  if (failed.size === 0) return;
  const [code, ...codes] = new Set(failed.values());
  process.exitCode = failed.size === groups.length && codes.length === 0 ? code : UNKNOWN;
  if (failed.size < groups.length) tell(`succeeded for ${groups.filter((group) => !failed.has(group)).join(', ')}; failed for ${[...failed.keys()].join(', ')}. Repeat the command to retry the failed groups`);
}

/** Returns the answer of a call. If the call fails, it prints the error, and returns the exit code. */
async function answerOrExitCode(ask: () => Promise<Answer>, about = ''): Promise<Answer | number> {
  try {
    return await ask();
  } catch (error) {
    if (!(error instanceof CallFailed)) throw error;
    tell(`${about}${error.call}: ${status[error.code]}: ${error.message}${error.outcome === 'unknown' ? '; it may still take effect' : ''}`);
    return error.outcome === 'unknown' ? UNKNOWN : error.told ? REFUSED : NOT_REACHED;
  }
}

/** Returns one member's view of the group, or no view if the call fails, as it does on a server of another kind. */
async function viewOfOne(client: GroupClient): Promise<readonly GroupView[]> {
  try {
    return [(await client.call(groupService, 'Members', {})).response];
  } catch (error) {
    if (error instanceof CallFailed) return [];
    throw error;
  }
}

const viewsOfAll = async (client: GroupClient): Promise<readonly GroupView[]> =>
  (await askAll(client.addresses, (address) => client.node(address))).flatMap(({ view }) => view ?? []);

/** Returns the longest list of groups that a member reports. It is empty if every member has a single group. */
const groupsIn = (views: readonly GroupView[]): readonly string[] =>
  views.reduce<readonly string[]>((most, { groups = [] }) => groups.length > most.length ? groups : most, []);

/**
 * Lists the addresses of all members, the current target first: a group may exist only on a member that was not given.
 */
function memberAddresses({ nearest: [first, ...others] }: GroupClient, views: readonly GroupView[]): readonly [Address, ...Address[]] {
  const advertised = views.flatMap(({ members }) => members.flatMap(({ address }) => address === '' ? [] : [addressOf('address of a member', address)]));
  const byText = new Map([first, ...others, ...advertised].map((address) => [addressText(address), address]));
  byText.delete(addressText(first));
  return [first, ...byText.values()];
}

export function numberOf(what: string, text: string, most: number): number {
  const value = /^\d{1,10}$/.test(text) ? Number(text) : -1;
  if (value < 1 || value > most) throw new UsageError(`${what}: expected a number from 1 to ${most}, got "${text}"`);
  return value;
}

function millisOf(text: string): number {
  return numberOf('--timeout', text, 3_600_000);
}
