/** `cutcheck/base/fsm-dispatch` as released: its functions took the record of operations first. */
import type { RaftIndex } from '../../../src/base/ids.js';
import * as now from '../../../src/base/fsm-dispatch.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/fsm-dispatch.js';
export type { PayloadDecoders } from '../parts.js';
export const isVolatilePayload = afterParts(now.isVolatilePayload);
export const dispatchPayload = <Answer>(_parts: unknown, handlers: now.PayloadHandlers<Answer>, payload: Uint8Array, index: RaftIndex): now.Dispatched<Answer> =>
  now.dispatchPayload(handlers, payload, index);
