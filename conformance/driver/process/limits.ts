/** The limits within which an adapter is driven. All times scale with `--slow`, but a factor below 1 does not make a machine start a process sooner. */
export interface Limits {
  /** An answer that takes longer is noted as slow; on probation it is a time-out. */
  readonly softMs: number;
  /** An operation that takes longer has timed out. */
  readonly hardMs: number;
  /** From the start of the process to its first reply. */
  readonly firstReplyMs: number;
  /** For a group of vectors, or a scenario. Only one that answers slowly again and again uses it up. */
  readonly groupMs: number;
  /** From the reply to `bye` until the process is ended. */
  readonly goodbyeMs: number;
  /** How long after its SIGTERM a group is killed. */
  readonly termMs: number;
}

export const limitsFor = (slow: number): Limits =>
  ({ softMs: 2_000 * slow, hardMs: 10_000 * slow, firstReplyMs: 5_000 * Math.max(1, slow), groupMs: 300_000 * slow, goodbyeMs: 2_000 * slow, termMs: 2_000 * slow });

/** Ends the message on a request that no `maxLine` could admit. */
export const BEYOND_PROTOCOL = 'which is more than the protocol allows';
/** The same for a line that only this adapter cannot take. Its limit follows. */
export const BEYOND_ADAPTER = 'and the adapter accepts only';
/** What is kept of a process's stderr, and what it may write during one request. */
export const STDERR_LIMIT = 1_048_576;
/** So many characters of a store's message are kept. */
export const MAX_MESSAGE = 4000;
/** So many failed starts in a row end the run. */
export const FAILED_STARTS = 3;
/** So many broken processes in a row cost the rest of a group. */
export const BROKEN_IN_A_ROW = 3;
