/** A node and its operator over TLS: who is let in, and what each is told who is not. */
import { execFile, execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import test from 'ava';
import { GroupClient } from '../../../src/server/group-client.js';
import { addressOf, addressText } from '../../../src/server/listen.js';
import { Relay } from '../../../src/server/relay.js';
import { startNode, type RunningNode } from '../../../src/server/running-node.js';
import type { TlsMaterial } from '../../../src/server/server.js';
import { keyValueService } from '../../../src/server/services.js';
import { COMMAND } from '../../tools/kills/process.js';
import { withProgram } from '../../support/with-program.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-tls-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const openssl = (...args: readonly string[]): void => { execFileSync('openssl', args, { cwd: home, stdio: 'pipe' }); };
const KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];

/** An authority with a book of its own, so that its certificates may have any dates. */
function authority(name: string): void {
  mkdirSync(join(home, `${name}.d`));
  writeFileSync(join(home, `${name}.d/index`), '');
  writeFileSync(join(home, `${name}.cnf`), `[ca]\ndefault_ca=it\n[it]\ndatabase=${name}.d/index\nnew_certs_dir=${name}.d\nrand_serial=yes\ndefault_md=sha256\npolicy=any\ncopy_extensions=copy
certificate=${name}.pem\nprivate_key=${name}.key\n[any]\ncommonName=supplied\n`);
  openssl('req', '-x509', ...KEY, '-keyout', `${name}.key`, '-out', `${name}.pem`, '-subj', `/CN=${name}`, '-days', '2');
}

const YESTERDAY_AND_TOMORROW = [-1, 1].map((days) => new Date(Date.now() + days * 86_400_000).toISOString().replace(/[-:T]|\.\d+/g, '')) as [string, string];

/** A certificate with its key, in files of that name. */
function issue(name: string, { by = 'ca', names = 'IP:127.0.0.1,DNS:localhost', dates: [from, to] = YESTERDAY_AND_TOMORROW } = {}): void {
  openssl('req', ...KEY, '-keyout', `${name}.key`, '-out', `${name}.csr`, '-subj', `/CN=${name}`, '-addext', `subjectAltName=${names}`);
  openssl('ca', '-batch', '-notext', '-config', `${by}.cnf`, '-in', `${name}.csr`, '-out', `${name}.pem`, '-startdate', from, '-enddate', to);
}

const material = (name: string, by = 'ca'): TlsMaterial =>
  ({ certificate: readFileSync(join(home, `${name}.pem`)), key: readFileSync(join(home, `${name}.key`)), authority: readFileSync(join(home, `${by}.pem`)) });

interface Ran { readonly code: number; readonly stdout: string; readonly stderr: string }
const cutcheck = (...args: readonly string[]): Promise<Ran> => new Promise((resolve) => {
  execFile(process.execPath, [COMMAND, ...args], { cwd: home }, (error, stdout, stderr) => { resolve({ code: error === null ? 0 : Number(error.code), stdout, stderr }); });
});
const flags = (name: string, ca = 'ca'): readonly string[] => ['--tls-cert', `${name}.pem`, '--tls-key', `${name}.key`, '--tls-ca', `${ca}.pem`];

withProgram('openssl', 'whoever is not reached over TLS is told why, and at once', async (t) => {
  t.timeout(300_000);
  for (const ca of ['ca', 'other-ca']) authority(ca);
  issue('node');
  issue('operator');
  issue('stranger', { by: 'other-ca' });
  issue('elsewhere', { names: 'DNS:elsewhere.example' });
  issue('old', { dates: ['20200101000000Z', '20200201000000Z'] });
  issue('early', { dates: ['20400101000000Z', '20410101000000Z'] });
  const serving = async (name: string | null): Promise<{ readonly port: number; close(): Promise<void> }> => {
    const tls = name === null ? null : material(name);
    const { address: { port }, close } = await startNode({ data: join(home, `${name}.data`), kek: null, raftId: 'n1', listen: addressOf('', 'localhost:0'), tls, tell: () => {} });
    return { port, close };
  };
  const nodes = Object.fromEntries(await Promise.all(['node', 'elsewhere', 'old', 'early', null].map(async (name) => [`${name}`, await serving(name)] as const)));
  const at = (name: string, host = '127.0.0.1'): string => `${host}:${nodes[name]?.port}`;
  // Where waiting is of no use, the command must not wait: its limit is longer than the test may take.
  const patient = ['--timeout', '600000'];
  const cases: readonly (readonly [endpoint: string, args: readonly string[], says: string | null])[] = [
    [at('node'), [...flags('operator'), ...patient], null],
    [at('node', 'localhost'), [...flags('operator'), ...patient], null],
    [at('elsewhere'), [...flags('operator'), ...patient], 'its certificate is not for 127.0.0.1'],
    [at('elsewhere', 'localhost'), [...flags('operator'), ...patient], 'its certificate is not for localhost'],
    [at('old'), [...flags('operator'), ...patient], 'its certificate has expired'],
    [at('early'), [...flags('operator'), ...patient], 'its certificate is not valid yet'],
    [at('node'), [...flags('operator', 'other-ca'), ...patient], 'its certificate was not signed by the authority in --tls-ca'],
    [at('null'), [...flags('operator'), ...patient], 'it does not use TLS, and this side does'],
    [at('node'), [...flags('stranger'), ...patient], 'it does not accept the certificate of this side'],
    [at('node'), patient, 'it requires TLS: use --tls-cert, --tls-key and --tls-ca'],
  ];
  try {
    for (const [endpoint, args, says] of cases) {
      const { code, stderr } = await cutcheck('admin', 'put', 'k', 'v', '--endpoint', endpoint, ...args);
      // The platform has nothing to add either.
      t.deepEqual([code, stderr], says === null ? [0, ''] : [4, `cutcheck: the node at ${endpoint} was not reached: ${says}\n`], `${endpoint} ${args.join(' ')}`);
    }
  } finally {
    await Promise.all(Object.values(nodes).map((node) => node.close()));
  }

  // Files that are not what they should be are named, here and by a node.
  writeFileSync(join(home, 'none.pem'), 'no certificate');
  writeFileSync(join(home, 'marked.pem'), `\ufeff${material('operator').certificate.toString().replaceAll('\n', '\r\n')}`);
  writeFileSync(join(home, 'marked.key'), material('operator').key);
  const files: readonly (readonly [args: readonly string[], says: RegExp])[] = [
    [['--tls-cert', 'none.pem', '--tls-key', 'node.key', '--tls-ca', 'ca.pem'], /--tls-cert: expected a certificate in PEM, got none\.pem, which has none/],
    [['--tls-cert', 'node.pem', '--tls-key', 'node.pem', '--tls-ca', 'ca.pem'], /--tls-key: expected a private key without a passphrase in PEM, got node\.pem/],
    [['--tls-cert', 'node.pem', '--tls-key', 'node.key', '--tls-ca', 'none.pem'], /--tls-ca: expected a certificate in PEM, got none\.pem/],
    [['--tls-cert', 'node.pem', '--tls-key', 'operator.key', '--tls-ca', 'ca.pem'], /--tls-key: expected the key of the certificate in node\.pem, got another in operator\.key/],
  ];
  for (const [args, says] of files) {
    const { code, stderr } = await cutcheck('node', '--data', 'never', ...args);
    t.is(code, 2);
    t.regex(stderr, says);
  }
  // These are read as others are; the node that they lead to has ended.
  const { code, stderr } = await cutcheck('admin', 'status', '--endpoint', at('node'), '--timeout', '1', ...flags('marked'));
  t.deepEqual([code, stderr], [4, `cutcheck: no node answers at ${at('node')}\n`]);
});

withProgram('openssl', 'members speak over TLS, and one without it is named with the cause', async (t) => {
  t.timeout(300_000);
  authority('group-ca');
  issue('members', { by: 'group-ca' });
  const tls = material('members', 'group-ca');
  writeFileSync(join(home, 'group.kek'), Buffer.alloc(32, 1), { mode: 0o600 });
  const relays = [await Relay.start(null), await Relay.start(null)] as const;
  const said: string[] = [];
  const start = async (at: 0 | 1, secret: TlsMaterial | null): Promise<RunningNode> => {
    const other = { name: `m${1 - at}`, address: relays[1 - at as 0 | 1].address };
    const node = await startNode({ data: join(home, `m${at}`), kek: join(home, 'group.kek'), raftId: `m${at}`, listen: addressOf('', '127.0.0.1:0'), tls: secret, peers: [other], tell: (line) => { said.push(line); } });
    relays[at].to = node.address;
    return node;
  };
  const told = async (line: string): Promise<void> => { while (!said.includes(line)) await after(20); };
  const [first, open] = [await start(0, tls), await start(1, null)];
  await told(`the member m1 at ${addressText(relays[1].address)} was not reached: it does not use TLS, and this side does`);
  await told(`the member m0 at ${addressText(relays[0].address)} was not reached: it requires TLS: use --tls-cert, --tls-key and --tls-ca`);
  await open.close();
  const second = await start(1, tls);
  const client = new GroupClient([first.address, second.address], { tls, timeoutMs: 60_000 });
  await t.notThrowsAsync(client.call(keyValueService, 'Put', { key: Buffer.from('k'), value: Buffer.from('v') }));
  client.close();
  await Promise.all([first, second].map((node) => node.close()));
  for (const relay of relays) relay.close();
});

test('a port behind which nobody speaks is one where no node answers', async (t) => {
  const silent = createServer(() => {}).listen(0, '127.0.0.1');
  await new Promise((resolve) => silent.once('listening', resolve));
  const { port } = silent.address() as { readonly port: number };
  const { code, stderr } = await cutcheck('admin', 'status', '--endpoint', `127.0.0.1:${port}`, '--timeout', '300');
  t.deepEqual([code, stderr], [4, `cutcheck: no node answers at 127.0.0.1:${port}\n`]);
  silent.close();
});
