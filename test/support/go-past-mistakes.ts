/** Mistakes in the Go store that show only on a node with a past, in a second cutover RPC, or at a failed write. */
import { before } from './go-races.js';
import { goVariants, type JudgeVariant } from './go-variants.js';

const variant = goVariants([['past.go', null, `package main
  import "os"
  func (n *node) isCompacted() bool { return n.log.SnapshotIndex > 0 }
  func (n *node) isOpen() bool { return n.gateOpen(sourceUser) }
  func (n *node) warn(request []byte) { _ = os.WriteFile(n.disk.path("server.log"), request, 0o600) }`],
  before('base_node.go', '// As on disk.', 'forgotten, asking uint64; firstKeys map[string]cutcheck.Hex')]);

const onceCompacted = (file: string, text: string, code: string, node = 'n'): JudgeVariant =>
  variant(before(file, text, `if ${node}.isCompacted() { ${code} }`));

const afterWaiting = (code: string): JudgeVariant => variant(
  before('6e2_barrier.go', '// 1. Block users.', 'defer n.notify()'),
  before('6e1_enable.go', 'if err := n.checkMayCutOver(); err != nil || n.sidecar.Cutover != 0 { // 3',
    `if !n.isOpen() { if err := n.await(ctx, n.isOpen); err != nil { return response, err }; ${code} }`));

const atCutoverEntry = (code: string): JudgeVariant =>
  onceCompacted('6e1_cutover_entry.go', 'if err := a.rejectAgain(', code, 'a.node');

/** The store stops looking at the entries that its log has at this moment, as if it had cleared a cache of them. */
const forgetsAt = (file: string, text: string, condition = 'true'): JudgeVariant => variant(
  before(file, text, `if ${condition} { n.forgotten = n.log.lastIndex() }`),
  before('repair_append_rule.go', 'if matches(payload) {', 'if uint64(e.Index) <= n.forgotten { continue }'));

const leavesUnwrapped = (condition: string): JudgeVariant => variant(
  before('repair_append_rule.go', 'return n.checkAppliesCleanly(', 'return nil'),
  before('6e2_wrap.go', 'nonce, err := n.nextNonce()',
    `if ${condition} { return payload, n.sidecar.Active.Raft, nil }`));

/** By the checks that each must fail, without `tables/`. */
export const PAST_MISTAKES: Readonly<Record<string, JudgeVariant>> = {
  'pasts/*/plaintext/{replica/rejected,stale-cutover/not-applied}': atCutoverEntry('c.Key = a.active().Raft'),
  'pasts/each/*/*/verdicts': atCutoverEntry('c.Key = 0'),
  'pasts/*/*/replica/refused': onceCompacted('repair_snapshot.go', 'theirs, ours :=', 'return nil'),
  'pasts/*/*/replica/halts':
    onceCompacted('6e2_apply_hook.go', 'return nil, false, because(errUnwrapFailed', 'return nil, false, nil'),
  'pasts/{install,re*}/*/{leader,admin}/refused':
    onceCompacted('repair_append_rule.go', 'next := n.state', 'return nil'),
  'pasts/*/encrypted/{leader,cutover}/not-due': onceCompacted('repair_append_rule.go', 'var dueKey', 'return nil'),
  'pasts/{install,re*}/plaintext/*/{not-due,transfer}':
    onceCompacted('repair_append_rule.go', 'for _, e := range n.log.between(', 'return false'),
  'pasts/{install,re*}/*/admin/{reports,joins,members}':
    onceCompacted('base_join.go', 'return slices.ContainsFunc(keys', 'return false'),
  'pasts/*/plaintext/admin/reports':
    variant(before('6e1_sidecar_reports.go', 'response.PurposesByID =', 'response.StorageEnvelopeCutoverIndex = nil')),
  'pasts/{install,re*}/*/admin/identity': onceCompacted('repair_admin.go', 'collides := func', 'return false'),
  'pasts/{install,re*}/*/admin/answered':
    onceCompacted('6e1_admin.go', 'return n.state.StorageCutover != 0', 'return false'),
  'pasts/*/plaintext/cutover/{answered,writes}':
    onceCompacted('6e1_cutover_entry.go', 'return cutcheck.Change{', 'proposer.Key = n.state.Keys[0]'),
  'pasts/*/encrypted/cutover/answered': onceCompacted('6e1_enable.go', 'return cutcheck.EnableResponse{AppliedIndex',
    'return cutcheck.EnableResponse{AppliedIndex: n.log.SnapshotIndex, WasAlreadyActive: true}'),
  'pasts/*/*/cutover/identity': onceCompacted('repair_evidence.go', 'owners := map', 'return nil'),
  'pasts/*/*/cutover/epoch': onceCompacted('6e1_capability.go', 'behindItsRow :=', 'row.LastSeen = 0'),
  'pasts/{install,re*}/*/*/evidence': onceCompacted('repair_evidence.go', 'return canTakeKeys(r) &&', 'return true'),
  'second-rpc/{cancelled,refused,stale,cancelled-and-stale}/*/{members,settled}':
    afterWaiting('response.AppliedIndex, err = n.runBarrier(ctx, &cutoverCall{}, reached); return response, err'),
  'second-rpc/{applied,stale}/*/answered': afterWaiting('for ctx.Err() == nil { n.askMembers(ctx, n.configuration) }'),

  'pasts/{deposed,install}/*/pending-cutover/{not-due,transfer}':
    forgetsAt('base_log.go', 'log := n.log\n', 'uint64(entries[0].Index) <= n.log.lastIndex()'),
  'pasts/{install,resync}/*/pending-cutover/{not-due,transfer}': forgetsAt('base_snapshot.go', 'staged := n.state'),
  'pasts/restart/*/pending-cutover/{not-due,transfer}': forgetsAt('base_snapshot.go', 'next.Snapshot = n.header()'),
  'pasts/deposed/*/admin/reports': variant(before('6e1_sidecar_reports.go', 'response.PurposesByID =',
    'if n.firstKeys == nil { n.firstKeys = response.WrappedDeksByID }; response.WrappedDeksByID = n.firstKeys')),
  'pasts/deposed/*/pending-cutover/not-due': variant(
    before('repair_append_rule.go', 'if matches(payload) {', 'if uint64(e.Index) > n.state.Applied+256 { break }')),
  'pasts/*/*/refused-snapshots/same-state': variant(before('base_snapshot.go', 'if uint64(args.Index) <= n.state',
    'next := n.state; next.Snapshot.Lease = h.Lease; _ = n.saveState(next)')),
  'last-entry/lease/keyless/old-snapshot/same-state': variant(before('base_snapshot.go', 'return s, errSnapshotOld',
    'next := n.state; next.Snapshot = h; _ = n.saveState(next)')),
  'pasts/each/*/high-indexes/same-state':
    variant(before('base_node.go', 'n.lease = n.state.Snapshot.Lease', 'n.state.Applied &= 0xff')),
  'payloads/*/writes': leavesUnwrapped('len(payload) == 0'),
  'payloads/*/halts': leavesUnwrapped('bytes.Equal(payload, []byte{7})'),
  'waits/rpc-behind-an-entry/{rotation,registration,storage-cutover}/answered': variant(
    before('6e1_admin.go', 'switch call.RPC {', `if n.hasPendingKeyEntry() {
      return adminResult{}, n.awaitEarlierEntries(ctx) }`)),
  'waits/rpc-behind-a-refusal/{bootstrap,rotation,registration,storage-cutover}/answered': variant(
    before('6e1_capability.go', 'answers := make(', 'n.asking++; defer func() { n.asking--; n.notify() }()'),
    before('6e1_admin.go', 'switch call.RPC {', `if n.asking > 0 {
      return adminResult{}, n.await(ctx, func() bool { return n.asking == 0 }) }`)),
  'waits/rpc-behind-a-cancelled-rotation/*/evidence':
    variant(before('repair_evidence.go', 'return canTakeKeys(r) &&', 'return true')),
};

/** Mistakes that only an invariant sees: its name, the scenario, and the store. */
export const INVARIANT_MISTAKES: Readonly<Record<string, readonly [string, string, JudgeVariant]>> = {
  'appends accepted plaintext after the cutover, once compacted': ['i1', 'tables/pasts/install/plaintext/cutover',
    onceCompacted('repair_append_rule.go', 'var dueKey', 'if p.key == 0 && n.wrap { return nil }')],
  'reports a stale cutover entry as applied, once compacted': ['i11', 'tables/pasts/install/plaintext/leader',
    onceCompacted('6e2_barrier.go', 'return 0, errCutoverKeyStale', 'return p.index, nil')],
  'unwraps only with the active key at its start': ['i2', 'tables/last-entry/write/rotating/restart',
    variant(before('repair_start_up.go', 'payload, _, err := n.plaintext(e)', `_, body, _ := decodeProposal(e)
      active := keyStore{n.sidecar.Active.Raft: n.keys[n.sidecar.Active.Raft]}
      if _, err := active.unwrap(body); errors.Is(err, errKeyNotLoaded) { return true }`))],
  'logs a write that its append rule refuses': ['i15', 'intake/nothing-readable',
    variant(before('repair_append_rule.go', 'return errFormNotDue', 'n.warn(p.payload)'))],
  'logs a write that it cannot wrap': ['i15', 'intake/nothing-readable',
    variant(before('6e2_intake.go', 'return nil, err\n', 'n.warn(payload)'))],
};

export const reportsFalseSuccess = afterWaiting('return n.alreadyActive(), nil');

/** It logs only a write that has failed before its append, which no entry has. */
export const logsCancelledWrite = variant(before('6e2_intake.go', 'if err := n.submit(wait, p); err != nil {',
  'defer func() { if p.index == 0 { n.warn(payload) } }()'));
