/** Under the profile `safety`, an injected fault fails the run, or has a named excuse. */
import { readFileSync } from 'node:fs';
import test from 'ava';
import type { NodeContext } from '../../conformance/index.js';
import { EXCUSE_NAMES } from '../../conformance/safety/oracle/excuses.js';
import { safetyPage } from '../../conformance/safety/report/page.js';
import { safetyExitCode, type SafetyReport } from '../../conformance/safety/report/report.js';
import { byTag } from '../support/safety-designs.js';
import { INJECTED, type Injection, type Place } from '../support/safety-saboteur.js';
import { builtIn, crashing, ending, leaking, LIST, own, sabotaged, sweepSafety } from '../support/safety-sweep.js';
import { withFiles, type Setup } from '../support/safety-sweep.js';
import { withStrace } from '../support/strace.js';

sweepSafety('presubmit');

/** Injects a fault at the request that `aim` picks from a run without one. */
async function reportWith(setup: Setup, injection: Injection, aim: (places: readonly Place[]) => Place | undefined) {
  const place = aim((await sabotaged(setup)).places);
  if (place === undefined) throw new Error('the run has no such request');
  return (await sabotaged(setup, { number: place.number, injection })).report;
}

const lastOf = (op: string) => (places: readonly Place[]) => places.findLast((place) => place.op === op);
const firstOf = (op: string) => (places: readonly Place[]) => places.find((place) => place.op === op);
const outcomeOf = (report: SafetyReport): [number, string[]] => {
  const injected = report.excused?.filter(({ got }) => INJECTED.test(got)) ?? [];
  return [safetyExitCode(report), injected.map(({ excuse }) => excuse)];
};

test.serial('these are all the excuses', (t) => {
  t.deepEqual(EXCUSE_NAMES, [
    'flipped-bit', 'wrong-key', 'refusal-after-restore', 'first-start', 'install-order', 'log-before-snapshot',
    'strace', 'skip', 'known',
  ]);
});

test.serial('an adapter need not implement bye', async (t) => {
  const setup = { store: byTag(), cases: builtIn('leader/change') };
  t.deepEqual(outcomeOf(await reportWith(setup, 'unsupported', lastOf('bye'))), [0, []]);
});

test.serial('a damaged node may halt or exit, and a restored one may only halt', async (t) => {
  const damaged = await reportWith(ending('bit-flip'), 'death', lastOf('apply'));
  t.deepEqual(outcomeOf(damaged), [0, ['flipped-bit']]);
  t.regex(safetyPage(damaged, []), /<summary>flipped-bit \(1\): /);
  t.deepEqual(outcomeOf(await reportWith(ending('wrong-key'), 'death', lastOf('open'))), [0, ['wrong-key']]);
  t.deepEqual(outcomeOf(await reportWith(ending('restore'), 'halt', lastOf('open'))), [0, ['refusal-after-restore']]);
  t.deepEqual(outcomeOf(await reportWith(ending('restore'), 'death', lastOf('open'))), [1, []]);
});

test.serial('a halt in a control run is new to an older list, can be listed, and can be skipped', async (t) => {
  const setup = { store: byTag(), cases: builtIn('leader/change'), playsControlRuns: true };
  const older = await reportWith({ ...setup, list: '# Recorded with cutcheck 0.11.0\n', records: true }, 'halt',
    firstOf('apply'));
  t.deepEqual(older.baseline?.differing,
    [{ check: 'safety/control/runs/no-halt', is: 'new', now: 'answer', since: '0.12.0' }]);

  const listed = { ...setup, list: readFileSync(LIST, 'utf8') };
  t.is(safetyExitCode(await reportWith(listed, 'halt', firstOf('apply'))), 0);
  t.is(safetyExitCode(await reportWith(listed, 'death', firstOf('apply'))), 1);
  t.is(safetyExitCode((await sabotaged(listed)).report), 3);
  const ofAnotherCase = { ...setup, list: listed.list.replaceAll('control/runs', 'cutover/late') };
  t.is(safetyExitCode(await reportWith(ofAnotherCase, 'halt', firstOf('apply'))), 0);
  t.deepEqual(outcomeOf(await reportWith({ ...setup, skipsControlRuns: true }, 'death', firstOf('apply'))),
    [0, ['skip']]);
});

test.serial('a run that fails anyway names an exit in its shrinking', async (t) => {
  const isShrinking = ({ phase, op }: Place): boolean => phase.endsWith('shrunk') && op === 'open';
  const report = await reportWith({ ...leaking(), onFailure() {} }, 'death', (places) => places.find(isShrinking));
  t.regex(report.notes.join(), /Another failure, while one was repeated or shrunk: n1 halts .*exited with code 3/);
});

withStrace('strace excuses a hang, and a first start only the halt of the node that crashed', async (t) => {
  const traced = (places: readonly Place[]) => places.find(({ isTraced, op }) => isTraced && op === 'apply');
  // No state is checked without that recording.
  t.deepEqual(outcomeOf(await reportWith(crashing('correct', 1), 'hang', traced)), [5, ['strace']]);

  const crash = { on: 'n2', kind: 'process-crash', during: 'start' } as const;
  const setup = { ...withFiles('stateFile', 'fragile-first-start'), cases: own('n1 pause', { crash }) };
  const { report, places } = await sabotaged(setup);
  t.deepEqual([safetyExitCode(report), report.excused?.[0]?.excuse], [0, 'first-start']);
  const [sound, victim] = places.filter(({ isTraced, op }) => !isTraced && op === 'open');
  for (const [place, injection] of [[sound, 'halt'], [victim, 'hang']] as const) {
    t.is(safetyExitCode((await sabotaged(setup, { number: place?.number ?? 0, injection })).report), 1, injection);
  }
});

withStrace('one order of an install excuses a halt in the other, and no hang', async (t) => {
  const crash = { on: 'n3', kind: 'process-crash', during: 'install', after: 'the write to snapshot.tmp' } as const;
  const steps = 'n1 elect, n1 write!, n3 partition, n1 write!, n1 compact, n3 heal, n1 sync';
  const setup = { ...withFiles('ownFiles', 'own'), cases: own(steps, { crash }) };
  const { places } = await sabotaged(setup);
  const number = places.find(({ isTraced, op }) => !isTraced && op === 'open')?.number ?? 0;
  t.deepEqual(outcomeOf((await sabotaged(setup, { number, injection: 'halt' })).report), [0, ['install-order']]);
  t.deepEqual(outcomeOf((await sabotaged(setup, { number, injection: 'hang' })).report), [1, []]);
});

withStrace('a crash in a compaction excuses the loss of applied entries from the log, and of no others', async (t) => {
  const crash = { on: 'n1', kind: 'process-crash', during: 'compaction', after: 'rename(log.tmp, log)' } as const;
  const cases = own('n1 elect, n1 write!, n1 write, n1 admit, n1 compact', { crash });
  const { report } = await sabotaged({ ...withFiles('ownFiles', 'own-log-only'), cases });
  t.deepEqual([safetyExitCode(report), report.excused?.map(({ excuse }) => excuse)], [0, ['log-before-snapshot']]);

  const faulty = await sabotaged({ ...withFiles('ownFiles', 'own-log-only-drops-tail'), cases });
  const [failure] = faulty.report.failures;
  t.regex(failure?.got ?? '', /has lost entry 3 from its own log/);
  t.regex(failure?.steps.at(-1) ?? '', /crashes while it takes a snapshot/);
});

test.serial('a known halt excuses another halt while it is repeated, and no exit', async (t) => {
  const { store: sound } = withFiles('stateFile', 'in-memory');
  const apply = (): never => { throw new Error('an unknown entry'); };
  const store = { ...sound, open: async (context: NodeContext) => ({ ...await sound.open(context), apply }) };
  const setup = { store, cases: own('n1 elect, n1 write!'), records: true };
  await sabotaged({ ...setup, list: '' });
  const listed = { ...setup, list: readFileSync(LIST, 'utf8') };

  t.deepEqual(outcomeOf(await reportWith(listed, 'halt', lastOf('open'))), [0, ['known']]);
  t.notRegex(readFileSync(LIST, 'utf8'), INJECTED);
  t.deepEqual(outcomeOf(await reportWith(listed, 'death', lastOf('open')))[1], []);
  t.regex(readFileSync(LIST, 'utf8'), /exited with code/);
});
