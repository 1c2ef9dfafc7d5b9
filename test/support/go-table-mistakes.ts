/** Mistakes for the rows and columns of the table of races, as edits of the Go store. `$MISTAKE` switches one on. */
import type { Racer } from '../../conformance/suite/tables/races.js';
import { before, withWindow } from './go-races.js';
import type { Edit } from './go-store-build.js';

export interface TableMistake {
  /** @param on the Go condition under which the mistake is made */
  readonly edits: (on: string) => readonly Edit[];
  /** The pairs whose default cells find it. */
  readonly pairs: readonly `${Racer}/${Racer}`[];
  readonly says: RegExp;
}

const AWAIT_RESULT = 'if err := n.await(ctx, func() bool { return p.applied }); !p.applied {';
const ANSWER = 'p.applied, p.result = true, result';

export const TABLE_MISTAKES: Readonly<Record<string, TableMistake>> = {
  'reads a shared buffer after Unlock': {
    edits: (on) => [
      before('base_node.go', '// As on disk.', 'scratch []byte'),
      before('base_leader.go', 'var index uint64', `if ${on} {
        n.scratch = append(n.scratch[:0], p.data...)
        p.data = n.scratch
      }`),
      ['base_leader.go', 'n.raft.Propose(ctx, p.data)', 'n.raft.Propose(ctx, append([]byte(nil), p.data...))'],
    ],
    pairs: ['write/write'], says: /preempted before the return from n\.mu\.Unlock/,
  },
  'misses a cancellation that comes before its wait': {
    edits: (on) => [before('6e2_intake.go', 'return n.awaitResult(ctx, p)', `if ${on} && ctx.Err() != nil {
      ctx = l.ctx
    }`)],
    pairs: ['write/cancel'], says: /has left, but its write waits for Raft/,
  },
  'looks for the cutover entry in a log that may be compacted': {
    edits: (on) => [before('6e2_barrier.go', 'return n.sidecar.Cutover, nil',
      `if ${on} && p.index <= n.log.SnapshotIndex {
      return 0, nil
    }`)],
    pairs: ['cutover/compaction'], says: /the log is compacted.*succeeded with the index 0/,
  },
  'takes the id of an admin proposal in two steps': {
    edits: (on) => [before('6e2_intake.go', 'n.proposalID++', `if id := n.proposalID; ${on} && from != sourceUser {
      n.window()
      n.proposalID = id
    }`)],
    pairs: ['rotation/registration', 'registration/rotation'], says: /window\.go.*an admin call/,
  },
  'answers on a channel that the caller has left': {
    edits: (on) => [
      before('base_leader.go', 'applied bool', 'reply chan error'),
      before('base_leader.go', AWAIT_RESULT, `if reply := make(chan error); ${on} && !p.applied {
        p.reply = reply
        n.unlocked(func() { select { case <-reply: case <-ctx.Done(): } })
        p.reply = nil
      }`),
      before('6e2_apply_hook.go', ANSWER, 'if p.reply != nil { p.reply <- result }'),
    ],
    pairs: ['cancel/apply'], says: /Raft applies entry \d+\. Then .* never returns/,
  },
  'uses the leadership after its apply has released the lock': {
    edits: (on) => [before('6e2_apply_hook.go', ANSWER, `if ${on} { n.window(); _ = len(n.leader.pending) }`)],
    pairs: ['apply/step-down'], says: /nil pointer.*after a preemption before .*window\.go/,
  },
  'drops its waiters before it stops leading': {
    edits: (on) => [before('base_leader.go', 'n.leader = nil', `if ${on} { n.leader.pending = nil; n.window() }`)],
    pairs: ['step-down/write'], says: /nil map.*after a preemption before .*window\.go/,
  },
  'leads before it has the context of its term': {
    edits: (on) => [['base_leader.go', 'map[uint64]*proposal{}}', `map[uint64]*proposal{}}
      if ${on} { n.leader.ctx = nil; n.window(); n.leader.ctx = ctx }`]],
    pairs: ['election/registration'], says: /nil.*after a preemption before .*window\.go/,
  },
  'replaces its log by a copy from before the compaction': {
    edits: (on) => [before('base_snapshot.go', 'return reply, n.saveLog(n.log.compacted(next.Applied,', `if ${on} {
      log := n.log.compacted(next.Applied, n.log.term(next.Applied))
      n.window()
      return reply, n.saveLog(log)
    }`)],
    pairs: ['compaction/write', 'compaction/cutover', 'compaction/election', 'compaction/install'],
    says: /was appended, but the log lacks it after a compaction/,
  },
  'lets a compaction drop a staged snapshot': {
    edits: (on) => [
      before('base_snapshot.go', 'next.Snapshot = n.header()', `if ${on} { next.Installing = nil }`),
      before('base_snapshot.go', 'return cutcheck.SnapshotInstallReply{Applied', `if ${on} { n.window() }`),
    ],
    pairs: ['install/compaction'], says: /window\.go.*the log is compacted.*the log lacks it/,
  },
};

/** The edits of a store that has all of them. */
export const allTableMistakes = (): Edit[] => withWindow('', [
  ['mistake.go', null, 'package main\nimport "os"\nvar mistake = os.Getenv("MISTAKE")'],
  ...Object.entries(TABLE_MISTAKES).flatMap(([name, { edits }]) => edits(`mistake == "${name}"`)),
]);
