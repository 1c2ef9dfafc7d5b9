/** `cutcheck admin client`: a line of JSON for each call and each answer, with any characters in the texts. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test from 'ava';
import { COMMAND } from '../../tools/kills/process.js';
import { addressText } from '../../../src/server/listen.js';
import { startNode } from '../../../src/server/running-node.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-lines-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

test('a text may have the characters at which some readers end a line', async (t) => {
  const node = await startNode({ data: join(home, 'node'), kek: null, raftId: 'n1', listen: { host: '127.0.0.1', port: 0 }, tls: null, tell: () => {} });
  t.teardown(() => node.close());
  const value = `one\u2028two\u2029${'long '.repeat(50_000)}`;
  const ask = async (calls: readonly object[]): Promise<readonly unknown[]> => {
    const client = spawn(process.execPath, [COMMAND, 'admin', 'client', '--endpoint', addressText(node.address)], { stdio: ['pipe', 'pipe', 'inherit'] });
    // A byte order mark before the first one, and no line break behind the last.
    client.stdin.end('\ufeff' + calls.map((call) => JSON.stringify(call)).join('\r\n'));
    return (await text(client.stdout)).trimEnd().split(/[\n\u2028\u2029]/).sort().map((line) => JSON.parse(line) as unknown);
  };
  t.deepEqual(await ask([{ id: 1, write: 'k\u2028', value }, { id: 2, write: 'other', value: 'v' }]), [{ id: 1, ok: true }, { id: 2, ok: true }]);
  t.deepEqual(await ask([{ id: 3, read: 'k\u2028' }]), [{ id: 3, ok: true, value }]);
});
