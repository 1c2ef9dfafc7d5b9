#!/usr/bin/env node
/** The command `sany`: the parser of TLA+, as it comes. */
import { reportingStall } from '../../../shared/event-loop.js';
import { handThrough } from '../hand-through.js';

process.exitCode = await reportingStall('sany', handThrough('sany', 'tla2sany.SANY', process.argv.slice(2)));
