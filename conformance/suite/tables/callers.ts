/** The checks that every caller has an answer that fits the log. */
import type { Pattern } from '../scenarios/schema.js';
import type { Caller, Script } from './script.js';

export function checkSettled(cell: Script): void {
  const answers = cell.callers.filter(({ kind, isOptional }) => kind === 'proposal' && !isOptional).map(trueTicket);
  const hasBarrier = cell.callers.some(({ kind }) => kind === 'call' || kind === 'EnableRaftEnvelope');
  const gate = { users: 'open', admins: 'open' };
  cell.do('state', { save: 'settled' }).check({
    check: 'settled', clause: hasBarrier ? '6E-2/barrier-6-open' : '6E-2/proposal-resolved-once',
    says: 'The gate is open, nothing is in flight, and every proposal whose index is applied has a true answer.',
    expect: { ok: { gate, in_flight: 0, ...answers.length > 0 && { tickets: { $has: answers } } } },
    never: [{ ok: { tickets: { $has: [overdueTicket(cell)] } } }],
  });
}

/** A caller may wait until its index is applied, and a truncated log may not have grown that far again. */
function overdueTicket({ callers, steps }: Script): Pattern {
  const noOp = steps.flatMap((step) => 'op' in step && step.op === 'role' ? step.entry ?? [] : []).at(-1);
  const isTruncated = callers.some(({ entry }) => entry === 'truncated');
  if (!isTruncated || noOp === undefined) return { state: { $oneOf: ['accepted', 'admitted'] } };
  const isApplied = { $oneOf: [{ $absent: true }, { $not: { $above: { $index: noOp } } }] };
  return { $oneOf: [{ state: 'accepted' }, { state: 'admitted', index: isApplied }] };
}

/** The invariant I13 verifies each `done`, and I20 each `lost`. */
export function trueTicket({ name, source, mayFail, mayHaveLeft, entry }: Caller): Pattern {
  const ticket = { $saved: `${name}.ticket` };
  if (!mayFail) return { ticket, state: 'done' };
  if (entry === 'committed') return { ticket, state: { $oneOf: ['done', 'unknown'] } };
  if (entry === 'truncated') return { ticket, state: { $oneOf: ['lost', 'unknown', 'admitted'] } };
  const notAppended = { ticket, state: { $oneOf: ['refused', 'cancelled', 'lost'] }, index: { $absent: true } };
  // A key change may outlive its caller. A write that is appended after it has returned escapes the drain.
  const unknown = { ticket, state: 'unknown', ...source === 'client-write' && { index: { $absent: true } } };
  return { $oneOf: [{ ticket, state: 'done' }, notAppended, ...mayHaveLeft ? [unknown] : []] };
}

/** The invariants I11 and I12 verify each `applied` and `not-appended`, also those of the other calls in the cell. */
export function checkAnswer(cell: Script, call: Caller, check: 'answered' | 'settled'): void {
  const { kind, name, mayFail, isOptional } = call;
  const says = mayFail ? 'The call has ended, with an answer that fits the log.' : 'The call has succeeded.';
  if (kind !== 'call') {
    const expect = { ok: { next: { is: 'answer', outcome: trueOutcome(call) } } };
    cell.do('admin.poll', { call: name }).check({ check, clause: '6E-1/admin-entries', says, expect });
    return;
  }
  const applied = { is: 'applied', index: { $saved: 'settled.cutover' } };
  const ok = { answer: mayFail ? { $oneOf: [applied, { is: 'not-appended' }, { is: 'unknown' }] } : applied };
  cell.do('cutover.poll', { call: name, ...isOptional && { if: name } }).check({
    check, clause: '6E-2/barrier-4-wait', says,
    ...isOptional ? { any_of: [{ ok }, { refused: 'any' }] } : { expect: { ok } },
  });
}

function trueOutcome({ mayFail, entry }: Caller): Pattern {
  if (!mayFail) return 'applied';
  if (entry === 'committed') return { $not: 'not-appended' };
  if (entry === 'truncated' || entry === 'never') return { $not: 'applied' };
  return { $oneOf: ['applied', 'not-appended', 'unknown'] };
}
