/**
 * The checks of the audit: whatever n1 has been through, it must match a fresh node that applies the same log.
 *
 * Their steps only read n1. Each stands before what could heal a faulty state: a write, an election or a restart.
 */
import type { Script } from './script.js';

const SAYS = {
  'as-found': 'Directly after the events, the node has the state and the snapshot of a fresh node with the same log.',
  'as-leader': 'As a leader, the node has the state and the snapshot of a fresh node with the same log.',
  'restarted': 'After a restart and its replay, the node has the state and the snapshot of a fresh node with the same '
    + 'log, and goes on.',
  'peer': "A lagging peer gets the right state from the node's snapshot, can relay it at once, and survives getting it "
    + 'twice.',
} as const;

export const AUDIT_CHECKS: readonly string[] = Object.keys(SAYS);

/** The published design does not say what a snapshot holds before the replay. */
export const auditCheck = (cell: Script, check: keyof typeof SAYS) => ({
  check, clause: 'base/same-log-same-state', says: SAYS[check],
  ...cell.awaitsReplay && { profile: 'repaired' as const },
} as const);

const audit = (cell: Script, op: 'compare' | 'relay', check: keyof typeof SAYS): Script =>
  cell.read(op).check({ ...auditCheck(cell, check), expect: { ok: { differences: [] } } });

export function auditAsFound(cell: Script): Script {
  audit(cell, 'compare', 'as-found');
  return audit(cell.mayLack('snapshot'), 'relay', 'peer');
}

export const auditAsLeader = (cell: Script): Script => audit(cell, 'compare', 'as-leader');

/** n1 leads before its replay. The peer gets its turn now if it could not lag before. */
export function restartAndAudit(cell: Script): Script {
  cell.restart().elect().sync();
  audit(cell, 'compare', 'restarted');
  return audit(cell, 'relay', 'peer');
}
