/** A crash state: what a crash at one moment of a recorded scenario leaves, and how a counterexample tells it. */
import type { DiskSpace } from '../../driver/disk-space.js';
import type { CrashKind, CrashOperation, CrashPoint, NodeId, Step } from '../suite/scenario.js';
import type { Response } from '../adapter/connection.js';
import type { Script } from '../cases/play.js';
import type { Image, Images } from './image.js';

/** A scenario as it went under strace. */
export interface Recording {
  readonly script: Script;
  /** Each state is restored here, since a store may have written its path into a file. */
  readonly root: string;
  readonly space: DiskSpace;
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

export const crashCaseId = (losesPower: boolean, operation: CrashOperation): string =>
  `safety/${losesPower ? 'power-loss' : 'crash'}/${operation}`;

/** The case of the report to which a state belongs. */
export const caseOf = (state: CrashState): string => crashCaseId(isPowerLoss(state), state.request.operation);

export const weakerStates = (state: CrashState): CrashState[] =>
  state.weaker.map((loss) => ({ ...state, ...loss, weaker: [] }));

export const pointOf = ({ victim, kind, request, after, afterWriteback }: CrashState): CrashPoint => ({
  on: victim, kind, during: request.operation,
  ...after !== undefined && { after }, ...afterWriteback && { afterWriteback },
});

/** "n2 crashes while it applies entry 4, after rename(a, b) and before the write to c" */
export function crashWords(state: CrashState): string {
  const { victim, request: { node, words }, after, occurrence, before } = state;
  const crashes = `${victim} ${isPowerLoss(state) ? 'loses power' : 'crashes'}`;
  const operation = `${node === victim ? 'it' : node} ${words}`;
  if (after === undefined) return `${crashes} just after ${operation}`;
  const call = occurrence === undefined ? after : `${after} (${occurrence})`;
  return `${crashes} while ${operation}, after ${call}${before === undefined ? '' : ` and before ${before}`}`;
}
