/** The cluster files in inputs/rehearse: correct stores pass however they are started, and a failure names its cause. */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test from 'ava';
import { readClusterFile } from '../../conformance/rehearse/config/file.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { testOnLinux } from '../support/on-linux.js';
import { home, start } from '../support/toy-cluster.js';
import { COMMAND } from '../tools/kills/process.js';

const INPUTS = join(packageRoot(), 'test/rehearse/inputs/rehearse');
const read = (name: string) => readClusterFile(join(INPUTS, `${name}.json`));
const rehearse = (name: string, more = {}) => start(name.replace('/', '-'), { ...read(name), ...more });

for (const name of ['without-exec', 'chatty', 'dev-stderr', 'redirect']) {
  test(`the correct store of ${name}.json passes`, async (t) => {
    const { code, output } = await rehearse(name).ran;
    t.is(code, 0, output);
  });
}

testOnLinux('daemons of "before" run beside the store, and its commands bypass http_proxy', async (t) => {
  const proxy = createServer((_, answer) => answer.writeHead(502).end()).listen(0, '127.0.0.1');
  t.teardown(() => { proxy.close(); });
  await once(proxy, 'listening');
  const env = { http_proxy: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, no_proxy: '', NO_PROXY: '' };
  const { code, output } = await start('daemon', {
    ...read('daemon'),
    cutover: 'curl -fsS -X PUT -d now http://{n1}/keys/cutover',
    before: `sleep 200 & echo $! > {home}/own; ${read('daemon').before?.replace('&', '& echo $! > {home}/detached;')}`,
    took_effect: 'kill $(cat {home}/detached) && grep -q "(sleep) S" /proc/$(cat {home}/own)/stat',
  }, 'none', ['--no-repeat'], env).ran;
  t.is(code, 0, output);
});

test('a node that exits is quoted with its last error and its last lines, at the top of the page', async (t) => {
  const run = rehearse('wrong-cause');
  const { code, output, report } = await run.ran;
  t.is(code, 1, output);
  t.regex(output, /n1 exited unexpectedly: exit code 1: \[ERROR\] the key has 64 bytes, expected 32\n/);
  t.is(report.rounds[0]?.last_lines?.[0]?.lines.at(-1), 'closed segment 30');
  t.regex(readFileSync(join(run.out, 'report.html'), 'utf8'), /<\/h1>\n<p>.*without a fault.*\n<dl class="failed">.*64 bytes[^]*Not tested/);
});

test('a node that runs and refuses reads is quoted with the body of its error, and with what it alone printed', async (t) => {
  const store = `${INPUTS}/store.mjs {id} {port} {dir} {home}`;
  const { code, output } = await start('denies', {
    name: 'denies', ready_text: 'store is ready', client: 'http://{address}/keys/{key}', healthy: 'true',
    start: `exec node ${store}`, restart: `exec node --import ${INPUTS}/denies.mjs ${store}`,
  }).ran;
  t.is(code, 1, output);
  t.regex(output, /n2, queried directly, refuses .*status 403: permission denied/);
  t.regex(output, /n2: WARN the user does not exist \(\d+ times\)/);
  t.notRegex(output, /the disk is slow|got SIGTERM/);
});

test('without /proc, the report says that link faults need Linux', async (t) => {
  const env = { NODE_OPTIONS: `--import ${INPUTS}/without-proc.mjs` };
  const file = { ...read('redirect'), start: read('redirect').start.replace(/ redirect$/, '') };
  const { output, report } = await start('without-proc', file, 'leader-isolated-during', ['--no-repeat'], env).ran;
  t.regex(output, /link\s+faults\s+need\s+Linux/);
  t.notRegex(output, /"start" has to give/);
  t.deepEqual(report.rounds.flatMap(({ slowness }) => slowness ?? []), []);
});

test('a client program or a command that crashes is named, and the store is not accused', async (t) => {
  const [client, command] = await Promise.all([rehearse('client-crashes').ran, start('no-command', { ...read('chatty'), took_effect: 'no-such-program' }).ran]);
  t.deepEqual([client.code, command.code], [4, 4], client.output + command.output);
  t.regex(client.report.problem ?? '', /^the client program exited with code 1: .*(No module named|not found)/);
  t.regex(command.report.problem ?? '', /^the command "took_effect" exited with code 127: .*no-such-program/);
});

for (const name of ['text/dies', 'text/cluster']) {
  test(`the reports of ${name}.json have no control characters, and each JUnit case has a time`, async (t) => {
    const run = rehearse(name);
    await run.ran;
    const [html = '', xml = ''] = ['report.html', 'junit.xml'].map((file) => readFileSync(join(run.out, file), 'utf8'));
    t.notRegex(html + xml, /[^\P{Cc}\n\t]|\p{Bidi_Control}/u);
    t.regex(html, /\\x202e/);
    t.regex(xml, /<testcase /);
    t.notRegex(xml, /<test(case|suite) (?![^\n]*\btime="[\d.]+")/);
  });
}

test('the reports of a run show the control characters in a scenario, and its markup as text', (t) => {
  const out = join(home, 'evil');
  const { status, stdout } = spawnSync(process.execPath, [
    COMMAND, 'run', '--scenarios', join(INPUTS, 'text/scenarios'), '--run', 'extra/mine/**', '--out', out,
  ], { encoding: 'utf8' });
  t.is(status, 1, stdout);
  const [html = '', xml = ''] = ['report.html', 'junit.xml'].map((file) => readFileSync(join(out, file), 'utf8'));
  t.false(/[^\P{Cc}\n\t]|\p{Bidi_Control}/u.test(html + xml));
  t.true(html.includes('\\x202e'));
  t.false(/<img src=x|<script>document.title/.test(html));
});

test('with followers that redirect, all keys are read at 5 nodes and 5,000 keys', (t) => {
  const { stdout, stderr } = spawnSync(process.execPath, [join(INPUTS, 'redirect-reads.mjs'), packageRoot()], { encoding: 'utf8' });
  t.deepEqual(stdout.match(/\d+(?= could not)/g), Array.from({ length: 8 }, () => '0'), stderr);
});
