/** What further groups cost a node: one with three against one with a single group. Clients write to the first group of each, by turns. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { startProcess, type NodeProcess } from '../kills/process.js';
import { CALLERS, startLoad, throughputRow, type Cost } from './callers.js';
import { costRow, median, table } from './figures.js';

const [ROUNDS, WRITES, STARTS, IDLE_S] = [9, 1_000, 5, 10];
const GROUPS = [1, 3];

/** Each round asks both, so that the other load of the machine is the same for them. */
async function byTurns<Answer>(rounds: number, ask: (at: number) => Promise<Answer>): Promise<readonly (readonly Answer[])[]> {
  const answers: Answer[][] = [];
  for (let round = 0; round < rounds; round += 1) answers.push([await ask(0), await ask(1)]);
  return answers;
}

type Pairs = readonly (readonly number[])[];
const mediansOf = (pairs: Pairs): number[] => GROUPS.map((_, at) => median(pairs.map((pair) => pair[at] ?? NaN)));
const row = (name: string, pairs: Pairs, digits: number): readonly string[] => costRow(name, mediansOf(pairs), digits);

export async function benchGroups(): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-bench-'));
  const open = (at: number): Promise<NodeProcess> => startProcess(join(home, `${GROUPS[at]}`), ['--groups', `${GROUPS[at]}`]);
  try {
    const starts = await byTurns(STARTS + 1, async (at) => {
      const node = await open(at);
      const taken = node.processorTime();
      await node.stop();
      return taken;
    });
    const nodes = [await open(0), await open(1)];
    const loads = nodes.map((node) => startLoad(node.processorTime));
    const costs = await byTurns<Cost>(ROUNDS + 1, (at) => loads[at]?.write([nodes[at]?.address ?? { host: '', port: 0 }], WRITES) ?? Promise.reject(new Error('no node')));
    for (const load of loads) load.close();
    const memory = nodes.map((node) => node.peakMemory());
    const before = nodes.map((node) => node.processorTime());
    await after(IDLE_S * 1_000);
    const idle = nodes.map((node, at) => (node.processorTime() - (before[at] ?? 0)) / IDLE_S);
    await Promise.all(nodes.map((node) => node.stop()));
    console.log(`\nA node with one group and one with three; ${CALLERS} clients write 1024 bytes each to the first group, medians of ${ROUNDS} turns of ${WRITES}`);
    // The first turn makes the stores, and warms up.
    const waits = costs.slice(1).map((pair) => pair.map(({ waited }) => waited));
    table(['', 'one', 'three', 'cost ratio'], [
      throughputRow(mediansOf(waits)),
      row('CPU time of a write, ms', costs.slice(1).map((pair) => pair.map(({ spent }) => spent)), 3),
      row('start, ms of CPU time', starts.slice(1), 0), row('memory, MB', [memory], 0), row('CPU time of a second without calls, ms', [idle], 1),
    ]);
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}
