/** The keys and payloads that the tables use. */
import { FIRST_KEYS } from '../scenarios/beginning.js';
import type { Payload } from '../scenarios/schema.js';

export type Purpose = 'storage' | 'raft';

/** An impostor has the id of the first key of its purpose, and other bytes. */
export const KEY_IDS: Readonly<Record<string, number>> = {
  'storage-1': 7, 'raft-1': 8, 'storage-2': 9, 'raft-2': 10, 'storage-3': 11, 'raft-3': 12,
  'storage-4': 13, 'raft-4': 14,
  'storage-impostor': 7, 'raft-impostor': 8, 'key-zero': 0,
};

export interface Writer { readonly node: string; readonly epoch: number; readonly key?: string }

/** The proposer of the entries that the suite writes. It has no registry row yet, and is never started. */
export const NEW_WRITER: Writer = { node: 'n3', epoch: 0 };
/** The bootstrap registers it under both keys. */
export const KNOWN_WRITER: Writer = { node: 'n498', epoch: 5 };
/** The registry refuses it: its row has a later epoch. */
export const STALE_WRITER: Writer = { ...KNOWN_WRITER, epoch: 4 };
/** The registry refuses it: it has the 16-bit id of the known writer. */
export const COLLIDING_WRITER: Writer = { node: 'n784', epoch: 9 };

type FieldsOf<Kind extends string> = Partial<Extract<Payload, Record<Kind, unknown>>[Kind]>;

/** It is longer than the shortest envelope, 34 bytes, so that no store can tell the two apart by their length. */
export const write = (name: string): Payload => ({ text: `${name}, a write that is as long as an envelope` });

/** That many writes, by their names: `NAME-1`, `NAME-2` and so on. */
export const writes = (name: string, count: number): Record<string, Payload> =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`${name}-${at + 1}`, write(`${name}-${at + 1}`)]));

/** 72,000 bytes, so that its length does not fit into 16 bits. No two parts are equal, so swapped chunks show. */
export const LARGE_TEXT = Array.from({ length: 720 }, (_, part) => `part ${part} of a large write`.padEnd(100, '.')).join('');

/** The longest line with that write in a log entry: the hex, and the rest of its log. */
export const LARGE_WRITE_LINE = 160_000;

/** It registers n1, n2 and the known writer under both keys, and then `fields.writers`. */
export function bootstrap(fields: FieldsOf<'bootstrap'> = {}): Payload {
  const { storage = FIRST_KEYS[0], raft = FIRST_KEYS[1], writers = [] } = fields;
  const members = [{ node: 'n1', epoch: 0 }, { node: 'n2', epoch: 0 }, KNOWN_WRITER];
  const rows = members.flatMap((member) => [storage, raft].map((key) => ({ ...member, key })));
  return { bootstrap: { ...fields, storage, raft, writers: [...rows, ...writers] } };
}

/** By default to the second key of the purpose. */
export const rotation = (purpose: Purpose, fields: FieldsOf<'rotation'> = {}): Payload =>
  ({ rotation: { key: `${purpose}-2`, purpose, proposer: NEW_WRITER, ...fields } });

/** To the first key of the purpose, under which the bootstrap has written registry rows. */
export const rotationBack = (purpose: Purpose, fields: FieldsOf<'rotation'> = {}): Payload =>
  rotation(purpose, { key: `${purpose}-1`, ...fields });

/** The fields of a `RotateDEK` request for this Raft key. */
export const newRaftKey = (key: string) =>
  ({ purpose: 2, new_dek_id: { $key: key }, wrapped_new_dek: { $wrapped: key } });

/** The cutover entry, or the storage cutover, under the first key of the purpose. */
export function cutover(purpose: Purpose, fields: FieldsOf<'cutover'> = {}): Payload {
  const body = { key: `${purpose}-1`, proposer: NEW_WRITER, ...fields };
  return purpose === 'raft' ? { cutover: body } : { storage_cutover: body };
}

export const registration = (purpose: Purpose, writer = NEW_WRITER): Payload =>
  ({ registration: { key: `${purpose}-1`, ...writer } });

/** A `ConfChange` of etcd's raftpb that adds n2. */
export const ADD_N2 = '0801100018d9b3e3aafbc0dfd908222503000000000000000508b37e07b558d9d9'
  + '0002000e6e323132372e302e302e313a37303032';
