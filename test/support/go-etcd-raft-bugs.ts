/** Bugs in the example's handling of a `Ready`, and in its storage. The variable BUG switches one on. */
import type { Edit } from './go-store-build.js';

const before = (file: string, text: string, code: string): Edit => [file, text, `${code}\n${text}`];
const after = (file: string, text: string, code: string): Edit => [file, text, `${text}\n${code}`];

const SWITCH: Edit = ['bug.go', null, 'package main\nimport "os"\nvar bug = os.Getenv("BUG")'];
const EACH_ENTRY = 'for _, e := range rd.CommittedEntries {';
const ADVANCE = 'l.raft.Advance(rd)';

export const LOOP_BUGS: readonly Edit[] = [
  SWITCH,

  // It reads the cutover index once for each Ready.
  after('../../go-store/base_node.go', 'type node struct {', 'batchCutover uint64'),
  before('loop.go', EACH_ENTRY, 'l.node.mu.Lock(); l.node.batchCutover = l.node.sidecar.Cutover; l.node.mu.Unlock()'),
  after('../../go-store/6e2_apply_hook.go', 'payload, ok, err := n.plaintext(e)',
    'if bug == "stale-cutover" && n.batchCutover == 0 { _, payload, ok = decodeProposal(e); err = nil }'),

  // It halts only after the batch.
  before('loop.go', EACH_ENTRY, 'var halt error'),
  before('loop.go', 'if l.storage.view().halted {', `if bug == "late-halt" && l.storage.view().halted {
    l.node.mu.Lock(); halt, l.node.halted = err, false; l.node.mu.Unlock()
    continue
  }`),
  before('loop.go', ADVANCE, 'if halt != nil { return halt }'),

  // It decrypts in place.
  ['loop.go', 'apply(e.GetIndex(), l.give)', `apply(e.GetIndex(), func(payload []byte) {
    if bug == "in-place" && len(e.Data) == proposalHeaderSize+envelopeOverhead+len(payload) {
      copy(e.Data[proposalHeaderSize+envelopeBodyAt:], payload)
    }
    l.give(payload)
  })`],

  // It applies before it saves.
  ['loop.go', 'if err := l.storage.save(rd);', `if bug == "apply-first" && len(rd.CommittedEntries) > 0 {
    defer l.storage.save(rd)
  } else if err := l.storage.save(rd);`],
];

/** At a snapshot it drops its whole log, as `raft.MemoryStorage` does. With the bug, it keeps a conflicting tail. */
export const DROPS_LOG_AT_SNAPSHOT: readonly Edit[] = [
  SWITCH,
  ['../../go-store/base_snapshot.go', 'if err := n.saveLog(n.log.compacted(s.State.Applied, s.Term));', `
    log := raftLog{SnapshotIndex: s.State.Applied, SnapshotTerm: s.Term, Identity: n.log.Identity}
    if bug == "keeps-tail" { log.Entries = n.log.between(s.State.Applied, n.log.lastIndex()) }
    if err := n.saveLog(log);`],
];

export const STORAGE_BUGS: readonly Edit[] = [
  SWITCH,
  after('storage.go', 'save(rd raft.Ready) (err error) {', 'if bug == "no-hard-state" { rd.HardState = nil }'),
  before('storage.go', 'return log.term(index), nil',
    'if bug == "term-zero" && len(log.Entries) == 0 { return 0, nil }'),
  before('loop.go', 's := &storage{', `for i, e := range n.log.Entries {
    if bug == "empty-membership" && e.Type != "normal" { n.log.Entries[i].Data = nil }
  }`),
];
