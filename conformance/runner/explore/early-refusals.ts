/** A store may validate a key entry when it accepts it, while the reference does so at the append. */
import { reasonsOf } from '../cluster/nodes.js';
import type { Moment } from '../cluster/played.js';
import { nextOf } from '../scenarios/administering.js';
import type { Trace } from './player.js';

/**
 * The reasons with which a store may refuse a key entry early. There are none if the reference appends the entry.
 *
 * If the store has refused, the history has no step for the append, so the entry's validity is unknown. `apply-refused`
 * is then allowed, and only I26 judges it.
 *
 * @param name of the ticket or call
 */
export function earlyRefusals({ followed, played }: Trace, name: string): readonly string[] {
  const steps = followed.filter(({ step }) =>
    ('ticket' in step && step.ticket === name) || ('call' in step && step.call === name));
  const moments = played.moments.filter(({ step }) => steps.some(({ number }) => number === step));
  // An RPC may register its leader first, so only its last ticket counts.
  const accepted = moments.findLast(({ op, outcome }) => op === 'propose' || nextOf(outcome)?.is === 'ticket');
  if (accepted === undefined) return moments.some(isAnswer) ? [] : ['apply-refused'];
  const append = moments.find(({ op, step }) => op === 'admit' && step > accepted.step);
  if (append !== undefined && 'ok' in append.outcome) return [];
  // A later refusal may have a cause that arose in between.
  const reasons = append?.step === accepted.step + 1 ? reasonsOf(append.outcome) : [];
  return ['apply-refused', ...reasons];
}

const isAnswer = ({ op, outcome }: Moment): boolean => op !== 'admin.expire' && nextOf(outcome)?.is === 'answer';
