/** One failure of a run, and what it takes for another play to count as the same failure. */
import type { Played, Player, PlayOptions, Script } from '../cases/play.js';
import { fits, hasWildcard, isReuse, withAnyName, withAnyWords } from '../oracle/patterns.js';
import type { Violation } from '../oracle/properties.js';

/** A message that varies is played so many more times, since two random texts may begin alike. */
const VARYING_REPLAYS = 2;

export interface Failure {
  readonly id: string;
  readonly check: string;
  /** The position of its case in the run. */
  readonly order: number;
  readonly script: Script;
  played: Played;
  readonly violation: Violation;
  /** That of its violation, with wildcards for what differs from play to play. */
  pattern: string;
  /** Its case has written enough long values to show a reused key stream every time. */
  readonly hasLongValues?: boolean;
  /** Listed in the baseline, and so no news. */
  readonly isKnown: boolean;
  /** How much of it a second play has repeated. Null: it was not played again, or finding it takes luck. */
  repeats: 'kind' | 'symptom' | 'nothing' | null;
}

export type AnyPlayer = Pick<Player, 'play'>;

/** A reuse that the first play has missed by luck must not end a replay of another failure. */
export const replayOptions = ({ pattern }: Failure): PlayOptions =>
  ({ goesOnAfter: (leak) => isReuse(leak.pattern) && !isReuse(pattern) });

export const isSameAs = ({ violation, pattern }: Failure, other: Violation): boolean =>
  other.property === violation.property
  && (hasWildcard(pattern) ? fits(pattern, other) : other.kind === violation.kind);

export const needsLuck = ({ pattern, hasLongValues = false }: Failure): boolean => isReuse(pattern) && !hasLongValues;

/** Plays a failure again, and learns how much of its message repeats. */
export async function replay(failure: Failure, player: AnyPlayer): Promise<void> {
  const { violation, played } = failure;
  const again = await player.play(played.scenario, replayOptions(failure));
  const pattern = again.violation?.kind === violation.kind ? violation.pattern
    : await varyingPattern(failure, again.violation, player);
  if (pattern === undefined) {
    if (!needsLuck(failure)) failure.repeats = 'nothing';
    return;
  }
  failure.repeats = pattern === violation.pattern ? 'kind' : 'symptom';
  failure.pattern = pattern;
  // The first play has gone on after this leak. The second has only the steps that lead to it.
  if (played.leaks.includes(violation)) failure.played = again;
}

/**
 * A message may quote random bytes, or name a temporary file, and neither looks like an id.
 *
 * @returns the pattern that all plays fit; undefined if they have failed in different ways
 */
async function varyingPattern(
  failure: Failure, second: Violation | null, player: AnyPlayer,
): Promise<string | undefined> {
  const { violation: first, played } = failure;
  if (second?.property !== first.property) return undefined;
  const hasOtherWords = second.symptom === first.symptom;
  const isAlike = (other: Violation): boolean => hasOtherWords ? other.symptom === first.symptom
    : withAnyName([first.pattern, other.pattern]) !== undefined;
  if (!isAlike(second)) return undefined;

  const patterns = [first.pattern, second.pattern];
  for (let replays = 0; replays < VARYING_REPLAYS; replays += 1) {
    const { violation } = await player.play(played.scenario, replayOptions(failure));
    if (violation !== null && isAlike(violation)) patterns.push(violation.pattern);
  }
  if (hasOtherWords) return withAnyWords(patterns);
  // A race may choose between two files. A random name is new each time.
  return new Set(patterns).size > 2 ? withAnyName(patterns) : undefined;
}
