/**
 * The trials of pasts.ts in which an unapplied cutover entry stays in n1's log through other events.
 *
 * A store may cache whether its log has such an entry. A later event could correct that cache, so n1 is elected after
 * each event, and must refuse proposals.
 */
import { cutover, registration, rotation, writes } from './entries.js';
import type { Past, PastScript } from './past-script.js';
import { MAY_REFUSE, type Script } from './script.js';

/** The events are grouped by the capabilities that their past needs anyway. */
const EVENTS: Readonly<Record<Past, (cell: PastScript) => void>> = {
  deposed: logEvents,
  restart: compactions,
  install: installs,
  resync: resyncs,
};

export function pendingCutoverTrial(cell: PastScript): Script {
  EVENTS[cell.past](cell.livePast());
  cell.when = 'Once it has applied the cutover entry';
  return cell.sync().propose('registration').sync().wrapsWrite();
}

function logEvents(cell: PastScript): void {
  const stale = cutover('raft');
  cell.send({ stale }).replicate().send({ lost: pending(cell) });
  refusesAfter(truncateTail(cell), 'a truncation of a later cutover entry');

  // More unapplied entries than a store is likely to read at once.
  cell.send({ ...writes('backlog', 300), pending: pending(cell) });
  cell.do('commit', { to: 'backlog-1' }).do('apply');
  refusesAfter(cell, 'the apply of a stale cutover entry, with the next one behind a long backlog');
  refusesAfter(cell.restart(), 'a restart with a long backlog');
}

/** Here n1 appends the cutover entry itself. */
function compactions(cell: PastScript): void {
  cell.elect().sync().propose().sync().call().until('proposed').cancel();
  cell.when = 'A minute after a cancelled cutover call';
  cell.do('tick', { ms: 60_000 }).refusesBehindCutover();
  refusesAfter(cell.stepDown().do('compact'), 'a compaction up to its own cutover entry');
  refusesAfter(cell.restart(), 'a restart with the cutover entry first in its log');
}

function installs(cell: PastScript): void {
  const at = cell.firstUncommitted;
  const entries = { registration: registration('raft'), ...writes('below', 3), pending: pending(cell) };
  cell.send(entries).replicate();
  refusesAfter(cell.do('append', { entries: Object.keys(entries), at, term: cell.term }), 'a repeated append');
  refusesAfter(truncateTail(cell), 'a truncation directly above the cutover entry');

  cell.stepDown().do('commit', { to: 'pending' }).elect().do('apply', { to: 'below-1' });
  cell.when = 'After applying a key entry and a write below the committed cutover entry';
  cell.refusesBehindCutover();

  cell.stepDown().do('snapshot.take', { snapshot: 'own' }).do('snapshot.install', { snapshot: 'own', ...MAY_REFUSE });
  refusesAfter(cell, 'taking a snapshot, and getting an old one');
  cell.stepDown().do('commit', { on: 'n2', to: 'below-2' }).do('apply', { on: 'n2' }).install();
  refusesAfter(cell, 'an install that keeps the cutover entry');
}

/** n2 has applied a rotation that n1 has only appended. Its snapshot ends directly below the cutover entry. */
function resyncs(cell: PastScript): void {
  const request = { caller_full_node_id: { $node: 'n1' } };
  cell.send([rotation('storage', { key: 'storage-4' })], 'n2').elect('n2').apply('n2');
  cell.do('admin', { on: 'n2', rpc: 'ResyncSidecar', request, call: 'keys' });
  cell.do('snapshot.take', { on: 'n2', snapshot: 'ahead' });
  cell.do('replicate', { from: 'n2' }).send({ pending: pending(cell) });

  cell.do('snapshot.install', { snapshot: 'ahead', ...MAY_REFUSE });
  refusesAfter(cell, 'a snapshot whose key it lacks');
  refusesAfter(cell.stepDown().do('sidecar.resync', { from: 'keys' }), 'a resync');
  cell.stepDown().do('snapshot.install', { snapshot: 'ahead', ...MAY_REFUSE });
  refusesAfter(cell, 'an install that ends directly below the cutover entry');
  refusesAfter(cell.restart(), 'an install and a restart');
}

const pending = (cell: PastScript) => cutover('raft', { key: cell.raftKey });

/** n2 leads, and its no-op replaces the entries that only n1 has. */
const truncateTail = (cell: PastScript): PastScript => cell.elect('n2').do('replicate', { from: 'n2' });

function refusesAfter(cell: PastScript, event: string): void {
  cell.when = `After ${event}`;
  cell.elect().refusesBehindCutover();
}
