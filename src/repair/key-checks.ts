/**
 * Key checks: the store keeps a check value of each key of the applied log, so that a start can tell the node's own
 * sidecar from one that has other keys under the same ids.
 *
 * The check value of a key is the first 16 bytes of the SHA-256 digest of the label `cutcheck key check value`,
 * followed by the unwrapped key (base/check-value.ts). That of a KEK digests, in place of the key, its AES-GCM tag for
 * an empty plaintext, with a nonce of zeros and the label as associated data.
 *
 * - The values are local: no snapshot or digest contains them. They are written after the sidecar is durable, in the
 *   batch of the key entry or of the install.
 * - Further keys in the sidecar refuse no start, and neither does the same key in a new wrapping.
 * - After a start, nothing is recorded until the replica has replayed the log that it found, without a halt. Then it
 *   records the values of all keys. So a start with the wrong sidecar that fails in the replay leaves no value behind.
 * - A start replaces a recorded value only if the stored data proves the sidecar's key; no flag skips this. If the
 *   applied key entries for that id are still in the log and agree, they decide. Otherwise the log or the state must
 *   have ciphertext under that id, and the key must decrypt all of it.
 * - A key without a value, as after an upgrade, is trusted if the replay succeeds, and a wrong key passes a replay that
 *   has no ciphertext under it. The right sidecar can then be put back only while each of its keys has such a proof.
 *   Otherwise the member must be replaced, or restored from a backup.
 *
 * Implements "Key check values" of spec/repair/log-decides.md. They are one row: for each key, its id and its value.
 *
 * Sources: Not in the design document. Repairs §4.
 */
import { concat, equal, join, u32be, view } from '../base/bytes.js';
import { CHECK_VALUE_LENGTH, checkValue } from '../base/check-value.js';
import { refuse } from '../base/errors.js';
import type { KeyId } from '../base/ids.js';
import type { KeyStore } from '../base/key-store.js';
import { sidecarKeyId, type SidecarState } from '../base/sidecar.js';
import type { SnapshotBody } from '../base/snapshot-body.js';
import { decodeRegistryKey } from '../base/writer-registry.js';
import { keysOfLog } from './foreign-keys.js';

const clause = 'repair/log-decides';
const ID_LENGTH = 4;
const RECORD_LENGTH = ID_LENGTH + CHECK_VALUE_LENGTH;

/** The part of the state that names the keys of the log. */
export type KeyState = Pick<SnapshotBody, 'keys' | 'rows'>;

/**
 * The row for a state. It leaves out a key that is only in memory, after a resync that could not write the sidecar.
 *
 * @clause repair/log-decides
 * @param sidecar the one that is durable
 */
export function keyChecksOf(state: KeyState, keys: KeyStore | null, sidecar: SidecarState | null): Uint8Array {
  const registered = new Set(state.rows.map(({ key }) => decodeRegistryKey(key).dekId));
  const named = keysOfLog({ keys, registeredKeyIds: () => registered }, state.keys);
  const durable = new Set([...sidecar?.keys?.keys() ?? []].map(sidecarKeyId));
  const records = [...durable].sort((left, right) => left - right).flatMap((id) => {
    const key = named?.get(id) ?? null;
    return key === null ? [] : [recordOf(id, key)];
  });
  return join(records);
}

/**
 * Refuses a sidecar that lacks a key of the row, or has another key under its id that is not proven to be this log's.
 * Further keys refuse nothing.
 *
 * @clause repair/log-decides
 * @param keys those of the sidecar
 * @param isProven asked only about a key that differs from its recorded value
 * @returns the row, with the values of the proven keys replaced
 * @throws Refusal `cutover-divergence`; `log-unreadable` for a malformed row
 */
export async function confirmKeyChecks(
  row: Uint8Array, keys: KeyStore, isProven: (id: KeyId) => Promise<boolean>,
): Promise<Uint8Array> {
  if (row.length % RECORD_LENGTH !== 0) {
    const expected = `a multiple of ${RECORD_LENGTH} bytes`;
    refuse('log-unreadable', { clause, field: 'key check values', expected, got: `${row.length}` });
  }
  const records: Uint8Array[] = [];
  for (let at = 0; at < row.length; at += RECORD_LENGTH) {
    const id = view(row).getUint32(at) as KeyId;
    const key = keys.get(id) ?? refuseKey(id, 'none');
    const record = recordOf(id, key);
    const isRecorded = equal(record, row.subarray(at, at + RECORD_LENGTH));
    if (!isRecorded && !await isProven(id)) refuseKey(id, 'another key');
    records.push(record);
  }
  return join(records);
}

const recordOf = (id: KeyId, key: Uint8Array): Uint8Array => concat(u32be(id), checkValue(key));

const refuseKey = (id: KeyId, got: string): never =>
  refuse('cutover-divergence', { clause, field: `key ${id} of the sidecar`, expected: 'the key of this log', got });
