/** A failed check as a symptom: its clause, its words, and a signature by which equal failures are grouped. Pure. */
import { isDeath } from '../../driver/process/deaths.js';
import { NO_CLAUSE, type Failure, type FailureKind, type PlannedCheck, type Symptom } from '../../driver/events.js';

/** What ends a scenario without an answer to judge. The check that comes next has nothing to do with it. */
const PROTOCOL_ERRORS: Partial<Record<FailureKind, string>> = {
  'timed-out': 'hang', 'malformed': 'answer', 'wrong-id': 'answer', 'answered-twice': 'answer',
  'garbage': 'output', 'line-too-long': 'output', 'stderr-flood': 'output',
};

/** A wrong pattern also spoils the restores of other scenarios. A store may rightly lack the files of other roles. */
export const NO_FILE = {
  clause: NO_CLAUSE, unexpected: 'absence of files', expected: 'a file that matches the pattern in "files" of "hello"',
};

/** The signature of every failure at a gate that neither a call nor the log should keep closed. */
export const GATE_LEFT_CLOSED = 'gate left closed';

/** The adapter threw, exited or broke the protocol. */
export const lacksValidAnswer = ({ kind }: Pick<Failure, 'kind'>): boolean =>
  kind === 'fault' || isDeath(kind) || kind in PROTOCOL_ERRORS;

export function symptomOf(check: PlannedCheck, failure: Failure): Symptom {
  const { step, member, wording } = failure;
  const named = (text: string): string => member === undefined ? text : `${member}: ${text}`;
  const unexpected = check.kind === undefined ? undefined : PROTOCOL_ERRORS[failure.kind];
  return {
    check: check.id,
    clause: failure.race?.clause ?? check.clause,
    source: sourceOf(check, failure),
    expected: wording?.expected ?? named(failure.expected),
    got: (wording?.got ?? named(failure.got)) + surplusNote(failure),
    signature: signatureOf(check, failure),
    ...(step !== undefined && { step }),
    ...(unexpected !== undefined && { unexpected, clause: NO_CLAUSE, expected: 'an answer that follows the protocol' }),
    ...(/^the role (log|fsm) .* finds no file /.test(failure.got) && NO_FILE),
  };
}

function sourceOf({ kind }: PlannedCheck, failure: Failure): Symptom['source'] {
  if (kind === undefined) return 'vector';
  if (isUnreached(failure)) return 'unreached';
  return kind === 'invariant' ? 'invariant' : 'check';
}

/** The scenario ended before the check had an answer to judge. */
export const isUnreached = ({ kind, answer }: Failure): boolean => answer === undefined || kind === 'setup';

/** Text to append to `got` if the store named the expected reasons and more. Empty otherwise. */
export function surplusNote({ other_reasons: isOfReasons, expected, got }: Failure): string {
  if (isOfReasons !== true) return '';
  const reasonsIn = (text: string): string[] => text.replace(/^reasons /, '').split(' + ');
  const named = reasonsIn(got);
  const [wanted] = expected.split(' or ').map(reasonsIn).filter((set) => set.every((one) => named.includes(one)))
    .sort((left, right) => right.length - left.length);
  const surplus = named.filter((reason) => wanted?.includes(reason) === false);
  if (surplus.length === 0) return '';
  return `; ${surplus.join(', ')} ${surplus.length === 1 ? 'is a surplus reason' : 'are surplus reasons'}: `
    + 'this check allows no others than the expected ones';
}

/** The store refused or halted, although the check allows no such outcome. */
export const isUnexpected = (outcome: 'refused' | 'halted', { kind, unexpected }: Failure): boolean =>
  kind === 'answer' && unexpected === outcome;

/** A text without what differs between two occurrences of one bug: paths, node names and numbers. */
export const shapeOf = (text: string): string =>
  text.replace(/[^\s/]*\/\S+|\bn\d+\b|\b(0x)?[\da-f]*\d[\da-f]*\b|\b[a-f]{8,}\b|\d+/g, '#');

/**
 * Failures with the same signature have the same cause. Many bugs give the same wrong value, so that is one cause only
 * within a clause. A reason, or a request that never got a proper answer, is specific enough across clauses.
 */
function signatureOf(check: PlannedCheck, failure: Failure): string {
  const { step, member = '', expected, got, kind, answer } = failure;
  if (failure.race?.problems[0] === 'gate-left-closed') return GATE_LEFT_CLOSED;
  if (failure.race !== undefined) return `race ${failure.race.clause} ${failure.race.problems[0] ?? ''}`;
  const subject = `${step?.op ?? check.format ?? ''} ${kind} ${shapeOf(member)}`;
  if (kind !== 'answer' || failure.unexpected !== undefined) {
    return `${subject} ${shapeOf(got)}`;
  }
  if (expected.startsWith('refused (') && got.startsWith('ok')) return `${subject} ${expected}`;
  const group = check.kind === undefined ? `${check.group ?? ''} ${answer?.reasons.join() ?? ''}` : '';
  // Lists, objects and the sentences of invariants differ with each scenario.
  const value = check.kind === 'invariant' ? '' : shapeOf(got.replace(/[[{].*/, ''));
  return `${subject} ${check.clause} ${group} ${value}`;
}
