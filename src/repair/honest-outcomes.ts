/**
 * Honest outcomes: a call answers "definitely not appended", "applied at N" or "unknown", and never confuses them.
 *
 * Implements repair/honest-outcomes (spec/repair/gate.md).
 */
import type { GrpcCode } from '../6E-1/admin-answers.js';
import type { CallEnd } from '../6E-2/cutover-call.js';

/**
 * The answer of a call that ends before its cutover entry is applied. Before the append it is "not appended", after the append always "unknown".
 *
 * @clause repair/honest-outcomes repair/no-means-never
 */
export const fateOfCall = (_end: CallEnd, appended: boolean): 'not-appended' | 'unknown' => appended ? 'unknown' : 'not-appended';

/**
 * The gRPC code of the answer "unknown". It needs its own code, because the other codes say that nothing was appended.
 *
 * @clause repair/honest-outcomes
 */
export const codeOfUnknown = (): Exclude<GrpcCode, 'OK'> => 'UNKNOWN';
