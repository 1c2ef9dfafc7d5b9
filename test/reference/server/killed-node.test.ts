/** A node as a process: killed at random moments, asked by a careless or hostile caller, and started where it cannot start. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { Client, credentials, type ServiceError } from '@grpc/grpc-js';
import test from 'ava';
import { judgeHistory } from '../../../conformance/shared/faults/history.js';
import { replicaPaths } from '../../../src/node/replica-paths.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import { systemRandom } from '../../../src/ports/random.js';
import { NodeClient } from '../../../src/server/client.js';
import { addressText } from '../../../src/server/listen.js';
import type { SeenEntry } from '../../../src/server/log-reader.js';
import { Operator } from '../../../src/server/operator.js';
import { keyValueService } from '../../../src/server/services.js';
import { startProcess } from '../../tools/kills/process.js';
import { killGroups } from '../../tools/kills/group.js';
import { killRuns } from '../../tools/kills/run.js';
import { differenceOf, SeenLogs } from '../../tools/kills/scan.js';
import { Writer } from '../../tools/kills/writers.js';
import { hostileCall, randomOf, type RawCall } from '../../support/hostile-requests.js';
import { readKekFile } from '../../../src/base/kek-file.js';
import { SEED } from '../../support/seed.js';

// A kill loses nothing that the system has taken, synced or not; where syncs cost nothing, more happens between two kills.
const home = mkdtempSync(join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'cutcheck-killed-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

test.serial('twenty kills under load, before, across and after the cutover, lose nothing and leave nothing plain', async (t) => {
  const report = await killRuns({ data: join(home, 'node'), kills: 20, writers: 4, mostWrites: 400 });
  t.deepEqual(report.faults, []);
  t.true(report.acknowledged > 20, `${report.acknowledged} writes`);
  t.true(report.sealed > 20, `${report.sealed} sealed entries`);
});

test.serial('a group whose leader dies in its cutover, and whose members die, freeze and are cut off, answers nothing wrong and ends in one state', async (t) => {
  const report = await killGroups({ home: join(home, 'groups'), kills: 3, composition: 'repaired', seed: Date.now() });
  t.deepEqual(report.faults, []);
  t.true(report.done.kill > 0 && report.sealed > 0 && report.writes > 10, JSON.stringify(report));
});

test('a node that is told twice to stop does, and says so by its exit code', async (t) => {
  const node = await startProcess(join(home, 'twice'));
  const { host, port } = node.address;
  const reached = (): Promise<Socket | null> => new Promise((resolve) => {
    const socket = connect(port, host, () => resolve(socket)).once('error', () => resolve(null));
  });
  // This one neither speaks nor reads, so that the node waits for it until its patience ends.
  const silent = await reached();
  const ended = node.stop();
  for (let other = await reached(); other !== null; other = await reached()) other.destroy();
  // From here on it is stopping.
  void node.stop();
  t.is(await ended, 0);
  silent?.destroy();
});

test('a writer finds out what a node has lost', async (t) => {
  const [first, second] = [await startProcess(join(home, 'first')), await startProcess(join(home, 'second'))];
  const [client, other] = [first, second].map(({ address }) => new NodeClient(address, { timeoutMs: 60_000 })) as [NodeClient, NodeClient];
  const writer = new Writer('w');
  try {
    const writing = writer.write(client);
    while (writer.acknowledged < 7) await after(5);
    await first.kill();
    await writing;
    t.is(judgeHistory(writer.calls), null);
    // Another node has none of its keys.
    await writer.read(other);
    t.regex(judgeHistory(writer.calls)?.why ?? '', /nothing/);
  } finally {
    client.close();
    other.close();
    await Promise.all([first.kill(), second.kill()]);
  }
});

test('the scan of a log finds what it is there to find', (t) => {
  const entry = (index: number, more: Partial<SeenEntry> = {}): SeenEntry =>
    ({ index: BigInt(index) as SeenEntry['index'], term: 1n, form: 'plain', kind: 'put', keyId: null, nonce: null, put: null, ...more });
  const sealed = (index: number, keyId: number, nonce: string): SeenEntry => entry(index, { form: 'sealed', kind: 'sealed', keyId: keyId as SeenEntry['keyId'], nonce });
  const cutover = entry(2, { form: 'cutover', kind: 'cutover' });
  const faultsOf = (...lives: readonly (readonly SeenEntry[])[]): readonly string[] => {
    const logs = new SeenLogs();
    for (const [at, entries] of lives.entries()) logs.add(`node after ${at + 1} kills`, entries, 2n);
    return logs.faults();
  };
  t.deepEqual(faultsOf([entry(1), cutover, sealed(3, 2, 'aa'), entry(4, { kind: 'begin of term' }), sealed(5, 3, 'aa')]), []);
  t.deepEqual(faultsOf([entry(1), cutover], [entry(1), cutover, entry(3)]), ['node after 2 kills has a plaintext entry at 3, after the cutover at 2']);
  t.deepEqual(faultsOf([sealed(1, 2, 'aa'), cutover]), ['node after 1 kills has an encrypted entry at 1, before the cutover at 2']);
  // The log was cut off above the cutover, and between two looks.
  t.regex(faultsOf([sealed(3, 2, 'aa'), sealed(4, 2, 'bb')], [sealed(4, 2, 'bb'), sealed(5, 2, 'aa')]).join(), /^node after 1 kills at 3 and node after 2 kills at 5 have the nonce aa/);
  // Another leader has replaced an entry: both were encrypted.
  t.regex(faultsOf([cutover, sealed(3, 2, 'aa')], [cutover, { ...sealed(3, 2, 'aa'), term: 2n }]).join(), /have the nonce aa/);
  // The end of a log is not committed, and its beginning may be cut off.
  const [one, other] = [[entry(1), cutover, sealed(3, 2, 'aa'), sealed(4, 2, 'bb')], [cutover, sealed(3, 2, 'aa'), sealed(4, 2, 'cc')]];
  t.is(differenceOf(one, other, 3n), null);
  t.is(differenceOf(one, other, 4n), 'entry 4 is "term 1 sealed sealed 2 bb " here and "term 1 sealed sealed 2 cc " there');
});

// ── Hostile callers ─────────────────────────────────────────────────────────────────────────────────────────────

const REQUESTS = 10_000;
const AT_ONCE = 32;

test.serial('ten thousand odd requests neither end the process nor halt the replica, and no answer holds a key', async (t) => {
  const [data, seed] = [join(home, 'asked'), SEED];
  t.log(`seed ${seed}`);
  const node = await startProcess(data);
  const raw = new Client(addressText(node.address), credentials.createInsecure());
  const client = new NodeClient(node.address, { timeoutMs: 60_000 });
  const kekBytes = readFileSync(`${data}.kek`);
  const kek = readKekFile(nodeAead, posixFiles, `${data}.kek`);
  const secrets: Uint8Array[] = [kekBytes];
  const wrapped = (): Uint8Array => {
    const dek = systemRandom(32);
    secrets.push(dek);
    return kek.wrap(dek, systemRandom);
  };

  /** Everything that a caller is shown: response, message, trailers. */
  const shown: Buffer[] = [];
  const codes = new Map<number, number>();
  const ask = ({ path, body }: RawCall): Promise<void> => new Promise((resolve) => {
    const told = (error: ServiceError | null, response?: Buffer): void => {
      if (response !== undefined) shown.push(response);
      if (error !== null) shown.push(Buffer.from(`${error.details} ${JSON.stringify(error.metadata.getMap())}`));
      codes.set(error?.code ?? 0, (codes.get(error?.code ?? 0) ?? 0) + 1);
      resolve();
    };
    raw.makeUnaryRequest(path, (bytes: Buffer) => bytes, (bytes) => bytes, body, { deadline: Date.now() + 60_000 }, told);
  });
  try {
    const { fullNodeId } = await new Operator(client).capability();
    const random = randomOf(seed);
    let sent = 0;
    await Promise.all(Array.from({ length: AT_ONCE }, async () => {
      for (; sent < REQUESTS;) {
        sent += 1;
        await ask(hostileCall(random, fullNodeId, wrapped));
      }
    }));
    t.is(sent, REQUESTS);
    t.log(`codes ${JSON.stringify([...codes].sort(([a], [b]) => a - b))}`);
    // Something got through, and still it serves.
    t.true((codes.get(0) ?? 0) > REQUESTS / 10);
    t.true((await new Operator(client).sidecar()).raftEnvelopeCutoverIndex > 0n);
    await client.call(keyValueService, 'Put', { key: Buffer.from('still'), value: Buffer.from('there') });
    t.is(await node.stop(), 0, node.said());
  } finally {
    raw.close();
    client.close();
    await node.kill();
  }
  t.notRegex(node.said(), /error|halted/);
  const all = Buffer.concat([...shown, Buffer.from(node.said())]);
  for (const secret of secrets) {
    const bytes = Buffer.from(secret);
    for (const form of [bytes, Buffer.from(bytes.toString('hex')), Buffer.from(bytes.toString('base64'))]) t.false(all.includes(form));
  }
  // And it starts again, with every entry that was let in.
  const again = await startProcess(data);
  t.is(await again.stop(), 0);
  t.true(existsSync(replicaPaths(data).sidecar));
});
