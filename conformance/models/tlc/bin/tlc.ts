#!/usr/bin/env node
/** The command `tlc`: the model checker, as it comes. */
import { reportingStall } from '../../../shared/event-loop.js';
import { handThrough } from '../hand-through.js';

process.exitCode = await reportingStall('tlc', handThrough('tlc', 'tlc2.TLC', process.argv.slice(2)));
