/** `cutcheck/6E-1/admin-requests` as released: its functions took the record of operations first. */
import * as now from '../../../src/6E-1/admin-requests.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/6E-1/admin-requests.js';
export { namedByRequest } from '../../adapters/reference/designs/as-proposed.js';
export const checkBootstrap = afterParts(now.checkBootstrap);
