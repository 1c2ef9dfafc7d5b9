/** The steps that led to a failure, as sentences of plain text. Pure. */
import { printable } from '../../../spec/common/text.js';
import { isReason } from '../../../spec/reasons.js';
import { follow, type Followed } from '../../suite/scenarios/follow.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import type { Played } from '../cluster/played.js';
import { wentBy, type Run } from '../scenarios/step-context.js';
import { actionAt, beatsOf, broughtUp, setUp, type Beat } from './narration.js';

/** A sentence of a story, in Markdown, and the steps of the scenario that it sums up. */
export type StoryStep = Pick<Beat, 'from' | 'to' | 'says'>;

/** In characters. A longer step is cut off. */
const LONGEST_STEP = 600;

/**
 * The steps as the console, the report and the findings tell them. The set-up is one, and so is each run of
 * replication steps. Steps on calls that have returned are left out.
 *
 * @param failing a step of the scenario that is told by itself, even if it would be folded or left out
 */
export function storySteps(run: Run, failing?: number): StoryStep[] {
  const told = run.steps.filter(({ followed, hasReturned }) => !hasReturned || followed.number === failing);
  const beats = beatsOf({ steps: told }).filter(({ says }) => says.trim() !== '');
  const alone = beats.findLast(({ from }) => from <= (failing ?? 0));
  const setUpEnd = Math.min(setUp(run), (alone?.from ?? Infinity) - 1);
  const folded = setUpEnd > 2 ? setUpEnd : 0;
  const steps = folded === 0 ? [] : [{ from: 1, to: folded, says: `Set-up: ${broughtUp(run, folded)}.` }];
  let isReplicating = false;
  for (const beat of beats.filter(({ from }) => from > folded)) {
    const replicates = beat.kind === 'carries' && beat !== alone;
    const fits = joinSentences(steps.at(-1)?.says ?? '', beat.says).length <= LONGEST_STEP;
    const previous = isReplicating && replicates && fits ? steps.pop() : undefined;
    steps.push({ from: (previous ?? beat).from, to: beat.to, says: joinSentences(previous?.says ?? '', beat.says) });
    isReplicating = replicates;
  }
  return steps;
}

/** A commit goes without saying if the same nodes then apply those entries. */
const IMPLIED_COMMIT =
  /(?<=^|\. )([^.]+) learns? the commit index (\d+)\. (?=\1 appl(?:y|ies) entries up to \2\b)/g;

export const joinSentences = (first: string, second: string): string =>
  `${first} ${second}`.trim().replace(IMPLIED_COMMIT, '');

/** @param last the last step of the scenario to tell */
export function storyOf(followed: readonly Followed[], played: Played, last: number): StoryStep[] {
  return storySteps({ steps: wentBy(followed, played) }, last)
    .filter(({ from }) => from <= last).map((step) => ({ ...step, says: printable(plainText(step.says), LONGEST_STEP) }));
}

/** The action of each step, as `show`, `replay` and transcripts have it. */
export function actionsOf(scenario: Scenario): string[] {
  const steps = wentBy(follow(scenario), { moments: [], stopped: null });
  return scenario.steps.map((_, at) => plainText(actionAt({ steps }, at + 1)));
}

/** Names and answers get quotation marks in place of their Markdown; reasons get none. */
const plainText = (markdown: string): string => markdown.replaceAll('**', '').replaceAll('*', '"')
  .replace(/`([^`]*)`/g, (_, name: string) => isReason(name) ? name : quoted(name));

/** A piece of JSON has quotation marks of its own. */
const quoted = (text: string): string => text.includes('"') ? `'${text}'` : `"${text}"`;
