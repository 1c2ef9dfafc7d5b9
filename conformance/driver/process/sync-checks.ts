/** The checks that only a run with `--strace` has: one for the log, and one for the sidecar. */
import type { HelloReply } from '../../protocol/messages.js';
import type { EventOf, PlannedCheck } from '../events.js';
import type { SyncedRole } from './sync-rules.js';
import type { TracedSyncs } from './traced-syncs.js';

export const SYNC_CHECKS = [
  {
    role: 'log', id: 'syncs/before-the-answer', clause: 'base/log-append',
    expected: 'the log synced before each answer that entries are in it',
  },
  {
    role: 'sidecar', id: 'syncs/sidecar', clause: 'base/sidecar-durable-write',
    expected: 'the sidecar synced before its rename, and its directory synced before the answer',
  },
] as const;

/** By the id of each such check, the role of the files that it watches. */
export const SYNCED_ROLES: ReadonlyMap<string, string> = new Map(SYNC_CHECKS.map(({ id, role }) => [id, role]));

const hasRealFiles = ({ caps, files }: HelloReply, role: string): boolean =>
  caps.includes('disk.dir') && files[role] !== undefined;

/** The checks that this adapter can take, and a note for each of the others. */
export function planSyncChecks(hello: HelloReply): { checks: PlannedCheck[]; notes: string[] } {
  return {
    checks: SYNC_CHECKS.filter(({ role }) => hasRealFiles(hello, role)).map(({ id, clause }) =>
      ({ id, clause, kind: 'invariant', cases: 1, required: true, run: 'sent', row: 'base' })),
    notes: SYNC_CHECKS.filter(({ role }) => !hasRealFiles(hello, role))
      .map(({ role }) => `--strace cannot watch the ${role}: the adapter declares no real files of that role`),
  };
}

interface SyncResults {
  readonly verdicts: EventOf<'verdict'>[];
  readonly unsyncedFiles: string[];
  /** The checks without a verdict whose role the run has written. */
  readonly unjudged: string[];
}

/** Call it once the processes of the adapter have ended. A check without evidence gets no verdict. */
export function syncResults(traced: TracedSyncs, hello: HelloReply, written: ReadonlySet<SyncedRole>): SyncResults {
  const seen = SYNC_CHECKS.filter(({ role }) => hasRealFiles(hello, role))
    .map((check) => ({ ...check, ...traced.seen(hello.files[check.role] ?? '', check.role) }));
  // A store may fsync only some of its writes, so the judged answers vouch for no other.
  const judged = seen.filter((one) => one.early.length > 0 || (one.answers > 0 && !one.hasUnjudgedWrite));
  const verdicts = judged.map(({ id, expected, answers, early, scenario }): EventOf<'verdict'> => {
    const event = { type: 'verdict', check: id, case: 'strace' } as const;
    if (early.length === 0) return { ...event, verdict: 'passed' };
    const got = `${early.length} of ${answers} answers came earlier; ${early[0]}`;
    const answer = { result: 'broken', reasons: [] };
    return { ...event, verdict: 'failed', failure: { kind: 'answer', expected, got, answer, scenario } };
  });
  const unjudged = seen.filter((one) => !judged.includes(one) && written.has(one.role)).map(({ id }) => id);
  return { verdicts, unsyncedFiles: seen.flatMap(({ unsynced }) => unsynced), unjudged };
}
