/** `cutcheck/repair/gate` as released. */
export * from '../../../src/repair/gate.js';
export {
  mayBegin as mayBeginAlone, pendingStops as pendingStopsAll, holdReleased as everyEventReleases, mayRelease as releasesOwn,
} from '../../../src/repair/gate.js';
