/** The command of an adapter process for a store of the tests. */
import { fileURLToPath } from 'node:url';

/** @param module in test/support, without its ending @param name its function that makes the adapter */
export const served = (module: string, name: string, ...values: unknown[]) => [
  process.execPath, fileURLToPath(new URL('serve-safety.js', import.meta.url)), module, name,
  ...values.map((value) => JSON.stringify(value)),
];
