/** Procedures of src/server/README.md, with the faults that make them hard. A seed gets at most one. */
import { Draws } from '../../../conformance/shared/faults/draws.js';
import type { TimedStep } from '../../../conformance/shared/faults/timetable.js';
import { CUTOVER_ENTRY, type SimulatedStep } from './steps.js';

type Step = TimedStep<SimulatedStep>;

/** How a group begins, and what happens to it. */
export interface Operation {
  /** It begins as one node. */
  readonly grows?: true;
  readonly steps: readonly Step[];
}

/** @param drawn the faults and calls that the seed has anyway */
type Theme = (draws: Draws, drawn: readonly Step[]) => Operation;

const step = (at: number, does: SimulatedStep, to: string, lasts: number): Step => ({ at, does, to, lasts });
const afterCutover = (one: Step): Step => ({ ...one, after: CUTOVER_ENTRY });

/** The member is down long enough for the others to elect a leader, or comes back before. */
const rebuild = (draws: Draws, at: number, to: string): Step =>
  step(at, draws.pick(['rebuild state', 'rebuild without commit index']), to, draws.between(100, 3_500));

/** One node becomes three. Its first member rebuilds its state, and the group may shrink to one node again. */
const growth: Theme = (draws, drawn) => {
  const rebuilds = draws.between(1_000, 4_500);
  const shrinks = [
    ...[2_000, 4_000].map((ms) => step(rebuilds + ms, 'remove member', draws.pick(['leader', 'follower']), 3_000)),
    // The last member needs its commit index: its log alone does not show that the other one is gone (src/server/README.md).
    step(rebuilds + 5_000, 'rebuild state', 'leader', 100),
  ];
  return {
    grows: true,
    steps: [
      // A copy from before the growth would bring back a node that is alone.
      ...drawn.filter(({ does }) => does !== 'restore disk'),
      step(draws.below(1_500), 'grow', 'n1', 0),
      rebuild(draws, draws.between(300, 5_000), draws.pick(['n1', 'n2', 'n3'])),
      ...[rebuild(draws, rebuilds, 'n1'), ...draws.percent(50) ? shrinks : []].map(afterCutover),
    ],
  };
};

/** Members rebuild their state before, during and after the cutover. */
const rebuilds: Theme = (draws, drawn) => ({
  steps: [
    ...drawn,
    rebuild(draws, draws.below(4_000), 'follower'),
    ...[draws.below(50), draws.below(8_000)]
      .map((at) => afterCutover(rebuild(draws, at, draws.pick(['leader', 'follower'])))),
  ],
});

/** A member is away while the others compact, so it needs a snapshot at the time `back`. */
const fallsBehind = (name: string, back: number): readonly Step[] => [
  step(back - 1_500, 'isolate', name, 1_500),
  step(back - 1_400, 'write and read', 'leader', 0),
  step(back - 500, 'compact', 'all', 0),
];

/** A part of a snapshot is delayed, and arrives among those of the next one, from the same leader or a new one. */
const delayedParts: Theme = (draws, drawn) => {
  const [name, back] = [draws.pick(['n1', 'n2', 'n3']), draws.between(2_000, 7_000)];
  const changes = draws.percent(50) ? [step(back + draws.below(200), 'kill', 'leader', draws.between(200, 3_000))] : [];
  const added = [...fallsBehind(name, back), step(back - 100, 'delay snapshot part', name, 0), ...changes];
  return { steps: [...drawn.filter(() => draws.percent(30)), ...added.map(afterCutover)] };
};

/** The leader or the receiver freezes during a snapshot, for a moment or beyond the end of all other faults. */
const frozenPeer: Theme = (draws, drawn) => {
  const back = draws.between(2_000, 7_000);
  const to = draws.pick(['leader', 'leader', 'leader', 'follower']);
  const freezes = step(back - 100, 'freeze in call', to, draws.pick([3_000, 90_000, 90_000]));
  // Other faults would restart the frozen member, or let the other one catch up from the log.
  const calls = drawn.filter(({ does }) => does === 'call cutover' || does === 'rotate key');
  return { steps: [...calls, ...[...fallsBehind('follower', back), freezes].map(afterCutover)] };
};

const THEMES = [growth, growth, growth, rebuilds, delayedParts, delayedParts, frozenPeer];
/** So many of 100 seeds have one. */
const WITH_THEME = 35;

/** The operation of a seed; null: it has none. */
export function drawOperation(seed: number, drawn: readonly Step[]): Operation | null {
  const draws = new Draws(seed, 'operations');
  return draws.percent(WITH_THEME) ? draws.pick(THEMES)(draws, drawn) : null;
}
