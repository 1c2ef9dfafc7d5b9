/** The bytes whose bits are flipped: a member's sidecar in each situation, and two entries of a follower's log. */
import { serialize } from 'node:v8';
import { unlessRefused } from '../../../src/base/errors.js';
import type { LogEntry } from '../../../src/base/log-entry.js';
import { readSidecar } from '../../../src/base/sidecar.js';
import type { Design } from '../../../src/node/design.js';
import { EMPTY_DISK, Group, orRefused, SIDECAR, startMember, type DiskImage, type Write } from './group.js';
import { outcomeOf, type Outcome } from './outcome.js';
import { BETWEEN_CUTOVERS, raftCutover, SITUATIONS, write, type Situation, type Step } from './situations.js';

export interface Target {
  readonly name: string;
  readonly bytes: Uint8Array;
  /** Plays the history with one bit flipped, counted from the lowest of the first byte. Null flips none. */
  play(bit: number | null): Promise<Outcome>;
}

interface StoppedGroup {
  readonly victim: DiskImage;
  readonly healthy: DiskImage;
  readonly writes: readonly Write[];
}

function withFlip(bytes: Uint8Array, bit: number | null): Uint8Array {
  const copy = Uint8Array.from(bytes);
  if (bit !== null) copy[bit >> 3]! ^= 1 << (bit & 7);
  return copy;
}

async function startGroup(design: Design, { victim, healthy, writes }: StoppedGroup): Promise<Group> {
  return new Group(await startMember(design, 'n1', victim), await startMember(design, 'n2', healthy), writes);
}

async function prepare(design: Design, { applied, unapplied }: Situation): Promise<StoppedGroup> {
  const group = await startGroup(design, { victim: EMPTY_DISK, healthy: EMPTY_DISK, writes: [] });
  await group.elect(group.healthy);
  for (const step of applied) await step(group);
  group.victimLags = true;
  for (const step of unapplied) await step(group);
  return { victim: await group.victim.stop(), healthy: await group.healthy.stop(), writes: group.writes };
}

/** Plays the steps under the given leader. If the victim leads and refuses one, the healthy member takes over. */
async function finish(design: Design, group: Group, leader: 'victim' | 'healthy', later: readonly Step[]) {
  const steps: Step[] = [write, ...later.flatMap((step) => [step, write])];
  const playUnder = async (member: typeof leader): Promise<void> => {
    await group.elect(group[member]);
    while (steps[0] !== undefined) {
      await steps[0](group);
      steps.shift();
    }
  };
  const victimRefused = leader === 'victim' && await orRefused(playUnder('victim')) === null;
  if (steps.length > 0 && await orRefused(playUnder('healthy')) === null) return 'HEALTHY MEMBER STOPS';
  const outcome = await outcomeOf(design, group);
  // Both logs are intact here, so the digests must be equal too.
  if (outcome === 'its digest differs') return 'DIVERGENCE';
  return outcome === 'no effect' && victimRefused ? 'refuses a proposal' : outcome;
}

async function sidecarTarget(design: Design, when: string, leader: 'victim' | 'healthy'): Promise<Target> {
  const situation = SITUATIONS[when]!;
  const stopped = await prepare(design, situation);
  const bytes = stopped.victim.files.get(SIDECAR)!;
  const playWith = async (sidecar: Uint8Array): Promise<Outcome> => {
    const victim = { ...stopped.victim, files: new Map(stopped.victim.files).set(SIDECAR, sidecar) };
    const group = await orRefused(startGroup(design, { ...stopped, victim }));
    return group === null ? 'refuses to start' : await finish(design, group, leader, situation.later);
  };

  // A node sees its sidecar only through the parser, so files with the same parsed content share one history.
  const outcomes = new Map<string, Outcome>();
  const play = async (bit: number | null): Promise<Outcome> => {
    const sidecar = withFlip(bytes, bit);
    const parsed = unlessRefused(() => readSidecar(sidecar));
    if (parsed === null) return await playWith(sidecar);
    const content = serialize(parsed).toString('latin1');
    const outcome = outcomes.get(content) ?? await playWith(sidecar);
    outcomes.set(content, outcome);
    return outcome;
  };
  return { name: `sidecar of a ${leader === 'victim' ? 'leader' : 'follower'}, ${when}`, bytes, play };
}

/** The first entry that `step` appends reaches the follower damaged. An encrypted write follows it. */
async function entryTarget(design: Design, name: string, before: readonly Step[], step: Step): Promise<Target> {
  const stopped = await prepare(design, BETWEEN_CUTOVERS);
  let bytes: Uint8Array = new Uint8Array();
  const play = async (bit: number | null): Promise<Outcome> => {
    const group = await startGroup(design, stopped);
    await group.elect(group.healthy);
    for (const earlier of before) await earlier(group);
    const index = group.healthy.replica.last + 1n;
    group.damage = (entry): LogEntry => {
      if (entry.index !== index) return entry;
      bytes = entry.data;
      return { ...entry, data: withFlip(entry.data, bit) };
    };
    await step(group);
    await group.write();
    return await outcomeOf(design, group);
  };
  await play(null);
  return { name, bytes, play };
}

export async function targetsOf(design: Design): Promise<Target[]> {
  const targets = [
    await entryTarget(design, 'cutover entry on a follower', [], raftCutover),
    await entryTarget(design, 'encrypted entry on a follower', [raftCutover], write),
  ];
  for (const when of Object.keys(SITUATIONS)) {
    targets.push(await sidecarTarget(design, when, 'healthy'));
    targets.push(await sidecarTarget(design, when, 'victim'));
  }
  return targets;
}
