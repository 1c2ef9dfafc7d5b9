/** Each excuse of a random history ends at its node and step. */
import test from 'ava';
import type { Profile } from '../../../conformance/protocol/messages.js';
import type { Moment } from '../../../conformance/runner/cluster/played.js';
import type { Broken } from '../../../conformance/runner/cluster/violation.js';
import { excuseViolations, type HistoryPlay } from '../../../conformance/runner/excuses/history.js';
import { requiredFirst } from '../../../conformance/runner/excuses/published-design.js';
import { scenarioOf } from '../../../conformance/runner/explore/history.js';
import { joinResults } from '../../../conformance/runner/scenarios/play-failures.js';
import { follow } from '../../../conformance/suite/scenarios/follow.js';
import type { Invariant, Step } from '../../../conformance/suite/scenarios/schema.js';

const STEPS: readonly Step[] = [
  /*  1 */ { on: 'n1', op: 'open' },
  /*  2 */ { on: 'n1', op: 'disk.fail', what: 'fsm' },
  /*  3 */ { on: 'n1', op: 'apply' },
  /*  4 */ { on: 'n1', op: 'disk.heal' },
  /*  5 */ { on: 'n1', op: 'open' },
  /*  6 */ { on: 'n1', op: 'apply' },
  /*  7 */ { on: 'n2', file: 'fsm', edit: { keep: 'copy' } },
  /*  8 */ { on: 'n2', file: 'fsm', edit: { restore: 'copy' } },
  /*  9 */ { on: 'n2', op: 'open' },
  /* 10 */ { on: 'n2', op: 'apply' },
  /* 11 */ { on: 'n2', op: 'apply' },
  /* 12 */ { on: 'n3', op: 'open' },
  /* 13 */ { on: 'n4', op: 'open', as: { kek: 'none' } },
  /* 14 */ { on: 'n4', op: 'apply' },
  /* 15 */ { on: 'n4', op: 'open' },
  /* 16 */ { on: 'n4', op: 'apply' },
];

type At = readonly [invariant: Invariant, node: string, step: number];

function playOf(profile: Profile, violations: readonly At[], change: Partial<Moment> = {}): HistoryPlay {
  const outcome = { ok: { results: [{ index: '1', outcome: 'apply' }] } };
  const rest = { outcome, states: [], before: null, log: null, commit: 0n, made: null, proposed: null };
  const moments = STEPS.flatMap((step, at) => 'op' in step ? { step: at + 1, node: step.on, op: step.op, ...rest } : [])
    .map((moment) => moment.step === change.step ? { ...moment, ...change } : moment);
  return {
    followed: follow(scenarioOf({ level: 'L1', steps: STEPS })),
    played: { moments, verdicts: new Map(), stopped: null, over: null, profile },
    violations: violations.map(([name, node, step]) => {
      const op = moments.find((moment) => moment.step === step)?.op ?? 'file';
      return [name, { node, step, op, expected: '', got: '' }];
    }),
  };
}

/** Undefined: the violation counts. */
const excuseOf = (at: At, ofReference: readonly At[] = [], profile: Profile = 'repaired') =>
  excuseViolations(playOf(profile, ofReference), playOf(profile, [at])).excused[0]?.excuse;

test('a failing disk excuses a halt of its node, but none at the next start', (t) => {
  t.deepEqual([1, 3, 5, 6].map((step) => excuseOf(['I2', 'n1', step])), [undefined, 'damage', undefined, undefined]);
  t.is(excuseOf(['I2', 'n3', 3]), undefined);
});

test('a missing KEK excuses a refused start and a halt, but neither once the KEK is back', (t) => {
  t.deepEqual([13, 14, 15, 16].map((step) => excuseOf(['I2', 'n4', step])), ['damage', 'damage', undefined, undefined]);
});

test('damage excuses any violation at a start, and none at the start after it', (t) => {
  t.deepEqual([13, 14, 15].map((step) => excuseOf(['I6', 'n4', step])), ['damage', undefined, undefined]);
  t.is(excuseOf(['I2', 'n2', 9]), 'damage');
});

test('an older file excuses a halt until the node has applied an entry', (t) => {
  const excuses = [7, 9, 10, 11].map((step) => excuseOf(['I2', 'n2', step], [['I2', 'n1', 3]]));
  t.deepEqual(excuses, [undefined, 'damage', 'damage', undefined]);
  t.is(excuseOf(['I2', 'n2', 10]), undefined, 'the reference never halts');
});

test('damage excuses another invariant only if the reference violates it too', (t) => {
  t.is(excuseOf(['I13', 'n1', 3]), undefined);
  t.is(excuseOf(['I13', 'n1', 3], [['I13', 'n2', 10]]), 'damage');
});

test('the reference excuses the same violation only on the same node at the same step', (t) => {
  const ofReference = [['I2', 'n1', 6]] as const;
  t.is(excuseOf(['I2', 'n1', 6], ofReference), 'reference');
  for (const at of [['I2', 'n3', 6], ['I2', 'n1', 12], ['I13', 'n1', 6]] as const) {
    t.is(excuseOf(at, ofReference), undefined);
  }
});

test('the published design excuses a halt only after it has stopped a sound node of the reference', (t) => {
  t.is(excuseOf(['I2', 'n3', 12], [['I2', 'n1', 6]], 'proposal'), 'published-design');
  t.is(excuseOf(['I2', 'n3', 1], [['I2', 'n1', 6]], 'proposal'), undefined);
  t.is(excuseOf(['I2', 'n3', 12], [['I2', 'n1', 3]], 'proposal'), undefined);
  t.is(excuseOf(['I1', 'n3', 1], [['I1', 'n1', 6]], 'proposal'), 'published-design');
  t.is(excuseOf(['I1', 'n3', 1], [['I2', 'n1', 6]], 'proposal'), undefined);
});

test('only proposal leaves I8 and I18 open, and it excuses no rule of the log', (t) => {
  for (const invariant of ['I8', 'I18'] as const) {
    t.is(excuseOf([invariant, 'n3', 1], [], 'proposal'), 'published-design');
    t.is(excuseOf([invariant, 'n3', 1]), undefined);
  }
  t.is(excuseOf(['I24', 'n3', 12], [['I24', 'n1', 6]], 'proposal'), undefined);
});

test('a key entry that the reference lacks excuses a halt under proposal, from its step on', (t) => {
  const countedSteps = (profile: Profile) =>
    excuseViolations(playOf(profile, []), playOf(profile, [['I2', 'n3', 1], ['I2', 'n3', 12]]), 6).counted
      .map(({ step }) => step);
  t.deepEqual([countedSteps('proposal'), countedSteps('repaired')], [[1], [1, 12]]);
});

test('an excused violation hides no later one', (t) => {
  const { counted } = excuseViolations(playOf('repaired', []), playOf('repaired', [['I2', 'n1', 3], ['I2', 'n1', 6]]));
  t.deepEqual(counted.map(({ step }) => step), [6]);
});

test('a step that Raft forbids excuses only what comes from there on', (t) => {
  const entry = (data: string) => [{ index: 1n, term: 1n, data }] as unknown as Moment['log'];
  const store = playOf('repaired', [['I2', 'n3', 1], ['I2', 'n3', 12]], { step: 11, log: entry('aa'), commit: 1n });
  const moments = store.played.moments.map((one) => one.step === 6 ? { ...one, log: entry('bb'), commit: 1n } : one);
  const played = { ...store.played, moments };
  const { counted, excused } = excuseViolations(playOf('repaired', []), { ...store, played });
  t.deepEqual([counted.map(({ step }) => step), excused.map(({ excuse }) => excuse)], [[1], ['illegal-step']]);
});

const unwritable = { step: 6, node: 'n1', op: 'apply', expected: 'the gate open', got: 'the gate is closed' };
const earlyAnswer = { ...unwritable, step: 1, about: 'second-call' } as const;

test('only the published design excuses an answer beside another cutover call, and no later violation', (t) => {
  const violations = [['I11', earlyAnswer], ['I11', unwritable]] as const;
  const countedSteps = (profile: Profile) =>
    excuseViolations(playOf(profile, []), { ...playOf(profile, []), violations }).counted.map(({ step }) => step);
  t.deepEqual(countedSteps('proposal'), [6]);
  t.deepEqual(countedSteps('repaired'), [1, 6]);
});

test('such an answer hides no violation of another play', (t) => {
  const plays = [earlyAnswer, unwritable]
    .map((one) => ({ verdicts: new Map(), stopped: null, broken: new Map([['I11', one] as const]) }));
  t.is(joinResults(...plays).broken.get('I11'), unwritable);
});

test('such an answer neither excuses nor hides a false success', (t) => {
  const falseSuccess = { ...unwritable, about: 'false-success', since: '0.16.0' } as const;
  const playWith = (one: Broken): HistoryPlay => ({ ...playOf('proposal', []), violations: [['I11', one]] });
  t.is(excuseViolations(playWith(earlyAnswer), playWith(falseSuccess)).counted.length, 1);
  const plays = [earlyAnswer, falseSuccess]
    .map((one) => ({ verdicts: new Map(), stopped: null, broken: new Map([['I11', one] as const]) }));
  t.is(joinResults(...plays).broken.get('I11'), falseSuccess);
});

test('a false success is judged before a later violation of I11, and after an earlier one', (t) => {
  const falseSuccess = { ...unwritable, about: 'false-success', since: '0.16.0' } as const;
  const firstBeside = (other: Broken) => requiredFirst([['I11', other], ['I11', falseSuccess]])[0]?.[1];
  t.is(firstBeside({ ...unwritable, step: unwritable.step + 1 }), falseSuccess);
  t.like(firstBeside({ ...unwritable, step: unwritable.step - 1 }), { step: unwritable.step - 1 });
  // In one step, only a violation that earlier versions required goes first.
  t.is(firstBeside(unwritable), unwritable);
  t.is(firstBeside({ ...unwritable, since: '0.15.0' }), falseSuccess);
  for (const tied of [unwritable, falseSuccess]) t.is(requiredFirst([['I8', unwritable], ['I11', tied]])[0]?.[0], 'I8');
});
