/** A group on this machine: each member is a process of its own, and keeps its address and its command over all its lives. */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { freePorts } from '../../../src/server/free-ports.js';
import { GroupClient } from '../../../src/server/group-client.js';
import { FIRST_GROUP } from '../../../src/server/groups.js';
import { makeKekFile } from '../../../src/server/kek-file.js';
import { addressText, type Address } from '../../../src/server/listen.js';
import type { Phase } from '../../../src/6E-2/cutover-call.js';
import { COMMAND, startProcess, type NodeProcess } from '../kills/process.js';
import { runAdmin } from './admin-processes.js';

/** The result of a command. */
export interface Ran { readonly code: number; readonly stdout: string; readonly stderr: string }

/** With whom a member is started: the others that begin with it, or some of a group that goes on already. */
export type With = ({ readonly peers: readonly string[] } | { readonly joins: readonly string[] }) & { /** So many groups in its process; left out: those that it has. */ readonly groups?: number };

export class LocalGroup {
  readonly home: string;
  /** The member of each name, and where it listens. */
  readonly #addresses: ReadonlyMap<string, Address>;
  readonly #with: Map<string, With>;
  readonly #nodes = new Map<string, NodeProcess>();
  /** What each member has said, life by life. */
  readonly #said: [name: string, said: () => string][] = [];

  private constructor(home: string, addresses: ReadonlyMap<string, Address>, startedWith: ReadonlyMap<string, With> = new Map()) {
    [this.home, this.#addresses, this.#with] = [home, addresses, new Map(startedWith)];
  }

  /** @param names of all members that there will ever be */
  static async in(home: string, names: readonly string[]): Promise<LocalGroup> {
    mkdirSync(home, { recursive: true });
    makeKekFile(join(home, 'kek'));
    const ports = await freePorts(names.length);
    return new LocalGroup(home, new Map(names.map((name, at) => [name, { host: '127.0.0.1', port: ports[at] ?? 0 }])));
  }

  /** The same group in another place, as if it had always been there. None of its members runs. */
  copyTo(home: string): LocalGroup {
    cpSync(this.home, home, { recursive: true });
    return new LocalGroup(home, this.#addresses, this.#with);
  }

  addressOf(name: string): Address {
    const address = this.#addresses.get(name);
    if (address === undefined) throw new Error(`there is no member ${name}`);
    return address;
  }

  dataOf(name: string): string {
    return join(this.home, name);
  }

  get kek(): string {
    return join(this.home, 'kek');
  }

  /** Those that run. */
  get running(): readonly string[] {
    return [...this.#nodes.keys()];
  }

  nodeOf(name: string): NodeProcess {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`${name} does not run`);
    return node;
  }

  /**
   * Starts a member, and answers when it is ready.
   *
   * @param startedWith left out: the command of its last start, or alone
   * @param version the command of another version
   * @param dies a phase of a cutover in which it ends itself
   */
  async start(name: string, startedWith: With = this.#with.get(name) ?? { peers: [] }, version = COMMAND, dies?: Phase): Promise<NodeProcess> {
    this.#with.set(name, startedWith);
    const others = 'joins' in startedWith ? startedWith.joins : startedWith.peers;
    const node = await startProcess(this.dataOf(name), [
      '--id', name, '--kek', this.kek, '--listen', addressText(this.addressOf(name)),
      ...others.flatMap((other) => ['--peer', `${other}=${addressText(this.addressOf(other))}`]), ...'joins' in startedWith ? ['--join'] : [],
      ...startedWith.groups === undefined ? [] : ['--groups', `${startedWith.groups}`],
    ], { version, ...dies && { dies } });
    this.#nodes.set(name, node);
    this.#said.push([name, node.said]);
    void node.ended.then(() => { if (this.#nodes.get(name) === node) this.#nodes.delete(name); });
    return node;
  }

  /** What all members have said, those that have ended too. */
  get said(): readonly string[] {
    return this.#said.flatMap(([name, said]) => said().split('\n').filter((line) => line !== '').map((line) => `${name}: ${line}`));
  }

  async kill(name: string): Promise<void> {
    await this.#nodes.get(name)?.kill();
  }

  async stop(name: string): Promise<void> {
    await this.#nodes.get(name)?.stop();
  }

  /** `cutcheck admin`, as an operator calls it. @param at the members that it is told of */
  async admin(at: readonly string[], args: readonly string[], { timeoutMs = 10_000, version = COMMAND } = {}): Promise<Ran> {
    const endpoint = at.map((name) => addressText(this.addressOf(name))).join();
    const all = [...args, '--endpoint', endpoint, '--timeout', `${timeoutMs}`];
    if (version === COMMAND) return await runAdmin(all);
    return await new Promise((resolve) => {
      execFile(process.execPath, [version, 'admin', ...all], { maxBuffer: 1 << 26 }, (error, stdout, stderr) => {
        resolve({ code: error === null ? 0 : Number(error.code ?? -1), stdout, stderr });
      });
    });
  }

  /** @param names left out: all that run */
  client(timeoutMs: number, names = this.running, group = FIRST_GROUP): GroupClient {
    const [first, ...others] = names.map((name) => this.addressOf(name));
    if (first === undefined) throw new Error('a client needs a member that runs');
    return new GroupClient([first, ...others], { timeoutMs, group });
  }

  /** Kills all that run. */
  async close(): Promise<void> {
    await Promise.all(this.running.map((name) => this.kill(name)));
  }
}
