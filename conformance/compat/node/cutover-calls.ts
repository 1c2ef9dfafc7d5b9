/** `cutcheck/node/cutover-calls` as released. */
import type { CallParts as Parts } from '../../../src/node/cutover-calls.js';
import type { AppendPoint } from './append-point.js';

export * from '../../../src/node/cutover-calls.js';

export interface CallParts extends Parts {
  readonly point: AppendPoint;
}
