/** What `proposal` requires and what it excuses, on a store that has flaws of its own. */
import test from 'ava';
import type { KnownFailure } from '../../../conformance/driver/events.js';
import type { RunOptions } from '../../../conformance/runner/run.js';
import { allCells, idOf } from '../../../conformance/suite/tables/cells.js';
import { suiteOfRun } from '../../../conformance/suite/tables/subset.js';
import { runReference, suite } from '../../support/reference-run.js';
import { both, failedIn, filtered, nameOf, type Fault, type Fields } from '../../support/reply-filter.js';
import { suiteOf } from '../../tools/tables/find-flaws.js';

/** The names of the checks that fail the run. */
async function required(run: string[], fault: Fault, options: Partial<RunOptions> = {}): Promise<string[]> {
  const { profile = 'proposal' } = options;
  const { tallied } = await runReference(['--composition', profile], {
    ...suiteOfRun(suite, { run }), start: filtered(fault), run, profile, ...options,
  });
  return tallied.checks.filter(({ check, verdict }) => check.required && verdict === 'failed')
    .map(({ check }) => nameOf(check.id));
}

const sound: Fault = () => {};
const refused = (reason: string): Fields => ({ refused: { reasons: [reason] } });

// ── Harm in written scenarios ───────────────────────────────────────────────────────────────────────────────

const refusesRestart: Fault = ({ op }, _, earlier) =>
  op === 'open' && earlier.some((one) => one.op === 'close') ? refused('log-range') : undefined;

test.serial('a refused start fails a scenario of a repair in which the published design starts', async (t) => {
  const run = ['start/compacted-without-encryption/**'];
  t.deepEqual(await required(run, sound), []);
  t.deepEqual(await required(run, refusesRestart), ['required-no-halt']);
  t.false((await required(run, refusesRestart, { profile: 'repaired' })).includes('required-no-halt'));
});

test.serial('harm stays excused where the published design suffers it', async (t) => {
  const { report } = await runReference(['--composition', 'proposal'], { profile: 'proposal', run: ['holes/h2/**'] });
  t.true(failedIn(report).includes('i2-no-halt'));
  t.false(failedIn(report).includes('required-no-halt'));
});

test.serial('a list of 0.10.0 covers a required invariant by the cases of its own check', async (t) => {
  const scenario = 'snapshot/at-the-cutover';
  const differing = async (version: string, known: KnownFailure[], repairs: 'all' | []) => {
    const baseline = { file: 'known.txt', version, known, repairs };
    const { report } = await runReference(['--composition', 'upstream'], {
      profile: 'proposal', run: [`${scenario}/**`], baseline,
    });
    return report.baseline?.differing.filter(({ check }) => check === 'invariants/required-same-mode')
      .map(({ is, since }) => [is, since]);
  };
  const listing = (id: string): KnownFailure[] =>
    [{ check: 'invariants/i3-same-mode', fails: 'answer', remark: '', cases: [{ case: id, fails: 'answer' }] }];
  t.deepEqual(await differing('0.10.0', listing(scenario), 'all'), []);
  t.deepEqual(await differing('0.10.0', listing('holes/h3'), 'all'), [['new', '0.11.0']]);
  t.deepEqual(await differing('0.10.0', [], []), [['new', '0.11.0']]);
  // A later list would have the line, so here the violation has moved to a step that is required.
  t.deepEqual(await differing('0.11.0', listing(scenario), 'all'), [['new', undefined]]);
});

// ── Steps that test only a repair ───────────────────────────────────────────────────────────────────────────

const PAIR = ['tables/pairs/backlog/restart/*'];
const gateStaysClosed: Fault = ({ op }, _, earlier) =>
  op === 'propose' && earlier.some((one) => one.op === 'admin.expire') ? refused('cutover-in-progress') : undefined;

test.serial("a gate that the ending's own cancellation leaves closed fails nothing under proposal", async (t) => {
  t.deepEqual(await required(PAIR, gateStaysClosed), []);
  t.true((await required(PAIR, gateStaysClosed, { profile: 'repaired' })).includes('writes'));
});

test.serial('those steps are still judged, for a list that guards the repairs', async (t) => {
  const claimsEvidence: Fault = ({ op }, ok, earlier) => {
    const { response } = (op === 'admin' ? ok['next'] : {}) as { response?: Fields };
    const applied = earlier.filter((one) => one.op === 'commit').map((one) => one.args?.['to']).at(-1);
    if (response?.['encryption_capable'] !== true) return;
    Object.assign(response, { raft_dek_loaded: true, applied_index: applied });
  };
  const { report } = await runReference(['--composition', 'proposal'], {
    ...suiteOfRun(suite, { run: PAIR }), start: filtered(claimsEvidence), run: PAIR, profile: 'proposal',
  });
  t.is(report.failures.find(({ check }) => check.endsWith('/evidence'))?.step?.op, 'capability');
});

test.serial('an exception in a snapshot before the replay is an error, also under proposal', async (t) => {
  const throwsBeforeReplay: Fault = ({ op, node }, _, earlier) => {
    const own = earlier.filter((one) => one.node === 'n1').map((one) => one.op);
    const awaitsReplay = own.lastIndexOf('open') > own.lastIndexOf('apply');
    return op === 'snapshot.take' && node === 'n1' && awaitsReplay ? { fault: { message: 'not ready' } } : undefined;
  };
  const run = ['tables/waits/write-accepted/restart/*'];
  t.deepEqual(await required(run, throwsBeforeReplay), ['finishes-scenarios']);
  t.true((await required(run, throwsBeforeReplay, { profile: 'repaired' })).includes('as-found'));
});

// ── A replay at the start ───────────────────────────────────────────────────────────────────────────────────

test.serial('a higher applied index at a start is a gap only if the log lacks the next entry', async (t) => {
  const gapIn = async (run: string[], fault: Fault) => {
    const { report } = await runReference([], { ...suiteOfRun(suite, { run }), start: filtered(fault), run });
    return report.failures.some(({ expected }) => expected.includes('the log lacks the next entry'));
  };
  /** At its third start the node claims that it has applied its whole log. */
  const claims = (first: (log: Fields) => unknown): Fault => ({ op, node }, ok, earlier) => {
    const own = earlier.filter((one) => one.node === 'n1').map((one) => one.op);
    if (node !== 'n1' || own.filter((one) => one === 'open').length !== 3) return;
    // Its chain would not fit that index, and break I13 first.
    delete ok['chain'];
    const log = ok['log'] as Fields;
    if (op === 'state' && own.at(-2) === 'open') Object.assign(ok, { applied: log['last'], log: first(log) });
    const isReplay = op === 'apply' && own.indexOf('apply', own.lastIndexOf('open')) === own.length - 1;
    if (isReplay) ok['results'] = [];
  };
  const run = ['tables/key-pairs/raft-down/raft-up/*'];
  t.false(await gapIn(run, claims((log) => log)));
  t.true(await gapIn(run, claims((log) => ({ ...log, first: log['last'] }))));
});

// ── I20 ─────────────────────────────────────────────────────────────────────────────────────────────────────

const I20 = 'i20-proposal-resolved-once';

/** After `op`, each `admit` of that play is refused, and the ticket stays `accepted`, for so many ticks. */
const hangsAfter = (after: string, reason: string, ticks = Infinity): Fault => ({ op }, ok, earlier) => {
  const at = earlier.findIndex((one) => one.op === after);
  if (at < 0 || earlier.slice(at).filter((one) => one.op === 'tick').length >= ticks) return;
  const last = (ok['tickets'] as Fields[] | undefined)?.at(-1);
  if (op === 'state' && last !== undefined) last['state'] = 'accepted';
  return op === 'admit' ? refused(reason) : undefined;
};

test.serial('a caller that hangs after a refused append fails both profiles', async (t) => {
  const run = ['barrier/dropped-write/**'];
  const fails = async (reason: string, profile: 'proposal' | 'repaired') =>
    (await required(run, hangsAfter('admit', reason), { profile })).includes(I20);
  t.true(await fails('store-failure', 'proposal'));
  t.true(await fails('not-leader', 'repaired'));
  t.false(await fails('not-leader', 'proposal'));
  t.false(await fails('behind-earlier-proposal', 'repaired'));
});

test.serial('after a drop the store may back off, and must then answer or propose again', async (t) => {
  const run = ['barrier/dropped-write/**'];
  for (const reason of ['call-expired', 'behind-earlier-proposal']) {
    t.true((await required(run, hangsAfter('drop', reason))).includes(I20), reason);
    t.deepEqual(await required(run, hangsAfter('drop', reason, 30)), [], reason);
  }
});

// ── What an adapter claims, and crash runs ───────────────────────────────────────────────────────────────────────────

const PROPOSAL = ['--composition', 'proposal'];

const declaring = (fields: (hello: Fields) => Fields): Fault => ({ op }, ok) => {
  if (op === 'hello') Object.assign(ok, fields(ok));
};

async function play(flags: readonly string[], fault: Fault, options: Partial<RunOptions>) {
  const { report, events } = await runReference(flags, { start: filtered(fault), jobs: 1, ...options });
  const failed = report.failures.filter(({ required }) => required).map(({ check }) => check);
  return { report, events, failed: [...new Set(failed)], excuses: report.excused?.map(({ excuse }) => excuse) ?? [] };
}

test.serial('the profile that hello claims changes no request and no verdict', async (t) => {
  const library = suiteOf(allCells().filter((cell) => idOf(cell) === 'tables/pairs/tail/overwrite'));
  for (const profile of ['proposal', 'repaired'] as const) {
    const plays = [];
    for (const claimed of ['proposal', 'repaired']) {
      const ops: string[] = [];
      const noting: Fault = ({ op }) => void ops.push(op.replace(/^no-such.*/, ''));
      const fault = both(declaring(() => ({ profile: claimed })), noting);
      const { report } = await play(PROPOSAL, fault, { library, profile });
      plays.push({ ops, failures: report.failures });
    }
    t.deepEqual(plays[0], plays[1], profile);
  }
});

/** An adapter in Go without a kit, which throws when it replays after a restart and a compaction. */
function goAdapter(unopened: string, isRacing = false): Fault {
  const hello = declaring(({ caps }) => ({
    implementation: { name: 'own', language: 'Go' },
    caps: (caps as string[]).filter((name) => isRacing || name !== 'race'),
  }));
  return both(hello, ({ op }, _, earlier) => {
    const ops = earlier.map((one) => one.op);
    if (op === 'state' && !ops.includes('open')) return { fault: { message: unopened } };
    const isReplay = ops.lastIndexOf('compact') > ops.lastIndexOf('open')
      && ops.filter((one) => one === 'open').length > 1;
    return op === 'apply' && isReplay ? { fault: { message: 'no such entry' } } : undefined;
  });
}

const OLD_KIT = 'state: the node n1 is not open (if this is a refusal of the store, add the error to Reasons)';
const compaction = { run: ['compaction/at-once/*', 'cutover/first-wins/*'] };

test.serial('only a recognised Go kit is excused for its fault, and the probe is no error', async (t) => {
  const recognised = await play([], goAdapter(OLD_KIT), compaction);
  t.like(recognised, { failed: [], excuses: ['old-kit'] });
  t.regex(recognised.report.notes.join(), /the Go kit of 0\.6\.0/);
  for (const adapter of [goAdapter('the node n1 is not open'), goAdapter(OLD_KIT, true)]) {
    const { report, excuses } = await play([], adapter, compaction);
    t.deepEqual([report.verdict, excuses], ['nonconformant', []]);
    t.notRegex(report.notes.join(), /Go kit/);
  }
});

test.serial('the fault of an old kit excuses no second exception in its scenario', async (t) => {
  // No check judges `bye`, so only the rule on errors can fail this run.
  const atBye: Fault = ({ op }) => op === 'bye' ? { fault: { message: 'no such entry' } } : undefined;
  const options = { run: ['compaction/at-once/*'], profile: 'proposal' } as const;
  const { failed, excuses } = await play([], both(goAdapter(OLD_KIT), atBye), options);
  t.deepEqual([failed, excuses], [['adapter/finishes-scenarios'], ['old-kit']]);
});

test.serial('after a snapshot install, proposal excuses only the refused start of H13a', async (t) => {
  const crash = { run: ['snapshot/dies-on-the-way/**'], crash: 'fsm.batch-written' };
  const check = 'crashes/before-or-after';
  const published = await play(PROPOSAL, () => undefined, { ...crash, profile: 'proposal' });
  t.like(published, { failed: [], report: { verdict: 'conformant' } });
  t.true(published.report.excused?.some((one) => one.check === check && one.excuse === 'profile'));
  t.true((await play(PROPOSAL, () => undefined, crash)).failed.includes(check));

  const refusing = (reason: string, after: string): Fault => ({ op }, _, earlier) =>
    op === 'open' && earlier.some((one) => one.op === after) ? { refused: { reasons: [reason] } } : undefined;
  for (const fault of [refusing('log-unreadable', 'snapshot.install'), refusing('log-range', 'apply')]) {
    t.true((await play(PROPOSAL, fault, { ...crash, profile: 'proposal' })).failed.includes(check));
  }
});

test.serial('a halt counts in a play whose second crash did not come', async (t) => {
  const crash = { run: ['cutover/first-wins/**'], crash: 'fsm.batch-written' };
  const isTwice = (earlier: readonly { op: string }[]) => earlier.filter(({ op }) => op === 'crash.arm').length === 2;
  // The node halts in the step that it repeats, and so does not reach the point that was armed again.
  const halts: Fault = ({ op }, _, earlier) => {
    if (isTwice(earlier) && op === 'apply') return { halted: { index: '1', reasons: ['store-failure'], results: [] } };
    return op === 'crash.disarm' ? { ok: { reached: false } } : undefined;
  };
  t.deepEqual((await play([], () => undefined, crash)).failed, []);
  const { report } = await play([], halts, crash);
  t.true(report.failures.some((one) => one.required && one.case.includes(',')));
});
