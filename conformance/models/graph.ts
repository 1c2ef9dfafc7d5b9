/**
 * The state graph of a configuration, by TLC. It is kept in the cache under the digest of the modules, the configuration and TLC itself: the same
 * question is asked once.
 */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseDot, type StateGraph } from './tlc/dot.js';
import { cacheFolder, findJar } from './tlc/jar.js';
import { runConfiguration } from './check.js';
import type { Configuration } from './configuration.js';
import { inputHash } from './record.js';

/** More would be a model that should be asked within smaller bounds. */
const MOST_STATES = 10_000;

export type Graphed = Omit<Configuration, 'asks' | 'graph'>;

/** What TLC is asked for a graph, and the file of the cache that has it or will have it. */
export async function graphQuestion(configuration: Graphed): Promise<{ asked: Configuration; kept: string }> {
  const asked: Configuration = { ...configuration, asks: { invariants: [] }, graph: true };
  const digest = `${inputHash(asked)}-${(await findJar()).sha256.slice(0, 16)}`;
  return { asked, kept: join(cacheFolder(), 'graphs', `${digest}.dot`) };
}

/** @throws Error when TLC gives no whole graph, or one that is too large to be walked */
export async function stateGraph(configuration: Graphed): Promise<StateGraph> {
  const { asked, kept } = await graphQuestion(configuration);
  if (!existsSync(kept)) {
    mkdirSync(dirname(kept), { recursive: true });
    // TLC adds the ending itself. It takes its name when it is whole.
    const written = kept.replace(/\.dot$/, `-${process.pid}`);
    const result = await runConfiguration(asked, { flags: ['-dump', 'dot,actionlabels', written] });
    if (result.verdict !== 'holds') {
      rmSync(`${written}.dot`, { force: true });
      throw new Error(`${asked.name}: TLC gave no complete state graph (${result.problem ?? result.verdict})`);
    }
    renameSync(`${written}.dot`, kept);
  }
  const graph = parseDot(kept);
  if (graph.states.size > MOST_STATES) throw new Error(`${asked.name}: expected at most ${MOST_STATES} states, got ${graph.states.size}: choose smaller bounds`);
  return graph;
}
