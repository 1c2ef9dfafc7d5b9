/** Rows about size: members that come in or come back, while clients write or after large values. */
import { setTimeout as after } from 'node:timers/promises';
import { patient } from '../../../conformance/rehearse/cluster/patience.js';
import { fill, megabytes } from './data.js';
import type { LocalGroup } from './local-group.js';
import { TRIO, type Row, type Sizes } from './scene.js';
import { addMember, leaderOf, NotAsExpected, termOf, valuesAt, write } from './steps.js';
import { Writers } from './writers.js';

const CLIENTS = 16;
/** If no client can write for longer than this, the group had no leader for a while: an election takes one to two seconds. */
const LONGEST_PAUSE_MS = 2_000;

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;

/** Does something to a group of three that clients write to: the writes go on, and the leader keeps its term. */
async function whileClientsWrite(group: LocalGroup, { data, busy }: Sizes, what: string, act: () => Promise<void>): Promise<string> {
  const leader = await leaderOf(group);
  await write(group, 'begin', '');
  const term = await termOf(group, leader);
  const writers = new Writers(group, CLIENTS, data);
  const began = performance.now();
  const failure = await act().then(() => null, (error: unknown) => error);
  const took = performance.now() - began;
  const { confirmed, failed, longestPauseMs } = await writers.stop();
  const writes = `${(confirmed / took * 1_000).toFixed(0)} writes/s, ${failed} failed, the longest pause ${seconds(longestPauseMs)}`;
  if (failure !== null) throw failure instanceof NotAsExpected ? new Error(`${failure.message}; ${writes}`, { cause: failure }) : failure;
  await write(group, 'end', '');
  const later = await termOf(group, leader);
  const told = `${what} after ${seconds(took)}; ${writes}; the term was ${term}, and is ${later}`;
  if (!busy && (later !== term || longestPauseMs > LONGEST_PAUSE_MS)) throw new NotAsExpected('writes to go on under the same leader', told);
  return told;
}

export const sizeRows: Readonly<Record<string, Row>> = {
  away: {
    says: 'a member is away for a while, and comes back while 16 clients write',
    run: async (scene) => {
      const group = await scene.filled();
      const leader = await leaderOf(group);
      const away = TRIO.find((name) => name !== leader) ?? 'n3';
      return await whileClientsWrite(group, scene.sizes, `${away} was back`, async () => {
        await group.kill(away);
        await after(scene.sizes.awayMs);
        await group.start(away);
        await valuesAt(group, away, ['begin'], scene.sizes.limitMs);
      });
    },
  },
  join: {
    says: 'a new member comes in while 16 clients write',
    run: async (scene) => {
      const group = await scene.filled();
      return await whileClientsWrite(group, scene.sizes, 'n4 voted', async () => {
        await group.start('n4', { joins: ['n1'] });
        await addMember(group, 'n4', { timeoutMs: scene.sizes.limitMs });
      });
    },
  },
  'long-values': {
    says: 'a new member comes in after many long values, and writes are confirmed at once',
    run: async (scene) => {
      const group = await scene.empty();
      await fill(group, ['n1'], scene.sizes.long);
      await group.start('n1');
      await group.start('n2', { joins: ['n1'] });
      const began = performance.now();
      await addMember(group, 'n2', { timeoutMs: scene.sizes.limitMs });
      const voted = performance.now();
      // It takes both to confirm one.
      await write(group, 'k', 'v', patient(10_000));
      const memory = ['n1', 'n2'].map((name) => `${name} ${group.nodeOf(name).peakMemory().toFixed(0)} MB`).join(', ');
      return `${megabytes(scene.sizes.long).toFixed(0)} MB: n2 voted after ${seconds(voted - began)}, and a write took ${seconds(performance.now() - voted)}; most memory: ${memory}`;
    },
  },
};
