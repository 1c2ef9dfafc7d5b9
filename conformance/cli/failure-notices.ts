/** Names the first failures of a Stage 6E run as they happen. The causes in the report stay the authority. */
import { printable } from '../../spec/common/text.js';
import { ADAPTER_CHECKS, type EventOf, type PlannedCheck, type RunEvent } from '../driver/events.js';
import { listedIn } from '../runner/report/baseline.js';
import type { KnownList } from '../runner/report/guarded.js';

const MOST_NOTICES = 3;

/** Gives the listener for the events of one run. */
export function noticeFailures(say: (sentence: string) => void): (event: RunEvent) => void {
  const named = new Set<string>();
  let list: KnownList;
  let reasons: Readonly<Record<string, string>> = {};
  let planned: readonly PlannedCheck[] = [];

  const isKnown = (check: PlannedCheck, { case: id, verdict, failure }: EventOf<'verdict'>): boolean => {
    // A line of the list sums up all vectors of its check, so one vector cannot be compared with it.
    if (check.kind === undefined) return list?.known.some((one) => one.check === check.id) === true;
    return listedIn(list, reasons, planned)({ check, verdict, cases: [{ id, verdict, failure }], exercised: true });
  };

  return (event) => {
    if (event.type === 'run') list = event.baseline;
    if (event.type === 'hello') reasons = event.declared.reasons;
    if (event.type === 'plan') planned = [...event.checks, ...ADAPTER_CHECKS];
    if (event.type !== 'verdict' || event.verdict === 'passed') return;
    if (named.size === MOST_NOTICES || named.has(event.check)) return;
    const check = planned.find(({ id }) => id === event.check);
    if (check?.required !== true || check.run !== 'sent' || isKnown(check, event)) return;
    named.add(check.id);
    const place = check.kind === 'invariant' ? ` in ${printable(event.case, 200)}` : '';
    const rest = named.size === MOST_NOTICES ? ' (the report will have any others)' : '';
    say(`failed: ${printable(check.id, 200)}${place}${rest}`);
  };
}
