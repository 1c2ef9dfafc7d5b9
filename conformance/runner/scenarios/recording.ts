/**
 * Records a failed scenario as JSON, for the player in report.html. It omits the data that the player does not show.
 */
import { entryKind, entryNoun } from '../../suite/scenarios/entry-names.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import type { Played } from '../cluster/played.js';
import type { ScenarioVerdict } from '../excuses/scenario.js';

export interface Recording {
  readonly scenario: Scenario;
  /** The operations of the play (`Moment`s), with each bigint as a string. */
  readonly moments: readonly object[];
  readonly stopped: Played['stopped'];
  /** The verdicts of the scenario's own checks, and any other failed verdict that counts in the run. */
  readonly verdicts: readonly ScenarioVerdict[];
}

export function recordingOf(scenario: Scenario, { moments, stopped }: Played, verdicts: readonly ScenarioVerdict[]): Recording {
  const shown = verdicts.filter(({ check, failure }) => failure !== null || check.startsWith(`${scenario.id}/`));
  // Drop the bytes of entries and snapshots, which would make up most of the size.
  const omittedFields = new Set(['data', 'plain', 'standing']);
  const trimmed = moments.map(({ log, states, commit, ...moment }) => ({
    ...moment, commit: `${commit}`, before: null, proposed: null, states: states.slice(-1),
    log: log?.map((one) => ({
      index: `${one.index}`, term: `${one.term}`, entry: one.entry, form: one.form,
      noun: entryNoun(one), kind: entryKind(one), by: one.by, encryptionEntry: one.encryptionEntry,
    })) ?? null,
  }));
  return { scenario, stopped, verdicts: shown, moments: JSON.parse(JSON.stringify(trimmed, (name, value: unknown) => omittedFields.has(name) ? undefined : typeof value === 'bigint' ? `${value}` : value)) as object[] };
}
