/** A running node on a disk that is full or cannot be written to: what it tells, and that it has everything again when there is room. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Metadata, status } from '@grpc/grpc-js';
import test from 'ava';
import { systemRandom } from '../../../src/ports/random.js';
import { CallFailed, NodeClient } from '../../../src/server/client.js';
import { keyValueService } from '../../../src/server/services.js';
import { startProcess, type NodeProcess } from '../../tools/kills/process.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-disk-'));
const disk = join(home, 'disk');
mkdirSync(disk);
writeFileSync(join(home, 'kek'), systemRandom(32), { mode: 0o600 });

const mount = (...args: string[]): boolean => {
  try {
    execFileSync('mount', args, { stdio: 'pipe' });
    return true;
  } catch {
    return false;
  }
};
/** A small disk of its own. Where none can be mounted a file has a limit instead. */
const mounted = mount('-t', 'tmpfs', '-o', 'size=1m', 'tmpfs', disk);
test.after.always(() => {
  if (mounted) execFileSync('umount', ['-l', disk]);
  rmSync(home, { recursive: true, force: true });
});

const LIMIT_KB = 700;
const VALUE = Buffer.alloc(50_000, 'v');
const key = (at: number): Buffer => Buffer.from(`k${at}`);

const start = (limited: boolean): Promise<NodeProcess> =>
  startProcess(join(disk, 'node'), ['--kek', join(home, 'kek')], limited && !mounted ? { fileKb: LIMIT_KB } : {});

test.serial('a disk that fills up stops the node, which says so, and nothing that it acknowledged is lost', async (t) => {
  const node = await start(true);
  const client = new NodeClient(node.address, { timeoutMs: 60_000 });
  let stored = 0;
  const failed = await t.throwsAsync(async () => {
    for (; stored < 100; stored += 1) await client.call(keyValueService, 'Put', { key: key(stored), value: VALUE });
  }, { instanceOf: CallFailed });
  t.true(stored > 2, `${stored} values`);
  // It may be in the log, or may not: the caller is not told a lie.
  t.is(failed?.outcome, 'unknown');
  t.is(await node.ended, 1);
  // A limit of a file is no full disk, and has no word of its own.
  const why = mounted ? /no space is left on its disk/ : /store-failure/;
  t.regex(failed?.message ?? '', why);
  t.regex(node.said(), new RegExp(`the replica has halted, and the node stops: .*${why.source}`));
  client.close();

  if (mounted) {
    // There is still no room, and a start needs some.
    await t.throwsAsync(start(true), { message: /ended with 1 before it was ready: .*the node did not start: .*: no space is left on its disk/ });
    t.true(mount('-o', 'remount,size=16m', disk));
  }
  const again = await start(false);
  const second = new NodeClient(again.address, { timeoutMs: 60_000 });
  for (let at = 0; at < stored; at += 1) t.deepEqual((await second.call(keyValueService, 'Get', { key: key(at) })).response, { found: true, value: VALUE }, `k${at}`);
  await second.call(keyValueService, 'Put', { key: key(stored), value: VALUE });
  second.close();
  t.is(await again.stop(), 0);
});

test.serial('a directory that cannot be written to is told as the reason of a refused start', async (t) => {
  const data = join(disk, 'node');
  t.true(existsSync(data));
  // Nothing of permissions holds root back; a disk that is mounted to be read does.
  if (mounted) t.true(mount('-o', 'remount,ro', disk));
  else chmodSync(data, 0o500);
  await t.throwsAsync(start(false), { message: /ended with 1 before it was ready: cutcheck: the node did not start: E(ROFS|ACCES): / });
  if (mounted) t.true(mount('-o', 'remount,rw', disk));
  else chmodSync(data, 0o700);
  t.is(await (await start(false)).stop(), 0);
});

test.serial('a client that was told nothing takes it for unknown, unless nothing can have happened', (t) => {
  const outcome = (call: string): string => new CallFailed(call, { code: status.DEADLINE_EXCEEDED, details: '', metadata: new Metadata() }).outcome;
  t.deepEqual(['Put', 'RotateDEK', 'Get', 'GetSidecarState'].map(outcome), ['unknown', 'unknown', 'not-appended', 'not-appended']);
});
