/**
 * Says in words how an answer differs from what a check expects: lookups are resolved, entries are named, and of a list
 * only the differing item is shown. It judges nothing; match.ts does that. Pure.
 */
import { readSnapshotHeader } from '../oracle/chain.js';
import {
  alternativesOf, AnswerWords, isFields, isRecord, itemsIn, listWords, pathTo, type Fields,
} from './answer-words.js';
import { IDENTIFIERS, SUCCESSES } from './field-words.js';
import { kindExpected } from './follow.js';
import { judgeExpected, matchPattern, waitOf, type MatchContext, type Outcome } from './match.js';
import type { Expected, Pattern, ScenarioCheckSpec, Step } from './schema.js';
import { cutOffDifference, operator } from './words.js';

export interface Wording { readonly expected: string; readonly got: string }

/** @param step the one at which the check has failed: a check can have parts at several */
export function mismatchWords(check: ScenarioCheckSpec, outcome: Outcome, context: MatchContext, step?: Step): Wording {
  const op = step !== undefined && 'op' in step ? step.op : '';
  if (op === 'disk.heal' && isFields(outcome['ok']) && check.any_of !== undefined) return failedWrites(outcome['ok']);
  if (step !== undefined && 'find' in step && isFields(outcome['ok'])) return search(step.find.text, outcome['ok']);
  const success = SUCCESSES.get(op) ?? 'the node accepts the request';
  const words = new Mismatch(context, success);
  const isMet = (expect: Expected): boolean =>
    judgeExpected({ check: check.check, clause: check.clause, says: check.says, expect }, outcome, context) === null;
  const forbidden = check.never?.find(isMet);
  if (forbidden !== undefined) {
    const what = words.expectation(forbidden);
    const expected = what === success ? 'a refusal or a halt' : `this does not happen: ${what}`;
    return { expected, got: words.outcome(outcome, forbidden) };
  }
  const alternatives = (check.expect === undefined ? check.any_of ?? [] : [check.expect])
    .map((expected) => words.outcomeDifference(expected, outcome));
  const distinct = (texts: readonly string[]): string[] => [...new Set(texts)];
  return {
    expected: distinct(alternatives.map(({ expected }) => expected)).join('; or '),
    // Whatever is said about a field implies that the request succeeded.
    got: distinct(alternatives.map(({ got }) => got)).filter((got) => got !== success).join('; ') || success,
  };
}

/** `tables/writes` compares the count of failed writes with the answer to the operation. That answer is the fault. */
function failedWrites({ failed }: Fields): Wording {
  return failed === 0
    ? { expected: 'the operation succeeds, since none of its writes has failed', got: 'the operation fails' }
    : { expected: 'the operation fails, since one of its writes has failed', got: 'the operation reports success' };
}

function search(text: string, { found }: Fields): Wording {
  const words = (isFound: boolean): string => `the text "${text}" is ${isFound ? 'in' : 'not in'} the node's files`;
  return { expected: words(found !== true), got: words(found === true) };
}

/** These fields say together how a call stands, so a difference in one of them shows them all. */
const CALL_FIELDS = ['is', 'code', 'reasons', 'outcome', 'cutover', 'to'];

const SHOWN_ITEMS = 4;

const only = (fields: Fields, names: readonly string[]): Fields =>
  Object.fromEntries(names.filter((name) => name in fields).map((name) => [name, fields[name]]));

class Mismatch {
  readonly #context: MatchContext;
  readonly #words: AnswerWords;
  readonly #success: string;

  constructor(context: MatchContext, success: string) {
    this.#context = context;
    this.#words = new AnswerWords(context);
    this.#success = success;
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
    if ('unknown' in expected) return 'the node reports an unknown outcome';
    if ('refused' in expected) return `a refusal${reasonWords(expected.refused)}`;
    if ('halted' in expected) {
      const { at, reasons } = expected.halted;
      return `a halt${at === undefined ? '' : ` at ${this.#words.entry(at)}`}${reasonWords(reasons)}`;
    }
    return this.#words.statement('', expected.ok) || this.#success;
  }

  /** Of a successful answer, only the fields that the expectation is about. */
  outcome(outcome: Outcome, expected: Expected): string {
    const [kind, detail] = Object.entries(outcome).find(([name]) => name !== 'id') ?? [];
    const fields = isFields(detail) ? detail : {};
    const reasons = Array.isArray(fields['reasons']) ? ` (${fields['reasons'].map(String).join(', ')})` : '';
    if (kind === 'refused') return waitOf(outcome) ?? `a refusal${reasons}`;
    if (kind === 'halted') return `a halt at ${this.#words.entry(fields['index'])}${reasons}`;
    if (kind === 'unknown') return 'the node reports an unknown outcome';
    if (kind !== 'ok') return `the answer "${kind ?? 'nothing'}"`;
    if ('halted' in expected) return this.#noHalt(expected.halted.at, fields);
    return this.#words.statement('', 'ok' in expected ? this.#relevant(expected.ok, fields) : {}) || this.#success;
  }

  /** The part of a value that a pattern is about. */
  #relevant(pattern: unknown, value: unknown): unknown {
    const [name, operand] = operator(pattern as Pattern) ?? [];
    if (name === '$has' && Array.isArray(value)) {
      return value.filter((item) => itemsIn(operand).some((wanted) => this.#fits(wanted, item)));
    }
    if (!isRecord(pattern) || !isFields(value)) return value;
    const fields = Object.entries(pattern).map(([field, inner]) => [field, this.#relevant(inner, value[field])]);
    return Object.fromEntries(fields);
  }

  #noHalt(at: Pattern | undefined, { results, applied }: Fields): string {
    const items = Array.isArray(results) ? results.filter(isFields) : [];
    const result = items.find(({ index }) => at !== undefined && this.#fits(at, index));
    if (result !== undefined) return `no halt: ${this.#words.statement('results', [result])}`;
    return `no halt: ${applied === undefined ? this.#success : this.#words.statement('applied', applied)}`;
  }

  #fits(pattern: Pattern, value: unknown): boolean {
    return matchPattern(pattern, value, this.#context) === null;
  }

  #both(path: string, pattern: unknown, value: unknown): Wording {
    const expected = this.#words.statement(path, pattern);
    const got = this.#words.statement(path, value);
    return { expected, got: got === expected ? got + cutOffDifference(this.#words.resolved(pattern), value) : got };
  }

  /** The first field or item that differs; null if none does. */
  #difference(pattern: Pattern, value: unknown, path: string): Wording | null {
    if (this.#fits(pattern, value)) return null;
    const whole = this.#both(path, pattern, value);
    const [name, operand] = Array.isArray(pattern) ? ['$set', pattern] : operator(pattern) ?? [];
    if (name === '$header') return headerDifference(this.#words.resolved(pattern), value) ?? whole;
    if (name === '$saved') {
      const earlier = this.#words.resolved(pattern);
      const found = earlier === undefined ? null : this.#difference(earlier, value, path);
      return found === null ? whole : { ...found, expected: `${found.expected}, as in an earlier answer` };
    }
    if (name !== undefined && operand !== undefined) {
      return Array.isArray(value) ? this.#listDifference(name, operand, value, path) ?? whole : whole;
    }
    if (!isFields(pattern) || !isFields(value)) return whole;
    const ofCall = path === 'next' || path === 'answer' ? only(pattern, CALL_FIELDS) : {};
    if (!this.#fits(ofCall as Pattern, value)) return this.#both(path, ofCall, only(value, CALL_FIELDS));
    for (const [field, inner] of Object.entries(pattern as Readonly<Record<string, Pattern>>)) {
      const found = this.#difference(inner, value[field], pathTo(path, field));
      if (found !== null) return found;
    }
    return whole;
  }

  #listDifference(name: string, operand: Pattern, items: readonly unknown[], path: string): Wording | null {
    if (name === '$count') return this.#both(path, { $count: operand }, { $count: items.length });
    if (name === '$none') {
      return this.#both(path, { $none: operand }, [items.find((item) => this.#fits(operand, item))]);
    }
    if ((name !== '$has' && name !== '$set') || !items.some(isFields)) return null;
    const { has, noun } = listWords(path);
    const wanted = itemsIn(operand);
    const missing = wanted.find((pattern) => !items.some((item) => this.#fits(pattern, item)));
    const extra = items.filter((item) => !wanted.some((pattern) => this.#fits(pattern, item)));
    if (missing === undefined) {
      if (name === '$has' || extra.length === 0) return null;
      return { expected: `no further ${noun}`, got: this.#words.statement(path, extra.slice(0, 1)) };
    }
    const rival = extra.find((item) => alternativesOf(missing).some((one) => this.#isSameItem(one, item)));
    if (rival !== undefined) return this.#both(path, [missing], [this.#relevant(missing, rival)]);
    const present = items.filter(isFields).map((item) => this.#words.item(path, only(item, IDENTIFIERS)));
    const others = present.length > SHOWN_ITEMS ? '' : `, only ${present.join(', ')}`;
    return { expected: this.#words.statement(path, [missing]), got: `${has} no such ${noun}${others}` };
  }

  #isSameItem(pattern: Pattern, item: unknown): boolean {
    if (!isFields(pattern) || !isFields(item)) return false;
    const identifiers = Object.entries(pattern as Readonly<Record<string, Pattern>>)
      .filter(([field]) => IDENTIFIERS.includes(field));
    return identifiers.length > 0 && identifiers.every(([field, inner]) => this.#fits(inner, item[field]));
  }
}

function reasonWords(reasons: 'any' | { exactly: readonly string[] } | { one_of: readonly string[] }): string {
  if (reasons === 'any') return '';
  return ` (${'exactly' in reasons ? reasons.exactly.join(', ') : reasons.one_of.join(' or ')})`;
}

function headerDifference(expected: unknown, got: unknown): Wording | null {
  const [wanted, found] = [expected, got].map((hex) => readSnapshotHeader(Buffer.from(String(hex), 'hex')));
  if (!wanted || !found) return null;
  const words = ({ ceiling, cutover }: typeof found): string =>
    `a snapshot header with cutover index ${cutover} and lease ceiling ${ceiling}`;
  return words(wanted) === words(found) ? null : { expected: words(wanted), got: words(found) };
}
