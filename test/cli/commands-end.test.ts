/**
 * Every command ends by itself, also where what it waits for never comes: here each fails in the way that is likeliest to hang it. A new command needs a row.
 *
 * All servers, programs and files are those of this test.
 */
import { execFileSync, spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttp2Server } from 'node:http2';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { COMMANDS } from '../../conformance/cli/commands.js';
import { NODE_COMMANDS } from '../../conformance/cli/node-commands.js';
import { COMMAND } from '../tools/kills/process.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-ends-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

/** What hangs is killed after this time, and has failed. */
const LIMIT_MS = 120_000;
const own = (name: string, text: string, mode = 0o600): string => {
  writeFileSync(join(home, name), text);
  chmodSync(join(home, name), mode);
  return join(home, name);
};

const silent = own('silent.mjs', "process.on('SIGTERM', () => {}); setInterval(() => {}, 1000);");
const kek = own('kek', 'k'.repeat(32));
mkdirSync(join(home, 'pipes'));
for (const name of ['one.json', 'two.jsonl']) execFileSync('mkfifo', [join(home, 'pipes', name)]);
const pipes = join(home, 'pipes');
// Java that starts, and then neither says anything nor ends.
mkdirSync(join(home, 'java/bin'), { recursive: true });
own('java/bin/java', '#!/bin/sh\nif [ "$1" = -version ]; then echo \'openjdk version "17.0.1"\' >&2; exit 0; fi\ntrap "" TERM INT HUP\nwhile :; do sleep 1; done\n', 0o755);
const java = { JAVA_HOME: join(home, 'java'), TLA2TOOLS_JAR: own('tlc.jar', '') };
const spec = own('a.tla', '---- MODULE a ----\nVARIABLE x\nInit == x = 0\nNext == x\' = x\n====\n');
own('a.cfg', 'INIT Init\nNEXT Next\n');
// A browser that never comes.
mkdirSync(join(home, 'bin'));
own('bin/xdg-open', '#!/bin/sh\nexec sleep 20\n', 0o755);
mkdirSync(join(home, 'group'));
own('group/n1', 'a file in the place of a directory');

/** A server of this test that takes connections, and never answers. */
async function mute(server: Server | ReturnType<typeof createHttp2Server>): Promise<string> {
  await new Promise<void>((resolve) => { server.listen(0, '127.0.0.1', resolve); });
  server.unref();
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

interface Row { readonly args: readonly string[]; readonly code: number; readonly says: RegExp; readonly env?: NodeJS.ProcessEnv; readonly input?: string }

/** How it ended, by itself; null: it had to be killed. */
const ended = ({ args, env = {}, input = '' }: Row): Promise<{ readonly code: number | null; readonly said: string }> => new Promise((resolve) => {
  const child = spawn(process.execPath, [COMMAND, ...args], { cwd: home, env: { ...process.env, ...env } });
  let said = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => { said += chunk.toString(); });
  const limit = setTimeout(() => child.kill('SIGKILL'), LIMIT_MS);
  child.once('close', (code) => {
    clearTimeout(limit);
    resolve({ code, said });
  });
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
});

test('every command ends where it fails', async (t) => {
  t.timeout(10 * LIMIT_MS);
  const [port, http2] = [await mute(createServer(() => undefined)), await mute(createHttp2Server().on('stream', () => undefined))];
  const rows: Readonly<Record<keyof typeof COMMANDS | Exclude<(typeof NODE_COMMANDS)[number], 'rehearse'>, readonly Row[]>> = {
    'run': [{ args: ['run', '--out', 'report', '--', process.execPath, silent], code: 4, says: /did not answer hello/ }],
    'replay': [
      { args: ['replay', 'cutover/recorded', '--', process.execPath, silent], code: 4, says: /did not answer hello/ },
      { args: ['replay', 'cutover/recorded', '--step'], code: 0, says: /nothing failed/ },
    ],
    'explore': [{ args: ['explore', '--histories', '1', '--', process.execPath, silent], code: 4, says: /did not answer hello/ }],
    'init': [{ args: ['init', 'typescript', pipes], code: 2, says: /which has one\.json/ }],
    'list': [{ args: ['list', '--scenarios', pipes], code: 2, says: /got a pipe/ }],
    'show': [{ args: ['show', 'extra/a/b', '--vectors', pipes], code: 2, says: /got a pipe/ }],
    'vectors': [{ args: ['vectors', 'import', pipes, '--into', 'out'], code: 2, says: /got a pipe/ }],
    'explain': [{ args: ['explain', 'nothing'], code: 2, says: /"nothing"/ }],
    'selftest': [{ args: ['selftest', '--mutant', 'nothing'], code: 2, says: /no mutant "nothing"/ }],
    'model': [{ args: ['model', 'cutover', '--for', '1s'], env: java, code: 6, says: /TLC was killed/ }],
    'check': [{ args: ['check', spec, '--for', '1s'], env: java, code: 6, says: /TLC was killed/ }],
    'trace': [{ args: ['trace', 'verify', own('none.ndjson', ''), '--module', spec], env: java, code: 2, says: /expected an event on each line/ }],
    'book': existsSync(join(packageRoot(), 'dist/book/index.html')) ? [{ args: ['book'], env: { DISPLAY: ':0', PATH: `${join(home, 'bin')}:${process.env['PATH'] ?? ''}` }, code: 0, says: /^file:/ }]
      : [{ args: ['book', 'nothing'], code: 2, says: /"nothing"/ }],
    'node': [
      { args: ['node', '--data', 'n1', '--kek', kek, '--listen', port], code: 1, says: /another process uses it/ },
      { args: ['node', '--data', 'n2', '--kek', kek, '--listen', '127.0.0.1:0', '--id', 'n2', '--join', '--peer', `n1=${port}`], code: 1, says: /could not get the membership from any peer/ },
    ],
    'group': [{ args: ['group', 'group', '--listen', '127.0.0.1:0'], code: 1, says: /n1 exited/ }],
    'audit': [{ args: ['audit', pipes], code: 2, says: /expected \.json, \.jsonl or \.ndjson files in it, got none/ }],
    'log': [{ args: ['log', pipes], code: 2, says: /without a log/ }],
    'admin': [
      { args: ['admin', 'put', 'k', 'v', '--timeout', '500', '--endpoint', port], code: 4, says: /no node answers/ },
      { args: ['admin', 'client', '--timeout', '500', '--endpoint', http2], input: '{"id": 1, "read": "k"}\n', code: 4, says: /no node answers/ },
      { args: ['admin', 'add-member', `n2=${port}`, '--timeout', '500', '--endpoint', `${port}, ${http2}`], code: 4, says: /no node answers/ },
    ],
  };
  const all = Object.values(rows).flat();
  // Two at a time: most of them wait.
  const next = all.values();
  await Promise.all([1, 2].map(async () => {
    for (const row of next) {
      const { code, said } = await ended(row);
      t.is(code, row.code, `${row.args.join(' ')}: ${said}`);
      t.regex(said, row.says, row.args.join(' '));
    }
  }));
});

test('a group ends though one of its nodes does not stop', async (t) => {
  t.timeout(LIMIT_MS);
  const group = spawn(process.execPath, [COMMAND, 'group', 'stopped', '--listen', '127.0.0.1:0'], { cwd: home, stdio: ['ignore', 'pipe', 'ignore'] });
  let said = '';
  await new Promise<void>((resolve) => group.stdout.on('data', (chunk: Buffer) => {
    said += chunk.toString();
    if (said.match(/^ready id=/gm)?.length === 3) resolve();
  }));
  const pid = Number(/^ready id=n2 .* pid=(\d+)$/m.exec(said)?.[1]);
  // Where this fails, it leaves no node.
  t.teardown(() => { try { process.kill(pid, 'SIGKILL'); } catch { /* it is gone */ } });
  process.kill(pid, 'SIGSTOP');
  const end = new Promise((resolve) => group.once('close', resolve));
  group.kill('SIGTERM');
  t.is(await end, 0);
  t.throws(() => process.kill(pid, 0), { code: 'ESRCH' });
});
