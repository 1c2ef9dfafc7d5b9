/** A member of a simulated group, and what can be wrong with it. */
import { deriveNodeId } from '../../../src/base/ids.js';
import type { GroupNode, GroupOptions } from '../../../src/group/group-node.js';
import type { DiskImage, SimulatedMachine } from './machine.js';
import type { Life } from './world.js';

/**
 * What can be wrong with a member or its link, each until a time. `reset`: calls arrive, and some of their responses
 * are lost. `late`: what it sends is delayed. `busy`: several events share one turn of its event loop. `paused`: all
 * events wait for one turn, as during a long garbage collection.
 */
export type Trouble = 'cut' | 'slow' | 'bad' | 'narrow' | 'reset' | 'late' | 'busy' | 'paused';
export const NO_TROUBLE: Readonly<Record<Trouble, number>> =
  { cut: 0, slow: 0, bad: 0, narrow: 0, reset: 0, late: 0, busy: 0, paused: 0 };

export interface Member {
  readonly name: string;
  readonly id: bigint;
  readonly machine: SimulatedMachine;
  readonly trouble: Record<Trouble, number>;
  /** Messages of the raft core that do not reach it. */
  loses?: (message: Uint8Array) => boolean;
  /** The events that wait for the next turn of its busy event loop. */
  readonly waiting: (() => void)[];
  /** Its own disks, while it runs with those of another cluster. */
  own?: DiskImage;
  /** Every start has it, as a restart with the same command has `--join`. */
  joins?: GroupOptions['joins'];
  /** It freezes for so many milliseconds inside the next call of a peer; 0: it does not. */
  freezesFor: number;
  /** A part of the next snapshot for it is delayed, and arrives among the parts of a later one. */
  delaysPart: boolean;
  /** The process that runs; null: it is down. */
  process: Process | null;
}

export interface Process {
  readonly life: Life;
  /** Null while it starts. */
  node: GroupNode | null;
  /** While it is frozen, its clock stands still and these events wait. Its connections stay open. */
  frozen: (() => void)[] | null;
}

export const newMember = (name: string, machine: SimulatedMachine): Member => ({
  name, id: deriveNodeId(name), machine, trouble: { ...NO_TROUBLE }, waiting: [], freezesFor: 0, delaysPart: false,
  process: null,
});

/** A frozen process continues. */
export function resume(process: Process | null): void {
  if (process?.frozen == null) return;
  const events = process.frozen;
  process.frozen = null;
  if (!process.life.over) for (const event of events) event();
}
