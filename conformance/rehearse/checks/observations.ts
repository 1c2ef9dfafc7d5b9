/** The observations of one rehearsal, which are the only input of its checks. */
import type { Clients } from '../clients/clients.js';
import type { Ended } from '../cluster/cluster.js';
import type { Led } from './leaders.js';
import type { Logs } from './log-entry.js';
import type { Indexes } from './logs.js';
import type { OldKeys } from './old-keys.js';
import type { OwnAnswers } from './own-answers.js';
import type { Searched } from './plaintext.js';
import type { Halt } from '../faults/restarts.js';
import type { Answered } from '../faults/take-steps.js';
import type { Gap } from '../report/timeline.js';

/** Times are milliseconds since the clients started. */
export interface Seen {
  readonly clients: Clients;
  readonly nodes: number;
  readonly ended: readonly Ended[];
  readonly answers: readonly Answered[];
  /** The restart from which a node did not come back, or null. */
  readonly halt: Halt | null;
  /**
   * How long all client calls had been failing when the run was aborted, and the last error. Null if calls succeeded.
   */
  readonly lockedOut: { readonly ms: number; readonly said: string } | null;
  /** Why the run was aborted, or null. */
  readonly brokenOff: string | null;
  readonly gap: Gap | null;
  /** The end of the last fault, and of the first acknowledged write after it, if any. */
  readonly lastFault: number;
  readonly recovered: number | null;
  readonly led: Led;
  /** The results of querying each node directly; null if that was skipped. */
  readonly own: OwnAnswers | null;
  /** Describes a node that does not catch up; null if all did, or that was not checked. */
  readonly lags: string | null;
  readonly searched: Searched | null;
  readonly old: OldKeys;
  /** The nodes for which "took_effect" has the wrong result; null if it was not run. */
  readonly unchanged: readonly string[] | null;
  /** The change was rolled back. */
  readonly back: boolean;
  /** Which round each node runs in the end, in words. */
  readonly configurations: string;
  /** A fault was injected. */
  readonly faulted: boolean;
  /** The nodes that the restarts left out on purpose. */
  readonly leftOut: readonly string[];
  /** The last log indexes when the cutover was confirmed; null if they are unknown. */
  readonly confirmedAt: Indexes | null;
  /** Why faults had no effect, and the faults after which no new leader was elected. */
  readonly missed: readonly string[];
  readonly unled: readonly string[];
  /** The exported logs, or why the export failed. */
  readonly logs: Logs | string;
  /** Why partitions cannot be injected; null if they can, or no step needs one. */
  readonly links: string | null;
  /** An upper bound on the milliseconds of an interval that were lost to machine load. */
  readonly lost: (from: number, until: number) => number;
}
