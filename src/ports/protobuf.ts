/**
 * Reads the Raft core's protobuf messages field by field. `protobufjs` decodes whole messages, while the callers here
 * need only a few fields, and skip the entries' data.
 *
 * Implements nothing by itself; base/leader-role (spec/base/leader.md) leaves the messages to the core.
 */

const [VARINT, FIXED_64, LENGTH, FIXED_32] = [0, 1, 2, 5];

/** A field with its value: a bigint for a varint, bytes for a length-delimited field. */
export interface Field {
  readonly number: number;
  readonly value: bigint | Uint8Array;
}

/** Decodes a packed list of varints. @clause base/leader-role */
export function* varints(bytes: Uint8Array): Generator<bigint> {
  for (let at = 0; at < bytes.length;) {
    const read = varintAt(bytes, at);
    at = read.end;
    yield read.value;
  }
}

/**
 * Yields the fields of a message in order. It skips fixed-width fields, and stops at any other wire type, which the
 * core never writes.
 *
 * @clause base/leader-role
 */
export function* fieldsOf(bytes: Uint8Array): Generator<Field> {
  for (let at = 0; at < bytes.length;) {
    const tag = varintAt(bytes, at);
    const [number, wireType] = [Number(tag.value >> 3n), Number(tag.value & 7n)];
    at = tag.end;
    if (wireType === VARINT || wireType === LENGTH) {
      const { value, end } = varintAt(bytes, at);
      at = wireType === VARINT ? end : end + Number(value);
      yield { number, value: wireType === VARINT ? value : bytes.subarray(end, at) };
    } else if (wireType === FIXED_64 || wireType === FIXED_32) {
      at += wireType === FIXED_64 ? 8 : 4;
    } else {
      return;
    }
  }
}

function varintAt(bytes: Uint8Array, from: number): { readonly value: bigint; readonly end: number } {
  let value = 0n;
  for (let [at, shift] = [from, 0n]; ; at += 1, shift += 7n) {
    const byte = bytes[at] ?? 0;
    value |= BigInt(byte & 0x7f) << shift;
    if (byte < 0x80) return { value, end: at + 1 };
  }
}
