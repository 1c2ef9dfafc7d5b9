/**
 * The final phase of a rehearsal, in which each node leads once. Followers forward reads, so a node's damaged state may
 * show only while it leads.
 */
import { setTimeout as after } from 'node:timers/promises';
import { greatest } from '../../shared/faults/extremes.js';
import type { Clients } from '../clients/clients.js';
import type { Cluster, Member } from '../cluster/cluster.js';
import type { OldKeys } from './old-keys.js';
import { patient } from '../cluster/patience.js';
import { withProgress } from '../cluster/waits.js';
import type { Store } from '../clients/store-calls.js';

const [LEAD_MS, AGAIN_MS, SETTLE_MS] = [20_000, 300, 1_000];

/** The nodes that served all reads and a write as leader, and why the next one did not. */
export interface Led {
  readonly of: readonly string[];
  readonly why: string | null;
  /** That node served reads but acknowledged no write, which machine load cannot explain. */
  readonly refuses?: boolean;
  /** The start of this phase. */
  readonly from?: number;
}

/** Transfers leadership to each node in turn. @param ask a further check of each node while it leads */
export async function leadInTurn(cluster: Cluster, store: Store, clients: Clients, old: OldKeys, ended: () => boolean, ask: (member: Member) => Promise<void> = () => Promise.resolve()): Promise<Led> {
  const { lead, leader } = cluster.file;
  if (lead === undefined || leader === undefined) return { of: [], why: null };
  const of: string[] = [];
  for (const member of cluster.members) {
    const what = (): string => `${member.id} must become the leader, and serve reads and a write`;
    const failure = await withProgress(cluster.tell, what, leadOnce(member, store, clients, ended));
    if (failure !== null) return { of, ...failure };
    await withProgress(cluster.tell, () => `reading the keys from before the cutover while ${member.id} leads`, old.read(member.id));
    await ask(member);
    of.push(member.id);
  }
  return { of, why: null };
}

/** @returns null if the node became the leader, and reads and a write succeeded then */
async function leadOnce({ id }: Member, store: Store, clients: Clients, ended: () => boolean): Promise<Omit<Led, 'of'> | null> {
  const deadline = clients.now + patient(LEAD_MS);
  let why = '';
  for (;;) {
    if (await store.leader() === id) break;
    if (clients.now > deadline || ended()) return { why: `${id} did not become the leader${why}` };
    const { done, said } = await store.lead(id);
    if (done) continue;
    why = `: ${said}`;
    await after(AGAIN_MS);
  }
  // A new leader may refuse calls for a moment, so retry. Each attempt writes a new value.
  const insist = async (call: () => Promise<boolean>): Promise<boolean> => {
    for (;;) {
      if (await call()) return true;
      if (clients.now > deadline || ended()) return false;
      await after(AGAIN_MS);
    }
  };
  const read = async (key: string): Promise<boolean> => await clients.read(key) || await clients.read(key, true);
  const answered = await Promise.all(clients.keys.map((key) => insist(() => read(key))));
  if (answered.includes(false)) return { why: `under ${id} as the leader ${answered.filter((one) => !one).length} of ${answered.length} keys could not be read` };
  if (await insist(() => clients.write(clients.keys[0] ?? ''))) return null;
  const refuses = await read(clients.keys[0] ?? '');
  return { why: `under ${id} as the leader no write was acknowledged${refuses ? ', though reads were answered' : ''}`, refuses };
}

/** Reads all keys after the writes have stopped, once per node, since clients rotate through the nodes. */
export async function readInTheEnd({ members }: Cluster, clients: Clients, old: OldKeys): Promise<void> {
  await after(SETTLE_MS);
  clients.settle();
  for (const _ of members) await Promise.all(clients.keys.map((key) => clients.read(key)));
  if (old.answers.length === 0) await old.read(null);
}

/**
 * Describes a node that does not catch up with the highest applied index. Null if all do, or without "applied" in the
 * file.
 */
export async function lagging(cluster: Cluster): Promise<string | null> {
  const { applied } = cluster.file;
  if (applied === undefined) return null;
  const indexOf = async (member: Member): Promise<number> => Number.parseInt((await cluster.run(applied, member)).stdout, 10) || 0;
  const goal = greatest(await Promise.all(cluster.members.map(indexOf)));
  const late = await Promise.all(cluster.members.map(async (member) => {
    for (const deadline = performance.now() + patient(LEAD_MS); ; await after(AGAIN_MS)) {
      const index = await indexOf(member);
      if (index >= goal) return null;
      if (performance.now() > deadline) return `${member.id} has applied its log only up to index ${index}, while another node had reached ${goal}`;
    }
  }));
  return late.find((one) => one !== null) ?? null;
}
