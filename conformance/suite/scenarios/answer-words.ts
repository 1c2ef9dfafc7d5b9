/** A part of a node's answer, or a pattern for it, as a sentence: lookups are resolved and entries named. Pure. */
import { entryKind, entryName } from './entry-names.js';
import { ATTRIBUTES, LISTS, SENTENCES, SUBJECTS, type ListWords } from './field-words.js';
import { labelWords } from './label-words.js';
import { writtenOut, type MatchContext } from './match.js';
import { NODES } from './payloads.js';
import type { Pattern } from './schema.js';
import { operator, show } from './words.js';

export type Fields = Readonly<Record<string, unknown>>;
export const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
/** An object that is not a matcher or a lookup. */
export const isRecord = (value: unknown): value is Fields => isFields(value) && operator(value as Pattern) === null;
export const itemsIn = (value: unknown): readonly Pattern[] => Array.isArray(value) ? value as Pattern[] : [];
/** The patterns of a `$oneOf`; any other pattern is its only alternative. */
export const alternativesOf = (pattern: Pattern): readonly Pattern[] =>
  isFields(pattern) && '$oneOf' in pattern ? itemsIn(pattern['$oneOf']) : [pattern];
export const pathTo = (path: string, field: string): string => path === '' ? field : `${path}.${field}`;

const isNumeral = (value: unknown): value is string => typeof value === 'string' && /^\d{1,20}$/.test(value);
/** The fields that hold the index of an entry. */
const INDEX_FIELD = /(^|[._])(index|applied|cutover|last|commit|through)$/;

function subjectOf(path: string): string {
  // The fields of a response keep their names, which are those of the store's own RPCs.
  const [, field, key] = /^next\.response\.(\w+)(?:\.(\d+))?$/.exec(path) ?? [];
  if (field !== undefined) return `the response's ${field}${key === undefined ? '' : ` for key ${key}`}`;
  return SUBJECTS.get(path) ?? `the ${path.replace(/^next\./, '').replaceAll('.', "'s ") || 'answer'}`;
}

export const listWords = (path: string): ListWords =>
  LISTS.get(path) ?? { has: `${subjectOf(path)} has`, lacks: `${subjectOf(path)} does not have`, noun: 'item' };

export class AnswerWords {
  readonly #context: MatchContext;

  constructor(context: MatchContext) {
    this.#context = context;
  }

  /** Undefined if the run never made what a lookup names. */
  resolved(pattern: unknown): Pattern | undefined {
    const written = writtenOut(pattern as Pattern, this.#context);
    return typeof written === 'string' ? undefined : written.message;
  }

  statement(path: string, value: unknown): string {
    if (isRecord(value) && (path === 'next' || path === 'answer')) return this.#call(path, value);
    if (isRecord(value)) {
      return Object.entries(value).map(([field, inner]) => this.statement(pathTo(path, field), inner)).join(', ');
    }
    return this.#idiom(path, value) ?? `${subjectOf(path)} is ${this.#value(value, path)}`;
  }

  /** How a call stands: "the call returns UNAVAILABLE with the reason not-leader". */
  #call(path: string, { is, code, reasons, ...others }: Fields): string {
    const parts = Object.entries(others).map(([field, inner]) => this.statement(pathTo(path, field), inner));
    const why = reasons === undefined ? '' : this.statement(pathTo(path, 'reasons'), reasons);
    let head = is === undefined || 'cutover' in others ? '' : this.statement(pathTo(path, 'is'), is);
    if (code !== undefined) head = `the call returns ${this.#value(code, 'next.code').replace('not OK', 'an error')}`;
    if (why !== '') head = `${head || 'the call ends'} ${why}`;
    return [head, ...parts].filter((part) => part !== '').join(', and ');
  }

  /** The entry at an index, or at the index that a pattern stands for. */
  entry(at: unknown): string {
    const index = isFields(at) ? this.resolved(at) : at;
    if (isNumeral(index)) return entryName(BigInt(index), this.#context.names.values());
    return `the entry at ${this.#value(at, 'index')}`;
  }

  /** An item of a list: what identifies it, and then its other fields. */
  item(path: string, item: unknown): string {
    const alternatives = alternativesOf(item as Pattern);
    if (!isRecord(item) && alternatives.every(isRecord)) {
      return alternatives.map((one) => this.item(path, one)).join(', or ');
    }
    if (!isRecord(item)) return this.#value(item, '').replaceAll('"', '');
    const [name, others] = this.#identify(path, item);
    const attributes = Object.entries(others).map(([field, value]) =>
      this.#idiom(pathTo(path, field), value) ?? `${ATTRIBUTES.get(field) ?? field} ${this.#value(value, '')}`);
    if (attributes.length === 0) return name;
    const isOutcome = path === 'results' || path === 'tickets';
    return isOutcome ? `${name} as ${attributes.join(', ')}` : `${name} (${attributes.join(', ')})`;
  }

  #identify(path: string, item: Fields): [name: string, others: Fields] {
    const { id, ticket, dek_id: key, full_node_id: node, ...others } = item;
    if (id !== undefined) return [`key ${this.#value(id, '')}`, others];
    if (ticket !== undefined) return [this.#proposal(ticket), others];
    if (path === 'results') {
      const { index, ...outcome } = others;
      return [index === undefined ? 'an entry' : `entry ${this.#value(index, 'index')}`, outcome];
    }
    const ofNode = node === undefined ? '' : ` for ${this.#value(node, 'full_node_id')}`;
    const underKey = key === undefined ? '' : ` under key ${this.#value(key, '')}`;
    return [`a ${listWords(path).noun}${ofNode}${underKey}`, others];
  }

  #proposal(ticket: unknown): string {
    const id = isFields(ticket) ? this.resolved(ticket) : ticket;
    const { expanded: { scenario: { steps } }, saved } = this.#context;
    const labels = steps.flatMap((step) => {
      if (!('op' in step) || step.op !== 'propose') return [];
      const answer = saved.get(step.save ?? '');
      return isFields(answer) && answer['ticket'] === id ? [step.ticket] : [];
    });
    // Two nodes may give their tickets the same id.
    return labels.length === 1 ? labelWords(steps)(labels.join()) : 'the proposal';
  }

  /** The words of the tables for this value; undefined if they have none. */
  #idiom(path: string, value: unknown): string | undefined {
    const sentences = SENTENCES.get(path);
    const { has, lacks, noun } = listWords(path);
    const [name, operand] = Array.isArray(value) ? ['$has', value] : operator(value as Pattern) ?? [];
    switch (name) {
      case undefined:
        if (value === undefined) return sentences?.get('absent');
        return sentences?.get(String(value)) ?? sentences?.get('present');
      case '$absent': return sentences?.get(operand === true ? 'absent' : 'present');
      case '$not': return operand === null || show(operand) === '[]' ? sentences?.get('present') : undefined;
      case '$oneOf': {
        const alternatives = itemsIn(operand).map((one) => this.#idiom(path, one));
        return alternatives.includes(undefined) ? undefined : alternatives.join(' or ');
      }
      case '$has': case '$set': {
        const items = itemsIn(operand).map((item) => this.item(path, item));
        return items.length === 0 ? `${lacks} any ${noun}` : `${has} ${items.join(' and ')}`;
      }
      case '$none': return `${lacks} ${this.item(path, operand)}`;
      case '$count': return `the ${noun} count is ${String(operand)}`;
      default: return undefined;
    }
  }

  #value(value: unknown, path: string): string {
    if (value === undefined) return 'not reported';
    const [name, operand] = operator(value as Pattern) ?? [];
    if (name !== undefined && operand !== undefined) return this.#operation(name, operand, path);
    if (!isNumeral(value)) return path === 'next.code' ? String(value) : show(value);
    if (path.endsWith('node_id')) return NODES.find((node) => this.resolved({ $node: node }) === value) ?? value;
    if (value === '0' || !INDEX_FIELD.test(path)) return value;
    const entry = [...this.#context.names.values()].find(({ index }) => index === BigInt(value));
    return entry === undefined ? value : `${value} (${entryKind(entry)})`;
  }

  #operation(name: string, operand: Pattern, path: string): string {
    switch (name) {
      case '$not': return this.#negation(operand, path);
      case '$oneOf':
        return itemsIn(operand).map((item) => this.#value(item, path)).join(' or ')
          .replace(/^(.+) or above \1$/, 'at least $1');
      case '$above': return `above ${this.#value(operand, path)}`;
      case '$absent': return operand === true ? 'absent' : 'present';
      case '$chain': {
        const links = itemsIn(operand).map((link) => this.#link(link));
        return links.length === 0 ? 'that of an empty log' : `that of the entries at ${links.join(', ')}`;
      }
      default: {
        const resolved = this.resolved({ [name]: operand });
        if (resolved !== undefined) return this.#value(resolved, path);
        if (name === '$saved') return 'that of an earlier answer, which never came';
        return 'that of an entry that was never appended';
      }
    }
  }

  #negation(operand: Pattern, path: string): string {
    const excluded = isFields(operand) ? this.#idiom(path, operand) : undefined;
    if (excluded !== undefined) return `anything but this: ${excluded}`;
    return `not ${this.#value(operand, path)}`.replace(/^not above/, 'at most');
  }

  #link(link: Pattern): string {
    const label = isFields(link) ? link['standing'] : link;
    const index = this.#context.names.get(String(label))?.index ?? '?';
    return isFields(link) ? `${index} (not decrypted)` : `${index}`;
  }
}
