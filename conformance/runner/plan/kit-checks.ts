/** Finds the checks that a kit answers in place of the store, from what the adapter declares about its kit. */
import { isReason } from '../../../spec/reasons.js';
import type { HelloReply } from '../../protocol/messages.js';
import { outcomesOf } from '../../suite/scenarios/follow.js';
import type { ScenarioCheck } from '../../suite/scenarios/library.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import { checksOf } from '../../suite/scenarios/lint.js';
import type { ScenarioCheckSpec, WrittenStep } from '../../suite/scenarios/schema.js';

type Kit = HelloReply['kit'];

/** Of these clauses a kit implements only the refusals. The store still writes its log, reads it, and halts. */
const SHARED_CLAUSES: readonly string[] = ['base/log-append', 'base/halted-replica'];

export const isKitClause = (kit: Kit, clause: string): boolean => kit?.clauses?.includes(clause) === true;

/** A kit that implements both clauses does not pass a `commit` on to the store. */
export const keepsCommitIndex = (kit: Kit): boolean => SHARED_CLAUSES.every((clause) => isKitClause(kit, clause));

/** A check that also expects a reason of the store still tests the store. */
export function isKitCheck(
  kit: Kit, check: ScenarioCheckSpec, step: WrittenStep | undefined, steps: readonly WrittenStep[] = [],
): boolean {
  if (kit === undefined) return false;
  if (isKitClause(kit, check.clause)) {
    if (step === undefined || !SHARED_CLAUSES.includes(check.clause)) return true;
    if (isKeptFromStore(kit, steps.slice(0, steps.indexOf(step) + 1))) return true;
  }
  if (step !== undefined && 'op' in step && kit.operations?.includes(step.op) === true) return true;
  if (step !== undefined && handlesTerms(kit) && dependsOnStaleProposal(step, steps)) return true;
  if (isKitClause(kit, 'base/halted-replica') && steps.some((one) => probesHalt(one, check))) return true;
  return expectsKitReasons(kit, check);
}

/** After a failed install, a part of the check asks for a snapshot, which only a halted replica refuses. */
const probesHalt = (step: WrittenStep, { check }: ScenarioCheckSpec): boolean =>
  'op' in step && step.op === 'snapshot.take' && step.unless !== undefined
  && checksOf(step).some((part) => part.check === check && part.never !== undefined);

/** The checks of the steps whose answers have `by_kit`. */
export function checksAnsweredByKit(
  checks: readonly ScenarioCheck[], moments: readonly { readonly step: number; readonly outcome: Outcome }[],
): string[] {
  const isByKit = (fields: unknown): boolean => (fields as { readonly by_kit?: boolean }).by_kit === true;
  const steps = moments.filter(({ outcome }) => Object.values(outcome).some(isByKit)).map(({ step }) => step);
  return checks.filter(({ step }) => steps.includes(step)).map(({ id }) => id);
}

function expectsKitReasons(kit: Kit, check: ScenarioCheckSpec): boolean {
  const expected = reasonsIn([check.expect, check.any_of]);
  return expected.length > 0 && expected.every((reason) => kit?.reasons?.includes(reason) === true);
}

/** Does the kit answer the last of these steps alone? A `state` shows the effect of the step before it. */
function isKeptFromStore(kit: Kit, steps: readonly WrittenStep[]): boolean {
  const step = steps.at(-1);
  const earlier = steps.slice(0, -1);
  if (step === undefined || !('op' in step)) return false;
  if (step.op === 'state') return isKeptFromStore(kit, earlier);
  if (step.op === 'commit' || checksOf(step).some((check) => expectsKitReasons(kit, check))) return true;
  if (step.op === 'append' && checksOf(step).some(({ clause }) => clause === 'base/halted-replica')) return true;
  const sent = earlier.filter((one) => !outcomesOf(one).has('refused'))
    .flatMap((one) => 'entries' in one ? one.entries : []);
  return step.op === 'append' && step.entries.every((entry) => sent.includes(entry));
}

/** A kit that handles terms stands in for the Raft core, and drops the waiting proposals when a term ends. */
const handlesTerms = (kit: Kit): boolean => kit?.reasons?.includes('term-old') === true;

/** Is the step the `admit` of a stale proposal, or does it judge the effects of one that had no check of its own? */
function dependsOnStaleProposal(step: WrittenStep, steps: readonly WrittenStep[]): boolean {
  const admits = staleAdmits(steps.slice(0, steps.indexOf(step) + 1));
  return admits.some((admit) => admit === step || !('checks' in admit) || (admit.checks ?? []).length === 0);
}

/** The steps that admit a proposal whose node has changed its role since it accepted it. */
function staleAdmits(steps: readonly WrittenStep[]): WrittenStep[] {
  const acceptedAt = new Map<unknown, number>();
  const roleChangedAt = new Map<unknown, number>();
  const stale: WrittenStep[] = [];
  for (const [at, step] of steps.entries()) {
    if (!('op' in step)) continue;
    if (step.op === 'propose') acceptedAt.set(step.ticket, at);
    if (step.op === 'role') for (const node of [step.on].flat()) roleChangedAt.set(node, at);
    if (step.op !== 'admit') continue;
    if ((roleChangedAt.get(step.on) ?? 0) > (acceptedAt.get(step.ticket) ?? at)) stale.push(step);
  }
  return stale;
}

function reasonsIn(pattern: unknown): string[] {
  if (typeof pattern === 'string') return isReason(pattern) ? [pattern] : [];
  return typeof pattern === 'object' && pattern !== null ? Object.values(pattern).flatMap(reasonsIn) : [];
}
