/** `cutcheck/repair/log-identity-places` as released: its functions took the record of operations first. */
import * as now from '../../../src/repair/log-identity-places.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/repair/log-identity-places.js';
export type { IdentitySteps } from '../parts.js';
export const adoptIdentity = afterParts(now.adoptIdentity);
