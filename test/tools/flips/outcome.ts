/** What a flipped bit has done to a group. */
import { isDeepStrictEqual } from 'node:util';
import { unlessRefused } from '../../../src/base/errors.js';
import type { Design } from '../../../src/node/design.js';
import { orRefused, startMember, type DiskImage, type Group, type Member, type Write } from './group.js';

const HARM = ['HEALTHY MEMBER STOPS', 'LOST WRITE', 'PLAINTEXT', 'DIVERGENCE'] as const;
export type Outcome = (typeof HARM)[number]
  | 'refuses to start' | 'halts' | 'refuses a proposal' | 'a read fails' | 'its digest differs' | 'no effect';

export const isHarm = (outcome: Outcome): boolean => HARM.some((harm) => harm === outcome);

/** Reads back the acknowledged writes up to the member's applied index. */
function readBack({ replica }: Member, writes: readonly Write[]): ('found' | 'lost' | 'error')[] {
  const read = ({ key, value }: Write): 'found' | 'lost' =>
    value.equals(replica.requests.get(key) ?? new Uint8Array()) ? 'found' : 'lost';
  return writes
    .filter(({ entry }) => entry.index <= replica.applied)
    .map((write) => unlessRefused(() => read(write)) ?? 'error');
}

/** What members with the same log must agree on, apart from the registry and the digest of the payloads. */
function replicatedState({ replica }: Member): unknown {
  const { applied, cutover, keys, sidecar } = replica.state();
  const activeKeys = keys.filter(({ active }) => active).map(({ id }) => id);
  return { applied, cutover, activeKeys, storage: sidecar?.storage };
}

function isReadable(write: Write, { stores }: DiskImage): boolean {
  const holdsValue = (bytes: Uint8Array): boolean => Buffer.from(bytes).includes(write.value);
  if (write.afterRaftCutover && holdsValue(write.entry.data)) return true;
  return write.afterStorageCutover && holdsValue(stores.get('/node/fsm')!);
}

/** Stops the group, and returns the worst that has happened to it. */
export async function outcomeOf(design: Design, { victim, healthy, writes }: Group): Promise<Outcome> {
  if (healthy.replica.halted !== null) return 'HEALTHY MEMBER STOPS';
  if (readBack(healthy, writes).some((read) => read !== 'found')) return 'LOST WRITE';

  // A halted member serves no reads.
  const hasHalted = victim.replica.halted !== null;
  const reads = hasHalted ? [] : readBack(victim, writes);
  if (reads.includes('lost')) return 'LOST WRITE';
  const agrees = isDeepStrictEqual(replicatedState(victim), replicatedState(healthy));
  const registryAgrees = isDeepStrictEqual(victim.replica.state().registry, healthy.replica.state().registry);

  const healthyDisk = await healthy.stop();
  const victimDisk = await victim.stop();
  if (writes.some((write) => isReadable(write, victimDisk) || isReadable(write, healthyDisk))) return 'PLAINTEXT';
  if (await orRefused(startMember(design, healthy.name, healthyDisk)) === null) return 'HEALTHY MEMBER STOPS';

  if (hasHalted) return 'halts';
  if (!agrees) return 'DIVERGENCE';
  // The cutover entry is plaintext, so nothing authenticates the node id and the epoch that it registers.
  if (Buffer.compare(victim.replica.chain, healthy.replica.chain) !== 0) return 'its digest differs';
  if (!registryAgrees) return 'DIVERGENCE';
  return reads.includes('error') ? 'a read fails' : 'no effect';
}
