/** report.json of the profile `safety`: a statement for the users of a store. */
import { z } from 'zod';
import { count, visible } from '../../../spec/common/text.js';
import { safetyDeclaration, safetyHello, type SafetyDeclaration } from '../../protocol/safety.js';
import { fitLine } from '../../shared/fit-line.js';
import { report, verdict } from '../report/schema.js';
import { isSchedule } from './cases.js';
import { nameOf, PROPERTIES, PROPERTY_IDS, type Property } from './properties.js';
import type { Place } from './search.js';

const n = z.int().min(0);
const property = z.enum(PROPERTY_IDS);

export const safetyReport = z.object({
  schema: z.literal(1),
  profile: z.literal('safety'),
  suite: z.object({ version: z.string() }),
  started: z.string(),
  duration_ms: z.number().min(0),
  command: z.array(z.string()).nullable().describe('Null for an adapter in the process of the suite.'),
  implementation: safetyHello.shape.implementation.extend({ safety: safetyDeclaration }).nullable(),
  verdict,
  headline: z.string(),
  problem: z.string().nullable().describe('Why the adapter could not be driven.'),
  summary: z.object({ total: n, passed: n, failed: n, unsupported: n, deselected: n }).describe('Of the cases.'),
  properties: z.array(z.object({
    property, verdict: z.enum(['held', 'violated', 'not-tested']),
    scenarios: n.describe('The scenarios in which it held, or was violated.'), schedules: n,
  })),
  not_tested: z.array(z.string()),
  notes: z.array(z.string()),
  cases: z.array(z.object({
    id: z.string(), title: z.string(), ms: z.number().min(0),
    verdict: z.enum(['passed', 'failed', 'unsupported', 'deselected']),
  })),
  failures: z.array(z.object({
    check: z.string().describe('The case and the property, as a list of known failures has it.'),
    case: z.string(), property, clause: z.string(), expected: z.string(), got: z.string(),
    steps: z.array(z.string()).describe('The shrunk counterexample. Empty if an earlier failure is of the same kind.'),
    scenario: z.string().optional().describe('The file with the counterexample.'),
    again: z.string().optional().describe('The command that plays it again, for a POSIX shell.'),
  })),
  baseline: report.shape.baseline,
}).meta({ id: 'SafetyReport' });

/** The result of a run of the profile `safety`. */
export type SafetyReport = z.infer<typeof safetyReport>;
export type SafetyFailure = SafetyReport['failures'][number];

export type CaseResult = SafetyReport['cases'][number] & {
  readonly violated?: Property;
  readonly flipsBit: boolean;
};

/** What the run has learnt, before it is put into words. */
export interface Outcome {
  readonly implementation: SafetyReport['implementation'];
  readonly problem: string | null;
  readonly results: readonly CaseResult[];
  /** The places in which the positive control did not find a plaintext write. */
  readonly blind: readonly Place[];
}

export function statementOf({ implementation, problem, results, blind }: Outcome):
Pick<SafetyReport, 'verdict' | 'headline' | 'summary' | 'properties' | 'not_tested' | 'notes'> {
  const having = (is: CaseResult['verdict']): CaseResult[] => results.filter((one) => one.verdict === is);
  const split = (cases: readonly CaseResult[]): { scenarios: number; schedules: number } => {
    const schedules = cases.filter(({ id }) => isSchedule(id)).length;
    return { scenarios: cases.length - schedules, schedules };
  };
  const [passed, failed] = [having('passed'), having('failed')];
  const properties = PROPERTY_IDS.map((id): SafetyReport['properties'][number] => {
    const violated = failed.filter((one) => one.violated === id);
    if (violated.length > 0) return { property: id, verdict: 'violated', ...split(violated) };
    const isBlind = id === 'no-plaintext' && blind.includes('entries');
    const held = isBlind ? [] : passed.filter(({ flipsBit }) => flipsBit || id !== 'integrity');
    return { property: id, verdict: held.length > 0 ? 'held' : 'not-tested', ...split(held) };
  });
  const verdict = failed.length > 0 ? 'nonconformant' : problem !== null ? 'not-driven'
    : passed.length > 0 ? 'conformant' : 'nothing-ran';
  const summary = {
    total: results.length, passed: passed.length, failed: failed.length,
    unsupported: having('unsupported').length, deselected: having('deselected').length,
  };

  const names = (is: 'violated' | 'not-tested'): string =>
    properties.filter((one) => one.verdict === is).map((one) => nameOf(one.property)).join(', ');
  const untested = names('not-tested') === '' ? '' : `; ${names('not-tested')}: not tested`;
  const says = verdict === 'nonconformant' ? `; violated: ${names('violated')}`
    : verdict === 'conformant' ? `, ${casesText(split(passed))}${untested}` : '';
  const part = verdict === 'conformant' && summary.deselected > 0 ? 'in part, ' : '';
  const headline =
    fitLine(`${verdict}: ${part}`, visible(implementation?.name ?? 'the adapter'), `, profile safety${says}`);
  const declared = implementation?.safety;
  return {
    verdict, headline, summary, properties,
    not_tested: declared === undefined ? [] : gapsOf(declared, blind, summary.deselected),
    notes: declared === undefined ? [] : [declared.proposalsOutliveTerm ? OUTLIVING : FENCED],
  };
}

const OUTLIVING = 'Proposals can outlive their term: a write begun at a deposed leader may still commit in plaintext.';
const FENCED = 'Assumed, as the adapter declares: a pending proposal is dropped when its node loses the term.';

function gapsOf(declared: SafetyDeclaration, blind: readonly Place[], deselected: number): string[] {
  return [
    ...blind.map((place) => `plaintext in ${place}: a write from before the cutover was not found either `
      + '(compressed, or always encrypted?)'),
    ...declared.encryptsState ? [] : ['plaintext in snapshots and files: the store does not claim to encrypt them'],
    ...declared.snapshots ? [] : ['compaction and snapshot installs: the store has no snapshots'],
    ...declared.rotation ? [] : ['key rotation: the store has none'],
    ...declared.timers ? [] : ['timers: the store has no tick'],
    ...deselected === 0 ? [] : [`${count(deselected, 'case')} that this run left out`],
    'membership changes, forwarded writes, crashes inside a call, loss of unsynced writes: the profile has none',
  ];
}

export const casesText = ({ scenarios, schedules }: { scenarios: number; schedules: number }): string => [
  ...scenarios > 0 ? [count(scenarios, 'scenario')] : [], ...schedules > 0 ? [count(schedules, 'schedule')] : [],
].join(' and ');

/** A row of the table of properties: its name, and its result in words. */
export const propertyRow = (one: SafetyReport['properties'][number]): [string, string, string] => [
  nameOf(one.property),
  one.verdict === 'not-tested' ? 'not tested' : `${one.verdict} in ${casesText(one)}`,
  PROPERTIES[one.property],
];

/** A failure as its numbered steps, and the violated property. */
export const failureLines = ({ property, steps, got }: SafetyFailure): string[] => [
  ...steps.map((sentence, at) => `${String(at + 1).padStart(3)}. ${sentence}`),
  `  Violated "${nameOf(property)}": ${got}`,
];
