/** Under the profile `safety`, a list of known failures is stable and hides nothing, and each cause gets its steps. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import type { NodeAdapter, SafetyReport } from '../../conformance/index.js';
import { heartbeat } from '../../conformance/cli/progress.js';
import { parseBaseline } from '../../conformance/driver/baseline-file.js';
import { judgeAdapter } from '../../conformance/run-suite.js';
import { KnownFailures } from '../../conformance/safety/failures/known-failures.js';
import { Violation } from '../../conformance/safety/oracle/properties.js';
import { safetyExitCode } from '../../conformance/safety/report/report.js';
import { manyCommands } from '../support/many-commands.js';
import { served } from '../support/safety-command.js';
import { byTag } from '../support/safety-designs.js';
import { withBugs } from '../support/safety-flaky.js';
import { gapsOf, runCases } from '../support/safety-run.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-known-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const read = (list: string) => readFileSync(join(home, list), 'utf8');
const against = (list: string, ...ids: string[]) => async (adapter: NodeAdapter, record = false) => await judgeAdapter({
  adapter, run: ids.map((id) => `safety/${id}`), baseline: join(home, list), out: join(home, 'out'), slow: 10,
  signal: new AbortController().signal,
}, { record }) as SafetyReport;
const withoutApply: NodeAdapter['open'] = async (context) =>
  ({ ...await byTag().open(context), apply() { throw new Error('unknown format'); } });
const codeOf = async (report: Promise<SafetyReport>) => safetyExitCode(await report);

test.serial('a store with a race passes ten runs against one list, and fails with a second bug', async (t) => {
  const run = against('race.txt', 'random/seed-{?,[12]?}', 'cutover/no-faults');
  await run(withBugs('race'), true);
  t.regex(read('race.txt'), /^#message \S+ n# halts at entry #: the lease of term # was renewed twice$/m);
  t.regex(read('race.txt'), /^#nondeterministic$/m);
  const failing = new Set<string>();
  for (let runs = 0; runs < 10; runs += 1) {
    const report = await run(withBugs('race'));
    t.is(safetyExitCode(report), 0);
    failing.add(report.failures.map(({ check }) => check).join());
  }
  t.true(failing.size > 1, 'the runs differ');
  t.is(await codeOf(run(withBugs('race', 'second bug'))), 1);

  // A run without the race keeps its message, and the flag.
  await run(withBugs(), true);
  t.regex(read('race.txt'), /#nondeterministic\n[^]*renewed twice\n/);
});

test.serial('--record finds a race that repeats several times, and keeps a deterministic list strict', async (t) => {
  const haltsAtMost = (times: number): NodeAdapter => {
    let halts = 0;
    return {
      ...byTag(),
      async open(context) {
        const node = await withBugs('second bug').open(context);
        const apply: typeof node.apply = async (index, data) => {
          try {
            await node.apply(index, data);
          } catch (error) {
            halts += 1;
            if (halts <= times) throw error;
          }
        };
        return { ...node, apply };
      },
    };
  };
  // Once it is listed, the failure is not shrunk, so only the replays can find the race.
  const run = against('frequent.txt', 'random/seed-5');
  await run(haltsAtMost(Infinity), true);
  t.regex(read('frequent.txt'), /the term is stale/);
  t.notRegex(read('frequent.txt'), /#nondeterministic/);
  await run(haltsAtMost(10), true);
  t.regex(read('frequent.txt'), /^#nondeterministic$/m);
});

test.serial('a message is matched whole, and a repaired scenario gives 3, also for a flaky store', async (t) => {
  const run = against('halts.txt', 'leader/change', 'restart/all');
  await run(withBugs('halts'), true);
  t.notRegex(read('halts.txt'), /nondeterministic|cutcheck-known|run-0/);
  const same = await run(withBugs('halts'));
  t.is(safetyExitCode(same), 0);
  t.regex(gapsOf(same), /^the later steps of \d cases?: a known failure ended the case$/m);
  t.is(await codeOf(run(withBugs('halts otherwise'))), 1);
  t.is(await codeOf(run(withBugs())), 3);

  // As an editor on Windows saves it.
  const byHand = `\ufeff${read('halts.txt')}#Nondeterministic\n`.replaceAll('\n', '\r\n');
  writeFileSync(join(home, 'halts.txt'), Buffer.from(byHand, 'utf16le'));
  t.is(await codeOf(run(withBugs())), 3);
  t.is(await codeOf(against('halts.txt', 'cutover/twice')(withBugs('halts'))), 1);
  t.is(await codeOf(against('halts.txt', 'random/seed-?')(withBugs('halts'))), 0);
});

test.serial('words that vary are accepted only in their listed case', async (t) => {
  await against('noise.txt', 'random/seed-1')(withBugs('quotes noise'), true);
  t.regex(read('noise.txt'), /^#message \S+ n# halts at entry #: cannot parse \*$/m);
  writeFileSync(join(home, 'noise.txt'), `${read('noise.txt')}#nondeterministic\n`);
  t.is(await codeOf(against('noise.txt', 'random/seed-1')(withBugs('quotes noise'))), 0);
  t.is(await codeOf(against('noise.txt', 'random/seed-{1,2,3,4}')(withBugs('quotes noise'))), 1);
});

test.serial('a known leak does not end its case, unless an earlier version has written the list', async (t) => {
  const run = against('leak.txt', 'snapshot/across-the-cutover');
  await run(withBugs('plaintext file'), true);
  t.is(await codeOf(run(withBugs('plaintext file'))), 0);
  const second = await run(withBugs('plaintext file', 'later leak'));
  t.is(safetyExitCode(second), 1);
  const news = second.failures.filter(({ known }) => known !== true);
  t.regex(news.map(({ got }) => got).join(), /^the file trace of n1 has the value/);
  t.deepEqual(JSON.parse(readFileSync(news[0]!.scenario!, 'utf8')).knownLeaks,
    ['the file values of n# has the value of k# in plaintext']);

  await run(withBugs('plaintext file', 'later leak'), true);
  t.is(await codeOf(run(withBugs('plaintext file', 'later leak'))), 0);
  t.is(await codeOf(run(withBugs('plaintext file'))), 3);

  writeFileSync(join(home, 'leak.txt'), read('leak.txt').replace(/^#message.*\n/gm, ''));
  t.is(await codeOf(run(withBugs('plaintext file', 'later leak'))), 0);
});

test('a listed power loss of an earlier version covers the process crash', (t) => {
  const [listed, check] = ['safety/power-loss/apply/no-halt', 'safety/crash/apply/no-halt'];
  const listOf = (text: string) => new KnownFailures(parseBaseline('list', text, [listed, check]));
  const found = { id: 'safety/crash/apply', check, violation: new Violation('no-halt', 'n1 halts') };
  const old = listOf(`${listed} answer\n`);
  t.true(old.has(found));
  const tested = { checks: new Set([listed, check]), withShortValues: new Set<string>() };
  t.deepEqual(old.compare([{ ...found, isKnown: true }] as never, tested).differing, []);
  t.false(listOf(`${listed} answer\n#message ${listed} n# halts\n`).has(found));
});

test.serial('the first --record says what it recorded, and a long message stands whole once', async (t) => {
  const [first] = await manyCommands([['run', '--slow', '10', '--run', 'safety/truncation/*', '--baseline', 'first.txt',
    '--record', '--', ...served('safety-flaky', 'withBugs', 'halts')]], home);
  const text = first!.stdout + first!.stderr;
  t.is(first?.code, 0);
  t.regex(text, /first\.txt has \d+ known failures? now/);
  t.notRegex(text, /new failure|older|with --record/);
  t.is(text.match(/long one/g)?.length, 1);
  t.regex(text, /^nonconformant: with bugs, profile safety/m);
  t.regex(read('cutcheck-report/report.html'), /\d cases passed, 1 failed; \d+ could not be tested on this store/);
});

test.serial('a second cause with the same message gets its steps, and the same cause does not', async (t) => {
  const twoCauses = byTag('snapshot-without-the-flag');
  const adapter: NodeAdapter = {
    ...twoCauses,
    async open(context) {
      const node = await byTag('new-leader-does-not-wait').open(context);
      const without = await twoCauses.open(context);
      return context.id === 'n2' ? node : without;
    },
  };
  const { failures } = await runCases(adapter, 'leader/unapplied', 'snapshot/across-the-cutover');
  t.deepEqual(failures.map(({ steps }) => /stalls|snapshot/.exec(steps.join())?.[0]), ['stalls', 'snapshot']);
  const oneCause = await runCases({ ...byTag(), open: withoutApply }, 'leader/change', 'restart/all');
  t.deepEqual(oneCause.failures.map(({ same_as: like, others }) => like ?? others), [1, 'safety/leader/change']);
});

test.serial('a deferred snapshot is a step of the counterexample', async (t) => {
  const { headline, failures: [failure] } = await runCases(withBugs('defers'), 'snapshot/then-restart');
  t.notRegex(headline, /not deterministic/);
  t.regex(failure?.steps.join(' ') ?? '', /n3 crashes and restarts\.$/);
});

test.serial('shrinking drops generations, and the headline keeps the name', async (t) => {
  const old = (name: string) => ({ name, open: byTag().open });
  const adapter: NodeAdapter = {
    ...byTag(), name: 'a store whose name has more than a few letters', open: withoutApply,
    earlierGenerations: ['a', 'b', 'c', 'd'].map(old),
  };
  const { headline, failures: [failure] } = await runCases(adapter, 'upgrade-0/rolling');
  t.notRegex(failure?.steps.join(' ') ?? '', /generation "/);
  t.true(headline.includes(adapter.name));
});

test.serial('without a terminal, a timer repeats the latest status within a minute', (t) => {
  const [{ setInterval: realInterval }, { write, isTTY }] = [globalThis, process.stderr];
  const lines: string[] = [];
  const timers: [() => void, number][] = [];
  const restore = () => {
    globalThis.setInterval = realInterval;
    Object.assign(process.stderr, { write, isTTY });
  };
  t.teardown(restore);
  globalThis.setInterval = ((beat: () => void, ms: number) => ({ unref: () => timers.push([beat, ms]) })) as never;
  Object.assign(process.stderr, { write: (line: string) => lines.push(line), isTTY: false });
  const onStatus = heartbeat();
  onStatus('1 of 9 cases');
  onStatus('0 of 2 failures shrunk');
  for (const [beat] of timers) beat();
  restore();
  t.deepEqual(timers.map(([, ms]) => ms < 60_000), [true]);
  t.regex(lines.join(), /still running after \d+ s: 0 of 2 failures shrunk/);
});
