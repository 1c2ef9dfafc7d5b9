/** The sweep of injected faults, with every error at each drawn request. */
import { ERRORS } from '../support/saboteur.js';
import { declareSweep } from '../support/sweep.js';

declareSweep(ERRORS.length);
