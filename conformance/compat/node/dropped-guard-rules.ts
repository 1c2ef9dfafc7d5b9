/** `cutcheck/node/dropped-guard-rules` as released. */
import * as now from '../../adapters/reference/designs/dropped-guard-rules.js';
import { droppedAsReleased } from './dropped-leader-rules.js';

export const droppedGuardRules = droppedAsReleased(now.droppedGuardRules);
