/** A report says only what was seen, and a correct store is not accused. */
import test from 'ava';
import pc from 'picocolors';
import { Client } from '../../../conformance/driver/process/client.js';
import { consoleOf } from '../../../conformance/runner/output/console.js';
import { harmsOfRace } from '../../../conformance/runner/report/harms.js';
import { listedCauses } from '../../../conformance/runner/report/listed-causes.js';
import { suiteOfRun } from '../../../conformance/suite/tables/subset.js';
import { InputError } from '../../../spec/common/errors.js';
import { APPEND_RULE } from '../../../spec/finding-symptoms.js';
import { suiteOf, type Small } from '../../support/puppet-run.js';
import { runReference, suite } from '../../support/reference-run.js';
import { both, filtered, type Fault } from '../../support/reply-filter.js';

const PROPOSAL = ['--composition', 'proposal'];

const withCells = (...run: string[]) => ({ run, library: suiteOfRun(suite, { run }).library });

const refusesStart = (nth: number, reason: string): Fault => ({ op }, _, earlier) => {
  const starts = earlier.filter((one) => one.op === 'open').length;
  return op === 'open' && starts === nth ? { refused: { reasons: [reason] } } : undefined;
};

test.serial('a cutover entry under a stale key is named, and a halt is claimed only if there was one', async (t) => {
  const race = withCells('race/pairs/rotation/install/plaintext/stepwise/write-first/safe');
  const [cause] = (await runReference(PROPOSAL, race)).report.causes ?? [];
  t.like(cause, { clause: 'repair/replicated-verdict', harm: 'lost-write' });
  t.regex(cause?.got ?? '', /the cutover entry at \d+ has no effect: it names the stale key \d+/);

  for (const problem of ['early-ciphertext', 'second-cutover', 'undecryptable'] as const) {
    t.false(harmsOfRace({ clause: '', problems: [problem] }).includes('halt'));
    t.deepEqual(harmsOfRace({ clause: '', problems: [problem], halted: true }), ['halt']);
  }
});

test.serial('a list has a check that was never reached under the cause that stopped its scenario', async (t) => {
  const cell = 'tables/last-entry/lease/encrypted/compaction';
  const { tallied, report } = await runReference(PROPOSAL, {
    ...withCells(`${cell}/**`), profile: 'proposal', baseline: { file: '', known: [], records: true, repairs: 'all' },
  });
  const unreached = report.failures.filter(({ kind }) => kind === 'setup').map(({ check }) => check);
  const causes = listedCauses(tallied).filter(({ checks }) => checks.some((check) => unreached.includes(check)));
  t.true(unreached.length > 1);
  t.is(causes.length, 1);
  t.regex(causes[0]?.summary ?? '', /^a node refused to start\. H13a: /);
  t.true(causes[0]?.cases.includes(cell));
});

test.serial('a refused start has a title only with the sign of its finding', async (t) => {
  const titleOf = async (pattern: string, fault: Fault): Promise<string> => {
    const { tallied } = await runReference([], { ...withCells(pattern), start: filtered(fault), jobs: 1 });
    return /[HN]\d+[a-z]?(?=: )/.exec(listedCauses(tallied)[0]?.summary ?? '')?.[0] ?? 'none';
  };
  t.is(await titleOf('compaction/at-once/*', refusesStart(3, 'scan-failure')), 'H13a');
  t.is(await titleOf('holes/n1/*', refusesStart(2, 'scan-failure')), 'none');
  t.is(await titleOf('holes/n1/*', refusesStart(4, 'sidecar-unreadable')), 'N1');
  t.is(await titleOf('holes/h10/*', refusesStart(3, 'sidecar-unreadable')), 'H10');
});

test.serial('the console has the composition, the harm of the printed steps, and the whole rule', async (t) => {
  const printed = async (composition: string, profile: 'proposal' | 'repaired') => {
    const options = ['--composition', composition];
    const { tallied, report } =
      await runReference(options, { run: ['holes/h2/*', 'holes/h3/*'], profile, again: { options, command: null } });
    return { report, text: consoleOf(tallied, report, null, pc.createColors(false)) };
  };
  const { report, text } = await printed('upstream', 'repaired');
  t.regex(text, /^nonconformant: .*\(profile repaired, composition upstream\)/m);
  t.notRegex(report.headline, /upstream/);
  t.like(report.causes, [{ harm: 'halt', repair: `${APPEND_RULE} (repair/append-rule).` }, { harm: 'lost-write' }]);
  t.regex(text, /accounts for \d+ checks: \S+(, \S+)*, …$/m);
  t.notRegex((await printed('proposal', 'proposal')).text, /composition proposal\)/);
});

test.serial('bye has the time of any other operation', async (t) => {
  const limits = new Map<string, boolean>();
  const { request } = Client.prototype;
  t.teardown(() => { Client.prototype.request = request; });
  Client.prototype.request = function (op, args, limitMs, ...more) {
    limits.set(op, (limitMs ?? this.limits.hardMs) === this.limits.hardMs);
    return request.call(this, op, args, limitMs, ...more);
  };
  await runReference([], { run: ['disk/log/*'] });
  t.deepEqual([limits.get('open'), limits.get('bye')], [true, true]);
});

/** Appends each write in a step of its own, and applies them. */
function writes(...sizes: number[]): Small {
  const names = sizes.map((_, at) => `write-${at}`);
  const expect = { ok: { applied: `${sizes.length}` } };
  const check = { check: 'applies', clause: 'base/applied-index', says: 'It applies.', expect } as const;
  return {
    id: 'toy/large', keys: {},
    entries: Object.fromEntries(sizes.map((size, at) => [names[at], { plain: { text: `${at}`.repeat(size) } }])),
    steps: [
      { on: 'n1', op: 'open' }, ...names.map((name) => ({ on: 'n1' as const, op: 'append' as const, entries: [name] })),
      { on: 'n1', op: 'commit', to: 'last' }, { on: 'n1', op: 'apply' }, { on: 'n1', op: 'state', checks: [check] },
    ],
  };
}

test.serial('a scenario beyond the line limit is an input error, and a long reply to a small one is not', async (t) => {
  const play = async (scenario: Small, fault: Fault = () => undefined) =>
    (await runReference([], { library: suiteOf(scenario), start: filtered(fault), jobs: 1 })).report;
  const refusal = (what: string) => ({ instanceOf: InputError, message: new RegExp(`large.json: step .*${what}`) });
  const longState: Fault = ({ op }, ok) => op === 'apply' ? { ok: { ...ok, more: 'a'.repeat(1 << 20) } } : undefined;
  const small: Fault = ({ op }, ok) => {
    if (op === 'hello') Object.assign(ok, { limits: { maxLine: 1 << 17 } });
  };
  await t.throwsAsync(play(writes(600_000)), refusal('request'));
  await t.throwsAsync(play(writes(600_000), small), refusal('request'));
  await t.throwsAsync(play(writes(300_000, 300_000), longState), refusal('reply'));
  t.is((await play(writes(300_000, 300_000))).verdict, 'conformant');
  t.is((await play(writes(10), both(small, longState))).verdict, 'nonconformant');
});
