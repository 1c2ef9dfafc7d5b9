/**
 * The replicated state that a log gives a correct replica, by the algorithm of spec/base/apply-entries.md. Pure.
 *
 * It is unknown from the first entry on that is malformed, borderline or in the wrong form, or that carries a key which
 * the scenario does not name. Stores may differ there, so no rule judges what follows.
 */
import { PURPOSES, type Row } from '../../suite/oracle/entries.js';
import { nodeId16 } from '../../suite/oracle/keys.js';
import { keyChange, type KeyChange } from '../../suite/oracle/read.js';
import { rowsIn } from '../../suite/oracle/rows.js';
import type { ExpandedKey } from '../../suite/scenarios/expand.js';
import { LogFold } from '../../suite/scenarios/log-fold.js';
import type { Standing } from '../../suite/scenarios/standing.js';

export type Purpose = keyof typeof PURPOSES;
export const BOTH_PURPOSES: readonly Purpose[] = ['raft', 'storage'];

export interface RegistryRow extends Row {
  readonly firstEpoch: number;
}

/** A data key of the scenario, with its wrapped bytes as hex. */
export interface NamedKey { readonly name: string; readonly id: number; readonly wrapped: string }

export interface LogState {
  /** Null before the bootstrap. */
  readonly active: Readonly<Record<Purpose, NamedKey>> | null;
  readonly keys: ReadonlyMap<number, NamedKey>;
  readonly registry: ReadonlyMap<string, RegistryRow>;
  /** The indexes of both cutovers, and of the last bootstrap or rotation. 0 if there is none. */
  readonly cutover: bigint;
  readonly storageCutover: bigint;
  readonly keyIndex: bigint;
  readonly lease: bigint;
  /** The fate of the last entry. A stale or repeated cutover entry has no effect, but is not rejected. */
  readonly verdict: 'takes-effect' | 'no-effect' | 'rejected';
}

const EMPTY: LogState = {
  active: null, keys: new Map(), registry: new Map(),
  cutover: 0n, storageCutover: 0n, keyIndex: 0n, lease: 0n, verdict: 'no-effect',
};

/** The states of the logs of one play. */
export class LogStates {
  readonly #keys: readonly NamedKey[];
  readonly #rejects: boolean;
  readonly #fold = new LogFold<Standing, LogState | null>((before = EMPTY, entry) => this.#next(before, entry));

  /** @param rejects false for the published design, whose replicas halt where repaired ones reject an entry */
  constructor(keys: Iterable<ExpandedKey>, rejects: boolean) {
    this.#keys = [...keys].map(({ name, id, wrapped }) =>
      ({ name, id, wrapped: Buffer.from(wrapped).toString('hex') }));
    this.#rejects = rejects;
  }

  /** The state after the entry at an index, by default the last. Null if it is unknown. */
  at(log: readonly Standing[], index = BigInt(log.length)): LogState | null {
    if (index > log.length) return null;
    return index === 0n ? EMPTY : this.#fold.at(log, index) ?? null;
  }

  /** The state at `from`, and after each key entry up to `to`. Null if one of them is unknown. */
  between(log: readonly Standing[], from: bigint, to: bigint): LogState[] | null {
    const first = this.at(log, from);
    const all = this.#fold.states(log).slice(Number(from), Number(to));
    if (first === null || all.includes(null)) return null;
    const changes = all.filter((_, offset) => log[Number(from) + offset]?.encryptionEntry);
    return [first, ...changes.filter((state) => state !== null)];
  }

  /** The state after a payload, given as hex. Null if it is unknown. */
  after(before: LogState, payload: string, index: bigint): LogState | null {
    const unchanged: LogState = before.verdict === 'no-effect' ? before : { ...before, verdict: 'no-effect' };
    if (/^02.{16}$/.test(payload)) {
      const lease = BigInt.asIntN(64, BigInt(`0x${payload.slice(2)}`));
      return lease > before.lease ? { ...unchanged, lease } : unchanged;
    }
    if (!/^0[3-7]/.test(payload)) return unchanged;

    const rows = rowsIn(payload);
    const change = keyChange(Buffer.from(payload, 'hex'));
    const keys = this.#keys.filter(({ wrapped }) => payload.includes(wrapped));
    const effect = rows.length === 0 ? null : change === null ? {} : effectOf(change, keys, rows, before, index);
    if (effect === null) return null;
    if (effect === 'no-effect') return unchanged;
    const registry = effect === 'rejected' ? null : withRows(before.registry, rows);
    if (effect !== 'rejected' && registry !== null) return { ...before, ...effect, registry, verdict: 'takes-effect' };
    return this.#rejects ? { ...before, verdict: 'rejected' } : null;
  }

  #next(before: LogState | null, { type, plain, form, opens, index }: Standing): LogState | null {
    if (before === null) return null;
    if (type !== 'normal' || plain === null) return this.after(before, '', index);
    const hasDueForm = before.cutover === 0n ? form === 'plain' || form === 'cutover' : form === 'sealed' && opens;
    return hasDueForm ? this.after(before, plain, index) : null;
  }
}

/** The key of a row in `registry`. Two nodes with the same low 16 bits compete for one row. */
export const rowKey = (keyId: number, node: bigint): string => `${keyId} ${nodeId16(node)}`;

/** A node's own row under a key. */
export function rowOf({ registry }: LogState, keyId: number, node: bigint): RegistryRow | undefined {
  const row = registry.get(rowKey(keyId, node));
  return row?.node === node ? row : undefined;
}

type Effect = Partial<LogState> | 'no-effect' | 'rejected' | null;

function effectOf(
  change: KeyChange, keys: readonly NamedKey[], rows: readonly Row[], before: LogState, index: bigint,
): Effect {
  const keyWith = (id: number): NamedKey | undefined => keys.find((key) => key.id === id && id !== 0);
  if (change.does === 'bootstrap') {
    return bootstrapEffect(keyWith(change.raft), keyWith(change.storage), rows, before, index);
  }

  const purpose = BOTH_PURPOSES.find((name) => PURPOSES[name] === change.purpose);
  if (!change.sound || purpose === undefined) return null;
  const { active } = before;
  if (active === null) return 'rejected';
  if (change.does !== 'rotation') {
    const field = change.does === 'cutover' ? 'cutover' : 'storageCutover';
    return before[field] === 0n && active[purpose].id === change.key ? { [field]: index } : 'no-effect';
  }

  const key = keyWith(change.key);
  if (key === undefined) return null;
  const isRebound = (before.keys.get(key.id) ?? key) !== key;
  const hasOtherPurpose = BOTH_PURPOSES.some((other) => other !== purpose && active[other].id === key.id);
  if (isRebound || hasOtherPurpose) return 'rejected';
  return { active: { ...active, [purpose]: key }, keys: new Map(before.keys).set(key.id, key), keyIndex: index };
}

function bootstrapEffect(
  raft: NamedKey | undefined, storage: NamedKey | undefined, rows: readonly Row[], before: LogState, index: bigint,
): Effect {
  if (raft === undefined || storage === undefined || raft.id === storage.id) return null;
  const registered = new Set(rows.map(({ keyId }) => keyId));
  if (registered.size !== 2 || !registered.has(raft.id) || !registered.has(storage.id)) return null;
  if (before.active !== null) return before.active.raft === raft && before.active.storage === storage ? {} : 'rejected';
  return { active: { raft, storage }, keys: new Map([[raft.id, raft], [storage.id, storage]]), keyIndex: index };
}

/** base/registration-cases. Null if a row belongs to another node, or has a later epoch. */
function withRows(before: LogState['registry'], rows: readonly Row[]): LogState['registry'] | null {
  const registry = new Map(before);
  for (const row of rows) {
    const key = rowKey(row.keyId, row.node);
    const old = registry.get(key);
    if (old !== undefined && (old.node !== row.node || old.epoch > row.epoch)) return null;
    registry.set(key, { ...row, firstEpoch: old?.firstEpoch ?? row.epoch });
  }
  return registry;
}
