#!/usr/bin/env node
/** The command `tlc`: the model checker, as it comes. */
import { handThrough } from '../hand-through.js';

process.exitCode = await handThrough('tlc', 'tlc2.TLC', process.argv.slice(2));
