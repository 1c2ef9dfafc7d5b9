/** Which line names a cause, what a node alone has printed, and the inputs that `audit` and cluster files got wrong. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { audit } from '../../conformance/rehearse/audit.js';
import { tellingLine } from '../../conformance/rehearse/cluster/log-lines.js';
import { Printed } from '../../conformance/rehearse/cluster/printed.js';
import { readClusterFile } from '../../conformance/rehearse/config/file.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { home, TOY } from '../support/toy-cluster.js';
import { COMMAND } from '../tools/kills/process.js';

const INPUTS = join(packageRoot(), 'test/rehearse/inputs');
const written = (name: string, text: string) => { writeFileSync(join(home, name), text); return join(home, name); };

test('the cause is the last message of level error, with its continuation lines', (t) => {
  t.is(tellingLine('Encrypt: TLS off\n  [ERROR] early\n  [ERROR] 2 errors occurred:\n\t* key size\n  [INFO] failed over'), '[ERROR] 2 errors occurred: * key size');
  t.is(tellingLine(`{"level":"warn","msg":"refused"}\npanic: v2 WAL\n\n${'goroutine 1 [running]:\nmain.f()\n'.repeat(2_000)}`), 'panic: v2 WAL');
  t.is(tellingLine('[main] ERROR Exiting\njava.io.IOException: a\n\tat b.c\nCaused by: d'), '[main] ERROR Exiting java.io.IOException: a Caused by: d');
  t.is(tellingLine('settings: TLS off\nthe key is too long'), 'the key is too long');
});

test('a running node is quoted with what it alone has printed, without the noise of a restart', (t) => {
  const printed = new Printed();
  printed.add('n1', 'WARN no cache\n');
  printed.endBaseline();
  printed.nodeIs('n2', 'stopping');
  printed.add('n1', 'ERROR stream canceled\n');
  printed.nodeIs('n2', 'down');
  printed.add('n1', 'ERROR dial: connection refused\n');
  printed.nodeIs('n2', 'up');
  printed.add('n2', 'WARN slow disk\n');
  printed.add('n1', 'WARN no cache\nWARN slow disk\nWARN no such user\nWARN no such user\n');
  printed.allIsWell();
  t.deepEqual(printed.onlyAt(['n1']), ['n1: WARN no such user (2 times)']);
});

test('a cluster file gets all its mistakes at once, and deep nesting is refused', (t) => {
  const path = written('mistakes.json', JSON.stringify({ ...TOY, nodes: 'x', raed: 1, read: '{kee} {vlue}' }, null, 1));
  t.is(t.throws(() => readClusterFile(path)).message.split('\n').length, 4);
  t.regex(t.throws(() => readClusterFile(join(INPUTS, 'rehearse/deep-cluster.json'))).message, /at most 64 levels/);
});

test('audit accuses no correct log, and finds a repeated nonce in any spelling', (t) => {
  const verdict = (path: string) => audit([path]).checks.find(({ check }) => check === 'no-nonce-twice')?.verdict;
  for (const name of ['empty-nonce.jsonl', 'key_id.jsonl', 'term-in-one-log']) t.is(verdict(join(INPUTS, 'audit', name)), 'passed', name);
  const twice = (more: string) => verdict(written('twice.jsonl', `{"Index":8,"Form":"sealed","Nonce":"aa"${more}}\n{"index":9,"form":"sealed","Nonce":"aa"}`));
  t.deepEqual([twice(''), twice(',"KeyID":""'), twice(',"key_id":2')], ['failed', 'failed', 'undecided']);
});

test('audit judges 80,000 values of 1 kB in 64 MB', (t) => {
  const { stdout, stderr } = spawnSync('sh', [join(INPUTS, 'audit/long-values.sh')], { cwd: home, encoding: 'utf8', env: { ...process.env, CUTCHECK: COMMAND } });
  t.regex(stdout, /^judged: 0 logs, 80000 client calls/, stderr);
});

test('an adapter can open /dev/stderr', (t) => {
  const adapter = join(packageRoot(), 'dist/conformance/adapters/reference/main.js');
  const { stdout, stderr, status } = spawnSync(process.execPath, [
    COMMAND, 'run', '--run', 'proposal-envelope/encode/**', '--out', join(home, 'run'), '--', 'sh', '-c', 'exec "$0" "$1" 2>/dev/stderr', process.execPath, adapter,
  ], { encoding: 'utf8' });
  t.is(status, 0, stdout + stderr);
});
