/**
 * Keys first: if a member lacks a key that a snapshot needs, it gets the key from the leader before it installs the snapshot. And a log is
 * cut off only up to the applied index of the sidecar, so that a start can check every entry above that index.
 *
 * Implements repair/keys-first, repair/registry-names-keys and repair/watermark (spec/repair/keys-first.md). A number in a comment is that
 * of the step in the first. repair/snapshot-adoption says which keys a snapshot needs.
 *
 * Sources: Not in the design document. Repairs parent design §5.5.
 */
import { ADMIN_PURPOSE, type AdminResponse } from '../6E-1/admin-messages.js';
import { checkEpoch } from '../6E-1/admin-requests.js';
import { createdText, neededParts, type ApplierParts, type SidecarAtPath } from '../base/applier.js';
import { NO_SIDECAR } from '../base/apply-bootstrap.js';
import { refuse } from '../base/errors.js';
import { keyId, localEpoch, type KeyId, type RaftIndex } from '../base/ids.js';
import type { SidecarEntry, SidecarState } from '../base/sidecar.js';
import type { SnapshotBody } from '../base/snapshot-body.js';
import { decodeRegistryKey } from '../base/writer-registry.js';

/**
 * Takes over the keys from the leader's answer to ResyncSidecar, and nothing else. Only its log or a snapshot tells a member which key is
 * active and where the cutover is.
 *
 * @main repair/resync-keeps-all
 * @clause repair/keys-first
 * @throws Refusal `kek-not-configured`, `unwrap-length`, `kek-unwrap-failed`, `key-id-rebound`,
 *   `local-epoch-out-of-range`: then nothing is written; as writing the sidecar refuses
 */
export function takeKeys(
  parts: ApplierParts, { wrappedDeksById, purposesById, writerRegistryForCaller }: AdminResponse<'ResyncSidecar'>,
): void {
  const { kek, keys, sidecar } = neededParts(parts, 'repair/keys-first');
  const epochs = new Map([...writerRegistryForCaller]
    .map(([id, epoch]) => [id, checkEpoch(epoch, 'writer_registry_for_caller')]));
  // 2. The KEK must unwrap all keys, and none may differ from a loaded key with the same id. Otherwise the member takes none.
  const opened = [...wrappedDeksById].map(([id, wrapped]) => ({ id: keyId(id), dek: kek.unwrap(wrapped), wrapped }));
  // For a loaded key, `set` only compares.
  for (const { id, dek } of opened) if (keys.ids().includes(id)) keys.set(id, dek);
  // 3. Write the keys that the sidecar lacks. Each gets the last epoch that the leader's registry has of this node, so that the node does
  // not use it again.
  const before = sidecar.read() ?? NO_SIDECAR;
  const lacking = opened.filter(({ id }) => before.keys?.has(`${id}`) !== true).map(({ id, wrapped }): [string, SidecarEntry] => [`${id}`, {
    purpose: purposesById.get(id) === ADMIN_PURPOSE.PURPOSE_RAFT ? 'raft' : 'storage', wrapped, created: createdText(parts.clock),
    localEpoch: epochs.get(id) ?? localEpoch(0),
  }]);
  if (lacking.length > 0) sidecar.write({ ...before, keys: new Map([...before.keys ?? [], ...lacking]) });
  // An install trusts the loaded keys, so a key is loaded only once it is durable.
  for (const { id, dek } of opened) keys.set(id, dek);
}

/**
 * Refuses a snapshot whose registry names a key that is not loaded. Every rotation registers its proposer, so this
 * finds the inactive keys that stored values may need.
 *
 * @main repair/registry-names-keys
 * @throws Refusal `snapshot-key-missing`
 */
export function checkRegistryKeys(snapshot: SnapshotBody, loaded: readonly KeyId[]): void {
  if (snapshot.keys.active.storage === 0) return;
  const missing = snapshot.rows.map(({ key }) => decodeRegistryKey(key).dekId).find((id) => !loaded.includes(id));
  if (missing === undefined) return;
  refuse('snapshot-key-missing', {
    clause: 'repair/registry-names-keys', field: 'key of a registry row',
    expected: 'a key that is loaded', got: `${missing}, which is not`,
  });
}

/**
 * The sidecar that a replica writes before it cuts its log off up to an index. The applied index of this sidecar is at least that index,
 * and says that the sidecar has all keys up to there. So there is never a gap between sidecar and log whose entries no start can check.
 *
 * @clause repair/watermark repair/sidecar-covers-the-cut
 */
export const sidecarBeforeCut = (state: SidecarState, cutTo: RaftIndex): SidecarState =>
  state.raftAppliedIndex >= cutTo ? state : { ...state, raftAppliedIndex: cutTo };

/**
 * Raises the applied index of a sidecar that was copied before the last compaction, and has passed the guards. After a
 * rollback, a version that always searches the log would refuse it. No version searches from index 0.
 *
 * @clause repair/watermark
 * @param base the index up to which the log is compacted
 */
export function restoreWatermark(sidecar: SidecarAtPath, base: RaftIndex): void {
  const state = base === 0n ? null : sidecar.read();
  if (state === null || state.raftAppliedIndex === 0n) return;
  if (state.raftAppliedIndex < base) sidecar.write(sidecarBeforeCut(state, base));
}
