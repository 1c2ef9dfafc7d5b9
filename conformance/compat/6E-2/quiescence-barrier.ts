/** `cutcheck/6E-2/quiescence-barrier` as released. */

export * from '../../../src/6E-2/quiescence-barrier.js';
export { keyOfTheCall, setsSwitch } from '../../adapters/reference/designs/as-proposed.js';
export { holdStops as holdStopsUsers, cutoverKey as keyAtAppend, switchAtStep5 as confirmsSwitch } from '../../../src/6E-2/quiescence-barrier.js';
