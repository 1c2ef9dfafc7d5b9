/**
 * Queries each node directly. Many clients fail over when a node refuses, so healthy nodes can hide one that no longer
 * applies its log. A client that knows only that node exposes it, also after the node has missed writes.
 */
import { Draws } from '../../shared/faults/draws.js';
import { count } from '../../../spec/common/text.js';
import type { Clients } from '../clients/clients.js';
import type { Cluster, Member } from '../cluster/cluster.js';
import { withProgress } from '../cluster/waits.js';
import { readAll, type Lost, type OldKeys } from './old-keys.js';
import { storeOf } from '../clients/store.js';

/** The number of keys that probe whether followers serve reads, and of keys that are written while a node is down. */
const [SAMPLE, MISSED] = [5, 20];
const REFUSES_MS = 20_000;
/** The smallest cluster that keeps a quorum without one node. */
const MAJORITY = 3;
/** The errors of a healthy follower in a store where only the leader answers. */
const REDIRECTS = /^status 30[1278]\b|^MOVED |not (the |a )?leader/i;

export interface OwnAnswers {
  /** The nodes' refusals and wrong values. */
  readonly wrong: readonly { readonly what: string; /** It may only have been late. */ readonly late: boolean }[];
  /** Each node was queried while it led, since this store's followers serve no reads. */
  readonly leading: boolean;
  /** The node that was made to miss writes, if any, and why it did not come back. */
  readonly missed: string | null;
  readonly away: string | null;
}

/**
 * Reads keys from one node only.
 * @param final matches a refusal that is not retried
 * @returns the problem, or null
 */
async function queryDirectly(cluster: Cluster, member: Member, values: ReadonlyMap<string, string | null>, final?: RegExp): Promise<OwnAnswers['wrong'][number] | null> {
  let said = 'nothing';
  const store = storeOf(cluster, (last) => { said = last; }, member);
  const read = async (): Promise<readonly Lost[]> => {
    let { lost } = await readAll(store, values);
    // A store may refuse for a while, for example after an election. Only persistent refusals count.
    for (const deadline = performance.now() + REFUSES_MS; lost.length > 0 && performance.now() < deadline;) {
      if (final?.test(said) === true) break;
      ({ lost } = await readAll(store, new Map(lost.map(({ key }) => [key, values.get(key) ?? null]))));
    }
    return lost;
  };
  try {
    const what = (): string => `querying ${member.id} directly for ${count(values.size, 'key')}; its last error: ${said}`;
    const lost = await withProgress(cluster.tell, what, read());
    const [refused, other] = [lost.filter(({ got }) => got === undefined).length, lost.find(({ got }) => got !== undefined)];
    const [who, of] = [`${member.id}, queried directly,`, `of ${count(values.size, 'key')}`];
    if (other !== undefined) return { what: `${who} has ${other.got === null ? 'no' : 'another'} value for ${lost.length - refused} ${of}, ${other.key} among them`, late: false };
    return refused === 0 ? null : { what: `${who} refuses ${refused} ${of}, and says: ${said}`, late: /no answer|timeout/.test(said) };
  } finally {
    store.end();
  }
}

/** Does every node serve reads before the change? If only the leader does, followers may refuse afterwards too. */
export async function answerAlone(cluster: Cluster, old: OldKeys): Promise<boolean> {
  const sample = new Map([...old.values].slice(0, SAMPLE));
  const all = await Promise.all(cluster.members.map((member) => queryDirectly(cluster, member, sample, REDIRECTS)));
  return sample.size > 0 && all.every((wrong) => wrong === null);
}

/** Returns a check of each node while it leads. A failure is discarded if the leader has changed meanwhile. */
export const askLeaders = (cluster: Cluster, old: OldKeys, leads: () => Promise<string | null>): { readonly ask: (member: Member) => Promise<void>; readonly found: OwnAnswers } => {
  const wrong: OwnAnswers['wrong'][number][] = [];
  const ask = async (member: Member): Promise<void> => {
    const said = await queryDirectly(cluster, member, old.values);
    if (said !== null && await leads() === member.id) wrong.push(said);
  };
  return { ask, found: { wrong, leading: true, missed: null, away: null } };
};

/** Makes one node miss some writes, and then reads all keys from each node. The clients must have stopped writing. */
export async function ownAnswers(cluster: Cluster, clients: Clients, old: OldKeys, seed: number, happened: (what: string) => void): Promise<OwnAnswers> {
  const { file, members } = cluster;
  // Kill a follower, which saves an election.
  const away = members.length < MAJORITY ? null : new Draws(seed, 'who is away').pick(members.filter((member) => member !== cluster.leader));
  if (away !== null) {
    happened(`${away.id} is killed, and misses some writes`);
    await cluster.kill(away);
    const more = (): Promise<boolean> => withProgress(cluster.tell, () => `writing ${MISSED} more keys`, old.more(MISSED));
    const written = await more();
    // Compact the other logs, so that the node needs a snapshot.
    const { compact } = file;
    if (compact !== undefined && written) await Promise.all(members.filter((member) => member !== away).map((member) => cluster.run(compact, member)));
    const late = await cluster.ready(away) ?? await cluster.healthy();
    if (late !== null) return { wrong: [], leading: false, missed: away.id, away: late.why };
    happened(`${away.id} is back${written ? '' : '; the others acknowledged no write without it'}`);
    // Write again, since a node may install a snapshot and then stop applying.
    await more();
  }
  const last = new Map(clients.calls.flatMap(({ key, does, value, start }) => does === 'read' && start >= clients.settled ? [[key, value] as const] : []));
  const lost = new Set(old.answers.flatMap((answers) => answers.lost.map(({ key }) => key)));
  const values = new Map([...[...old.values].filter(([key]) => !lost.has(key)), ...last]);
  const wrong: OwnAnswers['wrong'][number][] = [];
  for (const member of members) {
    const said = await queryDirectly(cluster, member, values);
    if (said !== null) wrong.push(said);
  }
  return { wrong, leading: false, missed: away?.id ?? null, away: null };
}
