/** The steps that led to a failure, as sentences of plain text. Pure. */
import { printable } from '../../../spec/common/text.js';
import { isReason } from '../../../spec/reasons.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import type { Failure } from '../report/events.js';
import { lacksValidAnswer } from '../report/symptoms.js';
import type { Played } from '../scenarios/played.js';
import { beatsOf, broughtUp, setUp, wentBy, type Beat } from './narration.js';

/** The set-up is one sentence, and so is each run of replication steps. @param last the last step to tell */
export function storyOf(followed: readonly Followed[], played: Played, last: number): string[] {
  const run = { steps: wentBy(followed, played) };
  // The failing step is told by itself, even if it belongs to the set-up.
  const folded = Math.min(setUp(run), last - 1);
  const beats = beatsOf(run).filter(({ from, says }) => from <= last && says !== '');
  const isFolded = folded > 2;
  const sentences = isFolded ? [`Set-up: ${broughtUp(run, folded)}.`] : [];
  let previous: Beat | undefined;
  for (const beat of beats.filter(({ from }) => !isFolded || from > folded)) {
    const continues = beat.kind === 'carries' && previous?.kind === 'carries' && beat.from < last;
    sentences.push(continues ? `${sentences.pop() ?? ''} ${beat.says}` : beat.says);
    previous = beat;
  }
  return sentences.map((sentence) => printable(plainText(sentence), 600));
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
