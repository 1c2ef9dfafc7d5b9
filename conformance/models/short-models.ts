/**
 * The two short models, which `npm run prove` proves. Unlike the others, they have no rule switches, and their
 * configurations are files in `tla/`.
 */
import type { ClauseId } from '../../spec/clauses.js';

export interface ShortModel {
  readonly name: string;
  /** Path from the root. */
  readonly module: string;
  readonly subject: string;
  /** Everything that the module's theorem assumes about the system. */
  readonly assumptions: readonly string[];
  /** What each property requires, by its name in the module. */
  readonly properties: Readonly<Record<string, string>>;
  /** The configurations that have a counterexample, by the name of their `.cfg` file. */
  readonly variants: Readonly<Record<string, { readonly says: string; readonly breaks: string }>>;
  /** For a clause: the property that depends on it, then the definitions that model it. */
  readonly clauses: Readonly<Partial<Record<ClauseId, readonly [property: string, ...definitions: string[]]>>>;
}

export const SHORT_MODELS: readonly ShortModel[] = [
  {
    name: 'QuiescenceBarrier', module: 'tla/QuiescenceBarrier.tla',
    subject: 'the six steps of the barrier on one leader',
    assumptions: [
      'the leader is stable', 'no node crashes', 'there is one cutover call', 'the call never times out',
      'there are no admin entries, such as key rotations',
    ],
    properties: {
      NoPlaintextAfterCutover: 'every entry after the cutover entry is encrypted',
      NoEncryptedBeforeCutover: 'no entry before the cutover entry is encrypted',
      NoSwitchBeforeCommit: 'the leader encrypts only after it has applied the cutover entry',
      GateReopens: 'a closed gate eventually opens (gate-opens in the larger models)',
      Safe: 'NoPlaintextAfterCutover, NoEncryptedBeforeCutover and NoSwitchBeforeCommit all hold',
      Inv: 'Safe holds, and from the drain until step 6 the gate is closed and no write is in flight',
    },
    variants: {
      LateLeaderChange: { says: 'the leader changes after the cutover (H1)', breaks: 'NoPlaintextAfterCutover' },
      LeaderChange: { says: 'the leader changes during the barrier (H2)', breaks: 'NoPlaintextAfterCutover' },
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
    subject: 'dispatch by index under the append rule',
    assumptions: [
      'leaders follow the append rule, which the design document lacks',
      'Raft guarantees log matching and leader completeness',
      'the sidecar is written before the applied index, and is never lost or rolled back',
      'a node that installs a snapshot records its cutover index in the same step',
      'replicas agree on whether a cutover entry takes effect',
      'every replica has the key, and no entry is corrupted',
    ],
    properties: {
      Safe: 'a committed entry, no-ops aside, is encrypted exactly if a cutover entry precedes it, '
        + 'and replicas decrypt exactly those entries',
      Inv: 'Safe holds, every log has that order, and a node that has applied the cutover entry has recorded its index',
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
];

export interface ShortConfiguration {
  /** As `cutcheck model` takes it. */
  readonly name: string;
  readonly model: ShortModel;
  /** Path of the `.cfg` from the root. */
  readonly file: string;
  readonly says: string;
  /** Null for the configuration that keeps all assumptions. */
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

export const shortModelsOf = (clause: ClauseId): ShortClauseModel[] =>
  SHORT_MODELS.flatMap(({ name, module, clauses }) => {
    const [property, ...definitions] = clauses[clause] ?? [];
    return property === undefined ? [] : [{ model: name, module, definitions, properties: [property] }];
  });
