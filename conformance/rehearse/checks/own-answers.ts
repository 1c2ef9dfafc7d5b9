/**
 * Each node answers for itself. Clients ask the nodes in turn, and many go on to the next one when a node refuses: so the others may hide a node that does not apply
 * what it gets. A client that knows only that node shows it, also after the node was away while others wrote.
 */
import { Draws } from '../../shared/faults/draws.js';
import { count } from '../../../spec/common/text.js';
import type { Clients } from '../clients/clients.js';
import type { Cluster, Member } from '../cluster/cluster.js';
import { withProgress } from '../cluster/waits.js';
import { readAll, type Lost, type OldKeys } from './old-keys.js';
import { storeOf } from '../clients/store.js';

/** So many keys show whether nodes answer for themselves at all; so many are written while one is away. */
const [SAMPLE, MISSED] = [5, 20];
const REFUSES_MS = 20_000;
/** With fewer nodes the others cannot confirm a write alone. */
const MAJORITY = 3;
/** What a healthy follower says where only the leader answers. */
const REDIRECTS = /^status 30[1278]\b|^MOVED |not (the |a )?leader/i;

export interface OwnAnswers {
  /** What nodes refused or had wrong, asked alone. */
  readonly wrong: readonly { readonly what: string; /** It may only have been late. */ readonly late: boolean }[];
  /** Each was asked while it led: the others leave answers to their leader, as some stores do. */
  readonly leading: boolean;
  /** The node that has missed writes, if one has; and why it did not come back. */
  readonly missed: string | null;
  readonly away: string | null;
}

/** What is wrong with the answers of one node; null: nothing. @param final a refusal that waiting would not change */
async function askAlone(cluster: Cluster, member: Member, values: ReadonlyMap<string, string | null>, final?: RegExp): Promise<OwnAnswers['wrong'][number] | null> {
  let said = 'nothing';
  const store = storeOf(cluster, (last) => { said = last; }, member);
  const read = async (): Promise<readonly Lost[]> => {
    let { lost } = await readAll(store, values);
    // A store may refuse for a while, after an election for instance. Only what it goes on to refuse counts.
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

/** Does each node answer for itself before the change? Where only the leader does, the others are right to refuse. */
export async function answerAlone(cluster: Cluster, old: OldKeys): Promise<boolean> {
  const sample = new Map([...old.values].slice(0, SAMPLE));
  const all = await Promise.all(cluster.members.map((member) => askAlone(cluster, member, sample, REDIRECTS)));
  return sample.size > 0 && all.every((wrong) => wrong === null);
}

/** Asks each node while it leads. The leader may change meanwhile: then nothing is known. */
export const askLeaders = (cluster: Cluster, old: OldKeys, leads: () => Promise<string | null>): { readonly ask: (member: Member) => Promise<void>; readonly found: OwnAnswers } => {
  const wrong: OwnAnswers['wrong'][number][] = [];
  const ask = async (member: Member): Promise<void> => {
    const said = await askAlone(cluster, member, old.values);
    if (said !== null && await leads() === member.id) wrong.push(said);
  };
  return { ask, found: { wrong, leading: true, missed: null, away: null } };
};

/** Asks each node for all keys, after one node has missed some writes. The clients have stopped writing by then. */
export async function ownAnswers(cluster: Cluster, clients: Clients, old: OldKeys, seed: number, happened: (what: string) => void): Promise<OwnAnswers> {
  const { file, members } = cluster;
  // Without a new leader it takes less time.
  const away = members.length < MAJORITY ? null : new Draws(seed, 'who is away').pick(members.filter((member) => member !== cluster.leader));
  if (away !== null) {
    happened(`${away.id} is killed, and misses some writes`);
    await cluster.kill(away);
    const more = (): Promise<boolean> => withProgress(cluster.tell, () => `writing ${MISSED} more keys`, old.more(MISSED));
    const written = await more();
    // Without these entries in their logs the others have to send a snapshot.
    const { compact } = file;
    if (compact !== undefined && written) await Promise.all(members.filter((member) => member !== away).map((member) => cluster.run(compact, member)));
    const late = await cluster.ready(away) ?? await cluster.healthy();
    if (late !== null) return { wrong: [], leading: false, missed: away.id, away: late.why };
    happened(`${away.id} is back${written ? '' : '; the others acknowledged no write without it'}`);
    // A node may have taken a snapshot, and not apply what comes after it.
    await more();
  }
  const last = new Map(clients.calls.flatMap(({ key, does, value, start }) => does === 'read' && start >= clients.settled ? [[key, value] as const] : []));
  const lost = new Set(old.answers.flatMap((answers) => answers.lost.map(({ key }) => key)));
  const values = new Map([...[...old.values].filter(([key]) => !lost.has(key)), ...last]);
  const wrong: OwnAnswers['wrong'][number][] = [];
  for (const member of members) {
    const said = await askAlone(cluster, member, values);
    if (said !== null) wrong.push(said);
  }
  return { wrong, leading: false, missed: away?.id ?? null, away: null };
}
