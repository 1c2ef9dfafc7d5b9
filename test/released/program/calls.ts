/** Calls the functions of `base` that take the record of operations first, each module's at least once. */
import assert from 'node:assert/strict';
import { decodeEnvelope, encodeEnvelope } from 'cutcheck/base/aead-envelope';
import { appliedBefore, recordSidecar, type ApplierParts } from 'cutcheck/base/applier';
import { applyBootstrap } from 'cutcheck/base/apply-bootstrap';
import { entryHandlers } from 'cutcheck/base/apply-entries';
import { applyRegistration, findRow, registerWriter } from 'cutcheck/base/apply-registration';
import { applyRotation } from 'cutcheck/base/apply-rotation';
import { applyStorageCutover } from 'cutcheck/base/apply-storage-cutover';
import { open, seal } from 'cutcheck/base/cipher';
import { dispatchPayload, isVolatilePayload } from 'cutcheck/base/fsm-dispatch';
import {
  decodeBootstrap, decodeRegistration, decodeRotation, encodeBootstrap, encodeRegistration, encodeRotation, registrationPayload, PURPOSE, SUB_TAG,
} from 'cutcheck/base/fsm-entries';
import { localEpoch, millis, raftIndex, writeCount } from 'cutcheck/base/ids';
import { importKek, kekUnwrap, kekWrap } from 'cutcheck/base/kek';
import { readKekFile } from 'cutcheck/base/kek-file';
import { keyStore } from 'cutcheck/base/key-store';
import { NonceFactory, nonceFactory } from 'cutcheck/base/nonce';
import { preRegistrations } from 'cutcheck/base/pre-registration';
import { raftUnwrap, raftWrap } from 'cutcheck/base/raft-envelope';
import { keysAfter, NO_KEYS } from 'cutcheck/base/replicated-keys';
import { checkSidecarEntries, readSidecar } from 'cutcheck/base/sidecar';
import { bumpSidecarEpoch } from 'cutcheck/base/sidecar-epochs';
import { readSidecarFile, sidecarAtPath } from 'cutcheck/base/sidecar-file';
import { hydrateKeyStore } from 'cutcheck/base/sidecar-hydrate';
import { serialiseSidecar } from 'cutcheck/base/sidecar-text';
import { writeSidecarFile, writeTemporary } from 'cutcheck/base/sidecar-write';
import { decodeSnapshotBody } from 'cutcheck/base/snapshot-body';
import { decodeSnapshotToken, openPayloadFile, sealPayloadFile } from 'cutcheck/base/snapshot-container';
import { restoreSnapshotHeader, writeSnapshotHeader } from 'cutcheck/base/snapshot-header';
import { clearValue, deletion, encodeValue, sealValue, storageAad } from 'cutcheck/base/storage-envelope';
import { guardRebadged, openValue, readValue } from 'cutcheck/base/storage-read';
import { writeValue } from 'cutcheck/base/write-decision';
import { encodeRegistryKey } from 'cutcheck/base/writer-registry';
import { bytes, text } from './machine.js';
import { AAD, bootstrap, epoch, hex, NONCE, nothing, ops, parts, RAFT, refused, self, STORAGE, wrapped, writer } from './call-values.js';

const { keys, machine, files, path, kek } = nothing();

// Keys, nonces and envelopes.
const envelope = { version: 1, flag: 0, keyId: STORAGE, nonce: NONCE, body: new Uint8Array(16).fill(9) };
assert.equal(hex(encodeEnvelope(ops, envelope)), `010000000001${hex(NONCE)}${'09'.repeat(16)}`);
assert.deepEqual(decodeEnvelope(ops, encodeEnvelope(ops, envelope)).keyId, STORAGE);
assert.equal(hex(seal(ops, keys, STORAGE, NONCE, AAD, bytes('hello'))), 'd3c3f94a4fba33d8f38f700a4fb8538c49ca346190');
assert.equal(text(open(ops, keys, STORAGE, NONCE, AAD, seal(ops, keys, STORAGE, NONCE, AAD, bytes('hello')))), 'hello');
assert.deepEqual(keyStore(ops).ids(), []);
const pin = { nodeId16: ops.narrowNodeId(self), localEpoch: epoch };
assert.deepEqual([nonceFactory(ops, pin).next(), new NonceFactory(ops, pin, writeCount(4n)).next()].map(hex), [
  'd4c000000000000000000001', 'd4c000000000000000000005',
]);
assert.equal(hex(raftWrap(ops, keys, RAFT, NONCE, bytes('hello'))), '010000000002000102030405060708090a0b216d8e96be17ec90b0a163ba2de4d4a39663b36fb6');
assert.equal(text(raftUnwrap(ops, keys, raftWrap(ops, keys, RAFT, NONCE, bytes('hello')))), 'hello');
// What a function builds on is looked up in the record that it is given.
const otherAad = { ...ops, raftAad: () => AAD };
assert.equal(text(raftUnwrap(otherAad, keys, raftWrap(otherAad, keys, RAFT, NONCE, bytes('hello')))), 'hello');
assert.throws(() => raftUnwrap(ops, keys, raftWrap(otherAad, keys, RAFT, NONCE, bytes('hello'))), refused('authentication-failed'));

// The KEK.
assert.equal(importKek(ops, 'own', new Uint8Array(32)).provider, 'own');
assert.equal(hex(kekUnwrap(ops, kek, kekWrap(ops, kek, new Uint8Array(32).fill(5), machine.ports.random))), '05'.repeat(32));
const kekFile = files.create('/kek', 0o600);
kekFile.write(new Uint8Array(32).fill(7));
assert.equal(hex(kekUnwrap(ops, readKekFile(ops, files, '/kek'), wrapped(3))), '03'.repeat(32));

// Stored values.
const value = { value: bytes('hello'), expireAt: millis(0n) };
const key = ops.storeKey(bytes('k'), millis(7n));
const clear = clearValue(ops, value);
const sealed = sealValue(ops, keys, STORAGE, NONCE, key, value);
assert.deepEqual([clear, sealed, deletion(ops)].map(hex), [
  '00000000000000000068656c6c6f',
  '020000000000000000010000000001000102030405060708090a0bd3c3f94a4fa15b7389e08b64fe11e3b7c101b8130f',
  '010000000000000000',
]);
assert.equal(hex(encodeValue(ops, { tombstone: false, state: 0, expireAt: millis(0n), body: bytes('hello') })), hex(clear));
const aad = storageAad(ops, { version: 1, flag: 0, keyId: STORAGE }, sealed.subarray(0, 9), key);
assert.equal(hex(aad), '0100000000010200000000000000006bfffffffffffffff8');
assert.equal(text(openValue(ops, keys, key, sealed, sealed.subarray(9))), 'hello');
const read = readValue(ops, keys, { userKey: bytes('k'), commitTs: millis(7n), stored: sealed, readTs: millis(8n) });
assert.ok(read.found && text(read.value) === 'hello');
const rebadged = { ...ops.decodeValue(sealed), state: 0 };
assert.throws(() => guardRebadged(ops, keys, key, rebadged), refused('stored-value-integrity'));
const site = { keys, nonces: nonceFactory(ops, pin), activeKey: STORAGE, cutoverGate: true, registrationGate: null, path: 'replicated' } as const;
assert.equal(text(openValue(ops, keys, key, sealed, writeValue(ops, site, key, value).subarray(9))), 'hello');

// Entries about encryption, and their bytes.
assert.deepEqual(decodeBootstrap(ops, encodeBootstrap(ops, bootstrap)).rows, bootstrap.rows);
assert.equal(hex(encodeRegistration(ops, writer(RAFT))), '010000000208b37b07b558d4c00000');
assert.deepEqual(decodeRegistration(ops, encodeRegistration(ops, writer(RAFT))), writer(RAFT));
assert.equal(hex(registrationPayload(ops, writer(RAFT))), `03${hex(encodeRegistration(ops, writer(RAFT)))}`);
const THIRD = ops.sidecarKeyId('3');
const rotation = { subTag: SUB_TAG.rotateDek, dekId: THIRD, purpose: PURPOSE.raft, wrapped: wrapped(3), proposer: writer(THIRD) };
assert.equal(decodeRotation(ops, encodeRotation(ops, rotation)).purpose, PURPOSE.raft);
assert.deepEqual([isVolatilePayload(ops, Uint8Array.of(2)), isVolatilePayload(ops, Uint8Array.of(0))], [true, false]);
const row = encodeRegistryKey(ops, { dekId: RAFT, nodeId16: ops.narrowNodeId(self) });
assert.equal(hex(row), '21656e6372797074696f6e7c777269746572737c000000027cd4c0');

// They are applied to the parts of a state machine: rows, a sidecar and a key store.
const applied: ApplierParts = parts();
const at = (index: bigint): ReturnType<typeof raftIndex> => raftIndex(index);
assert.deepEqual(applyBootstrap(ops, applied, bootstrap, at(1n)), { cutover: null });
assert.deepEqual([applied.keys?.ids(), applied.sidecar?.read()?.active], [[STORAGE, RAFT], { storage: STORAGE, raft: RAFT }]);
assert.deepEqual(applyRotation(ops, applied, rotation, at(2n)), { cutover: null });
assert.equal(applied.sidecar?.read()?.active.raft, 3);
const cutover = { subTag: SUB_TAG.enableStorageEnvelope, dekId: STORAGE, purpose: PURPOSE.storage, wrapped: bytes(''), proposer: writer(STORAGE) };
applyStorageCutover(ops, applied, cutover, at(3n));
assert.deepEqual([applied.sidecar?.read()?.storageEnvelopeActive, applied.sidecar?.read()?.storageEnvelopeCutover], [true, 3n]);
applyRegistration(ops, applied, { ...writer(RAFT), localEpoch: localEpoch(4) }, at(4n));
assert.equal(findRow(ops, applied.rows, { dekId: RAFT, fullNodeId: self }).row?.lastSeen, 4);
const later = { ...writer(RAFT), localEpoch: localEpoch(5) };
assert.deepEqual([registerWriter(ops, applied.rows, later), registerWriter(ops, applied.rows, later)], [true, false]);
assert.deepEqual([appliedBefore(ops, at(3n), at(4n)), appliedBefore(ops, at(5n), at(4n))], [true, false]);
const nothingDone = (): { readonly cutover: null } => ({ cutover: null });
const handlers = { entries: entryHandlers(ops, applied), lease: nothingDone, request: nothingDone };
assert.equal(dispatchPayload(ops, handlers, registrationPayload(ops, later), at(5n)).verdict, 'answered');
const due = preRegistrations(ops, { storageKey: STORAGE, sidecar: applied.sidecar, rows: applied.rows }, ops.deriveNodeId('n2'));
assert.deepEqual([...due].map(({ dekId }) => dekId), [1, 3]);
assert.deepEqual(keysAfter(ops, NO_KEYS, Uint8Array.of(4, ...encodeBootstrap(ops, bootstrap)), at(1n)).active, { storage: STORAGE, raft: RAFT });

// The sidecar, as text, as a file, and what is made of it.
const state = applied.sidecar?.read();
assert.ok(state);
const written = serialiseSidecar(ops, state);
assert.deepEqual(readSidecar(ops, bytes(written)), state);
checkSidecarEntries(ops, state.keys);
writeSidecarFile(ops, files, path, state);
assert.equal(text(bytes(machine.file('keys.json'))), written);
assert.deepEqual(readSidecarFile(ops, files, path), state);
assert.equal(bumpSidecarEpoch(ops, files, path, RAFT), 1);
assert.equal(sidecarAtPath(ops, files, path).read()?.keys?.get('2')?.localEpoch, 1);
recordSidecar(ops, applied, sidecarAtPath(ops, files, path), state, at(9n));
assert.equal(readSidecarFile(ops, files, path).raftAppliedIndex, 9n);
writeTemporary(ops, files, '/encryption/new', bytes('x'));
assert.equal(machine.file('/encryption/new'), 'x');
const loaded = keyStore(ops);
hydrateKeyStore(ops, loaded, kek, state);
assert.deepEqual(loaded.ids(), [1, 2, 3]);

// Snapshots.
const body = { applied: at(3n), term: 1n, chain: new Uint8Array(32), rowsMark: at(3n), sidecarMark: at(3n), keys: NO_KEYS, rows: [] };
assert.deepEqual(decodeSnapshotBody(ops, ops.encodeSnapshotBody(body)), body);
const payloadFile = sealPayloadFile(ops, bytes('hello'));
assert.equal(text(openPayloadFile(ops, payloadFile, null)), 'hello');
assert.deepEqual(decodeSnapshotToken(ops, ops.encodeSnapshotToken({ index: at(3n), checksum: 5 })), { index: 3n, checksum: 5 });
const header = { ceiling: millis(5n), cutover: at(6n) };
assert.deepEqual(restoreSnapshotHeader(ops, header, { ceiling: millis(4n), cutover: at(7n) }), { ceiling: 5n, cutover: 7n });
assert.deepEqual(hex(writeSnapshotHeader(ops, at(0n), at(6n), millis(5n)).header), hex(ops.encodeSnapshotHeaderV2(header)));
console.log('calls: done');
