/** An older list of known failures, beside the checks that have been added, tightened or relaxed since. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { ADAPTER_CHECKS, type Failure } from '../../../conformance/driver/events.js';
import { report } from '../../../conformance/driver/report-schema.js';
import { comparedWith, noLongerRun } from '../../../conformance/runner/report/baseline.js';
import { failureAges } from '../../../conformance/runner/report/failure-age.js';
import { tally } from '../../../conformance/runner/report/tally.js';
import { UNVERIFIED_RESTORE } from '../../../conformance/runner/report/unverified-restore.js';
import { cutcheck } from '../../support/command.js';
import { suiteOf } from '../../support/puppet-run.js';
import { runReference } from '../../support/reference-run.js';
import { filtered } from '../../support/reply-filter.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-revised-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const list = join(home, 'known.txt');
const INVARIANT = 'invariants/i2-no-halt';

/** The reference passes everything that the list names. */
async function exitCode(version: string, lines: readonly string[], ...more: string[]): Promise<number | null> {
  writeFileSync(list, [`# Recorded with cutcheck ${version}`, ...lines, ''].join('\n'));
  const selection = ['--run', 'holes/h12/*', '--run', 'holes/h14/*'];
  return (await cutcheck(['run', ...selection, '--baseline', list, ...more], { cwd: home })).code;
}

const OF_H12 = ['holes/h12/retry-finds-it answer', `${INVARIANT} answer`, `#case ${INVARIANT} holes/h12 answer`];

test.serial('lines on holes/h12 that pass fail the job only if the list knows the corrected scenario', async (t) => {
  t.is(await exitCode('0.11.0', OF_H12), 0);
  t.is(await exitCode('0.12.0', OF_H12), 3);
  t.is(await exitCode('0.11.0', [...OF_H12, `#case ${INVARIANT} holes/h14 answer`]), 3);
});

test.serial('halts that the Go kit of 0.14.0 missed may pass, unlike an ignored write error', async (t) => {
  const [install, compaction] = ['install', 'compaction'].map((name) => `tables/writes/${name}/log-1/goes-on`);
  const run = ['--run', `${install}/*`, '--run', `${compaction}/*`];
  const lines = [
    `${install}/halts answer`, `${install}/same-state setup`,
    'invariants/i2-no-halt answer', `#case invariants/i2-no-halt ${compaction} answer`,
  ];
  t.is(await exitCode('0.14.0', lines, ...run), 0);
  t.is(await exitCode('0.15.0', lines, ...run), 3);
  t.is(await exitCode('0.14.0', [`${install}/answered answer`], ...run), 3);
});

test.serial('a recording removes the lines on holes/h12 that pass', async (t) => {
  t.is(await exitCode('0.11.0', OF_H12, '--record'), 0);
  t.notRegex(readFileSync(list, 'utf8'), /holes\/h12/);
});

test.serial('the imitation of elastickv still has H12, and the published design does not', async (t) => {
  const exposed = async (composition: string): Promise<string[]> => {
    const run = ['run', '--composition', composition, '--profile', 'proposal', '--run', 'holes/h12/*', '--json'];
    return report.parse(JSON.parse((await cutcheck(run, { cwd: home })).stdout)).holesExposed;
  };
  t.deepEqual(await exposed('upstream'), ['H12']);
  t.deepEqual(await exposed('proposal'), []);
});

async function runWith(version: string, lines: readonly string[], ...options: string[]) {
  writeFileSync(list, [`# Recorded with cutcheck ${version}`, '#repairs', ...lines, ''].join('\n'));
  return cutcheck(['run', '--run', 'disk/log/*', '--baseline', list, '--out', 'out', ...options], { cwd: home });
}

test.serial('a relaxed check may pass, unlike another check of its scenario', async (t) => {
  const codeOf = async (version: string, check: string) =>
    (await runWith(version, [`admin/codes/${check} answer`], '--run', 'admin/codes/*')).code;
  t.is(await codeOf('0.14.0', 'worth-a-retry'), 0);
  t.is(await codeOf('0.15.0', 'worth-a-retry'), 3);
  t.is(await codeOf('0.14.0', 'wrong-request'), 3);
});

for (const check of ['admin/what-a-sidecar-says/row-of-another-caller', 'admin/rotation-while-asking/stale-yes']) {
  test.serial(`${check} may pass with a list of 0.15.0`, async (t) => {
    t.is((await runWith('0.15.0', [`${check} answer`], '--run', check)).code, 0);
    t.is((await runWith('0.16.0', [`${check} answer`], '--run', check)).code, 3);
  });
}

test.serial('a store that loses its resync fails a list by the checks of scenarios, and not by I17', async (t) => {
  const baseline = { file: 'known.txt', version: '0.15.0', known: [], not_run: [], repairs: 'all' as const };
  const start = filtered(({ op }) => op === 'sidecar.resync' ? { unsupported: { what: op } } : undefined);
  const run = ['snapshot/keys-from-the-leader/*', 'invariants/i17-*'];
  const { tallied } = await runReference([], { profile: 'proposal', start, run, baseline });
  t.is(tallied.checks.find(({ check }) => check.id.startsWith('invariants/i17-'))?.verdict, 'not-run');
  t.deepEqual([...new Set(noLongerRun(tallied).map(({ check }) => check.kind))], ['scenario']);
});

test.serial('a failure that is newer than the list fails the job only if it is required', async (t) => {
  const ofVersion14 = ['--composition', 'proposal', '--run', 'append/malformed-key-entries/*', '--profile'];
  const { code, stdout } = await runWith('0.13.0', [], ...ofVersion14, 'proposal');
  t.is(code, 0);
  t.regex(stdout, /is older than \d+ failures? that the profile allows; the same command with --record/);
  t.regex(stdout, /up to date\n( +\S+\/\S+\n){1,10}( +and \d+ more checks?\n)? +.*record a whole run/);
  t.notRegex(stdout, /FAIL|new failure/);
  t.notRegex(readFileSync(join(home, 'out/junit.xml'), 'utf8'), /<failure/);

  t.is((await runWith('0.13.0', [], ...ofVersion14, 'repaired')).code, 1);
  t.is((await runWith('0.14.0', [], ...ofVersion14, 'proposal')).code, 1);
  t.is((await runWith('0.13.0', [], ...ofVersion14, 'proposal', '--run', 'holes/h2/*')).code, 1);

  const recording = await runWith('0.13.0', [], ...ofVersion14, 'proposal', '--record');
  t.regex(recording.stdout, /keeps its version, 0\.13\.0/);
  t.regex(readFileSync(list, 'utf8'), /^# Recorded with cutcheck 0\.13\.0$/m);
  t.regex(readFileSync(list, 'utf8'), /^append\/malformed-key-entries\//m);
});

test.serial('a hang or an exception is a new failure, even in a newer check that is not required', async (t) => {
  const baseline = { file: 'known.txt', version: '0.13.0', known: [], repairs: 'all' as const };
  const run = ['append/malformed-key-entries/*'];
  const { events } = await runReference(['--composition', 'proposal'], { profile: 'proposal', run, baseline });
  const isNew = (kind: Failure['kind']): boolean => {
    const failure = { kind, expected: '', got: '' };
    const changed = events.map((event) => event.type === 'verdict' && event.failure ? { ...event, failure } : event);
    return comparedWith(tally(changed))?.differing.length !== 0;
  };
  t.deepEqual((['answer', 'setup', 'timed-out', 'fault'] as const).filter(isNew), ['timed-out', 'fault']);
});

test.serial('a stricter invariant hides no regression in the rest of its scenario', async (t) => {
  const options = ['--composition', 'proposal', '--profile', 'proposal', '--run', 'snapshot/disk-fails-on-the-way/*'];
  const { stdout } = await runWith('0.13.0', [], ...options);
  t.regex(stdout, /^new failure: snapshot\/disk-fails-on-the-way\/goes-on/m);
  t.notRegex(stdout, /^new failure: invariants\/i2-/m);
  t.regex((await runWith('0.14.0', [], ...options)).stdout, /^new failure: invariants\/i2-/m);
});

test.serial("a panic in the adapter's checks is new to a list of 0.14.0 only at a file operation", async (t) => {
  const baseline = { file: 'known.txt', version: '0.14.0', known: [] };
  const { tallied } = await runReference([], { run: ['holes/h14/*'], baseline });
  const panic = { id: 'holes/h14', verdict: 'failed', failure: { kind: 'fault', expected: '', got: 'panic' } } as const;
  const agesAt = (point: string) => {
    const scenarios = tallied.scenarios.map((one) => ({ ...one, last_schedule: `It is preempted before ${point}.` }));
    return ADAPTER_CHECKS.map((check) => failureAges({ ...tallied, scenarios })(check, panic));
  };
  t.deepEqual(agesAt('the file operation os.Rename'), ['0.15.0', '0.15.0']);
  t.deepEqual(agesAt('n.mu.Lock'), [undefined, undefined]);
});

test.serial('I20 is new to a list of 0.14.0 only for a dropped proposal', async (t) => {
  const baseline = { file: 'known.txt', version: '0.14.0', known: [] };
  const { tallied } = await runReference([], { run: ['holes/h14/*'], baseline });
  const { check } = tallied.checks.find((one) => one.check.id.startsWith('invariants/i20-'))!;
  const failure = { kind: 'answer', expected: '', got: '' } as const;
  const ageIn = (id: string) => failureAges(tallied)(check, { id, verdict: 'failed', failure });
  t.deepEqual(['barrier/dropped-write', 'holes/h14'].map(ageIn), ['0.15.0', undefined]);
});

test.serial('the stricter check of a cutover without its caller is new to a list of 0.14.0', async (t) => {
  const id = 'barrier/caller-goes-behind-the-append';
  const baseline = { file: 'known.txt', version: '0.14.0', known: [] };
  const { tallied } = await runReference([], { run: [`${id}/*`], baseline });
  const failure = { kind: 'answer', expected: '', got: '' } as const;
  const ageOf = (name: string) => {
    const { check } = tallied.checks.find((one) => one.check.id === `${id}/${name}`)!;
    return failureAges(tallied)(check, { id, verdict: 'failed', failure });
  };
  t.deepEqual(['goes-on-without-its-caller', 'fate-unknown'].map(ageOf), ['0.15.0', undefined]);
});

test.serial('a restore that only a kit vouches for earns I13 no pass, and fails no list of 0.14.0', async (t) => {
  const on = 'n1';
  const check = { check: 'no-gap', clause: 'base/older-state', says: 'It has all.', expect: { ok: { applied: '1' } } };
  // The state is deleted while it is empty, so the reference ends like a store that has restored its snapshot.
  const library = suiteOf({
    id: 'toy/restore', needs: ['compact'], keys: {}, entries: { write: { plain: { text: 'a write' } } },
    steps: [
      { on, op: 'open' }, { on, op: 'close' }, { on, file: 'fsm', edit: { remove: true } }, { on, op: 'open' },
      { on, op: 'append', entries: ['write'] }, { on, op: 'commit', to: 'last' }, { on, op: 'apply' },
      { on, op: 'compact' }, { on, op: 'state', checks: [check] },
    ],
  });
  const judged = async (isChainOfKit: boolean, version: string) => {
    const start = filtered(({ op }, ok) => { if (op === 'state') ok['chain_by_kit'] = isChainOfKit; });
    const baseline = { file: 'known.txt', version, known: [], not_run: [] };
    const { tallied } = await runReference([], { library, start, baseline, run: ['extra/toy/restore/*'] });
    const i13 = tallied.checks.find((one) => one.check.id.startsWith('invariants/i13-'));
    return { passes: i13?.cases.length, lapsed: noLongerRun(tallied).length };
  };
  t.deepEqual(await judged(false, '0.15.0'), { passes: 1, lapsed: 0 });
  t.deepEqual(await judged(true, '0.15.0'), { passes: 0, lapsed: 1 });
  t.deepEqual(await judged(true, '0.14.0'), { passes: 0, lapsed: 0 });
});

test.serial('an unverified restore fails a list of 0.14.0 where that version demanded a refusal', async (t) => {
  const id = 'compaction/older-state/no-gap';
  const baseline = { file: 'known.txt', version: '0.14.0', known: [], not_run: [] };
  const { tallied } = await runReference([], { run: [id], baseline });
  const checks = tallied.checks.filter(({ check }) => check.id === id)
    .map((each) => ({ ...each, verdict: 'not-run' as const, why: UNVERIFIED_RESTORE }));
  t.is(noLongerRun({ ...tallied, checks }).length, 1);
});

test.serial('a failure has the version of its step only if that step was appended later', async (t) => {
  const versionsOfHalt = async (on: string) => {
    const start = filtered(({ op, node }) =>
      op === 'apply' && node === on ? { halted: { index: '1', reasons: ['apply-refused'], results: [] } } : undefined);
    const { tallied } = await runReference([], { start, run: ['identity/adopted/*'] });
    const cases = tallied.checks.find(({ check }) => check.id === 'invariants/i2-no-halt')?.cases ?? [];
    return cases.map(({ verdict, failure }) => [verdict, failure?.since]);
  };
  // Only the appended steps use n2.
  t.deepEqual(await versionsOfHalt('n1'), [['failed', undefined]]);
  t.deepEqual(await versionsOfHalt('n2'), [['failed', '0.15.0']]);
});
