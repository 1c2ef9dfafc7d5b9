/** Stores that differ from the reference: a mistake fails, a free choice passes, and an untested check is not run. */
import test from 'ava';
import { Refused } from '../../conformance/adapters/serve.js';
import type { Profile } from '../../conformance/protocol/messages.js';
import type { StateMessage } from '../../conformance/protocol/operations.js';
import { lintScenario } from '../../conformance/suite/scenarios/lint.js';
import { scenario as scenarioShape } from '../../conformance/suite/scenarios/schema.js';
import { comparesIds, holdsALock, waitsForItsNoOp } from '../support/leader-designs.js';
import { differing, handled, type Design } from '../support/other-designs.js';
import { variant, verdictsIn } from '../support/scenario-verdicts.js';

const HOLD = 'intake/callers-at-a-hold';

const MISTAKES: readonly (readonly [mutant: string, profile: Profile, check: string])[] = [
  ['unregistered-leader-wraps-writes', 'proposal', 'intake/unregistered-leader/no-write'],
  ['unregistered-leader-registers-others', 'proposal', 'intake/unregistered-leader/no-other-registration'],
  ['rotation-passes-a-cancelled-call', 'repaired', 'gate/rotation-after-a-cancelled-call/not-appended'],
  ['given-registration-passes-the-entry', 'repaired', 'gate/storage-registration-after-the-entry/not-appended'],
  ['halt-resolves', 'repaired', 'intake/halt/halt-resolves-none'],
  ['reports-epoch-zero', 'proposal', 'admin/reported-epoch/not-an-earlier-one'],
  ['halts-at-a-broken-wrap', 'repaired', 'entries/rotation-refused/broken-wrap-without-a-halt'],
  ['failed-append-called-refused', 'repaired', 'leader/append-that-fails/fate-unknown'],
  // The following checks also accept the free choices that are tested below.
  ...['registration', 'pre-registration', 'rotation', 'storage-cutover', 'bootstrap']
    .map((caller) => [`${caller}-held`, 'proposal', `${HOLD}/${caller}-passes`] as const),
  ['rotation-held', 'proposal', 'barrier/rotation-inside-the-call/rotation-passes-the-hold'],
  ['hold-stops-everybody', 'repaired', 'barrier/six-steps/step-3-passes-the-hold'],
  ['admins-held-after-the-barrier', 'repaired', `${HOLD}/rotation-after-the-barrier`],
  ['hold-stops-nobody', 'repaired', 'gate/owner/held-when-drained'],
  ['form-not-asked', 'repaired', 'append/form-not-due/plain-is-refused'],
  ['wraps-again-by-itself', 'repaired', 'intake/keeps-its-form/form-never-changes'],
  ['without-key-at-append', 'repaired', 'barrier/rotation-inside-the-call/key-of-the-append'],
  ['hold-stays-without-effect', 'repaired', 'barrier/stale-key/no-trace-of-it'],
  ['without-refuse-before-append', 'repaired', 'holes/h9/refused-before-the-append'],
  ['without-asked-when-they-join', 'repaired', 'admin/members-that-join/joins-with-a-kek'],
  ['joins-without-a-storage-row', 'repaired', 'admin/members-that-join/row-of-the-raft-key'],
  ['joins-without-rows', 'repaired', 'admin/member-that-collides/collision-keeps-out'],
  ['hold-stays-with-an-unknown-fate', 'repaired', 'admin/caller-goes/retry-reports'],
  ['sidecar-read-once', 'repaired', 'disk/large-sidecar/read-whole'],
];

for (const [mutant, profile, id] of MISTAKES) {
  test.serial(`${mutant} fails ${id}`, async (t) => {
    const slash = id.lastIndexOf('/');
    const { verdict, failed } = await verdictsIn(id.slice(0, slash), { profile }, ['--mutant', mutant]);
    t.is(verdict, 'nonconformant');
    t.true(failed.includes(id.slice(slash + 1)), failed.join());
  });
}

test.serial('a store whose last cutover wins fails 6E-1, with and without 6E-2', async (t) => {
  for (const composition of ['6e-1', 'proposal']) {
    const run = (...flags: string[]) => verdictsIn(
      'cutover/second-entry', { profile: 'proposal', milestone: '6E-1' }, ['--composition', composition, ...flags]);
    t.is((await run()).verdict, 'conformant');
    t.true((await run('--mutant', 'without-first-cutover-wins')).failed.includes('index-stays'), composition);
  }
});

test.serial('a pending key change does not hide a gate that blocks admins', async (t) => {
  const checksPendingFirst: Design = (adapter) => differing(adapter, {
    'propose': async (args, node) => {
      const { tickets = [] } = await handled(adapter, 'state')({}, node) as StateMessage;
      if (tickets.some(({ state }) => state === 'accepted')) throw new Refused(['key-change-pending']);
      return handled(adapter, 'propose')(args, node);
    },
  });
  t.is((await verdictsIn(HOLD, variant('proposal', {}, checksPendingFirst))).verdict, 'conformant');
  const { failed } = await verdictsIn(HOLD, variant('proposal', { sourceTag: () => 'user' }, checksPendingFirst));
  t.true(failed.includes('storage-cutover-passes') && failed.includes('bootstrap-passes'));
});

test.serial('under repaired, a barrier may block and drain admin proposals', async (t) => {
  for (const id of [HOLD, 'barrier/rotation-inside-the-call', 'append/form-not-due', 'intake/keeps-its-form']) {
    const { failed, stops, notRun } = await verdictsIn(id, variant('repaired', { sourceTag: () => 'user' }));
    t.deepEqual([...failed, ...stops], [], id);
    t.not(notRun.length, 0, `${id} has a check that needs an admin proposal inside the barrier`);
  }
});

const DESIGNS: readonly (readonly [what: string, design: Design, profile: Profile, scenarios: readonly string[]])[] = [
  ['compare the id in a report', comparesIds, 'repaired', ['admin/members-that-join', 'admin/member-that-collides']],
  ['run one admin call at a time', holdsALock, 'proposal',
    ['admin/members-that-join', 'admin/caller-goes', 'admin/writers-of-a-request', 'admin/what-a-yes-is-worth']],
];

for (const [what, design, profile, scenarios] of DESIGNS) {
  test.serial(`a leader may ${what}`, async (t) => {
    for (const id of scenarios) {
      const { failed, notRun, stops } = await verdictsIn(id, variant(profile, {}, design));
      t.deepEqual([...failed, ...notRun, ...stops], [], id);
    }
  });
}

test.serial('a halt that is a SHOULD is demanded only from a store that declares it', async (t) => {
  const neverHalts = { strayEnvelope: () => null };
  const declaresNoChoice: Design = (adapter) =>
    ({ ...adapter, hello: async (args) => ({ ...await adapter.hello(args), choices: {} }) });
  for (const id of ['damage/header-of-an-encrypted-entry', 'damage/header-of-the-cutover-entry']) {
    t.deepEqual((await verdictsIn(id, variant('repaired', neverHalts))).failed, ['halts']);
    const { failed, passed } = await verdictsIn(id, variant('repaired', neverHalts, declaresNoChoice));
    t.deepEqual([...failed, ...passed], []);
  }
});

test.serial('a check is not run if no write waits when the leader halts', async (t) => {
  t.deepEqual((await verdictsIn('intake/halt', {})).notRun, []);
  const { failed, notRun, passed } = await verdictsIn('intake/halt', variant('repaired', {}, waitsForItsNoOp));
  t.deepEqual({ failed, notRun }, { failed: [], notRun: ['halt-resolves-none', 'halt-ends-the-call'] });
  t.true(passed.includes('halted-takes-nothing'));
});

/** A bug that refuses every restart, with the reason of a guard. */
const neverRestarts: Design = (adapter) => {
  const started = new Set<string>();
  return differing(adapter, {
    'open': (args, node) => {
      if (started.has(node)) throw new Refused(['sidecar-unreadable']);
      started.add(node);
      return handled(adapter, 'open')(args, node);
    },
  });
};

test.serial('a guard is not run unless its twin starts, whether that comes before or after it', async (t) => {
  const guards = { 'disk/storage-envelope-off': 'name-changed', 'disk/sidecar-damaged': 'cut-in-half' };
  for (const [id, check] of Object.entries(guards)) {
    const only = { run: [`${id}/${check}`], brief: true };
    t.deepEqual((await verdictsIn(id, only)).passed, [check]);
    const { passed, notRun } = await verdictsIn(id, { ...variant('repaired', {}, neverRestarts), ...only });
    t.deepEqual({ passed, notRun }, { passed: [], notRun: [check] });
  }
});

/** As with finding N1, it refuses to start if the bootstrap is the only entry that it has applied. */
const refusesQuietRestarts: Design = (adapter) => differing(adapter, {
  'open': async (args, node) => {
    const opened = await handled(adapter, 'open')(args, node);
    const { applied, sidecar } = await handled(adapter, 'state')({}, node) as StateMessage;
    if (applied !== '1' || sidecar?.index !== '1') return opened;
    await handled(adapter, 'close')({}, node);
    throw new Refused(['local-epoch-rollback']);
  },
});

test.serial('the flaws of the published epoch guard do not stop the scenarios about disks', async (t) => {
  const flawed = variant('proposal', {}, refusesQuietRestarts);
  t.deepEqual((await verdictsIn('disk/large-sidecar', flawed)).passed, ['read-whole']);
  t.deepEqual((await verdictsIn('disk/nothing-readable', flawed)).stops, []);
});

test.serial('the lint refuses a twin or a condition that no step names', (t) => {
  const problems = (ofCheck: object, ofStep: object = {}): string => lintScenario(scenarioShape.parse({
    $schema: 'urn:cutcheck:schema:scenario:1', id: 'mine/one', title: 'One', level: 'L1', since: '0.8.0', keys: {},
    steps: [{ on: 'n1', op: 'open', save: 'start' }, {
      on: 'n1', op: 'apply', ...ofStep,
      checks: [{ check: 'one', clause: 'base/start', says: 'It applies.', expect: { ok: {} }, ...ofCheck }],
    }],
  })).join();
  t.is(problems({ twin: 'start', if: 'start' }, { unless: 'start' }), '');
  t.regex(problems({ twin: 'other' }), /twin: expected .*, got "other"/);
  t.regex(problems({ if: 'other' }), /if: expected .*, got "other"/);
  t.regex(problems({}, { unless: 'other' }), /unless: expected .*, got "other"/);
});
