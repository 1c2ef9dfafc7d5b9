/** `cutcheck/node/dropped-leader-rules` as released. */
import * as now from '../../adapters/reference/designs/dropped-leader-rules.js';
import type { Operations } from './compose.js';
import { asReleased } from './rules.js';
import type { Dropped as DroppedNow } from '../../adapters/reference/designs/dropped-as-proposed.js';

export type Dropped = (base: Operations) => Partial<Operations>;
export const droppedAsReleased = <Id extends string>(rules: Readonly<Record<Id, DroppedNow>>): Readonly<Record<Id, Dropped>> =>
  Object.fromEntries(Object.entries<DroppedNow>(rules).map(([id, drop]) => [id, (base: Operations) => asReleased(drop(base))])) as unknown as Readonly<Record<Id, Dropped>>;
export const droppedLeaderRules = droppedAsReleased(now.droppedLeaderRules);
