/** `cutcheck/base/apply-bootstrap` as released. */
import * as now from '../../../src/base/apply-bootstrap.js';
import { withGivenKek } from '../given-kek.js';

export * from '../../../src/base/apply-bootstrap.js';
export { epochZero } from '../../adapters/reference/designs/as-proposed.js';
export const applyBootstrap = withGivenKek(now.applyBootstrap);
