/** Pauses the reference's own install after each of its durable steps, so that a walk can inspect or crash it there. */
import type { Replica } from '../../../src/node/replica.js';
import type { ReplicaStateMachine, Snapshot } from '../../../src/node/state-machine.js';
import type { Store } from '../../../src/ports/store.js';

/** The installs of one process. After a crash, a paused install is never resumed. */
export class SteppedInstall {
  /** The last step of repair/snapshot-adoption that is done; 0 if no install runs. */
  step = 0;
  readonly #replica: Replica;
  #finished = Promise.resolve();
  #resume = (): void => {};
  #onPause = (): void => {};

  constructor(replica: Replica, log: Store) {
    this.#replica = replica;
    const machine = replica.applier.rows as ReplicaStateMachine;
    const [stage, adopt, batch] = [machine.stage.bind(machine), machine.adopt.bind(machine), log.batch.bind(log)];
    machine.stage = async (...args) => {
      const staged = await stage(...args);
      await this.#pauseAfter(4);
      return staged;
    };
    // The sidecar is written synchronously, so its pause comes before the next write.
    log.batch = async (...args) => {
      if (this.step !== 0) await this.#pauseAfter(5);
      await batch(...args);
    };
    machine.adopt = async (...args) => {
      await this.#pauseAfter(6);
      await adopt(...args);
      await this.#pauseAfter(7);
    };
  }

  /** Takes steps 1 to 4. @throws Refusal of the snapshot */
  begin(snapshot: Snapshot): Promise<void> {
    this.#finished = this.#replica.installSnapshot(snapshot).then(() => { this.step = 0; });
    return this.#pausedOrFinished();
  }

  /** Takes one more step. */
  next(): Promise<void> {
    this.#resume();
    return this.#pausedOrFinished();
  }

  #pausedOrFinished(): Promise<void> {
    return Promise.race([this.#finished, new Promise<void>((resolve) => { this.#onPause = resolve; })]);
  }

  #pauseAfter(step: number): Promise<void> {
    this.step = step;
    this.#onPause();
    return new Promise((resolve) => { this.#resume = resolve; });
  }
}
