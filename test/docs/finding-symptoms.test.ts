/** The table of symptoms in spec/findings is true of `upstream` and the test stores, and `explain` leads to it. */
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { FINDING_SYMPTOMS } from '../../spec/finding-symptoms.js';
import { nodeAead } from '../../src/ports/aead-node.js';
import { safetyReference } from '../../conformance/adapters/reference/safety.js';
import { safetyCaseIds } from '../../conformance/cli/explain-safety.js';
import { safetyCases } from '../../conformance/safety/cases/cases.js';
import { runSafety, type SafetyRun } from '../../conformance/safety/run.js';
import { readSafetyScenario } from '../../conformance/safety/suite/files.js';
import { stepsOf } from '../../conformance/safety/suite/notation.js';
import { manyCommands } from '../support/many-commands.js';
import { served } from '../support/safety-command.js';
import { versionedStore, type Bug, type Habits } from '../support/safety-versioned.js';
import { withStrace } from '../support/strace.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-finding-symptoms-'));
// Only the model of the disk needs the fsyncs, and in memory they cost nothing.
if (existsSync('/dev/shm')) process.env['TMPDIR'] = '/dev/shm';
test.after.always(() => rmSync(home, { recursive: true, force: true }));

/** The first failure as `CASE/PROPERTY: MESSAGE`, without shrinking. Otherwise the verdict and the notes. */
async function outcomeOf(run: SafetyRun): Promise<string> {
  const abort = new AbortController();
  const failures: string[] = [];
  const onFailure: SafetyRun['onFailure'] = ({ case: id, property, got }) => {
    failures.push(`${id}/${property}: ${got}`);
    abort.abort();
  };
  try {
    const report = await runSafety({ ...run, slow: 10, jobs: 1, signal: abort.signal, onFailure });
    return failures[0] ?? [report.verdict, ...report.case_notes?.map(({ topic }) => topic) ?? []].join(', ');
  } catch (error) {
    if (failures[0] === undefined) throw error;
    return failures[0];
  }
}

const only = (id: string) => new Map([[id, safetyCases().get(id)!]]);
const upstream = { target: safetyReference(nodeAead, 'upstream'), memo: {} };
const repaired = { target: safetyReference(nodeAead, 'repaired'), memo: {} };

/** What tells each finding from the others in a message of `upstream`. A lease has 9 bytes, and a cutover entry 26. */
const MESSAGES: Record<string, RegExp> = {
  H2: /halts at entry \d+: envelope-too-short: .* got 9 /,
  H3: /n3 has no value for|of n3 has the value of \w+ in plaintext/,
  H5: /halts at entry \d+: envelope-too-short: .* got 26 /,
  H8: /halts at entry \d+: envelope-version-unknown/,
  H12: /acknowledges no write in 60 s: cutover-in-progress/,
  H13a: /halts at its start: log-range/,
  H13c: /halts at its start: cutover-divergence/,
};

const TEST_STORES: Record<string, [Bug, Habits, RegExp]> = {
  'safety/late-partition/proposal-1':
    ['misses a cutover that a snapshot brings', { checksMembers: true }, /n3 halts .*key 1 is missing/],
  'safety/overwrite/plaintext-old-timer': ['takes a version before its barrier', { batches: true }, /k01/],
  'safety/forward/plaintext-stalled-after-a-timer':
    ['takes the version of a forwarded write from the follower', {}, /k01/],
};

for (const { case: id, property, finding, seenOn } of FINDING_SYMPTOMS) {
  if (seenOn.includes('`upstream`')) {
    test.serial(`${finding}: ${id} shows it on upstream`, async (t) => {
      const outcome = await outcomeOf({ ...upstream, cases: only(id) });
      if (finding === 'N6') {
        t.regex(outcome, /^conformant, key-stream-after-restore/);
        return;
      }
      t.true(outcome.startsWith(`${id}/${property}: `), outcome);
      t.regex(outcome, MESSAGES[finding]!);
    });
  }
  if (seenOn.includes('a test store') && finding !== 'N11') {
    test.serial(`${finding}: ${id} shows it on a test store, which passes without the mistake`, async (t) => {
      const [bug, habits, message] = TEST_STORES[id]!;
      const outcome = await outcomeOf({ target: versionedStore(bug, habits), cases: only(id) });
      t.true(outcome.startsWith(`${id}/${property}: `), outcome);
      t.regex(outcome, message);
      t.is(await outcomeOf({ target: versionedStore(undefined, habits), cases: only(id) }), 'conformant');
    });
  }
}

withStrace('N11: a power loss tears a marker without an fsync, and none that is replaced atomically', async (t) => {
  const file = join(home, 'n11.json');
  const crash = { on: 'n3', kind: 'torn-append', during: 'start' };
  writeFileSync(file, JSON.stringify({ title: 'N11', crash, steps: stepsOf('n1 elect, n1 write!, n3 restart') }));
  const replays = [false, true]
    .map((syncs) => ['replay', file, '--', ...served('safety-marker', 'markerStore', syncs)]);
  const [unsynced, synced] = await manyCommands(replays, home);
  t.regex(unsynced!.stdout, /^Violated "no halt": .*the marker names an unknown engine/m);
  t.regex(synced!.stdout, /^nothing failed in \d+ crash state/m);
});

/** The scenario that the page of a finding prints. */
function scenarioOn(page: string) {
  const text = readFileSync(join(packageRoot(), 'spec/findings', page), 'utf8');
  const file = join(home, `${page}.json`);
  writeFileSync(file, /^```json\n([^]*?)^```/m.exec(text)![1]!);
  return new Map([['page', readSafetyScenario(file)]]);
}

test.serial('the scenario on the page of N10 shows what that says', async (t) => {
  const n10 = scenarioOn('n10-snapshot-skips-bootstrap.md');
  t.regex(await outcomeOf({ ...upstream, cases: n10 }), /^page\/no-divergence: .*n3 has no value/);
  t.is(await outcomeOf({ ...repaired, cases: n10 }), 'conformant');
});

test('the scenario on the page of N12 shows the limit of existing logs', async (t) => {
  const text = readFileSync(join(packageRoot(), 'spec/findings/n12-sidecar-rejects-a-key.md'), 'utf8');
  const folder = join(home, 'findings');
  mkdirSync(folder);
  for (const [, json] of text.matchAll(/^```json\n([^]*?)^```/gm)) {
    writeFileSync(join(home, `${JSON.parse(json!).id}.json`), json!);
  }
  const command = ['run', '--json', '--slow', '10', '--scenarios', folder, '--run', 'extra/**'];
  const [run] = await manyCommands([command], home);
  const failed = JSON.parse(run!.stdout).failures.map(({ check }: { check: string }) => check);
  t.deepEqual(failed.sort(), ['extra/findings/wrapped-again/replay', 'invariants/i10-replay-total']);
});

test('each row names a case', (t) => {
  const ids = safetyCaseIds();
  t.deepEqual(FINDING_SYMPTOMS.filter((row) => !ids.includes(row.case)), []);
});

test('explain leads from a case to its finding, and from a property to its cases', async (t) => {
  const names = [
    ['safety/snapshot/own'], ['safety/snapshot/own/progress'], ['safety/power-loss/start/no-halt', '--json'],
    ['safety/random/seed-5000'], ['safety/no-halt', '--all'], ['safety/integrity', '--json'], ['snapshot/own'], ['N10'],
  ];
  const [own, otherProperty, crash, seed, noHalt, integrity, partial, finding] =
    await manyCommands(names.map((name) => ['explain', ...name]), home);
  t.regex(own!.stdout, /^case safety\/snapshot\/own [^]*compacted its log\n +Finding H13a .* Repair: Before each/);
  t.regex(otherProperty!.stdout, /No finding is known/);
  t.like(JSON.parse(crash!.stdout), { id: 'safety/power-loss/start', findings: [{ finding: 'N11' }] });
  t.regex(seed!.stdout, /^case safety\/random\/seed-5000 /);
  t.regex(noHalt!.stdout, /Checked in \d+ cases[^]*cases of safety\/snapshot\/\n[^]*Finding H8 /);
  t.notRegex(noHalt!.stdout, /none yet|Finding H12/);
  const { cases } = JSON.parse(integrity!.stdout);
  t.deepEqual(['keys/bit-flip', 'random/seed-1', 'random/seed-2'].map((id) => cases.includes(`safety/${id}`)),
    [true, true, false]);
  t.is(partial!.code, 2);
  t.regex(partial!.stderr, /nearest: .*safety\/snapshot\/own/);
  t.regex(finding!.stdout, /^N10: [^]*cutcheck explain safety\/late-partition\/proposal-1/);
});
