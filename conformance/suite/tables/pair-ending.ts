/** The ending of a pair of events: the audit, and between its reads everything that a leader is there for. */
import type { Pattern } from '../scenarios/schema.js';
import { auditAsFound, auditAsLeader, auditCheck, restartAndAudit } from './audit.js';
import { checkAnswer, checkSettled, trueTicket } from './callers.js';
import type { History, Member } from './history.js';

export function pairEnding(cell: History): History {
  // 1. The node is read as the events have left it. Only its replay comes first.
  auditAsFound(cell.applyThrough(cell.applied));
  cell.do('state').check({ ...auditCheck(cell, 'as-found'), expect: { ok: { applied: `${cell.applied}` } } });

  // 2. It leads, and every caller has a true answer.
  if (!cell.leads) cell.elect();
  checkCallers(cell.settle());
  auditAsLeader(cell);

  // 3. The RPC is refused for each answer of a member that is no yes.
  checkOwnReport(cell.mayLack('admin.enable'));
  if (!cell.keyState().isEncrypted) checkRefusals(cell);

  // 4. The node writes, cuts over by the RPC, and rotates its key.
  checkWrite(cell);
  checkCutover(cell);
  checkWrite(cell.propose('rotation', cell.newRotation('raft')).sync());

  // 5. It restarts, leads and writes.
  restartAndAudit(cell);
  return checkWrite(cell, auditCheck(cell, 'restarted'));
}

function checkCallers(cell: History): void {
  const calls = cell.callers.filter(({ kind }) => kind !== 'proposal');
  for (const rpc of calls.filter(({ kind }) => kind !== 'call')) {
    // An RPC may go on asking, even in a later term. Whoever has not answered yet says no.
    cell.do('capability', { call: rpc.name, says: { encryption_capable: false } });
    rpc.mayFail = true;
    if (!cell.keyState().isEncrypted) rpc.entry = 'never';
  }
  checkSettled(cell);
  for (const call of calls) checkAnswer(cell, call, 'settled');
}

// ── The RPC ─────────────────────────────────────────────────────────────────────────────────────────────────

const MEMBERS = {
  check: 'members', clause: '6E-1/capability-check',
  says: 'Each RPC asks every member, and is refused if one is not capable, is silent, or answers as another node.',
} as const;

const EVIDENCE = {
  check: 'evidence', clause: 'repair/bound-evidence',
  says: 'The node reports its key and its applied index, and refuses the RPC if the yes of a member lacks such proof.',
} as const;

function checkOwnReport(cell: History): void {
  const response = { encryption_capable: true, raft_dek_loaded: true, applied_index: `${cell.applied}` };
  cell.do('admin', { rpc: 'GetCapability', call: 'own-report' });
  cell.check({ ...EVIDENCE, expect: { ok: { next: { response } } } });
}

function checkRefusals(cell: History): void {
  const { voter, learner, outsider } = cell.members;
  checkRefusal(cell, MEMBERS, voter, { encryption_capable: false });
  checkRefusal(cell, MEMBERS, learner, null);
  checkRefusal(cell, MEMBERS, voter, { full_node_id: { $node: outsider } });
  // The published design takes each of these answers for a yes, and begins its barrier. So the call is cancelled.
  cell.forRepairOnly(() => {
    checkRefusal(cell, EVIDENCE, learner, { applied_index: `${cell.keyState().keyChangeAt - 1}` }).cancel();
    checkRefusal(cell, EVIDENCE, voter, { raft_dek_loaded: false }).cancel();
    checkRefusal(cell, EVIDENCE, learner, { protocol_version: 0 }).cancel();
  });
}

function checkRefusal(
  cell: History, check: typeof MEMBERS | typeof EVIDENCE, unwilling: Member, answer: Parameters<History['sayNo']>[1],
): History {
  const { voter, learner } = cell.members;
  // After a change of members, the removed one must not be asked.
  const members: Pattern = cell.hasChangedMembers ? { $set: [voter, learner] } : { $has: [voter, learner] };
  cell.enable().check({ ...check, expect: { ok: { next: { is: 'probes', members } } } });
  cell.sayYes(unwilling === voter ? learner : voter).sayNo(unwilling, answer);
  return cell.check({ ...check, expect: { ok: { next: { is: 'answer', outcome: 'not-appended' } } } });
}

// ── The work of a leader ────────────────────────────────────────────────────────────────────────────────────

const WRITES = {
  check: 'writes', clause: '6E-2/intake',
  says: 'The node goes on: it writes, cuts over and rotates its key. Each write has the form and the key '
    + 'that the log demands, and is acknowledged.',
} as const;

function checkWrite(cell: History, check: Parameters<History['check']>[0] = WRITES): History {
  const { isEncrypted, raft } = cell.lead().keyState();
  const form: Pattern = isEncrypted ? { form: 'sealed', key: { $key: raft } } : { form: 'plain' };
  cell.propose().check({ ...check, expect: { ok: form } });
  return cell.sync().do('state').check({ ...check, expect: { ok: { tickets: { $has: [trueTicket(cell.caller)] } } } });
}

function checkCutover(cell: History): void {
  const wasActive = cell.keyState().isEncrypted;
  const rpc = cell.enable().caller;
  // An adapter without the RPC cuts over by a call instead.
  rpc.isOptional = true;
  if (!wasActive) cell.sayYes(cell.members.voter).sayYes(cell.members.learner).finish(rpc);
  const index = cell.log.findIndex((payload) => payload !== null && 'cutover' in payload) + 1;
  const response = { applied_index: `${index}`, ...wasActive && { was_already_active: true } };
  cell.do('admin.poll', { call: rpc.name }).check({ ...WRITES, expect: { ok: { next: { code: 'OK', response } } } });
}
