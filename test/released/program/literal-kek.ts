/** Writes its KEK as a literal: once with a key of either provider, once for a key service that opens the data keys itself. */
import assert from 'node:assert/strict';
import { applyBootstrap } from 'cutcheck/base/apply-bootstrap';
import { raftIndex } from 'cutcheck/base/ids';
import { kekUnwrap, kekWrap, type Kek } from 'cutcheck/base/kek';
import { composeOperations, type Operations } from 'cutcheck/node/compose';
import { SoloNode } from 'cutcheck/node/solo';
import { nobleAead } from 'cutcheck/ports/aead-noble';
import { nodeAead } from 'cutcheck/ports/aead-node';
import { bootstrap, NONCE, parts, RAFT, self, STORAGE } from './call-values.js';
import { bytes, text } from './machine.js';
import { Machine } from './memory.js';

const never = new AbortController().signal;
const KEY = new Uint8Array(32).fill(7);

/** A node gets its keys, encrypts a value, and reads it after a restart. */
async function runs(ops: Operations, kek: Kek): Promise<void> {
  const machine = new Machine();
  const open = (): Promise<SoloNode> => SoloNode.open(ops, machine.ports, { directory: '/own', raftId: 'n1', kek });
  const wrapped = (fill: number): Uint8Array => ops.kekWrap(kek, new Uint8Array(32).fill(fill), () => NONCE);
  const keys = {
    storageDekId: 1, wrappedStorageDek: wrapped(1), raftDekId: 2, wrappedRaftDek: wrapped(2), writerBatch: [{ fullNodeId: self, localEpoch: 0 }],
  };
  const first = await open();
  assert.equal((await first.admin('BootstrapEncryption', keys, never)).is, 'response');
  assert.equal((await first.admin('EnableStorageEnvelope', { proposerNodeId: self, proposerLocalEpoch: 0 }, never)).is, 'response');
  await first.put({ key: bytes('a'), value: bytes('written sealed') });
  await first.close();
  const second = await open();
  assert.equal(text(second.get(bytes('a'))), 'written sealed');
  await second.close();
}

for (const aead of [nodeAead, nobleAead]) {
  const ops = composeOperations(aead);
  const kek: Kek = { provider: 'literal', key: aead.importKey(KEY) };
  assert.deepEqual([...kekUnwrap(ops, kek, kekWrap(ops, kek, KEY, () => NONCE))], [...KEY]);
  const applier = { ...parts(), kek };
  applyBootstrap(ops, applier, bootstrap, raftIndex(1n));
  assert.deepEqual(applier.keys?.ids(), [STORAGE, RAFT]);
  await runs(ops, kek);
}

const inService: Kek = { provider: 'service', key: nodeAead.importKey(new Uint8Array(32)) };
const turned = (kek: Kek, key: Uint8Array): Uint8Array => {
  assert.equal(kek, inService);
  return key.map((byte) => byte ^ 0xff);
};
await runs(composeOperations(nodeAead, { kekWrap: turned, kekUnwrap: turned }), inService);
console.log('literal-kek: done');
