/** Members of groups that run in this process, each with a port of its own that it keeps, and with what they log. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { freePorts } from '../../src/server/free-ports.js';
import { GroupClient } from '../../src/server/group-client.js';
import { askAll, healthOf, type GroupHealth } from '../../src/server/group-health.js';
import { addressText, type Address } from '../../src/server/listen.js';
import { startNode, type RunningNode } from '../../src/server/running-node.js';
import { CHANGE, groupService, keyValueService } from '../../src/server/services.js';

/** The directory of this test file. */
export const home = mkdtempSync(join(tmpdir(), 'cutcheck-changes-'));
export const kek = join(home, 'kek');
writeFileSync(kek, Buffer.alloc(32, 1), { mode: 0o600 });
test.after.always(() => rmSync(home, { recursive: true, force: true }));

export const PATIENCE_MS = 120_000;

/** Waits until something holds: on a busy machine that takes its time. */
export async function until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
  for (const end = performance.now() + PATIENCE_MS; !await holds(); await after(20)) if (performance.now() > end) throw new Error(`waited in vain until ${what}`);
}

interface StartOptions {
  readonly joins?: boolean;
  /** The name of the port that it takes. Default: its own. */
  readonly port?: string;
  readonly groups?: number;
  /** Its `--id`. Default: its name. */
  readonly id?: string;
}

/** Nodes of one test, each with a port of its own, and what they log. */
export class Members {
  readonly nodes = new Map<string, RunningNode>();
  readonly logged: string[] = [];
  /** Is told what a member logs, at once. */
  hears: (name: string, line: string) => void = () => {};
  readonly #folder: string;
  readonly #ports: ReadonlyMap<string, number>;

  private constructor(folder: string, ports: ReadonlyMap<string, number>) {
    this.#folder = folder;
    this.#ports = ports;
  }

  static async of(t: ExecutionContext, folder: string, names: readonly string[]): Promise<Members> {
    t.timeout(3 * PATIENCE_MS);
    const ports = await freePorts(names.length);
    const members = new Members(join(home, folder), new Map(names.map((name, at) => [name, ports[at] ?? 0])));
    t.teardown(() => members.close(...members.nodes.keys()));
    return members;
  }

  at(name: string): Address {
    return { host: '127.0.0.1', port: this.#ports.get(name) ?? 0 };
  }

  data(name: string): string {
    return join(this.#folder, name);
  }

  file(name: string): string {
    return join(this.data(name), 'members.json');
  }

  /** @param peers whom it is told of, as `--peer` has it */
  async start(name: string, peers: readonly string[], options: StartOptions = {}): Promise<RunningNode> {
    const { joins = false, port = name, groups = null, id = name } = options;
    const node = await startNode({
      data: this.data(name), kek, raftId: id, groups, listen: this.at(port), tls: null,
      tell: (line) => { this.logged.push(line); }, joins,
      log: (level, line) => {
        this.logged.push(`${level} ${name}: ${line}`);
        this.hears(name, line);
      },
      peers: peers.map((other) => ({ name: other, address: this.at(other) })),
    });
    this.nodes.set(name, node);
    return node;
  }

  client(...names: readonly string[]): GroupClient {
    return this.clientOf('a', ...names);
  }

  clientOf(group: string, ...names: readonly string[]): GroupClient {
    const [first = '', ...others] = names;
    return new GroupClient([this.at(first), ...others.map((name) => this.at(name))], { timeoutMs: PATIENCE_MS, group });
  }

  async close(...names: readonly string[]): Promise<void> {
    await Promise.all(names.map(async (name) => {
      const node = this.nodes.get(name);
      this.nodes.delete(name);
      await node?.close();
    }));
  }

  async health(...names: readonly string[]): Promise<GroupHealth> {
    const client = this.client(...names);
    try {
      return healthOf(await askAll(client.addresses, (address) => client.node(address)));
    } finally {
      client.close();
    }
  }
}

export const put = async (client: GroupClient, key: string): Promise<void> => { await client.call(keyValueService, 'Put', { key: Buffer.from(key), value: Buffer.from('v') }); };
export const change = async (client: GroupClient, what: keyof typeof CHANGE, id: string, address = ''): Promise<bigint> =>
  (await client.call(groupService, 'ChangeMembers', { change: CHANGE[what], id, address })).response.appliedIndex;

/** Starts a node with `--join`, and makes it a voter of the first group. */
export async function enter(members: Members, name: string, peer: string): Promise<void> {
  await members.start(name, [peer], { joins: true });
  await addVoter(members, name, members.client(peer));
}

/** Does what `admin add-member` does, and closes the client. */
export async function addVoter(members: Members, name: string, client: GroupClient): Promise<void> {
  await changeSoon(client, 'add', name, addressText(members.at(name)));
  await changeSoon(client, 'promote', name);
  client.close();
}

/** Repeats a change until the leader accepts it. */
export const changeSoon = (...call: Parameters<typeof change>): Promise<void> =>
  until(`the change "${call[1]} ${call[2]}" is accepted`, () => change(...call).then(() => true, () => false));
