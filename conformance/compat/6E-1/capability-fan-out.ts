/** `cutcheck/6E-1/capability-fan-out` as released. */

export * from '../../../src/6E-1/capability-fan-out.js';
export * from '../../../src/6E-1/capability-report.js';
export type { Asking, MemberJudges } from '../parts.js';
export { saysYes } from '../../adapters/reference/designs/as-proposed.js';
