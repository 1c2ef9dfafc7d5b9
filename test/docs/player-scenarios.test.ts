/** Every scenario that the page offers, which is all but the races, is told there as it is in Node. Every run that the book offers plays. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import type { Variant } from '../../docs/book/player/engine.js';
import { framesOf } from '../../docs/book/player/frames.js';
import { ownRun } from '../../docs/book/player/own.js';
import { packageRoot } from '../../spec/common/package-root.js';
import { loadScenarios, type LoadedScenario } from '../../conformance/suite/scenarios/load.js';
import { hasRace } from '../../conformance/suite/scenarios/made-names.js';
import type { Composition } from '../../spec/rules.js';
import { alike, loaded } from '../support/player-script.js';

const all = loadScenarios();
const scenarios = all.filter(({ scenario }) => !hasRace(scenario));

/** A hole shows in the proposal. All others are played on the repaired design. */
const shows = ({ scenario }: LoadedScenario): Composition => scenario.hole.length === 0 ? 'repaired' : 'proposal';

for (const composition of ['proposal', 'repaired'] as const) {
  test.serial(`scenarios on ${composition}`, async (t) => {
    const played = scenarios.filter((one) => shows(one) === composition);
    t.true(played.length > 50);
    await alike(t, composition, played);
  });
}

/** The runs that the built book links to or embeds, each once, as in `scenario=holes/h2&as=proposal`. */
function offeredRuns(): ReadonlySet<string> {
  const book = join(packageRoot(), 'dist/book');
  const pages = readdirSync(book, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.html'));
  return new Set(pages.flatMap((page) => {
    const html = readFileSync(join(book, page), 'utf8');
    // Each fold of a run has such a link.
    const linked = [...html.matchAll(/href="(?:\.\.\/)*play\.html#([^"]+)"/g)].map(([, run = '']) => run.replaceAll('&amp;', '&'));
    const embedded = [...html.matchAll(/<cut-run ([^>]+")/g)].map(([, run = '']) => run.replaceAll('"', '').replaceAll(' ', '&'));
    return [...linked, ...embedded].map((run) => run.replace(/&step=\d+/, ''));
  }));
}

test.serial('every run that the book offers is played by the script of the page', async (t) => {
  const { play } = loaded();
  const offered = [...offeredRuns()].map((run) => new URLSearchParams(run));
  for (const field of ['scenario', 'own', 'without']) t.true(offered.some((run) => run.has(field)), field);
  const playedAbove = new Set(scenarios.map((one) => `${one.scenario.id} ${shows(one)} null`));
  for (const run of offered) {
    const variant = { as: run.get('as'), without: run.get('without') } as Variant;
    const [id, own] = [run.get('scenario'), run.get('own')];
    if (playedAbove.has(`${id} ${variant.as} ${variant.without}`)) continue;
    const scenario = own === null ? all.find((one) => one.scenario.id === id)?.scenario : ownRun(own).scenario;
    if (scenario === undefined) throw new Error(`the book offers ${id}, which is no scenario`);
    const outcome = await play(scenario, variant).then((played) => framesOf(played).length > 0, String);
    t.is(outcome, true, decodeURIComponent(run.toString()));
  }
});
