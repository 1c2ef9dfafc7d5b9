/** Adds the stages of spec/repair-order.ts to the published design, one after the other. */
import type { LoadedScenario } from '../../../conformance/suite/scenarios/load.js';
import { hasRace } from '../../../conformance/suite/scenarios/made-names.js';
import type { Scenario } from '../../../conformance/suite/scenarios/schema.js';
import { REPAIR_STAGES, type StageHarm } from '../../../spec/repair-order.js';
import { suite } from '../../support/reference-run.js';
import { decisionsThrough } from './decisions.js';
import { harmsOf, play, REPAIRED, type Outcome } from './plays.js';

const BASES = ['proposal', 'upstream'] as const;
/** Stage 0 is the base alone. */
const STAGES = [0, ...REPAIR_STAGES.map((_, at) => at + 1)];

export const WRITTEN = suite.scenarios.filter(({ scenario }) => !hasRace(scenario));
const OF_DEPENDENCIES = [
  'gate/slow-commit', 'barrier/waits-one-by-one', 'admin/leader-behind-its-row',
  'admin/registration-inside-the-barrier',
];
export const SMALL_SELECTION =
  WRITTEN.filter(({ scenario: { id } }) => id.startsWith('holes/') || OF_DEPENDENCIES.includes(id));

/** One scenario, on a base with all repairs up to a stage. */
export interface StageResult extends Pick<Outcome, 'verdicts'> {
  readonly scenario: Scenario;
  readonly base: typeof BASES[number];
  readonly stage: number;
  readonly harms: readonly StageHarm[];
  /** Those that the stage before did not have. */
  readonly added: readonly StageHarm[];
}

export async function playStages(scenarios: readonly LoadedScenario[]): Promise<StageResult[]> {
  const results: StageResult[] = [];
  for (const loaded of scenarios) {
    const repaired = await play(loaded, REPAIRED);
    for (const base of BASES) {
      let outcome = await play(loaded, { base, repaired: [] });
      for (const stage of STAGES) {
        const build = { base, repaired: decisionsThrough(stage) };
        if (build.repaired.some((name) => outcome.differing.has(name))) outcome = await play(loaded, build);
        const harms = harmsOf(outcome, repaired);
        const added = stage === 0 ? [] : harms.filter((harm) => !results.at(-1)?.harms.includes(harm));
        results.push({ scenario: loaded.scenario, base, stage, harms, added, verdicts: outcome.verdicts });
      }
    }
  }
  return results;
}

/** The harms that a stage has added, and those that remain although the table says that they have ended. */
export function problemsOf({ scenario, base, stage, harms, added }: StageResult): string[] {
  const ended = REPAIR_STAGES.slice(0, stage).map(({ endsEvery }) => endsEvery);
  const left = harms.filter((harm) => stage === REPAIR_STAGES.length || ended.includes(harm));
  return [...added.map((harm) => `adds a ${harm}`), ...left.map((harm) => `leaves a ${harm}`)]
    .map((problem) => `${base}: stage ${stage} ${problem} in ${scenario.id}`);
}

/** The number of harmed scenarios after each stage, in Markdown. */
export function harmTable(results: readonly StageResult[]): string {
  const scenarios = new Set(results.map(({ scenario }) => scenario)).size;
  const harmed = (base: string, stage: number): number =>
    results.filter((one) => one.base === base && one.stage === stage && one.harms.length > 0).length;
  return [
    [`of ${scenarios}, after stage`, ...STAGES],
    ['---', ...STAGES.map(() => '---')],
    ...BASES.map((base) => [`\`${base}\``, ...STAGES.map((stage) => harmed(base, stage))]),
  ].map((cells) => `|${cells.join('|')}|`).join('\n');
}
