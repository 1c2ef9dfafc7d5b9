/** A failed case of a scenario as it went, for the page of the report, which shows it step by step: JSON, without what is not seen there. */
import { entryKind, entryNoun } from '../../suite/scenarios/entry-names.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import type { Played } from '../cluster/played.js';
import type { ScenarioVerdict } from '../excuses/scenario.js';

export interface Recording {
  readonly scenario: Scenario;
  /** Their integers are text. */
  readonly moments: readonly object[];
  readonly stopped: Played['stopped'];
  /** Of the checks that count in the run. */
  readonly verdicts: readonly ScenarioVerdict[];
}

export function recordingOf(scenario: Scenario, { moments, stopped }: Played, verdicts: readonly ScenarioVerdict[]): Recording {
  const shown = verdicts.filter(({ check, failure }) => failure !== null || check.startsWith(`${scenario.id}/`));
  // The bytes of entries and snapshots are the bulk.
  const bytes = new Set(['data', 'plain', 'standing']);
  const seen = moments.map(({ log, states, commit, ...moment }) => ({
    ...moment, commit: `${commit}`, before: null, proposed: null, states: states.slice(-1),
    log: log?.map((one) => ({
      index: `${one.index}`, term: `${one.term}`, entry: one.entry, form: one.form,
      noun: entryNoun(one), kind: entryKind(one), by: one.by, encryptionEntry: one.encryptionEntry,
    })) ?? null,
  }));
  return { scenario, stopped, verdicts: shown, moments: JSON.parse(JSON.stringify(seen, (name, value: unknown) => bytes.has(name) ? undefined : typeof value === 'bigint' ? `${value}` : value)) as object[] };
}
