/** The TypeScript example under `proposal`: large writes, disk errors, restarts after races, and I6. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { failuresOf, judge, runCommand } from '../support/judge.js';
import { example, home, type Edit } from '../support/stores.js';
import { LEAVES_THE_CHAIN_TO_THE_KIT, wrappedIn } from './kits/example-variants.js';

const LARGE = ['tables/last-entry/{large-write,own-large-write}/encrypted/restart/*'];
const LEASE_RACE = 'race/lease-install-x-compaction';
const AFTER_THE_CUTOVER = 'race/install-x-apply';

const withMaxLine = (bytes: number): Edit => ['adapter.js', 'declare: {', `declare: { limits: { maxLine: ${bytes} },`];

const REFUSES_LARGE_WRITES: Edit = ['6E-2/wrap-on-propose.js', 'engine.checkLeads();',
  "engine.checkLeads(); if (payload.length > 4096) throw new StoreError('request-invalid', 'at most 4 KiB');"];

test.serial('the example passes the checks on disk errors', async (t) => {
  const run = ['disk/writes-that-fail/*', 'leader/append-that-fails/*', 'snapshot/disk-fails-*/*'];
  const report = await judge(example, [], run);
  t.deepEqual(failuresOf(report), []);
  t.false(report.undeclared.some(({ what }) => what === 'disk.failures'));
});

test.serial('a leader may refuse a large write, and a replica must apply one', async (t) => {
  t.deepEqual(failuresOf(await judge(example, [REFUSES_LARGE_WRITES], LARGE)), []);
  const sixteenBits: Edit = ['6E-2/apply-hook.js', 'encryption.unwrap(envelope)',
    'encryption.unwrap(envelope.subarray(0, envelope.length % 65536))'];
  const failures = failuresOf(await judge(example, [sixteenBits], LARGE)).join('\n');
  t.regex(failures, /last-entry\/large-write\//);
  t.regex(failures, /last-entry\/own-large-write\//);
});

test.serial('a small maxLine leaves the large writes out, and the summary says so', async (t) => {
  const { code, stdout } = await runCommand(example, [withMaxLine(65_536)], [...LARGE, 'barrier/six-steps/*']);
  t.is(code, 0, stdout);
  t.regex(stdout.replace(/\s+/g, ' '), /Not tested:.* large writes/);
});

test.serial('a snapshot that exceeds maxLine fails no check', async (t) => {
  const padded: Edit = ['base/snapshots.js', 'encodeRecord(fsm.state)',
    'encodeRecord({ ...fsm.state, padding: new Uint8Array(100_000) })'];
  const report = await judge(example, [withMaxLine(200_000), padded], LARGE);
  t.deepEqual(failuresOf(report), []);
  t.regex(report.not_run?.[0]?.why ?? '', /accepts only 200000/);
  const { stdout } = await runCommand(example, [withMaxLine(200_000), padded], LARGE);
  t.regex(stdout.replace(/\s+/g, ' '), /Not tested:.* large writes/);
});

const failuresWith = async (edit: Edit, race: string): Promise<string> =>
  failuresOf(await judge(example, [edit], [`${race}/*`])).join('\n');

test.serial("the restart after a race passes with the kit's chain, and finds a lost lease", async (t) => {
  const report = await judge(example, [wrappedIn(LEAVES_THE_CHAIN_TO_THE_KIT)], [`${LEASE_RACE}/*`]);
  t.like(report, { failures: [], summary: { passed: 2 } });
  t.true((report.schedules?.state_unseen ?? 0) > 0);

  const forgets: Edit = ['base/state-machine.js', 'this.lease = this.stored.snapshot.ceiling;', 'this.lease = 0n;'];
  t.regex(await failuresWith(forgets, LEASE_RACE), /^\S+\/restarts .*ceiling is 0[^\n]*$/);
});

test.serial('proposal excuses the refused restart of the published design, and no other', async (t) => {
  const asDesigned = await judge(example, [], [`${AFTER_THE_CUTOVER}/*`]);
  t.like(asDesigned, { failures: [], excused: [{ excuse: 'published-design' }] });
  t.regex(asDesigned.not_run?.[0]?.why ?? '', /H13a/);

  const otherReason: Edit = ['6E-3/guards.js', "staleSidecar('log-range'", "staleSidecar('log-unreadable'"];
  t.regex(await failuresWith(otherReason, AFTER_THE_CUTOVER), /restart \(log-unreadable\)/);

  const keepsSidecar: Edit = ['base/snapshots.js', 'if (header.cutover !== 0n)', 'if (false)'];
  const crossed = await judge(example, [keepsSidecar], [`${AFTER_THE_CUTOVER}/restarts`]);
  t.regex(crossed.not_run?.[0]?.why ?? '', /H13c/);
  const diverges: Edit = ['6E-3/guards.js', "staleSidecar('log-range'", "staleSidecar('cutover-divergence'"];
  t.regex(await failuresWith(diverges, 'race/lease-install-x-election'), /cutover-divergence/);

  const anyCompaction: Edit = ['6E-3/guards.js', 'if (seen < log.compactedThrough)', 'if (log.compactedThrough > 0n)'];
  t.regex(await failuresWith(anyCompaction, LEASE_RACE), /restart \(log-range\)/);
});

test.serial('the restart knows the own reasons of a store, and any other error fails only its check', async (t) => {
  const ownName: Edit = ['6E-3/guards.js', "staleSidecar('log-range'", "staleSidecar('ErrCompacted'"];
  const mapped: Edit = ['adapter.js', 'declare: {', "declare: { reasons: { ErrCompacted: 'log-range' },"];
  t.deepEqual(failuresOf(await judge(example, [ownName, mapped], [`${AFTER_THE_CUTOVER}/restarts`])), []);

  const unnamed: Edit = ['6E-3/guards.js', "staleSidecar('log-range'", "new Error('no reason'"];
  t.regex(await failuresWith(unnamed, AFTER_THE_CUTOVER), /^\S+\/restarts .*an error that has no reason[^\n]*$/);
});

test.serial('the restart finds a stale log file that the probes would have rewritten', async (t) => {
  const savesAfterAWait = (log: string): Edit[] => [
    ['base/snapshots.js', 'export function compact(', `import { stat } from 'node:fs/promises';
      export async function compact(node) {
        const result = compactAtOnce(node);
        const stale = node.log.stored;
        await stat('.');
        node.disk.save('log', ${log});
        return result;
      }
      function compactAtOnce(`],
  ];
  const race = 'race/pairs/compaction/write/plaintext/stepwise';
  const correct = await judge(example, savesAfterAWait('node.log.stored'), [`${race}/*`]);
  t.like(correct, { failures: [], summary: { passed: 2 } });
  const { failures } = await judge(example, savesAfterAWait('stale'), [`${race}/*`]);
  t.deepEqual(failures.map(({ check }) => check), [`${race}/restarts`]);
});

test.serial('a store that omits a lease ceiling of 0 cannot hide that an install has lost it', async (t) => {
  const omitsZero = wrappedIn(`return { state() {
    const state = store.state();
    return { ...state, lease_ms: state.lease_ms === 0n ? undefined : state.lease_ms };
  } };`);
  t.deepEqual(failuresOf(await judge(example, [omitsZero], [`${LEASE_RACE}/*`])), []);
  const loses: Edit = ['base/snapshots.js', 'fsm.lease = snapshot.ceiling;', ''];
  const { failures } = await judge(example, [omitsZero, loses], ['race/compaction-x-lease-install/*']);
  t.deepEqual(failures.map(({ problems }) => problems).sort(), [['changed-by-restart'], ['wrong-state']]);
});

/** It reports another cutover index once it has applied two more entries. */
const MOVES_ITS_CUTOVER = wrappedIn(`return { state() {
  const state = store.state();
  const moves = state.cutover > 0n && state.applied > state.cutover + 1n;
  return { ...state, cutover: moves ? state.cutover + 1n : state.cutover };
} };`);

test.serial('proposal requires I6, and a list of 0.12.0 that has the violation still covers it', async (t) => {
  const run = ['tables/last-entry/write/encrypted/restart/*'];
  const list = join(home, 'known.txt');
  await runCommand(example, [MOVES_ITS_CUTOVER], run, '--baseline', list, '--record');
  const lines = readFileSync(list, 'utf8').replace(/cutcheck \d+\.\d+\.\d+/, 'cutcheck 0.12.0').split(/\n(?! )/);
  t.true(lines.some((line) => line.startsWith('invariants/required-cutover-write-once')));

  const without = (check: RegExp): Promise<{ code: unknown; stdout: string }> => {
    writeFileSync(list, lines.filter((line) => !check.test(line)).join('\n'));
    return runCommand(example, [MOVES_ITS_CUTOVER], run, '--baseline', list);
  };
  t.is((await without(/^invariants\/required-cutover/)).code, 0);
  const { code, stdout } = await without(/^invariants\/\S+cutover-write-once/);
  t.is(code, 1);
  t.regex(stdout.replace(/\s+/g, ' '), /required-cutover-write-once.*new in cutcheck 0\.13\.0/);
});
