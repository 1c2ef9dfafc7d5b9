/** A group of three against a group of one: writes of many clients, in the same run. Then what a member with a long history needs. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startProcess, type NodeProcess } from '../kills/process.js';
import { LocalGroup } from '../operate/local-group.js';
import { CALLERS, startLoad, throughputRow, type Cost } from './callers.js';
import { costRow, median, table } from './figures.js';

const [ROUNDS, WRITES] = [9, 1_000];
const [FEW, MANY] = [10_000, 100_000];

const NAMES = ['n1', 'n2', 'n3'];

/** Starts all three, the first time or again. */
const started = (group: LocalGroup): Promise<readonly NodeProcess[]> => Promise.all(NAMES.map((name) => group.start(name, { peers: NAMES.filter((other) => other !== name) })));
const stop = (nodes: readonly NodeProcess[]): Promise<unknown> => Promise.all(nodes.map((node) => node.stop()));

/** MB in memory, as the system counts them. */
const memoryOf = ({ pid }: NodeProcess): number => Number(/^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1_000;

/** MB of all files below a directory. */
const diskOf = (path: string): number => readdirSync(path, { recursive: true, encoding: 'utf8' })
  .reduce((sum, name) => sum + (statSync(join(path, name), { throwIfNoEntry: false })?.size ?? 0), 0) / 1e6;

/** What the member needs that needs most, after so many more writes. */
async function afterWrites(group: LocalGroup, writes: number): Promise<readonly number[]> {
  const nodes = await started(group);
  const load = startLoad();
  await load.write(nodes.map(({ address }) => address), writes);
  load.close();
  const memory = Math.max(...nodes.map(memoryOf));
  await stop(nodes);
  const disk = Math.max(...NAMES.map((name) => diskOf(group.dataOf(name))));
  const again = await started(group);
  const start = Math.max(...again.map((node) => node.processorTime()));
  await stop(again);
  return [start, disk, memory];
}

export async function benchGroup(): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-bench-'));
  try {
    await compared(home);
    const group = await LocalGroup.in(join(home, 'long'), NAMES);
    const [few, many] = [await afterWrites(group, FEW), await afterWrites(group, MANY - FEW)];
    console.log('\nThe member of a group that needs most, after many writes to 1000 keys');
    table(['', `${FEW}`, `${MANY}`, 'ratio'], ['start, ms of CPU time', 'disk, MB', 'memory, MB'].map((name, at) =>
      costRow(name, [few[at] ?? NaN, many[at] ?? NaN], 0)));
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}

async function compared(home: string): Promise<void> {
  const [one, three] = [await startProcess(join(home, 'one')), await started(await LocalGroup.in(join(home, 'three'), NAMES))];
  const [ofOne, ofThree] = [startLoad(one.processorTime), startLoad(() => three.reduce((sum, node) => sum + node.processorTime(), 0))];
  try {
    const costs: (readonly [Cost, Cost])[] = [];
    for (let round = 0; round <= ROUNDS; round += 1) costs.push([await ofOne.write([one.address], WRITES), await ofThree.write(three.map(({ address }) => address), WRITES)]);
    const counted = costs.slice(1); // the first turn warms up
    const medians = (of: keyof Cost): number[] => ([0, 1] as const).map((at) => median(counted.map((pair) => pair[at][of])));
    console.log(`\n${CALLERS} clients over gRPC, values of 1024 bytes, medians of ${ROUNDS} rounds of ${WRITES}; aim: a group of three writes at least half as much`);
    table(['', 'one', 'three', 'cost ratio'], [
      throughputRow(medians('waited')),
      costRow('CPU time per write, all nodes, ms', medians('spent'), 2),
    ]);
  } finally {
    for (const load of [ofOne, ofThree]) load.close();
    await stop([one, ...three]);
  }
}
