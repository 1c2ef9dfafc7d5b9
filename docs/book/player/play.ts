/**
 * Plays scenarios on the reference in one of its compositions, and says what came of each step: what a finding tells is what
 * was seen. Nodes run on virtual disks, so that it comes to the same each time.
 */
import type { Composition } from '../../../spec/rules.js';
import { wentBy, type Went } from '../../../conformance/runner/scenarios/step-context.js';
import { kekOf } from '../../../conformance/driver/process/handshake.js';
import { brokenInvariants } from '../../../conformance/runner/excuses/published-design.js';
import type { BrokenInvariants } from '../../../conformance/runner/invariants/index.js';
import type { Played } from '../../../conformance/runner/cluster/played.js';
import type { StartAdapter } from '../../../conformance/driver/process/process.js';
import { playOnce, prepared } from '../../../conformance/runner/scenarios/play-once.js';
import type { PlayOptions } from '../../../conformance/runner/scenarios/play.js';
import { Sessions } from '../../../conformance/driver/process/sessions.js';
import type { Followed } from '../../../conformance/suite/scenarios/follow.js';
import type { LoadedScenario } from '../../../conformance/suite/scenarios/load.js';
import type { Scenario } from '../../../conformance/suite/scenarios/schema.js';

const SEED = '5e1f02';
/** The limits of an answer, times this: they end what hangs, and a busy machine does not reach them. */
const SLOW = 60;
/** Names alone: nodes on virtual disks have no directory. */
const directories = { root: '/virtual', next: () => '/virtual/run', done: () => {}, release: () => {} };

/** How a scenario went on a composition. */
export interface Run {
  readonly scenario: Scenario;
  readonly composition: Composition;
  readonly steps: readonly Went[];
  /** Those that its own steps do not break. */
  readonly broken: BrokenInvariants;
  /** The slugs of the checks that failed by an answer. */
  readonly failed: readonly string[];
  /** By slug. */
  readonly verdicts: Played['verdicts'];
  readonly stopped: Played['stopped'];
}

/**
 * Plays scenarios on one composition, one after the other.
 *
 * @param start starts the reference as the words of the command say: `--virtual --composition NAME`
 */
export async function runsOf(composition: Composition, scenarios: readonly Pick<LoadedScenario, 'scenario'>[], start: StartAdapter, play: PlayOptions = {}): Promise<ReadonlyMap<string, Run>> {
  const sessions = new Sessions({
    command: ['cutcheck', 'reference', '--virtual', '--composition', composition], start, profile: composition === 'repaired' ? 'repaired' : 'proposal',
    seed: SEED, slow: SLOW, out: null, dataRoot: directories.root, digest: 'sha256:findings', onEvent: () => {},
  });
  try {
    const runs = new Map<string, Run>();
    for (const { scenario } of scenarios) {
      const ready = prepared({ loaded: { scenario, file: '' }, checks: [], invariants: [], ofCrashes: [] }, Buffer.from(kekOf(SEED), 'hex'));
      const { played } = await playOnce(ready, { sessions, directories }, { disk: 'virtual', sync: scenario.sync, asked: { case: { id: scenario.id } }, impatient: false, play });
      runs.set(scenario.id, runBy(scenario, composition, ready.followed, played));
    }
    return runs;
  } finally {
    await sessions.close();
  }
}

export const wrongAnswers = (verdicts: Played['verdicts']): string[] =>
  [...verdicts].flatMap(([check, failure]) => failure?.kind === 'answer' ? [check] : []);

/** What is told of a scenario that was played. */
const runBy = (scenario: Scenario, composition: Composition, followed: readonly Followed[], played: Played): Run => ({
  scenario, composition, stopped: played.stopped, verdicts: played.verdicts,
  broken: new Map([...brokenInvariants(followed, played)].filter(([name]) => !scenario.suspends.includes(name))),
  failed: wrongAnswers(played.verdicts),
  steps: wentBy(followed, played),
});
