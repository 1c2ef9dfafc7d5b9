/**
 * Kills, freezes and cuts off the members of groups, at random moments and at each step of a cutover, while clients write and read: no answer may be wrong, no
 * nonce may repeat, no member may halt, and in the end all members have the same.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { Draws } from '../../../conformance/shared/faults/draws.js';
import { judgeHistory } from '../../../conformance/shared/faults/history.js';
import { replicaPaths } from '../../../src/node/replica-paths.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { posixFiles } from '../../../src/ports/files-posix.js';
import { readLog, type SeenEntry } from '../../../src/server/log-reader.js';
import { Operator } from '../../../src/server/operator.js';
import { Clients } from '../../../conformance/rehearse/clients/clients.js';
import { Cluster, type Member } from '../../../conformance/rehearse/cluster/cluster.js';
import { patient } from '../../../conformance/rehearse/cluster/patience.js';
import { groupService } from '../../../src/server/services.js';
import { GroupLoad, unlessFaulted } from './group-load.js';
import { nextOperation } from './operations.js';
import { nodeCommand, processes } from './process.js';
import { differenceOf, SeenLogs } from './scan.js';
import { STEPS } from './steps.js';
import { sidecarAtPath } from '../../../src/base/sidecar-file.js';
import { readKekFile } from '../../../src/base/kek-file.js';
import { makeKekFile } from '../../../src/server/kek-file.js';

/** A group lives for so many faults, and is cut over after this part of them. */
const [FAULTS_EACH, PLAIN_PART] = [10, 0.3];
/** A fault lasts so long at the most, and writes have to come again so soon after it. */
const [LONGEST_MS, RECOVERY_MS] = [4_000, 30_000];
/** Without a word from the leader the members wait so long, or up to twice as long, until they elect another one. */
export const ELECTION_TIMEOUT_MS = 1_000;
const LOOK_MS = 10;

const KINDS = ['kill', 'kill', 'kill', 'freeze', 'isolate'] as const;
type Kind = typeof KINDS[number];

export interface GroupKillPlan {
  /** For the directories of all groups; that of one without a fault is removed. */
  readonly home: string;
  readonly kills: number;
  readonly composition: string;
  readonly seed: number;
  readonly onKill?: (done: number) => void;
  readonly onFault?: (fault: string) => void;
  /** Ends the run after the next group. */
  readonly signal?: AbortSignal;
}

export interface GroupKillReport {
  readonly groups: number;
  readonly done: Readonly<Record<Kind, number>>;
  readonly writes: number;
  readonly reads: number;
  readonly sealed: number;
  /** After the death of a leader whose followers were both well: milliseconds until a write was acknowledged that had begun later. */
  readonly recoveries: readonly number[];
  readonly faults: readonly string[];
}

type Counts = { -readonly [Part in keyof GroupKillReport]: GroupKillReport[Part] extends readonly (infer Item)[] ? Item[] : GroupKillReport[Part] } & { done: Record<Kind, number> };

export async function killGroups({ home, kills, composition, seed, onKill, onFault, signal }: GroupKillPlan): Promise<GroupKillReport> {
  const counts: Counts = { groups: 0, done: { kill: 0, freeze: 0, isolate: 0 }, writes: 0, reads: 0, sealed: 0, recoveries: [], faults: [] };
  const done = (): number => Object.values(counts.done).reduce((sum, count) => sum + count, 0);
  for (; done() < kills && signal?.aborted !== true; counts.groups += 1) {
    const directory = join(home, `group-${counts.groups + 1}`);
    mkdirSync(directory, { recursive: true });
    const before = counts.faults.length;
    const wrong = (fault: string): void => {
      counts.faults.push(fault);
      onFault?.(fault);
    };
    await new GroupRun(directory, composition, new Draws(seed + counts.groups, 'kills'), counts, { wrong, onKill: () => onKill?.(done()) }).run(Math.min(FAULTS_EACH, kills - done()));
    if (counts.faults.length === before) rmSync(directory, { recursive: true, force: true });
  }
  return counts;
}

interface Told { readonly wrong: (fault: string) => void; readonly onKill: () => void }

/** The life of one group. */
class GroupRun {
  readonly #home: string;
  readonly #composition: string;
  readonly #draws: Draws;
  readonly #counts: Counts;
  readonly #told: Told;
  readonly #logs = new SeenLogs();
  #scans = 0;
  /** What was done so far, for the reader of a fault. */
  #story = '';

  constructor(home: string, composition: string, draws: Draws, counts: Counts, told: Told) {
    [this.#home, this.#composition, this.#draws, this.#counts, this.#told] = [home, composition, draws, counts, told];
  }

  async run(faults: number): Promise<void> {
    const beforeCutover = Math.floor(faults * PLAIN_PART);
    const dies = STEPS[this.#counts.groups % STEPS.length] ?? 'proposed';
    const restarts: Promise<void>[] = [];
    let mayCutOver = false;
    const kekPath = join(this.#home, 'kek');
    makeKekFile(kekPath);
    const args = `--data {dir} --kek {home}/kek --id {id} --listen {address} --composition ${this.#composition} {peers}`;
    const cluster = await Cluster.start(
      { name: 'killed group', start: nodeCommand(args, { dies }), restart: nodeCommand(args), peer: '--peer {id}={address}', ready_text: 'ready address=' }, this.#home, processes, null,
    );
    // Only the first life of a member ends in a cutover.
    for (const member of cluster.members) member.round = 1;
    const load = new GroupLoad(cluster.members, (what) => this.#wrong(what));
    const clients = new Clients(load, this.#draws);
    cluster.onEnded = ({ id, why, foreign }) => {
      const member = cluster.member(id);
      if (!foreign || member === null) return this.#wrong(`${id} has ended: ${why}`);
      this.#did('kill', member, `when its cutover was ${dies}`);
      restarts.push(this.#measured(clients, async () => {
        await this.#scan(member);
        await this.#startAgain(cluster, member);
      }));
    };
    try {
      clients.begin();
      const operator = new Operator(load.group);
      const kek = readKekFile(nodeAead, posixFiles, kekPath);
      const operate = async (): Promise<unknown> => await unlessFaulted(() => nextOperation(kek, operator, mayCutOver), (what) => this.#wrong(what));
      await operate();
      for (let at = 0; at < faults; at += 1) {
        if (!await this.#writable(clients)) break;
        mayCutOver = at >= beforeCutover;
        const operation = operate();
        await after(this.#draws.below(300));
        // The step that its leader dies at comes first.
        if (at !== beforeCutover) await this.#fault(cluster, load, clients);
        await operation;
        await Promise.all(restarts.splice(0));
      }
      // The faults may have prevented the cutover until now, and each member may still end itself in one.
      mayCutOver = true;
      const isCutOver = async (): Promise<boolean> => ((await operator.sidecar().catch(() => null))?.raftEnvelopeCutoverIndex ?? 0n) > 0n;
      for (const deadline = clients.now + patient(RECOVERY_MS); !await isCutOver();) {
        if (clients.now > deadline) {
          this.#wrong('no cutover came to its end any more');
          break;
        }
        await operate();
        await Promise.all(restarts.splice(0));
      }
      await this.#writable(clients);
      await clients.stop();
      await Promise.all(restarts.splice(0));
      await this.#compare(cluster, load, clients);
    } finally {
      await clients.stop();
      load.close();
      await Promise.all(cluster.members.map((member) => cluster.kill(member)));
      cluster.links.close();
    }
  }

  /** One member has a fault for a while, or two have. */
  async #fault(cluster: Cluster, load: GroupLoad, clients: Clients): Promise<void> {
    const leader = await leaderOf(cluster, load);
    const first = leader !== null && this.#draws.percent(70) ? leader : this.#draws.pick(cluster.members);
    const kind = this.#draws.pick(KINDS);
    if (first === leader && kind === 'kill') return await this.#measured(clients, () => this.#suffer(cluster, kind, first));
    const others = this.#draws.percent(20) ? [this.#draws.pick(cluster.members.filter((member) => member !== first))] : [];
    await Promise.all([this.#suffer(cluster, kind, first), ...others.map((member) => this.#suffer(cluster, this.#draws.pick(KINDS), member))]);
  }

  async #suffer(cluster: Cluster, kind: Kind, member: Member): Promise<void> {
    this.#did(kind, member);
    const lasts = this.#draws.below(LONGEST_MS);
    if (kind === 'kill') {
      await cluster.kill(member);
      await this.#scan(member);
      await after(lasts);
      await this.#startAgain(cluster, member);
    } else if (kind === 'freeze') {
      cluster.freeze(member, true);
      await after(lasts);
      cluster.freeze(member, false);
    } else {
      // Clients reach it all the time.
      cluster.links.each([member.id], (way) => { way.cut(); });
      await after(lasts);
      cluster.links.each([member.id], (way) => { way.mend(); });
    }
  }

  /** Starts a member that is down. If it ended itself just when it was killed, two faults start it: the second one finds that it runs. */
  async #startAgain(cluster: Cluster, member: Member): Promise<void> {
    if (member.running?.exit === null) return;
    const late = await cluster.ready(member);
    // If it has ended, another fault has killed it, or `onEnded` has heard of it.
    if (late?.broken === false) this.#wrong(late.why);
  }

  /** The death of a leader, and how long no write was acknowledged. */
  async #measured(clients: Clients, death: () => Promise<void>): Promise<void> {
    const died = clients.now;
    const dead = death();
    if (await this.#writable(clients, died)) this.#counts.recoveries.push(clients.now - died);
    await dead;
  }

  /** Waits for a write that began after a moment. False: there was none. */
  async #writable(clients: Clients, from = clients.now): Promise<boolean> {
    for (const deadline = clients.now + patient(RECOVERY_MS); clients.now < deadline; await after(LOOK_MS)) {
      // The newest calls stand last.
      if (clients.calls.slice(-100).some(({ does, start, end }) => does === 'write' && end !== null && start >= from)) return true;
    }
    this.#wrong('no write was acknowledged any more');
    return false;
  }

  /** The log of a member that is down. */
  async #scan({ id, dir }: Member): Promise<readonly SeenEntry[]> {
    const log = await readLog(dir);
    const recorded = sidecarAtPath(posixFiles, replicaPaths(dir).sidecar).read()?.raftEnvelopeCutover;
    this.#logs.add(`${id} after ${this.#scans += 1} looks`, log, recorded);
    return log;
  }

  /** All members come to the same end, and have all that was acknowledged. */
  async #compare(cluster: Cluster, load: GroupLoad, clients: Clients): Promise<void> {
    const { members } = cluster;
    for (const member of members) {
      for (const key of clients.keys) {
        let [start, value] = [clients.now, await load.readBy(load.at(member), key)];
        // A client waits a while before it tries again to reach a member that was down.
        for (const deadline = start + patient(RECOVERY_MS); value === undefined && clients.now < deadline; await after(LOOK_MS)) [start, value] = [clients.now, await load.readBy(load.at(member), key)];
        if (value === undefined) this.#wrong(`${member.id} does not answer for ${key}, and nothing hinders it`);
        else clients.calls.push({ key, does: 'read', value, start, end: clients.now });
      }
    }
    const applied = await Promise.all(members.map(async (member) => (await new Operator(load.at(member)).capability()).appliedIndex));
    await Promise.all(members.map((member) => cluster.stop(member)));
    for (const { id, running } of members) if (running?.exit?.code !== 0) this.#wrong(`${id} ended with ${running?.exit?.signal ?? running?.exit?.code} when it was told to stop`);
    const [first = [], ...others] = await Promise.all(members.map((member) => this.#scan(member)));
    for (const [at, other] of others.entries()) {
      const difference = differenceOf(first, other, applied.reduce((least, index) => index < least ? index : least));
      if (difference !== null) this.#wrong(`n1 and ${members[at + 1]?.id} differ: ${difference}`);
    }
    for (const fault of this.#logs.faults()) this.#wrong(fault);
    const unexplained = judgeHistory(clients.calls);
    if (unexplained !== null) this.#wrong(`no order of the calls explains the answers for ${unexplained.key}: ${unexplained.why}`);
    this.#counts.writes += clients.calls.filter(({ does, end }) => does === 'write' && end !== null).length;
    this.#counts.reads += clients.calls.filter(({ does }) => does === 'read').length;
    this.#counts.sealed += this.#logs.sealed.entries;
  }

  #did(kind: Kind, { id }: Member, more = ''): void {
    this.#story = `${this.#story}${this.#story === '' ? '' : ', '}${kind} ${id}${more === '' ? '' : ` ${more}`}`;
    this.#counts.done[kind] += 1;
    this.#told.onKill();
  }

  #wrong(what: string): void {
    this.#told.wrong(`group ${this.#counts.groups + 1}, after ${this.#story || 'nothing'}: ${what}`);
  }
}

/** Who leads, as it says itself. */
async function leaderOf({ members }: Cluster, load: GroupLoad): Promise<Member | null> {
  const leads = await Promise.all(members.map(async (member) => {
    const answer = await unlessFaulted(() => load.at(member).call(groupService, 'Members', {}), () => {});
    return answer?.response.members.some(({ id, leads: does }) => does && id === member.id) === true;
  }));
  return members.find((_, at) => leads[at]) ?? null;
}
