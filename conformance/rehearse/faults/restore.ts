/** Restores an old copy of a node's directory, as after restoring a disk image. */
import { rmSync } from 'node:fs';
import { setTimeout as after } from 'node:timers/promises';
import type { Clients } from '../clients/clients.js';
import type { Cluster, Member } from '../cluster/cluster.js';
import { copyDirectory } from '../cluster/copy.js';
import { RECOVERY_MS } from '../cluster/patience.js';
import { patient } from '../cluster/patience.js';
import type { Store } from '../clients/store-calls.js';

const [WRITES, POLL_MS] = [10, 50];

/** Runs a fault from `begin` to `end`, and records it in the timeline. */
export type Fault = (what: string, begin: () => Promise<void>, end: () => Promise<readonly boolean[]>) => Promise<unknown>;

interface Context {
  readonly cluster: Cluster; readonly clients: Clients; readonly store: Store; readonly happened: (what: string) => void; readonly fault: Fault;
  /** The restored node must then receive a snapshot. */
  readonly snapshot: boolean;
}

/**
 * The restored node forgets entries that it has acknowledged, which Raft does not tolerate in general. So the copy is
 * restored only after a new leader has committed a write, and no longer counts on those acknowledgements.
 *
 * @returns why the fault had no effect, or null
 */
export async function restore(member: Member, copy: string, context: Context): Promise<string | null> {
  const { cluster, clients, store, happened, fault } = context;
  const notBack = (why: string): string => {
    happened(`the copy of ${member.id} is not restored, since ${why}`);
    return `the copy of ${member.id} was not restored, since ${why}`;
  };
  let missed: string | null = null;
  for (const deadline = clients.now + patient(RECOVERY_MS); await store.leader() !== member.id; await after(POLL_MS)) {
    if (clients.now > deadline) return notBack('the node did not become the leader');
    await store.lead(member.id);
  }
  const written = async (count: number): Promise<boolean> => {
    const from = clients.now;
    for (const deadline = from + patient(RECOVERY_MS); clients.since(from, 'write').length < count; await after(POLL_MS)) if (clients.now > deadline) return false;
    return true;
  };
  // Let it write as leader after the copy, so that it could reuse these nonces once it is restored.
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
  return missed ?? (context.snapshot ? await withoutSnapshot(member, context) : null);
}

/** Waits for the node to log a snapshot install. @returns null if it does; otherwise why the fault had no effect */
async function withoutSnapshot({ id }: Member, { cluster: { file, printed }, clients }: Context): Promise<string | null> {
  for (const deadline = clients.now + patient(RECOVERY_MS); printed.found(id) === 0; await after(POLL_MS)) {
    if (clients.now > deadline) return `${id} has not printed "${file.snapshot_text}": it caught up without a snapshot, so "compact" has to remove more`;
  }
  return null;
}
