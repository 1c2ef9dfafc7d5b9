/** Puts Raft's log of a node back into the kit, after the suite has turned time back. It needs `loadsLog`. */
import type { SafetyArgs } from '../../protocol/safety.js';
import type { Cluster } from './cluster.js';
import type { Node } from './raft.js';

type WireEntry = SafetyArgs<'log.load'>['entries'][number];

const wireLogOf = ({ log }: Node): WireEntry[] =>
  log.map(({ term, data }, at) => ({ index: `${at + 1}`, term: `${term}`, data: data.toString('hex') }));

/** The node must be closed. */
export async function loadLog(cluster: Cluster, node: Node): Promise<void> {
  const { snapshot } = node;
  const log = wireLogOf(node);
  const given = snapshot && { snapshot: { ...log[snapshot.index - 1] as WireEntry, data: snapshot.data } };
  await cluster.ask(node, 'log.load', { ...given, entries: log.slice(snapshot?.index) }, 'when its log is loaded');
}
