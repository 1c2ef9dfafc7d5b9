/**
 * The glue for etcd's `raft.Node`, under a store that checks each Ready against the library's contract.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { packageRoot } from '../../spec/common/package-root.js';
import { safetyCases } from '../../conformance/safety/cases/cases.js';
import { runSafety } from '../../conformance/safety/run.js';
import { stepsOf } from '../../conformance/safety/suite/notation.js';
import { checkStates } from '../safety/crash-states/check.js';
import { withStrace } from '../support/strace.js';
import { testNeeding } from '../support/with-program.js';

const root = packageRoot();
const home = mkdtempSync(join(tmpdir(), 'cutcheck-etcd-raft-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const FIXTURES = join(root, 'test/adapters/safety-etcd-raft');
/** Its go.mod pins go.etcd.io/raft/v3. */
const PINNED = join(root, 'conformance/rehearse/examples/go-store');
const project = join(home, 'store');
const run = (cwd: string, command: string, ...args: string[]) =>
  spawnSync(command, args, { cwd, encoding: 'utf8' });

const runs = run(PINNED, 'go', 'mod', 'download').status === 0;
const withGo = testNeeding('Go and its modules', runs);

function copyReplacing(from: string, to: string, old: string, replacement: string) {
  writeFileSync(to, readFileSync(from, 'utf8').replaceAll(old, replacement));
}

test.before((t) => {
  if (!runs) return;
  const done = (cwd: string, ...command: [string, ...string[]]) => {
    const { status, stdout, stderr } = run(cwd, ...command);
    t.is(status, 0, `${command.join(' ')}: ${stdout}${stderr}`);
  };
  done(home, join(root, 'dist/conformance/cli/main.js'), 'init', 'go', 'kit', '--profile', 'safety');
  cpSync(FIXTURES, project, { recursive: true });
  cpSync(join(home, 'kit/cutcheck'), join(project, 'cutcheck'), { recursive: true });
  cpSync(join(PINNED, 'go.sum'), join(project, 'go.sum'));
  copyReplacing(join(PINNED, 'go.mod'), join(project, 'go.mod'), 'cutcheck/go-store', 'example.com/store');
  cpSync(join(root, 'conformance/adapters/safety/etcd-raft/glue'), join(project, 'glue'), { recursive: true });
  done(project, 'go', 'build', '-o', 'store', '.');
});

function judge(variant: string, ids: RegExp) {
  const cases = new Map([...safetyCases(FIXTURES)].filter(([id]) => ids.test(id)));
  return runSafety({ target: [join(project, 'store'), '-variant', variant], cases, slow: 10, jobs: 1 });
}

const RESTARTS = /^safety\/(restart\/all|snapshot\/(own|then-restart))$/;

for (const [variant, what, ids] of [
  ['', 'a plain main loop', /^safety\/(snapshot\/(then-restart|relayed)|drop\/write|random\/seed-[1-5])$/],
  ['lock', 'a lock across Propose that the main loop needs', /overtakes-an-accepted-write$|write\/concurrent$/],
  ['read-index', 'a ReadIndex before each write', /^safety\/(restart\/all|leader\/stale|random\/seed-1)$/],
  ['applied-index', 'an applied index of its own', RESTARTS],
  ['log-only', 'snapshots in memory, which replays its log,', RESTARTS],
  ['late-commit', 'snapshots in memory and no saved commit index', RESTARTS],
  ['follower-votes', 'a vote for another node in the terms in which it follows', RESTARTS],
  ['bootstrap', 'a bootstrap snapshot at index 1', RESTARTS],
] as const) {
  withGo(`a store with ${what} passes`, async (t) => {
    const { verdict, headline, problem, failures } = await judge(variant, ids);
    t.is(verdict, 'conformant', [headline, problem, ...failures.map(({ got }) => got)].join('\n'));
  });
}

for (const [variant, what, message] of [
  ['fails', 'a main loop that returns an error', /the main loop failed: the disk is full/],
  ['loses-commit', 'a commit index below the snapshot', /at its start: .*state\.commit 0 is out of range/],
  ['loses-log', 'a log that is lost in a restart', /expected the entries up to \d+ in the storage|missing log entry/],
] as const) {
  withGo(`${what} is a halt that says so`, async (t) => {
    const { failures } = await judge(variant, /^safety\/restart\/all$/);
    t.deepEqual(failures.map(({ property }) => property), ['no-halt']);
    t.regex(failures[0]?.got ?? '', message);
  });
}

for (const [variant, mistake, what] of [
  ['loses-term', 'never saves its term', 'term'],
  ['loses-vote', 'never saves its vote', 'vote'],
  ['changes-vote', 'saves a vote for another node in a term in which it led', 'vote'],
] as const) {
  withGo(`a store that ${mistake} fails`, async (t) => {
    const { failures } = await judge(variant, /^safety\/restart\/all$/);
    t.deepEqual(failures.map(({ property }) => property), ['no-lost-write']);
    t.regex(failures[0]?.got ?? '', new RegExp(`^n1 has lost its ${what}`));
  });
}

/** A deposed leader gets its new term in a Ready without entries. */
const DEPOSED = { title: 'A leader is deposed', steps: stepsOf('n1 elect, n1 replicate n2, n2 elect n1') };

withStrace('crash states find a term that was not synced, and excuse a commit index', async (t) => {
  const failuresOf = async (variant: string) =>
    (await checkStates([join(project, 'store'), '-variant', variant], [DEPOSED], { states: 30 })).failures;
  t.regex((await failuresOf('syncs-only-entries')).join(), /loses power.* n\d has lost its term/);
  t.deepEqual(await failuresOf('must-sync'), []);
}, runs);
