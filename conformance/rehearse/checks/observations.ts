/** What a round has observed. The checks judge nothing else. */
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

/** All that the judges look at. */
export interface Seen {
  readonly clients: Clients;
  readonly nodes: number;
  readonly ended: readonly Ended[];
  readonly answers: readonly Answered[];
  /** A node did not come back from a restart; null: all did. */
  readonly halt: Halt | null;
  /** So long all calls of the clients had failed when the run was broken off, and what they were answered; null: some succeeded. */
  readonly lockedOut: { readonly ms: number; readonly said: string } | null;
  /** Why the run ended before its end; null: it did not. */
  readonly brokenOff: string | null;
  readonly gap: Gap | null;
  /** When the last fault was over, and the first confirmed write came to its end after it; null: none did. */
  readonly lastFault: number;
  readonly recovered: number | null;
  readonly led: Led;
  /** What each node answers by itself; null: the run did not ask. */
  readonly own: OwnAnswers | null;
  /** A node that does not catch up; null: all have, or the run did not ask. */
  readonly lags: string | null;
  readonly searched: Searched | null;
  readonly old: OldKeys;
  /** Nodes that do not work as they should in the end; null: the run did not ask them. */
  readonly unchanged: readonly string[] | null;
  /** The nodes have the old configuration again. */
  readonly back: boolean;
  /** Which round each node runs in the end, in words. */
  readonly configurations: string;
  /** A fault was injected. */
  readonly faulted: boolean;
  /** Nodes that were left out on purpose. */
  readonly leftOut: readonly string[];
  /** Entries above these indexes were written after the cutover was confirmed; null: the indexes are not known. */
  readonly confirmedAt: Indexes | null;
  /** Why faults had no effect, and nodes that elected no leader. */
  readonly missed: readonly string[];
  readonly unled: readonly string[];
  /** What the nodes have printed of their logs, or why they have not. */
  readonly logs: Logs | string;
  /** Why no link between the nodes can be cut; null: it can, or no step needs it. */
  readonly links: string | null;
  /** At most so many milliseconds of a time were lost to the machine. */
  readonly lost: (from: number, until: number) => number;
}
