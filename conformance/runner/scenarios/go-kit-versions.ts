/** What only a newer Go kit exposes. Such a failure is marked as new against an older list of known failures. Pure. */
import type { StateMessage } from '../../protocol/operations.js';
import type { Played } from '../cluster/played.js';

export const FILE_POINTS_SINCE = '0.15.0';
const KEPT_CALLERS_SINCE = '0.15.0';

/** How `overlay.go` begins the name of such a yield point. */
const FILE_POINT = 'the file operation ';

export const isFilePoint = (point: string): boolean => point.startsWith(FILE_POINT);

/** A failure at this step is new if the adapter broke at a file operation, or a caller has outlived its term. */
export function goKitSince({ kit, moments, stopped }: Played, step: number): string | undefined {
  if (kit !== 'Go kit') return undefined;
  if (stopped?.step === step && stopped.schedule?.includes(FILE_POINT) === true) return FILE_POINTS_SINCE;
  const endsOfTerms = moments.filter(({ op, outcome }) => 'ok' in outcome && ['role', 'snapshot.install'].includes(op));
  const hasKeptCaller = endsOfTerms.some((end) => end.step <= step && end.states.some(hasCaller));
  return hasKeptCaller ? KEPT_CALLERS_SINCE : undefined;
}

const hasCaller = ({ tickets = [] }: StateMessage): boolean => tickets.some(({ state }) => state === 'admitted');
