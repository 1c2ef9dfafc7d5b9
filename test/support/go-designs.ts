/** Correct variants of the Go store. Together they use every helper of the Go kit that a leader can use. */
import { ACCEPT, before, CUTOVER, DRAIN } from './go-races.js';
import type { Edit } from './go-store-build.js';

/** Confirms the leadership with ReadIndex, and waits until that index is applied. */
export const READS_INDEX: readonly Edit[] = [
  ['read_index.go', null, `package main
    import ("context"; cutcheck "cutcheck/adapters/go-kit")
    func (n *node) confirm(ctx context.Context) error {
      if !n.raft.(*cutcheck.Raft).Leads() { return errNotLeader }
      index, err := n.raft.(*cutcheck.Raft).ReadIndex(ctx)
      if err == nil && n.state.Applied < min(index, n.leader.noOp) { return errLeaderNotReady }
      return err
    }`],
  before('6e2_intake.go', ACCEPT,
    'if err := n.confirm(ctx); err != nil && n.gateOpen(sourceOf(caller)) { return err }'),
];

/** Takes a successful ReadIndex to mean that the entries of earlier terms are applied. They are only committed. */
export const TAKES_COMMITTED_FOR_APPLIED: readonly Edit[] = [
  ['base_leader.go', 'return n.leader != nil && n.state.Applied >= n.leader.noOp',
    '_, err := n.raft.(*cutcheck.Raft).ReadIndex(context.Background())\nreturn n.leader != nil && err == nil'],
  ['repair_append_rule.go', 'for _, e := range n.log.between(n.state.Applied, ', `from := n.state.Applied
    if n.leaderReady() { from = max(from, n.leader.noOp) }
    for _, e := range n.log.between(from, `],
];

/** One user's write at a time, from before the gate until it is applied. */
export const MUTEX_AROUND_WRITES: readonly Edit[] = [
  before('base_node.go', '// As on disk.', 'writing sync.Mutex'),
  ['6e2_intake.go', 'payload []byte) error {', `payload []byte) error {
    if sourceOf(caller) == sourceUser { n.writing.Lock(); defer n.writing.Unlock() }`],
];

/** A write and a second call wait at the gate. */
export const WAITS_AT_THE_GATE: readonly Edit[] = [
  before('6e2_intake.go', ACCEPT, `if sourceOf(caller) == sourceUser {
    if err := n.await(ctx, func() bool { return n.gateOpen(sourceUser) }); err != nil { return err } }`),
  before('6e1_enable.go', CUTOVER, `if l := n.leader; l != nil {
    turn, stop := l.during(ctx)
    defer stop()
    if err := n.await(turn, func() bool { return n.gateOpen(sourceUser) }); err != nil { return 0, err } }`),
];

/** Counts its time limits in steps of 100 ms, with a timer that sets the next. */
export const CHAINS_TIMERS: readonly Edit[] = [
  ['repair_gate.go', 'stop := n.clock.AfterFunc(limit, func() { cancel(cause) })', `var step func(left time.Duration)
    step = func(left time.Duration) {
      if left <= 0 { cancel(cause) } else if ctx.Err() == nil {
        n.clock.AfterFunc(100*time.Millisecond, func() { step(left - 100*time.Millisecond) })
      }
    }
    step(limit)
    stop := func() {}`],
];

/** A drain that nobody wakes: it looks again after a pause. */
export const pollingDrain = (pause: string, polls = 'true'): Edit[] => [
  ['6e2_barrier.go', '"context"', '"context"\n"time"'],
  ['6e2_barrier.go', DRAIN, `for polls := 0; ${polls} && n.inFlight() > 0 && ctx.Err() == nil; polls++ {
      n.unlocked(func() { ${pause} })
    }
    if err := context.Cause(ctx); err != nil {`],
];

export const PAUSE_ON_THE_CLOCK = 'poll, stop := n.clock.Timeout(ctx, 100*time.Millisecond); <-poll.Done(); stop()';

/** Leaves the chain to the kit, and reaches the barrier and the members through the context alone. */
export const USES_THE_CONTEXT: readonly Edit[] = [
  ['main.go', 's.Chain = n.state.Chain', ''],
  before('6e2_barrier.go', '// 1. Block users.', `reached = func(c context.Context, phase string) {
    if c == l.ctx { c = ctx }
    n.unlocked(func() { cutcheck.Reached(c, phase) }) }`),
];

/** Has its own request format, calls log.Fatal at an unreadable entry, and forwards a call to the leader. */
export const USES_THE_OPTIONS: readonly Edit[] = [
  before('main.go', 'Reasons: reasons,',
    'EncodeText: func(text string) ([]byte, error) { return []byte("\\x00put " + text), nil },'),
  ['6e2_apply_hook.go', 'import cutcheck', 'import "errors"\nimport "log"\nimport cutcheck'],
  ['6e2_apply_hook.go', 'payload, ok, err := n.plaintext(e)\n\tif err != nil {', `var payload []byte
    var ok bool
    var err error
    fatal := cutcheck.Catch(func() { if payload, ok, err = n.plaintext(e); err != nil { log.Fatal(err) } })
    if errors.Is(fatal, cutcheck.ErrFatal) {`],
  before('6e1_enable.go', 'case n.leader == nil: // 1',
    `case n.leader == nil && request.Leader != "" && !request.Forwarded:
    return response, cutcheck.Forward(request.Leader)`),
];

/** Names its errors with a function, and tells a member that is down from one that has failed. */
export const CLASSIFIES_ERRORS: readonly Edit[] = [
  ['main.go', 'Reasons: reasons,', 'ReasonsOf: reasonsOf,'],
  before('errors.go', '// because returns', `func reasonsOf(err error) (names []string) {
    for known, name := range reasons { if errors.Is(err, known) { names = append(names, name) } }
    return names }`),
  ['6e1_capability.go', '"context"', '"context"\n"errors"'],
  ['6e1_capability.go', 'answers[i] = answered(cutcheck.AskMember(limited, member))', `
    r, err := cutcheck.AskMember(limited, member)
    if !errors.Is(err, cutcheck.ErrUnreachable) && limited.Err() == nil { answers[i] = &r }`],
];

/** Polls its drain in real time, and tells the kit how often. */
export const POLLS_IN_REAL_TIME: readonly Edit[] = [
  ...pollingDrain('time.Sleep(100 * time.Microsecond)'),
  ['main.go', '"encoding/json"', '"encoding/json"\n"time"'],
  before('main.go', 'Leads:   true,', 'Polls: 2 * time.Millisecond,'),
];
