/** Sorting of the format `startup-guards`: by the fault that a start meets, and by whether a repair rule changes the verdict on it. */
import { unwrapped } from '../../oracle/keys.js';
import { asProposed, bytesOf, isMembers, normative, u64Of, type FormatSorting, type Input, type Members } from './rules.js';

// ── Rows of the registry ────────────────────────────────────────────────────────────────────────────────────

const NODE_LENGTH = 8;
const ROW_LENGTH = 12;

/** Node and last seen epoch of the row; null where there is none that can be read. */
function rowOf(input: Input): { readonly node: bigint; readonly lastSeen: number } | null {
  const row = bytesOf(input, 'row');
  return row.length === ROW_LENGTH ? { node: row.readBigUInt64BE(), lastSeen: row.readUInt16BE(NODE_LENGTH + 2) } : null;
}

const noRow = (input: Input): boolean => input['row'] === null && input['store_fault'] !== true;
const foreignRow = (input: Input): boolean => {
  const row = rowOf(input);
  return row !== null && row.node !== u64Of(input, 'full_node_id');
};
const laterRow = (input: Input): boolean => !foreignRow(input) && (rowOf(input)?.lastSeen ?? 0) > Number(input['local_epoch']);

// ── Sidecars ────────────────────────────────────────────────────────────────────────────────────────────────

/** The sidecar of a case; null where there is none that can be read. */
function documentOf(input: Input): Members | null {
  try {
    const parsed: unknown = JSON.parse(String(input['document']));
    return isMembers(parsed) && (parsed['version'] === 1 || parsed['version'] === 2) ? parsed : null;
  } catch {
    return null;
  }
}

const records = (input: Input): boolean => !['0', 'undefined'].includes(String(documentOf(input)?.['raft_envelope_cutover_index']));
const keysOf = (input: Input): readonly Members[] => {
  const keys = documentOf(input)?.['keys'];
  return isMembers(keys) ? Object.values(keys).filter(isMembers) : [];
};
const activeOf = (input: Input, purpose: 'storage' | 'raft'): Members | null => {
  const sidecar = documentOf(input);
  const [active, keys] = [sidecar?.['active'], sidecar?.['keys']];
  const entry = isMembers(active) && isMembers(keys) ? keys[String(active[purpose])] : undefined;
  return isMembers(entry) ? entry : null;
};
const LAST_EPOCH = 65535;
const exhausted = (purpose: 'storage' | 'raft') => (input: Input): boolean => activeOf(input, purpose)?.['local_epoch'] === LAST_EPOCH;
const nearTheLast = (input: Input): boolean => keysOf(input).some(({ local_epoch }) => Number(local_epoch) >= LAST_EPOCH - 1);
const broken = (input: Input): boolean => input['document'] !== null && documentOf(input) === null;

/** A wrapped key that is not empty and does not open; and one that is. */
const opens = (kek: Uint8Array, wrapped: unknown): boolean => unwrapped(kek, Buffer.from(String(wrapped), 'base64')) !== null;
const doesNotOpen = (input: Input, kek: string): boolean =>
  typeof input[kek] === 'string' && keysOf(input).some(({ wrapped }) => typeof wrapped === 'string' && wrapped !== '' && !opens(bytesOf(input, kek), wrapped));
const emptyWrap = (input: Input): boolean => keysOf(input).some(({ wrapped }) => wrapped === '' || wrapped === null);

const off = (input: Input): boolean => input['enabled'] === false;
const diverges = (input: Input): boolean => documentOf(input) !== null && input['restored'] !== '0' && input['restored'] !== String(documentOf(input)?.['raft_envelope_cutover_index']);

export const startupGuardsSorting: FormatSorting = {
  'epoch-against-registry': {
    class: 'machine',
    rules: [
      asProposed('6E-3/local-epoch-rollback', 'a row with a later epoch: a start may take an epoch above it', laterRow),
      asProposed('6E-3/local-epoch-rollback', 'no row of the node while values are encrypted: the node may still have to write it',
        (input) => input['storage_envelope_active'] === true && (noRow(input) || foreignRow(input))),
      normative('6E-3/local-epoch-rollback', 'an epoch, compared with the row of the storage key'),
    ],
  },
  'node-id-collision': { class: 'machine', rules: [normative('6E-3/node-id-collision', 'ids and their low 16 bits')] },
  'member-collision': { class: 'machine', rules: [normative('6E-3/node-id-collision', 'members by their names')] },
  'start': {
    class: 'file',
    rules: [
      normative('6E-3/flag-and-sidecar', 'encryption is off, or on without a KEK', (input) => off(input) || input['key_source'] === false),
      normative('6E-3/start-up-order', 'a key that does not unwrap, and the last epoch', (input) => doesNotOpen(input, 'kek_bytes') && (exhausted('storage')(input) || exhausted('raft')(input))),
      normative('6E-3/kek-mismatch', 'a wrapped key that does not unwrap, or is empty', (input) => doesNotOpen(input, 'kek_bytes') || emptyWrap(input)),
      normative('6E-3/local-epoch-exhausted', 'an epoch that is the last, or the one before', nearTheLast),
      normative('6E-3/start-up-order', 'the guards after the flag'),
    ],
  },
  'cutover-against-snapshot-stream': { class: 'machine', rules: [normative('6E-3/cutover-divergence', 'the newest snapshot, compared with the sidecar')] },
  'cutover-against-restored': { class: 'machine', rules: [normative('6E-3/cutover-divergence', 'the restored cutover, compared with the sidecar')] },
  'sidecar-behind-log-start': {
    class: 'machine',
    rules: [
      normative('6E-3/start-up-order', 'a refusal, and a later one', (input) => input['earlier_error'] === true || (diverges(input) && input['scan'] === 'hit')),
      normative('6E-3/sidecar-behind-log', 'a sidecar and the entries that it has not seen'),
    ],
  },
  'load-epochs': {
    class: 'file',
    rules: [
      normative('6E-3/start-up-order', 'a recorded cutover and another number of groups than one', (input) => records(input) && input['groups'] !== 1),
      asProposed('base/start-raises-epochs', 'the last raft epoch, found after the storage epoch was raised', (input) => records(input) && exhausted('raft')(input)),
      // A refusal that comes before is the same.
      asProposed('base/start-raises-epochs', 'a raft key before the cutover, whose epoch stays', (input) =>
        !off(input) && typeof input['kek'] === 'string' && !records(input) && activeOf(input, 'raft') !== null && !doesNotOpen(input, 'kek') && !emptyWrap(input) && !exhausted('storage')(input)),
      normative('6E-2/start-up-sets-switch', 'a recorded cutover', records),
      normative('base/sidecar-hydrate', 'a key that does not unwrap, or a sidecar that cannot be read', (input) => broken(input) || doesNotOpen(input, 'kek') || emptyWrap(input)),
      normative('base/start-raises-epochs', 'other effects of a start on its sidecar'),
    ],
  },
  'raft-epoch-against-registry': { class: 'machine', rules: [normative('6E-3/local-epoch-rollback', 'the raft epoch, compared with the row of the raft key')] },
  'process-start-registration': { class: 'machine', rules: [normative('6E-3/local-epoch-rollback', 'the storage epoch, compared with its registration')] },
  'registration-committed': { class: 'machine', rules: [normative('base/registration-gates', 'a registration of exactly this node and epoch')] },
  'log-scan': { class: 'machine', rules: [normative('6E-3/sidecar-behind-log', 'entries that change keys, and ranges that cannot be searched')] },
  'sidecar-behind-log': { class: 'machine', rules: [normative('6E-3/sidecar-behind-log', 'a sidecar, compared with the applied index')] },
};
