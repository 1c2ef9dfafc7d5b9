/** A crash state: what a crash at one moment of a recorded scenario leaves, and how a counterexample tells it. */
import type { CrashKind, CrashOperation, CrashPoint, NodeId, Step } from '../suite/scenario.js';
import type { Response } from '../adapter/connection.js';
import type { Script } from '../cases/play.js';
import { syncOfWriteWords } from './file-system.js';
import { digestAt, shownPath, type Image, type Images } from './image.js';

/** A scenario as it went under strace. */
export interface Recording {
  readonly script: Script;
  /** Each state is restored here, since a store may have written its path into a file. */
  readonly root: string;
  readonly replies: Response[];
}

/** A request, as a crash state refers to it. */
export interface Occasion {
  readonly recording: Recording;
  /** The number of requests before it. */
  readonly number: number;
  readonly node: NodeId;
  readonly operation: CrashOperation;
  /** Completes "n2 …", such as "applies entry 4". */
  readonly words: string;
  /** Those that have begun, also of the recovery. */
  readonly steps: readonly Step[];
}

/** One of the ways in which a crash at some moment can end. */
export interface Loss {
  readonly kind: CrashKind;
  /** All that was written before the request has reached the disk. False if that makes no difference. */
  readonly afterWriteback: boolean;
  /** What is left of the victim's directory. */
  readonly image: Image;
  /** The victim's names, with their synced data. */
  readonly syncedData: Image;
}

export interface CrashState extends Loss {
  readonly request: Occasion;
  readonly victim: NodeId;
  /** The system call that the crash follows. Undefined: it follows the reply. */
  readonly after: string | undefined;
  /** If the request makes that call more than once: which one it is, in words. */
  readonly occurrence: string | undefined;
  /** The system call that it prevents, if the request has one more. */
  readonly before: string | undefined;
  /** All directories at that moment, as their processes see them. */
  readonly live: Images;
  /** If this request has not changed a path so far: the earlier system call that did, in words. */
  readonly earlierChangeOf: (path: string) => string | undefined;
  /** The other losses of this moment that assume less of the disk, the weakest first. */
  readonly weaker: readonly Loss[];
  /** The victim has not stored or applied an entry yet. */
  readonly isFirstStart: boolean;
  /** What the system call has written in plaintext, such as "the value of k01". */
  readonly leak: { readonly what: string; readonly isNameless: boolean } | undefined;
  /** States of one shape are likely to recover alike. */
  readonly shape: string;
}

export const isPowerLoss = ({ kind }: Loss): boolean => kind !== 'process-crash';

export const weakerStates = (state: CrashState): CrashState[] =>
  state.weaker.map((loss) => ({ ...state, ...loss, weaker: [] }));

export const pointOf = ({ victim, kind, request, after, afterWriteback }: CrashState): CrashPoint => ({
  on: victim, kind, during: request.operation,
  ...after !== undefined && { after }, ...afterWriteback && { afterWriteback },
});

/** The paths at which a power loss has undone something. */
export function lostPaths({ image, live, victim }: CrashState): string[] {
  const paths = new Set([...live[victim].keys(), ...image.keys()]);
  return [...paths].filter((path) => digestAt(image, path) !== digestAt(live[victim], path));
}

/** "n2 crashes while it applies entry 4, after rename(a, b) and before the write to c" */
export function crashWords(state: CrashState): string {
  const { victim, request: { node, words }, after, occurrence, before } = state;
  const crashes = `${victim} ${isPowerLoss(state) ? 'loses power' : 'crashes'}`;
  const operation = `${node === victim ? 'it' : node} ${words}`;
  if (after === undefined) return `${crashes} just after ${operation}`;
  const call = occurrence === undefined ? after : `${after} (${occurrence})`;
  return `${crashes} while ${operation}, after ${call}${before === undefined ? '' : ` and before ${before}`}`;
}

const MOST_NAMED = 3;

/**
 * What the power loss has undone, one sentence for each path.
 *
 * @param cure the paths whose fsync cures the failure. Null: none is known, so no fsync is blamed
 */
export function lossWords(state: CrashState, cure: readonly string[] | null): string[] {
  const paths = cure ?? lostPaths(state);
  const sentences = paths.slice(0, MOST_NAMED).map((path) => {
    const name = shownPath(path);
    if (digestAt(state.syncedData, path) === digestAt(state.live[state.victim], path)) {
      const result = `${name} ${nameLoss(state, path)}`;
      return cure === null ? `the file ${result}` : `the directory of ${name} lacks an fsync, so ${result}`;
    }
    // No store can sync sooner than a write with O_DSYNC does. It has to cope with the loss.
    const lacksFsync = cure !== null && state.before !== syncOfWriteWords(name);
    return `the file ${name} ${lacksFsync ? 'lacks an fsync, and ' : ''}${dataLoss(state, path)}`;
  });
  const earlier = paths.slice(0, MOST_NAMED).map((path) => state.earlierChangeOf(path));
  const isOld = earlier.length > 0 && !earlier.includes(undefined);
  return [
    ...state.afterWriteback ? ['all that was written before this request has reached the disk'] : [],
    ...sentences, ...isOld ? [`the damage comes from an earlier request: ${[...new Set(earlier)].join(', ')}`] : [],
    ...paths.length > MOST_NAMED ? [`${paths.length - MOST_NAMED} more paths are affected`] : [],
  ];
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
