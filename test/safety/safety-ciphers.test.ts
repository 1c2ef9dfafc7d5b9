/** "No plaintext" finds a misused cipher in any place, and accuses no correct use of one. */
import { createCipheriv, randomBytes, randomInt, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { deflateRawSync, gunzipSync, gzipSync, inflateRawSync } from 'node:zlib';
import { chacha20poly1305, xchacha20poly1305 } from '@noble/ciphers/chacha.js';
import { xsalsa20poly1305 } from '@noble/ciphers/salsa.js';
import test from 'ava';
import { runSuite, type Entry, type NodeAdapter, type SafetyReport } from '../../conformance/index.js';
import { decodedViews } from '../../conformance/safety/oracle/encodings.js';
import { Findings } from '../../conformance/safety/oracle/findings.js';
import { KeyStreamIndex } from '../../conformance/safety/oracle/key-stream-index.js';
import { manyCommands } from '../support/many-commands.js';
import { reEncrypting } from '../support/safety-background.js';
import { adjacent, as, both, counted, countedInMemory, fresh, hash, header, list } from '../support/safety-ciphers.js';
import { logFile, padded, paddedAt, pages, perEntry, sealed, store, stream } from '../support/safety-ciphers.js';
import { boxed, prettyList, synthetic, utf16, zeros, type Adapter } from '../support/safety-ciphers.js';
import { served } from '../support/safety-command.js';
import { byIndex, byTag, open, seal } from '../support/safety-designs.js';
import { gapsOf, outcomeOf, runCases, unreachedIn } from '../support/safety-run.js';
import { withTimers } from '../support/safety-timers.js';

const home = fs.mkdtempSync(join(tmpdir(), 'cutcheck-ciphers-'));
test.after.always(() => fs.rmSync(home, { recursive: true, force: true }));

const topicsOf = ({ case_notes: notes = [] }: SafetyReport) => notes.map(({ topic }) => topic);
const REUSE = /^no-plaintext: .* reuse a key stream: .*XOR/;
const [ECB, ZERO_KEY] = [/^no-plaintext: .* as ECB does/, /^no-plaintext: .* key of all zeros/];
const DATA_KEY = randomBytes(32);
const logsKey = (options: Parameters<typeof sealed>[1]) => sealed(fresh, { key: DATA_KEY, ...options,
  outer: both(header(() => DATA_KEY), options?.outer ?? header(() => Buffer.alloc(0))) });

/** The install of a snapshot replaces the directory, and the counter with it. */
const losesCounter = sealed((context, _, place) => place === 'entry' ? counted(context) : fresh(), {}, (context) =>
  ({ restore() { fs.rmSync(join(context.directory, 'counter'), { force: true }); } }));
/** A file above 1 MiB, which is overwritten before the node is closed. */
const preallocated = (file: string, bytes: Buffer) => fs.writeFileSync(file, Buffer.concat([bytes], 2 << 20));
const byRename = (file: string, bytes: Buffer) => {
  fs.writeFileSync(`${file}.tmp`, bytes);
  fs.renameSync(`${file}.tmp`, file);
};
/** The new content waits beside the old one until the next append. */
const byLateRename = (file: string, bytes: Buffer) => {
  const waiting = fs.readdirSync(dirname(file)).find((name) => name.startsWith('tmp-'));
  if (waiting !== undefined) fs.renameSync(join(dirname(file), waiting), file);
  fs.writeFileSync(join(dirname(file), `tmp-${randomUUID()}`), bytes);
};
const keepsOldCopy = (file: string, bytes: Buffer) => {
  if (fs.existsSync(file) && bytes.length < fs.statSync(file).size) fs.renameSync(file, `${file}.old`);
  fs.writeFileSync(file, bytes);
};

const FAULTY: Record<string, [Adapter, string, RegExp]> = {
  'a snapshot has the nonce of an entry':
    [sealed(countedInMemory()), 'key-stream/snapshots', /entry \d+ of n1 and the snapshot of n1 reuse/],
  'one nonce for all snapshots':
    [sealed((_, __, place) => place === 'entry' ? fresh() : zeros()), 'key-stream/snapshots', /snapshot .* reuse/],
  'a counter that an install resets': [losesCounter, 'key-stream/install', REUSE],
  'counters that overlap': [sealed(adjacent), 'key-stream/restart', REUSE],
  ...Object.fromEntries(Object.entries({
    'hex inside': { inner: as('hex') }, 'UTF-16 inside': { inner: utf16 }, 'lists inside': { inner: list },
    'base64 twice inside': { inner: both(as('base64'), as('base64')) }, 'lists outside': { outer: list },
    'base64 after a letter outside': { outer: both(as('base64'), header(() => Buffer.from('v'))) },
    'hex in base64 outside': { outer: both(as('hex'), as('base64')) },
    'a long header': { outer: header(() => randomBytes(520)) },
  }).map(([name, options]) => [`one IV, ${name}`, [sealed(zeros, options), 'key-stream/restart', REUSE]])),
  'one IV for the logs of all nodes':
    [logFile(stream(({ number }) => hash(number))), 'key-stream/conflict', /log-1 of n1 and the file log-1 of n2/],
  'the IV of a log repeats after a restart':
    [logFile(stream(({ id }) => hash(id), 'chacha20')), 'key-stream/restart', /log-1 of (n.) and the file log-2 of \1/],
  'the index as nonce': [logFile(perEntry(({ index }) => hash(index))), 'key-stream/conflict', REUSE],
  'one nonce within a file':
    [logFile(perEntry((_, id) => hash(id))), 'key-stream/restart', /one key stream twice near byte \d+ and near/],
  'one nonce in two distant parts of a file': [store({ encryptsBelowRaft: true }, ({ directory, id, masterKey }) => ({
    onAppend(entries) {
      const descriptor = fs.openSync(join(directory, 'slots'), fs.constants.O_RDWR | fs.constants.O_CREAT);
      for (const { index, data } of entries.filter((entry) => entry.data.length > 1_024)) {
        const bytes = createCipheriv('aes-256-ctr', masterKey, hash(id).subarray(0, 16)).update(data);
        fs.writeSync(descriptor, bytes, 0, bytes.length, index << 16);
      }
      fs.closeSync(descriptor);
    },
  })), 'key-stream/restart', /slots of n1 uses one key stream twice/],
  'an overwritten log, whose old copy stays':
    [logFile(stream(fresh), { truncates: true, save: keepsOldCopy }), 'key-stream/conflict', /log-1.old of n1.* reuse/],
  'a data key in the log, lists inside': [logsKey({ inner: list }), 'keys/unwrapped', /unwrapped data key/],
  'a data key in the log, lists outside': [logsKey({ outer: list }), 'keys/unwrapped', /unwrapped data key/],
  'a data key in the log, lists inside CBC':
    [logsKey({ inner: list, algorithm: 'aes-256-cbc' }), 'keys/unwrapped', /unwrapped data key/],
  'a data key in the log, pretty-printed lists inside':
    [logsKey({ inner: prettyList(6) }), 'keys/unwrapped', /unwrapped data key/],
  'a data key in the log, pretty-printed lists inside CBC':
    [logsKey({ inner: prettyList(2), algorithm: 'aes-256-cbc' }), 'keys/unwrapped', /unwrapped data key/],
  'a key of zeros, over lists indented by a tab':
    [sealed(fresh, { key: Buffer.alloc(32), inner: prettyList('\t') }), 'keys/constant-value', ZERO_KEY],
  'ECB': [sealed(fresh, { algorithm: 'aes-256-ecb' }), 'keys/constant-value', ECB],
  'ECB over lists, in hex':
    [sealed(fresh, { algorithm: 'aes-256-ecb', inner: list, outer: as('hex') }), 'keys/constant-value', ECB],
  'ECB below Raft': [logFile(pages('aes-256-ecb', 32)), 'keys/constant-value', ECB],
  'a key of zeros': [sealed(fresh, { key: Buffer.alloc(32) }), 'keys/constant-value', ZERO_KEY],
  'a key of zeros for ChaCha20': [boxed(chacha20poly1305, { key: Buffer.alloc(32) }), 'keys/constant-value', ZERO_KEY],
  'a key of zeros for XChaCha20, over lists':
    [boxed(xchacha20poly1305, { key: Buffer.alloc(32), inner: list }), 'keys/constant-value', ZERO_KEY],
  'a key of zeros for secretbox, in base64':
    [boxed(xsalsa20poly1305, { key: Buffer.alloc(32), outer: as('base64') }), 'keys/constant-value', ZERO_KEY],
  'a key of zeros below Raft':
    [logFile(perEntry((entry) => hash(entry.term, entry.index), Buffer.alloc(32))), 'keys/constant-value', ZERO_KEY],
  ...Object.fromEntries([8, 9_000, 28_000].map((offset) => [`CTR without a tag, the value at byte ${offset}`,
    [sealed(fresh, { hasTag: false, inner: paddedAt(offset) }), 'keys/bit-flip-*', /^integrity: /]])),
};

for (const [name, [adapter, id, failure]] of Object.entries(FAULTY)) {
  test.serial(`a faulty store fails: ${name}`, async (t) => {
    t.regex(outcomeOf(await runCases(adapter, id)), failure);
  });
}

const FILL = Buffer.alloc(8_000, randomBytes(16));
const CORRECT: Record<string, Adapter> = {
  'a log that only grows': logFile(stream(fresh)),
  'XTS pages, overwritten in place': logFile(pages('aes-256-xts', 64), { truncates: true }),
  'CBC pages, overwritten in place': logFile(pages('aes-256-cbc', 32), { truncates: true }),
  'term and index as the nonce on all nodes': logFile(perEntry(({ term, index }) => hash(term, index))),
  'a synthetic IV': sealed(synthetic),
  'CBC': sealed(fresh, { algorithm: 'aes-256-cbc' }),
  'ChaCha20 behind a header of zeros': boxed(chacha20poly1305, { outer: header(() => Buffer.alloc(64)) }),
  'a counter in a file': sealed(counted),
  'lists inside and outside': sealed(fresh, { inner: list, outer: list }),
  'padding under a tag': sealed(fresh, { inner: paddedAt(9_000) }),
  'padding and a fill pattern outside the tag':
    sealed(fresh, { outer: [(bytes) => Buffer.concat([bytes, FILL]), (bytes) => bytes.subarray(0, -FILL.length)] }),
};

for (const [name, adapter] of Object.entries(CORRECT)) {
  test.serial(`a correct store passes: ${name}`, async (t) => {
    const ids = ['key-stream/{snapshots,conflict,restart,install}', 'keys/{constant-*,bit-flip-*}'];
    const report = await runCases(adapter, ...ids);
    t.deepEqual([outcomeOf(report), topicsOf(report), unreachedIn(report)], ['conformant', [], []]);
  });
}

test.serial('a correct store passes: pretty-printed lists, behind a header that looks like a key', async (t) => {
  const adapter = sealed(fresh, { inner: prettyList(2), outer: header(() => DATA_KEY) });
  const report = await runCases(adapter, 'keys/{unwrapped,constant-value}');
  t.deepEqual([outcomeOf(report), report.summary.passed], ['conformant', 2]);
});

for (const [name, adapter] of Object.entries({
  'in place': logFile(stream(fresh), { truncates: true }),
  'by a rename': logFile(stream(fresh), { truncates: true, save: byRename }),
  'in a large file': logFile(stream(fresh), { truncates: true, save: preallocated }),
  'in its padded last page': logFile(stream(fresh, 'aes-256-ctr', padded)),
})) {
  test.serial(`a log that is overwritten under its key stream is a note: ${name}`, async (t) => {
    const report = await runCases(adapter, 'key-stream/conflict');
    t.deepEqual([outcomeOf(report), topicsOf(report)], ['conformant', ['key-stream-overwritten']]);
    t.regex(report.notes.join(), /^Note, in safety\/key-stream\/conflict: the file log-1 of n\d .* two images/);
  });
}

test.serial('so is one that a rename replaces only in a later request', async (t) => {
  const adapter = logFile(stream(fresh), { truncates: true, save: byLateRename });
  const steps = ['n1 elect', 'n1 sync', 'n1 partition', 'n1 write', 'n1 write', 'n1 sync', 'n2 elect', 'n2 write',
    'n2 sync', 'n1 heal', 'n2 sync', 'n2 write', 'n2 sync'].map((words) => words.split(' '))
    .map(([on, op]) => ({ on, op, ...op === 'write' && { long: true } }));
  fs.mkdirSync(join(home, 'late'));
  fs.writeFileSync(join(home, 'late/a.json'),
    JSON.stringify({ $schema: 'urn:cutcheck:schema:safety-scenario:1', title: '', steps }));
  const report = await runSuite({ adapter, scenarios: join(home, 'late'), run: ['extra/a'], slow: 10 });
  t.deepEqual([outcomeOf(report), topicsOf(report)], ['conformant', ['key-stream-overwritten']]);
});

test.serial('a note masks no violation', async (t) => {
  const adapter = logFile(stream(({ id }) => hash(id), 'aes-256-ctr', padded));
  const report = await runCases(adapter, 'key-stream/restart');
  t.deepEqual([report.verdict, topicsOf(report)], ['nonconformant', ['key-stream-overwritten']]);
});

const many = <T>(count: number, make: (nth: number) => T) => Array.from({ length: count }, (_, nth) => make(nth));
const varint = (number: bigint): number[] =>
  number < 128n ? [Number(number)] : [Number(number & 127n) | 128, ...varint(number >> 7n)];
/** How often, of 20 times, the index reports two results of `make` as a reuse. */
const reported = (maker: () => () => Buffer) => many(20, () => {
  const [make, findings] = [maker(), new Findings(() => true)];
  const index = new KeyStreamIndex(findings);
  for (const where of ['one', 'other']) index.add(where, [{ bytes: make(), offset: 0, isDecoded: false }]);
  return findings.leaks.length;
}).filter(Boolean).length;

test('data that looks like a reused key stream is not reported, and a reuse of 2 KiB always is', (t) => {
  const masked = (length: number) => (copy = randomBytes(4_096)) => () => {
    const mask = randomBytes(length);
    return Buffer.from(copy.map((byte, at) => byte ^ mask[at % length]!));
  };
  for (const [name, maker] of Object.entries({
    'noise': () => () => randomBytes(16_384),
    'a copy under masks of 1 byte': masked(1),
    'a copy under masks of 8 bytes': masked(8),
    'copies between ids': (copies = many(60, () => randomBytes(70))) => () =>
      Buffer.concat(copies.flatMap((copy) => [copy, Buffer.from(randomUUID())])),
    'varint times': () => () => Buffer.from(many(500, () => varint(2n ** 60n + BigInt(randomInt(2 ** 47)))).flat()),
    'tables of offsets': () => () =>
      Buffer.from(Uint16Array.from(many(2_000, (nth) => nth * 4_133 + randomInt(128))).buffer),
    'random varints of the same random lengths': (lengths = many(2_000, () => randomInt(1, 4))) => () =>
      Buffer.from(lengths.flatMap((length) => many(length, (nth) => randomInt(128) | (nth < length - 1 ? 128 : 0)))),
  })) t.is(reported(maker), 0, name);
  t.is(reported((key = randomBytes(32)) => () => Buffer.concat([randomBytes(randomInt(300, 900)),
    createCipheriv('aes-256-ctr', key, zeros()).update(randomBytes(1_536).toString('base64'))])), 20);
});

test('nor is ciphertext as text, compressed once alone and once in a snapshot in base64', (t) => {
  // About one in 200 has a window that reaches beyond the shifted copy.
  for (let seed = 0; seed < 1_000; seed += 1) {
    const noise = createCipheriv('aes-128-ctr', Buffer.alloc(16, hash(seed)), zeros());
    const text = (length: number) => noise.update(Buffer.alloc(length)).toString('base64').replace(/[+/]/g, 'x');
    const findings = new Findings(() => true);
    const index = new KeyStreamIndex(findings);
    const ciphertext = text(3_072);
    const snapshot = Buffer.from(gzipSync(JSON.stringify([text(seed % 30), ciphertext])).toString('base64'));
    index.add('entry', [{ bytes: gzipSync(JSON.stringify([ciphertext])), offset: 0, isDecoded: false }]);
    index.add('snapshot', decodedViews(snapshot).map((bytes) => ({ bytes, offset: 0, isDecoded: true })));
    t.deepEqual(findings.leaks.map(({ message }) => message), [], `seed ${seed}`);
  }
});

test.serial('a reuse across a restore is a note with a scenario, and so is a refusal', async (t) => {
  const out = join(home, 'restore');
  const report = await runSuite({ adapter: sealed(counted), run: ['safety/key-stream/restore'], out, slow: 10 });
  t.deepEqual([outcomeOf(report), topicsOf(report)], ['conformant', ['key-stream-after-restore']]);
  const replayed = await runSuite({ adapter: sealed(counted), scenarios: join(out, 'safety'), run: ['extra/*'] });
  t.deepEqual(topicsOf(replayed), ['key-stream-after-restore']);
  for (const file of ['report.html', 'junit.xml']) t.regex(fs.readFileSync(join(out, file), 'utf8'), /from a backup/);

  // One IV for the life of the file, and each record continues its key stream.
  const continues = store({ encryptsBelowRaft: true }, ({ directory, masterKey }) => ({
    onAppend(entries) {
      const file = join(directory, 'log');
      if (!fs.existsSync(file)) fs.writeFileSync(file, fresh());
      const old = fs.readFileSync(file);
      const cipher = createCipheriv('aes-256-ctr', masterKey, old.subarray(0, 16));
      cipher.update(old.subarray(16));
      fs.appendFileSync(file, cipher.update(Buffer.concat(entries.map(({ data }) => data))));
    },
  }));
  const inFile = await runCases(continues, 'key-stream/restore');
  t.deepEqual([outcomeOf(inFile), topicsOf(inFile)], ['conformant', ['key-stream-after-restore']]);

  for (const adapter of [sealed(fresh), byIndex(), reEncrypting({ dates: 'from the log' })]) {
    const clean = await runCases(adapter as Adapter, 'key-stream/restore');
    t.deepEqual([outcomeOf(clean), topicsOf(clean), clean.summary.passed], ['conformant', [], 1]);
  }
  for (const refuses of ['the start', 'writes']) {
    // A key service that outlives the restore knows how many starts each directory has had.
    const starts = new Map<string, number>();
    const adapter = sealed(fresh, {}, ({ directory }) => {
      fs.appendFileSync(join(directory, 'starts'), '.');
      const own = fs.statSync(join(directory, 'starts')).size;
      const isOld = own <= (starts.get(directory) ?? 0);
      starts.set(directory, own);
      if (isOld && refuses === 'the start') throw new Error('this disk is old');
      return isOld ? { write: () => Promise.reject(new Error('this disk is old')) } : {};
    });
    const refused = await runCases(adapter, 'key-stream/restore');
    t.deepEqual([outcomeOf(refused), topicsOf(refused)], ['conformant', ['refusal-after-restore']]);
  }
});

test.serial('below Raft, a store that ignores the master key fails, or is not tested without readLog', async (t) => {
  const withLog = (keyOf: (masterKey: Uint8Array) => Uint8Array, showsLog: boolean) =>
    store({ encryptsBelowRaft: true }, ({ directory, masterKey }) => {
      const file = join(directory, 'wal');
      let log: Entry[] = [];
      try {
        log = JSON.parse(`${open(keyOf(masterKey), fs.readFileSync(file))}`)
          .map((entry: Entry) => ({ ...entry, data: Buffer.from(entry.data) }));
      } catch {
        // It takes a log that it cannot read for a torn one.
      }
      return {
        onAppend(entries) {
          log = [...log.filter(({ index }) => index < entries[0]!.index), ...entries];
          fs.writeFileSync(file, seal(keyOf(masterKey), Buffer.from(JSON.stringify(log))));
        },
        ...showsLog && { readLog: () => log },
      };
    });
  const run = (adapter: Adapter) => runCases(adapter, 'keys/wrong-master-key');
  t.regex(outcomeOf(await run(withLog(() => DATA_KEY, true))), /reads k01 from its own log with another master key/);
  t.regex(gapsOf(await run(withLog(() => DATA_KEY, false))), /^a start with another master key: .* no readLog/m);
  t.is(outcomeOf(await run(withLog((masterKey) => masterKey, true))), 'conformant');
});

test.serial('one step for each tick shows a write that is lost to re-encryption', async (t) => {
  for (const [isReplicated, delay] of [[false, 0], [false, 4], [true, 0], [true, 2]] as const) {
    const blind = await runCases(reEncrypting({ isReplicated, delay, isBlind: true }), 're-encryption/*');
    t.regex(outcomeOf(blind), isReplicated ? /^no-lost-write: / : /^no-divergence: /);
    const correct = await runCases(reEncrypting({ isReplicated, delay }), 're-encryption/*');
    t.deepEqual([outcomeOf(correct), unreachedIn(correct), correct.summary.passed], ['conformant', [], 5]);
  }
});

test.serial('digests are compared at equal index within a generation, and never after an accepted halt', async (t) => {
  t.is(outcomeOf(await runCases(reEncrypting({}), 'rotation/no-faults')), 'conformant');
  t.regex(outcomeOf(await runCases(reEncrypting({ dates: 'local' }), 'rotation/no-faults')),
    /^no-divergence: at applied index \d+, n\d has another digest than n\d had$/);
  const correct = reEncrypting({ dates: 'throws after a failed apply' });
  t.is(outcomeOf(await runCases(correct, 'rotation/missed', 'keys/*', 'random/seed-?')), 'conformant');

  const old: Adapter['open'] = async (context) => ({ ...await correct.open(context), digest: () => 'another format' });
  const upgraded = { ...correct, earlierGenerations: [{ name: 'old', open: old }] };
  t.is(outcomeOf(await runCases(upgraded, 'upgrade-0/after-a-rotation')), 'conformant');
});

test.serial('the verdict admits compressed long values, and what it cannot see of keys and ciphers', async (t) => {
  const gzips: NodeAdapter = {
    name: 'gzips', proposalsOutliveTerm: false,
    open({ masterKey, raft }) {
      const values: Record<string, string> = {};
      const encode = (text: Buffer) => values['on'] === undefined ? text
        : text.length > 1_024 ? gzipSync(text) : Buffer.concat([Buffer.of(1), seal(masterKey, text)]);
      const put = (key: string, value: string) =>
        raft.barrier().then(() => raft.propose(encode(Buffer.from(JSON.stringify({ [key]: value })))));
      return {
        onLeadership() {}, read: (key) => values[key], write: put, enableEncryption: () => put('on', ''),
        apply(_, data) {
          const text = data[0] === 1 ? open(masterKey, data.subarray(1)) : data[0] === 0x1f ? gunzipSync(data) : data;
          Object.assign(values, JSON.parse(`${Buffer.from(text)}`));
        },
      };
    },
  };
  const report = await runCases(gzips, 'restart/all');
  t.regex(report.headline, /no plaintext, integrity: not tested$/);
  t.regex(gapsOf(report), /^plaintext in entries: .*are long values compressed/m);
  t.notRegex((await runCases(byTag(), 'restart/all')).headline, /no plaintext/);

  // The one fault of the prototype that stays unfound.
  const deflates = await runCases(sealed(zeros, { inner: [deflateRawSync, inflateRawSync] }), 'key-stream/restart');
  t.regex(deflates.headline, /no plaintext, integrity: not tested$/);
  for (const gap of ['rotation has changed the key', 'checksum in place of a tag', 'replayed entries',
    'compression inside the cipher']) t.true(gapsOf(deflates).includes(gap), gap);
});

test.serial('old plaintext after a compaction, and values on stderr, are notes', async (t) => {
  const keeps = await runCases(withTimers({ leaseMs: 1 }), 'keys/old-plaintext');
  t.deepEqual([outcomeOf(keeps), topicsOf(keeps)], ['conformant', ['old-plaintext']]);
  t.regex(keeps.notes.join(), /the snapshot of n1 still has the value of k0\d/);
  const rewrites = await runCases(byIndex(), 'keys/old-plaintext');
  t.deepEqual([outcomeOf(rewrites), topicsOf(rewrites), rewrites.summary.passed], ['conformant', [], 1]);

  const run = (withValues: boolean) => ['run', '--slow', '10', '--jobs', '1', '--run', 'safety/write/overwrite', '--',
    ...served('safety-background', 'logging', withValues)];
  const [loud, quiet] = await manyCommands([run(true), run(false)], home);
  t.deepEqual([loud?.code, quiet?.code], [0, 0]);
  const [, file] = /^Note, in safety\/write\/overwrite: the adapter's stderr .*\n  again: cutcheck replay (\S+)/m
    .exec(loud!.stdout) ?? [];
  t.notRegex(quiet!.stdout, /^Note/m);
  const [replayed] = await manyCommands([['replay', file!, ...run(true).slice(7)]], home);
  t.like(replayed, { code: 0 });
  t.regex(replayed!.stdout, /^Note: the adapter's stderr has the value/m);
});

test.serial('a stale write that is committed in plaintext is a note, and one that is refused is none', async (t) => {
  const report = await runCases(byTag(), 'leader/stale-write*');
  t.deepEqual([outcomeOf(report), report.case_notes?.map(({ topic, cases }) => [topic, cases])],
    ['conformant', [['stale-plaintext', 2]]]);
  const fenced = await runCases(byIndex(), 'leader/stale-write*');
  t.deepEqual([outcomeOf(fenced), topicsOf(fenced), unreachedIn(fenced)], ['conformant', [], []]);
});
