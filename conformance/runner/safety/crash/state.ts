/** A crash state: what a crash at one moment of a recorded scenario leaves, and how a counterexample tells it. */
import type { CrashKind, CrashOperation, CrashPoint, NodeId, Step } from '../../../suite/safety/scenario.js';
import type { Response } from '../adapter/connection.js';
import type { Script } from '../cases/play.js';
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

export interface CrashState {
  readonly request: Occasion;
  readonly victim: NodeId;
  readonly kind: CrashKind;
  /** The system call that the crash follows. Undefined: it follows the reply. */
  readonly after: string | undefined;
  /** The system call that it prevents, if the request has one more. */
  readonly before: string | undefined;
  /** What is left of the victim's directory. */
  readonly image: Image;
  /** All directories at that moment, as their processes see them. */
  readonly live: Images;
  /** The victim's names, with their synced data. */
  readonly syncedData: Image;
  /** The victim has not stored or applied an entry yet. */
  readonly isFirstStart: boolean;
  /** The system call has written a value in plaintext. */
  readonly leaks: boolean;
  /** States of one shape are likely to recover alike. */
  readonly shape: string;
}

export const isPowerLoss = ({ kind }: CrashState): boolean => kind !== 'process-crash';

export const pointOf = ({ victim, kind, request, after }: CrashState): CrashPoint =>
  ({ on: victim, kind, during: request.operation, ...after !== undefined && { after } });

/** The paths at which a power loss has undone something. */
export function lostPaths({ image, live, victim }: CrashState): string[] {
  const paths = new Set([...live[victim].keys(), ...image.keys()]);
  return [...paths].filter((path) => digestAt(image, path) !== digestAt(live[victim], path));
}

/** "n2 crashes while it applies entry 4, after rename(a, b) and before the write to c" */
export function crashWords(state: CrashState): string {
  const { victim, request: { node, words }, after, before } = state;
  const crashes = `${victim} ${isPowerLoss(state) ? 'loses power' : 'crashes'}`;
  const operation = `${node === victim ? 'it' : node} ${words}`;
  if (after === undefined) return `${crashes} just after ${operation}`;
  return `${crashes} while ${operation}, after ${after}${before === undefined ? '' : ` and before ${before}`}`;
}

const MOST_NAMED = 3;

/** Which fsync these paths have lacked, one sentence for each. */
export function lossWords({ image, live, victim, syncedData }: CrashState, paths: readonly string[]): string[] {
  const sentences = paths.slice(0, MOST_NAMED).map((path) => {
    const [name, left, whole] = [shownPath(path), image.get(path), live[victim].get(path)];
    if (digestAt(syncedData, path) === digestAt(live[victim], path)) {
      const result = !image.has(path) ? 'is missing' : whole === undefined ? 'is back' : 'is the older file';
      return `the directory of ${name} lacks an fsync, so ${name} ${result}`;
    }
    const result = !left ? 'is missing' : left.size === 0 ? 'is empty'
      : left.size < (whole?.size ?? 0) ? `has ${left.size} of ${whole?.size} bytes` : 'has older data';
    return `the file ${name} lacks an fsync, and ${result}`;
  });
  return [...sentences, ...paths.length > MOST_NAMED ? [`${paths.length - MOST_NAMED} more paths are affected`] : []];
}
