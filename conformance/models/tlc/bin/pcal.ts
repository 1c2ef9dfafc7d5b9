#!/usr/bin/env node
/** The command `pcal`: the translator of PlusCal, as it comes. */
import { handThrough } from '../hand-through.js';

process.exitCode = await handThrough('pcal', 'pcal.trans', process.argv.slice(2));
