/**
 * What a server and its operator do around the raft core, beside the faults of a cutover. A seed gets one theme,
 * since each needs several faults at once, which steps that are drawn one by one hardly ever give.
 */
import { Draws } from '../../../conformance/shared/faults/draws.js';
import type { TimedStep } from '../../../conformance/shared/faults/timetable.js';
import type { SimulatedStep } from './steps.js';

type Step = TimedStep<SimulatedStep>;
type Theme = (draws: Draws, voters: readonly string[]) => readonly Step[];

/** The steps of a theme begin within this time after the group has its keys. */
const WITHIN_MS = 9_000;

const step = (at: number, does: SimulatedStep, to: string, lasts: number): Step => ({ at, does, to, lasts });
const times = (count: number, steps: () => readonly Step[]): readonly Step[] => Array.from({ length: count }, steps).flat();

/** Busy event loops, calls that fail after they have arrived, late responses, and many clients. */
const overload: Theme = (draws) => times(3, () => {
  const [at, lasts] = [draws.below(WITHIN_MS), draws.between(500, 1_500)];
  return [
    step(at, 'batch events', 'all', lasts), step(at, 'lose responses', draws.pick(['follower', 'all']), lasts),
    step(at + draws.below(lasts), 'delay responses', 'follower', draws.between(50, 500)),
    ...times(4, () => [step(at + draws.below(lasts), 'write and read', 'leader', 0)]),
  ];
});

/** A leader is partitioned just as it changes the members. */
const partitionedChanges: Theme = (draws) => times(2, () => {
  const at = draws.below(WITHIN_MS);
  return [
    step(at, 'isolate', 'leader', draws.between(1_000, 4_000)),
    step(at + draws.below(300), 'remove member', draws.pick(['leader', 'follower']), 8_000),
  ];
});

/** The group shrinks to one member under load, and may grow again. */
const oneMember: Theme = (draws) => {
  const first = draws.below(1_000);
  const at = first + draws.between(1_500, 3_000);
  return [
    step(first, 'remove member', 'follower', 3_000),
    step(at, 'batch events', 'leader', 300), step(at, 'remove member', draws.pick(['leader', 'leader', 'follower']), 3_000),
    step(at, 'write and read', 'leader', 0), step(at + draws.between(5, 60), 'lose messages', 'all', 500),
    step(at + draws.between(2_000, 5_000), 'kill', 'all', 100), step(at + draws.between(3_000, 8_000), 'add member', 'n5', 3_000),
  ];
};

/** Writes of the stores fail: at any moment, during a compaction, and while a member catches up. */
const fullDisks: Theme = (draws, voters) => times(2, () => {
  const [at, name, away] = [draws.below(WITHIN_MS), draws.pick(voters), draws.between(0, 3_000)];
  return [
    step(at, 'isolate', name, away), step(at + away, 'fill disk', name, draws.between(200, 2_000)),
    step(at + draws.below(away + 1), 'compact', draws.pick(['leader', 'all']), 0),
  ];
});

/** A member runs with a directory of another cluster for a while, and another one may be down meanwhile. */
const wrongDirectory: Theme = (draws, voters) => {
  const [at, lasts] = [draws.below(WITHIN_MS), draws.between(2_000, 7_000)];
  return [
    step(at, 'swap directory', draws.pick(voters), lasts),
    step(at + draws.below(lasts), 'kill', draws.pick(voters), draws.between(200, 2_000)),
  ];
};

/**
 * The leader of two removes itself among writes. It takes the late responses in one turn, so it commits writes that
 * follow its removal. Its last messages are lost or reordered, while clients read at the member that is left.
 */
const lastFollower: Theme = (draws) => {
  const at = draws.between(1_500, 3_000);
  const resumes = at + 200;
  return [
    step(draws.below(500), 'remove member', 'follower', 3_000),
    step(at, 'delay responses', 'follower', 40), step(at, 'remove member', 'leader', 3_000),
    step(at, 'write and read', 'leader', 0), step(at + draws.between(10, 20), 'pause', 'leader', resumes - at),
    step(resumes, 'lose messages', 'all', 100), step(resumes, 'delay messages', 'all', 100),
    ...times(4, () => [step(resumes + draws.between(200, 800), 'write and read', 'follower', 0)]),
  ];
};

const THEMES = [overload, partitionedChanges, oneMember, fullDisks, wrongDirectory];
/** So many of 100 seeds have a theme. */
const WITH_THEME = 60;
/** So many of 100 other seeds have `lastFollower`. It needs a calm group, so their other faults follow the cutover. */
const WITH_LAST_FOLLOWER = 25;

/** The same steps, with those of the theme of this seed. */
export function withServerFaults(seed: number, voters: readonly string[], steps: readonly Step[]): readonly Step[] {
  const draws = new Draws(seed, 'server faults');
  if (!draws.percent(WITH_THEME)) {
    if (!draws.percent(WITH_LAST_FOLLOWER)) return steps;
    const later = steps.filter(({ after, does }) => after !== undefined && does !== 'restore disk');
    return [...later, ...lastFollower(draws, voters)];
  }
  const added = draws.pick(THEMES)(draws, voters);
  // A restore is safe only while the other first voters are a quorum that has everything.
  const restores = !added.some(({ does }) => does === 'remove member' || does === 'swap directory');
  return [...steps.filter(({ does }) => restores || does !== 'restore disk'), ...added];
}
