/** Finds the checks that a kit answers in place of the store, from what the adapter declares about its kit. */
import { isReason } from '../../spec/reasons.js';
import type { HelloReply } from '../protocol/messages.js';
import type { ScenarioCheckSpec, WrittenStep } from '../suite/scenarios/schema.js';

type Kit = HelloReply['kit'];

export const isKitClause = (kit: Kit, clause: string): boolean => kit?.clauses?.includes(clause) === true;

/** A check that also expects a reason of the store still tests the store. */
export function isKitCheck(kit: Kit, check: ScenarioCheckSpec, step: WrittenStep | undefined): boolean {
  if (kit === undefined) return false;
  if (isKitClause(kit, check.clause)) return true;
  if (step !== undefined && 'op' in step && kit.operations?.includes(step.op) === true) return true;
  const expected = reasonsIn([check.expect, check.any_of]);
  return expected.length > 0 && expected.every((reason) => kit.reasons?.includes(reason) === true);
}

function reasonsIn(pattern: unknown): string[] {
  if (typeof pattern === 'string') return isReason(pattern) ? [pattern] : [];
  return typeof pattern === 'object' && pattern !== null ? Object.values(pattern).flatMap(reasonsIn) : [];
}
