/** Mutants that go on after a failed write, as if it had succeeded. */
import { edited } from './edit.js';

/** A failed write halts the replica before its caller can ignore it. */
const NO_HALT = ['node/store-failures', 'if (got !== null) report(', 'if (false) report('] as const;

export const failedWriteMutants = edited({ format: 'scenarios' }, [
  ['failed-append-passed-over', 'base/log-append', 'ignores failed writes of its log',
    ['base/replica-log', 'if (changes.length > 0) await refusingSystemLater(() => this.#store.batch(changes, { sync })', 'if (changes.length > 0) await refusingSystemLater(() => this.#store.batch(changes, { sync }).catch(() => {})'],
    NO_HALT],
  ['failed-batch-passed-over', 'base/applied-index', 'ignores failed writes of its store',
    ['node/state-machine', 'this.#store.batch(batch, { sync })', 'this.#store.batch(batch, { sync }).catch(() => {})'],
    NO_HALT],
  ['failed-sidecar-passed-over', 'base/applied-index', 'ignores failed writes of its sidecar',
    ['base/sidecar-file', 'write: (state) => writeSidecarFile(files, path, state),', 'write(state) { try { writeSidecarFile(files, path, state); } catch {} },']],
  ['memory-before-the-store', 'base/applied-index', 'keeps the lease and the registry rows of an entry that its store could not take',
    ['node/state-machine', 'if (this.#ceilingBefore.at === index) this.#leaseCeiling = this.#ceilingBefore.ceiling;', ''], ['node/state-machine', 'this.#rows.takeBack();', '']],
]);
