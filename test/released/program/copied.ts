/** Passes copies of the record of operations, and records with only the parts that a signature names. */
import assert from 'node:assert/strict';
import { ProposalWrapper } from 'cutcheck/6E-2/wrap-on-propose';
import { keyId, localEpoch, nodeId16, raftIndex } from 'cutcheck/base/ids';
import { readKekFile } from 'cutcheck/base/kek-file';
import { SoloNode } from 'cutcheck/group/solo';
import { composeOperations, type Operations } from 'cutcheck/node/compose';
import { nodeAead } from 'cutcheck/ports/aead-node';
import { nobleAead } from 'cutcheck/ports/aead-noble';
import type { Files } from 'cutcheck/ports/files';
import { bytes, text } from './machine.js';
import { Machine } from './memory.js';

const KEY = new Uint8Array(32).fill(7);

for (const aead of [nodeAead, nobleAead]) {
  const plain = composeOperations(aead);

  // A copy that puts a tag in front of each value.
  const tagged: Operations = {
    ...plain,
    writeValue: (site, at, version) =>
      plain.writeValue(site, at, { ...version, value: Buffer.concat([bytes('v1:'), version.value]) }),
    readValue: (keys, row) => {
      const read = plain.readValue(keys, row);
      return read.found ? { found: true, value: read.value.subarray(3) } : read;
    },
  };
  const machine = new Machine();
  for (const [ops, due] of [[tagged, 'hello'], [plain, 'v1:hello']] as const) {
    const node = await SoloNode.open(ops, machine.ports, { directory: '/own', raftId: 'n1', kek: null });
    assert.ok(node instanceof SoloNode);
    if (ops === tagged) await node.put({ key: bytes('a'), value: bytes('hello') });
    assert.equal(text(node.get(bytes('a'))), due);
    await node.close();
  }

  // The KEK of a file is made by the `importKek` that was passed.
  const file = { facts: () => ({ regular: true, permissions: 0o600 }), read: () => KEY, close: () => {} };
  const files = { openToRead: () => file } as unknown as Pick<Files, 'openToRead'>;
  const importKek: Operations['importKek'] = (name, key) => plain.importKek(`my ${name}`, key);
  const read = [readKekFile({ importKek }, files, 'k'), composeOperations(aead, { importKek }).readKekFile(files, 'k')];
  for (const kek of read) {
    assert.equal(kek.provider, 'my file:k');
    assert.deepEqual([...plain.kekUnwrap(kek, plain.kekWrap(kek, KEY, machine.ports.random))], [...KEY]);
  }

  // A wrapper is of the exported class, and calls its parts.
  const keys = plain.keyStore();
  keys.set(keyId(1), KEY);
  const wrapping = {
    keys, nodeId: plain.deriveNodeId('n1'), raftEpoch: localEpoch(1), cutover: raftIndex(3n), raftKey: keyId(1),
    committed: () => false,
  };
  assert.ok(plain.proposalWrapper(wrapping) instanceof ProposalWrapper);
  assert.throws(() => plain.proposalWrapper(wrapping).wrap(bytes('x')), { reason: 'writer-not-registered' });
  const own = new ProposalWrapper({ ...plain, mayWrap: () => true, narrowNodeId: () => nodeId16(0xabcd) }, wrapping);
  assert.equal(Buffer.from(own.wrap(bytes('x')).subarray(6, 8)).toString('hex'), 'abcd');
}
console.log('copied: done');
