/**
 * The guard against a sidecar that has missed a key change.
 *
 * A start does not replay what the state has applied. So an old copy of the sidecar never learns of a rotation in the
 * *gap* between its own applied index and that of the state, and the node cannot read newer values (finding H13b).
 *
 * Implements 6E-3/sidecar-behind-log (spec/6E-3/start-up-guards.md): step 12 of node/start-replica.ts.
 *
 * Sources: Not in the design document. Repairs parent design §5.5. Behaviour as in parent design §5.5, parent design
 *   §9.1, Stages 6C-2b to 6C-2d.
 */
import type { CommittedEntry, Dispatch, OpenedEntry } from '../6E-2/apply-hook.js';
import { refuse } from '../base/errors.js';
import { classifyPayload, type PayloadClass } from '../base/fsm-dispatch.js';
import type { RaftIndex } from '../base/ids.js';
import type { KeyStore } from '../base/key-store.js';
import type { LogEntry } from '../base/log-entry.js';
import type { Gap, StartUp } from './guard-facts.js';

const clause = '6E-3/sidecar-behind-log';

/**
 * Refuses a sidecar that has missed a key change. A sidecar that is ahead of the state passes.
 *
 * @main 6E-3/sidecar-behind-log
 * @throws Refusal `sidecar-behind-log`; as the scan refuses
 */
export async function checkSidecarLag({ seen, applied, scan }: SidecarLag): Promise<void> {
  if (seen >= applied) return;
  const refuseStart = (got: string): never => refuse('sidecar-behind-log', {
    clause, field: `entries ${seen + 1n} to ${applied}, which the sidecar has not seen`,
    expected: 'no change of keys', got,
  });
  // If the log cannot be read, the gap may hide a key change.
  if (scan === null) return refuseStart('a log that cannot be read, and may hide one');
  const found = await scan({ after: seen, through: applied });
  if (found !== null) refuseStart(`one at ${found}`);
}

/**
 * 12. "The sidecar has missed no applied key change."
 *
 * @clause 6E-3/sidecar-behind-log
 */
export async function sidecarMissedNoKeyChange(
  design: { checkSidecarLag: typeof checkSidecarLag }, facts: StartUp,
): Promise<void> {
  if (facts.group === null) return;
  const applied = facts.group.applied();
  const seen = facts.sidecar()?.raftAppliedIndex ?? 0n as RaftIndex;
  // A sidecar whose applied index is 0 does not say what it has seen.
  if (seen !== 0n) await design.checkSidecarLag({ seen, applied, scan: facts.group.scan });
}

/**
 * The scan: returns the index of the first entry of a gap that changes keys, or null.
 *
 * As published, it refuses a healthy node whose gap is compacted (H13a). The repaired design needs no scan there
 * (repair/keys-first.ts).
 *
 * @clause 6E-3/sidecar-behind-log
 * @param log null if there is none
 * @throws Refusal `log-absent`, `log-range`, `process-abort`, `log-unreadable`
 */
export async function scanGap(
  design: GapParts, log: ScannedLog | null, { after, through }: Gap, by: GapKeys,
): Promise<RaftIndex | null> {
  const refuseRange = (reason: 'log-range' | 'process-abort', expected: string): never =>
    refuse(reason, { clause, field: 'entries to look through', expected, got: `${after + 1n} to ${through}` });

  // No log reaches the largest index.
  const endless = through === LARGEST_INDEX;
  if (!endless && after >= through) return null;
  if (log === null) return refuse('log-absent', { clause, field: 'log', expected: 'one to look through', got: 'none' });
  if (endless || after < log.base.index) return refuseRange('log-range', `entries from ${log.base.index + 1n} on`);
  if (through > log.last) return refuseRange('process-abort', `entries up to ${log.last}`);

  for await (const entries of log.entries(after + 1n as RaftIndex, through)) {
    const found = entries.find((entry) => changesKeys(design, entry, by));
    if (found !== undefined) return found.index;
  }
  return null;
}

/**
 * Does an entry change keys? The first byte of its plaintext payload tells.
 *
 * @main repair/open-then-classify
 * @clause 6E-3/sidecar-behind-log
 */
export function changesKeys(design: GapParts, entry: LogEntry, { boundary, keys }: GapKeys): boolean {
  if (entry.type !== 'normal') return false;
  // As published, nothing is unwrapped, so the guard misses every key change above the cutover. Repair of H13b.
  const cutover = design.opensBeforeClassifying() ? boundary : LARGEST_INDEX;
  const opened = design.openEntry(entry, { boundary: cutover, keys });
  // An entry under an unknown key comes after a key change that the sidecar has missed. One that does not unwrap for
  // another reason is damaged, and the apply hook halts on it.
  if (opened.opened === 'halt') return opened.refusal.reason === 'key-not-loaded';
  return opened.opened === 'payload' && KEY_CHANGES.has(classifyPayload(opened.payload));
}

/**
 * Returns the entry that the scan has found, unless it lies above the last key entry that took effect. The replicas
 * have rejected such an entry, so the sidecar has missed nothing.
 *
 * @clause 6E-3/sidecar-behind-log
 */
export const missedChange = ({ found, mark: lastKeyEntry }: FoundChange): RaftIndex | null =>
  found !== null && found <= lastKeyEntry ? found : null;

const KEY_CHANGES: ReadonlySet<PayloadClass> = new Set(['bootstrap', 'rotation', 'reserved']);
const LARGEST_INDEX = 0xffff_ffff_ffff_ffffn as RaftIndex;

/** The applied index of the sidecar (`seen`) and that of the state. */
export interface SidecarLag {
  readonly seen: RaftIndex;
  readonly applied: RaftIndex;
  /** Looks for a change of keys between the two; null if the log cannot be read. */
  readonly scan: ((gap: Gap) => Promise<RaftIndex | null>) | null;
}

/** The log that the scan reads. */
export interface ScannedLog {
  /** The entries up to here are compacted. */
  readonly base: { readonly index: RaftIndex };
  readonly last: RaftIndex;
  entries(from: RaftIndex, to: RaftIndex): AsyncIterable<readonly LogEntry[]>;
}

/** What unwraps the entries of the gap. */
export interface GapKeys {
  readonly boundary: RaftIndex;
  readonly keys: KeyStore | null;
}

/** The key change that the scan has found. */
export interface FoundChange {
  readonly found: RaftIndex | null;
  /** The last key entry: the last applied entry that wrote the sidecar; 0 if there is none. */
  readonly mark: RaftIndex;
}

/** What classifying an entry needs of the design. */
export interface GapParts {
  readonly openEntry: (entry: CommittedEntry, dispatch: Dispatch) => OpenedEntry;
  /** Is an entry unwrapped before its first byte is read? */
  readonly opensBeforeClassifying: () => boolean;
}
