/** The profile `safety` adapts to the habits of real stores, and the cases of 25f217b keep their steps. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { runSuite, type NodeAdapter } from '../../conformance/index.js';
import { safetyCases } from '../../conformance/safety/cases/cases.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { byTag } from '../support/safety-designs.js';
import { withDigests } from '../support/safety-digests.js';
import { batching, snapshotsEvery, withAppendOnlyLog, withValueLog } from '../support/safety-habits.js';
import { byConfiguration } from '../support/safety-kinds.js';
import { onLibrary } from '../support/safety-library.js';
import { gapsOf, outcomeOf, runCases, unreachedIn } from '../support/safety-run.js';
import { withTimers } from '../support/safety-timers.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-habits-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const released: Record<string, Record<string, string>> =
  JSON.parse(readFileSync(join(packageRoot(), 'test/safety/safety-cases-25f217b.json'), 'utf8'));

for (const store of [withTimers({ preparations: 1 }), onLibrary(), byConfiguration()]) {
  test.serial(`the cases of 25f217b ask of a store what they did there: ${store.name}`, async (t) => {
    const ids = Object.keys(released[store.name]!);
    const { adapter, onProgress, digests } = withDigests(store as ReturnType<typeof onLibrary>);
    t.is(outcomeOf(await runSuite({ adapter, onProgress, run: ids, slow: 10 })), 'conformant');
    t.true(ids.length > 70);
    t.deepEqual(digests(), released[store.name]);
  });
}

test('the new cases say since when they exist', (t) => {
  const added = [...safetyCases()].filter(([id]) => /^safety\/(truncation|own-schedule)\//.test(id));
  const all = safetyCases();
  const sinceOf = (id: string) => all.get(id.replace('own-schedule/', ''))?.since === '0.7.0' ? '0.7.0' : '0.6.0';
  t.true(added.length > 20 && added.every(([id, { since }]) => since === sinceOf(id)));
});

test.serial('a dead entry that returns under a discarded key halts the store', async (t) => {
  t.regex(outcomeOf(await runCases(withAppendOnlyLog(true), 'truncation/rotation')), /^no-halt: n1 halts at its start/);
  const correct = await runCases(withAppendOnlyLog(false), 'truncation/*');
  t.deepEqual([outcomeOf(correct), unreachedIn(correct), correct.summary.passed], ['conformant', [], 3]);
});

test.serial('further cases write until a store takes a snapshot on its own schedule', async (t) => {
  const faulty = snapshotsEvery(byTag('snapshot-without-the-flag'), 20);
  t.is(outcomeOf(await runCases(faulty, 'snapshot/*')), 'conformant');
  t.regex(outcomeOf(await runCases(faulty, 'own-schedule/snapshot/own')), /^no-plaintext: /);

  const report = await runCases(snapshotsEvery(withTimers(), 20), 'snapshot/*', 'own-schedule/**');
  t.is(outcomeOf(report), 'conformant');
  t.deepEqual(unreachedIn(report).filter((line) => line.includes('own-schedule')), []);
  t.regex(gapsOf(report), /^the state of 2 scenarios \(snapshot\/at-the-cutover, .*-log-tail\): .* own schedule/m);
  t.notRegex(gapsOf(report), /plaintext in snapshots/);
});

test.serial('a threshold beyond the limit is named, and other stores do not get those cases', async (t) => {
  const report = await runCases(snapshotsEvery(byTag(), 500), 'snapshot/own');
  t.regex(gapsOf(report), /^the state of 1 scenario \(snapshot\/own\): the store took no snapshot within 100 writes/m);
  for (const { cases } of [report, await runCases(byTag(), 'snapshot/own')]) {
    t.false(cases.some(({ id }) => id.includes('own-schedule')));
  }
});

test.serial('a rotation without an entry is the reason why its scenarios are not reached', async (t) => {
  const open: NodeAdapter['open'] = async (context) => ({ ...await byTag().open(context), async rotateKey() {} });
  t.regex(gapsOf(await runCases({ ...byTag(), open }, 'rotation/{rollback,concurrent}')),
    /^the state of 2 scenarios \(.*\): a rotation proposes no entry in this store$/m);
});

test.serial('a store that batches its writes gets a tick after each call, which the saved scenario has', async (t) => {
  const adapter = batching(byTag('new-leader-does-not-wait'), 7);
  const { failures: [failure] } = await runSuite({ adapter, run: ['safety/leader/unapplied'], out: join(home, 'out') });
  t.is(failure?.property, 'no-plaintext');
  const { steps } = JSON.parse(readFileSync(failure!.scenario!, 'utf8'));
  t.deepEqual(steps.slice(-3).map(({ op, ms }: { op: string; ms?: number }) => ms ?? op), ['write', 8, 'admit']);
  const replayed = await runSuite({ adapter, scenarios: join(home, 'out/safety'), run: ['extra/*'] });
  t.is(replayed.failures[0]?.got, failure?.got);

  const correct = await runCases(batching(byTag(), 1), 'write/*', 'cutover/overtakes-a-write', 'random/seed-?');
  t.deepEqual([outcomeOf(correct), unreachedIn(correct)], ['conformant', []]);
  t.regex(gapsOf(await runCases(batching(byTag(), 400), 'leader/change')), /proposed nothing within 50 ms/);
});

test.serial('a hang in such a tick fails like any other', async (t) => {
  const adapter = batching(byTag(), 1, (id) => id === 'n2');
  const report = await runSuite({ adapter, run: ['safety/leader/unapplied', 'safety/cutover/twice'], slow: 0.2 });
  t.regex(outcomeOf(report), /^no-halt: n2 hangs at a timer/);
});

test.serial('a file with only short values has a positive control, unless it is compressed', async (t) => {
  t.notRegex(gapsOf(await runCases(withValueLog(false), 'rotation/missed')), /plaintext in files/);
  t.regex(gapsOf(await runCases(withValueLog(true), 'rotation/missed')), /^plaintext in files named table: .*compr/m);
});
