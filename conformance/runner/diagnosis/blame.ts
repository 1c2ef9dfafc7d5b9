/** Chooses the checks that the diagnosis of a play may blame, so that a known failure hides no new one. Pure. */
import { listedIn } from '../report/baseline.js';
import type { KnownList } from '../report/guarded.js';
import type { PlannedCheck } from '../../driver/events.js';
import type { FailedPlay } from './diagnosis.js';

/** Prefers new failures of required checks, then those of repairs, then known ones. Null if the play has none. */
export function blamableChecks(play: FailedPlay, list: KnownList): Map<string, PlannedCheck> | null {
  const isListed = listedIn(list, play.reasons);
  const failed = play.verdicts.flatMap(({ check: id, failure }) => {
    const check = play.checks.get(id);
    if (check === undefined || failure === null) return [];
    const cases = [{ id: play.id, verdict: 'failed' as const, failure }];
    return [{ check, isKnown: isListed({ check, verdict: 'failed', cases, exercised: true }) }];
  });
  const news = failed.filter(({ isKnown }) => !isKnown);
  const isRequired = ({ check }: typeof failed[number]): boolean => check.required;
  const chosen = [news.filter(isRequired), news, failed.filter(isRequired)].find(({ length }) => length > 0);
  if (chosen === undefined) return null;
  // A check outside the selection may show an earlier wrong answer.
  const unselected = [...play.checks.values()].filter(({ id, run, required, scenario }) =>
    scenario === play.scenario.id && run === 'deselected' && required
    && list?.known.some(({ check }) => check === id) !== true);
  return new Map([...chosen.map(({ check }) => check), ...unselected].map((check) => [check.id, check]));
}
