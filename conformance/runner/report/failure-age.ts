/** Which failures the version that recorded a list could not have found. Pure. */
import { HISTORIES_SINCE } from '../../driver/check-versions.js';
import { DRAWN, isAdapterCheck, type Failure, type PlannedCheck } from '../../driver/events.js';
import { compareVersions } from '../../shared/versions.js';
import { scenarioOf } from '../plan/rerun.js';
import { filePointSince } from './file-points.js';
import { predates, type KnownList } from './guarded.js';
import { listedRaces, PROBLEMS_SINCE, unknownProblems } from './known-races.js';
import { stricterSince } from './revised-scenarios.js';
import type { Tally, TalliedCase } from './tally.js';

/** The version that added a check, if the list is older. */
export const newSince = ({ since }: Pick<PlannedCheck, 'since'>, list: KnownList): string | undefined =>
  since !== undefined && predates(list, since) ? since : undefined;

/** The version that could first find the failure of a case, if the list is older. */
type FailureAge = (check: PlannedCheck, failed: TalliedCase) => string | undefined;

/** A failure is newer than the list if its check is, its scenario, its step, or each unlisted problem of its race. */
export function failureAges({ run: { baseline }, plan, scenarios }: Tally): FailureAge {
  const planned = plan?.checks ?? [];
  const known = new Map(baseline?.known.map((one) => [one.check, one]));
  // A scenario is as old as its oldest check.
  const newestFirst = planned.toSorted(({ since: left = '' }, { since: right = '' }) => compareVersions(right, left));
  const ofScenarios = new Map(newestFirst.map(({ scenario, since }) => [scenario, since]));
  const isNewer = (since: string | undefined): boolean => newSince({ since }, baseline) !== undefined;

  function ofProblems(check: PlannedCheck, failure: Failure): string | undefined {
    const lines = check.race === true ? listedRaces(check, planned, known) : [];
    const versions = unknownProblems(check, failure, lines)
      .map((name) => failure.race?.since?.[name] ?? PROBLEMS_SINCE[name]);
    return versions.every(isNewer) ? versions[0] : undefined;
  }

  /** A hang names its schedule. That of a panic or a timeout is the last of its scenario. */
  function ofAdapterError(check: PlannedCheck, id: string, { kind, got }: Failure): string | undefined {
    if (!isAdapterCheck(check.id)) return undefined;
    return filePointSince(kind === 'answer' ? got : scenarios.find(({ scenario }) => scenario === id)?.last_schedule);
  }

  return (check, { id, failure }) => {
    if (failure === undefined) return undefined;
    if (id.startsWith(DRAWN) && isNewer(HISTORIES_SINCE)) return HISTORIES_SINCE;
    const scenario = scenarioOf(id);
    const versions = [check.since, ofScenarios.get(scenario), failure.since, stricterSince(check.id, scenario)];
    return [...versions, ofAdapterError(check, id, failure)].find(isNewer) ?? ofProblems(check, failure);
  };
}
