/** The script of the player, loaded without a browser. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createContext, runInContext } from 'node:vm';
import type { ExecutionContext } from 'ava';
import { beatsOf } from '../../conformance/runner/diagnosis/narration.js';
import type { play } from '../../docs/book/player/engine.js';
import { framesOf } from '../../docs/book/player/frames.js';
import { runsOf, type Run } from '../../docs/book/player/play.js';
import { recordedRun } from '../../docs/book/player/report.js';
import { recordingOf, type Recording } from '../../conformance/runner/scenarios/recording.js';
import { packageRoot } from '../../spec/common/package-root.js';
import type { LoadedScenario } from '../../conformance/suite/scenarios/load.js';
import { startsInProcess } from '../../conformance/driver/process/in-process.js';
import { servedInProcess } from '../../conformance/driver/process/bundled.js';
import type { Composition } from '../../spec/rules.js';

/** As the build has written it. */
export const script = readFileSync(join(packageRoot(), 'dist/book/player.js'), 'utf8');

/** The script as a page loads it; of the page itself there is as much as it asks for. */
export function loaded(): { readonly play: typeof play } {
  const page = {
    document: { currentScript: null, getElementById: () => null }, HTMLElement: class {}, customElements: { get: () => undefined, define: () => {} },
    TextEncoder, TextDecoder, performance, setTimeout, clearTimeout, crypto, AbortController, AbortSignal, URL, console,
  };
  runInContext(script, createContext(page));
  return (page as unknown as { readonly cutcheck: { readonly play: typeof play } }).cutcheck;
}

/** What is said of a run, sentence by sentence. */
const told = (run: Run): string[] => [
  ...beatsOf(run).map(({ from, says }) => `${from}: ${says}`), `broken: ${[...run.broken.keys()].sort().join(' ')}`, `failed: ${[...run.failed].sort().join(' ')}`, `stopped: ${run.stopped?.got ?? ''}`,
];

/** Plays scenarios in Node and by the script of the page, and holds them against each other, sentence by sentence. */
export async function alike(t: ExecutionContext, composition: Composition, scenarios: readonly LoadedScenario[]): Promise<void> {
  const { play: inPage } = loaded();
  const runs = await runsOf(composition, scenarios, startsInProcess(servedInProcess), { everyState: true });
  for (const { scenario } of scenarios) {
    const run = runs.get(scenario.id);
    if (run === undefined) throw new Error(`${scenario.id} was not played`);
    t.deepEqual(told(await inPage(scenario, { as: composition, without: null })), told(run), scenario.id);
    t.true(framesOf(run).every(({ says, lanes }) => says !== '' && lanes.length > 0), `${scenario.id}: each frame has a sentence`);
    t.deepEqual(pictures(fromItsRecording(run)), pictures(run), `${scenario.id} and its own recording`);
    t.false(framesOf(fromItsRecording(run)).some(({ verdicts }) => verdicts.some(({ held }) => held)));
  }
}

const pictures = (run: Run) => framesOf(run).map(({ says, lanes }) => ({ says, lanes }));

/** As a report has it, but without verdicts. */
function fromItsRecording({ scenario, steps, stopped }: Run): Run {
  const played = { moments: steps.flatMap(({ moments }) => moments), stopped, verdicts: new Map(), over: null };
  return recordedRun(JSON.parse(JSON.stringify(recordingOf(scenario, played, []))) as Recording);
}
