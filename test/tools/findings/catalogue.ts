/**
 * The tables of all findings, for spec/findings/README.md. A page gives its row: the title says the effect, and the line below it the damage,
 * where it was seen, and the rule that fixes it. Whether a model and the suite show it follows from the tables.
 */
import type { Suite } from '../../../conformance/suite/scenarios/library.js';
import { symptomsOf } from '../../../spec/finding-symptoms.js';
import { rules, type RuleRow } from '../../../spec/rules.js';
import { AREAS, isFixedInElastickv, originOf, type Area, type Origin } from './origin.js';

/** What a hole does to a cluster, the worst first. */
export const DAMAGES = [
  'The cluster stops for good', 'Writes are lost silently', 'Plaintext leaks', 'One node fails', 'A client gets a wrong answer', 'Writes are refused',
] as const;

/** Where it was seen on elastickv: the words of the page, and those of the table. */
const SEEN = {
  'seen on a running cluster': 'running cluster', 'seen on a simulated cluster': 'simulated cluster',
  "seen on elastickv's state machine": 'state machine',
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

interface Entry extends Finding {
  readonly origin: Origin;
  readonly page: string;
}

const HEADINGS: Readonly<Record<Area, string>> = {
  'in Stage 6E': 'Root causes in Stage 6E',
  'in an earlier stage': 'Root causes in earlier stages',
  'outside encryption': 'Root causes outside encryption',
};

/**
 * The counts, and a table for each kind of root cause. The other findings stand under their cause.
 *
 * @throws Error for a finding that leads to no root cause
 */
export function catalogue(
  pages: readonly (readonly [path: string, text: string])[], scenarios: Suite['scenarios'],
): string[] {
  const entries = pages.filter(([path]) => isFinding(path))
    .map(([path, page]): Entry => ({ ...findingOf(path, page), origin: originOf(path, page), page }))
    .sort(worstFirst);
  const tables = AREAS.map((area) => ({ area, rows: rootsIn(area, entries).flatMap((root) => family(root, entries)) }));
  const orphan = entries.find((entry) => !tables.some(({ rows }) => rows.includes(entry)));
  if (orphan !== undefined) throw new Error(`${orphan.file}: expected that its cause leads to a root cause`);
  return [
    ...counts(entries),
    ...tables.flatMap(({ area, rows }) => [
      '', `## ${HEADINGS[area]}`, '', '| finding | what happens | seen in | fixed by |', '|---|---|---|---|',
      ...rows.map((entry) => row(entry, scenarios)),
    ]),
  ];
}

const rootsIn = (area: Area, entries: readonly Entry[]): Entry[] =>
  entries.filter(({ origin }) => 'area' in origin && origin.area === area);

/** A finding, and all that follow from it. */
const family = (head: Entry, entries: readonly Entry[]): Entry[] => [
  head,
  ...entries.filter(({ origin }) => 'cause' in origin && origin.cause === head.id)
    .flatMap((one) => family(one, entries)),
];

function counts(entries: readonly Entry[]): string[] {
  const roots = entries.filter(({ origin }) => 'area' in origin);
  const seenIn = (place: Finding['seen']): number => roots.filter(({ seen }) => seen === place).length;
  const [running, simulated, alone] = [seenIn('running cluster'), seenIn('simulated cluster'), seenIn('state machine')];
  return [
    `**The ${entries.length} findings have ${roots.length} root causes, ${rootsIn('in Stage 6E', entries).length} of `
      + 'them in Stage 6E.** The other findings are consequences or further triggers, '
      + 'and stand under their cause (↳).',
    `We saw ${running + simulated + alone} of the ${roots.length} root causes do their damage on elastickv: `
      + `${running} on a running cluster, ${simulated} on a simulated one, and ${alone} on its state machine alone.`,
  ];
}

function row({ id, file, effect, seen, fix, origin, page }: Entry, scenarios: Suite['scenarios']): string {
  const inSuite = scenarios.some(({ scenario }) => scenario.hole.includes(id)) || page.includes('safety-scenario');
  const places = [
    seen,
    inModel(id) || page.includes('cutcheck model ') ? 'model' : null,
    inSuite ? 'suite' : null,
    inTestStore(id) ? 'test store' : null,
  ].filter((place) => place !== null);
  const cells = [
    `[${id}](${file})`,
    'area' in origin ? `**${effect}**` : `↳ ${effect} (${origin.relation})`,
    places.join(', ') || '–',
    (fix === null ? '–' : `\`${fix}\``) + (isFixedInElastickv(page) ? '; elastickv has fixed it' : ''),
  ];
  return `| ${cells.join(' | ')} |`;
}

/** Whether a model breaks when a rule against this hole is dropped. */
const inModel = (hole: string): boolean => (Object.values(rules) as RuleRow[]).some(({ holes, models }) => holes.includes(hole) && typeof models === 'object');

const inTestStore = (id: string): boolean => symptomsOf(id).some(({ seenOn }) => seenOn.includes('a test store'));

const seenFirst = (left: Finding, right: Finding): number => Number(right.seen !== null) - Number(left.seen !== null) || left.id.localeCompare(right.id, 'en', { numeric: true });

const worstFirst = (left: Finding, right: Finding): number =>
  DAMAGES.indexOf(left.damage) - DAMAGES.indexOf(right.damage) || seenFirst(left, right);
