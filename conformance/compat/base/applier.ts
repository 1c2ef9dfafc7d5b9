/** `cutcheck/base/applier` as released: its functions took the record of operations first. */
import * as now from '../../../src/base/applier.js';
import type { GivenKek } from '../../../src/base/kek.js';
import type { ClauseId } from '../../../spec/clauses.js';
import { afterParts } from '../after-parts.js';
import type { ApplierParts } from '../given-kek.js';

export * from '../../../src/base/applier.js';
export type { ApplierSteps } from '../parts.js';
export const recordSidecar = afterParts(now.recordSidecar);
export type { ApplierParts };
/** It returns the KEK that it got, and does not use it. */
export const neededParts = now.neededParts as (parts: ApplierParts, clause: ClauseId) =>
  Omit<ReturnType<typeof now.neededParts>, 'kek'> & { readonly kek: GivenKek };
