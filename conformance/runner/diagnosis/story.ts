/** The steps that led to a failure, as sentences of plain text. Pure. */
import { printable } from '../../../spec/common/text.js';
import { isReason } from '../../../spec/reasons.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import type { Failure } from '../../driver/events.js';
import { lacksValidAnswer } from '../report/symptoms.js';
import type { Played } from '../cluster/played.js';
import { wentBy, type Run } from '../scenarios/step-context.js';
import { beatsOf, broughtUp, setUp, type Beat } from './narration.js';

/** A numbered step of a story, in Markdown, and the steps of the scenario that it sums up. */
export type StoryStep = Pick<Beat, 'from' | 'to' | 'says'>;

/**
 * The steps as the console, the report and the findings number them. The set-up is one, and so is each run of
 * replication steps.
 *
 * @param failing a step of the scenario that is told by itself, even if it belongs to the set-up
 */
export function storySteps(run: Run, failing?: number): StoryStep[] {
  const beats = beatsOf(run).filter(({ says }) => says.trim() !== '');
  const alone = beats.findLast(({ from }) => from <= (failing ?? 0));
  const setUpEnd = Math.min(setUp(run), (alone?.from ?? Infinity) - 1);
  const folded = setUpEnd > 2 ? setUpEnd : 0;
  const steps = folded === 0 ? [] : [{ from: 1, to: folded, says: `Set-up: ${broughtUp(run, folded)}.` }];
  let isReplicating = false;
  for (const beat of beats.filter(({ from }) => from > folded)) {
    const replicates = beat.kind === 'carries' && beat !== alone;
    const previous = isReplicating && replicates ? steps.pop() : undefined;
    steps.push({ from: (previous ?? beat).from, to: beat.to, says: joinSentences(previous?.says ?? '', beat.says) });
    isReplicating = replicates;
  }
  return steps;
}

/** A commit goes without saying if the same nodes then apply those entries. */
const IMPLIED_COMMIT =
  /(?<=^|\. )([^.]+) learns? that entries up to (\d+) are committed\. (?=\1 ha(?:s|ve) applied entries up to \2\b)/g;

export const joinSentences = (first: string, second: string): string =>
  `${first} ${second}`.trim().replace(IMPLIED_COMMIT, '');

/** @param last the last step of the scenario to tell */
export function storyOf(followed: readonly Followed[], played: Played, last: number): string[] {
  return storySteps({ steps: wentBy(followed, played) }, last)
    .filter(({ from }) => from <= last).map(({ says }) => printable(plainText(says), 600));
}

/** A step without a valid answer has no outcome to narrate. This is its sentence; other failures need none. */
export function unansweredStep(failure: Failure): string[] {
  const { step } = failure;
  if (step === undefined || !lacksValidAnswer(failure)) return [];
  return [printable(`${step.node} gives no valid answer in the step "${step.op}".`)];
}

/** Names and answers get quotation marks in place of their Markdown; reasons get none. */
const plainText = (markdown: string): string => markdown.replaceAll('**', '').replaceAll('*', '"')
  .replace(/`([^`]*)`/g, (_, name: string) => isReason(name) ? name : quoted(name));

/** A piece of JSON has quotation marks of its own. */
const quoted = (text: string): string => text.includes('"') ? `'${text}'` : `"${text}"`;
