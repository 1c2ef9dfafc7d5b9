/**
 * Raft's persistent state, and how the core restarts from it. The HardState (term, vote, commit index) and the
 * ConfState (the members) are rows in the log's store, so they can share an atomic batch with entries.
 *
 * Invariant: the core never restarts with a term below that of its last entry, or a commit index below the applied one.
 *
 * Implements the durable part of base/leader-role (spec/base/leader.md).
 */
import { concat, u64be, view } from '../base/bytes.js';
import { refuse } from '../base/errors.js';
import { greater, type RaftIndex } from '../base/ids.js';
import type { LogEntry } from '../base/log-entry.js';
import type { CoreEntry, CoreStart, HardState } from '../ports/raft-core.js';
import type { StoreChange } from '../ports/store.js';
import type { Replica } from '../node/replica.js';

const VOTE = new TextEncoder().encode('vote'); // term, vote
const MEMBERS = new TextEncoder().encode('members'); // index, ConfState
const COMMIT = new TextEncoder().encode('commit'); // commit index; earlier versions do not update it
const U64 = 8;

/** The encoded ConfState as of an index. It excludes later membership entries of the log. */
export interface KeptMembers {
  readonly index: RaftIndex;
  readonly members: Uint8Array;
}

/** @clause base/leader-role */
export const voteRow = ({ term, vote }: HardState): StoreChange =>
  ({ key: VOTE, value: concat(u64be(term), u64be(vote)) });

/** @clause base/leader-role */
export const membersRow = ({ index, members }: KeptMembers): StoreChange =>
  ({ key: MEMBERS, value: concat(u64be(index), members) });

/** @clause base/leader-role */
export const commitRow = (commit: bigint): StoreChange => ({ key: COMMIT, value: u64be(commit) });

/**
 * The stored commit index, if it lies between the applied index and the end of the log; otherwise the applied index.
 * After a crash, the applied index can be far below the commit index.
 *
 * @clause base/leader-role
 * @throws Refusal `log-unreadable`
 */
export function keptCommit(replica: Replica): RaftIndex {
  const found = rowAt(replica, COMMIT, 'commit');
  const commit = found === null ? 0n : view(found).getBigUint64(0);
  return commit > replica.applied && commit <= replica.last ? commit as RaftIndex : replica.applied;
}

/**
 * The commit index that a member starts with. The stored one may be missing or old, and a rebuilt state has applied
 * nothing. But a leader appends a membership change only after it has applied the one before, so all changes in a log
 * are committed except perhaps the last. The core does not campaign before it has applied them. Without that, the
 * first member of a grown group would take itself for the only voter.
 *
 * The last change must not count, even if it leaves this member alone: the others may not have applied the one before,
 * and may have elected a leader without it.
 *
 * @clause base/leader-role
 * @param changes the membership entries of the log
 * @throws Refusal `log-unreadable`
 */
export function commitAtStart(replica: Replica, changes: CoreStart['changes']): bigint {
  return greater<bigint>(keptCommit(replica), changes.at(-2)?.index ?? 0n);
}

/** The stored ConfState; null if there is none. @clause base/leader-role @throws Refusal `log-unreadable` */
export function keptMembers(replica: Replica): KeptMembers | null {
  const found = rowAt(replica, MEMBERS, 'members');
  return found && { index: view(found).getBigUint64(0) as RaftIndex, members: found.subarray(U64) };
}

/**
 * Scans the log, and returns the state from which the Raft core restarts. A directory that was written without a core
 * has no HardState: it gets the term of its last entry, and no vote.
 *
 * @clause base/leader-role
 * @param onEntries called with each page of entries, so that the caller needs no second scan
 * @throws Refusal `log-unreadable`
 */
export async function coreStart(
  replica: Replica, { members }: KeptMembers, onEntries: (entries: readonly LogEntry[]) => void = () => {},
): Promise<Omit<CoreStart, 'id' | 'electionTicks' | 'heartbeatTicks'>> {
  const { applied, base, baseTerm, last, lastTerm } = replica;
  const found = rowAt(replica, VOTE, 'vote');
  const [term, vote] = found === null ? [0n, 0n] : [view(found).getBigUint64(0), view(found).getBigUint64(U64)];
  const terms: { index: bigint; term: bigint }[] = [];
  const changes: { index: bigint; kind: CoreEntry['kind'] }[] = [];
  for await (const entries of replica.entries(base + 1n as RaftIndex, last)) {
    onEntries(entries);
    for (const entry of entries) {
      if (terms.at(-1)?.term !== entry.term) terms.push({ index: entry.index, term: entry.term });
      if (entry.type === 'conf-change') changes.push({ index: entry.index, kind: coreEntry(entry).kind });
    }
  }
  return {
    hard: term >= lastTerm ? { term, vote, commit: applied } : { term: lastTerm, vote: 0n, commit: applied },
    snapshot: { index: base, term: baseTerm, members, data: new Uint8Array() }, applied, last, terms, changes,
  };
}

/** Converts a log entry for the core, where every membership change is a ConfChangeV2. @clause base/leader-role */
export const coreEntry = ({ index, term, type, data }: LogEntry): CoreEntry =>
  ({ index, term, kind: type === 'normal' ? 'normal' : 'joint-change', data });

/** Converts an entry of the core for the log. @clause base/leader-role */
export const logEntry = ({ index, term, kind, data }: CoreEntry): LogEntry =>
  ({ index: index as RaftIndex, term, type: kind === 'normal' ? 'normal' : 'conf-change', data });

function rowAt(replica: Replica, key: Uint8Array, field: string): Uint8Array | null {
  const found = replica.beside(key);
  if (found !== null && found.length < U64) {
    refuse('log-unreadable', {
      clause: 'base/leader-role', field, expected: `at least ${U64} bytes`, got: `${found.length}`,
    });
  }
  return found;
}
