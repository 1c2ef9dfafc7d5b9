/** Bugs that only a rare order of events shows, planted in one build of each example. `BUG` switches one on. */
import type { Profile } from '../../conformance/protocol/messages.js';
import { built, example, goStore, type Edit } from './stores.js';

export interface HistoryBug {
  readonly does: string;
  /** The first history that shows it. A test tries that one first. */
  readonly seed: number;
  readonly kind: RegExp;
  readonly profile?: Profile;
}

export const GO_BUGS = {
  'install-forgets-pending': { does: 'forgets its unapplied entries at an install', seed: 51, kind: /I3[01]|I[125]$/ },
  'truncation-forgets-pending': { does: 'forgets them at a truncation', seed: 2, kind: /I3[01]|I[125]$/ },
  'scan-reads-one-page': { does: 'looks at only 64 unapplied entries', seed: 33, kind: /I3[01]|I[125]$/ },
  'guard-opens-with-active-key': { does: 'unwraps with the active key at its start', seed: 76, kind: /I2$/ },
  'keys-read-before-the-wait': { does: 'reads the keys of a resync before its wait', seed: 10, kind: /I29/ },
  'resync-reply-cached': { does: 'caches the keys of a resync beyond its term', seed: 37, kind: /I29|wrapped_deks/ },
  'check-sees-ciphertext': { does: 'validates a key entry in its wrapped form', seed: 2, kind: /I31/ },
  'used-ids-not-reloaded': { does: 'forgets the ids of old keys at its start', seed: 15, kind: /I2$/ },
  'cutover-names-first-key': {
    does: 'names a key in its cutover entry that was not active during the call', seed: 3, kind: /I26/,
  },
  'stops-wrapping': {
    does: 'stops wrapping after a cutover that the reference has too', seed: 9, kind: /I[12]$/, profile: 'proposal',
  },
} as const satisfies Record<string, HistoryBug>;

export const EXAMPLE_BUGS = {
  'index-through-text': { does: 'stores its applied index as text', seed: 46, kind: /I2$/, profile: 'proposal' },
  'already-encrypted': {
    does: 'does not wrap a payload that looks like an envelope', seed: 5, kind: /I1$/, profile: 'proposal',
  },
} as const satisfies Record<string, HistoryBug>;

const before = (file: string, text: string, code: string): Edit => [file, text, `${code}\n${text}`];
const after = (file: string, text: string, code: string): Edit => [file, text, `${text}\n${code}`];

const GO_EDITS: readonly Edit[] = [
  ['bug.go', null, 'package main\nimport "os"\nvar bug = os.Getenv("BUG")'],
  after('base_node.go', 'type node struct {',
    'untracked uint64; usedIDs map[uint32]bool; resyncKeys map[string]cutcheck.Hex'),
  before('base_snapshot.go', 'return cutcheck.SnapshotInstallReply{Applied: args.Index}, n.finishInstall()',
    'if bug == "install-forgets-pending" { defer func() { n.untracked = n.log.lastIndex() }() }'),
  before('base_log.go', '\tlog := n.log\n\tlog.Entries', `at := uint64(entries[0].Index)
    n.untracked = min(n.untracked, at-1)
    if bug == "truncation-forgets-pending" && at <= n.log.lastIndex() && !sameEntry(entries[0], n.log.at(at)) {
      n.untracked = at - 1
    }`),
  before('repair_append_rule.go', 'if matches(payload)', `isBeyondPage := uint64(e.Index) > n.state.Applied+64
    if uint64(e.Index) <= n.untracked || bug == "scan-reads-one-page" && isBeyondPage { continue }`),
  after('repair_start_up.go', 'payload, _, err := n.plaintext(e)', `
    if _, body, ok := decodeProposal(e); bug == "guard-opens-with-active-key" && ok && n.aboveCutover(uint64(e.Index)) {
      payload, err = keyStore{n.sidecar.Active.Raft: n.keys[n.sidecar.Active.Raft]}.unwrap(body)
    }`),
  after('6e1_sidecar_reports.go', 'caller, commit := uint64(*request.CallerFullNodeID), n.commit',
    'early := n.sidecar'),
  before('6e1_sidecar_reports.go', 'if n.hasTakenRow(caller,', `if bug == "keys-read-before-the-wait" {
      defer func(current sidecar) { n.sidecar = current }(n.sidecar)
      n.sidecar = early
    }`),
  before('6e2_apply_hook.go', 'if p := n.proposalOf(e);',
    'if n.leader != nil && isKeyChange(payload) { n.resyncKeys = nil }'),
  before('6e1_sidecar_reports.go', 'response.LeaderLatestAppliedIndex =', `
    if n.resyncKeys == nil { n.resyncKeys = response.WrappedDeksByID }
    if bug == "resync-reply-cached" { response.WrappedDeksByID = n.resyncKeys }`),
  before('repair_append_rule.go', 'return n.checkAppliesCleanly(uint64(e.Index), p.payload)', `
    if _, body, _ := decodeProposal(e); bug == "check-sees-ciphertext" {
      return n.checkAppliesCleanly(uint64(e.Index), body)
    }`),
  after('6e2_wrap.go', 'func (n *node) restoreWrapSwitch() error {',
    'n.usedIDs = map[uint32]bool{n.state.Active.Raft: true, n.state.Active.Storage: true}'),
  after('base_key_entries.go', '*next = a.state',
    'n.usedIDs[next.Active.Raft], n.usedIDs[next.Active.Storage] = true, true'),
  after('base_key_entries.go', 'err := a.keys.set(key.ID, keys[i])', `
    if bug == "used-ids-not-reloaded" && errors.Is(err, errKeyRebound) && !a.node.usedIDs[key.ID] {
      a.foreign = errForeignSidecar
      continue
    }`),
  after('6e1_cutover_entry.go', 'proposer.Key = n.sidecar.Active.Raft',
    'if bug == "cutover-names-first-key" { proposer.Key = 8 }'),
  before('6e2_wrap.go', 'if !n.wrap || isCutoverEntry(payload) {',
    'if bug == "stops-wrapping" && n.log.lastIndex() > 20 { return payload, 0, nil }'),
];

const EXAMPLE_EDITS: readonly Edit[] = [
  ['base/state-machine.js', "return this.disk.load('fsm', empty);", `const state = this.disk.load('fsm', empty);
    if (process.env.BUG !== 'index-through-text') return state;
    const bytes = Buffer.alloc(8);
    bytes.writeBigUInt64LE(state.applied);
    return { ...state, applied: Buffer.from(bytes.toString()).readBigUInt64LE() };`],
  before('6E-2/wrap-on-propose.js', 'return this.node.encryption.wrap(payload);', `
    const looksWrapped = payload.length >= 34 && payload[0] === 1 && payload[1] === 0;
    if (process.env.BUG === 'already-encrypted' && looksWrapped) return payload;`),
];

/** The adapter's command with one bug, or with none. */
export const goStoreWith = (bug = ''): string[] => ['env', `BUG=${bug}`, ...built(goStore, GO_EDITS).command];
export const exampleWith = (bug = ''): string[] =>
  ['env', `BUG=${bug}`, process.execPath, `${built(example, EXAMPLE_EDITS).folder}/dist/adapter.js`];
