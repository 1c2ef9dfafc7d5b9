/** Watches that a caller hears of it when the append of its proposal is refused (I20). */
import { QUEUED } from '../../protocol/leader-operations.js';
import type { Profile } from '../../protocol/messages.js';
import { outcomeText, reasonsOf } from '../cluster/nodes.js';
import type { Seen, Watcher } from './watched.js';

export class RefusedCallerWatch implements Watcher {
  /** The refusals after which a proposal may still be appended. */
  readonly #temporary: readonly string[];

  /** Under `proposal`, a proposal may outlive its term (finding H8). */
  constructor(profile: Profile | undefined) {
    this.#temporary = profile === 'repaired' ? [QUEUED] : [QUEUED, 'not-leader'];
  }

  see({ moment: { outcome, ticket, states }, found }: Seen): void {
    if (!('refused' in outcome) || reasonsOf(outcome).some((reason) => this.#temporary.includes(reason))) return;
    if (states.at(-1)?.tickets?.find((one) => one.ticket === ticket)?.state !== 'accepted') return;
    const got = `"admit" returns ${outcomeText(outcome)}, and the caller still waits: its ticket is "accepted"`;
    found('I20', 'an answer to the caller whose proposal was refused at the append', got);
  }
}
