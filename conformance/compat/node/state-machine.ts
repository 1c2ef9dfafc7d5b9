/** `cutcheck/node/state-machine` as released. */

export * from '../../../src/node/state-machine.js';
export type { MachineSteps } from '../parts.js';
