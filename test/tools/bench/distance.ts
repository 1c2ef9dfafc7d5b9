/** A group whose members are far apart: writes to it, and a member that was away and catches up. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { CallFailed } from '../../../src/server/client.js';
import { GroupClient } from '../../../src/server/group-client.js';
import { makeKekFile } from '../../../src/server/kek-file.js';
import { addressText } from '../../../src/server/listen.js';
import { Relay } from '../../../src/server/relay.js';
import { groupService, keyValueService, type GroupView } from '../../../src/server/services.js';
import { startProcess, type NodeProcess } from '../kills/process.js';
import { within } from '../operate/steps.js';
import { median, table } from './figures.js';

/** Milliseconds there and back. */
const ROUND_TRIPS = [0, 100, 300];
const NAMES = ['n1', 'n2', 'n3'];
const [AT_ONCE, MISSED, VALUE] = [600, 1_200, Buffer.alloc(1_024, 'v')];
const SINGLE_WRITES = 9;
const LIMIT_MS = 120_000;

/** Three members. All that others send to a member goes through a relay. */
class DistantGroup {
  readonly #home: string;
  readonly #relays: ReadonlyMap<string, Relay>;
  readonly #nodes = new Map<string, NodeProcess>();

  private constructor(home: string, relays: ReadonlyMap<string, Relay>) {
    [this.#home, this.#relays] = [home, relays];
  }

  static async start(home: string, roundTripMs: number): Promise<DistantGroup> {
    makeKekFile(join(home, 'kek'));
    const relays = new Map(await Promise.all(NAMES.map(async (name) => [name, await Relay.start(null)] as const)));
    for (const relay of relays.values()) relay.delayMs = roundTripMs / 2;
    const group = new DistantGroup(home, relays);
    await Promise.all(NAMES.map((name) => group.start(name)));
    return group;
  }

  /** The system chooses its port. So it does not tell the others where it is, and they go on through the relay. */
  async start(name: string): Promise<void> {
    const peers = [...this.#relays].filter(([other]) => other !== name).flatMap(([other, { address }]) => ['--peer', `${other}=${addressText(address)}`]);
    const node = await startProcess(join(this.#home, name), ['--id', name, '--kek', join(this.#home, 'kek'), ...peers]);
    this.#nodes.set(name, node);
    const relay = this.#relays.get(name);
    if (relay !== undefined) relay.to = node.address;
  }

  async kill(name: string): Promise<void> {
    await this.#nodes.get(name)?.kill();
  }

  client(name: string): GroupClient {
    const node = this.#nodes.get(name);
    if (node === undefined) throw new Error(`${name} does not run`);
    return new GroupClient([node.address], { timeoutMs: LIMIT_MS });
  }

  async close(): Promise<void> {
    await Promise.all(NAMES.map((name) => this.kill(name)));
    for (const relay of this.#relays.values()) relay.close();
  }
}

/** Seconds of a step. */
async function seconds(step: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await step();
  return (performance.now() - began) / 1_000;
}

/** Another leader was elected under a call. */
function unanswered(error: unknown): null {
  if (error instanceof CallFailed) return null;
  throw error;
}

/** Callers beside the leader write so many values at once. */
const write = async (client: GroupClient, writes: number): Promise<void> => {
  for (let left = writes; left > 0; left -= AT_ONCE) {
    await Promise.all(Array.from({ length: Math.min(left, AT_ONCE) }, (_, at) => within(LIMIT_MS, 'a write to be confirmed', () => client.call(keyValueService, 'Put', { key: Buffer.from(`k${at}`), value: VALUE }).catch(unanswered))));
  }
};

async function measured(home: string, roundTripMs: number): Promise<readonly [one: number, many: number, back: number]> {
  const group = await DistantGroup.start(home, roundTripMs);
  try {
    const view = async (name: string): Promise<GroupView> => {
      const client = group.client(name);
      try {
        return (await client.call(groupService, 'Members', {})).response;
      } finally {
        client.close();
      }
    };
    // A leader that takes a write: the first election may be followed by another one.
    const leader = await within(LIMIT_MS, 'a leader', async () => {
      const name = (await view('n1')).members.find(({ leads }) => leads)?.id ?? 'n1';
      const first = group.client(name);
      return await write(first, 1).then(() => name, () => null).finally(() => first.close());
    });
    const client = group.client(leader);
    // The first call of a client also connects.
    const singles: number[] = [];
    while (singles.length < SINGLE_WRITES) singles.push(await seconds(() => write(client, 1)));
    const one = median(singles);
    const many = await seconds(() => write(client, AT_ONCE));
    const away = NAMES.find((name) => name !== leader) ?? '';
    await group.kill(away);
    await write(client, MISSED);
    const { applied } = await view(leader);
    await group.start(away);
    const back = await seconds(() => within(LIMIT_MS, `${away} to catch up`, async () => (await view(away)).applied >= applied || null));
    client.close();
    return [one, many, back];
  } finally {
    await group.close();
  }
}

export async function benchDistance(): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'cutcheck-bench-'));
  try {
    const rows: string[][] = [];
    for (const roundTripMs of ROUND_TRIPS) {
      const place = mkdtempSync(join(home, 'group-'));
      rows.push([`${roundTripMs} ms`, ...(await measured(place, roundTripMs)).map((figure) => figure.toFixed(2))]);
    }
    console.log(`\nA group of three whose members are so far apart, there and back; values of ${VALUE.length} bytes; seconds`);
    table(['', 'one write', `${AT_ONCE} writes at once`, `a member catches up with ${MISSED} writes`], rows);
  } finally {
    rmSync(home, { recursive: true, force: true });
  }
}
