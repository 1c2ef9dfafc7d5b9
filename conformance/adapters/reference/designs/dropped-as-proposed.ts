/**
 * How most rules are dropped: what they decide is decided as the proposal has it. Nothing here implements a clause.
 */
import type { RuleRow } from '../../../../spec/rules.js';
import type { Design } from '../../../../src/node/design.js';
import { proposalRules } from './proposal.js';

/** What stands in the place of a rule, given the operations and decisions of its base. */
export type Dropped = (base: Design) => Partial<Design>;

/** Each of these rows, dropped so. A row that governs an operation, or that the proposal has too, needs a function of its own instead. */
export function asProposed<Id extends string>(rows: Readonly<Record<Id, RuleRow>>): Readonly<Record<Id, Dropped>> {
  const decisions = new Map(Object.entries(proposalRules));
  const dropped = Object.entries<RuleRow>(rows).map(([id, { seam, beside = [] }]) => {
    const proposed = Object.fromEntries([seam, ...beside].filter((name) => decisions.has(name)).map((name) => [name, decisions.get(name) as unknown]));
    return [id, (): Partial<Design> => proposed];
  });
  return Object.fromEntries(dropped) as Readonly<Record<Id, Dropped>>;
}
