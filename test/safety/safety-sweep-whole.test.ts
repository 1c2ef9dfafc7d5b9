/** The same laws as in `safety-sweep`, with every fault at more places. */
import { sweepSafety } from '../support/safety-sweep.js';

sweepSafety('whole');
