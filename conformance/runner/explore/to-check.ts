/** Turns a difference into a check of a scenario: the reference's value of that field, as a pattern. Pure. */
import { isReason } from '../../../spec/reasons.js';
import type { ExpandedKey } from '../../suite/scenarios/expand.js';
import type { Expected, Pattern, ScenarioCheckSpec } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import { clauseOf } from './clauses.js';
import type { Difference } from './differences.js';
import { isFields, type Fields, type Value } from './normalize.js';

type Patterns = Readonly<Record<string, Pattern>>;

/** A pattern names an entry or a key where it can, since indexes and wrapped bytes change with the run. */
export interface Names { readonly log: readonly Standing[]; readonly keys: readonly ExpandedKey[] }

export function checkOf(difference: Difference, names: Names): ScenarioCheckSpec {
  const expect = expectationOf(difference, names);
  const says = 'The node answers as the reference does.';
  return { check: 'as-the-reference', clause: clauseOf(difference), says, expect };
}

function expectationOf(difference: Difference, names: Names): Expected {
  const { path, expected, got, kind } = difference;
  const [message, field = ''] = path;
  const isZeroField = message === 'response' && field !== 'members' && path.length === 2 && expected === undefined;
  if (isZeroField) return { ok: { next: { response: { [field]: zeroLike(got) } } } };
  if (kind === 'ok') return { ok: path.length === 0 ? {} : patternAt(protocolPath(difference), expected, names) };
  if (kind === 'unknown') return { unknown: true };
  const listed = path.length === 0 ? ((expected as Fields)[kind] as Fields)['reasons'] : expected;
  const known = ((listed ?? []) as readonly string[]).filter(isReason);
  const reasons = known.length === 0 ? 'any' : { one_of: known };
  if (kind === 'refused') return { refused: reasons };
  const at = path.length === 0 ? ((expected as Fields)[kind] as Fields)['at'] : undefined;
  return { halted: { reasons, ...at !== undefined && { at: valuePattern('index', at, names) } } };
}

/** The protocol has the fields of an admin call below `next`. */
function protocolPath({ path, op, of }: Difference): readonly string[] {
  const isAdminCall = op.startsWith('admin') || op === 'capability' || op === 'members.add';
  return isAdminCall && of === 'answer' ? ['next', ...path] : path;
}

/** The lists that `normalize.ts` has turned into fields: for the name of an item, the pattern that identifies it. */
const LISTS: Readonly<Record<string, (name: string) => Patterns>> = {
  keys: (name) => ({ id: Number(name) }),
  registry: (name) => ({ dek_id: Number(name.split(' ')[0]), full_node_id: name.split(' ')[1] ?? '' }),
  results: (name) => ({ index: name }),
  tickets: (name) => ({ ticket: { $saved: `${name}.ticket` } }),
};

/** Absent, or the zero of the type that the store's value has. A pattern of another type would not load. */
function zeroLike(value: Value): Pattern {
  const absent = { $absent: true };
  if (typeof value === 'boolean') return { $oneOf: [absent, false] };
  if (typeof value === 'number') return { $oneOf: [absent, 0] };
  if (typeof value === 'string') return { $oneOf: [absent, /^\d+$/.test(value) ? '0' : ''] };
  if (!isFields(value)) return absent;
  // No pattern describes an empty map, so this one rules out the store's entries.
  return { $oneOf: [absent, Object.fromEntries(Object.keys(value).map((key) => [key, absent]))] };
}

function patternAt([name = '', ...rest]: readonly string[], expected: Value, names: Names): Patterns {
  const [field = ''] = rest;
  if (name in LISTS && rest.length > 0) return { [name]: listPattern(name, rest, expected, names) };
  if (name === 'response' && field === 'members') {
    return { response: { capability_summary: { $count: Number(expected ?? 0) } } };
  }
  if (rest.length > 0) return { [name]: patternAt(rest, expected, names) };

  if (name === 'halted') return { halted: expected === true ? { $not: null } : null };
  if (name === 'waits') return { waits: { $absent: expected !== true } };
  if (name === 'is' && (expected === 'cuts-over' || expected === 'waits')) {
    return { is: 'waits', cutover: { $absent: expected === 'waits' } };
  }
  if ((name === 'reasons' || name === 'members') && Array.isArray(expected)) {
    return { [name]: { $has: [...expected], $count: expected.length } };
  }
  return { [name]: expected === undefined ? { $absent: true } : valuePattern(name, expected, names) };
}

function listPattern(list: string, [name = '', ...rest]: readonly string[], expected: Value, names: Names): Pattern {
  const item = LISTS[list]?.(name) ?? {};
  if (expected === undefined && rest.length === 0) return { $none: item };
  const fields = list === 'tickets' ? { state: expected as Pattern }
    : list === 'results'
      ? { refused: { $absent: expected !== 'refused' }, ...expected !== 'refused' && { outcome: expected as Pattern } }
    : rest.length > 0 ? patternAt(rest, expected, names) : valuePattern(name, expected, names) as Patterns;
  return { $has: [{ ...item, ...fields }] };
}

const INDEX_FIELD = /^(index|applied|cutover|last|storage_cutover|\w+_index)$/;
const ENTRY_NAME = /^[a-z][a-z0-9]*(-[a-z0-9]+)*$/;

function valuePattern(name: string, expected: Value, names: Names): Pattern {
  if (isFields(expected)) {
    const defined = Object.entries(expected).filter(([, value]) => value !== undefined);
    return Object.fromEntries(defined.map(([field, value]) => [field, valuePattern(field, value, names)]));
  }
  if (typeof expected !== 'string') return expected as Pattern;
  const key = names.keys.find(({ wrapped }) => Buffer.from(wrapped).toString('hex') === expected);
  if (key !== undefined) return { $wrapped: key.name };
  const entry = INDEX_FIELD.test(name) ? names.log[Number(expected) - 1]?.entry : undefined;
  return entry !== undefined && ENTRY_NAME.test(entry) ? { $index: entry } : expected;
}
