/** Do the relays between the nodes have an effect? A store may tell its nodes other addresses than those that they were given. */
import { setTimeout as after } from 'node:timers/promises';
import type { Clients } from '../clients/clients.js';
import type { Cluster } from '../cluster/cluster.js';
import { listsConnections } from '../cluster/proc.js';

/** Less than a leader waits for the others before it steps down: some do after 500 ms. A write that began soon after the cut may have been under way on the links. */
const [CUT_MS, UNDER_WAY_MS] = [400, 100];

/** Cuts all links for a moment: no node can confirm a write then. @returns why the links cannot be tested, or null */
export async function linksFail({ links, members }: Cluster, clients: Clients): Promise<string | null> {
  if (!listsConnections()) return 'link faults need Linux: this system has no /proc/net/tcp to tell which node is calling';
  const given = '"start" has to give each node the addresses of the others from the file';
  if (!links.used) return `no node calls another one through its proxy: ${given}`;
  const ids = members.map(({ id }) => id);
  links.each(ids, (way) => way.cut());
  const [from, begun] = [clients.now + UNDER_WAY_MS, performance.now()];
  const around = links.around(ids);
  await after(Math.max(CUT_MS - (performance.now() - begun), 0));
  const confirmed = clients.since(from, 'write').length;
  links.each(ids, (way) => way.mend());
  if (around.length > 0) return `${around.join(', ')}, bypassing the proxies`;
  return confirmed === 0 ? null : `writes were acknowledged while all links were cut: ${given}`;
}
