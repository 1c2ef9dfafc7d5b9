/** `cutcheck/node/dropped-rules` as released. */
import * as now from '../../adapters/reference/designs/dropped-rules.js';
import { droppedAsReleased } from './dropped-leader-rules.js';

export const droppedRules = droppedAsReleased(now.droppedRules);
