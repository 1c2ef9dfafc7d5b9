/**
 * The TypeScript example in all cells of the tables, beside the list of known failures that cutcheck 0.9.0 recorded for
 * it with `--profile proposal --cells all`. Never record that list again.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import test from 'ava';
import { isCell, loadSuite } from '../../conformance/suite/scenarios/library.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { judge } from '../support/judge.js';
import { example, home, type Edit } from '../support/stores.js';

const NEW_IN_0_12 = [
  /^tables\/pairs\/(members\/|[^/]+\/members\b|(cutover|raft-key|install-cutover)\/restart\b)/,
  /^[^/]+\/[^/]*-a-restart\b/, /^barrier\/cancelled-[^/]*drain/, /^snapshot\/without-a-header/, /^invariants\/i21-/,
];

const NEW_IN_0_13 = [
  /\/restarts$/, /lease-install/, /^tables\/last-entry\/(large-write|own-large-write|truncation)/,
  /^intake\/appended-proposals/, /^invariants\/(required-cutover-write-once|i15-|i20-)/,
  // No earlier kit could fail a write.
  /\/disk-fail/, /^disk\/writes-that-fail/, /^incidents\/next-snapshot-after-a-broken-off-one/,
];

const { scenarios, scenarioChecks } = loadSuite();

const NEW_IN_0_14 = [
  'tables/writes',
  ...scenarios.flatMap(({ scenario }) => scenario.since === '0.14.0' ? scenario.id : []),
  ...scenarioChecks.flatMap(({ id, spec }) => spec.since === '0.14.0' ? id : []),
];

/** The version that added a check or a case which 0.9.0 did not play. */
function versionOf(id: string): string {
  if (NEW_IN_0_14.some((prefix) => `${id}/`.startsWith(`${prefix}/`))) return '0.14.0';
  if (NEW_IN_0_13.some((pattern) => pattern.test(id))) return '0.13.0';
  if (NEW_IN_0_12.some((pattern) => pattern.test(id))) return '0.12.0';
  return id.startsWith('race/pairs/') ? '0.11.0' : '0.10.0';
}

test.serial('the example passes every required cell, and all news to a list of 0.9.0 are marked as new', async (t) => {
  const list = readFileSync(join(packageRoot(), 'test/adapters/example-known-failures-0.9.0.txt.gz'));
  writeFileSync(join(home, 'known.txt'), gunzipSync(list));
  const { failures, baseline } =
    await judge(example, [], [], { cells: 'all', baseline: join(home, 'known.txt'), slow: 30 });
  t.deepEqual(failures.filter(({ required }) => required), []);

  const differing = baseline?.differing ?? [];
  const isMarked = ({ check, cases = [check], is, since }: typeof differing[number]): boolean =>
    is === 'new' && cases.every((id) => since === versionOf(id));
  t.deepEqual(differing.filter((one) => !isMarked(one)), []);
  t.true(differing.some(({ check }) => check === 'tables/waits/call-proposed/new-leader/restarted'));
  t.true(differing.some(({ cases }) => cases?.some(isCell)));
});

const noSwitch: Edit = ['6E-2/barrier.js', 'coordinator.wrapOnPropose = true;', ''];

test.serial('without step 5 of the barrier, the wrap switch is blamed, and no missing cutover entry', async (t) => {
  const { causes = [], failures } = await judge(example, [noSwitch], ['tables/waits/call-gated/storage-cutover/*']);
  t.regex(causes[0]?.expected ?? '', /^the wrap switch on, since the cutover call returned/);
  t.true(failures.some(({ check }) => check.endsWith('seal-matches-index')));
  t.notRegex(JSON.stringify(causes.map(({ expected }) => expected)), /appends the cutover entry/);
});

test.serial('a second call may answer early, but the wrap switch must be on once the first has ended', async (t) => {
  const run = ['tables/waits/call-switched/call/**', 'tables/waits/call-switched/retry/**'];
  const violations = async (...edits: Edit[]) => (await judge(example, edits, run)).failures
    .filter(({ check }) => check.endsWith('ok-means-writable')).map(({ required }) => required);
  const noDrain: Edit = ['6E-2/barrier.js', 'await engine.whileLeading(gate.drained(), signal);', ''];
  t.deepEqual(await violations(), [false, false]);
  t.deepEqual(await violations(noDrain), [false, false]);
  t.deepEqual(await violations(noSwitch), [false, false, true, true]);
});
