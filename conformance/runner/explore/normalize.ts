/**
 * Reduces answers and states to what two correct stores have in common. Pure.
 *
 * It drops the ids of tickets and calls, nonces, epochs, the words of `waits`, the log's first index, and the commit
 * index, which a restart forgets. The invariants judge the bytes of entries, and the chain.
 */
import type { AdminNextMessage } from '../../protocol/admin-operations.js';
import type { AppliedMessage, StateMessage } from '../../protocol/operations.js';
import { stateFieldsWith } from '../../protocol/state-fields.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import { kindOf, reasonsOf } from '../cluster/nodes.js';

/** A list whose order does not matter becomes fields too, each named after its item. */
export interface Fields { readonly [name: string]: Value }
export type Value = string | number | boolean | null | undefined | readonly string[] | Fields;

export const isFields = (value: Value): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

type Reply = Readonly<Record<string, unknown>>;

/** @param reasons the published reason for each of the store's own names */
export function normalizeAnswer(outcome: Outcome, op: string, reasons: Readonly<Record<string, string>>): Fields {
  const kind = kindOf(outcome);
  if (kind === 'ok') return { ok: ANSWERS[op]?.(outcome['ok'] as Reply) ?? {} };
  const at = kind === 'halted' ? { at: (outcome['halted'] as { readonly index?: string }).index } : {};
  const published = reasonsOf(outcome)
    .map((name) => (Object.hasOwn(reasons, name) ? reasons[name] : undefined) ?? name);
  return { [kind]: { ...at, reasons: published.sort() } };
}

const WHOLE_FIELDS = stateFieldsWith('explore', 'whole');

/** @param tickets the name that the history has for each of the node's ticket ids */
export function normalizeState(state: StateMessage, tickets: ReadonlyMap<string, string>): Fields {
  const { halted, keys, registry, sidecar, log } = state;
  const named = state.tickets?.flatMap(({ ticket, state: is }) => {
    const name = tickets.get(ticket);
    return name === undefined ? [] : [[name, is] as const];
  });
  return {
    ...pick(state, WHOLE_FIELDS),
    // A halted replica proposes nothing, so its wrap switch has no effect.
    ...(halted ?? null) === null && pick(state, ['wrap']),
    ...halted !== undefined && { halted: halted !== null },
    sidecar: sidecar === null ? null : pick(sidecar, ['index', 'cutover', 'storage', 'storage_cutover']),
    log: pick(log, ['last']),
    keys: byName(keys, ({ id }) => `${id}`, ['purpose', 'loaded', 'active']),
    registry: byName(registry, (row) => `${row.dek_id} ${row.full_node_id}`, ['first_seen', 'last_seen']),
    tickets: named && Object.fromEntries(named),
  };
}

/** By operation. Of any other, only the success counts. */
const ANSWERS: Readonly<Record<string, (ok: Reply) => Fields | undefined>> = {
  'append': (ok) => pick(ok, ['last']),
  'apply': (ok) => ({ ...pick(ok, ['applied']), results: firstResults(ok) }),
  'role': (ok) => ({ entry: entryFields(ok['entry']) }),
  'admit': entryFields,
  'cutover.begin': cutoverFields, 'cutover.step': cutoverFields,
  'cutover.poll': cutoverFields, 'cutover.expire': cutoverFields,
  'admin': adminFields, 'capability': adminFields, 'admin.poll': adminFields,
  'admin.expire': adminFields, 'members.add': adminFields,
  'snapshot.take': (ok) => pick(ok, ['index', 'term']),
  'snapshot.install': (ok) => pick(ok, ['applied']),
  'snapshot.header': (ok) => pick(ok, ['header']),
};

function entryFields(entry: unknown): Fields | undefined {
  return pick(entry, ['index', 'term', 'form', 'key']);
}

function cutoverFields(ok: Reply): Fields {
  return {
    ...pick(ok, ['phase']),
    ...ok['answer'] !== undefined && { answer: pick(ok['answer'], ['is', 'index', 'already', 'reasons']) },
    waits: ok['waits'] !== undefined,
    ...ok['entry'] !== undefined && { entry: entryFields(ok['entry']) },
  };
}

function adminFields(ok: Reply): Fields {
  const next = ok['next'] as AdminNextMessage;
  switch (next.is) {
    case 'answer': {
      const { outcome, code, reasons } = next;
      const { build_sha: _build, capability_summary: summary = [], ...response } = next.response ?? {};
      const hasResponse = code === 'OK' || next.response !== undefined;
      return {
        is: 'answer', code, outcome, ...reasons !== undefined && { reasons: reasons.toSorted() },
        ...hasResponse && { response: withoutZeros({ ...response, members: summary.length }) },
      };
    }
    case 'probes': return { is: 'probes', members: next.members.toSorted() };
    case 'ticket': return { is: 'ticket' };
    case 'waits': return { is: next.cutover === undefined ? 'waits' : 'cuts-over' };
    case 'forward': return { is: 'forward', to: next.to };
  }
}

/** By index, the results of the entries that are applied for the first time. */
function firstResults({ results = [] }: Reply): Fields {
  const first = (results as readonly AppliedMessage[])
    .filter(({ outcome }) => outcome === 'apply' || outcome === 'skip');
  return Object.fromEntries(first.map(({ index, outcome, refused }) => [index, refused ? 'refused' : outcome]));
}

/** An omitted field of a response is 0, false or empty. An entry of a map counts, whatever its value. */
function withoutZeros(response: object): Fields {
  const isZero = (value: Value): boolean =>
    !value || value === '0' || (typeof value === 'object' && Object.keys(value).length === 0);
  return Object.fromEntries(Object.entries(response as Fields).filter(([, value]) => !isZero(value)));
}

function pick(value: unknown, names: readonly string[]): Fields | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  return Object.fromEntries(names.flatMap((name) => name in value ? [[name, (value as Fields)[name]]] : []));
}

function byName<Item>(
  items: readonly Item[] | undefined, nameOf: (item: Item) => string, fields: readonly string[],
): Fields | undefined {
  return items && Object.fromEntries(items.map((item) => [nameOf(item), pick(item, fields)]));
}
