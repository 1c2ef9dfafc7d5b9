/** Turns a node's failures into messages for its operator, and into gRPC errors for its callers. */
import { status } from '@grpc/grpc-js';
import type { Reason } from '../../spec/reasons.js';
import { Refusal } from '../base/errors.js';
import { NodeClosed } from '../group/node-queue.js';
import { FateUnknown } from '../group/fate-unknown.js';
import type { GroupNode } from '../group/group-node.js';
import { CallError, outcome } from './server.js';
import { whyNotHere, type Whereabouts } from './standing.js';

const NO_ACCESS = 'this process may not access one of its files. Check their owner and permissions';

/** Errors of the environment. The data are intact, so the remedy of the refusal would mislead. */
const ENVIRONMENT_ERRORS: Readonly<Record<string, string>> = {
  LEVEL_LOCKED: 'another process has it open', ENOSPC: 'no space is left on its disk', EMFILE: 'this process may not open so many files',
  EROFS: 'its file system is read-only', EDQUOT: 'its disk quota is used up', ENOMEM: 'the system is out of memory',
  ENFILE: 'the system has too many open files', EFBIG: 'this process may not write so large a file',
  EACCES: NO_ACCESS, EPERM: NO_ACCESS,
  LEVEL_IO_ERROR: 'LevelDB reports an I/O error. Check the disk and the kernel log before you start the node again',
  EIO: 'its disk reports an I/O error (EIO). Check the disk and the kernel log before you start the node again',
};

/** Explains why a node has halted or does not start. */
export function whyHalted({ clause, got, message }: Refusal, directory: string): string {
  // The KEK file is not in the directory.
  const isAboutDisk = Object.hasOwn(ENVIRONMENT_ERRORS, got) && clause !== 'base/kek-file-checks';
  return isAboutDisk ? `${directory}: ${ENVIRONMENT_ERRORS[got]}` : message;
}

/**
 * Runs a step.
 * @throws CallError with an unknown outcome if the node fails or stops meanwhile; other errors unchanged
 */
export async function unlessItFails<T>(step: () => Promise<T>): Promise<T> {
  try {
    return await step();
  } catch (error) {
    if (error instanceof FateUnknown) throw new CallError(status.UNKNOWN, error.cause instanceof Refusal ? whyHalted(error.cause, 'the node stops') : error.message, outcome('unknown'));
    // The node may have done a part of the call before it stopped, so the outcome is unknown.
    if (error instanceof NodeClosed) throw new CallError(status.UNAVAILABLE, 'the node stops', outcome('unknown'));
    throw error;
  }
}

/** The gRPC codes of some refusals. All others are FAILED_PRECONDITION. */
const CODES: Readonly<Partial<Record<Reason, status>>> = {
  'replica-halted': status.UNAVAILABLE,
  'stored-value-integrity': status.DATA_LOSS,
};

/**
 * Runs a step, and turns a refusal into a gRPC error. For `not-leader`, the error carries the leader's address.
 * @throws CallError
 */
export async function withCallErrors<T>(node: GroupNode, members: Whereabouts, step: () => Promise<T>): Promise<T> {
  try {
    return await unlessItFails(step);
  } catch (error) {
    if (error instanceof Refusal && error.reason === 'not-leader') {
      const { leader } = node.standing;
      const address = leader === null ? null : members.addressOf(leader);
      throw new CallError(status.FAILED_PRECONDITION, whyNotHere(node, members), { ...outcome('not-appended'), 'cutcheck-leader': address ?? '' });
    }
    if (error instanceof Refusal) throw new CallError(CODES[error.reason] ?? status.FAILED_PRECONDITION, error.message, outcome('not-appended'));
    throw error;
  }
}
