/**
 * The generated parts of the pages below spec/findings/: the steps of a hole, its diagram, and what belongs to it. The prose of a page
 * is its own; a generated part stands between two comments, of which the first says what it is made from:
 *
 *     <!-- steps of holes/h2 as proposal -->     numbered steps, what is broken, and where the repaired reference parts from them
 *     <!-- diagram of holes/h2 as proposal -->   the same as a sequence diagram
 *     <!-- what belongs to H2 -->                 its repair, scenarios and model (pointers.ts)
 *     <!-- links to elastickv -->                 the addresses of the page's links to lines of elastickv (elastickv-links.ts)
 *     <!-- all findings -->                       the table of the README, from the first lines of each page (catalogue.ts)
 *     <!-- all symptoms -->                       its table of the cases of the profile safety (symptom-table.ts)
 *     <!-- counterexample cutover/proposal -->   the shortest run that a model has found, from the trace that is kept of it
 *     <!-- end -->
 */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { listed } from '../../../conformance/runner/diagnosis/actions.js';
import { beatsOf, broughtUp, cameTo, setUp } from '../../../conformance/runner/diagnosis/narration.js';
import { storySteps, type StoryStep } from '../../../conformance/runner/diagnosis/story.js';
import { runsOf, type Run } from '../../../docs/book/player/play.js';
import { checksOf } from '../../../conformance/suite/scenarios/lint.js';
import type { Suite } from '../../../conformance/suite/scenarios/library.js';
import { groupOf } from '../../../conformance/suite/scenarios/payloads.js';
import { INVARIANTS } from '../../../conformance/suite/scenarios/schema.js';
import { startsInProcess } from '../../../conformance/driver/process/in-process.js';
import { servedInProcess } from '../../../conformance/driver/process/bundled.js';
import { COMPOSITIONS, type Composition } from '../../../spec/rules.js';
import { catalogue, findingOf, isFinding } from './catalogue.js';
import { counterexample } from './counterexample.js';
import { linkDefinitions } from './elastickv-links.js';
import { checkSteps } from './evidence.js';
import { checkCause } from './origin.js';
import { linkTo, pointers } from './pointers.js';
import { symptomTable } from './symptom-table.js';

const MARK = /^<!-- (steps|diagram) of ([a-z0-9-]+\/[a-z0-9-]+) as ([a-z0-9-]+) -->$|^<!-- what belongs to ([HN]\d+[a-z]?) -->$|^<!-- counterexample ([a-z0-9-]+\/[a-z0-9-]+) -->$|^<!-- all (findings|symptoms) -->$|^<!-- links to elastickv -->$/;
const END = '<!-- end -->';

/** What the pages are made from. */
export interface Sources {
  readonly scenarios: Suite['scenarios'];
}

/** The runs that pages ask for, by composition and scenario. */
type Runs = ReadonlyMap<Composition, ReadonlyMap<string, Run>>;

/** The tables of the README. */
type Tables = Readonly<Record<'findings' | 'symptoms', readonly string[]>>;

export const FINDINGS = 'spec/findings';

/** The pages of the repository with their generated parts made anew: path from the root to text. @throws Error for a marker that cannot be followed */
export async function findingPages(root: string, sources: Sources): Promise<ReadonlyMap<string, string>> {
  const pages = readdirSync(join(root, FINDINGS)).filter((name) => name.endsWith('.md')).sort().map((name) => [`${FINDINGS}/${name}`, readFileSync(join(root, FINDINGS, name), 'utf8')] as const);
  const runs = await runsFor(pages.map(([, text]) => text), sources);
  const findings = pages.filter(([path]) => isFinding(path)).map(([path, text]) => findingOf(path, text));
  const tables = { findings: catalogue(pages, sources.scenarios), symptoms: symptomTable(findings) };
  const made = new Map(pages.map(([path, text]) => [path, madeAnew(path, text, sources, runs, tables)]));
  for (const [path, text] of made) {
    if (!isFinding(path)) continue;
    checkSteps(path, text);
    checkCause(path, text);
  }
  return made;
}

async function runsFor(pages: readonly string[], { scenarios }: Sources): Promise<Runs> {
  const wanted = new Map<Composition, Set<string>>();
  const want = (composition: Composition, id: string): void => { wanted.set(composition, (wanted.get(composition) ?? new Set()).add(id)); };
  for (const line of pages.flatMap((text) => text.split('\n'))) {
    const [, , id, composition] = MARK.exec(line) ?? [];
    if (id === undefined || composition === undefined) continue;
    if (!Object.hasOwn(COMPOSITIONS, composition)) throw new Error(`${line}: no composition "${composition}"`);
    want(composition as Composition, id);
    want('repaired', id);
  }
  const known = new Map(scenarios.map((loaded) => [loaded.scenario.id, loaded]));
  const found = (id: string): Suite['scenarios'][number] => {
    const loaded = known.get(id);
    if (loaded === undefined) throw new Error(`a finding shows ${id}, which is no scenario`);
    return loaded;
  };
  return new Map(await Promise.all([...wanted].map(async ([composition, ids]) => [composition, await runsOf(composition, [...ids].map(found), startsInProcess(servedInProcess))] as const)));
}

/** One page with its generated parts made anew. */
function madeAnew(path: string, text: string, sources: Sources, runs: Runs, tables: Tables): string {
  const partFor = ([, what, id = '', composition, hole, configuration, all]: RegExpExecArray): readonly string[] => {
    if (what !== undefined) return ofRun(what, id, composition as Composition, runs);
    if (hole !== undefined) return pointers(path, text, sources.scenarios);
    if (configuration !== undefined) return counterexample(configuration);
    if (all !== undefined) return tables[all as keyof Tables];
    return linkDefinitions(path, text);
  };
  const out: string[] = [];
  let inside: string | null = null;
  for (const line of text.split('\n')) {
    if (inside !== null && line !== END) continue;
    if (inside !== null) inside = null;
    out.push(line);
    const found = MARK.exec(line);
    if (found === null) continue;
    inside = line;
    out.push('', ...partFor(found), '');
  }
  if (inside !== null) throw new Error(`${path}: "${inside}" has no end`);
  return out.join('\n');
}

function ofRun(what: string, id: string, composition: Composition, runs: Runs): string[] {
  const run = runs.get(composition)?.get(id);
  const repaired = runs.get('repaired')?.get(id);
  if (run === undefined || repaired === undefined) throw new Error(`${id} was not run as ${composition}`);
  return what === 'diagram' ? diagram(run) : steps(run, repaired);
}

// ── Steps ───────────────────────────────────────────────────────────────────────────────────────────────────

/** The number that the page gives to a step of the scenario. */
const numberOf = (step: number, items: readonly StoryStep[]): number => items.filter(({ from }) => from <= step).length;

function steps(run: Run, repaired: Run): string[] {
  const items = storySteps(run);
  return [
    `The steps of the reference, built as \`${run.composition}\` (${COMPOSITIONS[run.composition]}):`, '',
    ...items.map((item, at) => `${at + 1}. ${item.says}`), '',
    ...brokenBy(run, items), '',
    ...partedBy(run, repaired, items),
  ];
}

/** What the watched invariants and the checks say. */
function brokenBy({ scenario, composition, broken, failed, verdicts }: Run, items: readonly StoryStep[]): string[] {
  // The switch that apply does not set shows whenever this composition crosses the cutover.
  const always = composition === 'proposal' && !scenario.hole.includes('H1');
  const told = [...broken].filter(([name]) => !(always && name === 'I8')).map(([name, { step, node, expected, got }]) => {
    return `- ${name} (${linkTo(INVARIANTS[name].clause)}): ${INVARIANTS[name].says}. In step ${numberOf(step, items)}, on ${node}: expected ${expected}, got ${got}.`;
  });
  const checks = scenario.steps.flatMap((step) => checksOf(step)).filter(({ check }) => failed.includes(check))
    .map(({ check, says, clause }) => `- The check \`${scenario.id}/${check}\` (${linkTo(clause)}): ${says} Got: ${verdicts.get(check)?.wording?.got ?? 'another answer'}.`);
  if (told.length + checks.length === 0) throw new Error(`${scenario.id} shows nothing on ${composition}`);
  return [
    'What this breaks:', '', ...told, ...checks,
    ...always && broken.has('I8') ? ['', 'It breaks I8 too, as every cutover of `proposal` does: see [H1](h1-switch-not-by-apply.md).'] : [],
  ];
}

/** Where the repaired reference does something else for the first time. */
function partedBy(run: Run, repaired: Run, items: readonly StoryStep[]): string[] {
  if (run.composition === 'repaired') return [];
  const other = new Map(repaired.steps.map((went) => [`${went.followed.number} ${went.followed.step.on}`, went]));
  const parts = run.steps.flatMap((went) => {
    const theirs = other.get(`${went.followed.number} ${went.followed.step.on}`);
    return theirs === undefined || cameTo(went) === cameTo(theirs) ? [] : [{ number: went.followed.number, says: cameTo(theirs) }];
  });
  const [first] = parts;
  const ends = repaired.broken.size === 0 ? 'No invariant breaks.' : `${listed([...repaired.broken.keys()])} still breaks.`;
  if (first === undefined) return [`The repaired reference takes the same steps. ${ends}`];
  return [`The repaired reference differs from step ${numberOf(first.number, items)} on: ${first.says === '' ? 'it has nothing to do there.' : first.says} ${ends}`];
}

// ── Diagram ─────────────────────────────────────────────────────────────────────────────────────────────────

function diagram(run: Run): string[] {
  const bringing = setUp(run);
  const beats = beatsOf(run).filter(({ from }) => from > bringing);
  const lines = [...bringing === 0 ? [] : [`Note over ${ends(run)}: ${broughtUp(run, bringing).replace(/, (?!n\d+(?:\/\w+)?(?:,| and))/g, ',<br/>')}`], ...beats.flatMap(({ draws }) => draws)];
  const named = (who: string): boolean => lines.some((line) => new RegExp(`(^|[ >-])${who}(--?>>|--x|:)`).test(line) || line.includes(`x${who}:`));
  return [
    '```mermaid', 'sequenceDiagram',
    ...['client', 'timer', 'operator'].filter(named).map((who) => `  actor ${who}`), ...nodesOf(run).map((node) => `  participant ${idOf(node)}${groupOf(node) === '' ? '' : ` as ${node}`}`),
    ...lines.map((line) => `  ${line.replace(/^[^:]*/, idOf).replaceAll(';', ',')}`), '```',
  ];
}

/** In a name of Mermaid a slash may belong to an arrow. */
const idOf = (name: string): string => name.replaceAll('/', '');
const nodesOf = ({ steps: all }: Run): string[] => [...new Set(all.map(({ followed: { step } }) => step.on))].sort();
const ends = (run: Run): string => {
  const nodes = nodesOf(run);
  return nodes.length === 1 ? nodes[0] ?? '' : `${nodes[0] ?? ''},${nodes.at(-1) ?? ''}`;
};
