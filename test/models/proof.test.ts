/** The translator to SMT is trusted code. So TLC and Z3 answer the same questions about the same modules. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import test, { type ExecutionContext } from 'ava';
import { runTlc } from '../../conformance/models/tlc/run.js';
import { parseModule, type Expression } from '../../conformance/models/tlc/sany.js';
import { withTlc, write } from '../support/with-tlc.js';
import { diagnose, quoting } from '../tools/prove/diagnosis.js';
import { induction, parseVariants } from '../tools/prove/obligations.js';
import { operatorsOf } from '../tools/prove/operators.js';
import { MODULE, RULES, withoutRule } from '../tools/prove/rules.js';
import { withSolver } from '../tools/prove/solver.js';
import { and, app, or, Terms } from '../tools/prove/terms.js';
import { Translator } from '../tools/prove/translator.js';

const tla = String.raw;
const source = readFileSync(MODULE, 'utf8');

/** Runs TLC on two nodes, and returns the words of each string that the module prints. */
async function printedBy(t: ExecutionContext, folder: string, name: string): Promise<string[][]> {
  write(folder, { 'two.cfg': 'INIT Start\nNEXT Probe\nCONSTANT Node = {n1, n2}\nCHECK_DEADLOCK FALSE\n' });
  const printed: string[][] = [];
  const result = await runTlc({
    module: join(folder, `${name}.tla`), config: join(folder, 'two.cfg'), small: true,
    onPrinted: (line) => { if (line.startsWith('"')) printed.push(line.match(/\w+/g) ?? []); },
  });
  t.like(result, { verdict: 'holds', problem: null });
  return printed;
}

/** Each is true in some steps of the module below, and false in others. */
const FORMULAS = tla`
  p = TRUE
  p = FALSE
  ~p
  p /\ q
  p \/ q
  /\ p /\ q /\ a = 1
  \/ p \/ q \/ a = 1
  p => q
  p <=> q
  a = b
  a # b
  a < b
  a > b
  a <= b
  a >= b
  a + b = 2
  a - b = 1
  a - b \in Nat
  a \in 1..b
  a \in {0, b}
  a \notin 1..b
  p /\ q \in BOOLEAN
  \E r \in BOOLEAN : r /\ (r = p)
  (IF p THEN a ELSE b) = 1
  (IF p THEN s ELSE <<>>) = Append(<<>>, "x")
  (IF p THEN f ELSE All(b)) = All(1)
  \A i \in 1..a : b >= i
  \E i \in 1..a, j \in {b} : i = j
  \A n \in Node : \E m \in Node : m # n /\ f[m] = b
  f = All(b)
  f \in {All(0), All(b)}
  f \in [Node -> 1..b]
  \E n \in Node : [f EXCEPT ![n] = b] = f
  \A n \in Node : [f EXCEPT ![n] = @ + b][n] = 2
  \A n \in Node, m \in Node : n # m => [f EXCEPT ![n] = b][m] = 1
  Len(s) = a
  s = <<>>
  s = SubSeq(Word, 1, a)
  s = Append(Append(<<>>, "x"), IF p THEN "x" ELSE "y")
  s \in Seq({"x"})
  Len(SubSeq(Word, 1, a - 1)) = b
  \E i \in 1..Len(s) : s[i] = "y"
  Append(s, "y")[1] = "y"
  Len(Append(s, "y")) = a
  a' = b
  (a + b)' = 1
  Grows(a)
  UNCHANGED a
  UNCHANGED <<b, a>>
  UNCHANGED f
  UNCHANGED <<p, pair>>
`.trim().split('\n').map((line) => line.trim());

const REFUSED: readonly (readonly [formula: string, names: string])[] = [
  [tla`a * b = 1`, '*'],
  [tla`(CHOOSE n \in Node : TRUE) \in Node`, '$BoundedChoose'],
  [tla`LET c == a IN c = b`, 'LetInNode'],
  [tla`CASE p -> q [] OTHER -> p`, '$Case'],
  [tla`a = p`, 'a bool in the place of a int'],
  [tla`a \in {}`, 'the empty set'],
  [tla`s = <<"x">>`, 'a tuple'],
  [tla`SubSeq(s, 2, b) = s`, 'SubSeq from another index'],
  [tla`[i \in 1..2 |-> a] = f`, 'a function whose domain is not Node'],
  [tla`\E n \in Node : [f EXCEPT ![n] = 1, ![n] = 2] = f`, 'an EXCEPT with several places'],
  [tla`\E g \in [Node -> Nat] : g = f`, 'a quantifier over functions'],
  [tla`PrintT(a)`, 'the module TLC'],
];

/** A bulleted list needs one line for each item. */
const laidOut = (formula: string): string =>
  /^[/\\]{2} /.test(formula) ? formula.replaceAll(formula.slice(0, 2), '\n    $&') : formula;

const OPERATORS = tla`---- MODULE Operators ----
EXTENDS Naturals, Sequences, TLC
CONSTANT Node
ASSUME Node # {}
VARIABLES a, b, p, q, f, s
TypeOK == a \in Nat /\ b \in Nat /\ p \in BOOLEAN /\ q \in BOOLEAN /\ f \in [Node -> Nat] /\ s \in Seq({"x", "y"})
All(c) == [n \in Node |-> c]
Word == Append(Append(<<>>, "x"), "y")
Grows(c) == c' > c
pair == <<b, a>>
Start == a \in 0..2 /\ b \in 0..2 /\ p \in BOOLEAN /\ q \in BOOLEAN /\ f = All(a) /\ s = SubSeq(Word, 1, b)
Step == a' \in 0..2 /\ f' = All(a') /\ UNCHANGED <<b, p, q, s>>
${FORMULAS.map((formula, at) => `F${at} == ${laidOut(formula)}`).join('\n')}
${REFUSED.map(([formula], at) => `Refused${at} == ${formula}`).join('\n')}
Probe == Step /\ PrintT(ToString(a) \o " " \o ToString(<<b, a', p, q>>)
    ${FORMULAS.map((_, at) => tla`\o " " \o ToString(F${at})`).join(' ')})
====
`;
const COLUMNS = ['a.now', 'b.now', 'a.next', 'p.now', 'q.now'];
const TWO_NODES = '(exists ((u Node) (v Node)) (and (distinct u v) (forall ((w Node)) (or (= w u) (= w v)))))';

const operatorsIn = (expression: Expression | null | undefined): string[] => expression?.kind !== 'application' ? [] : [
  expression.operator.name,
  ...[...expression.operands, ...expression.binders.map(({ set }) => set)].flatMap(operatorsIn),
];

withTlc('each supported operator has the truth table that TLC computes, and others are refused', async (t, folder) => {
  write(folder, { 'Operators.tla': OPERATORS });
  const module = await parseModule(join(folder, 'Operators.tla'));
  const used = FORMULAS.flatMap((_, at) => operatorsIn(module.get(`F${at}`)?.body()));
  const binding = ["'", 'UNCHANGED', '$BoundedForall', '$BoundedExists', '$Except'];
  const supported = [...Object.keys(operatorsOf(new Terms('unbounded'))), ...binding];
  t.deepEqual(supported.filter((one) => !used.includes(one)), []);

  const rows = await printedBy(t, folder, 'Operators');
  t.is(rows.length, 3 * 3 * 3 * 2 * 2);
  // Written in SMT-LIB directly, so that the expected side does not pass through the translator.
  const stepOf = (row: string[]): string =>
    and(...COLUMNS.map((name, at) => app('=', name, row[at]?.toLowerCase() ?? '')));
  await withSolver(async (solve) => {
    for (const scope of ['unbounded', 'example'] as const) {
      const smt = new Translator(module, scope);
      const given = [TWO_NODES, smt.formula('Start'), smt.formula('Step')];
      const differences = FORMULAS.map((formula, at) => {
        const holds = rows.filter((row) => row[COLUMNS.length + at] === 'TRUE');
        t.true(holds.length > 0 && holds.length < rows.length, `${formula} is constant`);
        return app('distinct', smt.formula(`F${at}`), or(...holds.map(stepOf)));
      });
      // One query covers all formulas. Only if it fails does each get its own, which names it.
      const noneDiffers = await solve(smt.script(...given, or(...differences))) === 'unsat';
      for (const [at, differs] of differences.entries()) {
        t.is(noneDiffers ? 'unsat' : await solve(smt.script(...given, differs)), 'unsat', `${scope}: ${FORMULAS[at]}`);
      }
      // Otherwise `unsat` could mean that the premises exclude the step.
      for (const row of rows.filter(([, , next, p, q]) => next === '0' && p === 'TRUE' && q === 'TRUE')) {
        t.is(await solve(smt.script(...given, stepOf(row))), 'sat', `${scope}: ${stepOf(row)}`);
      }
    }
  });

  for (const [at, [formula, names]] of REFUSED.entries()) {
    const { message } = t.throws(() => new Translator(module, 'unbounded').formula(`Refused${at}`), undefined, formula);
    t.true(message.startsWith(`the translator to SMT does not support ${names}`), message);
    const line = OPERATORS.split('\n').findIndex((text) => text.startsWith(`Refused${at} ==`)) + 1;
    t.true(message.endsWith(`(line ${line} of Operators)`), message);
  }
});

/** The definitions of the model without each rule, under numbered names, so that one run of TLC sees them all. */
function variants(): string {
  const defined = [...source.matchAll(/^(\w+)(?:\(.*?\))? ==/gm)].map(([, name]) => name);
  return RULES.map((rule, at) => {
    const text = withoutRule(source, rule);
    const actions = text.slice(text.indexOf('vars =='), text.indexOf('Next =='));
    const step = new RegExp(tla`\\E .* : ${rule.action}\(.*`).exec(text)?.[0];
    const renamed = `${actions}\nWithout == ${step ?? ''}`;
    return renamed.replace(new RegExp(tla`\b(${defined.join('|')}|Without)\b`, 'g'), `$1_${at}`);
  }).join('\n');
}

/** From each state of Inv with up to two entries, it prints what leads out of Inv. A register ends each search. */
const DROPPED = tla`---- MODULE Dropped ----
EXTENDS DispatchSafety, TLC
${variants()}
Logs == {s \in UNION {[1..k -> Form] : k \in 0..2} : RightForm(s)}
Indices == {f \in [Node -> 0..2] : \A n \in Node : Holds(n, f[n])}
Armed == \A i \in 0..${RULES.length} : TLCSet(i, TRUE)
Start == Armed = TRUE /\ committed \in Logs /\ log \in [Node -> Logs] /\ applied \in Indices /\ recorded \in Indices
         /\ failed = FALSE /\ Inv = TRUE
Found(i, name) == ~Inv' /\ TLCSet(i, FALSE) /\ PrintT(name) /\ FALSE
Probe ==
    \/ Next /\ Found(${RULES.length}, "Next")
${RULES.map((_, at) => tla`    \/ TLCGet(${at}) /\ Without_${at} /\ Found(${at}, "Without_${at}")`).join('\n')}
====
`;

withTlc('TLC and Z3 agree: Next preserves Inv, and each dropped rule breaks it', async (t, folder) => {
  write(folder, { 'DispatchSafety.tla': source, 'Dropped.tla': DROPPED });
  const broken = (await printedBy(t, folder, 'Dropped')).flat();
  const module = await parseModule(join(folder, 'Dropped.tla'));
  await withSolver(async (solve) => {
    for (const [step, name] of [['Next', 'Next'], ...RULES.map((rule, at) => [`Without_${at}`, rule.name])] as const) {
      const smt = new Translator(module, 'example');
      const z3 = await solve(smt.script(smt.formula('Inv'), smt.formula(step), app('not', smt.formula('Inv', true))));
      t.deepEqual([broken.includes(step), z3], step === 'Next' ? [false, 'unsat'] : [true, 'sat'], name);
    }
  });
});

withTlc('the proof fails when > becomes >=, and waits for no timer after its result', async (t, folder) => {
  write(folder, { 'DispatchSafety.tla': source.replace('i > recorded[n]', 'i >= recorded[n]') });
  const main = fileURLToPath(new URL('../tools/prove/main.js', import.meta.url));
  // A process that waits for Z3's timers to end emits this event.
  const watch = "process.on('beforeExit', () => console.log('it has waited'));";
  const preload = `data:text/javascript,${encodeURIComponent(watch)}`;
  const args = ['--import', preload, main, join(folder, 'DispatchSafety.tla')];
  const { status, stdout } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  t.is(status, 1);
  t.regex(stdout, /^FAIL {2}proved: Apply preserves Inv: expected unsat, got (sat|unknown)$/m);
  t.regex(stdout, /^ +breaks: ~failed \(line \d+ of DispatchSafety\)\n +counterexample to induction/m);
  t.regex(stdout, /^ +failed = FALSE → TRUE$/m);
  t.regex(stdout, /\n8 passed, 1 failed\n$/);
});

type Edit = readonly [text: string, replacement: string];
const edited = (...edits: Edit[]): string =>
  edits.reduce((text, [from, to]) => withoutRule(text, { name: from, action: '', text: from, without: to }), source);

const THEOREM = 'THEOREM Spec => []Safe';
const LOSES_SIDECAR: Edit = [
  'UNCHANGED <<log, committed, recorded, failed>>',
  tla`UNCHANGED <<log, committed, failed>> /\ recorded' \in {recorded, [recorded EXCEPT ![n] = 0]}`,
];
const WRITE_ONCE = tla`\A n \in Node : recorded[n] # 0 => recorded'[n] = recorded[n]`;

/** Modules that claim what the obligations do not show: the text, the refusal, and a part of the line that it names. */
const UNCHECKED: readonly (readonly [text: string, refusal: string, line: string])[] = [
  [edited(LOSES_SIDECAR, [tla`TypeOK /\ Safe`, tla`TypeOK /\ Safe /\ ${WRITE_ONCE}`]), 'operator in Inv', WRITE_ONCE],
  [edited([THEOREM, 'Short == Len(committed) <= 1\nTHEOREM Spec => []Short']), 'this THEOREM', 'THEOREM'],
  [edited([THEOREM, tla`THEOREM failed /\ Spec => []Safe`]), 'this THEOREM', 'THEOREM'],
  [edited([THEOREM, `${THEOREM}\nTHEOREM FALSE`]), 'a second THEOREM', 'THEOREM FALSE'],
  [edited([THEOREM, '']), 'without a THEOREM', 'Spec =='],
  [edited(['ASSUME Node # {}', 'ASSUME Node = {}']), 'an ASSUME other than', 'ASSUME'],
  [edited(['ASSUME Node # {}', '']), 'Node, which has no shape', '[Node -> Seq(Form)]'],
];

/** Faults that violate Safe: the text, the action that has the fault, and a part of a conjunct that it can break. */
const MUTANTS: readonly (readonly [text: string, action: string, conjunct: RegExp])[] = [
  [edited(['i > recorded[n]', 'i > recorded[n] + 1']), 'Apply', /~failed/],
  [edited(['(applied[n] + 1)..Len', '(applied[n] + 2)..Len']), 'Propose', /RightForm\(log/],
  [edited(['![n] = recorded[m]]', '![n] = k]']), 'Install', /"cutover"/],
  [edited(LOSES_SIDECAR), 'Replay', /=> recorded\[n\] = i/],
  [edited(['0..applied[n] : Replay', tla`0..Len(log[n]) : Holds(n, k) /\ Replay`]), 'Replay', /=> recorded\[n\] = i/],
  [edited(['"plain" => recorded[n] = 0', tla`"plain" => recorded[n] \in {0, Len(log[n])}`]), 'Propose', /RightForm/],
];

withTlc('a false theorem is refused with its line, and a fault gets a conjunct and a counterexample', async (t) => {
  const variant = await parseVariants(MODULE, [...UNCHECKED, ...MUTANTS].map(([text]) => text));
  for (const [at, [text, refusal, line]] of UNCHECKED.entries()) {
    const { message } = t.throws(() => induction(variant(at)), undefined, refusal);
    t.true(message.includes(refusal), message);
    t.true(text.split('\n')[Number(/\(line (\d+) of/.exec(message)?.[1]) - 1]?.includes(line), message);
  }
  await withSolver(async (solve) => {
    for (const [at, [text, action, conjunct]] of MUTANTS.entries()) {
      const module = variant(UNCHECKED.length + at);
      // The query of the proof takes long to give up, so only the test above waits for one.
      const implication = induction(module).find(({ claim }) => claim.includes(action))?.implication;
      const lines = implication === undefined ? [] : await diagnose(solve, module, implication, quoting(text));
      t.regex(lines.filter((line) => line.startsWith('breaks: ')).join('\n'), conjunct, action);
      t.regex(lines.join('\n'), /^ {2}log = \(n1 :> <<[^?\n]*>> @@ n2 :> <<[^?\n]*>>\)$/m);
    }
  });
});

test.serial('the solver answers unknown at its limit of work', async (t) => {
  const script = '(declare-const x Int) (declare-const y Int) (assert (and (> x y) (> (+ y y) (+ x 5))))';
  t.is(await withSolver((solve) => solve(script), 1), 'unknown');
});
