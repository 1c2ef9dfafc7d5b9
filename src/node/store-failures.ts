/**
 * Wraps the stores of a replica, so that any failed write halts it, whichever caller made the write.
 *
 * Invariant: a replica does not continue after a failed write. The batch may or may not be on disk, and only reopening
 * the store shows which.
 *
 * Implements that part of base/halted-replica (spec/base/replica.md).
 */
import { Refusal, systemCode } from '../base/errors.js';
import type { OpenStore, Store } from '../ports/store.js';
import { replicaPaths } from './replica-paths.js';

const LOG = { clause: 'base/log-append', field: 'store of the log' } as const;
const STATE = { clause: 'base/applied-index', field: 'store' } as const;

/**
 * Opens the stores of the replica in a directory, and reports each failed write before its caller gets the error.
 *
 * @clause base/halted-replica
 */
export function reportingFailures(open: OpenStore, directory: string, report: (failure: Refusal) => void): OpenStore {
  return async (path) => {
    const store = await open(path);
    const which = path === replicaPaths(directory).log ? LOG : STATE;
    const watched = async (write: () => Promise<void> | undefined): Promise<void> => {
      try {
        await write();
      } catch (error) {
        const got = systemCode(error);
        if (got !== null) report(new Refusal('store-failure', { ...which, expected: 'one that works', got }));
        throw error;
      }
    };
    return {
      get: (key) => store.get(key),
      rows: (from, to) => store.rows(from, to),
      batch: (changes, options) => watched(() => store.batch(changes, options)),
      compact: () => watched(() => store.compact?.()),
      close: () => store.close(),
      ...store.scan && { scan: store.scan.bind(store) },
      ...store.size && { size: store.size.bind(store) },
    } satisfies Store;
  };
}
