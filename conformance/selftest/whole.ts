/**
 * The whole minus one: every rule of the table dropped from the repaired design as a whole. It `fails` when an invariant of outcomes
 * breaks; else the rest of the design masks it. A check that sees it is named in either case: a gate that stands open shows, and
 * does no harm where the append rule stands behind it. Recorded, so that a rule that begins to bear weight, or ceases to, does not go
 * by unnoticed.
 *
 * Of the rules that are dropped from the whole anyway, the record of kills says what sees them; the others are run.
 */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Invariant } from '../suite/scenarios/schema.js';
import type { JudgedSuite } from './judged.js';
import { trialsOf } from './judged.js';
import type { Drive } from './kill-matrix.js';
import type { Failure, Finding, KillRecord } from './kills.js';
import { mutantCommand, type ListedMutant } from './listed-mutants.js';
import { inParallel } from './parallel.js';
import { Reach } from './reach.js';

/** The invariants of outcomes, by the numbers of spec/repair/invariants.md; the others restate rules. */
const OUTCOMES: readonly Invariant[] = ['I1', 'I2', 'I3', 'I4', 'I6', 'I7', 'I10', 'I13', 'I14'];

/** The result of the whole design without one rule. */
export const wholeMinusOne = z.strictObject({
  without: z.string(),
  comes_to: z.enum(['fails', 'masked']),
  breaks: z.array(z.string()),
  /** All that fail. The record leaves them out, since every new scenario may add one. */
  checks: z.array(z.string()).optional(),
  /** One case that shows the outcome; absent if no check fails. */
  witness: z.strictObject({ check: z.string(), case: z.string() }).optional(),
});
export type WholeMinusOne = z.infer<typeof wholeMinusOne>;
type Witness = NonNullable<WholeMinusOne['witness']>;

/** The mutant that is the reference without a rule is called this and the id of the rule. */
export const WITHOUT = 'without-';
const WHOLE = 'repaired';

export interface WholeOptions {
  readonly mutants: readonly ListedMutant[];
  readonly suite: JudgedSuite;
  /** The whole record of kills. */
  readonly kills: KillRecord;
  /** A recorded witness is kept while it shows the outcome. */
  readonly recorded: readonly WholeMinusOne[];
  readonly drive: Drive;
  /** What the whole looks up in each scenario, where that is known. */
  readonly reach?: Reach;
  readonly jobs?: number;
  readonly onRule?: (done: number, of: number) => void;
}

/** All rules, in the order of the table, and what went wrong beyond answers. */
export async function wholeMinusEach({ mutants, suite, kills, recorded, drive, reach = new Reach(), jobs = 2, onRule }: WholeOptions): Promise<{ rows: WholeMinusOne[]; findings: Finding[] }> {
  const rules = mutants.filter(({ id }) => id.startsWith(WITHOUT));
  const others = rules.filter(({ base }) => base !== WHOLE);
  const own = new Set(kills.bases.filter(({ base }) => base === WHOLE).map(({ check }) => check));
  const seen = new Map<string, readonly Failure[]>();
  const findings: Finding[] = [];
  let done = 0;
  await inParallel(jobs, others, async (mutant) => {
    const failed: Failure[] = [];
    for (const trial of trialsOf(mutant, suite).map((each) => reach.part(each, { ...mutant, base: WHOLE }))) {
      const { failures, troubles } = await drive(mutantCommand(mutant.id, WHOLE), trial, WHOLE);
      failed.push(...failures.filter(({ check }) => !own.has(check)));
      findings.push(...troubles.map((says): Finding => ({ part: 'rules', subject: mutant.id, says })));
    }
    seen.set(mutant.id, failed);
    onRule?.(done += 1, others.length);
  });
  const rows = rules.map(({ id, base }) => {
    const rule = id.slice(WITHOUT.length);
    const failures = base === WHOLE ? kills.kills.filter(({ mutant }) => mutant === id) : seen.get(id) ?? [];
    return rowOf(rule, failures, suite, recorded.find(({ without }) => without === rule)?.witness);
  });
  return { rows, findings };
}

function rowOf(without: string, failures: readonly Failure[], suite: JudgedSuite, former?: Witness): WholeMinusOne {
  const checks = [...new Set(failures.map(({ check }) => check))].sort();
  const broken = suite.invariantChecks
    .filter(({ id, invariant }) => OUTCOMES.includes(invariant) && checks.includes(id));
  const breaks = [...new Set(broken.map(({ invariant }) => invariant))];
  const witnesses = (breaks.length > 0 ? broken.map(({ id }) => id) : checks).flatMap((check) => failures
    .filter((failure) => failure.check === check).flatMap(({ answers }) => Object.values(answers).flat())
    .sort().map((id) => ({ check, case: id })));
  const witness = witnesses.find((one) => isDeepStrictEqual(one, former)) ?? witnesses[0];
  return { without, comes_to: breaks.length > 0 ? 'fails' : 'masked', breaks, checks, ...witness && { witness } };
}

/** The text of the record: a JSON list with one rule a line. */
export const wholeText = (rows: readonly WholeMinusOne[]): string =>
  `[\n${rows.map((row) => JSON.stringify({ ...row, checks: undefined })).join(',\n')}\n]\n`;

/** @throws SyntaxError or ZodError when the text is no record */
export const parseWhole = (text: string): WholeMinusOne[] => z.array(wholeMinusOne).parse(JSON.parse(text));

/** A changed outcome and a lost witness are findings. Further failures are none: a new scenario may add some. */
export function judgeWhole(recorded: readonly WholeMinusOne[], rows: readonly WholeMinusOne[]): Finding[] {
  const was = new Map(recorded.map((row) => [row.without, row]));
  const is = new Map(rows.map((row) => [row.without, row]));
  return [...new Set([...was.keys(), ...is.keys()])].flatMap((rule): Finding[] => {
    const [old, fresh] = [was.get(rule), is.get(rule)];
    const finding = (says: string): Finding[] => [{ part: 'rules', subject: rule, says: `${says} (whole-minus-one.json; selftest --record writes it anew)` }];
    if (fresh === undefined) return finding('is in the record, and is no rule');
    if (old === undefined) return finding(`without this rule, the whole design ${words(fresh)}; the record has no result`);
    const holds = isDeepStrictEqual([old.comes_to, old.witness], [fresh.comes_to, fresh.witness])
      && old.breaks.every((invariant) => fresh.breaks.includes(invariant));
    return holds ? [] : finding(`without this rule, the whole design ${words(fresh)}; in the record it ${words(old)}`);
  });
}

function words({ comes_to: to, breaks, witness }: WholeMinusOne): string {
  const outcome = to === 'masked' ? 'breaks no invariant' : `breaks ${breaks.join(', ')}`;
  return `${outcome}, and fails ${witness === undefined ? 'no check' : `${witness.check} in ${witness.case}`}`;
}
