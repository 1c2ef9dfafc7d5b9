/** `cutcheck/node/dropped-admin-rules` as released. */
import * as now from '../../adapters/reference/designs/dropped-admin-rules.js';
import { droppedAsReleased } from './dropped-leader-rules.js';

export const droppedAdminRules = droppedAsReleased(now.droppedAdminRules);
