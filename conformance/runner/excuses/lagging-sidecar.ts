/** In the published design, an install brings the sidecar neither keys nor the cutover (finding H13). Pure. */
import type { Profile } from '../../protocol/messages.js';
import type { StateMessage } from '../../protocol/operations.js';
import { eventsOf, type PreemptPair } from '../../protocol/preempt-operations.js';
import { cutoverIn, type Standing } from '../../suite/scenarios/standing.js';
import { keyHistory } from '../invariants/key-history.js';

/** Does the sidecar lack a key or the cutover of the log, after a race in which the published design's may too? */
export function hasLaggingSidecar(
  { keys, sidecar }: StateMessage, log: readonly Standing[], pair: PreemptPair, profile: Profile,
): boolean {
  if (profile !== 'proposal' || !eventsOf(pair).includes('install')) return false;
  const lacksKey = [...keyHistory(log).brought.keys()].some((id) => keys?.every((key) => key.id !== id));
  return lacksKey || (sidecar?.cutover === '0' && cutoverIn(log) !== null);
}
