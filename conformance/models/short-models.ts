/**
 * The three short models. Unlike the others, they have no rule switches, and their configurations are files in `tla/`.
 */
import type { ClauseId } from '../../spec/clauses.js';

export interface ShortModel {
  readonly name: string;
  /** Path from the root. */
  readonly module: string;
  readonly subject: string;
  /** `npm run prove` proves its property `Safe`. */
  readonly proved: boolean;
  /** Its search is long enough to repay Java's optimizing compiler. */
  readonly large?: true;
  /** Everything that the module assumes about the system. */
  readonly assumptions: readonly string[];
  /** What each property requires, by its name in the module. */
  readonly properties: Readonly<Record<string, string>>;
  /** Further configurations, by the name of their `.cfg` file. `breaks` is null for one that holds. */
  readonly variants: Readonly<Record<string, { readonly says: string; readonly breaks: string | null }>>;
  /** For a clause: the property that depends on it, then the definitions that model it. */
  readonly clauses: Readonly<Partial<Record<ClauseId, readonly [property: string, ...definitions: string[]]>>>;
}

/** The properties that both modules of the barrier state. */
const OF_BARRIER = {
  NoPlaintextAfterCutover: 'every proposal after the cutover entry is encrypted',
  NoEncryptedBeforeCutover: 'no entry before the cutover entry is encrypted',
  SwitchFollowsLog: 'the leader encrypts exactly if it has applied the cutover entry',
  GateReopens: 'a closed gate eventually opens (gate-opens in the larger models)',
  WritesResume: 'an open gate lets writes through, also after the cutover',
  CallerAnswered: 'every caller eventually gets an answer',
  NoWriteDiscarded: 'a write in flight ends only by its own append, refusal or cancellation, or by a fault',
  CatchesUp: 'the leader eventually applies its whole log',
  AppliedInOrder: 'the leader applies one entry after the other',
};

const RAFT = 'Raft guarantees log matching and leader completeness';
const SIDECAR = 'the sidecar is written before the applied index, and is never lost or rolled back';
const AGREEMENT = 'replicas agree on whether a cutover entry takes effect';
const KEYS = 'every replica has the key, and no entry is corrupted';

export const SHORT_MODELS: readonly ShortModel[] = [
  {
    name: 'QuiescenceBarrier', module: 'tla/QuiescenceBarrier.tla',
    subject: 'the six steps of the barrier on one leader', proved: true,
    assumptions: [
      'the leader is stable', 'no node crashes', 'there is one cutover call', 'the call never times out',
      'there are no admin entries, such as key rotations',
    ],
    properties: {
      ...OF_BARRIER,
      NoSwitchBeforeCommit: 'the leader encrypts only after it has applied the cutover entry',
      CallCompletes: 'the call starts and ends, although writes keep coming',
      DoneMeansApplied: 'the call ends only after the leader has applied the cutover entry',
      Safe: 'NoPlaintextAfterCutover, NoEncryptedBeforeCutover and NoSwitchBeforeCommit all hold',
      Inv: 'Safe holds, and from the drain until step 6 the gate is closed and no write is in flight',
    },
    variants: {
      LateLeaderChange: { says: 'the leader changes after the cutover (H1)', breaks: 'NoPlaintextAfterCutover' },
      RepairedLateChange: { says: 'the leader changes after the cutover, with the repair of H1', breaks: null },
      LeaderChange: { says: 'the leader changes during the barrier (H2)', breaks: 'NoPlaintextAfterCutover' },
      AppendRule: { says: 'the leader changes during the barrier, with the append rule', breaks: null },
      HalfAppendRule: { says: 'the append rule lacks its check for plaintext', breaks: 'NoPlaintextAfterCutover' },
      NoExemption: { says: 'the gate stops the cutover entry too', breaks: 'GateReopens' },
    },
    clauses: {
      '6E-2/barrier-1-block': ['NoPlaintextAfterCutover', 'Step1Block', 'AcceptWrite'],
      '6E-2/barrier-2-drain': ['NoPlaintextAfterCutover', 'Step2Drain', 'FinishWrite'],
      '6E-2/barrier-3-propose': ['GateReopens', 'Step3Propose'],
      '6E-2/barrier-4-wait': ['NoSwitchBeforeCommit', 'Step4Wait'],
      '6E-2/barrier-5-switch': ['NoPlaintextAfterCutover', 'Step5Switch'],
      '6E-2/barrier-6-open': ['GateReopens', 'Step6Open'],
      '6E-2/admin-exempt': ['GateReopens', 'CutoverExempt', 'Step3Propose'],
      '6E-2/wrap-switch': ['NoEncryptedBeforeCutover', 'AcceptWrite'],
    },
  },
  {
    name: 'DispatchSafety', module: 'tla/DispatchSafety.tla',
    subject: 'dispatch by index under the append rule', proved: true, large: true,
    assumptions: [
      'leaders follow the append rule, which the design document lacks',
      RAFT, SIDECAR, 'a node that installs a snapshot records its cutover index in the same step', AGREEMENT, KEYS,
    ],
    properties: {
      Safe: 'a committed entry, no-ops aside, is encrypted exactly if a cutover entry precedes it, '
        + 'and replicas decrypt exactly those entries',
      Inv: 'Safe holds, every log has that order, and a node that has applied the cutover entry has recorded its index',
      PayloadsApplied: 'a replica can apply its next committed entry',
      AppliedInOrder: 'a replica passes over no entry, unless a snapshot covers it',
      WritesResume: 'a node that has applied the cutover entry can append encrypted writes',
    },
    variants: {},
    clauses: {
      '6E-1/cutover-recorded': ['Safe', 'Apply'],
      '6E-2/dispatch-is-strict': ['Safe', 'Unwraps', 'Apply'],
      '6E-2/unset-cutover-is-infinity': ['Safe', 'Unwraps'],
      'repair/append-rule': ['Safe', 'Propose'],
      'repair/snapshot-adoption': ['Safe', 'Install'],
    },
  },
  {
    name: 'RepairedBarrier', module: 'tla/RepairedBarrier.tla',
    subject: 'the barrier that the reference runs, with leader changes, restarts, retries and timeouts', proved: false,
    assumptions: [
      'a truncated entry never returns, although in Raft an earlier leader can be elected again and commit it',
      'no deposed leader acts',
      'a refusal is modelled as waiting, where the reference refuses a write or a second call at a closed gate',
      RAFT, SIDECAR, AGREEMENT, KEYS,
    ],
    properties: {
      ...OF_BARRIER,
      AcceptedWritesAppended: 'the append rule never has to refuse a write that the leader has accepted',
      AnswersAreTrue: 'each answer of a call is true of the log',
      CallSucceeds: 'a call that has begun answers "applied", unless there is a timeout, a restart, a key rotation or '
        + 'a leader change',
    },
    variants: {
      NoAppendRule: { says: 'there is no append rule (H7)', breaks: 'NoPlaintextAfterCutover' },
      NoSwitchByApply: { says: 'only step 5 turns the switch on (H1)', breaks: 'SwitchFollowsLog' },
      NoGateFollowsLog: { says: 'the gate ignores an unapplied cutover entry (H2)', breaks: 'AcceptedWritesAppended' },
      NoRetryReadsLog: { says: 'a retry ignores the entry of an earlier call (H5)', breaks: 'CallSucceeds' },
      NoAbortUnblocks: { says: 'a timeout leaves writes blocked (H12)', breaks: 'GateReopens' },
      NoHonestOutcomes: { says: 'a timeout after the append reports a failure (H6)', breaks: 'AnswersAreTrue' },
    },
    clauses: {
      '6E-2/barrier-1-block': ['AcceptedWritesAppended', 'Step1Block', 'AcceptWrite'],
      '6E-2/barrier-2-drain': ['AcceptedWritesAppended', 'Step2Drain', 'FinishWrite'],
      '6E-2/barrier-3-propose': ['CallerAnswered', 'Step3Propose', 'MayAppend'],
      '6E-2/barrier-4-wait': ['CallSucceeds', 'Step4Wait'],
      '6E-2/barrier-5-switch': ['SwitchFollowsLog', 'Step5Switch', 'Apply'],
      '6E-2/barrier-6-open': ['CallerAnswered', 'Step6Open'],
      'repair/switch-by-apply': ['SwitchFollowsLog', 'Apply', 'ChangeLeader'],
      'repair/gate': ['GateReopens', 'AcceptWrite', 'Pending', 'Timeout'],
      'repair/honest-outcomes': ['AnswersAreTrue', 'Fate', 'Timeout'],
    },
  },
];

export interface ShortConfiguration {
  /** As `cutcheck model` takes it. */
  readonly name: string;
  readonly model: ShortModel;
  /** Path of the `.cfg` from the root. */
  readonly file: string;
  readonly says: string;
  /** Null if it holds. */
  readonly breaks: string | null;
}

export const SHORT_CONFIGURATIONS = SHORT_MODELS.flatMap((model): ShortConfiguration[] => [
  { name: model.name, model, file: `tla/${model.name}.cfg`, says: model.subject, breaks: null },
  ...Object.entries(model.variants)
    .map(([variant, row]) => ({ name: `${model.name}/${variant}`, model, file: `tla/${variant}.cfg`, ...row })),
]);

/** Also accepts the name of the file, such as `LeaderChange.cfg`, and any letter case. */
export function shortConfigurationNamed(given: string): ShortConfiguration | undefined {
  const wanted = given.toLowerCase().replace(/\.(tla|cfg)$/, '');
  return SHORT_CONFIGURATIONS
    .find(({ name, file }) => name.toLowerCase() === wanted || file.toLowerCase() === `tla/${wanted}.cfg`);
}

/** How a short model covers a clause. */
export interface ShortClauseModel {
  readonly model: string;
  readonly module: string;
  readonly definitions: readonly string[];
  readonly properties: readonly string[];
}

/** The repaired barrier comes before the published one, since the book shows the first model beside the reference. */
export const shortModelsOf = (clause: ClauseId): ShortClauseModel[] =>
  SHORT_MODELS.toReversed().flatMap(({ name, module, clauses }) => {
    const [property, ...definitions] = clauses[clause] ?? [];
    return property === undefined ? [] : [{ model: name, module, definitions, properties: [property] }];
  });
