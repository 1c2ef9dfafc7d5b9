/** Answers the vectors of the format `startup-guards` with the reference: the guards that a replica runs, over a start of test doubles. */
import { storageView } from '../../../src/base/applier.js';
import { NO_SIDECAR } from '../../../src/base/apply-bootstrap.js';
import { hex } from '../../../src/base/bytes.js';
import { Refusal, refuse } from '../../../src/base/errors.js';
import { probeFilesystem } from '../../../src/base/filesystem-probe.js';
import {
  deriveNodeId, fullNodeId, keyId, localEpoch, narrowNodeId, raftIndex, type FullNodeId, type KeyId, type LocalEpoch,
} from '../../../src/base/ids.js';
import { NonceFactory } from '../../../src/base/nonce.js';
import { hydrateKeyStore } from '../../../src/base/sidecar-hydrate.js';
import { KeyStore } from '../../../src/base/key-store.js';
import { sidecarAtPath, sidecarThere } from '../../../src/base/sidecar-file.js';
import { Kek } from '../../../src/base/kek.js';
import type { Purpose } from '../../../src/base/sidecar.js';
import { encodeRegistryKey } from '../../../src/base/writer-registry.js';
import { checkWriterRegistration, isRegistered, type EpochOfKey } from '../../../src/6E-3/local-epoch.js';
import { memberIds } from '../../../src/6E-3/node-id-collision.js';
import { scanGap, type ScannedLog } from '../../../src/6E-3/sidecar-behind-log.js';
import type { StartUp } from '../../../src/6E-3/guard-facts.js';
import { runGuards } from '../../../src/node/start-replica.js';
import type { Aead } from '../../../src/ports/aead.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import { systemRandom } from '../../../src/ports/random.js';
import type { startupGuards } from '../../protocol/formats/startup-guards.js';
import { RowsInMemory, SidecarInMemory } from './applier-doubles.js';
import { attempt, bytes, RefusedWith, Verdict, type Handlers } from './handlers.js';
import { raiseEpochs } from '../../../src/repair/fresh-epoch-at-start.js';
import type { Design } from '../../../src/node/design.js';

/** A start that has nothing and is asked nothing. */
const NOTHING: StartUp = {
  encryption: true, kekConfigured: true, kek: () => null, sidecarThere: () => false, sidecar: () => null, newestSnapshot: () => null, probeFilesystem: () => {},
  members: [], groups: 1, nodeId: fullNodeId(0n), rows: { get: () => null }, epochs: { storage: localEpoch(0), raft: localEpoch(0) }, group: null,
};

const index = (text: string): ReturnType<typeof raftIndex> => raftIndex(BigInt(text));

/** The entries that a log holds, from behind an index on. */
function logOf({ log, compacted_through = '0' }: { readonly log?: readonly { index: string; type: 'normal' | 'conf-change'; data: string }[] | null | undefined; readonly compacted_through?: string | undefined }): ScannedLog | null {
  if (log === null || log === undefined) return null;
  const entries = log.map((entry) => ({ index: index(entry.index), term: 1n, type: entry.type, data: bytes(entry.data) }));
  return {
    base: { index: index(compacted_through) }, last: entries.at(-1)?.index ?? index(compacted_through),
    async* entries(from, to) {
      yield entries.filter((entry) => entry.index >= from && entry.index <= to);
    },
  };
}

export const startupGuardsHandlers = (aead: Aead, design: Design): Handlers<typeof startupGuards> => {
  /** An epoch of a node, and the registry with at most one row. */
  const epochOf = (dekId: KeyId, node: FullNodeId, epoch: LocalEpoch, row: string | null, fault = false): EpochOfKey => ({
    dekId, fullNodeId: node, epoch,
    rows: new RowsInMemory(row === null ? [] : [{ key: hex(encodeRegistryKey({ dekId, nodeId16: narrowNodeId(node) })), value: row }], fault ? 'read' : undefined),
  });
  const inMemory = (document: string | null, path: boolean): Pick<StartUp, 'sidecar' | 'sidecarThere'> => {
    const sidecar = new SidecarInMemory(path ? document : null);
    return { sidecar: () => sidecar.read(), sidecarThere: () => sidecar.text !== null };
  };
  const unopened = { boundary: design.dispatchBoundary(raftIndex(0n)), keys: null };
  return {
    'epoch-against-registry': ({ dek_id, full_node_id, local_epoch, row, storage_envelope_active, store_fault }) => {
      const of = epochOf(keyId(dek_id), fullNodeId(BigInt(full_node_id)), localEpoch(local_epoch), row, store_fault);
      const at = (moment: Parameters<Design['checkStorageEpoch']>[0]) => attempt(() => {
        design.checkStorageEpoch(moment, of, storage_envelope_active);
        return {};
      });
      const observed = { before_bump: at('before-raise'), after_replay: at('after-raise'), strict: at('alone') };
      try {
        design.checkStorageEpoch('before-raise', of, storage_envelope_active);
        return observed;
      } catch (error) {
        if (error instanceof Refusal) return new RefusedWith(error, observed);
        throw error;
      }
    },
    'node-id-collision': ({ full_node_ids }) => {
      design.checkMemberIds(full_node_ids.map((id) => fullNodeId(BigInt(id))));
      return {};
    },
    'member-collision': ({ groups, members }) => {
      design.checkMemberIds(groups === 0 ? [] : memberIds(members));
      return {};
    },
    'start': async ({ enabled, path, key_source, kek }) => {
      const found = path === null ? null : sidecarAtPath(posixFiles, path);
      await runGuards(design, {
        ...NOTHING, encryption: enabled, kekConfigured: key_source, kek: () => kek === null ? null : new Kek(aead, 'vector', bytes(kek)),
        sidecarThere: () => path !== null && sidecarThere(posixFiles, path), sidecar: () => found?.read() ?? null,
        probeFilesystem: () => { if (path !== null) probeFilesystem(posixFiles, path, systemRandom); },
      }, 3, 6);
      return {};
    },
    'cutover-against-snapshot-stream': async ({ sidecar_cutover, stream }) => {
      const sidecar = { ...NO_SIDECAR, raftEnvelopeCutover: index(sidecar_cutover) };
      await runGuards(design, { ...NOTHING, newestSnapshot: () => bytes(stream), sidecar: () => sidecar }, 1, 1);
      return {};
    },
    'cutover-against-restored': async ({ document, enabled, path, restored, runtime, state_machine }) => {
      const group = { applied: () => raftIndex(0n), scan: null, restored: () => state_machine === 'reports' ? index(restored) : null };
      await runGuards(design, { ...NOTHING, ...inMemory(document, path), encryption: enabled, group: runtime ? group : null }, 13, 13);
      return {};
    },
    'sidecar-behind-log-start': async ({ applied_index, document, earlier_error, enabled, engine, path, restored, runtime, scan }) => {
      const refusing = (reason: 'earlier-error' | 'engine-absent' | 'scan-failure'): never =>
        refuse(reason, { clause: '6E-3/start-up-order', field: 'test double', expected: 'one that answers', got: 'one that refuses' });
      const group: StartUp['group'] = {
        applied: () => engine ? index(applied_index) : refusing('engine-absent'),
        scan: scan === 'absent' ? null : ({ through }) => Promise.resolve(scan === 'fails' ? refusing('scan-failure') : scan === 'hit' ? through : null),
        restored: () => index(restored),
      };
      // The step before them looks at the registry.
      const rows = { get: () => earlier_error ? refusing('earlier-error') : null };
      await runGuards(design, { ...NOTHING, ...inMemory(document, path), encryption: enabled, rows, group: runtime ? group : null }, 11, 13);
      return {};
    },
    'load-epochs': async ({ enabled, path, groups, kek, raft_id }) => {
      if (!enabled || kek === null || path === null) return { wired: false, loaded_key_ids: [] };
      const sidecar = sidecarAtPath(posixFiles, path);
      const nodeId = deriveNodeId(raft_id);
      const keys = new KeyStore(aead);
      const epochs: Record<Purpose, LocalEpoch> = { storage: localEpoch(0), raft: localEpoch(0) };
      try {
        await runGuards(design, { ...NOTHING, sidecar: () => sidecar.read(), groups }, 9, 9);
        const state = sidecar.read();
        if (state !== null) {
          hydrateKeyStore(keys, new Kek(aead, 'vector', bytes(kek)), state);
          raiseEpochs(design, { files: posixFiles, path, rows: NOTHING.rows, nodeId }, state, design.epochsRaisedAtStart(state), epochs);
        }
        const cutover = state?.raftEnvelopeCutover ?? raftIndex(0n);
        const firstNonce = (purpose: Purpose): string => hex(new NonceFactory({ nodeId16: narrowNodeId(nodeId), localEpoch: epochs[purpose] }).next());
        const view = storageView(state);
        return {
          wired: true, storage_epoch: epochs.storage, raft_epoch: epochs.raft, first_storage_nonce: firstNonce('storage'), first_raft_nonce: firstNonce('raft'),
          dispatch_cutover: `${design.dispatchBoundary(cutover)}`, wraps_proposals: design.switchAtStart(cutover), loaded_key_ids: [...keys.ids()],
          cached_has_storage_dek: view.storageKey !== null, cached_storage_dek_id: view.storageKey ?? 0, cached_storage_active: view.storageActive,
        };
      } catch (error) {
        if (error instanceof Refusal) return new RefusedWith(error, { loaded_key_ids: [...keys.ids()] });
        throw error;
      }
    },
    'raft-epoch-against-registry': async ({ active_raft_dek_id, cutover, raft_epoch, raft_id, row }) => {
      const raft = keyId(active_raft_dek_id);
      const { fullNodeId: nodeId, epoch, rows } = epochOf(raft, deriveNodeId(raft_id), localEpoch(raft_epoch), row);
      const sidecar = { ...NO_SIDECAR, raftEnvelopeCutover: index(cutover), active: { ...NO_SIDECAR.active, raft } };
      await runGuards(design, { ...NOTHING, nodeId, rows, epochs: { ...NOTHING.epochs, raft: epoch }, sidecar: () => sidecar }, 14, 14);
      return {};
    },
    'process-start-registration': ({ active_storage_dek_id, local_epoch, raft_id, row, storage_envelope_active, wired }) => {
      const of = epochOf(keyId(active_storage_dek_id), deriveNodeId(raft_id), localEpoch(local_epoch), row);
      const registration = wired && storage_envelope_active && active_storage_dek_id !== 0 ? checkWriterRegistration(of) : null;
      return { committed_at_this_epoch: isRegistered(of), registered: registration === 'registered', waits: registration === 'due' };
    },
    'registration-committed': ({ dek_id, full_node_id, local_epoch, row }) =>
      ({ committed: isRegistered(epochOf(keyId(dek_id), fullNodeId(BigInt(full_node_id)), localEpoch(local_epoch), row)) }),
    'log-scan': async ({ after, through, ...held }) => {
      try {
        return { hit: await scanGap(design, logOf(held), { after: index(after), through: index(through) }, unopened) !== null };
      } catch (error) {
        if (error instanceof Refusal && error.reason === 'process-abort') return new Verdict('halt', error, { aborts: true });
        throw error;
      }
    },
    'sidecar-behind-log': async ({ applied_index, sidecar_index, scanner, ...held }) => {
      const log = logOf(held);
      await design.checkSidecarLag({ seen: index(sidecar_index), applied: index(applied_index), scan: scanner === 'absent' ? null : (gap) => scanGap(design, log, gap, unopened) });
      return {};
    },
  };
};
