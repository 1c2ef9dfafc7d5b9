/** `cutcheck/repair/gate` as released. */
export * from '../../../src/repair/gate.js';
export { mayBegin, mayBegin as mayBeginAlone } from '../../../src/6E-1/enable-raft-envelope.js';
export {
  pendingStops as pendingStopsAll, holdReleased as everyEventReleases, mayRelease as releasesOwn,
} from '../../../src/repair/gate.js';
