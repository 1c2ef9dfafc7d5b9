/** What a rehearsal says of wrong answers: a stale read, an older value that stayed, or a value that is gone. */
import { setTimeout as after } from 'node:timers/promises';
import test from 'ava';
import { Draws } from '../../conformance/shared/faults/draws.js';
import type { ClientCall } from '../../conformance/shared/faults/history.js';
import { forgiven, wrongAnswer } from '../../conformance/rehearse/checks/answers.js';
import { Clients } from '../../conformance/rehearse/clients/clients.js';
import type { Cluster } from '../../conformance/rehearse/cluster/cluster.js';
import { judge } from '../../conformance/rehearse/checks/judge.js';
import { leadInTurn } from '../../conformance/rehearse/checks/leaders.js';
import { OldKeys } from '../../conformance/rehearse/checks/old-keys.js';
import type { Seen } from '../../conformance/rehearse/checks/observations.js';
import type { Store } from '../../conformance/rehearse/clients/store-calls.js';

const write = (value: string, start: number, end: number | null): ClientCall => ({ key: 'k', does: 'write', value, start, end });
const read = (value: string | null, start: number, end: number): ClientCall => ({ key: 'k', does: 'read', value, start, end });
const said = (...calls: readonly ClientCall[]): string | undefined => wrongAnswer(calls, String)?.what;
const [A, B] = [write('a', 1, 2), write('b', 3, 4)];

test('each kind of wrong answer has its name, its key and its times', (t) => {
  t.is(said(A, B, read('b', 5, 6)), undefined);
  t.is(said(A, B, read('a', 5, 6), read('b', 7, 8)), '1 stale read: k had a at 6, though b was already stored at 4, and was read again at 7');
  t.is(said(A, B, read('a', 5, 6), read('a', 7, 8)), 'an older value came back, and stayed: k had a at 6, though b was already stored at 4');
  t.is(said(A, read(null, 5, 6)), 'a value is lost: k had no value at 6, though a was already stored at 2, and it did not come back');
  t.is(said(A, B, read('a', 5, 6), write('c', 7, 8), read('c', 9, 10)), 'an older value came back: k had a at 6, though b was already stored at 4; no later read returned the newer value');
  // A write that was not confirmed was there for certain once a client had read it.
  t.is(said(A, write('b', 3, null), read('b', 4, 5), read('a', 6, 7), read('b', 8, 9)), '1 stale read: k had a at 7, though b was already stored at 5, and was read again at 8');
  // What stays is worse than what comes back.
  t.regex(said(A, B, read('a', 5, 6), read('b', 7, 8), read('a', 9, 10)) ?? '', /^an older value came back, and stayed: k had a at 10/);
  // It is not known which of the two writes came last, and both cannot have come last.
  t.is(said(write('a', 1, 9), write('b', 1, 9), read('a', 2, 3), read('b', 4, 5), read('a', 6, 7)), 'a stale read: k had a at 3, then b at 5, then a at 7');
  t.is(said(read('x', 1, 2)), 'the history of k is inconsistent: x was read, but never written');
});

test('a store whose reads may be stale is forgiven an old value, and not one that is left in the end', (t) => {
  const saidOf = (...calls: readonly ClientCall[]): string | undefined => said(...forgiven(calls, 20));
  t.is(saidOf(A, B, read('a', 5, 6), read(null, 7, 8), read('b', 21, 22)), undefined);
  t.regex(saidOf(A, B, read('a', 21, 22)) ?? '', /^an older value came back, and stayed/);
  t.regex(saidOf(A, B, read('x', 5, 6)) ?? '', /never written/);
});

test('keys that were written once are read by their values: who is late is stale, and who has lost some is told how many', async (t) => {
  const values = new Map<string, string>();
  const asked = new Set<string>();
  const old = new OldKeys({
    write: (key, value) => Promise.resolve(values.set(key, value).size > 0),
    // The first answer for o1 is from before it was written. o2 is gone for good.
    read: (key) => Promise.resolve((key === 'o1' && !asked.has(key) && asked.add(key)) || key === 'o2' ? null : values.get(key)),
  }, new Draws(1));
  await old.write();
  // A slow machine writes fewer keys in the time that it has.
  t.true(old.values.size >= 8 && old.values.size <= 5_000, `${old.values.size} keys`);
  await old.read('n1');
  t.deepEqual(old.answers, [{ leader: 'n1', lost: [{ key: 'o2', got: null }], stale: 1 }]);
});

test('who gets an old value asks again before the next write: so a stale read is told from a lost write', async (t) => {
  const histories = await Promise.all([true, false].map(async (comesBack) => {
    const values = new Map<string, string[]>();
    let old = 0;
    const clients = new Clients({
      write: (key, value) => Promise.resolve((values.get(key) ?? values.set(key, []).get(key))?.push(value) !== undefined),
      read: (key) => {
        const [last = null, before = null] = (values.get(key) ?? []).toReversed();
        // From the fifth value on, one read is old; or the last value is gone.
        if (before === null || (values.get(key)?.length ?? 0) < 5 || (comesBack && old > 0)) return Promise.resolve(last);
        old += 1;
        if (!comesBack) values.get(key)?.pop();
        return Promise.resolve(before);
      },
    }, new Draws(1));
    clients.begin();
    while (old === 0) await after(10);
    await after(300);
    await clients.stop();
    return wrongAnswer(clients.calls, String);
  }));
  t.deepEqual(histories.map((told) => told?.kind), ['stale', 'older'], JSON.stringify(histories));
});

test('a leader that answers reads and refuses all writes has failed, on a busy machine too', async (t) => {
  const file = { name: 'toy', start: '', leader: 'who', lead: 'hand over' };
  const cluster = { file, members: [{ id: 'n1' }] } as unknown as Cluster;
  const store = { leader: () => Promise.resolve('n1') } as unknown as Store;
  const verdict = async (reads: number): Promise<string | undefined> => {
    let [now, left] = [0, reads];
    // Each look at the clock takes ten seconds.
    const clients = { get now() { return now += 10_000; }, keys: ['k'], calls: [], failed: [], since: () => [], read: () => Promise.resolve((left -= 1) >= 0), write: () => Promise.resolve(false) } as unknown as Clients;
    const old = new OldKeys(store, new Draws(1));
    const led = await leadInTurn(cluster, store, clients, old, () => false);
    const seen = { clients, nodes: 1, ended: [], answers: [], halt: null, lockedOut: null, brokenOff: null, gap: null, own: null, lastFault: 0, recovered: 0, led, lags: null, searched: null, old, unchanged: null, back: false, configurations: '', faulted: false, leftOut: [], confirmedAt: null, missed: [], unled: [], logs: new Map(), links: null, lost: (from: number, until: number) => until - from };
    return judge(file, seen satisfies Seen).find(({ check }) => check === 'each-node-leads')?.verdict;
  };
  t.deepEqual([await verdict(2), await verdict(1)], ['failed', 'undecided']);
});
