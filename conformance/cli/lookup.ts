/**
 * The texts of `explain` and `show` for names that are neither a clause nor a check, such as findings, reasons,
 * invariants and mutants.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { symptomsOf } from '../../spec/finding-symptoms.js';
import { reasons, type Reason } from '../../spec/reasons.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { DRAWN, failureKind, NO_CLAUSE, raceProblemName } from '../driver/events.js';
import { ONCE_MORE } from '../driver/transcripts.js';
import { CAPABILITIES } from '../protocol/operations.js';
import { isHistory } from '../runner/plan/rerun.js';
import { pagePath } from '../shared/manual.js';
import { INVARIANTS, type Invariant } from '../suite/scenarios/schema.js';
import { designMeaningOf, designMeanings, ruleLines } from './design-lookup.js';
import { DRIVER_CHECKS } from './driver-checks.js';
import { definitionsOf, glossaryPath } from './glossary.js';
import { knownFaults } from './known-faults.js';

/** Returns the lines that explain a name, or null if the name is unknown. */
export function meaningOf(name: string): readonly string[] | null {
  const meaning = finding(name) ?? invariant(name) ?? reason(name) ?? fault(name);
  if (meaning === null) {
    return designMeaningOf(name) ?? driverMeaningOf(name) ?? raceProblem(name) ?? kind(name) ?? crashPoint(name);
  }
  // A rule may have the name of a reason or a mutant.
  const rule = ruleLines(name);
  return rule === null ? meaning : [...meaning, '', ...rule];
}

/** Returns the glossary's definitions of a term, or no lines if it has none. */
export function termLines(name: string): string[] {
  const lines = definitionsOf(name).flatMap(([term, meaning]) => [...paragraph(plain(`${term}: ${meaning}`)), '']);
  return lines.length === 0 ? [] : [...lines, `Glossary: ${glossaryPath()}`];
}

/** All names that `meaningOf` knows, except those of mutants. */
export const meanings = (): readonly string[] => [
  ...[...findings(), ...DRIVER_CHECKS].map(({ id }) => id),
  ...[INVARIANTS, reasons, CAPABILITIES].flatMap((table) => Object.keys(table)), ...designMeanings(),
  ...raceProblemName.options, ...failureKind.options, ...BUNDLED_CRASH_POINTS,
];

/** Explains a check or case that the runner itself adds, or a name of the protocol. Returns null for any other name. */
export function driverMeaningOf(name: string): readonly string[] | null {
  const checks = DRIVER_CHECKS.filter(({ id }) => id === name || (name === 'strace' && id.startsWith('syncs/')));
  if (checks.length > 0) {
    return checks.flatMap(({ id, clause, says }) =>
      ['', `check ${id}`, '', ...paragraph(says), '', `cutcheck explain ${clause}`]).slice(1);
  }
  if (isHistory(name)) {
    return [
      `random history ${name}`, '', "Its steps follow from its seed and the adapter's answers.", '',
      `Shrink it to a scenario: cutcheck explore --seed ${name.slice(DRAWN.length)} --histories 1 -- COMMAND`,
    ];
  }
  const about = Object.entries({ ...CAPABILITIES, [NO_CLAUSE]: ABOUT_NO_CLAUSE }).find(([id]) => id === name)?.[1];
  if (about === undefined) return null;
  return [...paragraph(plain(`${name}: ${about}`)), '', `The adapter protocol: ${pagePath('docs/protocol.md')}`];
}

const ABOUT_NO_CLAUSE = 'It stands in place of a clause if the adapter threw, exited, hung or sent an invalid answer.';

/** Explains a case id of the form `SCENARIO@POINT`. Returns no lines for any other id. */
export function crashLines(id: string): string[] {
  if (!id.includes('@') || id.endsWith(ONCE_MORE)) return [];
  return [...paragraph(`The case ${id} is this scenario with a crash. POINT#N is the Nth time that the node reaches `
    + 'that crash point of the adapter, and +power loses unsynced writes. To run it, add --crash all.'), ''];
}

function findings(): readonly { readonly id: string; readonly page: string }[] {
  const folder = join(packageRoot(), 'spec', 'findings');
  if (!existsSync(folder)) return [];
  return readdirSync(folder).flatMap((page) => {
    const id = /^([hn]\d+[a-z]?)-.*\.md$/.exec(page)?.[1];
    return id === undefined ? [] : [{ id: id.replace(/^./, (letter) => letter.toUpperCase()), page }];
  });
}

function finding(name: string): readonly string[] | null {
  const found = findings().find(({ id }) => id.toLowerCase() === name.toLowerCase());
  if (found === undefined) return null;
  const blocks = readFileSync(join(packageRoot(), 'spec', 'findings', found.page), 'utf8').split(/\r?\n\r?\n/);
  const [title = '', ...rest] = blocks;
  const [facts = '', ...first] = rest.filter((block) => !/^[#<|]/.test(block.trim())).slice(0, 3);
  return [
    title.replace(/^# /, ''), plain(facts), '', ...first.flatMap((block) => [plain(block), '']), `The whole finding: ${pagePath(`spec/findings/${found.page}`)}`,
    ...scenariosOf(found.id).map((id) => `Run its scenario: cutcheck run --run '${id}/*' -- COMMAND`),
    ...symptomsOf(found.id).map((row) => `Under the profile safety: cutcheck explain ${row.case}`),
  ];
}

/** The ids of the scenarios in `holes/` that are named after a finding. */
const scenariosOf = (finding: string): readonly string[] =>
  readdirSync(join(packageRoot(), 'conformance', 'scenarios', 'holes')).filter((file) => new RegExp(`^${finding}(-.*)?\\.json$`, 'i').test(file)).map((file) => `holes/${file.slice(0, -'.json'.length)}`);

function invariant(name: string): readonly string[] | null {
  const id = name.toUpperCase();
  if (!Object.hasOwn(INVARIANTS, id)) return null;
  const { clause, level, says } = INVARIANTS[id as Invariant];
  return [`invariant ${id} (${level})`, '', says, '', `cutcheck explain ${clause}`, `cutcheck show invariants/${id.toLowerCase()}-${clause.slice(clause.indexOf('/') + 1)}`];
}

function reason(name: string): readonly string[] | null {
  if (!Object.hasOwn(reasons, name)) return null;
  const { error, clause, what, remedy } = reasons[name as Reason];
  return [`reason ${name}`, '', what, ...remedy === undefined ? [] : remedyLines(remedy), '', ...error === null ? [] : [`elastickv: ${error}`], `cutcheck explain ${clause}`];
}

/** Matches a command, a flag or a path that only the reference server has. */
const OF_THE_SERVER = /"cutcheck |\s--[a-z]|keys\.json/;

const remedyLines = (remedy: string): string[] => !OF_THE_SERVER.test(remedy) ? [`What to do: ${remedy}.`] : [
  `What to do, on the reference server only: ${remedy}.`, '',
  'If your own store gave this reason in a failed check, read the clause below instead.',
];

function raceProblem(name: string): readonly string[] | null {
  if (!raceProblemName.safeParse(name).success) return null;
  const [meaning = ''] = manualRow('docs/kits.md', name);
  return [...paragraph(`${name}, in a race: ${meaning}`), '', `Races: ${pagePath('docs/kits.md')}`];
}

function kind(name: string): readonly string[] | null {
  if (!failureKind.safeParse(name).success) return null;
  const [advice = ''] = manualRow('docs/debugging.md', name);
  return [...paragraph(`${name}, as a kind of failure: ${advice}.`), '', `All kinds: ${pagePath('docs/debugging.md')}`];
}

/** The other cells of the table row whose first cell has the name. */
function manualRow(page: string, name: string): string[] {
  const rows = readFileSync(join(packageRoot(), page), 'utf8').split('\n').map((line) => line.split('|'));
  const [, , ...cells] = rows.find(([, names]) => names?.includes(`\`${name}\``)) ?? [];
  return cells.map((cell) => plain(cell).trim());
}

/**
 * The crash points of the example stores and the reference. They are repeated here, since the suite must not import
 * those.
 */
const BUNDLED_CRASH_POINTS: readonly string[] = [
  'log.written', 'fsm.written', 'sidecar.written',
  'sidecar.tmp-created', 'sidecar.tmp-written', 'sidecar.tmp-synced', 'sidecar.renamed', 'sidecar.dir-synced',
  'identity.tmp-synced', 'identity.renamed', 'identity.written',
  'log.identity-written', 'log.appended', 'log.cut', 'fsm.batch-written',
];

function crashPoint(name: string): readonly string[] | null {
  const point = name.replace(/[#+].*/, '');
  if (!BUNDLED_CRASH_POINTS.includes(point)) return null;
  return [
    ...paragraph(`${point} is a crash point: a place right after a write, fsync or rename, at which the suite can `
      + `crash the node. Each adapter names its own. To crash only there, run with --crash ${point}.`),
    '', `Crash points: ${pagePath('docs/protocol.md')}`,
  ];
}

let faults: ReturnType<typeof knownFaults> | undefined;

function fault(name: string): readonly string[] | null {
  faults ??= knownFaults();
  const found = faults.find(({ id }) => id === name);
  return found === undefined ? null : [`known fault ${found.id}`, '', found.wrong, '', `cutcheck explain ${found.clause}`, 'Caught by:', ...[...found.caught].map((one) => `  ${one}`)];
}

/** Strips the Markdown from a paragraph. */
export const plain = (text: string): string => text.replace(/\[([^\]]*)\]\([^)]*\)/g, '$1').replace(/[*`]/g, '').replace(/\s*\n\s*/g, ' ');

/** Breaks a paragraph into lines of at most 100 columns. */
export const paragraph = (text: string): string[] => text.match(/\S.{0,99}(?=\s|$)|\S+/g) ?? [];
