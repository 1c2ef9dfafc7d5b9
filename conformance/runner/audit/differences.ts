/**
 * How a replica differs from its twin, a fresh node that has applied the same entries (base/same-log-same-state). Pure.
 *
 * A field that the twin omits is skipped. The node may omit one only if the twin's value is empty, or if it is `chain`,
 * which a kit can lose at an install. A node's own epochs, the applied index of its sidecar, the first index of its log
 * and the body of a snapshot are never compared: they rightly depend on its past.
 */
import type { StateMessage } from '../../protocol/operations.js';
import { STATE_FIELDS, stateFieldsWith, type StateField } from '../../protocol/state-fields.js';
import { readSnapshotHeader } from '../../suite/oracle/chain.js';
import { rowDifference } from '../invariants/catch-up.js';
import type { KeyHistory } from '../invariants/key-history.js';
import { short, shortBeside } from '../invariants/watched.js';

/** The first field that differs, by its path in the answer. */
export interface Difference { readonly member: string; readonly expected: string; readonly got: string }

/** The result of applying the log up to an index on a fresh node. */
export interface Twin {
  readonly state: StateMessage;
  /** The keys as the suite reads them in the log. They show a mistake that the twin makes too. */
  readonly keys: KeyHistory;
}

/** The differences that a node's history makes legitimate. */
export interface Leeway {
  /** It has not replayed its log since a restart: its lease ceiling may be behind, and its files ahead. */
  readonly awaitsReplay: boolean;
  /** It has taken a leader's keys, which may be newer than its log (I17). */
  readonly hasResynced: boolean;
}

export const NO_LEEWAY: Leeway = { awaitsReplay: false, hasResynced: false };

type Value = string | boolean | undefined;

/** Null if the values are equal, or one is omitted. */
export function differenceIn(member: string, subject: string, due: Value, got: Value): Difference | null {
  if (due === undefined || got === undefined || due === got) return null;
  const expected = `${subject} is ${short(`${due}`)}`;
  return { member, expected, got: `${subject} is ${shortBeside(`${got}`, `${due}`)}` };
}

export function stateDifference(state: StateMessage, twin: Twin, leeway: Leeway): Difference | null {
  const due = twin.state;
  return fieldDifference('whole', state, due)
    ?? omission(state, due, leeway)
    ?? cutoverDifference(state, due, leeway)
    ?? keyDifference(state, twin.keys, leeway)
    ?? (leeway.awaitsReplay ? null : replayedDifference(state, twin));
}

/** A store that has lost a list or a number must not pass because its encoder leaves empty values out. */
function omission(state: StateMessage, twin: StateMessage, { awaitsReplay }: Leeway): Difference | null {
  const replayed: StateField[] = [...stateFieldsWith('audit', 'after-replay'), 'registry'];
  const audited = [...stateFieldsWith('audit', 'whole'), ...stateFieldsWith('audit', 'custom'), ...replayed];
  const hasEmptySidecar = isEmpty([sidecarOf(twin).cutover, twin.keys]);
  const isExempt = (field: StateField): boolean =>
    field === 'chain' || (awaitsReplay && replayed.includes(field)) || (field === 'sidecar' && hasEmptySidecar);
  const member = [...audited, ...['log', 'role'] as const]
    .find((field) => state[field] === undefined && !isEmpty(twin[field]) && !isExempt(field));
  if (member === undefined) return null;
  return { member, expected: `the state has ${STATE_FIELDS[member].subject}`, got: `the state omits "${member}"` };
}

export const isEmpty = (value: unknown): boolean =>
  typeof value === 'object' && value !== null ? Object.values(value).every(isEmpty) : !value || value === '0';

/** Compares the fields that need no code of their own. */
function fieldDifference(audit: 'whole' | 'after-replay', state: StateMessage, twin: StateMessage): Difference | null {
  const textOf = (value: unknown): Value => typeof value === 'string' ? value : JSON.stringify(value);
  return stateFieldsWith('audit', audit)
    .map((field) => differenceIn(field, STATE_FIELDS[field].subject, textOf(twin[field]), textOf(state[field])))
    .find((difference) => difference !== null) ?? null;
}

/** The fields that are right only after the replay. */
const replayedDifference = (state: StateMessage, { state: due, keys }: Twin): Difference | null =>
  fieldDifference('after-replay', state, due)
  ?? activeKeyDifference(state, keys)
  ?? registryDifference(state, due);

/** A node may have a sidecar without keys where another has none. */
const sidecarOf = ({ sidecar }: StateMessage): Partial<NonNullable<StateMessage['sidecar']>> =>
  sidecar === null ? { cutover: '0', storage: false, storage_cutover: '0' } : sidecar ?? {};

function cutoverDifference(state: StateMessage, twin: StateMessage, { awaitsReplay }: Leeway): Difference | null {
  const [got, due] = [sidecarOf(state), sidecarOf(twin)];
  // Before the replay a node may have a cutover that its twin has yet to reach (I16).
  const binding = (value: Value): Value => awaitsReplay && (value === '0' || value === false) ? undefined : value;
  return differenceIn('cutover', 'the cutover index', binding(twin.cutover), state.cutover)
    ?? differenceIn('sidecar.cutover', "the sidecar's cutover index", binding(due.cutover), got.cutover)
    ?? differenceIn('sidecar.storage', "the sidecar's flag for storage encryption", binding(due.storage), got.storage)
    ?? differenceIn('sidecar.storage_cutover', "the sidecar's storage cutover index", binding(due.storage_cutover),
      got.storage_cutover);
}

function keyDifference({ keys }: StateMessage, { brought }: KeyHistory, leeway: Leeway): Difference | null {
  if (keys === undefined) return null;
  for (const [id, purposes] of brought) {
    const key = keys.find((one) => one.id === id);
    const expected = `key ${id} is loaded as a ${purposes.join(' or ')} key`;
    if (key === undefined) return { member: 'keys', expected, got: `the sidecar has no key ${id}` };
    if (!key.loaded) return { member: 'keys', expected, got: `key ${id} is not loaded` };
    if (!purposes.includes(key.purpose)) return { member: 'keys', expected, got: `key ${id} is a ${key.purpose} key` };
  }
  const surplus = keys.find(({ id }) => !brought.has(id));
  if (surplus === undefined || leeway.awaitsReplay || leeway.hasResynced) return null;
  const expected = 'the sidecar has only the keys of applied entries that were not rejected';
  return { member: 'keys', expected, got: `the sidecar also has key ${surplus.id}` };
}

function activeKeyDifference({ keys }: StateMessage, { active }: KeyHistory): Difference | null {
  const differenceFor = (purpose: 'raft' | 'storage'): Difference | null => {
    const ids = keys?.filter((key) => key.active && key.purpose === purpose).map(({ id }) => id);
    const got = ids?.length === 0 ? 'none' : ids?.join(' and ');
    return differenceIn('keys', `the active ${purpose} key`, `${active.get(purpose) ?? 'none'}`, got);
  };
  return differenceFor('raft') ?? differenceFor('storage');
}

function registryDifference(state: StateMessage, twin: StateMessage): Difference | null {
  if (state.registry === undefined || twin.registry === undefined) return null;
  const difference = rowDifference(state, twin);
  return difference === null ? null : { member: 'registry', ...difference };
}

/** @param data a header, or a snapshot that begins with one, as hex */
export function headerDifference(data: string, twinData: string): Difference | null {
  const [got, due] = [data, twinData].map((hex) => readSnapshotHeader(Buffer.from(hex, 'hex')));
  if (!due) return null;
  if (!got) return { member: 'header', expected: 'the snapshot begins with a header', got: 'the snapshot has none' };
  return differenceIn('header', 'the lease ceiling in the snapshot header', `${due.ceiling}`, `${got.ceiling}`)
    ?? differenceIn('header', 'the cutover index in the snapshot header', `${due.cutover}`, `${got.cutover}`);
}
