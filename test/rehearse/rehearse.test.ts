/** `cutcheck rehearse`: what it leaves when it is interrupted, and what it says of a wrong cluster file. Its verdicts are in rehearse-verdicts. */
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import test from 'ava';
import { readClusterFile } from '../../conformance/rehearse/config/file.js';
import type { ClusterFile } from '../../conformance/rehearse/config/schema.js';
import { EXAMPLE } from '../../conformance/rehearse/config/example.js';
import { Cluster } from '../../conformance/rehearse/cluster/cluster.js';
import { Processes } from '../../conformance/rehearse/cluster/processes.js';
import { storeOf } from '../../conformance/rehearse/clients/store.js';
import { unusedEntries } from '../../conformance/rehearse/config/unused.js';
import { home, start, TOY } from '../support/toy-cluster.js';
import { alive } from '../support/puppet-run.js';
import { rehearsal } from '../../conformance/rehearse/report/schema.js';
import { cutcheck } from '../support/command.js';

for (const [signal, exitCode] of [['SIGINT', 130], ['SIGQUIT', 131]] as const) {
  test(`after ${signal}, no process and no file is left`, async (t) => {
    const run = start(signal, { ...TOY, start: 'echo ready {port} {dir}; touch {home}/../runs; sleep 1000; true' });
    while (!existsSync(join(run.temporary, 'runs'))) await after(50);
    t.true(alive(run.temporary).length > 0);
    run.kill(signal);
    const { code, output, report } = await run.ran;
    t.is(code, exitCode, output);
    t.notThrows(() => rehearsal.parse(report));
    t.deepEqual([report.verdict, report.problem], ['undecided', `interrupted by ${signal}`]);
    t.deepEqual([alive(run.temporary), readdirSync(run.temporary)], [[], ['runs']]);
  });
}

test('a mistake in the cluster file gets one sentence', (t) => {
  const path = join(home, 'wrong.json');
  const said = (text: string | object): string => {
    writeFileSync(path, typeof text === 'string' ? text : JSON.stringify(text));
    return t.throws(() => readClusterFile(path))?.message.slice(path.length).replace(/^(, line \d+)?: /, '') ?? '';
  };
  t.is(said({ ...TOY, strat: 'x' }), 'there is no entry "strat"; did you mean "start"?');
  t.regex(said({ ...TOY, start: undefined }), /^the entry "start" is missing \(Shell command: starts a node/);
  t.regex(said({ ...TOY, nodes: 'three' }), /^nodes: expected number, received string/);
  t.is(said({ ...TOY, read: 'cat {kee}' }), 'read: there is no placeholder {kee}; did you mean {key}?');
  t.is(said({ ...TOY, start: 'sleep {port}' }), 'start: expected {dir}, the directory for the data of the node, got none: each node needs its own');
  t.is(said({ ...TOY, read: 'curl http://db.example.org/{key}' }), 'read: expected addresses of this machine only, got db.example.org; --any-address allows others');
  t.is(said({ ...TOY, start: 'x {dir} {port} --listen 0.0.0.0' }), 'start: expected addresses of this machine only, got 0.0.0.0; --any-address allows others');
  const { cutover: _cutover, ...uncut } = TOY;
  t.is(said(uncut), 'expected "cutover" or "restart", got neither');
  t.regex(said({ ...uncut, restart: TOY.start }), /^healthy: expected a command that tells when the next node can be restarted/);
  t.regex(said({ ...TOY, restart: 'sleep {port}', healthy: 'true' }), /^restart: expected \{dir\}/);
  t.is(said({ ...TOY, client: 'mine', client_for: ['read'], write: undefined }), 'write: expected a command, since "client_for" leaves "write" out, got nothing');
  t.is(said({ ...TOY, client_for: ['read'] }), 'client_for: expected a program in "client", got none');
  t.regex(said({ ...TOY, client: 'mine', client_for: ['reads'] }), /^client_for\.0: /);
  t.regex(said('{"name": }'), /^expected JSON, and /);
  t.is(said('[]'), 'expected an object with the entries of a cluster file');
  writeFileSync(path, `\ufeff${EXAMPLE.replaceAll('\n', '\r\n')}`);
  t.is(readClusterFile(path).name, 'bundled group');
});

test('the file of --init survives its first edit, and a mistake is named with its line', (t) => {
  const path = join(home, 'edited.json');
  const read = (text: string): ClusterFile => {
    writeFileSync(path, text);
    return readClusterFile(path);
  };
  const said = (text: string): string => t.throws(() => read(text))?.message.slice(path.length) ?? '';
  const lines = EXAMPLE.trimEnd().split('\n');
  const at = (text: string): number => lines.findIndex((line) => line.includes(text)) + 1;
  // Without its last entry, with a comment behind an entry, and in the encoding of some editors.
  t.is(read(lines.filter((line) => !line.includes('"snapshot_text"')).join('\n')).snapshot_text, undefined);
  t.deepEqual(read(EXAMPLE.replace('["log"],', '["log"], // the log\n /* all of it */')).log_files, ['log']);
  t.is(read(EXAMPLE.replace('"bundled group"', '"http://{n1} // no comment"')).name, 'http://{n1} // no comment');
  writeFileSync(path, Buffer.from(`\ufeff${EXAMPLE}`, 'utf16le'));
  t.is(readClusterFile(path).name, 'bundled group');

  t.is(said(EXAMPLE.replace('  "read":', '  "write": "x",\n  "read":')), `, line ${at('"read"')}: expected each entry once, got "write" in line ${at('"write"')} too: delete one of them`);
  t.is(said(EXAMPLE.replace('transfer-leader {id}"', 'transfer-leader {id}').replace('members --endpoint {addresses} |', 'members {adresses} |')), `, line ${at('"leader"')}: leader: there is no placeholder {adresses}; did you mean {addresses}?`);
  t.is(said(EXAMPLE.replace('"bundled group",', '"bundled group"')), `, line ${at('"before"')}: expected JSON, and a comma is missing after line ${at('"name"')}: ${lines[at('"before"') - 1]?.trim()}`);
  t.regex(said(EXAMPLE.replace('// Without', '# Without')), new RegExp(`^, line ${at('// Without')}: expected JSON, and comments begin with //`));
});

test('a placeholder is filled in, or refused before the start', (t) => {
  const path = join(home, 'placeholders.json');
  const said = (more: object): string => {
    writeFileSync(path, JSON.stringify({ ...TOY, ...more }));
    return t.throws(() => readClusterFile(path))?.message.replace(/^.*?, line \d+: /, '') ?? '';
  };
  t.is(said({ cutover: 'echo {address}' }), 'cutover: {address} refers to one node, but this command runs once for the whole cluster; use {n1} for the address of one node, or {addresses} for all, with commas');
  t.is(said({ leader: 'echo {port2}' }), 'leader: {port2} refers to one node, but this command runs once for the whole cluster; use {n1_2} for the address of one node, or {addresses2} for all, with commas');
  t.is(said({ before: 'ls {dir}' }), 'before: {dir} refers to one node, but this command runs once for the whole cluster');
  t.is(said({ cutover: 'echo {key}' }), 'cutover: {key} belongs to "write" and "read", and is not known here');
  t.is(said({ cutover: 'echo {n2}' }), 'cutover: there is no node for {n2}: the cluster has 1');
  t.is(said({ peer: '{addresses}' }), 'peer: {addresses} is not known here: this text is for one other node, with {id} and {address}');
  // All commands of a list are looked at, also for addresses that are not those of this machine.
  const restart = [TOY.start, `${TOY.start} {kee}`];
  t.is(said({ restart, healthy: 'true' }), 'restart: there is no placeholder {kee}; did you mean {key}?');
  t.is(said({ restart: [TOY.start, `echo 0.0.0.0; ${TOY.start}`], healthy: 'true' }), 'restart: expected addresses of this machine only, got 0.0.0.0; --any-address allows others');
  t.is(said({ restart: [], healthy: 'true' }), 'restart: expected a command, or a list of one to nine commands');

  // What belongs to the shell or to curl stays, and a URL may have a user and a password.
  writeFileSync(path, JSON.stringify({ ...TOY, cutover: 'curl -w %{http_code} http://user:password@{n1}/ ${name}' }));
  t.is(readClusterFile(path).cutover, 'curl -w %{http_code} http://user:password@{n1}/ ${name}');
});

test('"write" and "read" know the node whose turn it is', async (t) => {
  const directory = join(home, 'turns');
  mkdirSync(directory);
  const processes = new Processes(directory);
  const cluster = await Cluster.start({ ...TOY, nodes: 2, read: 'echo {address}' } as ClusterFile, directory, processes, null);
  t.teardown(() => { processes.end(); cluster.close(); });
  const store = storeOf(cluster);
  const [first, second] = [await store.read('k'), await store.read('k')];
  t.deepEqual([first, second].sort(), cluster.members.map(({ ports: [port] }) => `127.0.0.1:${port}`).sort());
});

test('an entry that another one makes useless is named', (t) => {
  const file: ClusterFile = { ...TOY, absent: 'none' };
  t.deepEqual(unusedEntries(file), []);
  t.deepEqual(unusedEntries({ ...file, client: 'redis://{address}' }), ['not used: write, read, absent; "client" makes these calls']);
  t.deepEqual(unusedEntries({ ...file, client: 'mine', client_for: ['write', 'cutover'] }), ['not used: write, cutover; "client" makes these calls']);
  t.deepEqual(unusedEntries({ ...file, client: 'mine', ready_command: 'true', peer: 'x', add: 'y' }), [
    'not used: write, read, absent; "client" makes these calls', 'not used: ready_command; the file has "ready_text"', 'not used: peer; no command has {peers}', 'not used: add; the file has no "join"',
  ]);
});

test('a node has as many ports as the commands name, and the others reach each of them by a relay', async (t) => {
  const directory = join(home, 'ports');
  mkdirSync(directory);
  const processes = new Processes(directory);
  const file: ClusterFile = { ...TOY, nodes: 2, start: 'echo ready {id} {dir} {port} {port2} {n1_2} {n2_2} {peers} {address3}; exec sleep 1000', peer: '{id}={address2}' };
  const cluster = await Cluster.start(file, directory, processes, null);
  t.teardown(() => { processes.end(); cluster.close(); });
  const [n1, n2] = cluster.members;
  const [own, relay] = [`127.0.0.1:${n1?.ports[1]}`, `127.0.0.1:${cluster.links.portOf('n2', 1)}`];
  t.is(n1?.running?.output.trim(), `ready n1 ${n1?.dir} ${n1?.ports[0]} ${n1?.ports[1]} ${own} ${relay} n2=${relay} 127.0.0.1:${n1?.ports[2]}`);
  t.is(new Set([...n1?.ports ?? [], ...n2?.ports ?? []]).size, 6);
  t.is(cluster.fill('{addresses2}'), `${own},127.0.0.1:${n2?.ports[1]}`);
  // Who is to reach n2 alone finds it under every name.
  t.is(cluster.fill('{addresses2} {n1_2}', undefined, cluster.only([...n2 === undefined ? [] : [n2]])), `127.0.0.1:${n2?.ports[1]} 127.0.0.1:${n2?.ports[1]}`);
});

test.serial('an example is written into a new directory only', async (t) => {
  const write = async (...words: readonly string[]): Promise<string> => {
    const { code, stderr } = await cutcheck(['rehearse', '--example', ...words], { cwd: home });
    return `${code} ${stderr.trim()}`;
  };
  t.is(await write('nats', 'my nats'), "0 cutcheck: wrote the example nats. Try it: cutcheck rehearse 'my nats/cluster.json' --faults none");
  t.is(readClusterFile(join(home, 'my nats/cluster.json')).name, 'NATS JetStream');
  t.regex(await write('etcd', 'my nats'), /^2 .*my nats: expected a new or an empty directory, got existing files; name another/);
  t.regex(await write('consul'), /^2 .*there is no example "consul"; there are: nats, etcd, zookeeper/);
});

test('a node that is ready only after it was added joins with "join_ready"', async (t) => {
  const directory = join(home, 'joins');
  mkdirSync(directory);
  const processes = new Processes(directory);
  const file: ClusterFile = { ...TOY, join: 'until test -e {home}/added; do sleep 0.05; done; echo ready {id} {port} {dir}; exec sleep 1000', join_ready: 'test {id} = n2', add: 'test {id} = n2 && touch {home}/added' };
  const cluster = await Cluster.start(file, directory, processes, null);
  t.teardown(() => { processes.end(); cluster.close(); });
  t.deepEqual(await cluster.join(), { id: 'n2', said: null });
  t.regex(cluster.member('n2')?.running?.output ?? '', /^ready n2/);
});
