/** A member that differs from its leader has stopped for good: it says why at every start, the others know it, and its operator decides. */
import { execFile } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import { InputError } from '../../../spec/common/errors.js';
import { addressText } from '../../../src/server/listen.js';
import { Members, put, until } from '../../support/running-members.js';
import { COMMAND } from '../../tools/kills/process.js';

const command = (...args: readonly string[]): Promise<{ readonly code: unknown; readonly out: string; readonly err: string }> => new Promise((done) => {
  execFile(process.execPath, [COMMAND, ...args], (error, out, err) => done({ code: error?.code ?? 0, out, err }));
});

test('a member that differs stays stopped until its operator decides, and admin health names it', async (t) => {
  const members = await Members.of(t, 'stopped', ['n1', 'n2', 'n3']);
  const names = ['n1', 'n2', 'n3'];
  const start = (name: string): ReturnType<Members['start']> => members.start(name, names.filter((other) => other !== name));
  await Promise.all(names.map(start));
  const client = members.client(...names);
  await put(client, 'k');
  const leader = names.map((name) => members.nodes.get(name)?.node).find((node) => node?.standing.role === 'leader');
  const differs = names.find((name) => name !== leader?.name) ?? '';
  const others = names.filter((name) => name !== differs);
  const [data, node] = [dirname(members.file(differs)), members.nodes.get(differs)];
  const digest = leader?.digest;
  if (leader === undefined || !digest || node === undefined) return t.fail('there is a leader');
  await until('it has applied the same', () => node.node.standing.applied >= digest.index && node.node.standing.leader === leader.name);
  // A member drops a digest that it cannot compare yet while another waits, so a leader repeats it.
  const wrong = { index: digest.index, digest: digest.digest.map((byte) => byte ^ 1) };
  let hasHalted = false;
  void node.halted.then(() => { hasHalted = true; });
  await until('it has halted', () => {
    if (!hasHalted) node.node.compare(leader.name, wrong);
    return hasHalted;
  });

  // The others know it before its process ends, and afterwards.
  const why = (await node.halted).message;
  t.regex(why, /^state-differs: .* Replace this member: keep its directory/);
  const problem = `${differs} at ${addressText(members.at(differs))} has stopped for good: ${why}`;
  t.deepEqual((await members.health(...others)).problems, [problem]);
  await members.close(differs);
  t.deepEqual((await members.health(...others)).problems, [problem]);

  // Each start says the same again, also after an editor has changed the file.
  const file = join(data, 'stopped.txt');
  const refused = await t.throwsAsync(start(differs), { instanceOf: InputError });
  t.is(refused?.message, `the node did not start, because it has stopped for good: ${why}. "cutcheck log" prints its entries. To start it as it is, delete ${file}`);
  writeFileSync(file, `\ufeff${readFileSync(file, 'utf8').replaceAll('\n', '\r\n')}\r\n`);
  const { code, err } = await command('node', '--data', data, '--id', differs, '--listen', addressText(members.at(differs)));
  t.deepEqual([code, err], [2, `cutcheck: ${refused?.message}\n`]);
  writeFileSync(file, '');
  await t.throwsAsync(start(differs), { instanceOf: InputError, message: /the file does not say why/ });
  const log = await command('log', data);
  t.is(log.code, 0, log.err);
  t.regex(log.out, /put "k"/);

  // Without the file it starts as it is.
  rmSync(file);
  await start(differs);
  await until('it is a member like the others', async () => (await members.health(...others)).problems.length === 0);
  t.false(existsSync(file));
  client.close();
});
