/**
 * Selects the checks of the short self-test, which cannot run every check against every mutant.
 *
 * Some mutants list the checks that must kill them (their claims). For the others, claims are picked from the recorded
 * kills, so that each mutant meets one check, preferably of its own clause, and each check meets one mutant.
 */
import type { Kill } from './kills.js';
import { claim, type ListedMutant } from './listed-mutants.js';

const scenarioOf = (check: string): string => check.slice(0, check.lastIndexOf('/'));
/** Returns the first recorded answer of a kill that needs no crash. */
const answerOf = ({ answers }: Kill): string | undefined => Object.entries(answers).find(([, cases]) => cases.some((id) => !id.includes('@')))?.[0];

/** Returns the mutants with these claims added. @param clauseOf the clause of each check, by the check's id */
export function withTried(mutants: readonly ListedMutant[], kills: readonly Kill[], clauseOf: ReadonlyMap<string, string>): readonly ListedMutant[] {
  const claimed = new Map(mutants.map(({ id, claims }) => [id, [...claims]]));
  const coveredChecks = new Set(mutants.flatMap(({ claims }) => claims.map(({ check }) => check)));
  const played = new Set<string>();
  const candidates = kills.filter((kill) => claimed.get(kill.mutant)?.length === 0 && clauseOf.has(kill.check) && answerOf(kill) !== undefined);
  const claimOne = (options: readonly Kill[], isPreferred: (kill: Kill) => boolean): void => {
    const kill = options.find(isPreferred) ?? options[0];
    if (kill === undefined) return;
    const [result, reasons = ''] = (answerOf(kill) ?? '').split(' ');
    claimed.get(kill.mutant)?.push(claim.parse({ check: kill.check, answers: { result, ...reasons !== '' && { reason: reasons.split('+')[0] } } }));
    coveredChecks.add(kill.check);
    played.add(`${kill.mutant} ${scenarioOf(kill.check)}`);
  };
  const candidatesBy = (key: (kill: Kill) => string): Map<string, Kill[]> => {
    const groups = new Map<string, Kill[]>();
    for (const kill of candidates) groups.set(key(kill), [...groups.get(key(kill)) ?? [], kill]);
    return groups;
  };
  const clauses = new Map(mutants.map(({ id, clause }) => [id, clause]));
  for (const options of candidatesBy(({ mutant }) => mutant).values()) claimOne(options, ({ mutant, check }) => clauseOf.get(check) === clauses.get(mutant));
  for (const [check, options] of candidatesBy((kill) => kill.check)) if (!coveredChecks.has(check)) claimOne(options, ({ mutant }) => played.has(`${mutant} ${scenarioOf(check)}`));
  return mutants.map((mutant) => ({ ...mutant, claims: claimed.get(mutant.id) ?? [] }));
}
