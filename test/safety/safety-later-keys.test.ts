/** Ciphers that go wrong only later, behind an encoding or with a short period fail, and their correct twins pass. */
import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';
import { appendFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import test from 'ava';
import { safetyCases } from '../../conformance/safety/cases/cases.js';
import { Findings } from '../../conformance/safety/oracle/findings.js';
import { KeyStreamIndex } from '../../conformance/safety/oracle/key-stream-index.js';
import { runSafety } from '../../conformance/safety/run.js';
import { as, both, fresh, hash, header, sealed, store, zeros, type Adapter } from '../support/safety-ciphers.js';
import { open, seal } from '../support/safety-designs.js';
import { outcomeOf, runCases } from '../support/safety-run.js';

type Coding = ReturnType<typeof as>;
const ZERO_KEY = Buffer.alloc(32);
const cases = safetyCases();
/** The control runs play no part in a failure, so all faulty stores share those of the first. */
const memo = {};
const newKey = () => randomBytes(32);

/** A log below Raft, with a local data key and a counter as the nonce. */
const wal = (afterRestart: () => Buffer, afterRotation: (key: Buffer) => Buffer) =>
  store({ encryptsBelowRaft: true }, ({ directory }) => {
    const file = join(directory, 'wal');
    let key = existsSync(file) ? afterRestart() : newKey();
    let counter = 0;
    return {
      onAppend(entries) {
        for (const { data } of entries) {
          counter += 1;
          const nonce = key.equals(ZERO_KEY) ? randomBytes(12) : hash(counter).subarray(0, 12);
          appendFileSync(file, seal(key, Buffer.from(data), nonce));
        }
      },
      async rotateKey() {
        key = afterRotation(key);
        counter = 0;
      },
    };
  });

const signed: Coding = [
  (bytes) => Buffer.from(JSON.stringify([...new Int8Array(bytes)])), (text) => Buffer.from(JSON.parse(`${text}`)),
];
const inLines = (width: number, end: string): Coding => [
  (bytes) => Buffer.from(bytes.toString('base64').replace(new RegExp(`.{${width}}`, 'g'), `$&${end}`)),
  (text) => Buffer.from(`${text}`.replaceAll(end, ''), 'base64'),
];
const ENCODINGS: Record<string, Coding> = {
  'signed bytes': signed, 'PEM': inLines(64, '\n'), 'MIME': inLines(76, '\r\n'), 'PEM in JSON': inLines(64, '\\n'),
  'base64 in gzip': both(as('base64'), [(bytes) => gzipSync(bytes), (bytes) => gunzipSync(bytes)]),
};
const fixedInSnapshots: Parameters<typeof sealed>[0] = (_, __, place) => place === 'snapshot' ? zeros() : fresh();
const DATA_KEY = newKey();

const xorWith = (length: number) => store({}, () => {
  const xor = (iv: Buffer, bytes: Buffer) => {
    const keyStream = hash(iv.toString('hex'));
    return bytes.map((byte, at) => byte ^ keyStream[at % length]!);
  };
  return {
    seal(text) {
      const iv = fresh();
      return Buffer.concat([iv, xor(iv, text)]);
    },
    unseal: (bytes) => Buffer.from(xor(bytes.subarray(0, 16), bytes.subarray(16))),
  };
});

const tripleDes = store({}, ({ masterKey }) => {
  const through = (make: typeof createCipheriv | typeof createDecipheriv) => (bytes: Buffer) => {
    const cipher = (make as typeof createCipheriv)('des-ede3-ecb', masterKey.subarray(0, 24), null);
    return Buffer.concat([cipher.update(bytes), cipher.final()]);
  };
  return { seal: through(createCipheriv), unseal: through(createDecipheriv) };
});

/** The clear header of a snapshot names one owner for each of its shards. */
const withTable = (owner: Buffer) => store({}, ({ masterKey }) => ({
  seal: (text, place) => Buffer.concat([
    Buffer.of(Number(place === 'snapshot')), Buffer.alloc(place === 'snapshot' ? 4_096 : 0, owner),
    seal(masterKey, text),
  ]),
  unseal: (bytes) => open(masterKey, bytes.subarray(bytes[0] === 1 ? 4_097 : 1)),
}));
const UUID = Buffer.from('f47ac10b58cc4372a5670e02b2c3d479', 'hex');

/** ECB in snapshots, behind so much noise that only an earlier snapshot shows what is new. */
const ecbBehindNoise = store({}, ({ masterKey }) => ({
  seal(text, place) {
    const sealedText = seal(masterKey, text);
    const copy = place === 'snapshot' ? createCipheriv('aes-256-ecb', masterKey, null).update(text) : Buffer.alloc(0);
    const length = Buffer.alloc(4);
    length.writeUInt32BE(sealedText.length);
    return Buffer.concat([length, sealedText, copy]);
  },
  unseal: (bytes) => open(masterKey, bytes.subarray(4, 4 + bytes.readUInt32BE())),
}));

/** Ends the run before the shrinking, which takes most of the time. */
async function firstFailure(target: Adapter, id: string): Promise<string> {
  const abort = new AbortController();
  let got = 'nothing failed';
  await runSafety({
    target, cases, selected: new Set([`safety/${id}`]), slow: 10, signal: abort.signal, memo,
    onFailure(failure) {
      got = failure.got;
      abort.abort();
    },
  }).catch((error: unknown) => {
    if (!abort.signal.aborted) throw error;
  });
  return got;
}

const REUSE = /reuse a key stream|uses one key stream twice/;
const FAULTY: Record<string, [Adapter, string, RegExp]> = {
  'a rotation keeps the key and resets the counter': [wal(newKey, (key) => key), 'key-stream/rotation', REUSE],
  'a zero key after a rotation': [wal(newKey, () => ZERO_KEY), 'keys/constant-value-after-a-rotation', /all zeros/],
  'a zero key after a restart': [wal(() => ZERO_KEY, newKey), 'keys/constant-value-after-a-restart', /all zeros/],
  ...Object.fromEntries(Object.entries(ENCODINGS).map(([name, outer]) =>
    [`one nonce for snapshots, as ${name}`, [sealed(fixedInSnapshots, { outer }), 'key-stream/snapshots', REUSE]])),
  'a data key beside the data, as signed bytes': [
    sealed(fresh, { key: DATA_KEY, outer: both(header(() => DATA_KEY), signed) }), 'keys/unwrapped', /unwrapped data/,
  ],
  'a key stream of 32 bytes': [xorWith(32), 'keys/constant-value', /short key stream/],
  'a key stream of 64 bytes': [xorWith(64), 'keys/constant-value', /short key stream/],
  '3DES in ECB': [tripleDes, 'keys/constant-value', /short key stream or ECB/],
  'ECB behind noise in a snapshot': [ecbBehindNoise, 'keys/constant-value-after-a-snapshot', /as ECB does/],
};

for (const [name, [adapter, id, message]] of Object.entries(FAULTY)) {
  test.serial(`fails: ${name}`, async (t) => {
    t.regex(await firstFailure(adapter, id), message);
  });
}

const CORRECT: Record<string, [Adapter, ...string[]]> = {
  'a new key at each start and rotation': [wal(newKey, newKey), 'key-stream/rotation', 'keys/constant-value-after-*'],
  ...Object.fromEntries(Object.entries(ENCODINGS).map(([name, outer]) =>
    [`fresh nonces, as ${name}`, [sealed(fresh, { outer }), 'key-stream/snapshots']])),
  'a table of equal UUIDs': [withTable(UUID), 'keys/constant-value*', 'keys/unwrapped'],
  'a table of equal ids of 8 bytes': [withTable(UUID.subarray(0, 8)), 'keys/constant-value*'],
  'a table of equal hashes of 64 bytes': [withTable(hash('owner')), 'keys/constant-value*'],
};

for (const [name, [adapter, ...ids]] of Object.entries(CORRECT)) {
  test.serial(`passes: ${name}`, async (t) => {
    t.is(outcomeOf(await runCases(adapter, ...ids)), 'conformant');
  });
}

test('the index forgets the oldest versions of a large file, and keeps entries and other files', (t) => {
  const findings = new Findings(() => true);
  const index = new KeyStreamIndex(findings);
  const text = () => Buffer.from(randomBytes(3_072).toString('base64'));
  const under = (name: string) => createCipheriv('aes-256-ctr', hash(name).subarray(0, 32), zeros()).update(text());
  const fileOf = (node: string) =>
    ({ name: '', identity: { node }, replaced: undefined, extents: [], unchanged: new Set<number>() });
  const add = (where: string, bytes: Buffer, node?: string) =>
    index.add(where, [{ bytes, offset: 0, isDecoded: false }], node === undefined ? undefined : fileOf(node));

  add('entry 1 of n1', under('entry'));
  add('the file log of n1', under('log'), 'n1');
  add('the file state of n1', under('old state'), 'n1');
  for (let version = 0; version < 5; version += 1) add('the file state of n1', randomBytes(1 << 20), 'n1');
  add('the file state of n1', under('new state'), 'n1');
  for (const name of ['entry', 'log', 'old state', 'new state']) add(`the ${name} of n2`, under(name), 'n2');
  const found = findings.leaks.map(({ message }) => /and the (.*) of n2/.exec(message)?.[1]);
  t.deepEqual(found, ['entry', 'log', 'new state']);
});
