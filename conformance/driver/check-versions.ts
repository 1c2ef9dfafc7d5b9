/**
 * The versions of cutcheck in which the runner began to find something, oldest first. A list of known failures names
 * the version that recorded it, and a failure that only a later version can find need not be a regression.
 *
 * Checks and scenarios carry their own `since`. `runner/report/revised-scenarios.ts` has those that changed later.
 */

/** The last version that recorded lists without naming itself. */
export const UNSTAMPED = '0.8.0';

/** It had races, but no names for their problems. */
export const UNNAMED_PROBLEMS = '0.9.0';

/** An audit, or a halt that only `state` shows, breaks an invariant. */
export const AUDIT_SINCE = '0.10.0';

/** Every error fails the run. */
export const ERRORS_SINCE = '0.12.0';

/** A list names each data race. Older lists have it under the cases in which it showed. */
export const NAMED_DATA_RACES_SINCE = '0.12.0';

/** I20 judges the answer to a proposal whose entry was appended. */
export const APPENDED_TICKETS_SINCE = '0.13.0';

/** The kits can make a write fail. */
export const KITS_FAIL_WRITES_SINCE = '0.13.0';

/** I15 searches the disk after an apply, an install and a compaction, and `proposal` requires it. */
export const WRITING_OPS_SINCE = '0.13.0';

/** A race has the problem `wrong-state`. */
export const WRONG_STATE_SINCE = '0.13.0';

/** A forced schedule is also played without probes. */
export const WITHOUT_PROBES_SINCE = '0.13.0';

/** That play leaves out what follows the release, and needs no election. */
export const WITHOUT_SEQUEL_SINCE = '0.14.0';

/** I15 searches the disk after every step, and for large values. */
export const EVERY_STEP_SINCE = '0.14.0';

/** I20 forbids a second answer to a proposal. */
export const ONE_ANSWER_SINCE = '0.14.0';

/** A restart in a race judges more than the fields that every kit sends. */
export const WHOLE_STATE_SINCE = '0.14.0';

/** The Go kit has yield points at file operations. */
export const FILE_POINTS_SINCE = '0.15.0';

/** The Go kit lets a caller outlive its term. */
export const KEPT_CALLERS_SINCE = '0.15.0';

/** A kit's chain no longer passes a check of a restored state. */
export const UNVERIFIED_RESTORE_SINCE = '0.15.0';

/** I11 forbids a cutover call to report success with an index at which no cutover has taken effect. */
export const FALSE_SUCCESS_SINCE = '0.16.0';

/** A list says if `--strace` could not judge the fsyncs of a role. */
export const UNJUDGED_SYNCS_SINCE = '0.17.0';

/** A seed gives the random history that it gives today. */
export const HISTORIES_SINCE = '0.17.0';
