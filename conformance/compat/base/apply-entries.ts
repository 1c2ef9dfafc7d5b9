/** `cutcheck/base/apply-entries` as released. */
import * as now from '../../../src/6E-1/apply-entries.js';
import { withGivenKek } from '../given-kek.js';

export type { Appliers } from '../parts.js';
export const entryHandlers = withGivenKek(now.entryHandlers);
