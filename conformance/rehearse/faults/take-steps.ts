/** Executes the steps of a timetable on processes, links and directories, and records which of them had an effect. */
import { setTimeout as after } from 'node:timers/promises';
import { Draws } from '../../shared/faults/draws.js';
import type { Clients } from '../clients/clients.js';
import type { Cluster, Member } from '../cluster/cluster.js';
import { roundsOf } from '../config/schema.js';
import { configurationsOf } from '../cluster/configurations.js';
import { copyDirectory } from '../cluster/copy.js';
import { notReplaced } from '../checks/election.js';
import type { Load } from '../cluster/load.js';
import { stagesOf } from './plans.js';
import { tellingLine } from '../cluster/log-lines.js';
import { restore, type Fault } from './restore.js';
import { Restarts, type Halt } from './restarts.js';
import { KINDS, needsLinks, needsOwnClient, type Does, type Step } from './steps.js';
import type { LoneClient, Store, Told } from '../clients/store-calls.js';
import type { Span } from '../report/timeline.js';

const POLL_MS = 50;
/** The timeout for asking who leads. After it, the fault hits the last known leader. */
const LEADER_MS = 200;
/** Slow links end this long after the last cutover request was answered. */
const SETTLED_MS = 3_000;

interface Context {
  readonly cluster: Cluster;
  readonly clients: Clients;
  readonly store: Store;
  readonly answers: Answered[];
  /** Receives the time span of each finished fault. */
  readonly faults: Span[];
  readonly happened: (what: string) => void;
  /** For a run without a cutover, the milliseconds to wait in its place; otherwise null. */
  readonly instead: number | null;
  readonly seed?: number;
  /** Without it, no failure is attributed to machine load. */
  readonly load?: Pick<Load, 'lost'>;
}

/** Counts the attempts and the effective steps of one kind. `missed` says why the last ineffective one was so. */
interface Effect { readonly does: Does; hits: number; tries: number; missed: string | null }

export class Steps {
  readonly #context: Context;
  /** The nodes whose directories were copied. */
  readonly #copied = new Map<Member, string>();
  /** The operator's pending requests, and the queue of steps that run one at a time. */
  readonly #requests = new Set<Promise<unknown>>();
  #operator: Promise<unknown> = Promise.resolve();

  readonly #restarts: Restarts;
  /** The first cutover request of the timetable. */
  #first: Step | undefined;
  #slow = false;
  /** The time at which the last slow link ended; Infinity while one is slow. */
  #quietSince = 0;
  readonly #effects = new Map<string, Effect>();
  readonly #clients = new Map<Step, { readonly at: Member | null; readonly ask: LoneClient }>();

  /** The faults after which a quorum elected no new leader. */
  readonly unled: string[] = [];

  constructor(context: Context) {
    this.#context = context;
    this.#restarts = new Restarts({ cluster: context.cluster, happened: context.happened, quietSince: () => this.#quietSince, now: () => context.clients.now });
  }

  /** The restart from which a node did not come back, or null. */
  get halt(): Halt | null {
    return this.#restarts.halt;
  }

  /** Is a fault in progress? */
  get busy(): boolean {
    return this.#restarts.faults > 0 || this.#quietSince === Infinity;
  }

  /** The rounds of restarts that are done. */
  get rounds(): readonly Span[] {
    return this.#restarts.rounds;
  }

  /** Starts the separate clients that some requests need, ahead of time. */
  async prepare(steps: readonly Step[]): Promise<void> {
    this.#first = steps.find(({ does }) => does === 'cutover');
    this.#slow = steps.some(({ does }) => does === 'slow');
    await Promise.all(steps.filter(needsOwnClient).map(async (step) => {
      const at = this.#membersOf(step)[0] ?? null;
      this.#clients.set(step, { at, ask: await this.#context.store.loneClient(at) });
    }));
  }

  /** Explains each kind of step that went untested: none of its steps had an effect, or most key rotations failed. */
  get missed(): readonly string[] {
    return [...this.#effects.values()].flatMap(({ does, hits, tries, missed }) => missed !== null && (hits === 0 || (does === 'rotate' && 2 * hits < tries)) ? [tries === 1 ? missed : `${tries - hits} of ${tries} times: ${missed}`] : []);
  }

  take(step: Step): Promise<void> {
    if (step.does === 'cutover') return this.#asOperator(this.requestCutover(step));
    if (step.does === 'rotate' || step.does === 'encrypt-storage') return this.#asOperator(this.#take(step));
    if (step.does === 'slow') return this.#take(step);
    if (!KINDS[step.does].inTurn && !step.inTurn) return this.#restarts.between(() => this.#take(step));
    const turn = this.#operator.then(() => Promise.all(this.#requests)).then(() => this.#restarts.between(() => this.#take(step)));
    this.#operator = turn;
    return turn;
  }

  async #asOperator(work: Promise<unknown>): Promise<void> {
    this.#requests.add(work);
    await work;
    this.#requests.delete(work);
  }

  /** Counts a step. @param missed why it had no effect, or null if it had one */
  #effect({ does, to }: Step, missed: string | null): void {
    const effect = this.#effects.get(`${does} ${to}`) ?? { does, hits: 0, tries: 0, missed: null };
    this.#effects.set(`${does} ${to}`, effect);
    effect.tries += 1;
    if (missed === null) effect.hits += 1;
    else effect.missed = missed;
  }

  async #take(step: Step): Promise<void> {
    const { cluster, happened, store } = this.#context;
    if (step.to === 'leader' || step.to === 'follower') {
      // The leader may have changed since the last poll.
      const leader = await Promise.race([store.leader(), after(LEADER_MS, null, { ref: false })]);
      cluster.leader = cluster.member(leader ?? '') ?? cluster.leader;
    }
    const named = this.#membersOf(step);
    // A node that another fault has killed is restarted by that fault. Its links can still be cut or delayed.
    const members = needsLinks(step) ? named : named.filter(({ running }) => running !== null);
    const nobody = named.length === 0 ? 'the leader was unknown' : `${named.map(({ id }) => id).join(', ')} is down`;
    if (step.to !== '' && members.length === 0) {
      this.#effect(step, `skipped, since ${nobody}: ${KINDS[step.does].text(step)}`);
      return happened(`skipped, since ${nobody}: ${KINDS[step.does].text(step)}`);
    }
    const ids = members.map(({ id }) => id);
    const links = (change: Parameters<typeof cluster.links.each>[1]): void => cluster.links.each(ids, change);
    const name = ids.length === cluster.members.length ? 'all nodes' : ids.join(', ');
    switch (step.does as Exclude<Does, 'cutover'>) {
      case 'kill':
        return this.#effect(step, await this.#fault(`${name} killed`, step, members, () => Promise.all(members.map((member) => cluster.kill(member))), () => Promise.all(members.map((member) => cluster.startNode(member)))));
      case 'freeze':
        return this.#effect(step, await this.#fault(`${name} frozen`, step, members, () => members.forEach((member) => cluster.freeze(member, true)), () => members.forEach((member) => cluster.freeze(member, false))));
      case 'isolate': {
        let around: readonly string[] = [];
        const missed = await this.#fault(`${name} isolated`, step, members, () => links((way) => way.cut()), () => {
          around = cluster.links.around(ids);
          links((way) => way.mend());
        });
        return this.#effect(step, around.length === 0 ? missed : `${name} was not isolated: ${around.join(', ')}`);
      }
      case 'slow':
        this.#quietSince = Infinity;
        await this.#fault(`links slow by ${step.by ?? 0} ms`, step, [], () => links((way) => { way.delayMs = (step.by ?? 0) / 2; }), () => links((way) => { way.delayMs = 0; }));
        this.#quietSince = performance.now();
        return;
      case 'copy':
        for (const member of members) {
          cluster.freeze(member, true);
          copyDirectory(member.dir, `${member.dir}.copy`);
          cluster.freeze(member, false);
          this.#copied.set(member, `${member.dir}.copy`);
          this.#effect(step, null);
          happened(`the directory of ${member.id} is copied`);
        }
        return;
      case 'restore':
        for (const [member, copy] of this.#copied) {
          const fault: Fault = (what, begin, end) => this.#fault(what, { at: 0, does: 'restore', to: '', lasts: 0 }, [], begin, end);
          this.#effect(step, await restore(member, copy, { ...this.#context, fault, snapshot: step.snapshot === true }));
        }
        return;
      case 'join':
        return await this.#join(step);
      case 'compact':
        return void await Promise.all(members.map((member) => this.#command(step, 'compact', member)));
      case 'rotate':
      case 'encrypt-storage':
        return await this.#command(step, step.does === 'rotate' ? 'rotate' : 'encrypt_storage');
    }
  }

  async requestCutover(step?: Step): Promise<boolean> {
    const { cluster: { file }, clients, answers, happened } = this.#context;
    const lone = step && this.#clients.get(step);
    const before = answers.find((answer) => answer.done);
    happened(this.#context.instead !== null ? 'this run skips the cutover here' : file.restart !== undefined ? `the nodes are restarted, ${file.downtime === true ? 'all at once' : 'one after the other'}` : `the cutover is requested${lone?.at == null ? '' : ` at ${lone.at.id}`}`);
    const start = clients.now;
    const { done, said } = await this.#cutOver(step);
    answers.push({ start, end: clients.now, done, said });
    happened(`${file.restart !== undefined && file.cutover === undefined ? 'the restarts are over' : 'the request is answered'}: ${said}`);
    if (step !== undefined && step.lasts > 0) this.#effect(step, done ? 'each client got its answer before it was killed' : null);
    else if (step !== undefined && step !== this.#first) this.#effect(step, before === undefined ? null : 'the cutover was over before it was requested again');
    return done;
  }

  async #cutOver(step?: Step): Promise<Told> {
    const { cluster: { file, members }, store, instead, seed = 0 } = this.#context;
    if (instead !== null) return await after(instead, { done: true, said: 'this run has no cutover' });
    const rounds = roundsOf(file).length;
    const late = rounds === 0 ? null : await this.#restarts.all(step?.how && stagesOf(step.how, rounds, members.map(({ id }) => id), new Draws(seed, step.how)));
    if (late !== null) return { done: false, said: late };
    if (file.cutover === undefined) return { done: true, said: configurationsOf(members) };
    const lone = step && this.#clients.get(step);
    return lone === undefined ? await store.cutover() : await lone.ask(step?.lasts ?? 0);
  }

  #membersOf({ does, to }: Step): readonly Member[] {
    const { cluster } = this.#context;
    if (to === 'all' || does === 'slow' || does === 'compact') return cluster.members;
    const one = to === 'leader' ? cluster.leader : to === 'follower' ? cluster.members.find((member) => member !== cluster.leader && member.running !== null) : cluster.member(to);
    return one == null ? [] : [one];
  }

  /**
   * Runs a fault from `begin` to `end`.
   * @param hit the affected nodes
   * @param end resolves to whether each restarted node is ready
   * @returns why the fault had no effect, or null
   */
  async #fault(what: string, step: Step, hit: readonly Member[], begin: () => unknown, end: () => Promise<readonly boolean[]> | void): Promise<string | null> {
    const { clients, faults, happened, answers, instead } = this.#context;
    const from = clients.now;
    const done = answers.find((answer) => answer.done);
    happened(what);
    await begin();
    if (step.does === 'slow') await this.#overSoon(from + step.lasts);
    else await after(step.lasts);
    const [leader] = hit;
    const unled = step.to === 'leader' && leader !== undefined ? await notReplaced(leader, this.#context, from) : null;
    if (unled !== null) happened(unled);
    const ready = await end() ?? [];
    happened(ready.includes(false) ? `not ready again: ${what}` : `over: ${what}`);
    faults.push({ what, from, until: clients.now });
    // A missing election is excused by a second fault, slow links or machine load.
    if (unled !== null && this.#restarts.faults === 1 && !this.#slow && !this.#wasOverloaded(from)) this.unled.push(`${what}: ${unled}`);
    else if (unled !== null) return `${what}: ${unled}`;
    const within = step.after === undefined && this.#first !== undefined && step.at >= this.#first.at;
    return within && done !== undefined && instead === null ? `${what} ${((from - done.end) / 1000).toFixed(2)} s after the cutover had finished, not during it` : null;
  }

  async #overSoon(deadline: number): Promise<void> {
    const { clients, answers, instead } = this.#context;
    const settled = (): boolean => instead === null && this.#requests.size === 0 && (answers.at(-1)?.end ?? Infinity) + SETTLED_MS < clients.now;
    while (clients.now < deadline && !settled()) await after(POLL_MS);
  }

  /** Was more than half of the time since `from` lost to machine load? */
  #wasOverloaded(from: number): boolean {
    const { clients: { now }, load } = this.#context;
    return load !== undefined && load.lost(from, now) * 2 > now - from;
  }

  async #command(step: Step, name: 'rotate' | 'encrypt_storage' | 'compact', member?: Member): Promise<void> {
    const { cluster, store, happened } = this.#context;
    const what = `"${name}"${member === undefined ? '' : ` at ${member.id}`}`;
    happened(what);
    const { done, said } = name === 'encrypt_storage' ? await store.encryptStorage() : await cluster.run(cluster.file[name] ?? '', member).then(({ code, output }) => ({ done: code === 0, said: tellingLine(output) }));
    happened(`${what} ${done ? 'is done' : `has failed: ${said}`}`);
    this.#effect(step, done ? null : `${what} has failed: ${said}`);
  }

  async #join(step: Step): Promise<void> {
    const { cluster, happened } = this.#context;
    happened('a new node is started, and added');
    const { id, said } = await cluster.join();
    happened(said === null ? `${id} has joined` : `${id} has not joined: ${said}`);
    this.#effect(step, said === null ? null : `${id} has not joined: ${said}`);
  }
}

/** An answer to a request for the cutover. */
export interface Answered { readonly start: number; readonly end: number; readonly done: boolean; readonly said: string }
