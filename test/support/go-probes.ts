/** Edits of the Go store that the variable HABIT switches on, so that one build serves all tests of a file. */
import { REPLAYS_IN_OPEN } from './go-habits.js';
import { ACCEPT, before, CUTOVER } from './go-races.js';
import type { Edit } from './go-store-build.js';

const HABITS = `package main

  import (
    "context"
    "os"
    "time"
  )

  func habit(name string) bool { return os.Getenv("HABIT") == name }

  // missDeadline stands for load, which lets a deadline on the real clock pass once for each kind of call.
  func (n *node) missDeadline(call string, when string) bool {
    if !habit("misses deadlines " + when) || n.missed[call] || n.finished == 0 {
      return false
    }
    n.missed[call] = true
    ctx, cancel := context.WithTimeout(context.Background(), time.Microsecond)
    defer cancel()
    n.unlocked(func() { <-ctx.Done() })
    return true
  }`;

const ENABLE = ') (response cutcheck.EnableResponse, err error) {';
const RESULT = 'return n.awaitResult(ctx, p)';

const DEADLINES: readonly Edit[] = [
  before('base_node.go', '// As on disk.', 'missed map[string]bool\nfinished int\nroleMu sync.Mutex'),
  before('base_leader.go', 'n.leader = &leadership{', 'n.missed = map[string]bool{}'),
  before('6e2_intake.go', ACCEPT, `isLast := string(payload) == "\\x00racing write 16"
    if isLast && n.missDeadline("write", "early") { return context.DeadlineExceeded }
    if isLast && habit("cancels writes") { return context.Canceled }`),
  ['6e2_intake.go', RESULT, `err = n.awaitResult(ctx, p)
    if isLast && n.missDeadline("write", "late") { return cutcheck.ErrUnknown }
    if caller == cutcheck.CallerClientWrite { n.finished++ }
    return err`],
  before('6e1_enable.go', CUTOVER, `if n.missDeadline("cutover", "early") { return 0, context.DeadlineExceeded }
    if habit("cancels cutovers") && n.finished > 0 { return 0, context.Canceled }`),
];

const LOCKS_IN_BOTH_ORDERS: readonly Edit[] = [
  ['base_leader.go', 'func (n *node) Follow() {', 'func (n *node) Follow() {\nn.roleMu.Lock()\ndefer n.roleMu.Unlock()'],
  before('6e2_barrier.go', '// 1. Block users.', 'if habit("deadlocks") { n.roleMu.Lock(); n.roleMu.Unlock() }'),
];

const OF_THE_RPC: readonly Edit[] = [
  ['6e1_enable.go', ENABLE, `${ENABLE}
    n.mu.Lock()
    led := n.leader != nil
    n.mu.Unlock()
    if habit("refuses the RPC") { return response, errors.New("no operator may call this") }`],
  ['6e1_enable.go', 'case n.leader == nil: // 1', 'case !led || n.leader == nil && !habit("tests its role early"):'],
  ['6e1_capability.go', 'n.id {\n\t\t\tcontinue', 'n.id && !habit("asks itself") {\n\t\t\tcontinue'],
  ['6e1_capability.go', 'n.id {\n\t\t\tanswers[i]', 'n.id && !habit("asks itself") {\n\t\t\tanswers[i]'],
];

/** Its commit index is in the log's folder, so an older log brings an older commit index. */
const REPLAYS_TO_ITS_COMMIT_INDEX: readonly Edit[] = [
  ...REPLAYS_IN_OPEN, ['replay.go', 'index <= applied; index++', 'index <= min(commit, applied); index++'],
];

export const WITH_HABITS: readonly Edit[] = [
  ['habits.go', null, HABITS], ...DEADLINES, ...LOCKS_IN_BOTH_ORDERS, ...OF_THE_RPC, ...REPLAYS_TO_ITS_COMMIT_INDEX,
];
