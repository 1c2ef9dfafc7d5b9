#!/usr/bin/env node
/** Starts the reference as an adapter (command.ts). V8 is tuned first, since loading the modules gains most from it. */
import { optimizeOnlyHotCode } from '../../shared/warm-up.js';

optimizeOnlyHotCode();
const { serveCommand } = await import('./command.js');
await serveCommand(process.argv.slice(2));
