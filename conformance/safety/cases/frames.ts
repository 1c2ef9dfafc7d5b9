/** The cluster after a step, for the player of the report. */
import type { Cluster } from '../cluster/cluster.js';
import { leads, type Entry } from '../cluster/raft.js';
import { ValueIndex } from '../oracle/value-index.js';

export interface EntryView {
  readonly term: number;
  readonly bytes: number;
  /** The keys whose values are readable in it. */
  readonly reads: readonly string[];
  /** The call or timer that has proposed it, if the suite knows. */
  readonly origin?: string | undefined;
}

export interface NodeView {
  readonly id: string;
  readonly role: string;
  readonly commit: number;
  readonly applied: number;
  readonly compacted: number;
  readonly log: readonly EntryView[];
}

/** One step as it went. */
export interface Frame { readonly sentence: string; readonly nodes: readonly NodeView[] }

export class Camera {
  readonly #cluster: Cluster;
  readonly #values = new ValueIndex();
  readonly #views = new WeakMap<Entry, EntryView>();
  #indexed = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  frame(sentence: string): Frame {
    const { nodes, isolated, generations, history: { writes }, declared } = this.#cluster;
    for (const write of writes.slice(this.#indexed)) if (!write.constant) this.#values.add(write);
    this.#indexed = writes.length;
    return {
      sentence,
      nodes: nodes.map((node): NodeView => ({
        id: node.id,
        role: [
          `${leads(node) ? 'leader' : 'follower'} in term ${node.term}`,
          ...isolated === node ? ['partitioned'] : [], ...node.paused ? ['stalled'] : [],
          ...node.delayed === null ? [] : ['delays work'],
          ...declared.earlierGenerations?.length ? [generations.nameOf(node)] : [],
        ].join(', '),
        commit: node.commit,
        applied: node.applied,
        compacted: node.snapshot?.index ?? 0,
        log: node.log.map((entry) => this.#viewOf(entry)),
      })),
    };
  }

  #viewOf(entry: Entry): EntryView {
    const { term, data, origin } = entry;
    const view = this.#views.get(entry)
      ?? { term, bytes: data.length, reads: this.#values.find(data).map(({ write }) => write.key), origin };
    this.#views.set(entry, view);
    return view;
  }
}
