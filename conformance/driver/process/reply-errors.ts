/** The replies that no correct adapter gives, in any scenario and under any profile. Pure. */
import { printable } from '../../../spec/common/text.js';
import type { OutcomeKind, Reply } from '../../protocol/messages.js';
import type { FailureKind } from '../events.js';

export interface ReplyError { readonly kind: FailureKind; readonly got: string }

type ReplyLine = { readonly reply: Reply; readonly outcome: OutcomeKind } | { readonly detail: string };

/** Null if the reply is no error. A panic has an event of its own, as a death has. */
export function errorInReply(op: string, line: ReplyLine): ReplyError | null {
  const isCleanUp = op === 'reset' || op === 'bye';
  const place = isCleanUp ? `, at the ${op} after this case` : '';
  if ('detail' in line) return { kind: 'malformed', got: `${line.detail}${place}` };

  const { reply, outcome } = line;
  if ('fault' in reply) {
    return reply.fault.panic === true ? null : { kind: 'fault', got: `${printable(reply.fault.message)}${place}` };
  }

  // An adapter need not implement these two, but it cannot refuse them.
  const isRefused = isCleanUp && outcome !== 'ok' && outcome !== 'unsupported';
  return isRefused ? { kind: 'fault', got: `the outcome "${outcome}"${place}` } : null;
}
