/** Durability on real files: a store that never syncs is found out by its system calls, where the system lets the suite look. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { UsageError } from '../../spec/common/errors.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { run } from '../../conformance/runner/run.js';
import { TracedSyncs } from '../../conformance/driver/process/traced-syncs.js';
import { loadSuite } from '../../conformance/suite/scenarios/library.js';
import { runCommand } from '../support/judge.js';
import { home, program } from '../support/stores.js';
import { withStrace } from '../support/strace.js';
import { SYNC_RULES } from '../../conformance/driver/process/sync-rules.js';

const adapter = join(packageRoot(), 'dist/test/support/unsynced-adapter.js');
const canTrace = spawnSync('strace', ['-o', '/dev/null', 'true']).status === 0;

async function judged(...more: readonly string[]): Promise<{ readonly verdict: string; readonly headline: string; readonly failures: readonly string[] }> {
  const traced = new TracedSyncs();
  try {
    const { verdict, headline, failures } = await run({
      command: [process.execPath, adapter, ...more], library: loadSuite(), profile: 'repaired', run: ['cutover/recorded/**'], skip: [], out: null, seed: '5eed', slow: 10, traced,
    });
    return { verdict, headline, failures: failures.map(({ check, got }) => `${check}: ${got}`) };
  } finally {
    traced.end();
  }
}

test.serial('a log that is never synced is found out, and one that is synced is not', async (t) => {
  if (!canTrace) {
    t.throws(() => new TracedSyncs(), { instanceOf: UsageError, message: /^--strace: expected "strace" to run/ });
    return;
  }
  const [sound, unsynced] = [await judged('--sync'), await judged()];
  t.deepEqual([sound.verdict, sound.failures], ['conformant', []]);
  t.regex(sound.headline, /durability tested only by the syncs of the log and the sidecar/);
  t.is(unsynced.verdict, 'nonconformant');
  t.regex(unsynced.failures.join('\n'), /^syncs\/before-the-answer: (\d+) of \1 answers came earlier; append was answered before log\/\d+\.log was synced$/m);
});

for (const [what, path, message] of [
  ['the sidecar', 'keys.json.tmp$', /renamed encryption\/keys.json.tmp to \S+ before the file was synced$/],
  ['its directory', '/encryption$', /after the rename to encryption\/keys.json, before its directory was synced$/],
] as const) {
  withStrace(`a store that syncs everything but ${what} fails only the check of the sidecar`, async (t) => {
    const { verdict, failures } = await judged('--sync', `--except=${path}`);
    t.is(verdict, 'nonconformant');
    t.deepEqual(failures.map((failure) => failure.split(':')[0]), ['syncs/sidecar']);
    t.regex(failures.join(), message);
  });
}

withStrace('the clock of this process may have left that of the system, which was set: nobody is accused for it', async (t) => {
  const { now } = performance;
  try {
    for (const drift of [-20, 20]) {
      performance.now = () => now.call(performance) + drift;
      const { failures, headline } = await judged('--sync');
      t.deepEqual(failures, []);
      t.regex(headline, /, durability tested only by the syncs of the log/);
    }
  } finally {
    performance.now = now;
  }
});

withStrace('every operation with a rule fails without its fsyncs, and passes with them', async (t) => {
  async function accusedOperations(...flags: string[]) {
    const traced = new TracedSyncs();
    t.teardown(() => traced.end());
    await run({
      command: [process.execPath, adapter, ...flags], library: loadSuite(), profile: 'repaired', skip: [], out: null,
      run: ['snapshot/learner-with-keys/**', 'compaction/**', 'snapshot/keys-from-the-leader/**'],
      seed: '5eed', slow: 10, traced,
    });
    return [traced.seen('log/**', 'log'), traced.seen('encryption/keys.json', 'sidecar')]
      .map(({ early }) => [...new Set(early.map((words) => words.split(' ')[0]))].sort());
  }
  t.deepEqual(await accusedOperations(), Object.values(SYNC_RULES).map(({ operations }) => operations.toSorted()));
  t.deepEqual(await accusedOperations('--sync'), [[], []]);
});

withStrace('"Not tested" names a file of the log that is never synced, if another one is', async (t) => {
  const store = program(process.execPath, adapter, '--sync', '--side-file');
  const { code, stdout } = await runCommand(store, [], ['cutover/recorded/*'], '--strace');
  t.is(code, 0);
  t.regex(stdout.replace(/\s+/g, ' '), /Not tested: .*log files that were written and never synced \(.*log\/side\)/);
});

withStrace('some synced writes give no pass to unsynced ones beside an msynced file', async (t) => {
  const store = program(process.execPath, adapter, '--sync', '--mapped-index');
  const { stdout } = await runCommand(store, [], ['cutover/recorded/*', 'cutover/stale-key/*'], '--strace');
  t.regex(stdout.replace(/\s+/g, ' '), /Not tested: .*fsyncs of the log/);
});

const listOf = (version: string, ...lines: string[]) => [`# Recorded with cutcheck ${version}`, ...lines].join('\n');
const ALL_RAN = listOf('0.17.0', '#not-run');
const CUTOVERS = ['cutover/recorded/*', 'cutover/stale-key/*'];

for (const [title, list, flag, selection, lapsed] of [
  // That store stops syncing its sidecar too.
  ['of the log fails a list', `${ALL_RAN}\nsyncs/sidecar`, '--mapped-index', CUTOVERS, ['before-the-answer']],
  ['of the sidecar fails a list', ALL_RAN, '--other-sidecar', CUTOVERS, ['sidecar']],
  ['passes a list that names it', listOf('0.17.0', '#not-run syncs/sidecar'), '--other-sidecar', CUTOVERS, []],
  ['passes a list of 0.16.0', listOf('0.16.0', '#not-run'), '--other-sidecar', CUTOVERS, []],
  ['passes if the selection does not write its role', ALL_RAN, '--other-sidecar', ['disk/log/*'], []],
] as const) {
  withStrace(`an unjudged fsync check ${title}`, async (t) => {
    const file = join(home, 'known.txt');
    writeFileSync(file, list);
    const store = program(process.execPath, adapter, '--sync', flag);
    const { code, stdout } = await runCommand(store, [], selection, '--strace', '--baseline', file);
    t.deepEqual(stdout.match(/(?<=^new failure: syncs\/)\S+(?= \(no longer run)/gm) ?? [], [...lapsed]);
    t.is(code, lapsed.length);
  });
}

withStrace('a trace that was cut off gives no verdict', async (t) => {
  // The parent of the adapter is strace, and the argument after its -o is the trace.
  const trace = `"$(tr '\\0' '\\n' < /proc/$PPID/cmdline | grep -x -m1 -A1 -e -o | tail -1)"`;
  const endsEarly = `cp ${trace} head && mv head ${trace}`;
  const losesLines = `echo strace: ${trace}: No space left on device >&2`;
  for (const damage of [endsEarly, losesLines]) {
    const store = program('sh', '-c', `${damage}; exec "$@"`, 'sh', process.execPath, adapter, '--sync');
    const { code, stderr } = await runCommand(store, [], ['cutover/recorded/*'], '--strace');
    t.is(code, 2);
    t.regex(stderr, /--strace: the trace .* was cut off/);
  }
});
