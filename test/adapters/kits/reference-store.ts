/** The reference as a maintainer would connect it with the kit: five functions around a replica on real files. */
import { machinePorts } from '../../../conformance/adapters/reference/machine.js';
import { Passages, type CrashPoint } from '../../../conformance/adapters/reference/crash-points.js';
import { stateMessage } from '../../../conformance/adapters/reference/node-messages.js';
import { realDisk } from '../../../conformance/adapters/reference/real-disk.js';
import type { Entry, Give, Place, State, Store } from '../../../conformance/adapters/templates/typescript/cutcheck/replica.js';
import { Refusal } from '../../../src/base/errors.js';
import { raftIndex } from '../../../src/base/ids.js';
import { Kek } from '../../../src/base/kek.js';
import type { Design } from '../../../src/node/design.js';
import { Replica } from '../../../src/node/replica.js';
import { nodeAead } from '../../../src/ports/aead-node.js';

/** Passages that the kit ends the process at. */
class Told extends Passages {
  readonly #passed: Place['passed'];
  constructor(passed: Place['passed']) {
    super(() => {});
    this.#passed = passed;
  }
  override pass(point: CrashPoint): void {
    this.#passed(point);
  }
}

/** What a store of its own would throw: an error with a cause, each by its name. */
const named = ({ reason, marks }: Refusal): Error =>
  marks.reduce((cause, name) => Object.assign(new Error(name, { cause }), { name }), Object.assign(new Error(reason), { name: reason }));
async function telling<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw error instanceof Refusal ? named(error) : error;
  }
}

export class ReferenceStore implements Store {
  readonly #replica: Replica;
  readonly #taps: Taps;

  private constructor(replica: Replica, taps: Taps) {
    [this.#replica, this.#taps] = [replica, taps];
  }

  /** @param compose makes the design of one node, which calls `give` for each payload that the state machine gets */
  static readonly opening = (compose: (give: Give) => Design) => async ({ directory, node, kek, sync, passed }: Place): Promise<ReferenceStore> => {
    const taps: Taps = { give: () => {} };
    const design = compose((payload) => taps.give(payload));
    const ports = machinePorts(realDisk(sync), new Told(passed), sync);
    return new ReferenceStore(await telling(Replica.open(design, ports, { directory, raftId: node, kek: new Kek(nodeAead, 'of the run', kek) })), taps);
  };

  close(): Promise<void> {
    return this.#replica.close();
  }

  async append(entries: readonly Entry[]): Promise<void> {
    await telling(this.#replica.append(entries.map((entry) => ({ ...entry, index: raftIndex(entry.index) }))));
  }

  async apply(index: bigint, give: Give): Promise<Error | void> {
    this.#taps.give = give;
    await this.commit(index);
    const { results, halted } = await telling(this.#replica.apply({ to: raftIndex(index) }));
    if (halted !== null) throw named(halted.refusal);
    const refused = results.at(-1)?.refused;
    return refused === undefined ? undefined : named(refused);
  }

  async commit(index: bigint): Promise<void> {
    await telling(Promise.resolve().then(() => this.#replica.commit(raftIndex(index))));
  }

  again(index: bigint, give: Give): Promise<Error | void> {
    return this.apply(index, give);
  }

  /** The capability `compact`. */
  async compact(): Promise<{ readonly through: bigint }> {
    return { through: await telling(this.#replica.compact()) };
  }

  state(): State {
    const state = this.#replica.state();
    const { applied, cutover, wrap, log: { first, last } } = state;
    const { sidecar, keys, epochs, registry, lease_ms } = stateMessage(state);
    return { applied, first: first === 0n ? 1n : first, last, cutover, wrap, sidecar, keys, epochs, registry, lease_ms };
  }
}

interface Taps { give: Give }
