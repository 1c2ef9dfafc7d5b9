/** The failed cases of a run, each with what first went wrong in it. Pure. */
import { isReason, reasons } from '../../../spec/reasons.js';
import { isDeath } from '../../driver/process/deaths.js';
import { SYNCED_ROLES } from '../../driver/process/sync-checks.js';
import { NO_CLAUSE, type EventOf, type Exception, type Failure, type Symptom } from '../../driver/events.js';
import { withoutDataRaces } from './known-data-races.js';
import { isUnreached, shapeOf, symptomOf } from './symptoms.js';
import type { TalliedCheck, Tally } from './tally.js';

/** A failed play of a scenario, or a failed check of vectors. */
export interface FailedCase {
  readonly id: string;
  /** Where it first went wrong. Empty if it was never run. */
  readonly symptoms: readonly Symptom[];
  readonly diagnosis: EventOf<'diagnosis'> | undefined;
  readonly checks: readonly TalliedCheck[];
  /** The findings whose own scenario this is, if it first went wrong where it tests them. */
  readonly findings: readonly string[];
  /** The adapter threw or exited, and did not answer. */
  readonly exception?: Exception & { readonly isExit: boolean };
  /** The name of the data race that this failure is. */
  readonly dataRace?: string;
}

export type Run = Pick<Tally, 'checks' | 'diagnoses'> & Partial<Pick<Tally, 'faults' | 'exits' | 'scenarios'>>
  & { readonly end: Pick<Tally['end'], 'absent' | 'start_refusals'> };

/** @property from the case in which it failed; for a check of vectors, that is one vector */
interface FailedCheck { readonly each: TalliedCheck; readonly from: string; readonly failure: Failure | undefined }

const isException = ({ failure }: Pick<FailedCheck, 'failure'>): boolean =>
  failure !== undefined && (failure.kind === 'fault' || isDeath(failure.kind));

/** A play with a wrong answer and a later exception counts as two cases. */
export function failedCases(failing: readonly TalliedCheck[], run: Run): FailedCase[] {
  const byId = new Map<string, FailedCheck[]>();
  const add = (id: string, failed: FailedCheck): void => void byId.set(id, [...byId.get(id) ?? [], failed]);
  for (const each of failing.map(withoutDataRaces).filter(({ verdict }) => verdict !== 'passed')) {
    const failed = each.cases.filter(({ failure }) => failure !== undefined);
    if (each.check.kind === undefined || failed.length === 0) {
      const first = failed.find(isException) ?? failed[0];
      add(each.check.id, { each, from: first?.id ?? '', failure: first?.failure });
    } else {
      for (const { id, failure } of failed) add(id, { each, from: id, failure });
    }
  }
  const cases = [...byId].flatMap(([id, failed]) => [
    ...exceptionCase(id, failed.filter(isException), run),
    ...independentParts(failed.filter((one) => !isException(one))).flatMap((part) => answerCase(id, part, run)),
  ]);
  return [...withMissingGuards(cases, run.end.start_refusals ?? []), ...failing.flatMap(dataRaceCases)];
}

/** A data race has nothing to do with the other failures of its case. */
const dataRaceCases = (each: TalliedCheck): FailedCase[] => each.cases.flatMap(({ id, failure }) => {
  if (failure?.data_race === undefined) return [];
  const { expected, got, data_race: { name, stack, stderr } } = failure;
  const symptom: Symptom = { clause: NO_CLAUSE, source: 'step', expected, got, signature: `data race ${name}` };
  const exception = { message: got, stack, stderr, isExit: false };
  return { id, symptoms: [symptom], diagnosis: undefined, checks: [each], findings: [], exception, dataRace: name };
});

/** The checks of `--strace` share a case, but a missing fsync of the log explains none of the sidecar. */
const independentParts = (failed: FailedCheck[]): FailedCheck[][] =>
  failed.every(({ each }) => SYNCED_ROLES.has(each.check.id)) ? failed.map((one) => [one]) : [failed];

function exceptionCase(id: string, failed: readonly FailedCheck[], run: Run): FailedCase[] {
  const [first] = failed;
  if (first?.failure === undefined) return [];
  const { kind, got, step } = first.failure;
  const isExit = isDeath(kind);
  const exception = (isExit ? run.exits : run.faults)?.get(first.from) ?? { message: got, stack: [], stderr: [] };
  const symptom: Symptom = {
    clause: NO_CLAUSE, source: 'step',
    expected: isExit ? 'an adapter that keeps running' : 'an answer', got: exception.message,
    signature: `${exception.stack[0] ?? ''} ${shapeOf(exception.message)}`, ...(step !== undefined && { step }),
  };
  const diagnosis = run.diagnoses.get(id);
  return [{
    id, symptoms: [symptom], checks: failed.map(({ each }) => each), findings: [], exception: { ...exception, isExit },
    diagnosis: diagnosis?.symptoms[0]?.step?.number === step?.number ? diagnosis : undefined,
  }];
}

function answerCase(id: string, failed: readonly FailedCheck[], run: Run): FailedCase[] {
  if (failed.length === 0) return [];
  const checks = failed.map(({ each }) => each);
  const symptoms = failed.flatMap(({ each, failure }) =>
    failure === undefined || failure.kind === 'not-run' ? [] : [symptomOf(each.check, failure)]);
  const first = Math.min(...symptoms.map(stepOf));
  const diagnosis = symptoms.length === 0 ? undefined : diagnosisOf(id, checks, run);
  const earliest = diagnosis?.symptoms ?? symptoms.filter((one) => stepOf(one) === first);
  const isOfFinding = failed.some(({ failure }) => failure?.holes !== undefined);
  return [{ id, checks, diagnosis, symptoms: earliest, findings: isOfFinding ? findingsAt(id, earliest, run) : [] }];
}

/** The profile need not require the check of the finding: an invariant can report the same refused start. */
function findingsAt(id: string, symptoms: readonly Symptom[], { checks }: Run): string[] {
  return failuresInCase({ id, checks: checks.filter(({ check }) => check.scenario === id) })
    .filter((failure) => !isUnreached(failure) && failure.other_reasons !== true)
    .filter(({ check, step }) => symptoms.some((one) => one.check === check.id || stepOf(one) === step?.number))
    .flatMap(({ holes = [] }) => holes);
}

/** A play has one diagnosis. If it has new and known failures, that is not about both. */
function diagnosisOf(id: string, own: readonly TalliedCheck[], run: Run): FailedCase['diagnosis'] {
  const diagnosis = run.diagnoses.get(id);
  const isOfOther = ({ check: blamed }: Symptom): boolean => !own.some(({ check }) => check.id === blamed)
    && run.checks.some(({ check }) => check.id === blamed && check.run === 'sent');
  return diagnosis?.symptoms.every(isOfOther) === true ? undefined : diagnosis;
}

/**
 * A check of the guards' order also fails if the earlier guard is missing. So that guard is blamed if it has never
 * refused a start, or if it also fails to refuse in a check of its own clause.
 *
 * @param refusals the reasons with which the store has refused any start
 */
function withMissingGuards(cases: readonly FailedCase[], refusals: readonly string[]): FailedCase[] {
  const symptoms = cases.flatMap((one) => one.symptoms);
  const blameGuard = (symptom: Symptom): Symptom => {
    const { guard = '' } = symptom;
    if (symptom.clause !== '6E-3/start-up-order' || !isReason(guard)) return symptom;
    const { clause } = reasons[guard];
    const failsAlone = symptoms.some((one) => one.source === 'check' && one.clause === clause && one.guard === guard);
    return failsAlone || !refusals.includes(guard) ? { ...symptom, clause } : symptom;
  };
  return cases.map((one) => ({ ...one, symptoms: one.symptoms.map(blameGuard) }));
}

const stepOf = ({ step }: Symptom): number => step?.number ?? Infinity;

/** The failures of these checks in one play. */
export const failuresInCase = ({ id, checks }: Pick<FailedCase, 'id' | 'checks'>) =>
  checks.flatMap(({ check, cases }) =>
    cases.flatMap((one) => one.id === id && one.failure !== undefined ? { check, ...one.failure } : []));
