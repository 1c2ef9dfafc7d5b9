/** Serves a store of the tests as a process: `node serve-safety.js MODULE FUNCTION [ARGUMENT AS JSON]...`. */
import { serveAdapter } from '../../conformance/adapters/safety/kit.js';

const [module, name, ...values] = process.argv.slice(2);
const stores = await import(`./${module}.js`);
await serveAdapter(await stores[name!](...values.map((value) => JSON.parse(value))));
