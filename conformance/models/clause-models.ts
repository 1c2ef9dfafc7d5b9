/** Which TLA+ models cover a clause: with which actions, and with which properties. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { ClauseId } from '../../spec/clauses.js';
import { INVARIANTS as WATCHED } from '../suite/scenarios/schema.js';
import { models, TLA_NAMES, type ModelName } from './models.js';
import { propertiesOf } from './properties.js';
import { evidenceOf, failingCommand, rulesOfClause } from './rule-evidence.js';

export interface ClauseModel {
  readonly model: ModelName;
  /** Path from the root, such as `tla/Barrier.tla`. */
  readonly module: string;
  /** The definitions that model the clause, the most specific first. The module has them, or extends one that does. */
  readonly definitions: readonly string[];
  /** Invariants and liveness properties, by their TLA+ names: the clause states them, or they fail without it. */
  readonly properties: readonly string[];
  /** The commands that test the clause. One that `fails` drops a rule of the clause, and prints a counterexample. */
  readonly commands: readonly { readonly command: string; readonly fails: boolean }[];
}

const DEFINITIONS: Readonly<Partial<Record<ClauseId, readonly [ModelName, ...string[]]>>> = {
  '6E-1/cutover-recorded': ['dispatch', 'RecordedAfter', 'AppliedTo'],
  '6E-1/first-cutover-wins': ['dispatch', 'RecordedAfter'],
  '6E-1/stale-key-no-op': ['dispatch', 'RecordedAfter'],
  '6E-1/already-active': ['barrier', 'Begin'],
  '6E-2/decode-first': ['dispatch', 'Dispatch', 'Apply'],
  '6E-2/undecodable-entry-skipped': ['dispatch', 'Dispatch', 'Apply'],
  '6E-2/dispatch-is-strict': ['dispatch', 'MustUnwrap', 'Apply'],
  '6E-2/unset-cutover-is-infinity': ['dispatch', 'MustUnwrap'],
  '6E-2/unwrap-failure-halts': ['dispatch', 'Apply', 'Dispatch'],
  '6E-2/ordinary-error-advances': ['dispatch', 'Dispatch', 'Apply'],
  '6E-2/replay-from-applied': ['dispatch', 'Restart', 'Started'],
  '6E-2/intake': ['barrier', 'Take', 'Admit'],
  '6E-2/caller-classes': ['barrier', 'SourceTag'],
  '6E-2/barrier-1-block': ['barrier', 'Begin'],
  '6E-2/barrier-2-drain': ['barrier', 'DrainStep'],
  '6E-2/barrier-3-propose': ['barrier', 'ProposeStep'],
  '6E-2/barrier-4-wait': ['barrier', 'WaitStep'],
  '6E-2/barrier-5-switch': ['barrier', 'SwitchStep'],
  '6E-2/barrier-6-open': ['barrier', 'OpenStep'],
  '6E-2/admin-exempt': ['barrier', 'HoldStops', 'ProposeStep'],
  '6E-2/liveness': ['barrier', 'CallerAnswered', 'LeaderServes', 'GateOpens'],
  '6E-2/wrap-switch': ['barrier', 'FormAtAcceptance', 'Take'],
  '6E-2/start-up-sets-switch': ['dispatch', 'SwitchAtStart', 'Restart'],
  '6E-3/cutover-divergence': ['dispatch', 'Started', 'StartRefusedBeside'],
  'repair/append-rule': ['cutover', 'Admit'],
  'repair/honest-outcomes': ['barrier', 'FateOfCall', 'AnswersAreTrue', 'CallSucceeds'],
  'repair/switch-by-apply': ['dispatch', 'SwitchAfterApply', 'AppliedTo'],
  'repair/snapshot-adoption': ['dispatch', 'Installed'],
  'repair/keys-first': ['keys', 'FetchKeys', 'LacksKey'],
};

/** The model with the clause's actions comes first. Empty if no model covers the clause. */
export function modelsOf(clause: ClauseId): ClauseModel[] {
  const [first, ...definitions] = DEFINITIONS[clause] ?? [];
  const dropped = rulesOfClause(clause).flatMap((id) => {
    const evidence = evidenceOf(id);
    const command = failingCommand(id);
    return evidence === null || command === null ? [] : [{ ...evidence, command }];
  });
  const stated = Object.entries(WATCHED).filter(([, row]) => row.clause === clause).map(([id]) => id);
  const citation = new RegExp(`${clause}(?![\\w-])`);
  return Object.values(models).flatMap(({ name, module, outcomes, restated }): ClauseModel[] => {
    const failing = dropped.filter(({ model }) => model === name);
    const stating = [...outcomes, ...restated].filter((id) => stated.includes(id));
    const ids = [...failing.map(({ property }) => property), ...stating];
    if (name !== first && ids.length === 0 && !citation.test(readFileSync(module, 'utf8'))) return [];
    return [{
      model: name, module: `tla/${basename(module)}`, definitions: name === first ? definitions : [],
      properties: [...new Set(ids.map((id) => TLA_NAMES[id]))],
      commands: [
        ...failing.map(({ command }) => ({ command, fails: true })),
        ...stating.map((id) => ({ command: `cutcheck model ${name} --property ${id}`, fails: false })),
      ],
    }];
  }).sort((left, right) => right.definitions.length - left.definitions.length);
}

/** The models of several clauses, each once, with all properties that it checks. */
export function modelsOfAll(ids: readonly ClauseId[]): Omit<ClauseModel, 'definitions' | 'commands'>[] {
  return [...new Map(ids.flatMap(modelsOf).map(({ model, module }) => [model, module]))].map(([model, module]) => {
    const names = propertiesOf(model).map((id) => TLA_NAMES[id]);
    return { model, module, properties: names.sort((left, right) => left.localeCompare(right, 'en', { numeric: true })) };
  });
}
