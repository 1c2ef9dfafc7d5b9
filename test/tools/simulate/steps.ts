/** The steps of a timetable, as a simulated group carries them out. */
import type { TimedStep, FaultTarget } from '../../../conformance/shared/faults/timetable.js';
import type { Clients } from './clients.js';
import type { SimulatedGroup } from './group.js';
import type { IoStep } from './io-errors.js';
import type { DiskImage } from './machine.js';
import type { Operator } from './operator.js';
import type { Directories } from './other-cluster.js';
import type { World } from './world.js';

export type FaultStep = 'kill' | 'cut power' | 'isolate' | 'delay messages' | 'lose messages' | 'lose large messages' | 'copy disk' | 'restore disk';
export type CallStep = 'call cutover' | 'encrypt storage' | 'rotate key' | 'transfer leadership' | 'add member' | 'remove member';
/** The steps that only server-faults.ts draws. */
export const SERVER_STEPS = [
  'batch events', 'lose responses', 'delay responses', 'write and read', 'fill disk', 'compact', 'swap directory',
  'pause',
] as const;
/** The steps that only operations.ts draws. */
export const OPERATION_STEPS = [
  'grow', 'rebuild state', 'rebuild without commit index', 'delay snapshot part', 'freeze in call',
] as const;
export type SimulatedStep =
  FaultStep | CallStep | IoStep | typeof SERVER_STEPS[number] | typeof OPERATION_STEPS[number];

/** The event from which the time of a later step counts. */
export const CUTOVER_ENTRY = 'cutover entry';

/** One group, as the steps reach it. */
export interface StepParts {
  readonly name: string;
  readonly world: World;
  readonly group: SimulatedGroup;
  readonly operator: Operator;
  readonly clients: Clients;
  /** The directories of another cluster. */
  readonly foreign: Directories;
  readonly tell: (line: string) => void;
}

/** Copies of disks, by the group and the member. */
const images = new WeakMap<SimulatedGroup, Map<string, DiskImage>>();

/** What stands between a member and a group, where a step is for the member in that group alone. */
const IN = ' in ';
export const inGroup = (to: FaultTarget, group: string): FaultTarget => `${to}${IN}${group}`;

/** @param scenes all groups: a step that names none is for the member in each of them, as it is one process on one machine */
export function carryOut(step: TimedStep<SimulatedStep>, scenes: readonly StepParts[]): void {
  const [to = '', only] = step.to.split(IN);
  const meant = scenes.filter(({ name }) => only === undefined || name === only);
  const [first] = meant;
  const names = first === undefined ? [] : to === 'all' ? [...first.group.members.keys()] : [memberOf(first.group, to) ?? []].flat();
  for (const name of names) for (const scene of meant) carryOutAt(name, step, scene);
}

function carryOutAt(name: string, { does, lasts }: TimedStep<SimulatedStep>, { world, group, operator, clients, foreign, tell }: StepParts): void {
  const member = group.members.get(name);
  if (group.retired.has(name) || (member === undefined && does !== 'add member')) return;
  const line = `${does} ${name}`;
  const answers = (call: Promise<string>): void => { void call.then((told) => tell(`${line}: ${told}`)); };
  tell(line);
  switch (does) {
    case 'kill':
    case 'cut power':
      group.kill(name, does === 'kill' ? 'process' : 'power');
      return world.after(lasts, () => group.start(name));
    case 'rebuild state':
    case 'rebuild without commit index':
      group.kill(name, 'process');
      void member?.machine.loseState(does === 'rebuild state').then((isLost) => {
        if (!isLost) tell(`${line}: not now`);
      });
      return world.after(lasts, () => group.start(name));
    case 'delay snapshot part':
      if (member !== undefined) member.delaysPart = true;
      return;
    case 'freeze in call':
      if (member !== undefined) member.freezesFor = lasts;
      return;
    case 'grow':
      return answers(operator.grow(['n2', 'n3']));
    case 'isolate':
      return group.trouble(name, 'cut', lasts);
    case 'delay messages':
      return group.trouble(name, 'slow', lasts);
    case 'lose messages':
      return group.trouble(name, 'bad', lasts);
    case 'lose large messages':
      return group.trouble(name, 'narrow', lasts);
    case 'batch events':
      return group.trouble(name, 'busy', lasts);
    case 'pause':
      return group.trouble(name, 'paused', lasts);
    case 'lose responses':
      return group.trouble(name, 'reset', lasts);
    case 'delay responses':
      return group.trouble(name, 'late', lasts);
    case 'write and read':
      return clients.burst(name);
    case 'fill disk': {
      const machine = group.members.get(name)?.machine;
      if (machine !== undefined) machine.full = { until: world.now + lasts };
      return;
    }
    case 'fail file reads':
    case 'fail file writes':
    case 'fail store reads':
      return member?.machine.failCalls(does, lasts);
    case 'compact':
      return answers(group.node(name)?.compact().then(() => 'done', String) ?? Promise.resolve('nobody is there'));
    case 'swap directory': {
      const image = foreign.get(name);
      if (image === undefined || !group.swapDirectory(name, image)) return tell(`${line}: not now`);
      return world.after(lasts, () => group.returnDirectory(name));
    }
    case 'call cutover':
      return answers(operator.cutOver(name, lasts));
    case 'encrypt storage':
      return answers(operator.encryptStorage(name, lasts));
    case 'rotate key':
      return answers(operator.rotate(name, lasts));
    case 'transfer leadership':
      return answers(operator.change('transfer', name, lasts));
    case 'copy disk': {
      const kept = images.get(group) ?? new Map<string, DiskImage>();
      images.set(group, kept);
      const image = group.members.get(name)?.machine.image();
      // A copy that is there stays: it may be restored more than once.
      if (image !== undefined && !kept.has(name)) kept.set(name, image);
      return;
    }
    case 'restore disk': {
      const image = images.get(group)?.get(name);
      if (image !== undefined) group.restore(name, image);
      return;
    }
    case 'add member':
      return answers(operator.addMember(name, lasts));
    case 'remove member':
      return answers(operator.removeMember(name, lasts));
  }
}

function memberOf(group: SimulatedGroup, to: FaultTarget): string | null {
  if (to === 'leader') return group.leader?.name ?? null;
  if (to === 'follower') return group.nodes.find(({ standing }) => standing.role === 'follower')?.name ?? null;
  return to;
}
