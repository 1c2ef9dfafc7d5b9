/** The messages about a node that fails. Its callers and its operator get the same ones. */
import { status } from '@grpc/grpc-js';
import type { Reason } from '../../spec/reasons.js';
import { Refusal } from '../base/errors.js';
import { NodeClosed } from '../group/node-queue.js';
import { FateUnknown } from '../group/fate-unknown.js';
import type { GroupNode } from '../group/group-node.js';
import { CallError, outcome } from './server.js';
import { whyNotHere, type Whereabouts } from './standing.js';

const NO_ACCESS = 'this process may not access one of its files. Check their owner and permissions';

/** Errors that are no fault of the data. For them, the remedy in a refusal would not help. */
const NOT_THE_DATA: Readonly<Record<string, string>> = {
  LEVEL_LOCKED: 'another process has it open', ENOSPC: 'no space is left on its disk', EMFILE: 'this process may not open so many files',
  EROFS: 'its file system is read-only', EDQUOT: 'its disk quota is used up', ENOMEM: 'the system is out of memory',
  ENFILE: 'the system has too many open files', EFBIG: 'this process may not write so large a file',
  EACCES: NO_ACCESS, EPERM: NO_ACCESS,
  LEVEL_IO_ERROR: 'LevelDB reports an I/O error. Check the disk and the kernel log before you start the node again',
  EIO: 'its disk reports an I/O error (EIO). Check the disk and the kernel log before you start the node again',
};

/** Why a node does not start, or has halted. */
export function whyHalted({ clause, got, message }: Refusal, directory: string): string {
  // The KEK file is not in the directory.
  const isAboutDisk = Object.hasOwn(NOT_THE_DATA, got) && clause !== 'base/kek-file-checks';
  return isAboutDisk ? `${directory}: ${NOT_THE_DATA[got]}` : message;
}

/** Does a step, and returns its result. @throws CallError if the node fails or stops during the step; every other error of the step */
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

/** The codes for reasons of a refused put or get. Every other reason means that the node cannot serve the call in its present state. */
const CODES: Readonly<Partial<Record<Reason, status>>> = {
  'replica-halted': status.UNAVAILABLE,
  'stored-value-integrity': status.DATA_LOSS,
};

/**
 * Does a step, and turns a refusal of the node into the error for the caller. If only the leader can do the step, the error names its
 * address. @throws CallError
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
