#!/usr/bin/env node
/** The command `pcal`: the translator of PlusCal, as it comes. */
import { reportingStall } from '../../../shared/event-loop.js';
import { handThrough } from '../hand-through.js';

process.exitCode = await reportingStall('pcal', handThrough('pcal', 'pcal.trans', process.argv.slice(2)));
