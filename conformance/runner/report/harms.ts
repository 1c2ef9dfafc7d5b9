/** The harm that a failed case shows: what a store's users would suffer, as opposed to a mere deviation. Pure. */
import type { Failure, PlannedCheck, RaceProblemName } from '../../driver/events.js';
import { SYNCED_ROLES } from '../../driver/process/sync-checks.js';
import { causeHarm, type CauseHarm } from '../../driver/report-schema.js';
import type { FailedCase } from './failed-cases.js';
import { isUnexpected } from './symptoms.js';

export const HARM_WORDS: Readonly<Record<CauseHarm, string>> = {
  'halt': 'a replica halted',
  'refused-start': 'a node refused to start',
  'lost-write': 'a write was lost',
  'missing-fsync': 'a power loss can undo what was acknowledged',
  'wrong-answer': 'a writer got the wrong answer',
  'plaintext': 'plaintext was written',
  'repeated-nonce': 'a nonce repeated',
};

export const RACE_HARMS: Readonly<Partial<Record<RaceProblemName, CauseHarm>>> = {
  'halt': 'halt', 'early-ciphertext': 'halt', 'second-cutover': 'halt', 'undecryptable': 'halt',
  'lost-write': 'lost-write', 'lost-entry': 'lost-write',
  'refused-write-applied': 'wrong-answer', 'shared-proposal-id': 'wrong-answer',
  'plaintext': 'plaintext', 'repeated-nonce': 'repeated-nonce',
};

/** The clauses that forbid a harm outright. */
const CLAUSE_HARMS: Readonly<Record<string, CauseHarm>> = {
  'repair/no-sealed-bytes': 'lost-write', 'repair/same-mode': 'lost-write',
  'repair/nothing-readable': 'plaintext', 'repair/seal-matches-index': 'plaintext',
  'repair/nonce-once': 'repeated-nonce',
};

export const forbidsHarm = (clause: string): boolean => clause === 'repair/no-halt' || clause in CLAUSE_HARMS;

/** The worst harm in the first of these cases that has any. */
export function harmIn(cases: readonly FailedCase[]): CauseHarm | undefined {
  for (const { id, checks } of cases) {
    const seen = checks.flatMap(({ check, cases: own }) => own.flatMap((one) =>
      one.id === id && one.failure !== undefined ? harmsOfFailure(check, one.failure) : []));
    const worst = causeHarm.options.find((harm) => seen.includes(harm));
    if (worst !== undefined) return worst;
  }
  return undefined;
}

/** A vector with valid input got a wrong result. The same bytes are in the scenarios, where they can do any harm. */
export const hasWrongBytes = ({ checks }: FailedCase): boolean => checks.some(({ check, cases }) =>
  check.kind === undefined && cases.some(({ failure }) => failure?.kind === 'answer' && isOfValidInput(failure)));

const isOfValidInput = ({ expected, other_reasons: isOfReasons }: Failure): boolean =>
  isOfReasons !== true && !/^result (invalid|halt)\b/.test(expected);

function harmsOfFailure(check: PlannedCheck, failure: Failure): CauseHarm[] {
  const { kind, race, step, member = '', expected, got } = failure;
  if (race !== undefined) return race.problems.flatMap((problem) => RACE_HARMS[problem] ?? []);
  if (SYNCED_ROLES.has(check.id)) return ['missing-fsync'];
  const isOf = (outcome: 'refused' | 'halted'): boolean =>
    kind === 'setup' ? got.includes(` returned ${outcome}`) : isUnexpected(outcome, failure);
  if (step?.op === 'open' && isOf('refused')) return ['refused-start'];
  if (isOf('halted')) return ['halt'];
  if (kind !== 'answer') return [];
  const isInvariant = check.kind === 'invariant';
  if (isInvariant && check.clause === 'repair/no-halt') return [step?.op === 'open' ? 'refused-start' : 'halt'];
  const gives = (value: string): boolean => got.includes(`"${value}"`) && !expected.includes(`"${value}"`);
  if (member === 'chain') return ['lost-write'];
  if (member.startsWith('tickets') && gives('done')) return ['wrong-answer'];
  if (member.endsWith('form') && gives('plain') && expected.includes('"sealed"')) return ['plaintext'];
  return [CLAUSE_HARMS[check.clause] ?? []].flat();
}
