/**
 * Checks exported logs: one cutover entry, plaintext before it, encrypted entries after it, and no reused nonce.
 *
 * Each Raft group is checked separately, since it has its own indexes and keys (repair/groups).
 */
import { join } from 'node:path';
import { InputError } from '../../../spec/common/errors.js';
import { count, printable, shellQuote } from '../../../spec/common/text.js';
import type { Cluster } from '../cluster/cluster.js';
import { committed } from './committed.js';
import { parsed, valuesIn } from './exported.js';
import type { Check } from './check.js';
import { tellingLine } from '../cluster/log-lines.js';
import { judgeNonces } from './nonces.js';
import { inGroup, logEntry, type Entry, type Logs } from './log-entry.js';

/** An index for each group, by the group's name. */
export type Indexes = ReadonlyMap<string, bigint>;

const RAFT_KINDS = ['begin of term', 'conf-change'];

/**
 * Checks the logs of all groups.
 *
 * @param known the cutover indexes from other sources, for logs that have compacted that entry
 * @param confirmedAt the last indexes when the cutover was confirmed, or null if they are unknown
 */
export function judgeLogs(exported: Logs, known: Indexes = new Map(), confirmedAt: Indexes | null = null): readonly Check[] {
  return joined([...byGroup(exported)].sort(([one], [other]) => one < other ? -1 : 1).map(([group, logs]) => ({
    group, checks: judgeGroup(logs, known.get(group) ?? null, confirmedAt && (confirmedAt.get(group) ?? 0n)),
  })));
}

/** Splits the logs by group. A store without group names has the single group ''. */
function byGroup(exported: Logs): ReadonlyMap<string, Logs> {
  const groups = new Map<string, Map<string, Entry[]>>();
  for (const [node, entries] of exported) {
    for (const entry of entries) {
      const group = groups.get(inGroup(entry)) ?? new Map<string, Entry[]>();
      const log = group.get(node);
      if (log === undefined) groups.set(inGroup(entry), group.set(node, [entry]));
      else log.push(entry);
    }
  }
  return groups.size === 0 ? new Map([['', exported]]) : groups;
}

/** The number of groups that a merged result lists. It only counts the others. */
const NAMED = 3;

/** Merges the results of all groups into one result per check and verdict. */
export function joined(each: readonly { readonly group: string; readonly checks: readonly Check[] }[]): readonly Check[] {
  if (each.length === 1 && each[0]?.group === '') return each[0].checks;
  const found = new Map<string, { readonly check: string; readonly verdict: Check['verdict']; readonly seen: string[] }>();
  for (const { group, checks } of each) {
    for (const { check, verdict, what } of checks) {
      const one = found.get(`${check} ${verdict}`) ?? { check, verdict, seen: [] };
      one.seen.push(`${group === '' ? 'without a group' : `group ${printable(group)}`}: ${what}`);
      found.set(`${check} ${verdict}`, one);
    }
  }
  const order = [...new Set([...found.values()].map(({ check }) => check))];
  return order.flatMap((name) => [...found.values()].filter(({ check }) => check === name)).map(({ check, verdict, seen }) => ({
    check, verdict, what: [...seen.slice(0, NAMED), ...seen.length > NAMED ? [`the same check in ${count(seen.length - NAMED, 'other group')}`] : []].join('; '),
  }));
}

/** An entry, and the node whose log has it. */
interface Located { readonly node: string; readonly entry: Entry }

/** Finds the first matching entry, searching log by log. */
function findEntry(logs: Logs, matches: (entry: Entry) => boolean): Located | null {
  for (const [node, entries] of logs) {
    const entry = entries.find(matches);
    if (entry !== undefined) return { node, entry };
  }
  return null;
}

const cutoverIn = (logs: Logs): bigint | undefined => findEntry(logs, ({ form }) => form === 'cutover')?.entry.index;

/** Returns the index of each group's committed cutover entry. */
export const cutoversIn = (exported: Logs): Indexes => new Map([...byGroup(exported)].flatMap(([group, logs]) => {
  const index = cutoverIn(committed(logs));
  return index === undefined ? [] : [[group, index]];
}));

const countOf = (logs: Logs, matches: (entry: Entry) => boolean): number => [...logs.values()].reduce((sum, entries) => entries.reduce((all, entry) => matches(entry) ? all + 1 : all, sum), 0);
const isOfClients = ({ kind }: Entry): boolean => !RAFT_KINDS.includes(kind ?? '');

function judgeGroup(exported: Logs, known: bigint | null, confirmedAt: bigint | null): readonly Check[] {
  const logs = committed(exported);
  const cutover = cutoverIn(logs) ?? known;
  const checks: Check[] = [{ check: 'one-cutover', ...oneCutover(logs, cutover) }];
  if (cutover !== null) {
    const early = findEntry(logs, ({ form, index }) => form === 'sealed' && index < cutover);
    const late = findEntry(logs, (entry) => entry.form === 'plain' && entry.index > cutover && isOfClients(entry));
    const after = countOf(logs, ({ form, index }) => form === 'sealed' && index > cutover);
    checks.push(
      { check: 'plaintext-before', ...early === null ? passed(`no entry before index ${cutover} is encrypted`) : failed(`${early.node} has an encrypted entry at ${early.entry.index}, before the cutover at ${cutover}`) },
      { check: 'encrypted-after', ...late !== null ? failed(`${late.node} has a plaintext entry at ${late.entry.index}, after the cutover at ${cutover}`)
        : after === 0 ? { verdict: 'undecided', what: `no log has a client entry after index ${cutover}` } : passed(`all ${after} client entries after index ${cutover} are encrypted`) },
    );
  }
  if (cutover === null && confirmedAt !== null) {
    const isLater = (entry: Entry): boolean => entry.index > confirmedAt && isOfClients(entry);
    const [later, late] = [countOf(logs, isLater), findEntry(logs, (entry) => isLater(entry) && entry.form === 'plain')];
    checks.push({ check: 'encrypted-after', ...late !== null ? failed(`${late.node} has a plaintext entry at ${late.entry.index}, and the cutover was confirmed when the logs ended at ${confirmedAt}`)
      : later === 0 ? { verdict: 'undecided', what: 'no log has a client entry from after the cutover was confirmed' } : passed(`all ${later} client entries from after the cutover was confirmed are encrypted`) });
  }
  // Entries that were never committed count too: an attacker who has the disks can read them.
  return [...checks, { check: 'no-nonce-twice', ...judgeNonces(exported) }];
}

/** Runs the "log" command for each node. Returns an error text if one fails. */
export async function exportLogs(cluster: Cluster): Promise<Logs | string> {
  const printed = await Promise.all((cluster.file.log === undefined ? [] : cluster.members).map(async (member) => {
    const [path, name] = [join(cluster.home, `log-of-${member.id}`), `the log of ${member.id}`];
    const { code, output } = await cluster.run(`(\n${cluster.file.log}\n) > ${shellQuote(path)}`, member);
    if (code !== 0) return `"log" exited with ${code ?? 'a signal'} for ${member.id}: ${tellingLine(output)}`;
    try {
      return [member.id, Array.from(valuesIn(path, name), (one) => parsed(name, logEntry, one))] as const;
    } catch (error) {
      if (error instanceof InputError) return error.message;
      throw error;
    }
  }));
  return printed.find((one) => typeof one === 'string') ?? new Map(printed.filter((one) => typeof one !== 'string'));
}

/** Returns the highest index of each group in any log, or null if there is no entry. */
export function lastIndexes(logs: Logs | string): Indexes | null {
  const last = new Map<string, bigint>();
  if (typeof logs !== 'string') for (const { index, group = '' } of [...logs.values()].flat()) if (index > (last.get(group) ?? -1n)) last.set(group, index);
  return last.size === 0 ? null : last;
}

type Outcome = Omit<Check, 'check'>;
const passed = (what: string): Outcome => ({ verdict: 'passed', what });
const failed = (what: string): Outcome => ({ verdict: 'failed', what });

function oneCutover(logs: Logs, cutover: bigint | null): Outcome {
  if (cutover === null) return { verdict: 'undecided', what: 'no log has a cutover entry' };
  for (const [node, entries] of logs) {
    const own = new Set(entries.filter(({ form }) => form === 'cutover').map(({ index }) => index));
    const [first] = own;
    if (own.size > 1) return failed(`${node} has ${own.size} cutover entries: at ${[...own].join(', ')}`);
    if (first !== undefined && first !== cutover) return failed(`${node} has the cutover entry at ${first}, but another node has it at ${cutover}`);
    if (first === undefined && entries.some(({ index }) => index === cutover)) return failed(`${node} has a different entry at the cutover index ${cutover}`);
  }
  return passed(`the cutover entry is at index ${cutover} in all logs that cover that index`);
}
