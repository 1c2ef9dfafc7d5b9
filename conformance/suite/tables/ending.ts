/** The ending of a cell that does not end in a halt: the audit, and between its reads what a leader must still do. */
import { auditAsFound, auditAsLeader, restartAndAudit } from './audit.js';
import { checkAnswer, checkSettled, trueTicket } from './callers.js';
import { bootstrap } from './entries.js';
import type { Action, Caller, Script } from './script.js';

/** @param afterRead what happens between the first read of the audit and the rest */
export function ending(cell: Script, afterRead?: Action): Script {
  const hasOwnCheck = cell.steps.some((step) => 'checks' in step);
  auditAsFound(cell);
  afterRead?.(cell);
  if (cell.leader !== 'n1') cell.elect();

  // 1. Pending work completes.
  const proposals = cell.callers.filter(({ kind }) => kind === 'proposal');
  const calls = cell.callers.filter(({ kind }) => kind !== 'proposal');
  for (const proposal of proposals) if (proposal.entry === 'none') cell.admit(proposal);
  cell.sync();
  for (const call of calls) complete(cell, call);

  // 2. The gate is open, and every caller has a true answer.
  if (cell.callers.length > 0) checkSettled(cell);
  const call = calls.find(({ mayFail }) => !mayFail) ?? calls[0];
  if (call !== undefined && !hasOwnCheck) checkAnswer(cell, call, 'answered');
  auditAsLeader(cell);

  // 3. The node can still cut over, and write.
  if (!cell.hasKeys) cell.propose('bootstrap', bootstrap({ storage: 'storage-4', raft: 'raft-4' })).sync();
  if (!cell.isRegistered) cell.propose('registration').sync();
  if (cell.isEncrypted || (call?.kind === 'call' && !call.mayFail)) cell.propose().sync();
  else cell.encrypt();

  // 4. It restarts, leads and writes.
  restartAndAudit(cell).propose('registration').sync().propose().sync();
  return cell.do('state').check({
    check: 'writes', clause: '6E-2/intake',
    says: 'The node goes on: it cuts over, restarts, leads, and acknowledges an encrypted write.',
    expect: { ok: { wrap: true, tickets: { $has: [trueTicket(cell.caller)] } } },
  });
}

function complete(cell: Script, call: Caller): void {
  if (call.kind === 'RotateDEK') {
    if (call.entry === 'none') cell.do('admin.poll', { call: call.name }).admit(call).sync();
    return;
  }
  if (call.kind === 'EnableRaftEnvelope') cell.do('capability', { call: call.name });
  if (call.entry === 'none') cell.until('proposed', call).sync();
  cell.until('idle', call);
}
