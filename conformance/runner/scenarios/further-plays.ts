/**
 * The plays of a scenario after its first. A further play can add failures, and never removes one: a fault of a store
 * need not occur in every play.
 */
import type { Followed } from '../../suite/scenarios/follow.js';
import type { Played } from '../cluster/played.js';
import { brokenIn } from '../excuses/published-design.js';
import { withAuditBlame, type Replayable } from './audit-blame.js';
import { isAboutChain } from './judgement.js';
import { failuresWhere, joinResults, type JudgedPlay, type PlayFailure } from './play-failures.js';
import { brokeDown, playOnce, type Once, type PlayContext, type Prepared } from './play-once.js';
import { withRepairSteps } from './repair-steps.js';
import { hasFailure } from './severity.js';

export interface FurtherPlays extends PlayContext {
  /** On after a scenario has timed out twice. The next ones then get the soft limit, until one is answered. */
  readonly probation: { on: boolean };
  /** No play only explains a failure. */
  readonly brief?: boolean;
}

export interface JoinedPlays {
  readonly played: JudgedPlay;
  /** The first play broke its process down, and the scenario passes in a fresh one. */
  readonly isOrderDependent: boolean;
  /** The play that has applied one entry at a time, to explain a wrong chain. */
  readonly stepwise: Played | undefined;
}

/**
 * @param main the scenario with the steps of the first play
 * @param all its steps, including those that only test a repair
 * @param once how the first play was made, with the case of the further ones
 * @throws NotDriven, Interrupted
 */
export async function playAgainWhereNeeded(
  first: JudgedPlay, main: Prepared, all: readonly Followed[], context: FurtherPlays, once: Once,
): Promise<JoinedPlays> {
  const { sessions, probation } = context;
  const onceMore = { ...once, impatient: once.impatient || brokeDown(first) };
  const again = replayable(main, context, onceMore);
  let played = first;

  // 1. After a breakdown, a fresh process tells whether the scenario fails only after others.
  let isOrderDependent = false;
  if (brokeDown(first)) await sessions.close();
  else probation.on = false;
  if (brokeDown(first) && !once.impatient) {
    const fresh = await again.play(main.followed);
    isOrderDependent = fresh.stopped === null && [...fresh.verdicts.values()].every((failure) => failure === null);
    probation.on = first.stopped?.kind === 'timed-out' && fresh.stopped?.kind === 'timed-out';
    await sessions.close();
    played = withWrongAnswersOf(fresh, played);
  }

  // 2. A play without the audit tells whether the audit has caused a failure.
  played = await withAuditBlame(played, again);

  // 3. Under `proposal`, the steps that only test a repair get a play of their own.
  played = await withRepairSteps(played, all, again);

  // 4. A play that applies one entry at a time finds the entry behind a wrong chain.
  const isExplained = context.brief !== true && hasWrongChain(main, played);
  const stepwise = isExplained ? await playStepwise(main, context, onceMore) : undefined;
  if (stepwise !== undefined) played = withWrongAnswersOf(withInvariants(main, stepwise), played);
  return { played, isOrderDependent, stepwise };
}

/** Plays steps of the scenario again. A process that breaks down in such a play is replaced. */
export function replayable(ready: Prepared, context: PlayContext, once: Once): Replayable {
  const play = async (followed: readonly Followed[]): Promise<JudgedPlay> => {
    const { played, directory } = await playOnce({ ...ready, followed }, context, once);
    if (brokeDown(played)) await context.sessions.close();
    const judged = withInvariants({ followed }, played);
    // The first play's directory shows every failure, except those of the steps that only test a repair.
    const testsRepair = followed.some((step) => !ready.followed.includes(step));
    context.directories.release(directory, testsRepair && hasFailure(judged) ? 'optional' : 'none');
    return judged;
  };
  return { batch: ready.batch, followed: ready.followed, profile: context.sessions.profile, play };
}

/** Adds what a play with another purpose has seen. The client has recorded its errors. */
function withWrongAnswersOf(other: JudgedPlay, played: JudgedPlay): JudgedPlay {
  const isWrongAnswer = ({ kind }: PlayFailure): boolean => kind === 'answer';
  return { ...played, ...joinResults(played, failuresWhere(other, isWrongAnswer)) };
}

export const withInvariants = (ready: Pick<Prepared, 'followed'>, played: Played): JudgedPlay =>
  ({ ...played, broken: brokenIn(ready, played) });

/** Did a node report a wrong chain, in a process that still works? */
export const hasWrongChain = (ready: Prepared, played: Played): boolean => !brokeDown(played) && (
  [...played.verdicts.values()].some(isAboutChain)
  || [...brokenIn(ready, played).values()].some(({ about }) => about === 'chain'));

/** The protocol returns one hash. To find the entry that makes it wrong, this applies the entries one at a time. */
export async function playStepwise(ready: Prepared, context: PlayContext, once: Once): Promise<Played> {
  const { played } = await playOnce(ready, context, { ...once, play: { oneByOne: true }, discarded: true });
  if (brokeDown(played)) await context.sessions.close();
  return played;
}
