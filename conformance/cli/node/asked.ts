/**
 * What the subcommands of `cutcheck admin` share: the way to the node, the exit codes, and the group that a call is about. Puts and gets are about one group; every
 * other call is made for each, one after the other.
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

/** What a subcommand has of its node. */
export interface Session {
  readonly operator: Operator;
  readonly client: GroupClient;
}

/** Makes a subcommand with the options that all of them have. */
export const callsOf = (admin: Command) => (name: string, description: string): Command => tlsOptions(admin.command(name).description(description))
  .addOption(addressOption('--endpoint', 'address of the node, or a comma-separated list of members of its group'))
  .option('--group <name>', 'the group, where the node has several (default: a for "put", "get" and "client"; for other calls each of them, one after the other)', groupOf)
  .option('--timeout <ms>', 'deadline of the whole call', millisOf, 10_000)
  .option('--json', 'print the answer as JSON')
  .addHelpText('after', CALL_HELP);

type Ask<Flags, Arguments extends (string | undefined)[]> = (session: Session, flags: Flags, ...given: Arguments) => Promise<Answer>;

/** The action of a subcommand about one group: connects, asks, prints, and turns what failed into its exit code. */
export const asked = <Flags, Arguments extends (string | undefined)[]>(ask: Ask<Flags, Arguments>) => acting(ask, () => Promise.resolve([]));

/** The same for each group. @param asksAll a group counts that any member has; left out: those of the member that answers */
export const askedOfEach = <Flags, Arguments extends (string | undefined)[]>(ask: Ask<Flags, Arguments>, { asksAll = false } = {}) => acting(ask, asksAll ? viewsOfAll : viewOfOne);

function acting<Flags, Arguments extends (string | undefined)[]>(ask: Ask<Flags, Arguments>, viewsAt: (client: GroupClient) => Promise<readonly GroupView[]>) {
  return async (...all: unknown[]): Promise<void> => {
    // Commander hands over the arguments, then the flags, then the command.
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
      if (groups.length > 1) return await askEach(groups, (group) => new GroupClient(placesOf(client, views), { ...options, group }), answerAt, flags.json === true);
      const told = await answerOf(() => answerAt(client));
      if (typeof told === 'number') process.exitCode = told;
      else printAnswer(told, flags.json === true);
    } finally {
      client.close();
    }
  };
}

/** Makes a call for one group after the other, also behind one where it fails. Each line begins with its group. */
async function askEach(groups: readonly string[], clientOf: (group: string) => GroupClient, answerAt: (client: GroupClient) => Promise<Answer>, asJson: boolean): Promise<void> {
  const [answers, failed]: [object[], Map<string, number>] = [[], new Map()];
  for (const group of groups) {
    const client = clientOf(group);
    const told = await answerOf(() => answerAt(client), `group ${group}: `).finally(() => client.close());
    if (typeof told === 'number') failed.set(group, told);
    else if (asJson) answers.push({ group, ...jsonOf(told.json) });
    else if ('lines' in told) printLines(told.lines.map((line) => `group=${group} ${line}`));
  }
  if (asJson) printJson({ groups: answers });
  if (failed.size === 0) return;
  const [code, ...codes] = new Set(failed.values());
  process.exitCode = failed.size === groups.length && codes.length === 0 ? code : UNKNOWN;
  if (failed.size < groups.length) tell(`succeeded for ${groups.filter((group) => !failed.has(group)).join(', ')}; failed for ${[...failed.keys()].join(', ')}. Repeat the command to retry the failed groups`);
}

/** What a call comes to: its answer, or the exit code of a failure, which is told. */
async function answerOf(ask: () => Promise<Answer>, about = ''): Promise<Answer | number> {
  try {
    return await ask();
  } catch (error) {
    if (!(error instanceof CallFailed)) throw error;
    tell(`${about}${error.call}: ${status[error.code]}: ${error.message}${error.outcome === 'unknown' ? '; it may still take effect' : ''}`);
    return error.outcome === 'unknown' ? UNKNOWN : error.told ? REFUSED : NOT_REACHED;
  }
}

/** What the member says that answers; nothing where another server does. */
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

/** The groups of the member that has most; none: each has one. */
const groupsIn = (views: readonly GroupView[]): readonly string[] =>
  views.reduce<readonly string[]>((most, { groups = [] }) => groups.length > most.length ? groups : most, []);

/** Where the members are, the nearest first: one that was not asked may have a group that the others lack. */
function placesOf({ nearest: [first, ...others] }: GroupClient, views: readonly GroupView[]): readonly [Address, ...Address[]] {
  const told = views.flatMap(({ members }) => members.flatMap(({ address }) => address === '' ? [] : [addressOf('address of a member', address)]));
  const places = new Map([first, ...others, ...told].map((address) => [addressText(address), address]));
  places.delete(addressText(first));
  return [first, ...places.values()];
}

export function numberOf(what: string, text: string, most: number): number {
  const value = /^\d{1,10}$/.test(text) ? Number(text) : -1;
  if (value < 1 || value > most) throw new UsageError(`${what}: expected a number from 1 to ${most}, got "${text}"`);
  return value;
}

function millisOf(text: string): number {
  return numberOf('--timeout', text, 3_600_000);
}
