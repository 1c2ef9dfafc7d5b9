#!/usr/bin/env node
/** The command `sany`: the parser of TLA+, as it comes. */
import { handThrough } from '../hand-through.js';

process.exitCode = await handThrough('sany', 'tla2sany.SANY', process.argv.slice(2));
