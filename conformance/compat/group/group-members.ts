/** `cutcheck/group/group-members` as released. */
import type { MemberWays as Ways } from '../../../src/group/group-members.js';
import type { CoreLog } from './core-log.js';

export * from '../../../src/group/group-members.js';

export interface MemberWays extends Ways {
  readonly log: CoreLog;
}
