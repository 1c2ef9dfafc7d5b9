/**
 * What stands in the log of a node, entry by entry: its form, and what can be said of it without a key.
 *
 * Reads what base/proposal-layout, base/envelope-layout and 6E-1/cutover-recorded write. The form is told from the bytes of each entry alone, so that
 * an entry in the wrong form shows as what it is.
 */
import { isCutoverPayload } from '../6E-1/cutover-entry.js';
import { ENVELOPE_VERSION, viewEnvelope } from '../base/aead-envelope.js';
import { hex } from '../base/bytes.js';
import { Refusal } from '../base/errors.js';
import { classifyPayload } from '../base/fsm-dispatch.js';
import { decodeRotation } from '../base/fsm-entries.js';
import type { KeyId, RaftIndex } from '../base/ids.js';
import type { KeyStore } from '../base/key-store.js';
import type { LogEntry } from '../base/log-entry.js';
import { raftUnwrap } from '../base/raft-envelope.js';
import { decodeProposal } from '../base/proposal-envelope.js';
import { ReplicaLog, type LogPoint } from '../base/replica-log.js';
import { decodeGroupId } from '../group/group-id-formats.js';
import { refusalOfDamage } from '../node/damaged-state.js';
import { decodePut, type KeyValue } from '../node/key-values.js';
import { replicaPaths } from '../node/replica-paths.js';
import { openLevelStore } from '../ports/store-level.js';
import { DamagedStore } from '../ports/store.js';
import { withLogCopy } from './log-copy.js';

/** One entry. */
export interface SeenEntry {
  readonly index: RaftIndex;
  readonly term: bigint;
  readonly form: 'plain' | 'sealed' | 'cutover';
  /** What a plain entry is. */
  readonly kind: string;
  /** The key under which it is sealed, or from which on all are. */
  readonly keyId: KeyId | null;
  /** Of a sealed one: node, epoch and count, 24 hex digits. */
  readonly nonce: string | null;
  /** Of a put that is plain, or that the given keys open. */
  readonly put: KeyValue | null;
}

/** The log of a node as it stood at one moment. */
export interface SeenLog {
  /** Index and term of its last entry. */
  readonly last: LogPoint;
  /** In their order, and no more of them in memory than it takes. */
  readonly entries: AsyncIterable<SeenEntry>;
}

/**
 * Does something with the log in a node's directory. The node may run.
 *
 * @param keys what opens sealed entries; null: nothing does
 * @throws InputError, Refusal `log-unreadable`
 */
export const withLog = <T>(directory: string, keys: KeyStore | null, use: (log: SeenLog) => Promise<T>): Promise<T> => withLogCopy(directory, async (path) => {
  const store = await openLevelStore(path).catch((error: unknown) => {
    throw error instanceof DamagedStore ? refusalOfDamage(replicaPaths(directory).log, error.damage) : error;
  });
  try {
    const log = await ReplicaLog.open(store);
    return await use({ last: { index: log.last, term: log.termAt(log.last) ?? 0n }, entries: seenEntries(log, keys) });
  } finally {
    await store.close();
  }
});

async function* seenEntries(log: ReplicaLog, keys: KeyStore | null): AsyncGenerator<SeenEntry> {
  for await (const entries of log.entries(log.first, log.last)) for (const entry of entries) yield seenEntry(entry, keys);
}

/** All entries at once, of a log that is known to be short. @throws as `withLog` */
export const readLog = (directory: string): Promise<readonly SeenEntry[]> => withLog(directory, null, async ({ entries }) => {
  const all: SeenEntry[] = [];
  for await (const entry of entries) all.push(entry);
  return all;
});

function seenEntry({ index, term, type, data }: LogEntry, keys: KeyStore | null): SeenEntry {
  const plain = { index, term, form: 'plain', keyId: null, nonce: null, put: null } as const;
  if (type === 'conf-change') return { ...plain, kind: 'conf-change' };
  if (data.length === 0) return { ...plain, kind: 'begin of term' };
  const payload = orNull(() => decodeProposal(data).payload);
  if (payload === null) return { ...plain, kind: 'not a proposal' };
  if (isCutoverPayload(payload)) return { ...plain, form: 'cutover', kind: 'cutover', keyId: decodeRotation(payload.subarray(1)).dekId };
  const envelope = payload[0] === ENVELOPE_VERSION ? orNull(() => viewEnvelope(payload)) : null;
  if (envelope === null) return { ...plain, kind: kindOf(payload), put: orNull(() => decodePut(payload)) };
  const opened = keys === null ? null : orNull(() => raftUnwrap(keys, payload));
  return {
    ...plain, form: 'sealed', keyId: envelope.keyId, nonce: hex(envelope.nonce),
    kind: opened === null ? 'sealed' : kindOf(opened), put: opened && orNull(() => decodePut(opened)),
  };
}

const kindOf = (payload: Uint8Array): string => {
  if (decodeGroupId(payload) !== null) return 'group id';
  const kind = classifyPayload(payload);
  return kind === 'request' ? 'put' : kind;
};

/** What cannot be read as something is not that. */
function orNull<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof Refusal) return null;
    throw error;
  }
}
