/** Mistakes in the Go store fail: neither the suite nor the kit hides one. Crashes accuse no correct variant. */
import { type Report } from '../../conformance/driver/report-schema.js';
import {
  INVARIANT_MISTAKES, logsCancelledWrite, PAST_MISTAKES, reportsFalseSuccess,
} from '../support/go-past-mistakes.js';
import { MISTAKES, withGo, type Mistake } from '../support/go-store.js';
import { emptyListOf, failuresOf, judge, runCommand } from '../support/judge.js';
import { goStore, type Edit } from '../support/stores.js';

const failed = ({ failures }: Report): string[] => [...new Set(failures.map(({ check }) => check))].sort();

/** The store as it would be without `Decides`: its cutover returns only when the steps have ended. */
const LEAVES_ALL_TO_THE_KIT: readonly Edit[] = [
  ['main.go', '{Log: true, Halts: true, Outcomes: true}', '{}'],
  ['6e2_barrier.go', 'cause := n.await(ctx,', 'cause := n.await(context.Background(),'],
];

/** Mistakes in what the kit would decide for a store without `Decides`. */
const IN_DECISIONS: Mistake = {
  title: 'wrong answers that the kit could have given',
  edits: [
    ['base_log.go', '		return errCommitBeyondLog\n', '		return nil\n'],
    ['base_log.go', '	if n.halted {\n		return errHalted\n	}\n', ''],
    ['base_leader.go', '!p.applied {\n		return because(cutcheck.ErrUnknown, err)', '!p.applied {\n		return err'],
    ['6e2_barrier.go', 'because(cutcheck.ErrUnknown, cause)', 'cause'],
    ['repair_gate.go', '	case n.leader == nil:\n		return errNotLeader\n', ''],
  ],
  fails: [
    'barrier/caller-goes-behind-the-append/fate-unknown',
    'disk/log/commit-behind-the-end',
    'halt/again-after-restart/appends-nothing-more',
    'holes/h6-answer/unknown',
    'intake/leader-alone/no-transfers',
    'intake/what-callers-are-told/cancelled-behind-the-append',
    'intake/what-callers-are-told/term-lost-behind-the-append',
  ],
};

const IN_THE_CALL: Mistake = {
  title: 'the call ignores a member that is not capable, and has a wrong code',
  edits: [
    ['6e1_capability.go', '!cutcheck.OrZero(r.EncryptionCapable), ', ''],
    ['6e1_enable.go', '"INVALID_ARGUMENT"', '"INTERNAL"'],
  ],
  fails: ['admin/order-of-the-cutover/proposer-before-epoch', 'admin/stale-member/incapable-learner'],
};

for (const { title, edits, fails, cause } of [...Object.values<Mistake>(MISTAKES), IN_DECISIONS, IN_THE_CALL]) {
  withGo(`fails: ${title}`, async (t) => {
    const report = await judge(goStore, edits, fails);
    t.is(report.verdict, 'nonconformant');
    t.deepEqual(failed(report).filter((check) => fails.includes(check)), [...fails].sort());
    if (cause !== undefined) t.is(report.causes?.[0]?.clause, cause);
  });
}

withGo('an entry that is applied twice is one cause, and neither it nor the summary claims a loss', async (t) => {
  const anchor = 'if !isLease(payload) {';
  const twice: Edit = ['6e2_apply_hook.go', anchor, `if index == n.state.Applied && payload != nil {
    n.state.Chain = cutcheck.Chain(n.state.Chain, index, payload)
  }
  ${anchor}`];
  const { stdout } = await runCommand(goStore, [twice], ['{cutover/recorded,compaction/goes-on,holes/n1}/**']);
  t.deepEqual(stdout.match(/^FAIL \S+/gm), ['FAIL invariants/i13-no-sealed-bytes']);
  t.notRegex(stdout, /was\slost/);
});

withGo('a pattern that finds no file is the first cause, and is named where it has spoilt a restore', async (t) => {
  const typo: Edit = ['main.go', '"fsm/**"', '"state/**"'];
  t.like((await judge(goStore, [typo], ['epochs/restored-image/**', 'holes/h11/**'])).causes, [
    { clause: 'protocol', got: 'the role fsm (state/**) finds no file of n1, and this step needs one' },
    { got: 'a refusal (sidecar-behind-log); the role fsm (state/**) found no file to restore' },
  ]);
});

withGo('a missing guard is named, although a later guard refuses with the same reason', async (t) => {
  const checks = ['guards/order-of-the-sidecar/*', 'guards/cutover-divergence/*'];
  const [cause] = (await judge(goStore, MISTAKES[7].edits, checks)).causes ?? [];
  t.like(cause, { clause: '6E-3/start-up-order', guard: { clause: '6E-3/cutover-divergence' } });
});

withGo('a check that passes only because the kit answers it is marked', async (t) => {
  const report = await judge(goStore, [...IN_DECISIONS.edits, ...LEAVES_ALL_TO_THE_KIT], IN_DECISIONS.fails);
  t.deepEqual(failed(report), []);
  t.deepEqual(report.kit?.checks.toSorted(), [...IN_DECISIONS.fails]);
});

withGo('a resync that does not wait fails, unless the kit keeps the commit index from the store', async (t) => {
  const scenario = 'admin/what-a-sidecar-says';
  const doesNotWait: Edit = ['6e1_sidecar_reports.go', 'n.state.Applied >= commit', 'commit >= 0'];
  t.deepEqual(failed(await judge(goStore, [doesNotWait], [`${scenario}/*`])),
    [`${scenario}/committed-keys`, 'invariants/i29-sidecar-reports']);
  const withheld = await judge(goStore, [...IN_DECISIONS.edits, ...LEAVES_ALL_TO_THE_KIT], [`${scenario}/*`]);
  t.deepEqual(failed(withheld), []);
  t.deepEqual(withheld.not_run?.map(({ check }) => check), [`${scenario}/committed-keys`]);
});

withGo('a false success fails also if the store leaves outcomes to the kit', async (t) => {
  const { edits, fails } = MISTAKES[8];
  t.deepEqual(failed(await judge(goStore, [...edits, ...LEAVES_ALL_TO_THE_KIT], fails)),
    [...fails, 'invariants/i11-ok-means-writable'].sort());
});

withGo('the kit refuses a compaction or a snapshot header of a halted store that does not decide that', async (t) => {
  const ignoresHalt: Edit = ['main.go', '		if n.halted {\n			return reply, errHalted\n		}\n', ''];
  const checks = ['clause:base/halted-replica'];
  t.is((await judge(goStore, [ignoresHalt], checks)).verdict, 'nonconformant');
  t.deepEqual(failed(await judge(goStore, [ignoresHalt, ...LEAVES_ALL_TO_THE_KIT], checks)), []);
});

/** The two treatments of duplicates that 6E-2/replay-from-applied allows. */
const DUPLICATES: Readonly<Record<string, readonly Edit[]>> = {
  'leaves duplicates out': [],
  'reports duplicates as dropped': [['../go-kit/replica.go', 'result = Applied{}\n', 'result.Outcome = "drop"\n']],
};

for (const [treatment, edits] of Object.entries(DUPLICATES)) {
  withGo(`a store that ${treatment} survives its crashes`, async (t) => {
    const scenarios = ['replay/from-below-the-cutover/**', 'entries/refused-without-a-halt/**'];
    const report = await judge(goStore, edits, scenarios, { crash: 'fsm.written' });
    t.deepEqual(failed(report), []);
    t.true(report.crashes.run > 10);
    t.is(report.crashes.survived, report.crashes.run);
  });
}

/** A new log begins two entries below 2^32, so the indexes of every scenario cross that bound. */
const BEGINS_BELOW_2_32: readonly Edit[] = [
  ['first_index.go', null, 'package main\n\nconst firstIndex = 1<<32 - 2\n'],
  ['main.go', '			hello.CrashPoints =',
    '			hello.FirstIndex = cutcheck.Some[cutcheck.U64](firstIndex)\n			hello.CrashPoints ='],
  ['base_node.go', '	n.state.Chain =', '	n.log.SnapshotIndex, n.state.Applied = firstIndex-1, firstIndex-1\n	n.state.Chain ='],
];

withGo('a log that crosses 2^32 passes, unless the store reads its indexes as 32 bits', async (t) => {
  const scenarios = ['compaction/goes-on/**', 'replay/from-below-the-cutover/**', '*/again-after-a-restart/**'];
  const loadState = '	err := n.disk.load(stateFile, &n.state)';
  const narrows: Edit =
    ['base_node.go', loadState, `	n.log.SnapshotIndex = uint64(uint32(n.log.SnapshotIndex))\n${loadState}`];
  t.like(await judge(goStore, BEGINS_BELOW_2_32, scenarios), { verdict: 'conformant', failures: [] });
  t.is((await judge(goStore, [...BEGINS_BELOW_2_32, narrows], scenarios)).verdict, 'nonconformant');
});

for (const [checks, judgeMistake] of Object.entries(PAST_MISTAKES)) {
  withGo(`a mistake fails all of ${checks}`, async (t) => {
    const { summary, failures } = await judgeMistake([`tables/${checks}`]);
    t.is(summary.passed, 0);
    t.true(failures.some(({ check, kind }) => check.startsWith('tables/') && kind === 'answer'));
  });
}

for (const [mistake, [invariant, scenario, judgeMistake]] of Object.entries(INVARIANT_MISTAKES)) {
  withGo(`an invariant catches a store that ${mistake}`, async (t) => {
    t.regex(failed(await judgeMistake([`${scenario}/*`])).join(), new RegExp(`invariants/${invariant}-`));
  });
}

withGo('a false success and a logged write fail under both profiles, and are new to a list of 0.15.0', async (t) => {
  const mistakes = [
    [reportsFalseSuccess, 'admin/waiting-for-a-cancelled-call/*', /ok-means-writable.* no cutover has taken effect/],
    [logsCancelledWrite, 'intake/nothing-readable/*', /i15-.* server\.log has the plaintext/],
  ] as const;
  for (const [judgeMistake, checks, failure] of mistakes) {
    for (const profile of ['repaired', 'proposal'] as const) {
      const report = await judgeMistake([checks], { profile, baseline: emptyListOf('0.15.0') });
      t.regex(failuresOf(report).join('\n'), failure);
      const invariants = report.baseline?.differing.filter(({ check }) => check.startsWith('invariants/'));
      t.deepEqual([...new Set(invariants?.map(({ since }) => since))], ['0.16.0']);
    }
  }
});
