/**
 * What counts of an answer, and of what a node says of itself. The rest is the node's own: names of tickets and calls, nonces, epochs, the words of `waits`, where an
 * empty log begins, and the commit index, which a start forgets. Of the bytes of entries and of the chain the invariants say what is right.
 */
import type { AdminNextMessage } from '../../protocol/admin-operations.js';
import type { StateMessage } from '../../protocol/operations.js';
import { stateFieldsWith } from '../../protocol/state-fields.js';
import { kindOf, reasonsOf } from '../cluster/nodes.js';
import type { Moment } from '../cluster/played.js';
import type { Outcome } from '../../suite/scenarios/match.js';

/** Members by their names. Lists whose order says nothing are members by what their items are about. */
export interface Members { readonly [name: string]: Meaning }
export type Meaning = string | number | boolean | null | undefined | readonly string[] | Members;

type Ok = Readonly<Record<string, unknown>>;

const picked = (value: unknown, names: readonly string[]): Members | undefined =>
  typeof value !== 'object' || value === null ? undefined : Object.fromEntries(names.flatMap((name) => name in value ? [[name, (value as Ok)[name] as Meaning]] : []));
const entry = (value: unknown): Members | undefined => picked(value, ['index', 'term', 'form', 'key']);

/** An omitted field of a response is 0, false or empty. An entry of a map counts, whatever its value. */
const withoutZeros = (response: object): Members =>
  Object.fromEntries(Object.entries(response as Members).filter(([, value]) => !isZero(value)));

const isZero = (value: Meaning): boolean =>
  !value || value === '0' || (typeof value === 'object' && Object.keys(value).length === 0);

function next({ next: found }: Ok): Members {
  const given = found as AdminNextMessage;
  switch (given.is) {
    case 'answer': {
      const { outcome, code, reasons } = given;
      const { build_sha: _build, capability_summary: summary = [], ...response } = given.response ?? {};
      const fields = withoutZeros({ ...response, members: summary.length });
      return {
        is: 'answer', code, outcome, ...reasons !== undefined && { reasons: [...reasons].sort() },
        ...(code === 'OK' || given.response !== undefined) && { response: fields },
      };
    }
    case 'probes': return { is: 'probes', members: [...given.members].sort() };
    // Whether an entry waits for its turn, or to be applied, is one wait to the caller.
    case 'ticket': return { is: 'ticket' };
    case 'waits': return { is: given.cutover === undefined ? 'waits' : 'cuts-over' };
    case 'forward': return { is: 'forward', to: given.to };
  }
}

const call = (ok: Ok): Members => ({
  ...picked(ok, ['phase']),
  ...ok['answer'] !== undefined && { answer: picked(ok['answer'], ['is', 'index', 'already', 'reasons']) },
  waits: ok['waits'] !== undefined, ...ok['entry'] !== undefined && { entry: entry(ok['entry']) },
});

/** By the operation; of all others it counts that they were done. */
const ANSWERS: Readonly<Record<string, (ok: Ok) => Members>> = {
  'append': (ok) => ({ ...picked(ok, ['last']) }), 'apply': (ok) => ({ ...picked(ok, ['applied']), results: results(ok) }), 'role': (ok) => ({ entry: entry(ok['entry']) }), 'admit': (ok) => ({ ...entry(ok) }),
  'cutover.begin': call, 'cutover.step': call, 'cutover.poll': call, 'cutover.expire': call,
  'admin': next, 'capability': next, 'admin.poll': next, 'admin.expire': next, 'members.add': next,
  'snapshot.take': (ok) => ({ ...picked(ok, ['index', 'term']) }), 'snapshot.install': (ok) => ({ ...picked(ok, ['applied']) }), 'snapshot.header': (ok) => ({ ...picked(ok, ['header']) }),
};

/** The outcomes of the entries that were applied for the first time. */
function results({ results: given = [] }: Ok): Members {
  const all = given as readonly { readonly index: string; readonly outcome: string; readonly refused?: readonly string[] }[];
  return Object.fromEntries(all.flatMap(({ index, outcome, refused }) => outcome === 'apply' || outcome === 'skip' ? [[index, refused === undefined ? outcome : 'refused']] : []));
}

/** @param reasons the implementation's own names of reasons to those of the table */
export function meaningOf(outcome: Outcome, op: string, reasons: Readonly<Record<string, string>>): Members {
  const kind = kindOf(outcome);
  if (kind === 'ok') return { ok: ANSWERS[op]?.(outcome['ok'] as Ok) ?? {} };
  const at = kind === 'halted' ? { at: (outcome['halted'] as { readonly index?: string }).index } : {};
  return { [kind]: { ...at, reasons: reasonsOf(outcome).map((name) => (Object.hasOwn(reasons, name) ? reasons[name] : undefined) ?? name).sort() } };
}

const byName = <Item>(items: readonly Item[] | undefined, name: (item: Item) => string, members: readonly string[]): Members | undefined =>
  items && Object.fromEntries(items.map((item) => [name(item), picked(item, members)]));

const WHOLE_FIELDS = stateFieldsWith('explore', 'whole');

/** @param tickets the names of the tickets of the node in the history, by those that it gave */
export function standingOf(state: StateMessage, tickets: ReadonlyMap<string, string>): Members {
  const { halted, keys, registry, sidecar, log } = state;
  return {
    ...picked(state, WHOLE_FIELDS),
    // A halted replica proposes nothing, so its wrap switch has no effect.
    ...(halted ?? null) === null && picked(state, ['wrap']),
    ...halted !== undefined && { halted: halted !== null },
    sidecar: sidecar === null ? null : picked(sidecar, ['index', 'cutover', 'storage', 'storage_cutover']), log: picked(log, ['last']),
    keys: byName(keys, ({ id }) => `${id}`, ['purpose', 'loaded', 'active']),
    registry: byName(registry, (row) => `${row.dek_id} ${row.full_node_id}`, ['first_seen', 'last_seen']),
    tickets: state.tickets && Object.fromEntries(state.tickets.flatMap(({ ticket, state: is }) => {
      const name = tickets.get(ticket);
      return name === undefined ? [] : [[name, is]];
    })),
  };
}

/** The names that a node gave to tickets, each with that of the history. */
export function ticketOf({ op, outcome }: Moment, name: string | undefined): readonly [given: string, name: string] | null {
  const given = op === 'propose' && 'ok' in outcome ? (outcome['ok'] as { readonly ticket?: string }).ticket : undefined;
  return given === undefined || name === undefined ? null : [given, name];
}
