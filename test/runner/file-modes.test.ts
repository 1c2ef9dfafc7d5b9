/** The step `close` with `private`, on real files. */
import { chmodSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { ScenarioFiles } from '../../conformance/runner/cluster/files.js';
import type { Nodes } from '../../conformance/runner/cluster/nodes.js';

test('a sidecar that inherits the mode of a stale temporary file stops the scenario', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'cutcheck-modes-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const hello = { files: { sidecar: 'keys.json' } };
  const nodes = { disk: 'dir', hello, directoryOf: () => directory } as unknown as Nodes;
  const sidecar = join(directory, 'keys.json');
  const files = new ScenarioFiles();
  const problem = async () => (await files.checkPrivate(nodes, 'n1', 'sidecar'))?.got;

  writeFileSync(sidecar, '{}', { mode: 0o600 });
  t.is(await problem(), undefined);
  await files.edit(nodes, 'n1', 'sidecar', { temporary: '.tmp' });
  writeFileSync(`${sidecar}.tmp`, '{}', { mode: 0o600 });
  renameSync(`${sidecar}.tmp`, sidecar);
  t.is(await problem(), 'the sidecar of n1 (keys.json) has the mode 0644 instead of 0600');
  chmodSync(sidecar, 0o640);
  t.regex(await problem() ?? '', /0640/);
});
