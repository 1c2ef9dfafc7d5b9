/** Serves a store: `node serve.js FUNCTION VARIANT`. It loads only the kit, since each test starts it several times. */
import { serveAdapter } from '../../../conformance/adapters/safety/kit.js';
import * as stores from './stores.js';

const [name, variant = ''] = process.argv.slice(2);
await serveAdapter(stores[name as keyof typeof stores](variant));
