/** A part of the sweep of injected faults. `sweep-whole` injects every fault, in more cases. */
import { declareSweep } from '../support/sweep.js';

declareSweep(2);
