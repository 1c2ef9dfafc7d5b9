/** Starts after damage or after a wrong command, and what they leave in the directory. */
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { addressText } from '../../../src/server/listen.js';
import { manyCommands } from '../../support/many-commands.js';
import { changeSoon, enter, home, Members, put, until } from '../../support/running-members.js';

const bytes = (text: string): Uint8Array => Buffer.from(text);

/** Overwrites some bytes of a file of the state store. */
function damage(data: string, name: RegExp, offset: number): void {
  const store = join(data, 'fsm');
  const file = join(store, readdirSync(store).find((one) => name.test(one)) ?? '');
  const content = readFileSync(file);
  content.write('damage', offset);
  writeFileSync(file, content);
}

test('a lone member that once had a peer starts after its state was rebuilt', async (t) => {
  const members = await Members.of(t, 'lone', ['n1', 'n2']);
  await members.start('n1', []);
  await enter(members, 'n2', 'n1');
  const client = members.client('n1');
  await changeSoon(client, 'remove', 'n2');
  await members.close('n2');
  await put(client, 'k');
  client.close();
  await members.close('n1');
  damage(members.data('n1'), /^MANIFEST-/, 20);
  const { node } = await members.start('n1', []);
  t.regex(members.logged.join('\n'), /All of fsm is made again from the log/);
  t.deepEqual(await node.read(bytes('k')), bytes('v'));
});

test('one start with a wrong id leaves a directory without group.json to the right id', async (t) => {
  const names = ['n1', 'n2'];
  const members = await Members.of(t, 'wrong-id', names);
  const [, second] = await Promise.all([members.start('n1', ['n2']), members.start('n2', ['n1'])]);
  await until('both have the group id', () => [...members.nodes.values()].every(({ node }) => node.groupId !== null));
  // n1 keeps the entry with the group id, and n2 does not.
  await second.node.compact();
  await members.close(...names);
  const owner = (name: string): string => join(members.data(name), 'group.json');
  for (const name of names) {
    rmSync(owner(name));
    const before = readFileSync(members.file(name), 'utf8');
    await members.start(name, names, { id: 'node-x' });
    await members.close(name);
    t.false(existsSync(owner(name)), name);
    t.is(readFileSync(members.file(name), 'utf8'), before, name);
  }
  await members.start('n1', ['n2']);
  // Nor does the wrong id become the owner of a new group.
  const message = /node-x is not a member of group a/;
  await t.throwsAsync(members.start('n2', names, { id: 'node-x', groups: 2 }), { message });
  await members.start('n2', ['n1']);
  await until('both record their owner', () => names.every((name) => existsSync(owner(name))));
  for (const name of names) t.like(JSON.parse(readFileSync(owner(name), 'utf8')), { member: name });
});

test('compact names the copies of damaged files, which are all that keep an overwritten value', async (t) => {
  const members = await Members.of(t, 'copies', ['n1']);
  const data = members.data('n1');
  const secret = 'a-plaintext-secret';
  for (const [file, offset] of [[/^MANIFEST-/, 20], [/\.log$/, 8]] as const) {
    const { node } = await members.start('n1', []);
    await node.put({ key: bytes('k'), value: bytes(secret) });
    await members.close('n1');
    damage(data, file, offset);
  }
  const { node, address } = await members.start('n1', []);
  await node.put({ key: bytes('k'), value: bytes('another') });
  const compact = ['admin', 'compact', '--endpoint', addressText(address)];
  const [lines, json] = await manyCommands([compact, [...compact, '--json']], home);
  t.like(lines, { code: 0, stdout: 'compacted\n' });
  const { damaged_copies: copies = [] } = JSON.parse(json?.stdout ?? '') as { damaged_copies?: string[] };
  t.deepEqual(copies.map((path) => path.replace(data, '').replace(/\d+/, 'N')), ['/fsm.damaged', '/fsm/N.log.damaged']);
  for (const path of copies) t.true(lines?.stderr.includes(`${path} may still hold overwritten values`), path);

  const readable = (): boolean => readdirSync(data, { recursive: true, withFileTypes: true })
    .some((entry) => entry.isFile() && readFileSync(join(entry.parentPath, entry.name)).includes(secret));
  t.true(readable());
  for (const path of copies) rmSync(path, { recursive: true });
  t.deepEqual(await manyCommands([compact], home), [{ code: 0, stdout: 'compacted\n', stderr: '' }]);
  await members.close('n1');
  t.false(readable());
});
