/** A failed case of a scenario as it went, for the page of the report, which shows it step by step: JSON, without what is not seen there. */
import type { Recording } from '../report/page.js';
import { entryKind, entryNoun } from '../../suite/scenarios/entry-names.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import type { Played } from '../cluster/played.js';
import type { ScenarioVerdict } from '../excuses/scenario.js';

export function recordingOf(scenario: Scenario, { moments, stopped }: Played, verdicts: readonly ScenarioVerdict[]): Recording {
  const failed = verdicts.flatMap(({ check, failure }) => failure === null ? [] : [{ check, expected: failure.expected, got: failure.got, ...(failure.step !== undefined && { step: failure.step }) }]);
  // The bytes of entries and snapshots are the bulk.
  const bytes = new Set(['data', 'plain', 'standing']);
  const seen = moments.map(({ log, states, commit, ...moment }) => ({
    ...moment, commit: `${commit}`, before: null, proposed: null, states: states.slice(-1),
    log: log?.map((one) => ({
      index: `${one.index}`, term: `${one.term}`, entry: one.entry, form: one.form,
      noun: entryNoun(one), kind: entryKind(one),
    })) ?? null,
  }));
  return { scenario, stopped, failed, moments: JSON.parse(JSON.stringify(seen, (name, value: unknown) => bytes.has(name) ? undefined : typeof value === 'bigint' ? `${value}` : value)) as object[] };
}
