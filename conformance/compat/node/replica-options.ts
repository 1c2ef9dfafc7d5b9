/** `cutcheck/node/replica-options` as released. */
export type { ReplicaOptions, ReplicaPorts } from '../../../src/node/replica.js';
