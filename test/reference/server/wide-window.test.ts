/** The receive window of a server, as its client hears of it. It decides how fast members write to each other over a long distance. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import http2 from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { NodeServer, type TlsMaterial } from '../../../src/server/server.js';
import { WINDOW } from '../../../src/server/wide-window.js';
import { withProgram } from '../../support/with-program.js';

async function opens(t: ExecutionContext, tls: TlsMaterial | null): Promise<void> {
  t.timeout(60_000);
  const server = new NodeServer((error) => { t.fail(String(error)); });
  const port = await server.listen({ host: '127.0.0.1', port: 0 }, tls);
  const session = http2.connect(`${tls === null ? 'http' : 'https'}://127.0.0.1:${port}`, tls === null ? {} : { ca: tls.authority, cert: tls.certificate, key: tls.key });
  t.teardown(async () => {
    session.destroy();
    await server.close(0);
  });
  await new Promise<void>((resolve, reject) => { session.once('remoteSettings', () => { resolve(); }).once('error', reject); });
  t.is(session.remoteSettings.initialWindowSize, WINDOW, 'for each call');
  // The window of the connection comes after the settings.
  for (let looks = 0; looks < 1_000 && session.state.remoteWindowSize !== WINDOW; looks += 1) await after(5);
  t.is(session.state.remoteWindowSize, WINDOW, 'for all calls together');
}

test('a member may send several long messages before it hears from the other one', async (t) => {
  const { createServer, createSecureServer } = http2;
  await Promise.all([opens(t, null), opens(t, null)]);
  t.deepEqual([http2.createServer, http2.createSecureServer], [createServer, createSecureServer], 'other servers of the process are as Node makes them');
});

withProgram('openssl', 'over TLS too', async (t) => {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-window-'));
  t.teardown(() => rmSync(home, { recursive: true, force: true }));
  execFileSync('openssl', ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', 'key', '-out', 'pem', '-subj', '/CN=n1', '-addext', 'subjectAltName=IP:127.0.0.1'], { cwd: home, stdio: 'pipe' });
  const certificate = readFileSync(join(home, 'pem'));
  await opens(t, { certificate, key: readFileSync(join(home, 'key')), authority: certificate });
});
