/** What a power loss has undone, and which fsyncs would have prevented its failure. */
import { posix } from 'node:path';
import { count } from '../../../spec/common/text.js';
import { shrink } from '../../shared/faults/shrink.js';
import { syncOfWriteWords } from './file-system.js';
import { digestAt, shownPath, type Image } from './image.js';
import type { CrashState } from './state.js';

/** So many restarts may be spent to rule out fsyncs. */
const MOST_TRIES = 32;
const MOST_NAMED = 3;

export interface Blame {
  /** The files and directories whose fsyncs together make the state pass. Null: none is known. */
  readonly cure: readonly string[] | null;
  /** The search ran out of restarts, so some of those fsyncs may play no part. */
  readonly isCutShort: boolean;
}

export const NO_BLAME: Blame = { cure: null, isCutShort: false };

/** @param passes restarts the victim from another image */
export async function findMissingFsyncs(state: CrashState, passes: (image: Image) => Promise<boolean>): Promise<Blame> {
  const all = [...lossesByFsync(state).keys()];
  if (all.length === 0 || !await passes(imageAfter(state, all))) return NO_BLAME;
  let tries = 0;
  const cure = await shrink(all, async (fewer) => {
    if (fewer.length === 0) return false;
    tries += 1;
    return tries <= MOST_TRIES && await passes(imageAfter(state, fewer));
  });
  return { cure, isCutShort: tries > MOST_TRIES };
}

/** The paths at which a power loss has undone something. */
function lostPaths({ image, live, victim }: CrashState): string[] {
  const paths = new Set([...live[victim].keys(), ...image.keys()]);
  return [...paths].filter((path) => digestAt(image, path) !== digestAt(live[victim], path));
}

/** The lost paths, by the file or directory whose fsync saves them. */
function lossesByFsync(state: CrashState): Map<string, string[]> {
  const losses = new Map<string, string[]>();
  for (const path of lostPaths(state)) {
    const fsync = hasLostOnlyName(state, path) ? directoryOf(state, path) : path;
    losses.set(fsync, [...losses.get(fsync) ?? [], path]);
  }
  return losses;
}

/** The other kinds of power loss keep all names. */
const hasLostOnlyName = ({ kind, syncedData, live, victim }: CrashState, path: string): boolean =>
  kind === 'power-loss' && digestAt(syncedData, path) === digestAt(live[victim], path);

/** The nearest directory above a path that still exists, and so can be synced. */
function directoryOf(state: CrashState, path: string): string {
  const parent = posix.dirname(path);
  return parent === '.' || state.live[state.victim].get(parent) === null ? parent : directoryOf(state, parent);
}

/** An fsync of a directory saves all its names, also those of files whose data is lost. */
function imageAfter(state: CrashState, fsyncs: readonly string[]): Image {
  const image = new Map(state.image);
  for (const path of lostPaths(state)) {
    const isSynced = fsyncs.includes(path);
    if (!isSynced && !fsyncs.includes(directoryOf(state, path))) continue;
    const content = (isSynced ? state.live[state.victim] : state.syncedData).get(path);
    if (content === undefined) image.delete(path);
    else image.set(path, content);
  }
  return image;
}

/** What the power loss has undone, one sentence for each file or directory. Only a finished search blames an fsync. */
export function lossWords(state: CrashState, { cure, isCutShort }: Blame = NO_BLAME): string[] {
  const losses = [...lossesByFsync(state)].filter(([fsync]) => cure?.includes(fsync) ?? true).map(([, paths]) => paths);
  const named = losses.slice(0, MOST_NAMED);
  const unnamed = losses.slice(MOST_NAMED).flat().length;
  const earlier = named.flat().map((path) => state.earlierChangeOf(path));
  const isOld = earlier.length > 0 && !earlier.includes(undefined);
  const earlierCalls = new Set(named.map(([path = '']) => state.earlierChangeOf(path)));
  return [
    ...state.afterWriteback ? ['all that was written before this request has reached the disk'] : [],
    ...named.map((paths) => sentenceOf(state, paths, cure !== null && !isCutShort)),
    ...isOld ? [`the damage comes from an earlier request: ${[...earlierCalls].join(', ')}`] : [],
    ...unnamed > 0 ? [`${count(unnamed, 'more path is', 'more paths are')} affected`] : [],
    ...isCutShort ? ['syncing all of them makes the state pass, but the search for the fsyncs that it needs was cut '
      + `short after ${MOST_TRIES} restarts`] : [],
  ];
}

function sentenceOf(state: CrashState, [path = '', ...others]: readonly string[], isBlamed: boolean): string {
  const name = shownPath(path);
  if (hasLostOnlyName(state, path)) {
    const more = `, and ${count(others.length, 'more name there is', 'more names there are')} affected`;
    const result = `${name} ${nameLoss(state, path)}${others.length > 0 ? more : ''}`;
    return isBlamed ? `the directory of ${name} lacks an fsync, so ${result}` : `the file ${result}`;
  }
  // No store can sync sooner than a write with O_DSYNC does. It has to cope with the loss.
  const lacksFsync = isBlamed && state.before !== syncOfWriteWords(name);
  return `the file ${name} ${lacksFsync ? 'lacks an fsync, and ' : ''}${dataLoss(state, path)}`;
}

const nameLoss = ({ image, live, victim }: CrashState, path: string): string =>
  !image.has(path) ? 'is missing' : live[victim].has(path) ? 'is the older file' : 'is back';

function dataLoss({ image, live, victim, kind }: CrashState, path: string): string {
  const [left, whole] = [image.get(path), live[victim].get(path)];
  if (!left) return 'is missing';
  if (left.size === 0) return 'is empty';
  if (left.size < (whole?.size ?? 0)) return `has ${left.size} of ${whole?.size} bytes`;
  if (kind !== 'first-pages' && kind !== 'last-pages') return 'has older data';
  return `keeps only the ${kind === 'first-pages' ? 'first' : 'last'} half of its changed pages`;
}
