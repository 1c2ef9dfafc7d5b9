/** Members remember all others: a group whose members have joined, moved and left starts again, and one that was removed hears so. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import { CallFailed, NodeClient } from '../../../src/server/client.js';
import { addressText } from '../../../src/server/listen.js';
import { keyValueService } from '../../../src/server/services.js';
import { change, Members, PATIENCE_MS, put, until } from '../../support/running-members.js';

test('members that knew only the first one find each other without it, also where one has moved; who was removed hears so', async (t) => {
  const members = await Members.of(t, 'forgotten', ['n1', 'n2', 'n3', 'elsewhere']);
  await members.start('n1', []);
  const first = members.client('n1');
  for (const name of ['n2', 'n3']) {
    await members.start(name, ['n1'], { joins: true });
    await change(first, 'add', name, addressText(members.at(name)));
    await until(`${name} votes`, () => change(first, 'promote', name).then(() => true, () => false));
  }
  first.close();
  for (const [name, other] of [['n2', 'n3'], ['n3', 'n2']] as const) await until(`${name} has stored where ${other} is`, () => readFileSync(members.file(name), 'utf8').includes(`"${other}"`));
  // A change takes effect at a member when it applies the entry. Until then, n2 and n3 are no quorum without n1.
  await until('all know that n3 votes', () => ['n2', 'n3'].every((name) =>
    members.logged.some((line) => new RegExp(`^info ${name}: n3 (is now|has joined as) a voter`).test(line))));
  await members.close('n1', 'n2', 'n3');

  await members.start('n2', ['n1'], { joins: true });
  await members.start('n3', ['n1'], { joins: true, port: 'elsewhere' });
  const client = members.client('n2', 'elsewhere');
  await put(client, 'without the first one');
  await until('the log says that n3 has moved', () => members.logged.includes(`info n2: n3 is at ${addressText(members.at('elsewhere'))} now`));
  await until('the log says that n1 is missing', () => members.logged.some((line) => line.startsWith(`warning n2: n1 at ${addressText(members.at('n1'))} does not answer: connection refused`)));
  const { leader, problems } = await members.health('n2');
  t.true(leader === 'n2' || leader === 'n3');
  t.is(problems.length, 1);
  t.regex(problems[0] ?? '', /^n1 at \S+ does not answer \(connection refused\)\. Start its node again/);

  await change(client, 'remove', 'n1');
  await until('n2 has forgotten n1', () => !readFileSync(members.file('n2'), 'utf8').includes('"id": "n1"'));
  // It was away when it was removed, and knows of n2 and n3 from its own disk.
  const removed = await members.start('n1', []);
  await until('n1 knows that it was removed', () => members.logged.includes('warning n1: this member was removed from the group while it was away, and can be stopped; its other members: n2, n3'));
  const direct = new NodeClient(removed.address, { timeoutMs: PATIENCE_MS });
  const refused = await t.throwsAsync(direct.call(keyValueService, 'Put', { key: Buffer.from('k'), value: Buffer.from('v') }), { instanceOf: CallFailed });
  t.is(refused?.message, 'n1 was removed from its group; its other members: n2, n3');
  t.deepEqual((await members.health('n1')).problems, ['n1 was removed from the group. Stop its node, and leave it out of --endpoint; the others: n2, n3']);
  direct.close();
  client.close();
});

test('a member that cannot tell its address is found when the operator tells it, also without a leader', async (t) => {
  const members = await Members.of(t, 'untold', ['n1', 'n2']);
  await Promise.all([members.start('n1', ['n2']), members.start('n2', ['n1'])]);
  const client = members.client('n1');
  await put(client, 'k');
  await members.close('n2');
  // The system chooses its port, which the next start would not have.
  const { address } = await members.start('n2', ['n1'], { port: 'any' });
  await until('the log says that n2 is missing', () => members.logged.includes(`warning n1: n2 at ${addressText(members.at('n2'))} does not answer: connection refused`));
  t.regex((await members.health('n1')).problems[0] ?? '', /^there is no leader: /);
  await change(client, 'add', 'n2', addressText(address));
  await put(client, 'found');
  t.deepEqual((await members.health('n1')).problems, []);
  client.close();
});
