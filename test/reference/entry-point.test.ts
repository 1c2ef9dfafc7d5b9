/** `cutcheck/reference`: a node with the default ports. The test `install` runs the examples of the API pages. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { deriveNodeId, Kek, nodeAead, openNode, Refusal } from '../../src/index.js';

test('openNode keeps its values across a restart, and runs the start-up guards', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-reference-'));
  t.teardown(() => rmSync(home, { recursive: true, force: true }));
  const [directory, key, kek] = [join(home, 'data'), Buffer.from('k'), new Kek(nodeAead, 'test', randomBytes(32))];
  const node = await openNode({ directory, kek });
  const { code } = await node.admin('BootstrapEncryption', {
    storageDekId: 1, wrappedStorageDek: kek.wrap(randomBytes(32), randomBytes),
    raftDekId: 2, wrappedRaftDek: kek.wrap(randomBytes(32), randomBytes),
    writerBatch: [{ fullNodeId: deriveNodeId('n1'), localEpoch: 0 }],
  }, new AbortController().signal);
  t.is(code, 'OK');
  await node.put({ key, value: Buffer.from('v') });
  await node.close();

  t.is((await t.throwsAsync(openNode({ directory }), { instanceOf: Refusal }))?.reason, 'sidecar-without-flag');
  const again = await openNode({ directory, kek });
  t.is(Buffer.from(again.get(key) ?? []).toString(), 'v');
  await again.close();
});
