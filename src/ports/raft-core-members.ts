/**
 * Encodes and decodes the Raft core's `ConfState`, a protobuf message that lists the ids of a group's members.
 *
 * Implements nothing by itself; base/leader-role (spec/base/leader.md) leaves the members to the core.
 */
import { fieldsOf, varints } from './protobuf.js';

/** During joint consensus, `voters` has the voters of both configurations. */
export interface CoreMembers {
  readonly voters: readonly bigint[];
  readonly learners: readonly bigint[];
}

/** The field numbers of `ConfState`. The last two are set only during joint consensus. */
const [VOTERS, LEARNERS, VOTERS_OUTGOING, LEARNERS_NEXT] = [1, 2, 3, 4];

/**
 * Encodes a configuration that is not joint.
 *
 * @clause base/leader-role
 */
export function encodeMembers({ voters, learners }: CoreMembers): Uint8Array {
  const out: number[] = [];
  const varint = (value: bigint): void => {
    let left = value;
    for (; left > 0x7fn; left >>= 7n) out.push(Number(left & 0x7fn) | 0x80);
    out.push(Number(left));
  };
  for (const [field, ids] of [[VOTERS, voters], [LEARNERS, learners]] as const) {
    for (const id of ids) {
      out.push(field << 3);
      varint(id);
    }
  }
  return Uint8Array.from(out);
}

/**
 * Decodes a configuration. A voter that is being demoted still counts as a voter.
 *
 * @clause base/leader-role
 */
export function decodeMembers(bytes: Uint8Array): CoreMembers {
  const found = new Map<number, bigint[]>();
  for (const { number, value } of fieldsOf(bytes)) found.set(number, [...found.get(number) ?? [], ...typeof value === 'bigint' ? [value] : varints(value)]);
  const of = (...fields: readonly number[]): readonly bigint[] => [...new Set(fields.flatMap((field) => found.get(field) ?? []))];
  const voters = of(VOTERS, VOTERS_OUTGOING);
  return { voters, learners: of(LEARNERS, LEARNERS_NEXT).filter((id) => !voters.includes(id)) };
}
