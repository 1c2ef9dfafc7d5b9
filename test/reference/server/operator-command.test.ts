/** The operator's command: first words, JSON and exit codes, as a script meets them. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync, readdirSync, readFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { Command } from 'commander';
import { addressOption } from '../../../conformance/cli/node/flags.js';
import { peersOf, peerText } from '../../../src/server/known-members.js';
import { addressText } from '../../../src/server/listen.js';
import { startNode } from '../../../src/server/running-node.js';
import { COMMAND } from '../../tools/kills/process.js';
import type { RaftIndex } from '../../../src/base/ids.js';
import { Replica } from '../../../src/node/replica.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import { openLevelStore } from '../../../src/ports/store-level.js';
import { manyCommands } from '../../support/many-commands.js';
import { applied, bootstrap, clock, cutover, kek, logOf, NEXT, random, request, rotation, sound } from '../../support/replica-logs.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-operator-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

interface Ran { readonly code: number; readonly stdout: string; readonly stderr: string }

/** @param more what comes on standard input, and what the environment has besides */
const ran = (args: readonly string[], { input = '', env = {} }: { readonly input?: string | Buffer; readonly env?: NodeJS.ProcessEnv } = {}): Promise<Ran & { readonly bytes: Buffer }> =>
  new Promise((resolve) => {
    const child = execFile(process.execPath, [COMMAND, ...args], { cwd: home, encoding: 'buffer', env: { ...process.env, ...env } }, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : Number(error.code), stdout: stdout.toString(), stderr: stderr.toString(), bytes: stdout });
    });
    child.stdin?.end(input);
  });

test('a list of addresses is read as people type it, and as files and CI systems leave it', async (t) => {
  const node = await startNode({ data: join(home, 'listed'), kek: null, raftId: 'n1', listen: { host: '127.0.0.1', port: 0 }, tls: null, tell: () => {} });
  t.teardown(() => node.close());
  // A member that is down: a socket of this test that hangs up on each caller.
  const down = createServer((socket) => { socket.destroy(); });
  await new Promise<void>((resolve) => { down.listen(0, '127.0.0.1', resolve); });
  t.teardown(() => { down.close(); });
  const [at, { port: gone }] = [addressText(node.address), down.address() as AddressInfo];
  const members = `id=n1 address=${at} role=leader\n`;
  for (const list of [`127.0.0.1:${gone}, ${at}`, ` ${at}`, `${at},`, ` 127.0.0.1:${gone} ,\n${at}\r\n`]) {
    const [byOption, byVariable] = await Promise.all([ran(['admin', 'members', '--endpoint', list]), ran(['admin', 'members'], { env: { CUTCHECK_ADDRESS: list } })]);
    t.deepEqual([byOption.code, byOption.stdout, byVariable.code, byVariable.stdout], [0, members, 0, members], JSON.stringify(list));
  }
  t.is((await ran(['admin', 'members'], { env: { CUTCHECK_ADDRESS: 'nowhere' } })).stderr, 'cutcheck: CUTCHECK_ADDRESS: expected HOST:PORT, got "nowhere"\n');
  t.is((await ran(['admin', 'members', '--endpoint', ''], { env: { CUTCHECK_ADDRESS: at } })).stderr, 'cutcheck: --endpoint: expected HOST:PORT, got ""\n');
  // Nothing is called here: only what the option comes to is asked.
  process.env['CUTCHECK_ADDRESS'] = ' ';
  t.is(new Command().addOption(addressOption('--endpoint', '')).parse([], { from: 'user' }).opts()['endpoint'], '127.0.0.1:50051', 'an empty variable is none');
  t.deepEqual(peersOf('--peer', 'n2=127.0.0.1:2, n3=127.0.0.1:3\r\n').map(peerText), ['n2=127.0.0.1:2', 'n3=127.0.0.1:3']);
});

test('an operator is told in one word what happened, and a script by the exit code', async (t) => {
  const kek = join(home, 'node.kek');
  const node = await startNode({ data: join(home, 'node'), kek: null, raftId: 'n1', listen: { host: '127.0.0.1', port: 0 }, tls: null, tell: () => {} });
  const at = ['--endpoint', addressText(node.address)];
  writeFileSync(join(home, 'as-hex'), `${'a1'.repeat(32)}\r\n`, { mode: 0o600 });
  writeFileSync(join(home, 'as-base64'), `${Buffer.alloc(32, 'k').toString('base64')}\n`, { mode: 0o600 });
  writeFileSync(join(home, 'open-to-all'), Buffer.alloc(32), { mode: 0o644 });
  try {
    const steps: readonly (readonly [args: readonly string[], code: number, says: RegExp])[] = [
      [['status'], 0, /^capability:\n(  \w+=.*\n)+sidecar_state: unavailable \(not-bootstrapped: .*\)\n$/],
      [['enable-raft-envelope'], 1, /^cutcheck: EnableRaftEnvelope: FAILED_PRECONDITION: not-bootstrapped: /],
      [['rotate-dek', '--purpose', 'raft', '--kek', kek], 1, /^cutcheck: GetSidecarState: FAILED_PRECONDITION: /],
      [['bootstrap', '--kek', join(home, 'open-to-all')], 2, /^cutcheck: --kek: kek-file-permissions: /],
      [['bootstrap', '--kek', join(home, 'as-hex')], 2, /^cutcheck: --kek: kek-length: .*\. It looks like a key in hex\. The file needs its 32 bytes: xxd -r -p FILE > NEW writes them\n$/],
      [['bootstrap', '--kek', join(home, 'as-base64')], 2, /It looks like a key in base64\. .* base64 -d FILE > NEW/],
      [['bootstrap', '--kek', kek, '--raft-dek-id', '0'], 2, /^cutcheck: the id of a key: expected a number from 1 to /],
      [['bootstrap', '--kek', kek, '--writer', 'n1'], 2, /^cutcheck: --writer: expected FULL_NODE_ID:EPOCH, got "n1"/],
      [['bootstrap', '--kek', kek, '--writer', '626980046172116160:0'], 0, /^bootstrapped storage_dek_id=1 raft_dek_id=2 writers=1 applied_index=2\n$/],
      [['bootstrap', '--kek', kek], 0, /^already-bootstrapped storage_dek_id=1 raft_dek_id=2 writers=1 applied_index=2\n$/],
      [['bootstrap', '--kek', kek, '--raft-dek-id', '5'], 1, /^cutcheck: BootstrapEncryption: FAILED_PRECONDITION: apply-refused: raft dek_id: expected 2, which is active, got 5 /],
      [['rotate-dek', '--purpose', 'raft', '--kek', kek], 0, /^rotated purpose=raft dek_id=3 applied_index=3\n$/],
      [['register-writer', '--dek-id', '3'], 0, /^registered dek_id=3 applied_index=4\n$/],
      [['status'], 0, /\n {2}active_raft_id=3\n[\s\S]*\n {2}wrapped_dek_ids=\[1,2,3\]\n|\n {2}wrapped_dek_ids=\[1,2,3\]\n[\s\S]*\n {2}active_raft_id=3\n/],
      [['remove-member', 'N1'], 0, /^not-a-member id=N1 members=n1 applied_index=0\n$/],
      [['get', 'nothing'], 1, /^cutcheck: there is no key "nothing"\n$/],
      [['put', 'k', 'v', '--tls-cert', 'x'], 2, /^cutcheck: --tls-cert, --tls-key and --tls-ca: expected all three/],
      [['put', 'k', 'v', '--timeout', 'soon'], 2, /^cutcheck: --timeout: /],
      [['put', 'k'], 2, /^cutcheck: put: expected a value or --file, got neither\n$/],
      [['put', 'k', 'v', '--file', 'kek'], 2, /^cutcheck: put: expected a value or --file, got both\n$/],
      [['put', 'k', '--file', 'nowhere'], 2, /^cutcheck: --file: expected a file that can be read, got nowhere \(ENOENT\)\n$/],
    ];
    const answers = await manyCommands(steps.map(([args]) => ['admin', ...args, ...at]), home);
    for (const [nth, [args, code, says]] of steps.entries()) {
      const told = answers[nth] ?? { code: -1, stdout: '', stderr: '' };
      t.is(told.code, code, `${args.join(' ')}: ${told.stderr}`);
      t.regex(code === 0 ? told.stdout : told.stderr, says, args.join(' '));
      t.is(code === 0 ? told.stderr : told.stdout, '', args.join(' '));
    }
    // Any bytes come out as they went in.
    const bytes = Buffer.from([0, 1, 0xff, 0x0d, 0x0a, 0x20, 0x0a]);
    writeFileSync(join(home, 'value'), bytes);
    const json = async (...lines: readonly (readonly string[])[]): Promise<unknown[]> =>
      (await manyCommands(lines.map((args) => ['admin', ...args, ...at, '--json']), home)).map(({ stdout }) => JSON.parse(stdout) as unknown);
    const [put, got, status, , file] = await json(['put', 'k', 'v'], ['get', 'k'], ['status'], ['put', 'file', '--file', 'value'], ['get', 'file']);
    t.deepEqual([put, got], [{ outcome: 'stored', applied_index: '5' }, { found: true, value: 'v' }]);
    t.like(status, { capability: { encryption_capable: true, applied_index: '5' }, sidecar_state: { wrapped_dek_ids: [1, 2, 3], active_raft_id: 3 } });
    t.deepEqual(file, { found: true, value_base64: bytes.toString('base64') });
    t.is((await ran(['admin', 'put', 'piped', '--file', '-', ...at], { input: bytes })).code, 0);
    t.deepEqual((await ran(['admin', 'get', 'piped', ...at])).bytes, bytes);
    const long = await ran(['admin', 'put', 'long', '--file', '-', ...at], { input: Buffer.alloc(2 ** 20) });
    t.deepEqual([long.code, long.stderr], [1, 'cutcheck: Put: RESOURCE_EXHAUSTED: expected a request of at most 1048576 bytes, got 1048586\n']);
    // A file without an end: the command must not read all of it.
    const endless = await ran(['admin', 'put', 'long', '--file', '/dev/zero', ...at]);
    t.deepEqual([endless.code, endless.stderr], [1, 'cutcheck: Put: RESOURCE_EXHAUSTED: expected a request of at most 1048576 bytes, got a longer value from --file\n']);

    const [values, logged] = await manyCommands([['log', 'node', '--values'], ['log', join(home, 'node'), '--json']], home);
    t.regex(values?.stdout ?? '', /\n {4}7 {5}1 {2}plaintext {2}put "piped", hex 0001ff0d0a200a\n$/);
    const log = JSON.parse(logged?.stdout ?? '') as readonly object[];
    t.like(log[4], { index: '5', term: '1', form: 'plain', kind: 'put', put: { key: 'k', bytes: 1 } });
    t.is(log.length, 7);
    const nowhere = await ran(['log', 'node'], { env: { TMPDIR: join(home, 'nowhere') } });
    t.is(nowhere.code, 2);
    t.regex(nowhere.stderr, /nowhere: a copy of the log could not be written there \(ENOENT\)\. Name another directory in TMPDIR\n$/);
  } finally {
    await node.close();
  }
  const [table = ''] = readdirSync(join(home, 'node', 'log')).filter((name) => name.endsWith('.log'));
  writeFileSync(join(home, 'node', 'log', table), readFileSync(join(home, 'node', 'log', table)).fill(0, 100, 120));
  const [nobody, elsewhere, damaged] = await manyCommands([['admin', 'put', 'k', 'v', ...at, '--timeout', '300'], ['log', home], ['log', 'node']], home);
  t.deepEqual([nobody?.code, nobody?.stderr], [4, `cutcheck: no node answers at ${addressText(node.address)}\n`]);
  t.deepEqual([elsewhere?.code, damaged?.code], [2, 2]);
  t.regex(damaged?.stderr ?? '', /^cutcheck: node: log-unreadable: node\/log\/\d+\.log: expected the bytes that were written, got .*cutcheck book backup/);
});

test('the log shows one cutover: an entry whose key was not active any more changed nothing', async (t) => {
  const directory = join(home, 'stale');
  const replica = await Replica.open(sound, { files: posixFiles, openStore: openLevelStore, clock, random, sync: true }, { directory, kek });
  const log = logOf([bootstrap(), rotation(0x01, NEXT, 2), cutover(), request('a'), cutover(0, NEXT), { sealed: request('b'), under: NEXT }]);
  t.regex(await applied(replica, log), /^1 apply, .*6 apply$/);
  t.is(replica.state().cutover, 5n as RaftIndex);
  await replica.close();
  const [text, json] = await manyCommands([['log', directory], ['log', directory, '--json']], home);
  t.regex(text?.stdout ?? '', /\n {4}3 {5}1 {2}plaintext {2}cutover that changed nothing\n.*\n {4}5 {5}1 {2}cutover {4}later entries are encrypted, first with key 9\n/);
  t.deepEqual((JSON.parse(json?.stdout ?? '') as { form: string }[]).map(({ form }) => form), ['plain', 'plain', 'plain', 'plain', 'cutover', 'sealed']);
});
