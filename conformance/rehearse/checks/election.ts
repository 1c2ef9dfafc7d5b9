/**
 * Checks that the other nodes elect a new leader when theirs is cut off. Otherwise the run has tested no leader change.
 */
import { setTimeout as after } from 'node:timers/promises';
import type { Clients } from '../clients/clients.js';
import type { Cluster, Member } from '../cluster/cluster.js';
import { patient } from '../cluster/patience.js';
import type { Store } from '../clients/store-calls.js';

/** The timeout of the election, the polling interval, and the time for writes that were already in flight. */
const [ELECTION_MS, POLL_MS, IN_FLIGHT_MS] = [30_000, 50, 200];

interface Context { readonly cluster: Cluster; readonly clients: Clients; readonly store: Store; readonly happened: (what: string) => void }

/**
 * Waits for a new leader.
 * @param from the time at which the leader was cut off
 * @returns null if one was elected, or the others have no quorum; otherwise a description of the failure
 */
export async function notReplaced(leader: Member, { cluster: { members }, clients, store, happened }: Context, from: number): Promise<string | null> {
  const others = members.filter((one) => one !== leader && one.running !== null && !one.frozen);
  if (others.length * 2 <= members.length) return null;
  const names = others.map(({ id }) => id).join(' and ');
  const witness = store.witness(others);
  try {
    for (const deadline = clients.now + patient(ELECTION_MS); clients.now < deadline; await after(POLL_MS)) {
      const next = await witness.ask();
      if (next === null || next === leader.id || members.every(({ id }) => id !== next)) continue;
      happened(`${names} report ${next} as the new leader`);
      return null;
    }
  } finally {
    witness.end();
  }
  // Only a leader can acknowledge a write, so a write proves an election even if no node names a leader.
  if (clients.since(from + IN_FLIGHT_MS, 'write').length > 0) return null;
  return `${names} elected no other leader within ${((clients.now - from) / 1000).toFixed(0)} s, and acknowledged no write`;
}
