/** The steps of the positive control. They are apart from its search, which `list` and `explain` need not load. */
import { stepsOf } from '../suite/notation.js';
import type { Script } from './play.js';

export const START = stepsOf('n1 elect, n1 write!');
/** Makes the store write all that it ever writes: snapshots, checkpoints of timers, and what a start rewrites. */
export const FLUSH = stepsOf(`n1 compact, ${'n1 tick, n2 tick, n3 tick, n1 sync, '.repeat(3)}n2 compact, n2 restart`
  + ', n3 restart, n1 sync');
export const WRITES = [...START, ...stepsOf('n1 write!, n1 write! long, n1 write!'), ...FLUSH];

/** The steps of the positive control as a case, so that a violation in them is reported. */
export const CONTROL_CASE: Script =
  { title: 'Timers, snapshots and restarts come before the cutover', since: '0.5.0', steps: [], draw: () => WRITES };

export const BEFORE_THE_CONSTANT = [...START, ...stepsOf('n1 cutover!'), ...FLUSH];

/** The same for the run that weighs a long constant value. */
export const LONG_CONTROL_CASE: Script = {
  title: 'Timers, snapshots and restarts come before and after a long encrypted value', since: '0.7.0', steps: [],
  draw: () => [...BEFORE_THE_CONSTANT, ...stepsOf('n1 write! constant'), ...FLUSH],
};
