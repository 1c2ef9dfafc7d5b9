/** Runs the nodes of a cluster file as processes, and starts, kills and freezes them. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { greatest } from '../../shared/faults/extremes.js';
import { roundsOf, type ClusterFile } from '../config/schema.js';
import { portsOf } from '../config/rules.js';
import { Links } from './links.js';
import { patient } from './patience.js';
import { Placeholders, type Values } from '../config/placeholders.js';
import { Crashes, hasCrashed, NotDriven } from './crashes.js';
import { lastWordsOf, tellingLine, type LastLines } from './log-lines.js';
import { Ports } from './ports.js';
import { Printed } from './printed.js';
import type { Processes, Result, Running } from './processes.js';
import { waitFor, type Unanswered } from './waits.js';

/** The timeouts for a node to become ready, and for a command. */
const [READY_MS, COMMAND_MS] = [90_000, 30_000];

export interface Member {
  readonly id: string;
  readonly dir: string;
  /** The first port is that of {port} and {address}. */
  readonly ports: readonly number[];
  running: Running | null;
  frozen: boolean;
  /** The round of "restart" whose command starts this node; 0 for the command "start". */
  round: number;
}

/** An unexpected exit of a node. `foreign` means a SIGKILL from outside the rehearsal. */
export interface Ended { readonly id: string; readonly why: string; readonly foreign: boolean }

export class Cluster {
  readonly members: Member[] = [];
  readonly links: Links;
  /** The last known leader. */
  leader: Member | null = null;
  readonly file: ClusterFile;
  readonly home: string;
  /** The output of the nodes. */
  readonly printed: Printed;
  /** The crashes of the client program and of commands. */
  readonly crashes = new Crashes((sentence) => this.tell(this.named(sentence)));
  /** The last output of each node that exited unexpectedly. */
  readonly lastLines: LastLines[] = [];
  /** Set once a node could not be started because its port was in use. The run then says nothing of the store. */
  portConflict: NotDriven | null = null;
  readonly #ports = new Ports();
  /** The processes that have printed "ready_text". */
  readonly #saidReady = new WeakSet<Running>();
  /** Called for each node that exits unexpectedly. */
  onEnded: (ended: Ended) => void = () => {};
  /** Receives progress messages. */
  tell: (sentence: string) => void;
  /** Returns how much of the last `ms` was lost to machine load; null while load is not measured. */
  lostOfLast: ((ms: number) => number) | null = null;
  /** The last error of "ready_command" for each node. */
  readonly #notReady = new WeakMap<Member, string>();
  readonly #processes: Processes;
  readonly #placeholders: Placeholders<Member>;
  /** The directory for the nodes' output, or null. */
  readonly #kept: string | null;

  private constructor(file: ClusterFile, home: string, processes: Processes, kept: string | null, tell: (sentence: string) => void) {
    [this.file, this.home, this.#processes, this.#kept, this.tell] = [file, home, processes, kept, tell];
    this.printed = new Printed(undefined, file.snapshot_text);
    this.links = new Links(() => new Map(this.members.flatMap(({ id, running }) => running?.child.pid === undefined || running.exit !== null ? [] : [[running.child.pid, id]])));
    this.#placeholders = new Placeholders({ file, home, members: this.members, relayOf: (id, nth) => this.links.portOf(id, nth) });
  }

  /**
   * Starts all nodes.
   * @param kept the directory for the nodes' output, or null
   * @throws NotDriven with the failed command and its output
   */
  static async start(file: ClusterFile, home: string, processes: Processes, kept: string | null, tell: (sentence: string) => void = () => {}): Promise<Cluster> {
    const cluster = new Cluster(file, home, processes, kept, tell);
    try {
      return await cluster.#begun();
    } catch (error) {
      cluster.close();
      throw error;
    }
  }

  /** Closes the proxies, and releases the ports. */
  close(): void {
    this.links.close();
    this.#ports.release();
  }

  async #begun(): Promise<this> {
    const { file } = this;
    const [nodes, each] = [file.nodes ?? 3, portsOf(file)];
    const ports = await this.#ports.reserve(nodes * each);
    for (let at = 0; at < nodes; at += 1) await this.#member(ports.slice(at * each, (at + 1) * each));
    if (file.before !== undefined) {
      const { code, output } = await this.run(file.before);
      const lastLines = [{ of: '"before"', lines: lastWordsOf(output).lines }];
      if (code !== 0) throw new NotDriven(`"before" exited with ${code ?? 'a signal'}: ${this.reason(output)}`, lastLines);
      await this.#ports.leaveToDaemons();
    }
    const late = await Promise.all(this.members.map((member) => this.ready(member, { broken: () => this.exited() })));
    const failed = late.find((one) => one !== null);
    if (failed != null) throw this.notDriven(failed.why);
    if (file.after !== undefined) await this.insist('after', file.after, patient(READY_MS));
    const unhealthy = await this.healthy();
    if (unhealthy !== null) throw this.notDriven(unhealthy.why);
    return this;
  }

  /** Builds the error for a cluster that cannot run. An exited node takes precedence over `why` as the cause. */
  notDriven(why: string): NotDriven {
    return this.portConflict ?? new NotDriven(this.exited() ?? why, [...this.lastLines, ...this.crashes.lastLines]);
  }

  /** Describes the first of these nodes that exited unexpectedly, or returns null. */
  exited(members: readonly Member[] = this.members): string | null {
    const { id, running } = members.find((one) => one.running?.exit != null && !one.running.told) ?? {};
    if (running?.exit == null) return null;
    return `${id} exited with ${running.exit.signal ?? running.exit.code}: ${this.named(running.lastWords.cause)}`;
  }

  /**
   * Waits until the command "healthy" succeeds, if the file has one.
   * @param broken returns a reason to stop waiting
   * @returns null on success
   */
  async healthy(broken?: () => string | null): Promise<Unanswered | null> {
    const { healthy } = this.file;
    return healthy === undefined ? null : await this.#repeat('healthy', healthy, patient(READY_MS), undefined, broken);
  }

  /** Repeats a command until it exits with 0. @throws NotDriven */
  async insist(name: string, command: string, ms: number, member?: Member): Promise<void> {
    const failed = await this.#repeat(name, command, ms, member);
    if (failed !== null) throw this.notDriven(failed.why);
  }

  #repeat(name: string, command: string, ms: number, member?: Member, broken?: () => string | null): Promise<Unanswered | null> {
    const ask = async (): Promise<string | null> => {
      const { code, output } = await this.run(command, member);
      return code === 0 ? null : this.reason(output);
    };
    return waitFor({
      what: `"${name}"`, ms, ask, tell: this.tell, ...broken && { overdue: this.#overdue },
      broken: () => broken?.() ?? this.exited() ?? this.crashes.fatal?.message ?? null,
    });
  }

  /** Has the ready timeout passed, not counting the time lost to machine load? */
  readonly #overdue = (waitedMs: number): boolean => this.lostOfLast !== null && waitedMs - this.lostOfLast(waitedMs) > READY_MS;

  /** Starts a node. Returns false if it exits, or is not ready in time. */
  async startNode(member: Member, command?: string, isReady?: (member: Member) => Promise<boolean>): Promise<boolean> {
    return await this.ready(member, { ...command !== undefined && { command }, ...isReady && { isReady } }) === null;
  }

  /** Starts a node, and waits until it is ready. @returns why it is not, or null */
  async ready(member: Member, { command = this.#commandOf(member), isReady = this.#isReady, broken }: { readonly command?: string; readonly isReady?: (member: Member) => Promise<boolean>; readonly broken?: () => string | null } = {}): Promise<Unanswered | null> {
    const { id } = member;
    const taken = await this.#ports.firstInUse(member.ports);
    if (taken !== null) {
      const why = `port ${taken} of ${id} was in use just before the node's start, so the store is not judged. `
        + 'Run it again. If this repeats, look for a process of the node that outlives its process group';
      this.portConflict ??= new NotDriven(why);
      return { why, broken: true };
    }
    const { ready_text: readyText = '' } = this.file;
    // Search the output as it arrives, since only its end is kept.
    let tail = '';
    this.printed.nodeIs(id, 'down');
    const running = this.#processes.start(this.fill(command, member), this.#kept === null ? null : join(this.#kept, `${id}.log`), (text) => {
      this.printed.add(id, text);
      if ((tail + text).includes(readyText)) this.#saidReady.add(running);
      tail = (tail + text).slice(-readyText.length - 1);
    });
    member.running = running;
    member.frozen = false;
    void running.ended.then(({ code, signal }) => {
      if (running.told) return;
      const { cause, lines } = running.lastWords;
      this.printed.nodeIs(id, 'down');
      this.lastLines.push({ of: id, lines: lines.map((line) => this.named(line)) });
      this.onEnded({ id, why: `${signal ?? `exit code ${code}`}: ${this.named(cause)}`, foreign: signal === 'SIGKILL' });
    });
    const late = await this.#until(member, isReady, broken);
    if (late === null) this.printed.nodeIs(id, 'up');
    return late;
  }

  #commandOf({ round }: Member): string {
    return roundsOf(this.file)[round - 1] ?? this.file.start;
  }

  readonly #isReady = async (member: Member): Promise<boolean> => {
    const { ready_text: text, ready_command: command = '' } = this.file;
    if (text !== undefined) return member.running !== null && this.#saidReady.has(member.running);
    const { code, output } = await this.run(command, member);
    this.#notReady.set(member, `"ready_command" fails (${this.reason(output)}), and the node says: `);
    return code === 0;
  };

  async #until(member: Member, holds: (member: Member) => Promise<boolean>, broken: () => string | null = () => null): Promise<Unanswered | null> {
    const { id, running } = member;
    const said = (): string => this.named(running?.lastWords.cause ?? '');
    const ended = (): string | null => running?.exit == null ? null : `${id} exited with ${running.exit.signal ?? running.exit.code}: ${said()}`;
    const ask = async (): Promise<string | null> =>
      running?.exit === null && await holds(member) ? null : `${this.#notReady.get(member) ?? ''}${said()}`;
    return await waitFor({
      what: `${id} to be ready`, ms: patient(READY_MS), tell: this.tell, ask, overdue: this.#overdue,
      broken: () => ended() ?? broken() ?? this.crashes.fatal?.message ?? null,
    });
  }

  /** Waits until `onEnded` has been called for every node that has exited so far. */
  async endsReported(): Promise<void> {
    await Promise.all(this.members.flatMap(({ running }) => running === null || (running.child.exitCode ?? running.child.signalCode) === null ? [] : running.ended));
  }

  member(id: string): Member | null {
    return this.members.find((member) => member.id === id) ?? null;
  }

  /** Starts a new node, and adds it to the cluster. `said` is the error if that fails. */
  async join(): Promise<{ readonly id: string; readonly said: string | null }> {
    const member = await this.#member(await this.#ports.reserve(portsOf(this.file)));
    const { id } = member;
    const { join: command = '', join_ready: canBeAdded } = this.file;
    // A later restart must use the same configuration as the other nodes.
    member.round = greatest(this.members.map(({ round }) => round));
    try {
      const late = await this.ready(member, { command, ...canBeAdded !== undefined && { isReady: async () => (await this.run(canBeAdded, member)).code === 0 } });
      if (late !== null) return { id, said: late.why };
      if (this.file.add !== undefined) await this.insist('add', this.file.add, patient(COMMAND_MS), member);
      const unready = canBeAdded === undefined ? null : await this.#until(member, this.#isReady);
      return { id, said: unready === null ? null : `it was added, and ${unready.why}` };
    } catch (error) {
      if (error instanceof NotDriven) return { id, said: error.message };
      throw error;
    }
  }

  async kill(member: Member): Promise<void> {
    this.printed.nodeIs(member.id, 'down');
    member.running?.signal('SIGKILL');
    await member.running?.ended;
    member.running = null;
  }

  /** Stops a node with SIGTERM, and with SIGKILL after a timeout. */
  async stop({ id, running }: Member): Promise<void> {
    if (running === null) return;
    this.printed.nodeIs(id, 'stopping');
    running.signal('SIGTERM');
    const ms = patient(COMMAND_MS);
    const timer = setTimeout(() => {
      this.tell(`${id} still runs ${Math.round(ms / 1000)} s after SIGTERM, and gets SIGKILL`);
      running.signal('SIGKILL');
    }, ms);
    await running.ended;
    clearTimeout(timer);
    this.printed.nodeIs(id, 'down');
  }

  freeze(member: Member, frozen: boolean): void {
    if (member.running === null) return;
    member.running.signal(frozen ? 'SIGSTOP' : 'SIGCONT');
    member.frozen = frozen;
  }

  async run(command: string, member?: Member, more: Values = {}, ms = COMMAND_MS): Promise<Result> {
    const { before, after } = this.file;
    // These two may start what the nodes need, such as a key server.
    const daemons = command === before || command === after;
    const result = await this.#processes.run(this.fill(command, member, more), patient(ms), daemons);
    const [entry] = Object.entries(this.file).find(([, text]) => text === command) ?? [];
    const program = entry === undefined ? 'a command' : `the command "${entry}"`;
    if (hasCrashed(result)) this.crashes.add(program, result, result.stderr);
    else this.crashes.worked(program);
    return result;
  }

  start(command: string, more: Values = {}): Running {
    return this.#processes.start(this.fill(command, undefined, more));
  }

  only(members: readonly Member[]): Values {
    return this.#placeholders.only(members);
  }

  beginningWith(number: number): Values {
    return this.#placeholders.beginningWith(number);
  }

  fill(command: string, member?: Member, more: Values = {}): string {
    return this.#placeholders.fill(command, member, more);
  }

  /** Picks the line of some output that best explains a failure. */
  reason(output: string): string {
    return this.named(tellingLine(output));
  }

  /** Replaces the addresses of nodes in a text with their ids. */
  named(text: string): string {
    return text.replace(/(?:(?:localhost|ip6-localhost)?(?<!\/)\/)?(?:127\.0\.0\.1|localhost|\[::1\]|\[::ffff:127\.0\.0\.1\])["']?[:,]\s?(\d{2,5})\b/g, (all, port: string) =>
      this.members.find(({ id, ports }) => ports.some((own, nth) => own === Number(port) || this.links.portOf(id, nth) === Number(port)))?.id ?? all);
  }

  async #member(ports: readonly number[]): Promise<Member> {
    const id = `n${this.members.length + 1}`;
    const member: Member = { id, dir: join(this.home, id), ports, running: null, frozen: false, round: 0 };
    mkdirSync(member.dir, { mode: 0o700 });
    await this.links.add(member);
    this.members.push(member);
    return member;
  }
}
