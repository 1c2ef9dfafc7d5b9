/** `cutcheck/repair/gate` as released. */
export * from '../../../src/repair/gate.js';
export { mayBegin, mayBegin as mayBeginAlone } from '../../../src/6E-1/enable-raft-envelope.js';
export {
  pendingStops, pendingStops as pendingStopsAll,
  holdReleased, holdReleased as everyEventReleases,
  mayRelease, mayRelease as releasesOwn,
} from '../constant-rules.js';
