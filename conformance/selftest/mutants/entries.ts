/** Mutants of the encryption entries and leases that a replica applies, judged by scenarios. Those that vectors find out are in appliers.ts and fsm-dispatch.ts. */
import { edited, type Edit } from './edit.js';

/** Writes a registry row without checking the old one. */
const put = (row: string): string => `parts.rows.put($use.encodeRegistryKey({ dekId: ${row}.dekId, nodeId16: $use.narrowNodeId(${row}.fullNodeId) }),
    $use.encodeRegistryValue({ fullNodeId: ${row}.fullNodeId, firstSeen: ${row}.localEpoch, lastSeen: ${row}.localEpoch }));`;
/** Changes the state although it refuses the entry. */
const spoiling = (call: string, spoil: string): Edit => ['6E-1/apply-entries', `${call}(design, parts, entry, index)`,
  `(() => { try { return ${call}(design, parts, entry, index); } catch (error) { ${spoil} throw error; } })()`];

const bootstrap = (text: string, instead: string): Edit => ['base/apply-bootstrap', text, instead];
/** Applies another bootstrap than that of the entry. */
const bootstrapAs = (entry: string): Edit => bootstrap('const { kek, keys, sidecar } = neededParts(parts, CLAUSE);', `entry = { ...entry, ${entry} }; const { kek, keys, sidecar } = neededParts(parts, CLAUSE);`);
const rotation = (text: string, instead: string): Edit => ['base/apply-rotation', text, instead];
const storageCutover = (text: string, instead: string): Edit => ['base/apply-storage-cutover', text, instead];
const ofTheEntry = 'entry = { ...entry, proposer: { ...entry.proposer, dekId: entry.dekId } };';
const codec = (text: string, instead: string): Edit => ['base/fsm-entries', text, instead];
const registry = (text: string, instead: string): Edit => ['base/writer-registry', text, instead];

export const entryMutants = [
  ...edited({ format: 'scenarios' }, [
    // Bootstrap
    ['bootstrap-slots-swapped', 'base/apply-bootstrap', 'swaps storage key and Raft key of a bootstrap',
      bootstrapAs('storageDekId: entry.raftDekId, wrappedStorage: entry.wrappedRaft, raftDekId: entry.storageDekId, wrappedRaft: entry.wrappedStorage')],
    ['bootstrap-storage-rows-only', 'base/apply-bootstrap', 'registers only the writers of the storage key', bootstrapAs('rows: entry.rows.filter(({ dekId }) => dekId !== entry.raftDekId)')],
    ['bootstrap-rows-at-epoch-0', 'base/apply-bootstrap', 'registers the writers of a bootstrap with epoch 0, whatever it names', bootstrapAs('rows: entry.rows.map((row) => ({ ...row, localEpoch: 0 }))')],
    ['bootstrap-compared-by-ids', 'base/apply-bootstrap', 'accepts a second bootstrap with the same key ids and other wrapped keys',
      bootstrap('held === undefined || held === null || !equal(held, wrapped)', 'false')],
    ['refused-row-not-told', 'base/apply-bootstrap', 'counts a bootstrap as applied although it refuses one of its registry rows',
      bootstrapAs(`rows: entry.rows.filter((row, at) => entry.rows.findIndex((other) =>
    row.dekId === other.dekId && $use.narrowNodeId(row.fullNodeId) === $use.narrowNodeId(other.fullNodeId)) === at)`)],
    ['bootstrap-moves-load', 'base/apply-bootstrap', 'changes the epoch of the run at a bootstrap', bootstrap('// 1. A part is missing.', 'parts.epochs.storage += 1;')],
    ['key-that-does-not-open-taken', 'base/apply-rotation', 'uses a key of zeros if a wrapped key does not open', ['base/kek', "?? refuse('kek-unwrap-failed'", "?? new Uint8Array(KEY_LENGTH) ?? refuse('kek-unwrap-failed'"]],
    // Rotation
    ['rotation-of-storage-always', 'base/apply-rotation', 'stores every rotated key as the storage key', rotation("entry.purpose === PURPOSE.raft ? 'raft' : 'storage'", "'storage'")],
    ['rotation-drops-old-key', 'base/apply-rotation', 'removes the old key at a rotation',
      rotation('[...before.keys ?? [], [`${dekId}`', "[...[...before.keys ?? []].filter(([name]) => name === String(before.active[purpose === 'raft' ? 'storage' : 'raft'])), [`${dekId}`")],
    ['rotation-without-row', 'base/apply-rotation', 'does not register the proposer of a rotation',
      rotation('if (!appliedBefore(design, index, parts.rows.mark)) registerWriter(parts.rows, entry.proposer);', '')],
    ['rotation-any-registration', 'base/apply-rotation', 'accepts a rotation whose proposer registers for another key', rotation('checkProposerKey(entry, CLAUSE);', ofTheEntry)],
    ['rotation-unknown-sub-tag-taken', 'base/rotation-sub-tags', 'accepts a rotation with a reserved sub-tag',
      codec("const subTag = fields.u8('sub-tag');", "let subTag = fields.u8('sub-tag'); if (![1, 4, 5].includes(subTag)) subTag = 1;")],
    ['rotation-tail-taken', 'base/encryption-entry-failure-halts', 'accepts a rotation with an extra byte at its end', codec('if (this.#rest.length > 0)', 'if (this.#rest.length > 1)')],
    ['key-zero-loaded', 'base/apply-rotation', 'accepts a key with the id 0', ['base/key-store', 'if (id === 0) refuse(', 'if (id === 0) return; if (false) refuse(']],
    ['rotation-to-another-key-ignored', 'base/apply-rotation', 'accepts a rotation that brings another key for a used id, and keeps the old key',
      ['base/key-store', '!sameKey(before.bytes, bytes)', 'false']],
    // Storage cutover
    ['storage-cutover-any-purpose', 'base/apply-storage-cutover', 'accepts a storage cutover with any purpose', storageCutover('checkPurpose(entry, PURPOSE.storage, CLAUSE);', '')],
    ['storage-cutover-with-key-taken', 'base/apply-storage-cutover', 'accepts a storage cutover that carries a wrapped key', storageCutover('checkWrapsNothing(entry, CLAUSE);', '')],
    ['storage-cutover-any-registration', 'base/apply-storage-cutover', 'accepts a storage cutover whose proposer registers for another key', storageCutover('checkProposerKey(entry, CLAUSE);', ofTheEntry)],
    ['storage-cutover-without-row', 'base/apply-storage-cutover', 'does not register the proposer of a storage cutover', storageCutover('if (!rowsDone) registerWriter(parts.rows, entry.proposer);', '')],
    // Registration
    ['registration-of-unknown-key-ignored', 'base/registration-cases', 'ignores a registration for an unknown key',
      ['base/apply-registration', 'if (!appliedBefore(', 'if (arguments[1].sidecar?.read()?.keys?.has(String(entry.dekId)) === true && !appliedBefore(']],
    ['registration-raises-first-seen', 'base/registration-cases', 'raises "first seen" together with "last seen"', registry('{ ...row, lastSeen: localEpoch }', '{ ...row, firstSeen: localEpoch, lastSeen: localEpoch }')],
    ['one-row-for-all-keys', 'base/registration-cases', 'keeps one registry row for a node, whatever the key', registry('registryPrefix(dekId)', 'registryPrefix(1)')],
    ['registration-any-version', 'base/encryption-entry-failure-halts', 'does not check the version of a registration', codec('checkVersion(clause, body[0]);', '')],
    // First byte and lease
    ['six-is-a-request', 'base/reserved-opcodes-halt', 'treats the reserved first byte 06 as a request', ['base/fsm-dispatch', 'case 0x06: case 0x07:', "case 0x06: return 'request'; case 0x07:"]],
    ['seven-is-a-request', 'base/reserved-opcodes-halt', 'treats the reserved first byte 07 as a request', ['base/fsm-dispatch', 'case 0x06: case 0x07:', "case 0x07: return 'request'; case 0x06:"]],
    ['eight-is-reserved', 'base/first-byte-dispatch', 'treats 08 as a reserved first byte', ['base/fsm-dispatch', 'case 0x06: case 0x07:', 'case 0x06: case 0x07: case 0x08:']],
    ['ceiling-follows-lease', 'base/lease-entry', 'sets the ceiling to that of the last lease, even if it is lower', ['base/lease', 'signed > 0n && signed > ceiling ? (signed as Millis) : ceiling', 'BigInt.asUintN(64, asked)']],
    ['lease-unsigned', 'base/lease-entry', 'reads a lease as an unsigned number', ['base/lease', 'const signed = BigInt.asIntN(64, asked);', 'const signed = BigInt.asUintN(64, asked);']],
    ['snapshot-header-version-2-always', 'base/snapshot-header-writer', 'writes snapshot headers of version 2 before there is a cutover', ['base/snapshot-header', 'cutover === 0n ?', 'false ?']],
  ]),
  ...edited({ format: 'scenarios', base: 'proposal' }, [
    ['refused-bootstrap-registers', 'base/apply-bootstrap', 'registers the writers of a bootstrap that it refuses', spoiling('applyBootstrap', `for (const row of entry.rows) ${put('row')}`)],
    ['refused-row-passed-over', 'base/apply-bootstrap', 'writes the later registry rows of a bootstrap although it refuses one',
      spoiling('applyBootstrap', `for (const row of parts.sidecar.read()?.active.raft === entry.raftDekId ? entry.rows : []) {
    if (parts.rows.get($use.encodeRegistryKey({ dekId: row.dekId, nodeId16: $use.narrowNodeId(row.fullNodeId) })) === null) ${put('row')}
  }`)],
    ['refused-row-takes-all-back', 'base/apply-bootstrap', 'halts at a refused registry row of a bootstrap, and keeps none of the earlier ones',
      bootstrap('for (const row of entry.rows) registerWriter(parts.rows, row);', `{
    const rows = new Map();
    const waiting = { get: (key) => rows.get(String(key))?.[1] ?? parts.rows.get(key), put: (key, value) => { rows.set(String(key), [key, value]); } };
    for (const row of entry.rows) registerWriter(waiting, row);
    for (const [key, value] of rows.values()) parts.rows.put(key, value);
  }`)],
    ['refused-bootstrap-takes-over', 'base/apply-bootstrap', 'activates the keys of a second bootstrap before it refuses it',
      spoiling('applyBootstrap', `const before = parts.sidecar.read();
  if (before !== null && !before.keys.has(String(entry.raftDekId))) {
    const key = (purpose, wrapped) => ({ purpose, wrapped, created: '2026-01-01T00:00:00Z', localEpoch: 0 });
    parts.sidecar.write({
      ...before, active: { storage: entry.storageDekId, raft: entry.raftDekId },
      keys: new Map([...before.keys, [String(entry.storageDekId), key('storage', entry.wrappedStorage)], [String(entry.raftDekId), key('raft', entry.wrappedRaft)]]),
    });
  }`)],
    ['registration-equal-refused', 'base/registration-cases', 'refuses a registration with the epoch of its registry row', registry('localEpoch === row.lastSeen', 'false')],
    ['refused-registration-written', 'base/registration-cases', 'writes the registry row of a registration before it checks it', spoiling('applyRegistration', put('entry'))],
    ['registration-short-taken', 'base/encryption-entry-failure-halts', 'reads the missing bytes of a short registration as 0',
      codec('if (body.length !== REGISTRATION_LENGTH)', 'if (body.length < REGISTRATION_LENGTH) body = concat(body, new Uint8Array(REGISTRATION_LENGTH - body.length)); if (body.length !== REGISTRATION_LENGTH)')],
  ]),
];
