/**
 * Says in words how an answer differs from what a check expects: lookups are resolved, entries are named, and of a list
 * or a snapshot header only the differing item or field is shown. It judges nothing; match.ts does that. Pure.
 */
import { readSnapshotHeader } from '../oracle/chain.js';
import { entryKind, entryName } from './entry-names.js';
import { kindExpected } from './follow.js';
import { judgeExpected, matchPattern, writtenOut, type MatchContext, type Outcome } from './match.js';
import type { Expected, Pattern, ScenarioCheckSpec } from './schema.js';
import { operator, OPERATORS, show, type Operator } from './words.js';

export interface Wording { readonly expected: string; readonly got: string }

type Fields = Readonly<Record<string, unknown>>;
const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
/** An object that is not a matcher or a lookup. */
const isRecord = (value: unknown): boolean => isFields(value) && operator(value as Pattern) === null;
const patternsIn = (pattern: Pattern): readonly Pattern[] => Array.isArray(pattern) ? pattern as Pattern[] : [];

export function mismatchWords(check: ScenarioCheckSpec, outcome: Outcome, context: MatchContext): Wording {
  const words = new Words(context);
  const isMet = (expect: Expected): boolean =>
    judgeExpected({ check: check.check, clause: check.clause, says: check.says, expect }, outcome, context) === null;
  const forbidden = check.never?.find(isMet);
  if (forbidden !== undefined) {
    return { expected: `anything but this: ${words.expectation(forbidden)}`, got: words.outcome(outcome, forbidden) };
  }
  const alternatives = (check.expect === undefined ? check.any_of ?? [] : [check.expect])
    .map((expected) => words.outcomeDifference(expected, outcome));
  const distinct = (texts: readonly string[]): string[] => [...new Set(texts)];
  return {
    expected: distinct(alternatives.map(({ expected }) => expected)).join('; or '),
    got: distinct(alternatives.map(({ got }) => got)).join('; '),
  };
}

/** The fields that hold the index of an entry. */
const INDEX_FIELD = /(^|[._])(index|applied|cutover|last|commit|through)$/;
/** The fields by which an item of a list is recognised, when its other fields differ. */
const IDENTIFIERS = ['ticket', 'index', 'id', 'dek_id', 'full_node_id'];

class Words {
  readonly #context: MatchContext;

  constructor(context: MatchContext) {
    this.#context = context;
  }

  outcomeDifference(expected: Expected, outcome: Outcome): Wording {
    const whole = { expected: this.expectation(expected), got: this.outcome(outcome, expected) };
    if (!(kindExpected(expected) in outcome)) return whole;
    if ('ok' in expected) return this.#difference(expected.ok, outcome['ok'], '') ?? whole;
    const { index, results } = outcome['halted'] as Fields | undefined ?? {};
    if (!('halted' in expected) || expected.halted.results === undefined) return whole;
    // A halt at another entry explains every other difference.
    if (expected.halted.at !== undefined && !this.#fits(expected.halted.at, index)) return whole;
    return this.#difference(expected.halted.results, results, 'results') ?? whole;
  }

  expectation(expected: Expected): string {
    if ('unknown' in expected) return 'the answer "unknown"';
    if ('refused' in expected) return `a refusal${reasonWords(expected.refused)}`;
    if ('halted' in expected) {
      const { at, reasons } = expected.halted;
      return `a halt${at === undefined ? '' : ` at ${this.#entry(at)}`}${reasonWords(reasons)}`;
    }
    const isEmpty = isFields(expected.ok) && Object.keys(expected.ok).length === 0;
    return isEmpty ? 'success' : `success, with ${this.#value(expected.ok, '')}`;
  }

  /** Of a successful answer, only the fields that the expectation is about. */
  outcome(outcome: Outcome, expected: Expected): string {
    const [kind, detail] = Object.entries(outcome).find(([name]) => name !== 'id') ?? [];
    const fields = isFields(detail) ? detail : {};
    const reasons = Array.isArray(fields['reasons']) ? ` (${fields['reasons'].map(String).join(', ')})` : '';
    if (kind === 'refused') return `a refusal${reasons}`;
    if (kind === 'halted') return `a halt at ${this.#entry(fields['index'])}${reasons}`;
    if (kind !== 'ok') return `the answer "${kind ?? 'nothing'}"`;
    if ('halted' in expected) return this.#noHalt(expected.halted.at, fields);
    const named = 'ok' in expected && isFields(expected.ok) ? Object.keys(expected.ok) : [];
    const shown = Object.entries(fields).filter(([name]) => named.includes(name));
    return shown.length === 0 ? 'success' : `success, with ${this.#value(Object.fromEntries(shown), '')}`;
  }

  #noHalt(at: Pattern | undefined, { results, applied }: Fields): string {
    const items = Array.isArray(results) ? results.filter(isFields) : [];
    const result = items.find(({ index }) => at !== undefined && this.#fits(at, index));
    const treatment = result === undefined ? '' : `the outcome of that entry is ${show(result['outcome'])}, and `;
    return `no halt: ${treatment}the applied index is ${show(applied).replaceAll('"', '')}`;
  }

  #fits(pattern: Pattern, value: unknown): boolean {
    return matchPattern(pattern, value, this.#context) === null;
  }

  /** The first field or item that differs; null if none does. */
  #difference(pattern: Pattern, value: unknown, path: string): Wording | null {
    if (this.#fits(pattern, value)) return null;
    const whole = { expected: this.#statement(path, pattern), got: this.#statement(path, value) };
    const [name, operand] = operator(pattern) ?? [];
    if (name === '$header') return headerDifference(this.#resolved(pattern), value) ?? whole;
    if (name !== undefined && operand !== undefined) {
      return Array.isArray(value) ? this.#listDifference(name, operand, value, path) ?? whole : whole;
    }
    if (Array.isArray(pattern) && Array.isArray(value)) {
      const items = patternsIn(pattern);
      const differing = items.slice(0, value.length)
        .map((item, at) => this.#difference(item, value[at], `${path}[${at}]`));
      return differing.find((one) => one !== null) ?? lengthDifference(path, items.length, value.length);
    }
    if (!isFields(pattern) || !isFields(value)) return whole;
    for (const [field, inner] of Object.entries(pattern as Readonly<Record<string, Pattern>>)) {
      const found = this.#difference(inner, value[field], path === '' ? field : `${path}.${field}`);
      if (found !== null) return found;
    }
    return whole;
  }

  #listDifference(name: string, operand: Pattern, items: readonly unknown[], path: string): Wording | null {
    const has = (item: unknown): string => `${path} has ${this.#item(item)}`;
    if (name === '$count') return lengthDifference(path, Number(operand), items.length);
    if (name === '$none') {
      const forbidden = items.find((item) => this.#fits(operand, item));
      return { expected: `${path} does not have ${this.#item(operand)}`, got: has(forbidden) };
    }
    if (name !== '$has' && name !== '$set') return null;
    const wanted = patternsIn(operand);
    const missing = wanted.find((pattern) => !items.some((item) => this.#fits(pattern, item)));
    const extra = items.filter((item) => !wanted.some((pattern) => this.#fits(pattern, item)));
    if (missing === undefined) {
      if (name === '$has' || extra.length === 0) return lengthDifference(path, wanted.length, items.length);
      return { expected: `${path} has no further item`, got: has(extra[0]) };
    }
    const rival = extra.find((item) => this.#isSameItem(missing, item));
    if (rival !== undefined) return { expected: has(missing), got: has(rival) };
    const got = items.some(isFields) ? `${path} has no such item` : this.#statement(path, items);
    return { expected: has(missing), got };
  }

  #isSameItem(pattern: Pattern, item: unknown): boolean {
    if (!isFields(pattern) || !isFields(item)) return false;
    const identifiers = Object.entries(pattern as Readonly<Record<string, Pattern>>)
      .filter(([field]) => IDENTIFIERS.includes(field));
    return identifiers.length > 0 && identifiers.every(([field, inner]) => this.#fits(inner, item[field]));
  }

  #item(item: unknown): string {
    return isRecord(item) ? `an item with ${this.#value(item, '')}` : this.#value(item, '');
  }

  /** "`path` is VALUE", or a sentence for the fields whose raw values say little. */
  #statement(path: string, value: unknown): string {
    if (value === undefined) return `the answer has no field ${path}`;
    if (path === 'halted' && value === null) return 'the node has not halted';
    if (path === 'halted' && Array.isArray(value)) return `the node has halted (${value.map(String).join(', ')})`;
    if (path === 'wrap' && typeof value === 'boolean') return `the wrap switch is ${value ? 'on' : 'off'}`;
    if (path === 'cutover' && value === '0') return 'no cutover is recorded';
    const verb = isRecord(value) ? 'has' : 'is';
    return `${path === '' ? 'the answer' : path} ${verb} ${this.#value(value, path)}`;
  }

  /** A pattern or a value. */
  #value(value: unknown, path: string): string {
    const [name, operand] = operator(value as Pattern) ?? [];
    if (name !== undefined && operand !== undefined && Object.hasOwn(OPERATORS, name)) {
      return this.#operation(name as Operator, operand, path);
    }
    if (Array.isArray(value)) {
      return value.length === 0 ? 'empty' : `[${value.map((item) => this.#value(item, path)).join(', ')}]`;
    }
    if (isFields(value)) {
      const fields = Object.entries(value).map(([field, inner]) => {
        const text = this.#value(inner, field);
        return isRecord(inner) ? `${field} (${text})` : `${field} ${text}`;
      });
      return fields.join(', ');
    }
    if (typeof value !== 'string' || !/^\d{1,20}$/.test(value)) return value === 'sealed' ? 'wrapped' : show(value);
    if (value === '0' || !INDEX_FIELD.test(path)) return value;
    const entry = [...this.#context.names.values()].find(({ index }) => index === BigInt(value));
    return entry === undefined ? value : `${value} (${entryKind(entry)})`;
  }

  /** The entry at an index, or at the index that a pattern stands for. */
  #entry(at: unknown): string {
    const index = operator(at as Pattern) === null ? at : this.#resolved(at as Pattern);
    const isIndex = typeof index === 'string' && /^\d{1,20}$/.test(index);
    return isIndex ? entryName(BigInt(index), this.#context.names.values()) : `entry ${this.#value(at, 'index')}`;
  }

  #operation(name: Operator, operand: Pattern, path: string): string {
    const each = (): string[] => patternsIn(operand).map((item) => this.#item(item));
    switch (name) {
      case '$not': return `not ${this.#value(operand, path)}`;
      case '$oneOf': return patternsIn(operand).map((item) => this.#value(item, path)).join(' or ');
      case '$has': return `a list that has ${each().join(' and ')}`;
      case '$set': return `a list of ${each().join(' and ') || 'nothing'}`;
      case '$none': return `a list without ${this.#item(operand)}`;
      case '$count': return `a list of ${String(operand)} items`;
      case '$above': return `above ${this.#value(operand, path)}`;
      case '$absent': return operand === true ? 'absent' : 'present';
      case '$chain': return `the hash of the payloads of ${patternsIn(operand).map(linkName).join(', ') || 'no entry'}`;
      default: {
        const resolved = this.#resolved({ [name]: operand });
        return resolved === undefined ? `that of ${show(operand)}, which does not exist` : this.#value(resolved, path);
      }
    }
  }

  /** Undefined if the run never made what the lookup names. */
  #resolved(pattern: Pattern): Pattern | undefined {
    const written = writtenOut(pattern, this.#context);
    return typeof written === 'string' ? undefined : written.message;
  }
}

const linkName = (link: Pattern): string =>
  isFields(link) ? `${show(link['standing'])} as it is in the log` : show(link);

function reasonWords(reasons: 'any' | { exactly: readonly string[] } | { one_of: readonly string[] }): string {
  if (reasons === 'any') return '';
  return ` (${'exactly' in reasons ? reasons.exactly.join(', ') : reasons.one_of.join(' or ')})`;
}

const lengthDifference = (path: string, expected: number, got: number): Wording =>
  ({ expected: `the length of ${path} is ${expected}`, got: `the length of ${path} is ${got}` });

function headerDifference(expected: unknown, got: unknown): Wording | null {
  const [wanted, found] = [expected, got].map((hex) => readSnapshotHeader(Buffer.from(String(hex), 'hex')));
  if (!wanted || !found) return null;
  const fields = ['ceiling', 'cutover'] as const;
  const differing = fields.filter((field) => wanted[field] !== found[field]);
  if (differing.length === 0) return null;
  const of = (header: typeof found): string =>
    `a snapshot header with ${differing.map((field) => `${field} ${header[field]}`).join(' and ')}`;
  const same = fields.filter((field) => !differing.includes(field)).map((field) => `; the ${field} matches`);
  return { expected: of(wanted), got: `${of(found)}${same.join('')}` };
}
