/** The suite accepts each alternative that the spec permits, alone and together with the others. */
import test from 'ava';
import type { AdminNextMessage } from '../../conformance/protocol/admin-operations.js';
import { differences } from '../../conformance/runner/explore/differences.js';
import { judgeHistory } from '../../conformance/runner/explore/verdict.js';
import { gapsOf } from '../../conformance/runner/report/gaps.js';
import type { Step } from '../../conformance/suite/scenarios/schema.js';
import * as admin from '../support/alternatives/admin-wrappers.js';
import * as histories from '../support/alternatives/histories.js';
import { VARIANTS, type ReferenceVariant } from '../support/alternatives/table.js';
import { exploreVariants, playHistory, runVariants } from '../support/alternatives/variant.js';
import { ignoresRepeatedSnapshot } from '../support/alternatives/wrappers.js';
import { failuresOf } from '../support/judge.js';
import { differing, handled, type Design } from '../support/other-designs.js';

test.serial('the reference repeats its replies, so a difference comes from the variant', async (t) => {
  const run = ['admin/whole-cutover/*', 'disk/sidecar-damaged/*', 'snapshot/refused/*'];
  t.deepEqual((await runVariants([], run)).replies, (await runVariants([], run)).replies);
});

for (const variant of VARIANTS) {
  const { id, run, history, profile } = variant;
  if (run !== undefined) {
    test.serial(`${id} passes its checks`, async (t) => {
      const { report, replies } = await runVariants([variant], [run], profile);
      t.deepEqual(failuresOf(report), []);
      t.is(report.verdict, 'conformant');
      if (history !== undefined) return;
      const reference = await runVariants([], [run], profile);
      t.false(replies.join() === reference.replies.join(), 'it replies as the reference does');
    });
  }
  if (history !== undefined) {
    test.serial(`${id} passes its history`, async (t) => {
      const due = await playHistory([], history);
      const came = await playHistory([variant], history);
      t.deepEqual([due.played.stopped, came.played.stopped], [null, null]);
      t.false(differences(due, came).next().done, 'it replies as the reference does');
      t.is(judgeHistory(due, came).failure, null);
    });
  }
}

/** A comparison ends at the first choice that changes a log, so in the combined store these would hide each other. */
const EXPLORED: readonly (ReferenceVariant & { readonly id: string })[] = [
  ...VARIANTS.filter(({ history, apart }) => (history ?? apart) !== undefined),
  { id: 'a key change that waits', wrap: admin.delaysKeyEntries },
  { id: 'a join that waits', wrap: admin.inPlaceOf('join', 'configuration-changed', admin.WAITS) },
];

for (const variant of EXPLORED) {
  test.serial(`${variant.id} passes random histories`, async (t) => {
    t.deepEqual(await exploreVariants([variant], 3, variant.profile), []);
  });
}

const always = (kind: string, reply: AdminNextMessage) => admin.replying((next, of) => of === kind ? reply : next);
const omits = (field: string) => admin.omitting((name) => name === field);
const SIDECAR = 'admin/what-a-sidecar-says';
const HAS_KEYS = 'admin/whom-it-registers/says-that-it-has-them';
const STALE_YES = 'admin/rotation-while-asking/stale-yes';

const FAULTY_ADMINS = [
  ['omits a field that is true', omits('sidecar_present'), 'proposal', HAS_KEYS],
  ['omits rows with epoch 0', admin.omitting((_, value) => value === 0), 'proposal', `${SIDECAR}/rows-of-the-caller`],
  ['omits a field that only another message adds', omits('applied_index'), 'proposal',
    'admin/whole-cutover/answers-with-the-index'],
  ['omits the added fields of a report', admin.hasPublishedFields, 'repaired', HAS_KEYS],
  ['omits the added fields of a resync', admin.hasPublishedFields, 'repaired', `${SIDECAR}/rows-of-the-caller`],
  ['refuses with INTERNAL', admin.saysInternal, 'repaired', `${SIDECAR}/row-of-another-caller`],
  ['serves a colliding caller', always('ResyncSidecar', { is: 'answer', code: 'OK', outcome: 'not-appended' }),
    'proposal', `${SIDECAR}/row-of-another-caller`],
  ['refuses a concurrent rotation', always('RotateDEK', admin.refusal('cutover-in-progress')), 'repaired', STALE_YES],
  ['lets a lone rotation wait', always('RotateDEK', admin.WAITS), 'repaired',
    'admin/whom-it-registers/a-rotation-registers-the-leader'],
  ['has no resync', admin.servesResyncs(0), 'repaired', 'catch-up/old-resync/*'],
  ['serves only its first resync', admin.servesResyncs(1), 'proposal', 'catch-up/wrong-keys-from-the-leader/*'],
] as const;

for (const [fault, wrap, profile, checks] of FAULTY_ADMINS) {
  test.serial(`a store that ${fault} fails under ${profile}`, async (t) => {
    const { report } = await runVariants([{ wrap }], [checks], profile);
    t.is(report.verdict, 'nonconformant');
    t.true(report.failures.some(({ check }) => check.startsWith(checks.replace('*', ''))));
  });
}

test.serial('stale-yes is not run if the rotation waits', async (t) => {
  const { tallied } = await runVariants([{ wrap: admin.servesOneAtATime }], [STALE_YES]);
  t.is(tallied.checks.find(({ check }) => check.id === STALE_YES)?.verdict, 'not-run');
});

test.serial('without a resync, earlier failures count, and the rest is not tested', async (t) => {
  const store = [{ wrap: admin.servesResyncs(0) }, { wrap: omits('wrapped_deks_by_id') }];
  const scenario = 'snapshot/keys-from-the-leader';
  const { report, tallied } = await runVariants(store, [`${scenario}/*`, 'invariants/i17-*'], 'proposal');
  t.true(report.failures.some(({ check }) => check === `${scenario}/leader-gives-the-keys`));
  t.regex(gapsOf(tallied).find(({ what }) => what.includes('after a resync'))?.remedy ?? '', /invariants\/i17-/);

  // Random histories leave the resync out, and go on.
  t.deepEqual(await exploreVariants(store.slice(0, 1), 3, 'proposal'), []);
  t.true((await exploreVariants(store, 6, 'proposal')).some(({ kind }) => kind === 'breaks I29'));
});

/** The same reply in a history that permits it, and in one that does not. */
const REPLIES = [
  ['an RPC that is refused at acceptance', always('RotateDEK', admin.refusal('apply-refused')),
    histories.REJECTED_ROTATION_RPC, histories.ROTATION_RPC, 'breaks I26'],
  ['an RPC that is refused for a pending key change', always('RotateDEK', admin.refusal('key-change-pending')),
    histories.SECOND_ROTATION_RPC, histories.REJECTED_ROTATION_RPC, 'breaks I26'],
  ['an RPC that waits', always('RotateDEK', admin.WAITS),
    histories.ROTATION_WHILE_ASKING, histories.ROTATION_RPC, 'admin answer is'],
  ['a cutover RPC that waits', always('EnableRaftEnvelope', admin.WAITS),
    histories.CUTOVER_BEHIND_A_ROTATION, histories.CUTOVER_RPC, 'admin answer is'],
  ['a cutover RPC that waits for the no-op', always('EnableRaftEnvelope', admin.WAITS),
    histories.CUTOVER_BEFORE_THE_NO_OP, histories.CUTOVER_RPC, 'admin answer is'],
  ['a join that waits for the no-op', always('join', admin.WAITS),
    histories.OWN_PROMOTION_BEFORE_THE_NO_OP, histories.OWN_PROMOTION, 'members.add answer is'],
  ['a leader that finds its own report lagging', always('join', admin.refusal('member-not-capable')),
    histories.OWN_PROMOTION_BEFORE_THE_NO_OP, histories.OWN_PROMOTION, 'breaks I26'],
  ['a join that waits', always('join', admin.WAITS),
    histories.JOIN_BEHIND_A_BOOTSTRAP, histories.JOIN_WITHOUT_KEYS, 'members.add answer is'],
  ['a key change that waits', admin.delaying((source) => source === 'rotation'),
    histories.BEHIND_A_REGISTRATION, histories.WRITE_AFTER_OWN_ROTATION, 'breaks I11'],
] as const;

async function findingIn(history: readonly Step[], wrap: Design): Promise<string | undefined> {
  return judgeHistory(await playHistory([], history), await playHistory([{ wrap }], history)).failure?.kind;
}

for (const [reply, wrap, permits, forbids, kind] of REPLIES) {
  test.serial(`explore accepts ${reply} only where the spec does`, async (t) => {
    t.is(await findingIn(permits, wrap), undefined);
    t.is(await findingIn(forbids, wrap), kind);
  });
}

test.serial('explore accepts no write that waits for a key change', async (t) => {
  const delaysAll = admin.delaying((_source, isKeyEntryPending) => isKeyEntryPending);
  t.is(await findingIn(histories.BEHIND_A_REGISTRATION, delaysAll), 'breaks I11');
});

test.serial('explore tells a row with epoch 0 from no row', async (t) => {
  const omitsRows = admin.omitting((_, value) => value === 0);
  t.is(await findingIn(histories.OWN_ROWS, omitsRows), 'breaks I29');
});

test.serial('under proposal, explore lets a drain end at the append, and no earlier', async (t) => {
  const neverWaits = [{ rules: { drained: () => true } }];
  const aborts = (reason: string): Design => (adapter) => differing(adapter, {
    'cutover.step': async (args, node) => ({
      ...await handled(adapter, 'cutover.expire')(args, node), answer: { is: 'not-appended', reasons: [reason] },
    }),
  });
  const kindIn = async (history: readonly Step[], store: Parameters<typeof playHistory>[0] = neverWaits) =>
    judgeHistory(await playHistory([], history, 'proposal'), await playHistory(store, history, 'proposal'))
      .failure?.kind;
  for (const reason of ['call-expired', 'cutover-in-progress', 'leader-not-ready', 'store-failure', 'replica-halted']) {
    const kind = await kindIn(histories.DRAIN_OF_AN_APPENDED_WRITE, [{ wrap: aborts(reason) }]);
    t.is(kind, reason === 'call-expired' ? 'cutover.step answer phase' : 'breaks I26', reason);
  }
  t.is(await kindIn(histories.DRAIN_OF_AN_APPENDED_WRITE, [{ wrap: aborts('local-epoch-exhausted') }]), undefined);
  t.is(await kindIn(histories.DRAIN_OF_AN_APPENDED_WRITE), undefined);
  t.is(await kindIn(histories.DRAIN_OF_AN_ACCEPTED_WRITE), 'cutover.step answer phase');
});

const swapsPurposes: Design = (adapter) => differing(adapter, {
  'sidecar.resync': ({ response }, node) =>
    handled(adapter, 'sidecar.resync')({ response: { ...response, purposes_by_id: { 7: 2, 8: 1 } } }, node),
});

const EXPLORED_FAULTS = [
  ['omits the added fields', admin.hasPublishedFields, 'repaired', /^admin answer response/],
  ['ignores a repeated snapshot', ignoresRepeatedSnapshot, 'repaired', /^snapshot.install answer/],
  ['ignores the purposes that it gets', swapsPurposes, 'proposal', /^sidecar.resync state keys.purpose/],
] as const;

for (const [fault, wrap, profile, kind] of EXPLORED_FAULTS) {
  test.serial(`explore finds a store that ${fault} under ${profile}`, async (t) => {
    const due = await playHistory([], histories.REPEATED_INSTALL, profile);
    const came = await playHistory([{ wrap }], histories.REPEATED_INSTALL, profile);
    t.regex(judgeHistory(due, came).failure?.kind ?? '', kind);
  });
}

test.serial('one store with all compatible variants passes a whole run', async (t) => {
  const { report, events } = await runVariants(VARIANTS.filter(({ apart }) => apart === undefined), []);
  t.deepEqual(failuresOf(report), []);
  t.like(report, { verdict: 'conformant', partial: null });
  const notes = events.flatMap((event) => event.type === 'explored' ? event.notes : []);
  t.regex(notes.join('\n'), /^explored /, 'no note on a difference precedes the summary');
});
