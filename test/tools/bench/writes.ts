/**
 * Many clients of one running node: what the syncs cost them, and what encryption costs the node. Then what a node with many writes behind it needs:
 * memory, and a restart.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import type { OpenStore } from '../../../src/ports/store.js';
import { openLevelStore, openUnsyncedLevelStore } from '../../../src/ports/store-level.js';
import { startProcess } from '../kills/process.js';
import { NodeClient } from '../../../src/server/client.js';
import { newKey, Operator } from '../../../src/server/operator.js';
import { startNode, type RunningNode } from '../../../src/server/running-node.js';
import { CALLERS, ownTime, startLoad, throughputRow, type Cost } from './callers.js';
import { aim, costRow, median, quotient, table } from './figures.js';
import { readKekFile } from '../../../src/base/kek-file.js';

const [ROUNDS, WRITES, STARTS] = [9, 1_000, 5];
const [FEW, MANY, MOST] = [10_000, 100_000, 200_000];
/** So many writes wait at a time where many clients come at once. */
const CROWD = 2_000;

const open = (data: string, openStore: OpenStore): Promise<RunningNode> =>
  startNode({ data, kek: null, raftId: 'n1', listen: { host: '127.0.0.1', port: 0 }, tls: null, tell: () => {}, openStore });

/** Keys, and both envelopes. */
async function encrypt({ address }: RunningNode, data: string): Promise<void> {
  const kek = readKekFile(nodeAead, posixFiles, `${data}.kek`);
  const client = new NodeClient(address, { timeoutMs: 60_000 });
  const operator = new Operator(client);
  await operator.bootstrap(newKey(kek, 1), newKey(kek, 2));
  await operator.enableStorage();
  await operator.enableRaft();
  client.close();
}

/** Two nodes by turns, so that the other load of the machine is the same for both. */
async function byTurns(write: (node: RunningNode) => Promise<Cost>, one: RunningNode, other: RunningNode, of: keyof Cost): Promise<readonly [number, number]> {
  const costs: (readonly [number, number])[] = [];
  for (let round = 0; round <= ROUNDS; round += 1) costs.push([(await write(one))[of], (await write(other))[of]]);
  const counted = costs.slice(1); // the first turn warms up
  return [median(counted.map(([cost]) => cost)), median(counted.map(([, cost]) => cost))];
}

/** Milliseconds of processor time until a process serves the directory. */
async function startCost(data: string): Promise<number> {
  const taken: number[] = [];
  for (let at = 0; at < STARTS; at += 1) {
    const node = await startProcess(data);
    taken.push(node.processorTime());
    await node.stop();
  }
  return median(taken);
}

/** Writes in this process, without syncs: here it is about what is left. @param callers so many wait at a time */
async function fill({ node }: RunningNode, writes: number, callers = CALLERS): Promise<void> {
  const value = Buffer.alloc(1_024, 'v');
  let left = writes;
  await Promise.all(Array.from({ length: callers }, async () => {
    while (left > 0) await node.put({ key: Buffer.from(`k${(left -= 1) % 1_000}`), value });
  }));
}

/** Milliseconds of processor time for one of many writes, of which so many wait at a time. */
async function costAmong(callers: number, node: RunningNode): Promise<number> {
  const before = ownTime();
  await fill(node, FEW, callers);
  return (ownTime() - before) / FEW;
}

/** The heap in MB, without garbage. */
function heap(): number {
  (globalThis as { gc?: () => void }).gc?.();
  return process.memoryUsage().heapUsed / 1e6;
}

export async function benchWrites(): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-bench-'));
  const clients = startLoad();
  try {
    const write = (node: RunningNode): Promise<Cost> => clients.write([node.address], WRITES);
    const [synced, unsynced] = [await open(join(home, 'synced'), openLevelStore), await open(join(home, 'unsynced'), openUnsyncedLevelStore)];
    const [withSyncs, without] = await byTurns(write, synced, unsynced, 'waited');
    const sealed = await open(join(home, 'sealed'), openUnsyncedLevelStore);
    await encrypt(sealed, join(home, 'sealed'));
    const [encrypted, plain] = await byTurns(write, sealed, unsynced, 'spent');
    const among: (readonly [number, number])[] = [];
    for (let round = 0; round < ROUNDS; round += 1) among.push([await costAmong(CALLERS, unsynced), await costAmong(CROWD, unsynced)]);
    await Promise.all([synced.close(), unsynced.close(), sealed.close()]);
    console.log(`\n${CALLERS} clients over gRPC, values of 1024 bytes, medians of ${ROUNDS} rounds of ${WRITES}`);
    table(['', 'no fsync', 'fsync', 'cost ratio', 'aim'],
      [[...throughputRow([without, withSyncs]), aim(withSyncs / without, 1.25)]]);
    table(['', 'plaintext', 'encrypted', 'cost ratio', 'aim'],
      [[...costRow('CPU time per write, ms', [plain, encrypted], 2), aim(encrypted / plain, 1.11)]]);

    const crowded = ([0, 1] as const).map((at) => median(among.map((costs) => costs[at])));
    console.log('\nCPU time of a write, ms, while others wait too');
    table(['', `${CALLERS}`, `${CROWD}`, 'ratio', 'aim'], [[...costRow('writes at a time', crowded, 3), aim(quotient(crowded, 3), 1.2)]]);

    const long = join(home, 'long');
    const grown = async (writes: number): Promise<number> => {
      const node = await open(long, openUnsyncedLevelStore);
      await fill(node, writes);
      const used = heap();
      await node.close();
      return used;
    };
    const early = await grown(FEW);
    const few = await startCost(long);
    await grown(MANY - FEW);
    const many = await startCost(long);
    const late = await grown(MOST);
    console.log('\nThe same node after many writes to 1000 keys');
    table(['', `${FEW}`, `${MANY}`, 'ratio', 'aim'], [[...costRow('start, ms of CPU time', [few, many], 0), aim(many / few, 1.5)]]);
    table(['', `${FEW}`, `${MOST} more`], [['heap, MB', early.toFixed(1), late.toFixed(1)]]);
  } finally {
    clients.close();
    rmSync(home, { recursive: true, force: true });
  }
}
