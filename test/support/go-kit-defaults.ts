/** Correct variants of the Go store that leave work to the Go kit, or take it over. */
import { NO_DECIDES } from './go-habits.js';
import { before } from './go-races.js';
import type { Edit } from './go-store-build.js';

/** It reports a halt in an install or a compaction, and refuses nothing by itself. */
const NEVER_REFUSES_AS_HALTED: readonly Edit[] = [
  ['base_snapshot.go', 'n.halted = true', ''],
  ['6e2_apply_hook.go', 'n.halted = true', ''],
];

export const LEAVES_HALTS_TO_THE_KIT: readonly Edit[] = [...NEVER_REFUSES_AS_HALTED, ['main.go', 'Halts: true,', '']];

/** After a step-down, an appended proposal waits until its context ends, which it leaves to the kit. */
export const RELIES_ON_CANCELLATION: readonly Edit[] = [
  before('6e2_intake.go', 'ctx, stop := l.during(ctx)', 'ofCaller := ctx'),
  ['6e2_intake.go', 'return n.awaitResult(ctx, p)', 'return n.awaitResult(ofCaller, p)'],
];

const NO_KEPT_CALLERS: Edit = ['main.go', 'KeepsCallers: true,', ''];

/** It decides nothing, and reports neither its chain nor a halt. So it goes on after a failed compaction. */
export const LEAVES_ALL_TO_THE_KIT: readonly Edit[] = [
  NO_DECIDES, NO_KEPT_CALLERS, ...NEVER_REFUSES_AS_HALTED, ...RELIES_ON_CANCELLATION,
  ['main.go', 's.Chain = n.state.Chain', ''],
  ['base_snapshot.go', 'n.diskFailed = true', ''],
];

/** After a step-down, an appended proposal waits until its index is applied. */
export const KEEPS_CALLERS_WAITING: readonly Edit[] = [
  ['waiters.go', null, `package main
    import ("context"; cutcheck "cutcheck/adapters/go-kit")
    type waiter struct { *proposal; term uint64; isLost bool }
    func (n *node) keepWaiting(ctx context.Context, w *waiter) error {
      n.waiters = append(n.waiters, w)
      _ = n.await(ctx, func() bool { return n.state.Applied >= w.index })
      if w.isLost { return errNotLeader }
      if w.applied { return ordinary(w.result) }
      return cutcheck.ErrUnknown
    }
    func (n *node) answerWaiters(e entry, result error) {
      for _, w := range n.waiters {
        if w.index == uint64(e.Index) { w.applied, w.result, w.isLost = true, result, w.term != uint64(e.Term) }
      }
    }`],
  before('base_node.go', '// Of this run.', 'waiters []*waiter'),
  before('6e2_intake.go', 'ctx, stop := l.during(ctx)', 'ofCaller := ctx'),
  ['6e2_intake.go', 'return n.awaitResult(ctx, p)', 'return n.keepWaiting(ofCaller, &waiter{p, l.term, false})'],
  before('6e2_apply_hook.go', 'if p := n.proposalOf(e); p != nil {', 'n.answerWaiters(e, result)'),
  before('base_snapshot.go', 'staged := n.state', 'defer n.notify()'),
];

/** It is no `KeyAdmin`, so it serves only `EnableRaftEnvelope` and `GetCapability`. */
export const WITHOUT_KEY_ADMIN: readonly Edit[] = [
  ['main.go', 'hello.Caps = append(hello.Caps, "admin")', ''],
  ['6e1_admin.go', ') ServeAdmin(', ') serveAdmin('],
];
