/** What `cutcheck explain` knows of the profile `safety`: the cases of a property, and the findings behind a case. */
import { FINDING_SYMPTOMS, REPAIRS, type FindingSymptom } from '../../spec/finding-symptoms.js';
import { count } from '../../spec/common/text.js';
import { safetyCases, seedOf } from '../safety/cases/cases.js';
import { CRASH_CASES } from '../safety/crash/coverage.js';
import { clauseOf, PROPERTY_IDS, type Property } from '../safety/oracle/properties.js';
import { pagePath } from '../shared/manual.js';
import { safetyCasePage, shownSafetyCase, withoutProperty } from './show-safety.js';

export interface KnownSymptom extends Omit<FindingSymptom, 'seenOn'> {
  readonly repair: string;
}

export interface PropertyCases {
  /** The ids of the built-in cases that check it. A store gets those that its declaration supports. */
  readonly cases: readonly string[];
  readonly findings: readonly KnownSymptom[];
}

const knownSymptoms = (): KnownSymptom[] => FINDING_SYMPTOMS.map(({ case: id, property, symptom, finding }) =>
  ({ case: id, property, symptom: symptom.replaceAll('`', ''), finding, repair: REPAIRS[finding] }));

export const safetyCaseIds = (): string[] => [...safetyCases().keys(), ...CRASH_CASES.keys()];

/** @param name a case, alone or with a property as a list of known failures has it @returns null for any other name */
export function explainedCase(name: string): { readonly json: object; readonly lines: string[] } | null {
  const id = withoutProperty(name);
  if (seedOf(id) === null && !safetyCaseIds().includes(id)) return null;
  const shown = shownSafetyCase(id);
  if (shown === null) return null;
  const findings = knownSymptoms().filter((row) => row.case === id && (name === id || name.endsWith(row.property)));
  return { json: { ...shown, findings }, lines: [...safetyCasePage(shown), ...findingLines(findings)] };
}

/** @returns null for a clause of Stage 6E */
export function casesOfClause(clause: string): PropertyCases | null {
  const property = PROPERTY_IDS.find((one) => clauseOf(one) === clause);
  if (property === undefined) return null;
  return { cases: casesOf(property), findings: knownSymptoms().filter((row) => row.property === property) };
}

/** Only a flipped bit tests integrity. Every case checks the other five. */
function casesOf(property: Property): string[] {
  if (property !== 'integrity') return safetyCaseIds();
  return [...safetyCases()].filter(([, { ends }]) => ends?.endsWith('bit-flip') === true).map(([id]) => id);
}

/** A group of more cases than this gets one line. */
const MOST_LISTED = 3;

export function propertyLines({ cases, findings }: PropertyCases): string[] {
  const groups = new Map<string, string[]>();
  for (const id of cases) {
    const group = id.split('/', 2).join('/');
    groups.set(group, [...groups.get(group) ?? [], id]);
  }
  const listed = [...groups].flatMap(([group, ids]) =>
    ids.length > MOST_LISTED ? [`${count(ids.length, 'case')} of ${group}/`] : ids);
  return [
    '', `Checked in ${count(cases.length, 'case')}, as far as a store supports them (--json has every id)`,
    ...listed.map((line) => `  ${line}`),
    '', 'To run the cases: cutcheck run --profile safety -- COMMAND',
    ...findingLines(findings),
  ];
}

function findingLines(findings: readonly KnownSymptom[]): string[] {
  const table = pagePath('spec/findings/README.md');
  if (findings.length === 0) return ['', `No finding is known to fail here. All findings: ${table}`];
  return [
    '', 'Known symptoms. The same one may have another cause in your store.',
    ...findings.flatMap(({ case: id, property, symptom, finding, repair }) => [
      `  ${id}, ${property}: ${symptom}`,
      `    Finding ${finding} (cutcheck explain ${finding}). Repair: ${repair}.`,
    ]),
    '', `All findings: ${table}`,
  ];
}
