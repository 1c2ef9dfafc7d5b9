/**
 * Scenarios of level L2 as they are run: what nodes make and its names, steps that are passed over, the invariants that need a
 * leader, each seen broken once, and crashes.
 */
import test from 'ava';
import pc from 'picocolors';
import { consoleOf } from '../../conformance/runner/output/console.js';
import { tally } from '../../conformance/runner/report/tally.js';
import type { RunOptions } from '../../conformance/runner/run.js';
import type { ScenarioCheckSpec, ScenarioFile } from '../../conformance/suite/scenarios/schema.js';
import { startsServed } from '../../conformance/driver/process/in-process.js';
import { but, instead, on } from '../../conformance/selftest/puppet/misbehaviours.js';
import { play, type Fault, type Faults } from '../../conformance/selftest/puppet/puppet.js';
import { judged, suiteOf, type Small } from '../support/puppet-run.js';
import { boot as entries, keys } from '../support/small-scenarios.js';

const DECLARED = { level: 'L2', caps: ['disk.virtual', 'crash.points', 'snapshot'], crashPoints: ['sidecar', 'log', 'fsm'] };
/** The puppet runs in this process. Nothing here is about time: there is enough of it on a busy machine too. */
const run = (faults: Faults, scenarios: readonly Small[], { declared, ...more }: Partial<RunOptions> & { readonly declared?: object } = {}) => judged(['puppet'], suiteOf(...scenarios), {
  start: startsServed({ serveCommand: (_, streams) => play(faults, { ...DECLARED, ...declared }, streams) }), slow: 4, ...more,
});

type Steps = ScenarioFile['steps'];
const write = (ticket: string): Steps[number] => ({ on: 'n1', op: 'propose', source: 'client-write', payload: { text: ticket }, ticket });

/** Two nodes with the first keys; the first leads. */
const begin: Steps = [
  { on: ['n1', 'n2'], op: 'open' },
  { on: 'n1', op: 'append', entries: ['boot'] },
  { on: 'n2', op: 'replicate', from: 'n1', apply: true },
  { on: 'n1', op: 'role', is: 'leader', entry: 'first', checks: [{ check: 'empty', clause: 'base/leader-role', says: 'It is empty.', expect: { ok: { entry: { index: '2', term: '2', form: 'empty' } } } }] },
  { on: 'n1', op: 'commit', to: 'first' },
  { on: 'n1', op: 'apply' },
];
/** The cutover as far as its entry. */
const propose = (call: string, entry: string): Steps => [
  { on: 'n1', op: 'cutover.begin', call },
  { on: 'n1', op: 'cutover.step', call, until: 'drained' },
  { on: 'n1', op: 'cutover.step', call, until: 'proposed', entry },
];
const applied: Steps = [
  { on: 'n2', op: 'replicate', from: 'n1', to: 'cut', apply: true },
  { on: 'n1', op: 'commit', to: 'cut' },
  { on: 'n1', op: 'apply' },
];

/** The whole cutover, writes before and behind it, and a third node that comes by a snapshot. */
const whole: Small = {
  id: 'toy/whole', level: 'L2', hole: ['H2', 'H5'], keys, entries,
  steps: [
    ...begin, write('before'),
    { on: 'n1', op: 'cutover.begin', call: 'call' },
    {
      on: 'n1', op: 'cutover.step', call: 'call', until: 'proposed',
      checks: [{ check: 'waits', clause: '6E-2/barrier-2-drain', says: 'It waits for the drain.', expect: { ok: { phase: 'gated', waits: 'drain' } } }],
    },
    { on: 'n1', op: 'admit', ticket: 'before', entry: 'one', checks: [{ check: 'plain', clause: '6E-2/intake', says: 'It is plain.', expect: { ok: { form: 'plain', index: '3', data: { $not: '' } } } }] },
    { on: 'n1', op: 'cutover.poll', call: 'call' },
    {
      on: 'n1', op: 'cutover.step', call: 'call', until: 'idle', entry: 'cut',
      checks: [{ check: 'proposed', clause: '6E-2/barrier-3-propose', says: 'The entry is appended on the way.', expect: { ok: { phase: 'proposed', waits: 'apply', entry: { index: { $index: 'cut' }, form: 'cutover' } } } }],
    },
    { on: 'n1', op: 'propose', source: 'client-write', payload: { text: 'late' }, ticket: 'late', may: ['refused', 'ok'] },
    { on: 'n1', op: 'cancel', ticket: 'late', if: 'late' },
    { on: 'n2', op: 'replicate', from: 'n1', to: 'cut', commit: true },
    { on: 'n2', op: 'apply' },
    { on: 'n1', op: 'commit', to: 'cut' },
    { on: 'n1', op: 'apply' },
    {
      on: 'n1', op: 'cutover.step', call: 'call', until: 'idle', save: 'end',
      checks: [{ check: 'done', clause: '6E-2/barrier-6-open', says: 'It is done.', expect: { ok: { phase: 'idle', answer: { is: 'applied', index: { $index: 'cut' } } } } }],
    },
    { on: 'n1', op: 'state' },
    write('behind'),
    { on: 'n1', op: 'admit', ticket: 'behind', entry: 'two', checks: [{ check: 'sealed', clause: '6E-2/wrap-switch', says: 'It is sealed.', expect: { ok: { form: 'sealed', term: '2' } } }] },
    { on: 'n2', op: 'replicate', from: 'n1', commit: true },
    { on: 'n2', op: 'apply', may: ['ok', 'halted'] },
    { on: 'n1', op: 'commit', to: 'two' },
    { on: 'n1', op: 'apply' },
    {
      on: ['n1', 'n2'], op: 'state',
      checks: [{ check: 'alike', clause: 'base/applied-index', says: 'Both have applied it.', expect: { ok: { chain: { $chain: ['boot', 'one', 'cut', 'two'] }, applied: { $index: 'two' } } } }],
    },
    { on: 'n2', op: 'close' }, { on: 'n2', op: 'open' },
    { on: 'n2', op: 'commit', to: 'two' },
    { on: 'n1', op: 'snapshot.take', snapshot: 'snap' },
    { on: 'n3', op: 'open' }, { on: 'n3', op: 'snapshot.install', snapshot: 'snap' },
    write('final'), { on: 'n1', op: 'admit', ticket: 'final', entry: 'three' },
    { on: 'n3', op: 'replicate', from: 'n1', apply: true },
    { on: 'n3', op: 'state', checks: [{ check: 'comes-up', clause: 'base/applied-index', says: 'It has it all.', expect: { ok: { applied: { $index: 'three' }, chain: { $chain: ['boot', 'one', 'cut', 'two', 'three'] } } } }] },
  ],
};
/** Something is to be appended behind the unapplied cutover entry. */
const behind: Small = {
  id: 'toy/behind', level: 'L2', hole: ['H2'], keys, entries,
  steps: [
    ...begin, ...propose('call', 'cut'),
    { on: 'n1', op: 'propose', source: 'registration', ticket: 'reg', may: ['ok', 'refused'] },
    { on: 'n1', op: 'admit', ticket: 'reg', entry: 'registered', if: 'reg', may: ['ok', 'refused'] },
    { on: 'n1', op: 'transfer', to: 'n2', checks: [{ check: 'stays', clause: 'repair/no-transfer', says: 'It leads on.', expect: { refused: { exactly: ['cutover-in-progress'] } } }] },
  ],
};
/** The caller of a call goes when the entry is appended, and the entry commits. */
const expired: Small = {
  id: 'toy/expired', level: 'L2', hole: ['H6'], keys, entries,
  steps: [
    ...begin, ...propose('call', 'cut'),
    { on: 'n1', op: 'cutover.expire', call: 'call' },
    ...applied,
    { on: 'n1', op: 'cutover.step', call: 'call', until: 'idle' },
    { on: 'n1', op: 'cutover.begin', call: 'next' },
    {
      on: 'n1', op: 'cutover.poll', call: 'call',
      checks: [{ check: 'stays', clause: 'repair/honest-outcomes', says: 'It stays unknown.', expect: { ok: { phase: 'idle', answer: { is: 'unknown' } } } }],
    },
  ],
};
/** A second call when the first one is through. */
const again: Small = {
  id: 'toy/again', level: 'L2', hole: ['H5'], keys, entries,
  steps: [
    ...begin, ...propose('call', 'cut'), ...applied,
    { on: 'n1', op: 'cutover.step', call: 'call', until: 'idle' },
    { on: 'n1', op: 'role', is: 'leader', entry: 'second-term' },
    { on: 'n1', op: 'cutover.begin', call: 'next' },
    { on: 'n1', op: 'cutover.step', call: 'next', until: 'drained' },
    { on: 'n1', op: 'cutover.step', call: 'next', until: 'proposed', entry: 'second' },
    { on: 'n2', op: 'replicate', from: 'n1', commit: true },
    { on: 'n1', op: 'commit', to: 'second', if: 'second' },
  ],
};
/** What a leader appended is overwritten by the next one. */
const deposed: Small = {
  id: 'toy/deposed', level: 'L2', hole: ['H8'], keys, entries,
  steps: [
    ...begin, write('lost'), { on: 'n1', op: 'admit', ticket: 'lost', entry: 'overwritten' },
    write('waiting'),
    { on: 'n2', op: 'replicate', from: 'n1', to: 'first', apply: true },
    { on: 'n2', op: 'role', is: 'leader', entry: 'other' },
    { on: 'n1', op: 'role', is: 'follower', term: '3' },
    { on: 'n1', op: 'replicate', from: 'n2', apply: true },
    {
      on: 'n1', op: 'state',
      checks: [
        { check: 'truncated', clause: 'base/log-append', says: 'Its own entry is gone.', expect: { ok: { log: { last: { $index: 'other' } }, chain: { $chain: ['boot'] } } } },
        { check: 'told', clause: '6E-2/proposal-resolved-once', says: 'Nobody knows of the one, and the other is lost.', expect: { ok: { tickets: [{ state: 'unknown', index: { $index: 'overwritten' } }, { state: 'lost' }] } } },
      ],
    },
  ],
};
const all = [whole, behind, expired, again, deposed];

test('what nodes make is carried on under its name, whoever has it', async (t) => {
  const { report, events } = await run({}, all);
  t.deepEqual(report.failures.map(({ check, got, step }) => `${check} ${step?.number ?? ''} ${got}`), []);
  t.like(report, { verdict: 'conformant', scenarios: { run: 5, passed: 5 } });
  t.regex(report.headline, /puppet, level L2, profile repaired/);
  t.regex(consoleOf(tally(events), report, null, pc.createColors(false)), /^conformant: puppet \(profile repaired\).*\n +passed +failed +not run\n/);
  const ops = events.flatMap((event) => event.type === 'request' && event.case === 'extra/toy/behind' ? [`${event.op}${event.node === undefined ? '' : ` ${event.node}`}`] : []);
  t.deepEqual(ops.slice(4, 13), ['append n1', 'state n1', 'append n2', 'commit n2', 'apply n2', 'state n2', 'role n1', 'state n1', 'commit n1']);
});

test('the same seed gives the same transcript', async (t) => {
  const said = async (): Promise<unknown[]> => (await run({}, all)).events.flatMap((event) =>
    event.type === 'request' ? [[event.op, event.node, event.case, event.op === 'hello' || event.op === 'open' ? null : event.args]] : event.type === 'reply' ? [{ ...event.reply, id: 0 }] : [])
    .filter((one) => !JSON.stringify(one).includes('no-such-operation'));
  t.deepEqual(await said(), await said());
});

/** Replaces a text in the right reply. */
const saying = (text: RegExp, other: string): Fault => ({ line }) => line().replaceAll(text, other);
const no = saying(/"answer":\{"is":"unknown"\}/g, '"answer":{"is":"not-appended","reasons":["call-expired"]}');

/** How nodes misbehave, and the one invariant that this breaks. `also`: the other checks that fail because of it. */
const broken: readonly [how: string, faults: Faults, invariant: string, got: RegExp, also?: readonly string[]][] = [
  ['seals nothing', { open: ({ node }) => { node.sealed = node.unsealed = (payload) => payload; } }, 'i1-seal-matches-index', /a plaintext write/, ['extra/toy/whole/sealed']],
  ['cannot open what is sealed', on('n2', { open: ({ node }) => { node.unsealed = () => null; } }), 'i2-no-halt', /halted \(authentication-failed \+ raft-unwrap-failed\) at 5/, ['extra/toy/whole/alike']],
  ['has no cutover', on('n2', { state: but({ cutover: '0', sidecar: null }) }), 'i3-same-mode', /as "(plain|wrapped above \d)"/],
  ['begins again', { 'cutover.begin': ({ node, right }) => {
    const { wraps } = node;
    node.wraps = () => false;
    right();
    node.wraps = wraps;
  } }, 'i4-one-cutover-entry', /another at 5/],
  ['holds nothing back', { open: ({ node }) => { node.pending = () => false; } }, 'i5-append-behind-none', /a plaintext entry at 4/, ['extra/toy/behind/stays']],
  ['moves its cutover', on('n2', { state: but(({ cutover, sidecar }) => cutover === '0' ? {} : { sidecar: { ...sidecar as object, cutover: '9' } }) }), 'i6-cutover-write-once', /cutover \d/],
  ['leaves the cutover out of snapshots', { 'snapshot.take': saying(/(?<="data":".{36}).{16}/g, '0'.repeat(16)) }, 'i7-snapshot-carries-cutover', /0/],
  ['does not wrap', on('n2', { state: but({ wrap: false }) }), 'i8-applied-means-sealing', /switch is off/],
  ['has not loaded its key', on('n2', { state: saying(/"loaded":true/g, '"loaded":false') }), 'i9-key-present', /key is not loaded/],
  ['changes the registry when it starts', on('n2', { state: ({ node, line }) => line().replace(/"last_seen":0/, `"last_seen":${node.sidecar.epoch - 1}`) }), 'i10-replay-total', /under key 8 with epochs 0 to 1/],
  ['stays closed', { state: but((_, { node }) => [...node.calls.values()].some(({ phase }) => phase === 'idle') ? { gate: { users: 'closed', admins: 'open' } } : {}) }, 'i11-ok-means-writable', /gate is closed/],
  ['refuses writes after the cutover', { propose: ({ node }) => node.wraps() ? { refused: { reasons: ['writer-not-registered'] } } : undefined }, 'i11-ok-means-writable', /refused \(writer-not-registered\)/],
  ['says no and does it', { 'cutover.step': no, 'cutover.poll': no, 'cutover.expire': no }, 'i12-no-means-never', /cutover entry is committed at 3/, ['extra/toy/expired/stays']],
  ['is done when it has appended', { state: saying(/"state":"(admitted|unknown)"/g, '"state":"done"') }, 'i13-no-sealed-bytes', /another entry there/, ['extra/toy/deposed/told']],
  ['is done when it has accepted', { state: saying(/"state":"accepted"/g, '"state":"done"') }, 'i13-no-sealed-bytes', /it is acknowledged/],
];
for (const [how, faults, invariant, got, also = []] of broken) {
  test(`a node that ${how} breaks ${invariant}, and no other`, async (t) => {
    const { report } = await run(faults, all);
    const found = report.failures.filter(({ check }) => check.startsWith('invariants/'));
    t.deepEqual([...new Set(found.map(({ check }) => check))], [`invariants/${invariant}`], report.failures.map((failure) => `${failure.check} ${failure.case} ${failure.step?.number ?? ''}: ${failure.expected}, ${failure.got}`).join('\n'));
    t.regex(found[0]?.got ?? '', got);
    const others = report.failures.filter(({ check, kind }) => !check.startsWith('invariants/') && kind === 'answer').map(({ check }) => check);
    t.deepEqual(others, [...also]);
  });
}

test('a chain that is garbled is none of what was meant, and none that two replicas share', async (t) => {
  const { report } = await run(on('n2', { state: but(({ applied }) => applied === '0' ? {} : { chain: 'ab'.repeat(32) }) }), [whole]);
  t.deepEqual(report.failures.flatMap(({ check }) => check.startsWith('invariants/') ? [check] : []), ['invariants/i3-same-mode', 'invariants/i10-replay-total', 'invariants/i13-no-sealed-bytes']);
});

test('what a step needs and what never came about ends the scenario, in words', async (t) => {
  const stop = async (faults: Faults, steps: Steps): Promise<string> => {
    const last: Steps = [{ on: 'n1', op: 'state', checks: [{ check: 'comes', clause: 'base/applied-index', says: 'It comes so far.', expect: { ok: { applied: '2' } } }] }];
    const { report } = await run(faults, [{ id: 'toy/stops', level: 'L2', keys, entries, steps: [...begin, ...steps, ...last] }], { skip: ['invariants/*'] });
    return report.failures.map(({ kind, step, got }) => `${kind} ${step?.op ?? ''} ${got}`).join();
  };
  t.is(await stop({}, [write('one'), { on: 'n1', op: 'close' }, { on: 'n1', op: 'open' }, { on: 'n1', op: 'admit', ticket: 'one', entry: 'made' }]), 'setup admit the ticket "one" is from before the restart of n1');
  t.is(
    await stop({}, [...propose('call', 'cut'), { on: 'n1', op: 'propose', source: 'registration', ticket: 'reg', may: ['ok', 'refused'] }, { on: 'n1', op: 'admit', ticket: 'reg', entry: 'made' }]),
    'setup admit n1.propose returned refused (cutover-in-progress) before, so there is no "reg"',
  );
  t.is(await stop({ 'cutover.step': instead({ ok: { phase: 'gated' } }) }, propose('call', 'cut')), 'setup cutover.step n1.cutover.step neither waits nor reaches "drained" in 12 requests');
  t.regex(await stop({ admit: but({ index: '9' }) }, [write('one'), { on: 'n1', op: 'admit', ticket: 'one', entry: 'made' }]), /^malformed admit an answer that does not match the protocol: .*at 9, and the log ended at 2/);
  t.is(await stop({}, [{ on: 'n1', op: 'snapshot.take', snapshot: 'snap' }, { on: 'n3', op: 'open' }, { on: 'n3', op: 'replicate', from: 'n1', to: 'first' }]), '');
});

test('a node that does not know is taken at its word: a check may allow it, and what needs to know fails', async (t) => {
  const doubtful = (expect: ScenarioCheckSpec['any_of'], ...behind: Steps): Small => ({
    id: 'toy/doubtful', level: 'L2', keys, entries,
    steps: [
      ...begin, { on: 'n1', op: 'propose', source: 'lease-renewal', payload: { lease: '5' }, ticket: 'lease', may: ['ok', 'unknown'] }, write('one'),
      { on: 'n1', op: 'admit', ticket: 'one', entry: 'made', may: ['ok', 'unknown'], checks: [{ check: 'either', clause: '6E-2/intake', says: 'It is appended, or nobody knows.', any_of: expect }] },
      { on: 'n1', op: 'state' }, { on: 'n1', op: 'propose', source: 'client-write', payload: { text: 'two' }, ticket: 'two' }, { on: 'n1', op: 'cancel', ticket: 'two' }, ...behind,
    ],
  });
  const known: Steps = [{ on: 'n1', op: 'state', checks: [{ check: 'known', clause: '6E-2/intake', says: 'It stands there.', expect: { ok: { log: { last: { $index: 'made' } } } } }] }];
  const carried: Steps = [{ on: 'n2', op: 'replicate', from: 'n1' }];
  const failures = async (faults: Faults, scenario: Small): Promise<string> => {
    const { report } = await run(faults, [scenario], { skip: ['invariants/*'] });
    return report.failures.map(({ check, kind, got }) => `${check} ${kind} ${got}`).join();
  };
  const both = [{ ok: { form: 'plain' } }, { unknown: true }] as const;
  const after: Fault = ({ right }) => right() && { unknown: {} };
  const propose: Fault = (asked) => asked.args['source'] === 'lease-renewal' ? after(asked) : undefined;
  const [appended, not] = [{ propose, admit: after }, { propose, admit: instead({ unknown: {} }) }];
  for (const faults of [{}, appended, not]) t.is(await failures(faults, doubtful(both)), '');
  t.is(await failures(appended, doubtful([{ ok: { form: 'plain' } }, { refused: 'any' }])), 'extra/toy/doubtful/either answer unknown');
  t.is(await failures(appended, doubtful(both, ...known)), 'extra/toy/doubtful/known setup the entry "made", which is not in the log of this node');
  t.is(await failures(appended, doubtful(both, ...carried, ...known)), 'extra/toy/doubtful/known setup the index "last" is unknown: the log was edited, or its node did not report its state');
  t.is(await failures(not, doubtful(both, ...carried)), '');
});

test('a no by another name fails its check and exposes no hole; a yes does', async (t) => {
  const held = (expect: ScenarioCheckSpec['expect']): Small => ({
    id: 'holes/h2-held', level: 'L2', hole: ['H2'], keys, entries, steps: [
      ...begin, ...propose('call', 'cut'),
      { on: 'n1', op: 'propose', source: 'client-write', payload: { text: 'a' }, ticket: 'a', checks: [{ check: 'held', clause: 'repair/append-rule', says: 'It is held.', expect }] },
    ],
  });
  const holes = async (expect: ScenarioCheckSpec['expect']): Promise<string> => {
    const { report } = await run({}, [held(expect)], { profile: 'proposal', skip: ['invariants/*'] });
    return `${report.notRequired.exposed} exposed, holes ${report.holesExposed.join()}`;
  };
  t.is(await holes({ refused: { exactly: ['leader-not-ready'] } }), '1 exposed, holes ');
  t.is(await holes({ ok: {} }), '1 exposed, holes H2');
});

test('what stops a scenario is printed once, with the checks behind it', async (t) => {
  const behind = (check: string): Steps[number] => ({ on: 'n1', op: 'state', checks: [{ check, clause: 'base/applied-index', says: 'It comes so far.', expect: { ok: { applied: '2' } } }] });
  const { report, events } = await run({}, [{ id: 'toy/stops', level: 'L2', keys, entries, steps: [...begin, ...propose('call', 'cut'), write('held'), behind('one'), behind('two')] }], { skip: ['invariants/*'] });
  t.is(report.summary.failed, 2);
  t.is(report.causes?.[0]?.step?.number, 10);
  t.regex(consoleOf(tally(events), report, null, pc.createColors(false)), new RegExp([
    '^FAIL extra/toy/stops {3}6E-2/barrier-6-open[^]* \\d+\\. n1 gets a client write, and refuses it: cutover-in-progress\\.',
    ' {5}fails on n1 in extra/toy/stops, at step \\d+',
    ' {7}expected n1 accepts a client write',
    ' {7}got {6}n1 refuses \\(cutover-in-progress\\)',
    ' {7}group {4}the members are n1 and n2',
    ' {5}again: .*--run extra/toy/stops/one.*',
    ' {5}accounts for 2 checks: extra/toy/stops/one, extra/toy/stops/two', '', 'nonconformant: ',
  ].join('\\n')));
});

test('an adapter of level L1 is asked for nothing of a leader', async (t) => {
  const { report } = await run({}, all, { declared: { level: 'L1' } });
  t.like(report, { verdict: 'nothing-ran', scenarios: { run: 0 } });
  t.deepEqual(report.undeclared.map(({ what }) => what), ['level L2']);
});

test('a node that dies within a step of a leader is looked at, and the run ends where it would have to lead', async (t) => {
  const { report, events } = await run({}, [{ ...whole, crashable: true }, { ...deposed, crashable: true }], { crash: 'all', profile: 'proposal' });
  t.deepEqual(report.failures.map(({ check, case: id, expected, got }) => `${check} ${id} ${expected} ${got}`), []);
  t.true(report.crashes.run > 60 && report.crashes.survived === report.crashes.run, `${report.crashes.survived} of ${report.crashes.run}`);
  const died = new Set(events.flatMap((event) => event.type === 'crash' ? [`${event.node} ${event.point}`] : []));
  t.deepEqual([...died].sort(), ['n1 fsm', 'n1 log', 'n1 sidecar', 'n2 fsm', 'n2 log', 'n2 sidecar', 'n3 fsm', 'n3 log', 'n3 sidecar']);
});

test('a log that a crash leaves longer than it ever was is no state before or after', async (t) => {
  const append: Fault = ({ node, right }) => {
    const [head] = node.log;
    if (right().ok?.['crashed'] !== undefined && head !== undefined) node.write('log', [...node.log, { ...head, index: `${node.last + 1}` }, { ...head, index: `${node.last + 2}` }]);
  };
  const { report } = await run({ append }, [{ ...deposed, crashable: true }], { crash: 'log', run: ['crashes/*'] });
  t.regex(report.failures[0]?.expected ?? '', /the log from before or after the step, which ends at index/);
  t.true(report.crashes.survived < report.crashes.run);
});
