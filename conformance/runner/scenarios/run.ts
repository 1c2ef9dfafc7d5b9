/** One scenario of a run, from its first step to its verdicts. If the adapter breaks down, only this one is lost. */
import { printable } from '../../../spec/common/text.js';
import type { EventOf, RunEvent } from '../../driver/events.js';
import { ONCE_MORE } from '../../driver/transcripts.js';
import { openReply } from '../../protocol/operations.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import { lastStepFor } from '../../suite/scenarios/twins.js';
import { failedWritesByRole, lacksCount } from '../cluster/failed-writes.js';
import type { Played } from '../cluster/played.js';
import { brokenIn } from '../excuses/published-design.js';
import type { Account, ScenarioVerdict, VerdictRule } from '../excuses/scenario.js';
import { checksAnsweredByKit } from '../plan/kit-checks.js';
import type { ScenarioBatch } from '../plan/plan.js';
import type { Gap } from '../report/gaps.js';
import { totalSchedules } from '../report/schedules.js';
import { playAgainWhereNeeded, withInvariants, type FurtherPlays, type JoinedPlays } from './further-plays.js';
import { flawIn } from './harm.js';
import { checksNotRun, verdictsOn } from './judgement.js';
import type { ScenarioLedger } from './ledger.js';
import { throwIfOversized } from './line-limit.js';
import { diskOf, playOnce, prepared, type Once, type Prepared } from './play-once.js';
import { mainSteps } from './repair-steps.js';
import { hasFailure, severityOf } from './severity.js';
import { withStepVersion } from './step-version.js';

export interface ScenarioContext extends FurtherPlays {
  readonly kek: Uint8Array;
  /** Nothing is done that no check needs. */
  readonly brief?: boolean;
  /** Nodes fsync in every scenario, because `--strace` watches them. */
  readonly syncs?: boolean;
  readonly ledger: ScenarioLedger;
  readonly emit: (event: RunEvent) => void;
  /** Keeps a failed case as it went. */
  readonly record?: Recorder;
  /** Absent: only the selected checks count. */
  readonly rule?: VerdictRule | undefined;
}

/** Told of each case in which something failed. It returns the events to add to the run. */
export type Recorder = (id: string, scenario: Scenario, played: Played, verdicts: readonly ScenarioVerdict[]) => readonly RunEvent[];

/**
 * Errors need no step here: the client has recorded each one as it arrived.
 *
 * @throws NotDriven, Interrupted, InputError
 */
export async function runScenario(batch: ScenarioBatch, context: ScenarioContext): Promise<void> {
  const { directories, ledger, emit } = context;
  const { ready, main, once } = await setUp(batch, context);
  const { id } = ready.scenario;
  const begun = performance.now();

  // 1. Play.
  const asked = ledger.asked(id);
  const first = await playOnce(main, context, { ...once, asked });
  if (id.startsWith('extra/')) throwIfOversized(ready, first.played);
  const judged = withInvariants(main, first.played);
  if (!hasFailure(judged)) directories.release(first.directory, 'none');

  // 2. Play again where needed.
  const onceMore = { ...once, asked: ledger.asked(id + ONCE_MORE) };
  const plays = await playAgainWhereNeeded(judged, main, ready.followed, context, onceMore);
  const { played } = plays;

  // 3. Judge the selected checks and invariants.
  const selected = verdictsOn(ready, played, plays.isOrderDependent, plays.stepwise);

  // 4. Excuse by name whatever else went wrong, or fail the run for it.
  const account = context.rule?.account(ready, played, selected) ?? { verdicts: selected, excused: [] };

  // 5. Report.
  const ms = Math.round(performance.now() - begun);
  emit(scenarioEvent(ready, plays, account, { disk: once.disk, sync: once.sync, ms }));
  const hasFailed = account.verdicts.some(({ failure }) => failure !== null);
  if (hasFailed) context.record?.(id, ready.scenario, played, account.verdicts).forEach((event) => emit(event));
  const isRequired = (check: string): boolean => context.rule?.isRequired(check) ?? true;
  directories.release(first.directory, severityOf(account.verdicts, isRequired));
  ledger.settle(asked, account.verdicts.map((verdict) => withStepVersion(verdict, ready.scenario)));
}

interface Setup {
  readonly ready: Prepared;
  /** With the steps of the first play. */
  readonly main: Prepared;
  readonly once: Omit<Once, 'asked'>;
}

async function setUp(batch: ScenarioBatch, context: ScenarioContext): Promise<Setup> {
  const { sessions, kek, brief, syncs, probation } = context;
  // Invariants are watched to the end, in what the nodes say behind every step.
  const isUnwatched = brief === true && batch.invariants.length === 0;
  const ready = isUnwatched ? asFarAsChecked(prepared(batch, kek)) : prepared(batch, kek);
  const main = { ...ready, followed: mainSteps(ready.followed, batch.loaded, sessions.profile) };
  const disk = diskOf(ready.scenario, (await sessions.current()).hello);
  const sync = ready.scenario.sync || syncs === true;
  const once = { disk, sync, impatient: probation.on, ...isUnwatched && { play: { unwatched: true } } };
  return { ready, main, once };
}

/** Without the steps behind the last one that a selected check needs. */
function asFarAsChecked(ready: Prepared): Prepared {
  const last = Math.max(0, ...ready.batch.checks.map(({ spec }) => lastStepFor(ready.scenario, spec)));
  return { ...ready, followed: ready.followed.filter(({ number }) => number <= last) };
}

function scenarioEvent(
  ready: Prepared, { played, stepwise }: JoinedPlays, { excused }: Account,
  how: Pick<EventOf<'scenario'>, 'disk' | 'sync' | 'ms'>,
): EventOf<'scenario'> {
  const { stopped } = played;
  const notRun = checksNotRun(ready, played);
  const byKit = checksAnsweredByKit(ready.batch.checks, played.moments);
  const notTested = [...notTestedIn(played), ...lacksCount(played.moments) ? [UNCOUNTED_WRITES] : []];
  const failedWrites = failedWritesByRole(ready.followed, played.moments);
  const flaw = flawIn(ready.scenario, played, brokenIn(ready, played), stepwise);
  return {
    type: 'scenario', scenario: ready.scenario.id, ...how,
    ...(stopped !== null && { stopped: printable(`step ${stopped.step}: ${stopped.got}`, 400) }),
    ...(notRun.length > 0 && { not_run: notRun }),
    ...(excused.length > 0 && { excused }),
    ...(flaw !== undefined && { flaw }),
    ...(notTested.length > 0 && { not_tested: notTested }),
    ...(Object.keys(failedWrites).length > 0 && { failed_writes: failedWrites }),
    ...(byKit.length > 0 && { by_kit: byKit }),
    ...totalSchedules([...played.moments, stopped ?? {}]),
    ...(stopped?.schedule !== undefined && { last_schedule: stopped.schedule }),
  };
}

const UNCOUNTED_WRITES: Gap = {
  what: 'some ignored write errors',
  remedy: 'answer "disk.heal" with the count "failed", as the kits do from 0.14.0 on',
};

/** What the adapter has named in its answers to `open`, each item once. */
function notTestedIn({ moments }: Played): Gap[] {
  const named = moments.filter(({ op }) => op === 'open')
    .flatMap(({ outcome }) => openReply.safeParse(outcome['ok']).data?.not_tested ?? []);
  const remedies = new Map(named.map(({ what, remedy }) => [printable(what, 400), printable(remedy, 400)]));
  return [...remedies].map(([what, remedy]) => ({ what, remedy }));
}
