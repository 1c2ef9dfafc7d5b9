/** Turns the moments of one request into its distinct crash states. */
import { CRASH_KINDS, type CrashKind, type NodeId } from '../suite/scenario.js';
import type { Disk } from './disk.js';
import type { Change } from './file-system.js';
import { digestAt, shownPath, type Image, type Images } from './image.js';
import type { Uncertainty } from './memory-maps.js';
import { shapeOf } from './selection.js';
import { isPowerLoss, type CrashState, type Loss, type Occasion } from './state.js';

/** The directory of one node after one system call, or after the reply. */
export interface Moment extends Pick<CrashState, 'victim' | 'live' | 'isFirstStart' | 'leak'> {
  /** The weakest first. */
  readonly losses: readonly Loss[];
  /** The number of changes that the request has made so far. */
  readonly changes: number;
  /** The number of system calls of the scenario so far. Null: the reply has come. */
  readonly call: number | null;
}

/** A request as it went. */
export interface Course {
  readonly request: Occasion;
  readonly first: Images;
  readonly last: Images;
  readonly changes: readonly Change[];
  /** By disk and path, the words of the last change before this request. */
  readonly earlier: ReadonlyMap<string, string>;
  readonly moments: readonly Moment[];
  /** By node, for those whose memory maps have changed. */
  readonly uncertain: ReadonlyMap<string, Uncertainty>;
  /** What makes states of a node differ beyond its files, such as whether encryption is on. */
  readonly contextOf: (victim: NodeId) => readonly unknown[];
}

const keys = new WeakMap<Image, string>();

/** Equal for equal images. */
function keyOf(image: Image): string {
  const key = keys.get(image) ?? JSON.stringify([...image.keys()].map((path) => [path, digestAt(image, path)]));
  keys.set(image, key);
  return key;
}

const POWER_LOSSES = CRASH_KINDS.slice(1);

/** What a crash would leave of a disk now, the weakest loss first. */
export function lossesOf(disk: Disk, withPowerLoss: boolean): Loss[] {
  const live = disk.image();
  const crash = { kind: 'process-crash', afterWriteback: false, image: live, syncedData: live } as const;
  if (!withPowerLoss) return [crash];
  const powerLosses = (afterWriteback: boolean): Loss[] => {
    const syncedData = disk.image('names-kept', afterWriteback);
    const imageOf = (kind: CrashKind): Image => kind === 'names-kept' ? syncedData : disk.image(kind, afterWriteback);
    return POWER_LOSSES.map((kind) => ({ kind, afterWriteback, syncedData, image: imageOf(kind) }));
  };
  const bySyncs = powerLosses(false);
  const known = new Set([crash, ...bySyncs].map(({ image }) => keyOf(image)));
  return [crash, ...powerLosses(true).filter(({ image }) => !known.has(keyOf(image))), ...bySyncs];
}

/**
 * A changed map must never be paired with files of another time. A power loss may drop all unsynced pages of a map, so
 * that state is known until the map is synced. A process crash keeps them, as on the other nodes.
 */
function isKnown({ victim, call }: Moment, loss: Loss, uncertain: Course['uncertain']): boolean {
  return call === null || [...uncertain].every(([node, { live, synced }]) =>
    call < (node === victim && isPowerLoss(loss) ? synced : live));
}

/** "number 2 of 3, following rename(a, b)". Undefined if the request makes this call only once. */
function occurrenceOf(done: readonly Change[], all: readonly Change[]): string | undefined {
  const isEqual = ({ words }: Change): boolean => words === done.at(-1)?.words;
  const times = all.filter(isEqual).length;
  if (times < 2) return undefined;
  const rename = done.slice(0, -1).findLast((change) => change.words.startsWith('rename(') && !isEqual(change));
  return `number ${done.filter(isEqual).length} of ${times}${rename ? `, following ${rename.words}` : ''}`;
}

/** The result lives as long as its state, so it keeps only the paths of the changes, and not their files. */
function earlierChanges(
  earlier: Course['earlier'], victim: NodeId, [first, live]: readonly [Image, Image], done: readonly Change[],
): CrashState['earlierChangeOf'] {
  const changed = pathsOf(done);
  return (path) => {
    if (changed.has(path) || digestAt(first, path) !== digestAt(live, path)) return undefined;
    return live.has(path) ? earlier.get(`${victim}/${path}`) : `the removal or rename of ${shownPath(path)}`;
  };
}

const pathsOf = (changes: readonly Change[]): Set<string> =>
  new Set(changes.filter(({ isSync }) => !isSync).map(({ path }) => path));

/** The order in which losses claim an image that several of them leave. */
const RANKS: readonly (readonly [CrashKind, afterWriteback: boolean])[] =
  [...CRASH_KINDS.map((kind) => [kind, false] as const), ...POWER_LOSSES.map((kind) => [kind, true] as const)];

/**
 * An image that several moments leave counts once, at the first. A process crash outranks a power loss.
 *
 * @returns the states, and the number of moments at which a memory map hides some
 */
export function statesOf(course: Course): { readonly states: CrashState[]; readonly hidden: number } {
  const { moments, uncertain } = course;
  const states: CrashState[] = [];
  const seen = new Set<string>();
  const hidden = new Set<Moment>();
  for (const [kind, afterWriteback] of RANKS) {
    for (const moment of moments) {
      const loss = moment.losses.find((one) => one.kind === kind && one.afterWriteback === afterWriteback);
      if (loss === undefined) continue;
      // A file without a name is in no image, and its leak needs no restart.
      const isNamelessLeak = moment.leak?.isNameless === true && !isPowerLoss(loss);
      if (!isNamelessLeak && !isKnown(moment, loss, uncertain)) {
        hidden.add(moment);
        continue;
      }
      const key = `${moment.victim} ${moment.call === null} ${isNamelessLeak} ${keyOf(loss.image)}`;
      if (!seen.has(key)) states.push(stateOf(course, moment, loss));
      seen.add(key);
    }
  }
  return { states, hidden: hidden.size };
}

function stateOf(course: Course, moment: Moment, loss: Loss): CrashState {
  const { request, first, last, changes, uncertain } = course;
  const { victim, live, losses, isFirstStart } = moment;
  const isAfterReply = moment.call === null;
  const isCrash = !isPowerLoss(loss);
  const isOwn = ({ disk }: Change): boolean => disk === victim;
  const done = changes.slice(0, moment.changes).filter(isOwn);
  const next = changes.slice(moment.changes).find((change) => isOwn(change) && !(isCrash && change.isSync));
  const leak = isCrash || moment.leak?.isNameless === false ? moment.leak : undefined;

  const weaker = new Map<string, Loss>();
  for (const other of losses.slice(0, losses.indexOf(loss))) {
    const isNew = !weaker.has(keyOf(other.image)) && keyOf(other.image) !== keyOf(loss.image);
    if (isNew && isKnown(moment, other, uncertain)) weaker.set(keyOf(other.image), other);
  }
  const context = [
    request.operation, isCrash, loss.kind.endsWith('pages') && loss.kind, loss.afterWriteback, isAfterReply,
    isFirstStart, leak?.isNameless, ...course.contextOf(victim),
  ];
  return {
    ...loss, request, victim, live, isFirstStart, leak, weaker: [...weaker.values()],
    after: isAfterReply ? undefined : done.at(-1)?.words,
    occurrence: isAfterReply ? undefined : occurrenceOf(done, changes.filter(isOwn)),
    before: next?.words,
    earlierChangeOf: earlierChanges(course.earlier, victim, [first[victim], live[victim]], done),
    shape: shapeOf(context, loss.image, [first[victim], last[victim]], done),
  };
}
