/** Puts an old copy of the directory of a node back, as after a restored image of its disk. */
import { rmSync } from 'node:fs';
import { setTimeout as after } from 'node:timers/promises';
import type { Clients } from '../clients/clients.js';
import type { Cluster, Member } from '../cluster/cluster.js';
import { copyDirectory } from '../cluster/copy.js';
import { RECOVERY_MS } from '../cluster/patience.js';
import { patient } from '../cluster/patience.js';
import type { Store } from '../clients/store-calls.js';

const [WRITES, LOOK_MS] = [10, 50];

/** Does something to a cluster, and tells when it is over. */
export type Fault = (what: string, begin: () => Promise<void>, end: () => Promise<readonly boolean[]>) => Promise<unknown>;

interface Ways {
  readonly cluster: Cluster; readonly clients: Clients; readonly store: Store; readonly happened: (what: string) => void; readonly fault: Fault;
  /** The node has to get a snapshot from the others then. */
  readonly snapshot: boolean;
}

/**
 * An old copy has forgotten what the node had confirmed, and that is no fault of the store. So the others have to have all of it before the copy comes back,
 * and another leader, who knows nothing of what this node had.
 *
 * @returns why this has tested nothing, or null
 */
export async function restore(member: Member, copy: string, ways: Ways): Promise<string | null> {
  const { cluster, clients, store, happened, fault } = ways;
  const notBack = (why: string): string => {
    happened(`the copy of ${member.id} is not restored, since ${why}`);
    return `the copy of ${member.id} was not restored, since ${why}`;
  };
  let missed: string | null = null;
  for (const deadline = clients.now + patient(RECOVERY_MS); await store.leader() !== member.id; await after(LOOK_MS)) {
    if (clients.now > deadline) return notBack('the node did not become the leader');
    await store.lead(member.id);
  }
  const written = async (count: number): Promise<boolean> => {
    const from = clients.now;
    for (const deadline = from + patient(RECOVERY_MS); clients.since(from, 'write').length < count; await after(LOOK_MS)) if (clients.now > deadline) return false;
    return true;
  };
  // What it writes after the copy, it may write otherwise when it goes on from there.
  await written(WRITES);
  await fault(`${member.id} killed, to restore its copy`, async () => {
    await cluster.kill(member);
    if (!await written(1)) {
      missed = notBack('the other nodes acknowledged no write');
      return;
    }
    cluster.printed.forget(member.id);
    rmSync(member.dir, { recursive: true });
    copyDirectory(copy, member.dir);
  }, async () => [await cluster.startNode(member)]);
  return missed ?? (ways.snapshot ? await withoutSnapshot(member, ways) : null);
}

/** Since it is back it has got no snapshot: it may catch up with entries that a compaction has left. @returns null: it has */
async function withoutSnapshot({ id }: Member, { cluster: { file, printed }, clients }: Ways): Promise<string | null> {
  for (const deadline = clients.now + patient(RECOVERY_MS); printed.found(id) === 0; await after(LOOK_MS)) {
    if (clients.now > deadline) return `${id} has not printed "${file.snapshot_text}": it caught up without a snapshot, so "compact" has to remove more`;
  }
  return null;
}
