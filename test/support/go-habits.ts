/** Habits of elastickv, as edits of the Go store. Only the closed gate is a flaw. */
import type { Edit } from './go-store-build.js';

/** The kit decides appends, halts and outcomes in the store's place. */
export const NO_DECIDES: Edit = ['main.go', 'Log: true, Halts: true, Outcomes: true', ''];

/** Finding H12: a cutover call that fails at its proposal leaves the gate closed. */
export const KEEPS_GATE_CLOSED: readonly Edit[] = [
  ['6e2_barrier.go', 'type cutoverCall struct {', 'type cutoverCall struct {\nkeepsGate bool'],
  ['6e2_barrier.go', 'if err := n.submit(ctx, p); err != nil {',
    'if err := n.submit(ctx, p); err != nil {\ncall.keepsGate = true'],
  ['6e2_barrier.go', 'if l.blockedBy == call {', 'if l.blockedBy == call && !call.keepsGate {'],
];

/** Like a store on etcd's raft, it keeps a commit index beside its log, and replays up to there in `Open`. */
export const REPLAYS_IN_OPEN: readonly Edit[] = [
  ['replay.go', null, `package main

    import (
      "os"
      "strconv"

      cutcheck "cutcheck/adapters/go-kit"
    )

    func (n *node) commitFile() string { return n.disk.root + "/log/commit" }

    func (n *node) saveCommit(index uint64) {
      _ = os.WriteFile(n.commitFile(), []byte(strconv.FormatUint(index, 10)), 0o600)
    }

    func (n *node) replay(replay *cutcheck.Replay) {
      text, _ := os.ReadFile(n.commitFile())
      commit, _ := strconv.ParseUint(string(text), 10, 64)
      applied := n.state.Applied
      var err error
      for index := n.log.SnapshotIndex + 1; err == nil && index <= applied; index++ {
        err = replay.Again(index, func(give cutcheck.Give) error { return n.Again(index, give) })
      }
      for index := applied + 1; err == nil && index <= min(commit, n.log.lastIndex()); index++ {
        err = replay.Apply(index, func(give cutcheck.Give) error { return n.Apply(index, give) })
      }
    }`],
  ['main.go', 'return startNode(c)', `n, err := startNode(c)
    if err != nil { return nil, err }
    n.replay(start.Replay)
    return n, nil`],
  ['6e2_apply_hook.go', 'if n.repaired && next.Cutover == index {',
    'n.saveCommit(index)\nif n.repaired && next.Cutover == index {'],
];
