/**
 * The table of all findings, for spec/findings/README.md. A page gives its row: the title says the effect, and the line below it the damage,
 * where it was seen, and the rule that fixes it. Whether a model and the suite show it follows from the tables.
 */
import type { Suite } from '../../../conformance/suite/scenarios/library.js';
import { symptomsOf } from '../../../spec/finding-symptoms.js';
import { rules, type RuleRow } from '../../../spec/rules.js';

/** What a hole does to a cluster, the worst first. */
export const DAMAGES = [
  'The cluster stops for good', 'Writes are lost silently', 'Plaintext leaks', 'One node fails', 'A client gets a wrong answer', 'Writes are refused',
] as const;

/** Where it was seen on elastickv: the words of the page, and those of the table. */
const SEEN = {
  'seen on a running cluster': 'running cluster', 'seen on a simulated cluster': 'simulated cluster',
  'only its cause seen on elastickv': 'cause only', 'not seen on elastickv': null,
} as const;

export interface Finding {
  readonly id: string;
  readonly file: string;
  readonly effect: string;
  readonly damage: (typeof DAMAGES)[number];
  readonly seen: (typeof SEEN)[keyof typeof SEEN];
  /** Null: the format would have to change, or the hole is outside of this spec. */
  readonly fix: string | null;
}

const named = <Name extends string>(names: readonly Name[], name: string | undefined): Name | undefined => names.find((one) => one === name);

/** @throws Error for a page that does not begin as a finding does */
export function findingOf(path: string, text: string): Finding {
  const [, id, effect] = /^# ([HN]\d+[a-z]?): (.+)\n/.exec(text) ?? [];
  const facts = (text.split('\n\n')[1] ?? '').replace(/\s+/g, ' ').split(' · ');
  const damage = named(DAMAGES, /^\*\*(.+)\*\*$/.exec(facts[0] ?? '')?.[1]);
  const seen = named(Object.keys(SEEN) as (keyof typeof SEEN)[], facts[1]);
  const fix = facts[2] === 'not fixed here' ? null : /^fixed by \[`([^`]+)`\]/.exec(facts[2] ?? '')?.[1];
  if (id === undefined || effect === undefined) throw new Error(`${path}: expected a title like "# H2: what it does to a cluster"`);
  if (damage === undefined) throw new Error(`${path}: expected one of "${DAMAGES.join('", "')}" in bold below the title, got "${facts[0] ?? ''}"`);
  if (seen === undefined) throw new Error(`${path}: expected "${Object.keys(SEEN).join('" or "')}" after the damage, got "${facts[1] ?? ''}"`);
  if (fix === undefined) throw new Error(`${path}: expected "fixed by" and the link of a clause, or "not fixed here", got "${facts[2] ?? ''}"`);
  return { id, file: path.slice(path.lastIndexOf('/') + 1), effect, damage, seen: SEEN[seen], fix };
}

export const isFinding = (path: string): boolean => !path.endsWith('/README.md');

/** The count in one sentence, and the table. */
export function catalogue(pages: readonly (readonly [path: string, text: string])[], scenarios: Suite['scenarios']): string[] {
  const texts = new Map(pages.filter(([path]) => isFinding(path)).map(([path, text]) => [findingOf(path, text), text] as const));
  const findings = [...texts.keys()];
  const onCluster = findings.filter(({ seen }) => seen === 'running cluster').length;
  const simulated = findings.filter(({ seen }) => seen === 'simulated cluster').length;
  const inPart = findings.filter(({ seen }) => seen === 'cause only').sort(seenFirst);
  const inSuite = (finding: Finding): boolean => scenarios.some(({ scenario }) => scenario.hole.includes(finding.id))
    || (texts.get(finding) ?? '').includes('safety-scenario');
  const places = (finding: Finding): string => [
    finding.seen,
    inModel(finding.id) || (texts.get(finding) ?? '').includes('cutcheck model ') ? 'model' : null,
    inSuite(finding) ? 'suite' : null,
    inTestStore(finding.id) ? 'test store' : null,
  ].filter((place) => place !== null).join(', ');
  return [
    `**${onCluster + simulated} of the ${findings.length} findings were seen on elastickv**: `
      + `${onCluster} on a running cluster, and ${simulated} only on a simulated one. `
      + `For ${inPart.length} more (${inPart.map(({ id }) => id).join(', ')}) we saw the cause, but not the damage.`, '',
    '| finding | what happens | seen in | fixed by |', '|---|---|---|---|',
    ...DAMAGES.flatMap((damage) => [
      `| | **${damage}** | | |`,
      ...findings.filter((finding) => finding.damage === damage).sort(seenFirst)
        .map((finding) => `| [${finding.id}](${finding.file}) | ${finding.effect} | ${places(finding) || '–'} | ${finding.fix === null ? '–' : `\`${finding.fix}\``} |`),
    ]),
  ];
}

/** Whether a model breaks when a rule against this hole is dropped. */
const inModel = (hole: string): boolean => (Object.values(rules) as RuleRow[]).some(({ holes, models }) => holes.includes(hole) && typeof models === 'object');

const inTestStore = (id: string): boolean => symptomsOf(id).some(({ seenOn }) => seenOn.includes('a test store'));

const seenFirst = (left: Finding, right: Finding): number => Number(right.seen !== null) - Number(left.seen !== null) || left.id.localeCompare(right.id, 'en', { numeric: true });
