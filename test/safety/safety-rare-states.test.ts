/** Bugs that need a rare state. Each fails in its case, and the same store without the bug passes it. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { safetyDeclaration } from '../../conformance/protocol/safety.js';
import { Play } from '../../conformance/safety/cases/play.js';
import { stepsOf } from '../../conformance/safety/suite/notation.js';
import { belowRaft } from '../support/safety-kinds.js';
import { gapsOf, outcomeOf, runCases, unreachedIn } from '../support/safety-run.js';
import { versionedStore, type Bug, type Habits } from '../support/safety-versioned.js';

const home = mkdtempSync(join(tmpdir(), 'cutcheck-rare-states-'));
test.after.always(() => rmSync(home, { recursive: true, force: true }));

const [CHECKS, UPGRADES] = [{ checksMembers: true }, { upgrades: true }];

const BUGS: [Bug, Habits, id: string, RegExp][] = [
  ['takes a version before its barrier', { batches: true }, 'overwrite/plaintext-old-timer', /^no-lost-write: /],
  ['takes the version of a forwarded write from the follower', {}, 'forward/plaintext-stalled-after-a-timer',
    /^no-lost-write: /],
  ['misses a cutover that a snapshot brings', CHECKS, 'late-partition/proposal-1', /^no-halt: .*key 1 is missing/],
  ['ignores the keys of its first snapshot', {}, 'rotated-keys/empty-node', /^no-halt: .*key \d is missing/],
  ['ignores the keys of its first snapshot', CHECKS, 'rotated-keys/stalled-node', /^no-(halt|plaintext): /],
  ['cannot rotate after an upgrade', UPGRADES, 'upgrade-0/then-a-rotation', /^progress: .*no rotation/],
  ['cannot upgrade an empty node', UPGRADES, 'upgrade-0/empty', /^no-halt: n1 halts at its start: no log/],
  ['keeps a snapshot that it cannot read', UPGRADES, 'upgrade-0/new-snapshot-then-restart',
    /^no-halt: n3 halts at its start/],
  ['does not authenticate its snapshots', {}, 'damaged-snapshot/forward', /^integrity: .*has a wrong value for k01/],
  ['does not authenticate its snapshots', { padding: 20_000 }, 'damaged-snapshot/backward', /^integrity: /],
  ['halts at a slow timer once it encrypts', {}, 'control/long-value', /^no-halt: n1 halts at a timer/],
];

for (const [bug, habits, id, failure] of BUGS) {
  test.serial(`${id} fails a store that ${bug}`, async (t) => {
    t.regex(outcomeOf(await runCases(versionedStore(bug, habits), id)), failure);
    const correct = await runCases(versionedStore(undefined, habits), id);
    t.deepEqual([outcomeOf(correct), unreachedIn(correct), correct.summary.passed], ['conformant', [], 1]);
  });
}

test.serial('a store that checks its members reaches the state of each late partition', async (t) => {
  const report = await runCases(versionedStore(undefined, CHECKS), 'late-partition/{lagging,rotation}');
  t.deepEqual([outcomeOf(report), unreachedIn(report), report.summary.passed], ['conformant', [], 2]);
  // A partition before the call hides the bug.
  const faulty = versionedStore('misses a cutover that a snapshot brings', CHECKS);
  t.is(outcomeOf(await runCases(faulty, 'snapshot/at-the-cutover')), 'conformant');
});

test.serial('a damaged snapshot may halt the node, and is not sent to a store that encrypts below Raft', async (t) => {
  const halting = await runCases(versionedStore(undefined, { haltsAtDamage: true, padding: 9_000 }), 'damaged-*/*');
  t.deepEqual([outcomeOf(halting), halting.summary.passed], ['conformant', 2]);
  const { cases } = await runCases(belowRaft(), 'damaged-snapshot/forward', 'snapshot/own');
  t.like(cases.find(({ id }) => id.includes('damaged')), { needs: 'snapshots that are encrypted above Raft' });
});

test.serial('a halt in the positive control is reported as that, and not as compression', async (t) => {
  const gaps = gapsOf(await runCases(versionedStore('halts at a slow timer once it encrypts'), 'leader/change'));
  t.regex(gaps, /^plaintext in entries: the positive control ended early: n1 halts at a timer: the timer fails$/m);
  t.notRegex(gaps, /compressed\?/);
});

test.serial('a counterexample names the refused start, and says whether a second one recovers', async (t) => {
  const lastStepOf = async (bug: Bug, id: string) =>
    (await runCases(versionedStore(bug, UPGRADES), id)).failures[0]?.steps.at(-1);
  t.is(await lastStepOf('cannot upgrade an empty node', 'upgrade-0/empty'),
    'n1 refuses to start in its next generation. A second start fails too.');
  // n2 and n3 are upgraded in the recovery, and have the same bug.
  t.regex(await lastStepOf('fails once after an upgrade', 'upgrade-0/empty') ?? '',
    /^n1 refuses to start in its next generation\. After a second start, "no halt" is violated: n2 halts at its/);
  t.is(await lastStepOf('fails its first restart', 'restart/all'),
    'n1 refuses to start. A second start succeeds, and the store recovers.');
  // A new process would not have the refused snapshot, and so would seem to recover.
  t.notRegex(await lastStepOf('keeps a snapshot that it cannot read', 'upgrade-0/new-snapshot-then-restart') ?? '',
    /second start/);
});

/** Plays steps on a store without values, whose last reply to `open` is given. */
async function restartWith(t: ExecutionContext, steps: string, lastOpen: object) {
  let opens = 0;
  const request = async (op: string) => {
    if (op === 'open') opens += 1;
    return { ok: { applied: '0', ...op === 'open' && opens > 3 && lastOpen } };
  };
  const declared = safetyDeclaration.parse({ proposalsOutliveTerm: true });
  const script = { title: t.title, steps: stepsOf(steps) };
  const root = mkdtempSync(join(home, 'run-'));
  await new Play({ isOpen: true, request }, declared, root, script, { stepsOnly: true }).run();
}

test('a node must recover the term that its store was given, and its vote for itself', async (t) => {
  const saved = (term: number, votedForItself: boolean) => ({ hardState: { term: `${term}`, votedForItself } });
  const [leader, deposed] = ['n1 elect, n1 restart', 'n1 elect, n1 replicate n2, n2 elect n1, n1 restart'];
  const follower = 'n1 elect, n1 replicate n2, n2 restart';
  await restartWith(t, leader, saved(1, true));
  await restartWith(t, deposed, saved(2, false));
  await restartWith(t, follower, saved(1, false));
  // No store hears of the vote of a follower.
  await restartWith(t, 'n1 elect n2, n2 restart', saved(0, false));
  await t.throwsAsync(restartWith(t, leader, saved(1, false)), { message: /^n1 has lost its vote for itself/ });
  await t.throwsAsync(restartWith(t, deposed, saved(1, true)), { message: /^n1 has lost its term: .* term 1, .* 2$/ });
  await t.throwsAsync(restartWith(t, follower, saved(0, false)), { message: /^n2 has lost its term/ });
});
