/** `cutcheck/node/replica-state` as released: its functions took the record of operations first. */
import * as now from '../../../src/node/replica-state.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/node/replica-state.js';
export const replicaState = afterParts(now.replicaState);
