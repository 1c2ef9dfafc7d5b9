/**
 * What mutants are tried on where not all checks run. Some claim it by hand. For the others the record says what catches them, and so much of it is
 * chosen that every mutant is tried on one check of its clause, and every check on one mutant.
 */
import type { Kill } from './kills.js';
import { claim, type ListedMutant } from './listed-mutants.js';

const scenarioOf = (check: string): string => check.slice(0, check.lastIndexOf('/'));
/** The first answer that came without a crash. */
const answerOf = ({ answers }: Kill): string | undefined => Object.entries(answers).find(([, cases]) => cases.some((id) => !id.includes('@')))?.[0];

/** @param clauseOf that of a check, by its id */
export function withTried(mutants: readonly ListedMutant[], kills: readonly Kill[], clauseOf: ReadonlyMap<string, string>): readonly ListedMutant[] {
  const claimed = new Map(mutants.map(({ id, claims }) => [id, [...claims]]));
  const checks = new Set(mutants.flatMap(({ claims }) => claims.map(({ check }) => check)));
  const played = new Set<string>();
  const open = kills.filter((kill) => claimed.get(kill.mutant)?.length === 0 && clauseOf.has(kill.check) && answerOf(kill) !== undefined);
  const takeOne = (of: readonly Kill[], best: (kill: Kill) => boolean): void => {
    const kill = of.find(best) ?? of[0];
    if (kill === undefined) return;
    const [result, reasons = ''] = (answerOf(kill) ?? '').split(' ');
    claimed.get(kill.mutant)?.push(claim.parse({ check: kill.check, answers: { result, ...reasons !== '' && { reason: reasons.split('+')[0] } } }));
    checks.add(kill.check);
    played.add(`${kill.mutant} ${scenarioOf(kill.check)}`);
  };
  const grouped = (key: (kill: Kill) => string): Map<string, Kill[]> => {
    const groups = new Map<string, Kill[]>();
    for (const kill of open) groups.set(key(kill), [...groups.get(key(kill)) ?? [], kill]);
    return groups;
  };
  const clauses = new Map(mutants.map(({ id, clause }) => [id, clause]));
  for (const of of grouped(({ mutant }) => mutant).values()) takeOne(of, ({ mutant, check }) => clauseOf.get(check) === clauses.get(mutant));
  for (const [check, of] of grouped((kill) => kill.check)) if (!checks.has(check)) takeOne(of, ({ mutant }) => played.has(`${mutant} ${scenarioOf(check)}`));
  return mutants.map((mutant) => ({ ...mutant, claims: claimed.get(mutant.id) ?? [] }));
}
