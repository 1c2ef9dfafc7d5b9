/**
 * Builds variants of the design that lack one rule. Most rules are dropped by reverting the decisions that they govern
 * to those of the published design. Nothing here implements a clause.
 */
import type { RuleRow } from '../../../../spec/rules.js';
import type { Design } from '../../../../src/node/design.js';
import { proposalRules } from './proposal.js';

/** Given a base design, returns the overrides that remove one rule from it. */
export type Dropped = (base: Design) => Partial<Design>;

/**
 * Returns a `Dropped` for each rule, which takes the rule's decisions (`seam` and `beside`) from `proposalRules`. This
 * does not work for a rule that governs an operation, or that the published design has too: write its `Dropped` by
 * hand.
 */
export function asProposed<Id extends string>(rows: Readonly<Record<Id, RuleRow>>): Readonly<Record<Id, Dropped>> {
  const decisions = new Map(Object.entries(proposalRules));
  const dropped = Object.entries<RuleRow>(rows).map(([id, { seam, beside = [] }]) => {
    const proposed = Object.fromEntries([seam, ...beside].filter((name) => decisions.has(name)).map((name) => [name, decisions.get(name) as unknown]));
    return [id, (): Partial<Design> => proposed];
  });
  return Object.fromEntries(dropped) as Readonly<Record<Id, Dropped>>;
}
