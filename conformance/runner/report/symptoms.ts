/** A failed check as a symptom: its clause, its words, and a signature by which equal failures are grouped. Pure. */
import type { Failure, PlannedCheck, Symptom } from './events.js';

export function symptomOf(check: PlannedCheck, failure: Failure): Symptom {
  const { step, member, wording } = failure;
  const named = (text: string): string => member === undefined ? text : `${member}: ${text}`;
  return {
    check: check.id,
    clause: check.clause,
    source: sourceOf(check, failure),
    expected: wording?.expected ?? named(failure.expected),
    got: wording?.got ?? named(failure.got),
    signature: check.kind === undefined ? `${check.format ?? ''} ${failure.kind}` : signatureOf(failure),
    ...(step !== undefined && { step }),
  };
}

function sourceOf({ kind }: PlannedCheck, failure: Failure): Symptom['source'] {
  if (kind === undefined) return 'vector';
  if (failure.answer === undefined || failure.kind === 'setup') return 'unreached';
  return kind === 'invariant' ? 'invariant' : 'check';
}

/**
 * The same difference has the same signature in every scenario: without the name of its node, and with any number for
 * a number. Requests that had to be refused are told apart by the reasons for which.
 */
function signatureOf({ step, member = '', expected, got, kind }: Failure): string {
  const refusal = expected.startsWith('refused') && got.startsWith('ok') ? expected : '';
  const shape = got.replace(/\bn\d+\.|"[^"]*"|\b(0x)?[0-9a-f]*\d[0-9a-f]*\b/g, '#');
  return [step?.op, kind, refusal, member.replace(/\[\d+\]/g, '[]'), shape].join(' ');
}
