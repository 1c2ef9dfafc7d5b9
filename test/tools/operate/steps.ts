/** What an operator does to a group, step by step, and what a user of it sees. */
import { setTimeout as after } from 'node:timers/promises';
import { CallFailed, NodeClient } from '../../../src/server/client.js';
import { addressText } from '../../../src/server/listen.js';
import { withLog } from '../../../src/server/log-reader.js';
import { keyValueService } from '../../../src/server/services.js';
import { COMMAND } from '../kills/process.js';
import type { LocalGroup } from './local-group.js';

const AGAIN_MS = 100;
const CALL_MS = 5_000;
const REPEAT_MS = 120_000;

/** The group did not do what it has to. */
export class NotAsExpected extends Error {
  constructor(expected: string, got: string) {
    super(`expected ${expected}, got ${got}`);
  }
}

/** Does something until it gives an answer. @throws NotAsExpected when there is none in time */
export async function within<T>(limitMs: number, expected: string, ask: () => Promise<T | null>): Promise<T> {
  for (const deadline = performance.now() + limitMs; ; await after(AGAIN_MS)) {
    const answer = await ask();
    if (answer !== null) return answer;
    if (performance.now() > deadline) throw new NotAsExpected(expected, `nothing in ${(limitMs / 1_000).toFixed(0)} s`);
  }
}

/** An operator's call that has to succeed, at all members that run. @returns what it prints @throws NotAsExpected */
export async function done(group: LocalGroup, args: readonly string[], { timeoutMs = 60_000, version = COMMAND } = {}): Promise<string> {
  const { code, stdout, stderr } = await group.admin(group.running, args, { timeoutMs, version });
  if (code !== 0) throw new NotAsExpected(`"admin ${args.join(' ')}" to succeed`, `exit code ${code}: ${stderr.trim()}`);
  return stdout;
}

/** Adds a member that runs. @throws NotAsExpected, also when it does not vote at the end */
export async function addMember(group: LocalGroup, name: string, more: Parameters<typeof done>[2] = {}): Promise<void> {
  const said = await done(group, ['add-member', `${name}=${addressText(group.addressOf(name))}`], more);
  if (!/role=voter/.test(said)) throw new NotAsExpected(`${name} as a voter`, said.trim());
}

/**
 * Repeats an idempotent call until it succeeds. A leadership transfer, a cutover and `health` are rightly refused
 * during an election, and while a member lags.
 *
 * @returns what it prints @throws NotAsExpected with the last refusal
 */
export async function doneSoon(group: LocalGroup, args: readonly string[], more: Parameters<typeof done>[2] = {}): Promise<string> {
  for (const deadline = performance.now() + REPEAT_MS; ; await after(AGAIN_MS)) {
    try {
      return await done(group, args, more);
    } catch (error) {
      if (performance.now() > deadline) throw error;
    }
  }
}

/** The member that leads, and runs. */
export const leaderOf = async (group: LocalGroup, limitMs = 60_000): Promise<string> => await within(limitMs, 'a leader', async () => {
  const leader = /^id=(\S+) .*role=leader/m.exec((await group.admin(group.running, ['members'])).stdout)?.[1];
  return leader !== undefined && group.running.includes(leader) ? leader : null;
});

/** What a member has for these keys, with all that was confirmed before; null: nothing. @throws NotAsExpected when it does not answer in time */
export async function valuesAt(group: LocalGroup, name: string, keys: readonly (string | Uint8Array)[], limitMs = 60_000): Promise<readonly (string | null)[]> {
  const client = new NodeClient(group.addressOf(name), { timeoutMs: CALL_MS });
  try {
    const answers = await Promise.all(keys.map((key) => within(limitMs, `${name} to answer a read`, () => client.call(keyValueService, 'Get', { key: Buffer.from(key) }).catch(unanswered))));
    return answers.map(({ response: { found, value } }) => found ? Buffer.from(value).toString() : null);
  } finally {
    client.close();
  }
}

/** Writes a value, and waits until it is confirmed. @throws NotAsExpected */
export async function write(group: LocalGroup, key: string, value: string, limitMs = 60_000): Promise<void> {
  const client = group.client(CALL_MS);
  try {
    await within(limitMs, `a write to be confirmed by ${group.running.join(' and ')}`, () => client.call(keyValueService, 'Put', { key: Buffer.from(key), value: Buffer.from(value) }).catch(unanswered));
  } finally {
    client.close();
  }
}

/** Has a member write its files anew, and cut its log off. */
export async function compact(group: LocalGroup, name: string, limitMs = 600_000): Promise<void> {
  const client = new NodeClient(group.addressOf(name), { timeoutMs: limitMs });
  try {
    await client.unreached();
    // A member refuses the call while it finds no leader to catch up with.
    await within(limitMs, `${name} to catch up`, () => client.call(keyValueService, 'Compact', {}).catch((error: unknown) => {
      if (error instanceof CallFailed && error.message.includes('has not caught up')) return null;
      throw error;
    }));
  } finally {
    client.close();
  }
}

/** The term in which the last entry of a member was written. No client may write meanwhile. */
export const termOf = async (group: LocalGroup, name: string): Promise<bigint> => await withLog(group.dataOf(name), null, ({ last }) => Promise.resolve(last.term));

function unanswered(error: unknown): null {
  if (error instanceof CallFailed) return null;
  throw error;
}
