/** Requests as a careless or hostile caller sends them: well-formed ones with odd values, the same with their bytes changed, and noise. */
import type { AdminMessage, AdminRpc } from '../../src/6E-1/admin-messages.js';
import { ADMIN_RPCS } from '../../src/6E-1/admin-messages.js';
import { adminService, keyValueService } from '../../src/server/services.js';

/** Numbers from a seed (mulberry32): the same seed, the same requests. */
export function randomOf(seed: number): (below: number) => number {
  let state = seed | 0;
  return (below) => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return Math.floor(((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32 * below);
  };
}

type Random = ReturnType<typeof randomOf>;

/** A call as bytes. */
export interface RawCall {
  readonly path: string;
  readonly body: Buffer;
}

const U32 = 0xffff_ffff;
const MOST_NOISE = 300;

/** @param wrapped a key under the KEK of the node, so that some of the requests go through */
export function hostileCall(random: Random, self: bigint, wrapped: () => Uint8Array): RawCall {
  const one = <T>(...of: readonly T[]): T => of[random(of.length)] as T;
  const bytes = (length: number): Buffer => Buffer.from(Array.from({ length }, () => random(256)));
  const id = (): number => one(0, 1, 2, 3, 4, 5, 1 + random(50), U32);
  const epoch = (): number => one(0, 0, 1, 2, 0xffff, 0x1_0000, U32);
  const node = (): bigint => one(self, self, 0n, 1n, self ^ 0x1_0000n, 0xffff_ffff_ffff_ffffn);
  const key = (): Uint8Array => one(wrapped, wrapped, () => bytes(60), () => bytes(0), () => bytes(5_000))();
  const writer = (): AdminMessage<'WriterRegistryEntry'> => ({ fullNodeId: node(), localEpoch: epoch() });
  const writers = (): readonly AdminMessage<'WriterRegistryEntry'>[] => Array.from({ length: one(0, 1, 1, 1, 2, 9) }, writer);
  const proposer = (): { proposerNodeId: bigint; proposerLocalEpoch: number } => ({ proposerNodeId: node(), proposerLocalEpoch: epoch() });
  const requests = {
    GetCapability: () => ({}), GetSidecarState: () => ({}),
    BootstrapEncryption: () => ({ storageDekId: id(), raftDekId: id(), wrappedStorageDek: key(), wrappedRaftDek: key(), writerBatch: writers() }),
    RotateDEK: () => ({ purpose: one(0, 1, 2, 1, 2, 3), newDekId: id(), wrappedNewDek: key(), ...proposer() }),
    RegisterEncryptionWriter: () => ({ dekId: id(), writers: writers() }),
    ResyncSidecar: () => ({ callerFullNodeId: node() }),
    EnableStorageEnvelope: proposer, EnableRaftEnvelope: proposer,
  } satisfies Record<AdminRpc, () => object>;

  const calls = [
    ...(Object.keys(ADMIN_RPCS) as AdminRpc[]).map((rpc) => (): RawCall => {
      const { path, requestSerialize } = adminService.definition[rpc];
      return { path, body: (requestSerialize as (request: object) => Buffer)(requests[rpc]()) };
    }),
    (): RawCall => ({ path: keyValueService.definition.Put.path, body: keyValueService.definition.Put.requestSerialize({ key: bytes(random(5)), value: bytes(random(MOST_NOISE)) }) }),
    (): RawCall => ({ path: keyValueService.definition.Get.path, body: keyValueService.definition.Get.requestSerialize({ key: bytes(random(5)) }) }),
  ];
  const { path, body } = one(...calls)();
  switch (random(4)) {
    case 0: return { path, body: mutated(body, random) };
    case 1: return { path: random(50) === 0 ? `/EncryptionAdmin/${random(1_000)}` : path, body: bytes(random(MOST_NOISE)) };
    default: return { path, body };
  }
}

/** A few bytes changed, and now and then cut short or made longer. */
function mutated(body: Buffer, random: Random): Buffer {
  const changed = Buffer.from(body);
  for (let times = 1 + random(4); times > 0 && changed.length > 0; times -= 1) changed[random(changed.length)] = random(256);
  const rest = changed.subarray(0, random(3) === 0 ? random(changed.length + 1) : changed.length);
  return random(3) === 0 ? Buffer.concat([rest, rest.subarray(random(rest.length + 1))]) : rest;
}
