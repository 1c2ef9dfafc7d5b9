/** Asks for the append of a proposal that Raft has dropped. Its store must answer the caller or propose again (I20). */
import type { StateMessage } from '../../protocol/operations.js';
import type { Ticket } from '../../suite/scenarios/log-book.js';
import type { Cluster } from '../cluster/cluster.js';
import { stopUnlessOk, type Told } from '../cluster/nodes.js';
import type { Violation } from '../cluster/violation.js';
import { FIRST_TICKS, TICKS_MS } from './waiting-callers.js';

const HANGS: Violation = {
  invariant: 'I20',
  expected: 'a store that answers the caller of a dropped proposal, or proposes it again',
  got: 'it does neither within a minute, unless the call expires',
};

/** A store may back off before it proposes again, so its clock advances for as long as `6E-2/liveness` allows. */
export async function admitAfterDrop(cluster: Cluster, ticket: Ticket): Promise<Told & { violation?: Violation }> {
  const admit = (): Promise<Told> => cluster.answered(ticket.node, 'admit', { ticket: ticket.id });
  let told = await admit();
  for (const [at, ms] of TICKS_MS.entries()) {
    if (!isRefusal(told)) return told;
    const state = await cluster.nodes.state(ticket.node);
    if ('kind' in state) return { stop: state };
    const own = state.tickets?.find((one) => one.ticket === ticket.id);
    const hasOnlyExpired = at > 0 && (own?.state === 'cancelled' || own?.state === 'unknown');
    if (hasOnlyExpired) break;
    const mayTick = at < FIRST_TICKS || isOtherwiseIdle(state, ticket, cluster);
    if (own?.state !== 'accepted' || !mayTick) return told;
    const stop = stopUnlessOk('tick', await cluster.answered(ticket.node, 'tick', { ms }));
    if (stop !== null) return { stop };
    told = await admit();
  }
  return isRefusal(told) ? { ...told, violation: HANGS } : told;
}

const isRefusal = (told: Told): boolean => 'outcome' in told && 'refused' in told.outcome;

/** Then nothing else holds the caller up, and no other caller expires meanwhile. */
function isOtherwiseIdle({ tickets = [], applied, role, gate }: StateMessage, own: Ticket, { book }: Cluster): boolean {
  const isAlone = tickets.every(({ ticket, state }) => ticket === own.id || state !== 'accepted');
  return isAlone && role?.is !== 'follower' && gate?.users !== 'closed' && BigInt(applied) === book.last(own.node);
}
