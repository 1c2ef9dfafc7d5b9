/**
 * Records key check values: digests of the keys, by which a later start detects a sidecar with other keys.
 *
 * Invariant: they are recorded only after the replica has replayed the log that it found at its start. A sidecar with
 * the wrong keys halts the replica during that replay, and its digests would lock the right sidecar out.
 *
 * Implements that part of "Key check values" in spec/repair/log-decides.md.
 */
import type { SidecarAtPath } from '../base/applier.js';
import type { RaftIndex } from '../base/ids.js';
import type { KeyStore } from '../base/key-store.js';
import type { ReplicaLog } from '../base/replica-log.js';
import { keyChecksOf, type KeyState } from '../repair/key-checks.js';
import type { ReplicaStateMachine } from './state-machine.js';

export interface KeyCheckParts {
  readonly log: ReplicaLog;
  readonly machine: ReplicaStateMachine;
  readonly keys: KeyStore | null;
  readonly sidecar: Pick<SidecarAtPath, 'read'>;
}

/**
 * Is there no entry to replay? Then the start itself records the values.
 *
 * @clause repair/log-decides
 */
export const hasNoEntries = (log: ReplicaLog): boolean => log.last === log.base.index;

/** @clause repair/log-decides */
export class KeyCheckRecorder {
  readonly #parts: KeyCheckParts;
  /** The end of the log at the start; null once the replay has passed it. */
  #replayEnd: RaftIndex | null;

  constructor(parts: KeyCheckParts) {
    this.#parts = parts;
    this.#replayEnd = parts.log.last;
    if (hasNoEntries(parts.log)) this.#endReplay();
  }

  /**
   * Has the replay just succeeded? A new leader may have truncated the log meanwhile.
   *
   * @param next the first entry that the replica has not replayed
   */
  isDue(next: RaftIndex): boolean {
    return this.#replayEnd !== null && (next > this.#replayEnd || next > this.#parts.log.last);
  }

  /** Records the values of all keys. Key entries and installs keep them up to date. @throws Refusal `store-failure` */
  async recordAll(sync: boolean): Promise<void> {
    const { machine } = this.#parts;
    this.#endReplay();
    await machine.keepKeyChecks(this.#valuesOf(machine.body), sync);
  }

  #endReplay(): void {
    this.#replayEnd = null;
    this.#parts.machine.wireKeyChecks((state) => this.#valuesOf(state));
  }

  #valuesOf(state: KeyState): Uint8Array {
    return keyChecksOf(state, this.#parts.keys, this.#parts.sidecar.read());
  }
}
