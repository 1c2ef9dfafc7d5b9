/** The index of the cutover that the invariants derive from a log, while the log changes. */
import test from 'ava';
import { bootstrap, PURPOSES, request, rotation, SUB_TAGS } from '../../conformance/suite/oracle/entries.js';
import type { ExpandedScenario } from '../../conformance/suite/scenarios/expand.js';
import { LogBook } from '../../conformance/suite/scenarios/log-book.js';
import { cutoverIn, type Standing } from '../../conformance/suite/scenarios/standing.js';

const wrapped = Uint8Array.of(1);
const keyEntry = (subTag: number, keyId: number, bytes: Uint8Array) =>
  rotation({ subTag, keyId, purpose: PURPOSES.raft, wrapped: bytes, proposer: { keyId, node: 1n, epoch: 0 } });
const BOOTSTRAP = bootstrap({ storage: { keyId: 1, wrapped }, raft: { keyId: 2, wrapped }, rows: [] });
const CUTOVER = keyEntry(SUB_TAGS.cutover, 2, new Uint8Array());
const ROTATION = keyEntry(SUB_TAGS.rotation, 3, wrapped);
const WRITE = request('a');

const entries = (first: number, term: number, ...payloads: Buffer[]) => payloads.map((payload, at) =>
  ({ index: BigInt(first + at), term: BigInt(term), form: 'plain', plain: payload.toString('hex') }) as Standing);
const cutoverOf = (book: LogBook, node: string) => cutoverIn(book.log(node).entries ?? []);

test('the cutover index follows a truncation of the cutover entry', (t) => {
  const book = new LogBook({} as ExpandedScenario);
  book.put('n1', entries(1, 1, BOOTSTRAP, WRITE, CUTOVER));
  t.is(cutoverOf(book, 'n1'), 3n);
  book.put('n1', entries(3, 2, WRITE));
  t.is(cutoverOf(book, 'n1'), null);
  book.put('n1', entries(4, 2, CUTOVER, CUTOVER));
  t.is(cutoverOf(book, 'n1'), 4n);
  book.put('n1', entries(3, 3, ROTATION, CUTOVER, WRITE));
  t.is(cutoverOf(book, 'n1'), null, 'the cutover entry names a stale key');
});

test('the cutover index follows a snapshot install, also in logs that share their first entries', (t) => {
  const book = new LogBook({} as ExpandedScenario);
  const shared = entries(1, 1, BOOTSTRAP, WRITE);
  book.put('n1', [...shared, ...entries(3, 2, WRITE, CUTOVER)]);
  book.put('n2', [...shared, ...entries(3, 1, CUTOVER, WRITE)]);
  t.deepEqual(['n2', 'n1', 'n2'].map((node) => cutoverOf(book, node)), [3n, 4n, 3n]);
  book.taken('n1', 'snapshot', { index: '4', term: '2', data: '' });
  book.installed('n2', book.snapshots.get('snapshot')!);
  t.is(cutoverOf(book, 'n2'), 4n);
});

test('the cutover index of a growing log is found without decoding its entries again', (t) => {
  let reads = 0;
  const counted = (entry: Standing) => new Proxy(entry, {
    get: (target, name: keyof Standing) => {
      if (name === 'plain') reads += 1;
      return target[name];
    },
  });
  const log: Standing[] = [];
  for (const entry of entries(1, 1, BOOTSTRAP, ...Array<Buffer>(98).fill(WRITE), CUTOVER)) {
    log.push(counted(entry));
    t.is(cutoverIn(log), log.length === 100 ? 100n : null);
  }
  t.is(reads, 100);
});
