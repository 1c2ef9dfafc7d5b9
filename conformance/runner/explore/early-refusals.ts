import { reasonsOf } from '../cluster/nodes.js';
import type { Moment } from '../cluster/played.js';
import { nextOf } from '../scenarios/administering.js';
import type { Trace } from './player.js';

/**
 * The reasons with which a leader may refuse a key entry as soon as it accepts it, where the reference decides at the
 * append. There are none if the reference appends the entry.
 *
 * A history has no append for a request that the store has refused. It then does not show whether the entry is valid,
 * and only I26 judges the refusal.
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
