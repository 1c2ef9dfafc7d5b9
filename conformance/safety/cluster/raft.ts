/** The suite's model of Raft: the state of a node, and the invariants that every step must keep. */
import type { NodeId } from '../suite/scenario.js';

/** Equal entries of two logs are the same object. */
export interface Entry {
  readonly term: number;
  readonly data: Buffer;
  /** The call or timer that has proposed it, in words, if the suite knows. */
  readonly origin?: string | undefined;
}

/** What Raft demands that a node saves beside its log. The only vote that a store sees is that for itself. */
export interface HardState {
  readonly term: number;
  readonly votedForItself: boolean;
}

export interface Node {
  readonly id: NodeId;
  readonly directory: string;
  /** Entry `i` is at `i - 1`. The suite keeps compacted entries too, to match logs. */
  log: Entry[];
  snapshot: { readonly index: number; readonly data: string } | null;
  term: number;
  /** The leader of that term, if the node knows it. */
  leader: Node | null;
  commit: number;
  applied: number;
  /** It stores entries, and applies none. */
  paused: boolean;
  /** The kinds of work that its library has delayed. Null: the library works at once. */
  delayed: Set<'leadership' | 'snapshot'> | null;
  /** The error with which it has refused the last snapshot of a leader, if it gave one. */
  installError?: string | undefined;
  /** The last snapshot that it has refused, with the log up to there. Its library may have saved it all the same. */
  refused?: Pick<Node, 'log' | 'snapshot'> | undefined;
  /** The highest term that its store has been given and has answered, and whether the node led in it. */
  hardState: HardState;
  /** 0 is the oldest. */
  generation: number;
}

export const leads = (node: Node): boolean => node.leader === node;
const lastTerm = ({ log }: Node): number => log.at(-1)?.term ?? 0;
/** Raft's election restriction: is this log at least as up to date as the voter's? */
export const isUpToDate = (node: Node, voter: Node): boolean =>
  lastTerm(node) === lastTerm(voter) ? node.log.length >= voter.log.length : lastTerm(node) > lastTerm(voter);

/** The store has answered a request that gave it this term. */
export function noteTerm(node: Node, term: number, votedForItself = false): void {
  if (term > node.hardState.term) node.hardState = { term, votedForItself };
}

/** The node has started from a snapshot that it had refused. A log that has the snapshot's last entry stays. */
export function adoptRefusedSnapshot(node: Node, applied: number): void {
  const { refused } = node;
  if (refused === undefined || refused.log.length !== applied || applied <= node.commit) return;
  if (node.log[applied - 1] !== refused.log.at(-1)) {
    node.log = [...refused.log];
    node.snapshot = refused.snapshot;
  }
  node.commit = applied;
}

/** Has the node the state of this index? A store need not see no-ops, so it may recover an index before those. */
export const hasStateAt = ({ log, applied }: Pick<Node, 'log' | 'applied'>, index: number): boolean =>
  log.slice(applied, index).every(({ data }) => data.length === 0);

/** The length of the common prefix of two logs. */
export function matchedBy(one: Node, other: Node): number {
  let matched = Math.min(one.log.length, other.log.length);
  while (matched > 0 && one.log[matched - 1] !== other.log[matched - 1]) matched -= 1;
  return matched;
}

/** A store may rely on Raft. If the model broke one of these, a verdict would accuse the store of the suite's bug. */
export class RaftInvariants {
  readonly #leaders = new Map<number, Node>();
  readonly #committed: Entry[] = [];

  /** @throws Error, which is an internal error of cutcheck */
  check(nodes: readonly Node[]): void {
    for (const node of nodes) {
      const assert = (holds: boolean, invariant: string): void => {
        if (!holds) throw new Error(`the model of Raft breaks ${invariant} at ${node.id}`);
      };
      const { log, term, commit, applied, snapshot } = node;
      assert((snapshot?.index ?? 0) <= applied && applied <= commit && commit <= log.length, 'the order of indexes');
      assert(lastTerm(node) <= term, 'the order of terms');
      assert(nodes.every((other) => logsMatch(node, other)), 'Log Matching');

      const known = Math.min(commit, this.#committed.length);
      assert(log[known - 1] === this.#committed[known - 1], 'State Machine Safety');
      for (const entry of log.slice(known, commit)) this.#committed.push(entry);
      assert(nodes.filter((other) => other.log[commit - 1] === log[commit - 1]).length >= 2, 'the quorum of a commit');

      if (!leads(node)) continue;
      assert((this.#leaders.get(term) ?? node) === node, 'Election Safety');
      this.#leaders.set(term, node);
      const last = this.#committed.at(-1);
      assert(last === undefined || last.term > term || log[this.#committed.length - 1] === last, 'Leader Completeness');
    }
  }
}

/** Entries of one index and term are equal, and so are all before them. */
function logsMatch(one: Node, other: Node): boolean {
  const last = one.log.findLastIndex((entry, at) => other.log[at]?.term === entry.term);
  for (let at = 0; at <= last; at += 1) if (one.log[at] !== other.log[at]) return false;
  return true;
}
