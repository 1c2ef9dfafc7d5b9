/** The ending of every cell that does not end in a halt. */
import type { Pattern } from '../scenarios/schema.js';
import { bootstrap } from './entries.js';
import type { Caller, Script } from './script.js';

export function ending(cell: Script): Script {
  if (cell.leader !== 'n1') cell.elect();

  // 1. Pending work completes.
  const proposals = cell.callers.filter(({ kind }) => kind === 'proposal');
  const calls = cell.callers.filter(({ kind }) => kind !== 'proposal');
  for (const proposal of proposals) if (proposal.entry === 'none') cell.admit(proposal);
  cell.sync();
  for (const call of calls) complete(cell, call);

  // 2. The gate is open, and every caller has a true answer.
  const hasOwnCheck = cell.steps.some((step) => 'checks' in step);
  if (cell.callers.length > 0) checkSettled(cell, proposals);
  const call = calls.find(({ mayFail }) => !mayFail) ?? calls[0];
  if (call !== undefined && !hasOwnCheck) checkAnswer(cell, call);

  // 3. The node can still cut over, and write.
  if (!cell.hasKeys) cell.propose('bootstrap', bootstrap()).sync();
  if (!cell.isRegistered) cell.propose('registration').sync();
  if (cell.isEncrypted || (call?.kind === 'call' && !call.mayFail)) cell.propose().sync();
  else cell.encrypt();

  // 4. It restarts, leads and writes.
  cell.restart().elect().sync().propose('registration').sync().propose().sync();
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

function checkSettled(cell: Script, proposals: readonly Caller[]): void {
  const answers = proposals.filter(({ isOptional }) => !isOptional).map(trueTicket);
  const hasBarrier = cell.callers.some(({ kind }) => kind === 'call' || kind === 'EnableRaftEnvelope');
  const gate = { users: 'open', admins: 'open' };
  cell.do('state', { save: 'settled' }).check({
    check: 'settled', clause: hasBarrier ? '6E-2/barrier-6-open' : '6E-2/proposal-resolved-once',
    says: 'The gate is open, nothing is in flight, and every proposal has an answer that fits the log.',
    expect: { ok: { gate, in_flight: 0, ...answers.length > 0 && { tickets: { $has: answers } } } },
    never: [{ ok: { tickets: { $has: [{ state: { $oneOf: ['accepted', 'admitted'] } }] } } }],
  });
}

/** The invariant I13 verifies each `done`. */
function trueTicket({ name, mayFail, entry }: Caller): Pattern {
  const ticket = { $saved: `${name}.ticket` };
  if (!mayFail) return { ticket, state: 'done' };
  if (entry === 'committed') return { ticket, state: { $oneOf: ['done', 'unknown'] } };
  if (entry === 'truncated') return { ticket, state: { $oneOf: ['lost', 'unknown'] } };
  const notAppended = { ticket, state: { $oneOf: ['refused', 'cancelled', 'lost'] }, index: { $absent: true } };
  return { $oneOf: [{ ticket, state: 'done' }, notAppended] };
}

/** The invariants I11 and I12 verify each `applied` and `not-appended`, also those of the other calls in the cell. */
function checkAnswer(cell: Script, call: Caller): void {
  const { kind, name, mayFail, isOptional } = call;
  const says = mayFail ? 'The call has ended, with an answer that fits the log.' : 'The call has succeeded.';
  if (kind !== 'call') {
    const expect = { ok: { next: { is: 'answer', outcome: trueOutcome(call) } } };
    cell.do('admin.poll', { call: name }).check({ check: 'answered', clause: '6E-1/admin-entries', says, expect });
    return;
  }
  const applied = { is: 'applied', index: { $saved: 'settled.cutover' } };
  const ok = { answer: mayFail ? { $oneOf: [applied, { is: 'not-appended' }, { is: 'unknown' }] } : applied };
  cell.do('cutover.poll', { call: name, ...isOptional && { if: name } }).check({
    check: 'answered', clause: '6E-2/barrier-4-wait', says,
    ...isOptional ? { any_of: [{ ok }, { refused: 'any' }] } : { expect: { ok } },
  });
}

function trueOutcome({ mayFail, entry }: Caller): Pattern {
  if (!mayFail) return 'applied';
  if (entry === 'committed') return { $not: 'not-appended' };
  return entry === 'truncated' ? { $not: 'applied' } : { $oneOf: ['applied', 'not-appended', 'unknown'] };
}
