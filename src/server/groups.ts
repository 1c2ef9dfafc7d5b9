/**
 * The groups of a member: their names, their directories, and how a call names its group.
 *
 * Each group has a whole replica. The groups of a member share only the process, the id of the node and the KEK.
 */
import { join } from 'node:path';
import { InputError, UsageError } from '../../spec/common/errors.js';
import { replicaPaths } from '../node/replica-paths.js';
import { exists } from './data-directory.js';

/** The first group of every member. Its files and its calls are those of a node with only one group. */
export const FIRST_GROUP = 'a';
/** The groups that a member may have, in their order. */
const NAMES = [...'abcdefghijklmnopqrstuvwxyz'];

/** Checks the name of a group in an option. @throws UsageError */
export function groupOf(text: string): string {
  if (!NAMES.includes(text)) throw new UsageError(`--group: expected the letter of a group, from a to z, got "${text}"`);
  return text;
}

/** Checks the number of groups in an option. @throws UsageError */
export function groupCountOf(text: string): number {
  const count = /^\d{1,3}$/.test(text) ? Number(text) : 0;
  if (count < 1 || count > NAMES.length) throw new UsageError(`--groups: expected a number from 1 to ${NAMES.length}, got "${text}"`);
  return count;
}

/** The directory of a group, inside the member's data directory. */
export const groupDirectory = (data: string, group: string): string => group === FIRST_GROUP ? data : join(data, 'groups', group);

/** The groups that have data in the directory of a member. The first group always counts. */
export const storedGroups = (data: string): readonly string[] => NAMES.filter((name) => name === FIRST_GROUP || exists(replicaPaths(groupDirectory(data, name)).log));

/**
 * Returns the groups that a member starts with.
 *
 * @param asked the value of `--groups`, or null for the groups in the directory
 * @throws UsageError if a group with data would be left out; InputError if a group between the others is missing
 */
export function groupsToStart(data: string, asked: number | null): readonly string[] {
  const stored = storedGroups(data);
  const has = NAMES.indexOf(stored.at(-1) ?? FIRST_GROUP) + 1;
  const missing = NAMES.slice(0, has).find((name) => !stored.includes(name));
  // A missing group must not be recreated: it would have forgotten its vote.
  if (missing !== undefined) throw new InputError(`${groupDirectory(data, missing)}: expected the data of group ${missing}, as ${groupDirectory(data, stored.at(-1) ?? '')} has that of a later one, got none. Put the whole directory back from a copy`);
  if (asked !== null && asked < has) throw new UsageError(`--groups: expected at least ${has}, since ${groupDirectory(data, stored.at(-1) ?? '')} has the data of group ${stored.at(-1)}, got ${asked}`);
  return NAMES.slice(0, asked ?? has);
}

/** The name of a service in a group. */
export const serviceIn = (group: string, service: string): string => group === FIRST_GROUP ? service : `${group}.${service}`;

/**
 * The gRPC path of a call to a group. Every group but the first has its services in a package of the group's name. So a
 * node without that group, even of an earlier version, refuses the call and never applies it to its first group.
 */
export const pathIn = (group: string, path: string): string => `/${serviceIn(group, path.slice(1))}`;
