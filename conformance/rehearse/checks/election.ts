/** Checks that the other nodes elect a new leader when theirs is cut off. If they do not, the run has not tested a change of leader. */
import { setTimeout as after } from 'node:timers/promises';
import type { Clients } from '../clients/clients.js';
import type { Cluster, Member } from '../cluster/cluster.js';
import { patient } from '../cluster/patience.js';
import type { Store } from '../clients/store-calls.js';

/** The others have so long to elect a leader. */
const [ELECTION_MS, LOOK_MS, UNDER_WAY_MS] = [30_000, 50, 200];

interface Ways { readonly cluster: Cluster; readonly clients: Clients; readonly store: Store; readonly happened: (what: string) => void }

/** Waits until the others have another leader. @param from the leader is cut off since then @returns null: they have, or are too few; else what they did instead */
export async function notReplaced(leader: Member, { cluster: { members }, clients, store, happened }: Ways, from: number): Promise<string | null> {
  const others = members.filter((one) => one !== leader && one.running !== null && !one.frozen);
  if (others.length * 2 <= members.length) return null;
  const names = others.map(({ id }) => id).join(' and ');
  const witness = store.witness(others);
  try {
    for (const deadline = clients.now + patient(ELECTION_MS); clients.now < deadline; await after(LOOK_MS)) {
      const next = await witness.ask();
      if (next === null || next === leader.id || members.every(({ id }) => id !== next)) continue;
      happened(`${names} report ${next} as the new leader`);
      return null;
    }
  } finally {
    witness.end();
  }
  // Only a leader can confirm a write. If one was confirmed, the others have a leader, even though they name none.
  if (clients.since(from + UNDER_WAY_MS, 'write').length > 0) return null;
  return `${names} elected no other leader within ${((clients.now - from) / 1000).toFixed(0)} s, and acknowledged no write`;
}
