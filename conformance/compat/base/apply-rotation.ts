/** `cutcheck/base/apply-rotation` as released. */
import * as now from '../../../src/base/apply-rotation.js';
import { withGivenKek } from '../given-kek.js';

export * from '../../../src/base/apply-rotation.js';
export type { RotationParts } from '../parts.js';
export const applyRotation = withGivenKek(now.applyRotation);
