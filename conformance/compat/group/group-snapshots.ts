/** `cutcheck/group/group-snapshots` as released. */
import type { SnapshotWays as Ways } from '../../../src/group/group-snapshots.js';
import type { CoreLog } from './core-log.js';

export * from '../../../src/group/group-snapshots.js';

export interface SnapshotWays extends Ways {
  readonly log: () => CoreLog;
}
