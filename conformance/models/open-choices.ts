/**
 * The design document does not say what follows a timeout, a second call, a lost term, a stale key, a halt or a refused
 * start. The model of `proposal` has one reading of each. A store with another reading still conforms to that profile.
 */
import type { Observed } from './observed.js';
import type { Seen, Verified } from './trace.js';

export const LEFT_OPEN = 'the store differs from the model where the design document leaves the behaviour open; '
  + '--design proposal shows how';

/** The event that the model does not allow comes at or after such a point of the trace. */
export function differsInOpenChoice({ events }: Seen, { refused }: Verified): boolean {
  const upToIt = events.slice(0, refused?.number ?? 0).map(({ event }) => event);
  // Whether to halt is never open, so only an earlier halt counts.
  const hasHalted = upToIt.slice(0, -1).some(({ outcome }) => outcome === 'halt');
  return hasHalted || upToIt.some((event, at) => opensChoice(event, upToIt.slice(0, at)));
}

function opensChoice(event: Observed['event'], earlier: readonly Observed['event'][]): boolean {
  const hasDone = (...deeds: string[]): boolean =>
    earlier.some(({ on, does }) => on === event.on && deeds.includes(does));
  switch (event.does) {
    case 'expires': return true;
    case 'begins': case 'refuses call': return hasDone('begins');
    case 'leads': case 'follows': case 'installs': return hasDone('begins', 'takes');
    case 'steps': return event['form'] === 'stale';
    case 'starts': return event['up'] === false;
    default: return false;
  }
}
