/** Watches that a caller hears of it when the append of its proposal is refused (I20). */
import { QUEUED } from '../../protocol/leader-operations.js';
import { outcomeText, reasonsOf } from '../cluster/nodes.js';
import type { Seen, Watcher } from './watched.js';

export class RefusedCallerWatch implements Watcher {
  see({ moment: { outcome, ticket, states }, found }: Seen): void {
    if (!('refused' in outcome) || reasonsOf(outcome).includes(QUEUED)) return;
    if (states.at(-1)?.tickets?.find((one) => one.ticket === ticket)?.state !== 'accepted') return;
    const got = `"admit" returns ${outcomeText(outcome)}, and the caller still waits: its ticket is "accepted"`;
    const about = reasonsOf(outcome).includes('not-leader') ? 'ended-term' : undefined;
    found('I20', 'an answer to the caller whose proposal was refused at the append', got, about);
  }
}
