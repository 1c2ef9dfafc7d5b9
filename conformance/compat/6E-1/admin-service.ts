/** `cutcheck/6E-1/admin-service` as released. */
export * from '../../../src/6E-1/admin-service.js';
export * from '../../../src/6E-1/admin-calls.js';
export { followerCall as forwardsCall } from '../../../src/6E-1/admin-calls.js';
