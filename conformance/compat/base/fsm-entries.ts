/** `cutcheck/base/fsm-entries` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/fsm-entries.js';
import { afterParts } from '../after-parts.js';

export * from '../../../src/base/fsm-entries.js';
export type { RowCodec } from '../parts.js';
export const decodeRegistration = afterParts(now.decodeRegistration);
export const encodeBootstrap = afterParts(now.encodeBootstrap);
export const decodeBootstrap = afterParts(now.decodeBootstrap);
export const decodeRotation = afterParts(now.decodeRotation);
export const encodeRegistration = afterParts(now.encodeRegistration);
export const registrationPayload = afterParts(now.registrationPayload);
export const encodeRotation = afterParts(now.encodeRotation);
