/** The TLA+ operators that depend only on the values of their operands, by their names in SANY. Trusted code. */
import { and, app, as, bool, int, or, refuse, type Terms, type Value } from './terms.js';

export type Operators = Readonly<Record<string, (...operands: Value[]) => Value>>;

const B = (value: Value): string => as('bool', value).smt;
const I = (value: Value): string => as('int', value).smt;

export const operatorsOf = (terms: Terms): Operators => ({
  'TRUE': () => bool('true'),
  'FALSE': () => bool('false'),
  '\\lnot': (a) => bool(app('not', B(a))),
  '\\land': (a, b) => bool(and(B(a), B(b))),
  '\\lor': (a, b) => bool(or(B(a), B(b))),
  '$ConjList': (...all) => bool(and(...all.map(B))),
  '$DisjList': (...all) => bool(or(...all.map(B))),
  '=>': (a, b) => bool(app('=>', B(a), B(b))),
  '\\equiv': (a, b) => bool(app('=', B(a), B(b))),
  '=': (a, b) => bool(terms.equal(a, b)),
  '/=': (a, b) => bool(app('not', terms.equal(a, b))),
  '$IfThenElse': (condition, a, b) => terms.ifThenElse(B(condition), a, b),

  '<': (a, b) => bool(app('<', I(a), I(b))),
  '>': (a, b) => bool(app('>', I(a), I(b))),
  '\\leq': (a, b) => bool(app('<=', I(a), I(b))),
  '\\geq': (a, b) => bool(app('>=', I(a), I(b))),
  '+': (a, b) => int(app('+', I(a), I(b))),
  '-': (a, b) => int(app('-', I(a), I(b))),

  '\\in': (element, set) => bool(as('set', set).has(element)),
  '\\notin': (element, set) => bool(app('not', as('set', set).has(element))),
  '..': (from, to) => terms.range(I(from), I(to)),
  'BOOLEAN': () => terms.setOf('bool', () => 'true', { terms: ['false', 'true'], fits: 'true' }),
  'Nat': () => terms.setOf('int', (x) => app('>=', x, '0')),
  '$SetEnumerate': (...all) => {
    const first = all[0] ?? refuse('the empty set');
    if (!('smt' in first)) return { kind: 'set', has: (value) => or(...all.map((one) => terms.equal(value, one))) };
    const elements = all.map((one) => as(first.kind, one).smt);
    return terms.setOf(first.kind, (x) => or(...elements.map((one) => app('=', x, one))), { terms: elements, fits: 'true' });
  },

  '$SetOfFcns': (domain, range) => {
    if (domain !== terms.nodes) refuse('a function whose domain is not Node');
    const { has, arbitrary = () => refuse('a function into this set') } = as('set', range);
    return {
      kind: 'set',
      has: (f) => terms.quantify('forall', terms.nodes, (x) => has(as('function', f).at(x))),
      arbitrary: (name, args) => ({ kind: 'function', at: (x) => arbitrary(name, [...args, x]) }),
    };
  },
  '$FcnApply': (f, x) => f.kind === 'sequence' ? terms.element(f, as('int', x)) : as('function', f).at(as('node', x)),

  'Seq': (set) => {
    const { has, sort } = as('set', set);
    if (sort !== 'string') refuse('sequences of anything but strings');
    return {
      kind: 'set',
      has: (value) => {
        const { length, at } = as('sequence', value);
        return and(app('>=', length, '0'), terms.quantify('forall', terms.range('1', length), (i) => has(at(i))));
      },
      arbitrary: (name, args) => ({
        kind: 'sequence', length: terms.unknown('int', `${name}.length`, args).smt,
        at: (i) => terms.unknown('string', `${name}.at`, [...args, i]),
      }),
    };
  },
  '$Tuple': (...all) => all.length > 0 ? refuse('a tuple') : { kind: 'sequence', length: '0', at: () => terms.unspecified() },
  'Len': (s) => int(as('sequence', s).length),
  'Append': (s, last) => {
    const { length, at } = as('sequence', s);
    const end = app('+', length, '1');
    return { kind: 'sequence', length: end, at: (i) => terms.ifThenElse(app('=', I(i), end), as('string', last), at(i)) };
  },
  'SubSeq': (s, from, to) => {
    if (I(from) !== '1') refuse('SubSeq from another index than 1');
    const length = app('ite', app('<', I(to), '0'), '0', I(to));
    return { kind: 'sequence', length, at: (i) => terms.element(as('sequence', s), i) };
  },
});
