/** What a scenario makes of a call that waits in the store: at a gate, for a lock, or in a queue. */
import { QUEUED } from '../../protocol/leader-operations.js';
import type { HelloReply } from '../../protocol/messages.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import type { ScenarioCheckSpec } from '../../suite/scenarios/schema.js';
import { reasonsOf } from '../cluster/nodes.js';

/** By kit, how to give a slow call more time. */
const ADVICE: ReadonlyMap<string | undefined, string> = new Map([
  ['TypeScript kit', 'raise "graceMs" or "quietMs"'],
  ['Go kit', 'raise "Polls"'],
]);

export function isQueued(outcome: Outcome): boolean {
  const ok = outcome['ok'] as { readonly waits?: string } | undefined;
  return ok?.waits === QUEUED || reasonsOf(outcome).includes(QUEUED);
}

/** May the store turn the caller of this step away, whatever the profile? */
export function allowsRefusal({ step, kinds }: Followed): boolean {
  const checks = 'checks' in step ? step.checks ?? [] : [];
  return kinds.has('refused') && checks.every(acceptsRefusal);
}

const acceptsRefusal = ({ expect, any_of: anyOf = [] }: ScenarioCheckSpec): boolean =>
  [expect ?? {}, ...anyOf].some((one) => 'refused' in one);

/** Until its no-op is applied, a leader may give `leader-not-ready` in place of any other reason. */
export const withAnyReason = (check: ScenarioCheckSpec): ScenarioCheckSpec =>
  acceptsRefusal(check) ? { ...check, expect: { refused: 'any' }, any_of: undefined } : check;

/** Checks accept a wait wherever they accept the refusal that it stands for. Messages print `wait` instead. */
export function waitOutcome(waits: string, { kit }: HelloReply, isWrite: boolean): Outcome {
  const advice = ADVICE.get(kit?.name);
  const hint = advice === undefined ? '' : ` (if it is only slow, ${advice})`;
  // The kit cannot tell an admin's queue from a lock that admin calls share.
  const reason = waits === QUEUED && !isWrite ? 'cutover-in-progress' : waits;
  return { refused: { reasons: [reason], wait: `a call that still waits${hint}` } };
}
