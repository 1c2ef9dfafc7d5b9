/** Checks that the traffic between nodes really passes through the proxies. A store may advertise other addresses. */
import { setTimeout as after } from 'node:timers/promises';
import type { Clients } from '../clients/clients.js';
import type { Cluster } from '../cluster/cluster.js';
import { listsConnections } from '../cluster/proc.js';

/**
 * The cut is shorter than a leader's step-down timeout, which can be 500 ms. Writes that begin just after it are
 * ignored, since their messages may already have passed.
 */
const [CUT_MS, IN_FLIGHT_MS] = [400, 100];

/**
 * Cuts all links briefly, during which no write may be acknowledged.
 * @returns why partitions cannot be tested, or null
 */
export async function linksFail({ links, members }: Cluster, clients: Clients): Promise<string | null> {
  if (!listsConnections()) return 'link faults need Linux: this system has no /proc/net/tcp to tell which node is calling';
  const given = '"start" has to give each node the addresses of the others from the file';
  if (!links.used) return `no node calls another one through its proxy: ${given}`;
  const ids = members.map(({ id }) => id);
  links.each(ids, (way) => way.cut());
  const [from, begun] = [clients.now + IN_FLIGHT_MS, performance.now()];
  const around = links.around(ids);
  await after(Math.max(CUT_MS - (performance.now() - begun), 0));
  const confirmed = clients.since(from, 'write').length;
  links.each(ids, (way) => way.mend());
  if (around.length > 0) return `${around.join(', ')}, bypassing the proxies`;
  return confirmed === 0 ? null : `writes were acknowledged while all links were cut: ${given}`;
}
