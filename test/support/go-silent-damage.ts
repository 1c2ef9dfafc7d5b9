/** Mistakes of the Go store that neither halt it nor throw. One build has them all, and `MISTAKE` switches one on. */
import { before } from './go-races.js';
import type { Edit } from './go-store-build.js';

const SWITCH = `package main
  import "os"
  func mistake(name string) bool { return os.Getenv("MISTAKE") == name }
  func (n *node) journal(payload []byte) { _ = os.WriteFile(n.disk.path("journal"), payload, 0o600) }
  func (n *node) dropJournal() { _ = os.Remove(n.disk.path("journal")) }`;

export const SILENT_DAMAGE: readonly Edit[] = [
  ['mistake.go', null, SWITCH],

  // A compaction releases the lock, and then puts back what it has read before.
  before('base_snapshot.go', '\tnext := n.state\n\treply.Through', `chain, lease := n.state.Chain, n.lease
    if mistake("stale chain") { n.unlocked(func() {}); n.state.Chain = chain }
    if mistake("stale lease") { n.unlocked(func() {}); n.lease = lease }`),
  before('base_snapshot.go', '\tif err := n.saveState(s.State)',
    `if mistake("lease in memory") {
      defer func(lease int64) { n.lease = lease }(s.State.Snapshot.Lease)
      s.State.Snapshot.Lease = 0
    }`),

  before('6e2_apply_hook.go', '\t\tgive(payload)\n\t\tif', 'if mistake("journal") { n.journal(payload) }'),
  ['base_node.go', 'Close() error { return nil }', 'Close() error { n.dropJournal(); return nil }'],

  ['6e2_intake.go', '\treturn n.awaitResult(ctx, p)', `err = n.awaitResult(ctx, p)
    if mistake(string(caller) + " is refused") && !p.applied && n.leader != l { return errNotLeader }
    return err`],

  before('base_log.go', '\tif err := n.saveLog(log); err != nil {\n\t\treturn n.halt', `
    if mistake("ignored write error") { _ = n.saveLog(log); n.log = log; return nil }
    if end := uint64(entries[len(entries)-1].Index); mistake("truncates one entry") && n.log.lastIndex() > end+1 {
      onDisk := log
      onDisk.Entries = append(slices.Clip(log.Entries), n.log.between(end, n.log.lastIndex()-1)...)
      n.log = log
      return n.disk.save(logFile, onDisk)
    }`),
];

/** A correct store that writes its state machine only with a snapshot. Each start applies the rest of the log again. */
export const STATE_IN_MEMORY: readonly Edit[] = [
  ['6e2_apply_hook.go', 'n.saveState(next); err', 'func() error { n.state = next; return nil }(); err'],
  ['main.go', 'Leads:   true,', 'Leads: true, InMemory: true,'],
];

export const WITHOUT_OWN_CHAIN: Edit = ['main.go', 's.Chain = n.state.Chain', ''];
