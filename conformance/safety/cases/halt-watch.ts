/** Some plays only measure, or study a failure. A node that halts, hangs or exits in one has stopped all the same. */
import type { Violation } from '../oracle/properties.js';
import type { Played, Player } from './play.js';

export const CONTROL_RUNS = 'safety/control/runs';
export const REPLAYS = 'safety/control/replays';

/** The cases under which a report has such halts, with their titles. A report lists them only if they fail. */
export const WATCHED_CASES: ReadonlyMap<string, string> = new Map([
  [CONTROL_RUNS, 'The control runs, which measure the store before the first case'],
  [REPLAYS, 'The plays that repeat and shrink a failure'],
]);

export interface Halt { readonly played: Played; readonly violation: Violation }

const keyOf = ({ symptom, exited }: Violation): string => `${symptom} ${exited}`;

export class HaltWatch {
  /** The first of each symptom. */
  readonly halts: Halt[] = [];
  /** The first play in which the adapter gave a bad reply after a crash. */
  badReply: Played | undefined;

  /** The same player, whose halts are kept. */
  over(player: Pick<Player, 'play'>): Pick<Player, 'play'> {
    return {
      play: async (script, options) => {
        const played = await player.play(script, options);
        this.see(played);
        return played;
      },
    };
  }

  see(played: Played): void {
    if (played.problem !== undefined) this.badReply ??= played;
    for (const violation of [played.violation, played.atReset]) {
      if (violation && this.isNew(violation)) this.halts.push({ played, violation });
    }
  }

  isNew(violation: Violation): boolean {
    return violation.property === 'no-halt' && this.halts.every((halt) => keyOf(halt.violation) !== keyOf(violation));
  }
}
