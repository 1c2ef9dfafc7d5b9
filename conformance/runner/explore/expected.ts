/** A difference as a check: the answer of the reference, as far as the store differs from it, in the patterns of scenarios. */
import { isReason, type Reason } from '../../../spec/reasons.js';
import type { Expected, Pattern, ScenarioCheckSpec } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import { clauseOf } from './clauses.js';
import type { Difference } from './differences.js';
import type { Meaning, Members } from './meaning.js';

const CHECK = 'as-the-reference';

/** What names stand for where the difference is. */
export interface Names {
  readonly log: readonly Standing[];
  /** The names of keys by their wrapped bytes. */
  readonly wrapped: ReadonlyMap<string, string>;
}

export const checkOf = (difference: Difference, names: Names): ScenarioCheckSpec =>
  ({ check: CHECK, clause: clauseOf(difference), says: 'The node answers as the reference does.', expect: expectedOf(difference, names) });

function expectedOf({ path, expected, kind }: Difference, names: Names): Expected {
  if (kind === 'ok') return { ok: path.length === 0 ? {} : nested(path, expected, names) };
  if (kind === 'unknown') return { unknown: true };
  const given = (path.length === 0 ? ((expected as Members)[kind] as Members)['reasons'] : expected) as readonly string[] | undefined;
  const reasons = (given ?? []).filter((reason): reason is Reason => isReason(reason));
  const which = reasons.length === 0 ? 'any' : { one_of: reasons };
  return kind === 'refused' ? { refused: which } : { halted: { reasons: which } };
}

const INDEXES: ReadonlySet<string> = new Set(['index', 'applied', 'cutover', 'last', 'applied_index', 'raft_envelope_cutover_index', 'storage_envelope_cutover_index', 'storage_cutover', 'latest_applied_index', 'leader_latest_applied_index']);
const NAMED = /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/;
const NOTHING: Pattern = { $oneOf: [{ $absent: true }, 0, '0', '', false] };

function value(name: string, expected: Meaning, { log, wrapped }: Names): Pattern {
  if (typeof expected !== 'string') return expected as Pattern;
  const key = wrapped.get(expected);
  if (key !== undefined) return { $wrapped: key };
  const entry = INDEXES.has(name) && expected !== '0' ? log.find(({ index }) => `${index}` === expected)?.entry : undefined;
  return entry !== undefined && NAMED.test(entry) ? { $index: entry } : expected;
}

/** Lists whose items go by names in a meaning, with what an item says of its name. */
const LISTS: Readonly<Record<string, (name: string) => { readonly [member: string]: Pattern }>> = {
  keys: (name) => ({ id: Number(name) }), registry: (name) => ({ dek_id: Number(name.split(' ')[0]), full_node_id: name.split(' ')[1] ?? '' }),
  results: (name) => ({ index: name }), tickets: (name) => ({ ticket: { $saved: `${name}.ticket` } }),
};

/** Of a call of the service its members are those of `next`. */
const NEXT: ReadonlySet<string> = new Set(['is', 'code', 'outcome', 'reasons', 'response', 'members', 'to']);

function nested(path: readonly string[], expected: Meaning, names: Names): { readonly [member: string]: Pattern } {
  const [name = '', ...rest] = path;
  const list = LISTS[name];
  if (list !== undefined && rest.length > 0) {
    const [item = '', ...deeper] = rest;
    const said = list(item);
    if (expected === undefined && deeper.length === 0) return { [name]: { $none: said } };
    if (name === 'tickets') return { tickets: { $has: [{ ...said, state: expected as Pattern }] } };
    if (name === 'results') return { results: { $has: [{ ...said, ...expected === 'refused' ? { refused: { $absent: false } } : { outcome: expected as Pattern, refused: { $absent: true } } }] } };
    return { [name]: { $has: [{ ...said, ...deeper.length > 0 ? nested(deeper, expected, names) : inner(expected, names) }] } };
  }
  if (rest.length > 0) return { [name]: name === 'response' && expected === undefined && rest.length === 1 ? { [rest[0] ?? '']: NOTHING } : nested(rest, expected, names) };
  if (name === 'members' && typeof expected === 'number') return { capability_summary: { $count: expected } };
  if (name === 'halted') return { halted: expected === true ? { $not: null } : null };
  if (name === 'waits') return { waits: { $absent: expected !== true } };
  if (name === 'is' && expected === 'cuts-over') return { is: 'waits', cutover: { $absent: false } };
  return { [name]: expected === undefined ? { $absent: true } : isMembers(expected) ? inner(expected, names) : value(name, expected, names) };
}

const isMembers = (meaning: Meaning): meaning is Members => typeof meaning === 'object' && meaning !== null && !Array.isArray(meaning);
const inner = (expected: Meaning, names: Names): { readonly [member: string]: Pattern } =>
  Object.fromEntries(Object.entries(isMembers(expected) ? expected : {}).filter(([, one]) => one !== undefined).map(([name, one]) => [name, isMembers(one) ? inner(one, names) : value(name, one, names)]));

/** The members of a call of the service, where the protocol has them. */
export const asAnswered = (path: readonly string[], op: string): readonly string[] =>
  (op.startsWith('admin') || op === 'capability' || op === 'members.add') && NEXT.has(path[0] ?? '') ? ['next', ...path] : path;
