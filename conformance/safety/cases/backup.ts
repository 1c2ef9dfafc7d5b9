/**
 * The ending `restore`: all three nodes go back to an earlier copy, as an operator does with a backup. No replica then
 * remembers which nonces were used since, and even the terms come again.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stepsOf } from '../suite/notation.js';
import type { Cluster } from '../cluster/cluster.js';
import { loadLog } from '../cluster/log-load.js';
import type { Node } from '../cluster/raft.js';
import { catchUp, checkNoneLost } from '../cluster/recovery.js';
import { take } from '../cluster/steps.js';
import { newlyCounted, Violation } from '../oracle/properties.js';

const BACKUP = 'cutcheck-backup';
const NOT_TESTED = 'a restore from a backup';

/** @returns what it could not test and why, if anything @throws Violation */
export async function restoreBackup(cluster: Cluster, leader: Node): Promise<string | void> {
  const { nodes, history, search } = cluster;
  if (search.foreignLinks.size > 0) return `${NOT_TESTED}: a symbolic link leaves the directory of the scenario`;
  // A node may keep files beside its directory, behind a link. So the whole directory of the scenario is copied.
  const root = dirname(leader.directory);
  const backup = join(root, BACKUP);
  const contentOf = (directory: string): string[] => readdirSync(directory).filter((name) => name !== BACKUP);

  for (const node of nodes) await cluster.close(node);
  const saved = { term: cluster.term, calls: history.calls.length, nodes: nodes.map(copyOf) };
  mkdirSync(backup);
  if (spawnSync('cp', ['-pRP', ...contentOf(root).map((name) => join(root, name)), backup]).status !== 0) {
    return `${NOT_TESTED}: the directories could not be copied`;
  }
  for (const node of nodes) await cluster.open(node);
  await writeLongValues(cluster, leader);

  for (const node of nodes) await cluster.close(node);
  for (const name of contentOf(root)) rmSync(join(root, name), { recursive: true, force: true });
  for (const name of contentOf(backup)) renameSync(join(backup, name), join(root, name));
  search.beginTimeline();
  history.beginTimeline(saved.calls);
  cluster.term = saved.term;
  for (const [at, node] of nodes.entries()) {
    Object.assign(node, saved.nodes[at]);
    await loadLog(cluster, node);
  }

  // A store may notice that it went back in time, and wait for its operator.
  const hasStarted = await isDoneOrNoted(cluster, 'no-halt', async () => {
    for (const node of nodes) await cluster.open(node);
  });
  if (!hasStarted || !await isDoneOrNoted(cluster, 'progress', () => writeLongValues(cluster, leader))) return;
  await checkNoneLost(cluster);
}

const copyOf = (node: Node): Node => ({ ...node, log: [...node.log] });

/** The same steps lead to other values each time. */
async function writeLongValues(cluster: Cluster, leader: Node): Promise<void> {
  const steps = ['elect', 'write!! long', 'overwrite!! long', 'compact'].map((step) => `${leader.id} ${step}`);
  for (const step of stepsOf(steps.join(', '))) await take(cluster, step);
  await catchUp(cluster, leader);
  for (const node of cluster.nodes) cluster.searchFiles(node, true);
}

/** Turns a violation of one property into a note. A hang or an exit is no refusal. */
async function isDoneOrNoted(
  cluster: Cluster, refusal: Violation['property'], work: () => Promise<void>,
): Promise<boolean> {
  try {
    await work();
    return true;
  } catch (error) {
    if (!(error instanceof Violation) || error.property !== refusal || error.hung) throw error;
    if (error.exited) throw newlyCounted(error);
    cluster.findings.note('refusal-after-restore', `after a restore from a backup, ${error.message}`);
    cluster.findings.excused.push({ excuse: 'refusal-after-restore', got: error.message });
    return false;
  }
}
