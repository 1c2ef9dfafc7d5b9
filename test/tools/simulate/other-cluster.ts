/** The directories of another cluster with the same member names, the same KEK and the same keys of clients. */
import { Kek } from '../../../src/base/kek.js';
import { designOf } from '../../../src/node/design.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { KEY_LENGTH } from '../../../src/ports/aead.js';
import { bundledCore } from '../../../src/ports/raft-core-module.js';
import { SimulatedGroup } from './group.js';
import { KEYS } from './keys.js';
import type { DiskImage } from './machine.js';
import { World } from './world.js';

export type Directories = ReadonlyMap<string, DiskImage>;

/** Longer than the log of a simulated group. */
const WRITES = 150;
const PATIENCE_MS = 60_000;
const made = new Map<string, Promise<Directories>>();

/** @param terms so many elections it has had. The same arguments give the same directories */
export function otherCluster(voters: readonly string[], terms: number): Promise<Directories> {
  const key = `${voters.join()} ${terms}`;
  const directories = made.get(key) ?? run(voters, terms);
  made.set(key, directories);
  return directories;
}

async function run(voters: readonly string[], terms: number): Promise<Directories> {
  const world = new World();
  const fail = (name: string, why: unknown): never => { throw new Error(`${name} of the other cluster: ${String(why)}`); };
  const group = new SimulatedGroup({
    // No simulated group has this seed, so none has its id.
    world, seed: 2 ** 31 + terms, design: designOf(), tell: () => {}, quiet: true, options: { longestLog: 2_000 },
    kek: new Kek(nodeAead, 'simulated', new Uint8Array(KEY_LENGTH).fill(7)),
    watch: {
      watched: (design) => design, cores: () => bundledCore, gone: () => {}, settled: () => true,
      halted: fail, refusedStart: fail,
    },
  }, voters);
  const until = async (holds: () => boolean): Promise<void> => {
    if (!await world.until(holds, PATIENCE_MS, () => {})) fail('a member', 'no progress');
  };
  for (let term = 0; term < terms; term += 1) {
    for (const name of voters) group.kill(name, 'process');
    for (const name of voters) group.start(name);
    await until(() => group.leader !== null && group.nodes.every(({ groupId }) => groupId !== null));
  }
  const last = (group.leader?.standing.applied ?? 0n) + BigInt(WRITES);
  for (let nth = 0; nth < WRITES; nth += 1) {
    void group.leader?.put({ key: Buffer.from(KEYS[nth % KEYS.length] ?? ''), value: Buffer.from('of the other cluster') });
  }
  await until(() => group.nodes.every(({ standing }) => standing.applied >= last));
  let open = voters.length;
  for (const node of group.nodes) void node.close().then(() => { open -= 1; });
  await until(() => open === 0);
  return new Map([...group.members].map(([name, { machine }]) => [name, machine.image()]));
}
