/** Under the profile `safety`, a list of known failures is stable and hides nothing, and each cause gets its steps. */
import { randomBytes, randomInt } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import test from 'ava';
import { heartbeat } from '../../conformance/cli/progress.js';
import { parseBaseline } from '../../conformance/driver/baseline-file.js';
import { runSuite, type NodeAdapter, type SafetyReport } from '../../conformance/index.js';
import { judgeAdapter } from '../../conformance/run-suite.js';
import { KnownFailures } from '../../conformance/safety/failures/known-failures.js';
import { Findings } from '../../conformance/safety/oracle/findings.js';
import { patternOf, Violation } from '../../conformance/safety/oracle/properties.js';
import { safetyJunit } from '../../conformance/safety/report/page.js';
import { propertyRow, safetyExitCode } from '../../conformance/safety/report/report.js';
import { manyCommands } from '../support/many-commands.js';
import { counted, fresh, sealed, store, zeros, type Adapter } from '../support/safety-ciphers.js';
import { served } from '../support/safety-command.js';
import { byTag, open, seal } from '../support/safety-designs.js';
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

// ── Wildcards, unreached checks and --strict ─────────────────────────────────────────────────────────────────────────


function listFor(name: string, ...ids: string[]) {
  const baseline = join(home, name);
  const run = async (adapter: Adapter, record = false) => await judgeAdapter({
    adapter, run: ids.map((id) => `safety/${id}`), baseline, slow: 10, signal: new AbortController().signal,
  }, { record }) as SafetyReport;
  return {
    run,
    code: async (adapter: Adapter) => safetyExitCode(await run(adapter)),
    write: (text: string) => writeFileSync(baseline, text),
    async record(adapter: Adapter) {
      await run(adapter, true);
      return readFileSync(baseline, 'utf8');
    },
  };
}

const letters = () => [...randomBytes(8)].map((byte) => String.fromCharCode(0x67 + byte % 16)).join('');
const failsToRestore = (error: () => string) => sealed(fresh, {}, () => ({ restore() { throw new Error(error()); } }));

test.serial('a wildcard keeps the words that all plays share', async (t) => {
  const list = listFor('words', 'snapshot/own');
  const known = failsToRestore(() => `bad snapshot header "${letters()}"`);
  t.regex(await list.record(known), /halts at its start: bad snapshot header \*$/m);
  t.is(await list.code(known), 0);
  t.is(await list.code(failsToRestore(() => 'the keyring is gone')), 1);
});

const spills = (...names: (() => string)[]) => store({}, ({ directory, masterKey }) => ({
  seal(text, place) {
    for (const name of place === 'snapshot' ? names : []) writeFileSync(join(directory, name()), text);
    return seal(masterKey, text);
  },
  unseal: (bytes) => open(masterKey, bytes),
}));

test.serial('a random file name gets a wildcard, which hides no other file', async (t) => {
  const list = listFor('names', 'snapshot/own');
  const temporary = () => `snapshot-${letters()}.tmp`;
  const text = await list.record(spills(temporary));
  t.regex(text, /the file snapshot-\{\*\}\.tmp of n# has/);
  t.notRegex(text, /nondeterministic/);
  t.is(await list.code(spills(temporary)), 0);
  t.is(await list.code(spills()), 3);

  const both = await list.run(spills(temporary, () => 'trace'));
  t.is(safetyExitCode(both), 1);
  t.notRegex(both.headline, /not deterministic/);
  t.regex(both.failures.find(({ known }) => known !== true)?.got ?? '', /^the file trace /);
});

test('a path in a URI does not depend on the machine, also in an earlier list', (t) => {
  const patterns = ['/tmp/cutcheck-aB3xYz/run-00007', '/var/my-data/run-00012', '/tmp/DIR/run-#']
    .map((root) => patternOf(`unable to open file:${root}/n1/state.db`));
  t.deepEqual([...new Set(patterns)], ['unable to open file:DIR/n#/state.db']);
});

const REUSE = 'the snapshot of n# and a later one reuse a key stream: without any key, the XOR of the two ciphertexts '
  + 'is the XOR of their plaintexts';
const listed = (id: string, message: string, property = 'no-plaintext') =>
  `safety/${id}/${property} answer\n#message safety/${id}/${property} ${message}\n`;

test.serial('a listed reuse is required, and confined to its case, only with long values', async (t) => {
  const [short, long] = [listFor('reuse', 'snapshot/own'), listFor('reuse', 'key-stream/snapshots')];
  short.write(listed('snapshot/own', REUSE) + listed('key-stream/snapshots', REUSE));
  t.is(await short.code(sealed(fresh)), 0);
  t.true((await short.record(sealed(fresh))).includes(listed('snapshot/own', REUSE)));
  t.is(await long.code(sealed(fresh)), 3);

  // Its snapshots are long even if the values are short.
  const reuses = store({}, ({ masterKey }) => ({
    seal: (text, place) => place === 'entry' ? seal(masterKey, text) : seal(masterKey, Buffer.concat([
      text, Buffer.from(Array.from({ length: 4_096 }, () => ' \t\n\r'[randomInt(4)]).join('')),
    ]), zeros().subarray(0, 12)),
    unseal: (bytes) => open(masterKey, bytes),
  }));
  t.notRegex(await long.record(reuses), /nondeterministic/);
  const elsewhere = (await long.record(reuses)).replaceAll('key-stream/snapshots', 'key-stream/restart');
  long.write(elsewhere);
  t.is(await long.code(reuses), 1);
});

test.serial('a check that was not reached does not pass now, and stays in the list', async (t) => {
  const list = listFor('unreached', 'snapshot/own');
  const entry = listed('snapshot/own', 'n# lacks the acknowledged write of k#', 'no-lost-write');
  list.write(entry);
  const haltsFirst = failsToRestore(() => 'no restore');
  t.deepEqual((await list.run(haltsFirst)).baseline?.differing.map(({ is }) => is), ['new']);
  const takesNoSnapshot = sealed(fresh, {}, () => ({ snapshot: () => null }));
  t.like((await list.run(takesNoSnapshot)).baseline, { differing: [], untested: 1 });
  t.is(await list.code(sealed(fresh)), 3);
  t.true((await list.record(haltsFirst)).includes(entry));
});

const strictly = (adapter: Adapter, id: string, strict = true) =>
  runSuite({ adapter, run: [`safety/${id}`], strict, slow: 10 });

test.serial('a note of a leak is in the headline and beside its property, and fails with --strict', async (t) => {
  const repeatsAfterRestore = sealed((context, _, place) => place === 'entry' ? counted(context) : fresh());
  const report = await strictly(repeatsAfterRestore, 'key-stream/restore');
  t.regex(report.headline, /^conformant: .*; 1 note of a leak(;|$)/);
  t.regex(report.properties.map(propertyRow).join('\n'), /^no plaintext,held in 1 scenario, but see 1 note below,/m);
  t.is(safetyExitCode(report), 1);
  t.regex(safetyJunit(report), /<failure [^>]*shows a leak/);
  t.is(safetyExitCode(await strictly(repeatsAfterRestore, 'key-stream/restore', false)), 0);
  t.is(safetyExitCode(await strictly(sealed(fresh), 'key-stream/restore')), 0);
});

test.serial('--strict accepts plaintext from before the cutover, and no untested search', async (t) => {
  const keepsOldValues: Adapter = {
    ...byTag(), encryptsState: true,
    async open(context) {
      const node = await byTag().open(context);
      const write: typeof node.write = (key, value, signal) => {
        if (key === 'k01') writeFileSync(join(context.directory, 'first'), value);
        return node.write(key, value, signal);
      };
      return { ...node, write };
    },
  };
  const old = await strictly(keepsOldValues, 'keys/old-plaintext');
  t.regex(old.headline, /; 1 note(;|$)/);
  t.is(safetyExitCode(old), 0);

  const compresses = sealed(fresh, { inner: [(bytes) => deflateRawSync(bytes), (bytes) => inflateRawSync(bytes)] });
  const blind = await strictly(compresses, 'snapshot/own');
  t.deepEqual([blind.strict_failures, safetyExitCode(blind)], [['"no plaintext" was not tested'], 1]);
  await t.throwsAsync(runSuite({ strict: true }), { message: /^strict: expected the profile "safety"/ });
});

test('a note on entries does not hide one on files', (t) => {
  const findings = new Findings(() => true);
  for (const place of [undefined, 'files', 'files'] as const) findings.note('key-stream-after-restore', '', place);
  t.is(findings.notes.length, 2);
});
