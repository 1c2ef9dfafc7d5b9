/** `cutcheck/group/shared-writes` as released. */
import type { CallerClass } from '../../../src/6E-2/caller-classes.js';
import { Refusal } from '../../../src/base/errors.js';
import type { RaftIndex } from '../../../src/base/ids.js';
import type { LogEntry } from '../../../src/base/log-entry.js';
import { FateUnknown } from '../../../src/group/fate-unknown.js';
import type { NodeQueue } from '../../../src/group/node-queue.js';

/** So many get their places in one turn of the queue, and none after so many bytes. */
const [MOST, MOST_BYTES] = [512, 1 << 20];

/** A proposal whose caller waits. */
interface Write {
  readonly caller: CallerClass;
  /** Null: the registration of this load. */
  readonly data: Uint8Array | null;
  readonly gone: AbortSignal | undefined;
  readonly done: (index: RaftIndex) => void;
  readonly failed: (error: unknown) => void;
}

/** One that has its place. */
interface Standing extends Write {
  readonly term: bigint;
}

/**
 * The writes of one node.
 *
 * @clause 6E-2/intake 6E-2/proposal-resolved-once repair/honest-outcomes
 */
export class SharedWrites {
  readonly #queue: Pick<NodeQueue, 'run'>;
  readonly #placed: () => void;
  readonly #waiting: Write[] = [];
  /** By the index at which they have their places. Raft gives an index out again when another leader has replaced the end of the log: then several wait for what comes there. */
  readonly #standing = new Map<RaftIndex, readonly Standing[]>();
  #places = false;

  /** @param placed told when entries have their places */
  constructor(queue: Pick<NodeQueue, 'run'>, placed: () => void) {
    this.#queue = queue;
    this.#placed = placed;
  }

  /**
   * Proposes once. The entry is durable and applied when this answers, with its index.
   *
   * @throws Refusal: of the proposal, of the append or of the state machine, and it has no effect; FateUnknown; what `gone` was aborted with, and what has its place by then stays
   */
  write(caller: CallerClass, data: Uint8Array | null, gone?: AbortSignal): Promise<RaftIndex> {
    return new Promise((done, failed) => {
      this.#waiting.push({ caller, data, gone, done, failed });
      if (!this.#places) void this.#placeAll();
    });
  }

  /** An entry was applied. One of another term at the place of a write has taken it: the write has no effect, and never will. */
  applied({ index, term }: LogEntry, refused: Refusal | null): void {
    for (const write of this.#take(index)) {
      if (write.term !== term) write.failed(new Refusal('not-leader', { clause: '6E-2/proposal-resolved-once', field: 'term', expected: `${write.term}`, got: `${term}, in which another entry took the place` }));
      else if (refused === null) write.done(index);
      else write.failed(refused);
    }
  }

  /** A snapshot stands for the log up to here: nobody knows what stood in it. */
  installed(to: RaftIndex): void {
    const lost = new Refusal('not-leader', { clause: 'repair/honest-outcomes', field: 'entry', expected: 'one that is applied here', got: 'a snapshot in its place' });
    for (const index of this.#standing.keys()) if (index <= to) for (const { failed } of this.#take(index)) failed(new FateUnknown(lost));
  }

  /** Nothing more is applied here. */
  ended(error: unknown): void {
    for (const index of this.#standing.keys()) for (const { failed } of this.#take(index)) failed(error instanceof Refusal ? new FateUnknown(error) : error);
  }

  async #placeAll(): Promise<void> {
    this.#places = true;
    while (this.#waiting.length > 0) {
      // The node may have been closed.
      await this.#queue.run(({ leader }) => {
        for (const write of this.#next()) {
          try {
            write.gone?.throwIfAborted();
            const { index, term } = leader.place(write.caller, write.data);
            this.#stands(index, { ...write, term });
          } catch (error) {
            write.failed(error);
          }
        }
        this.#placed();
      }).catch((error: unknown) => { for (const { failed } of this.#next()) failed(error); });
    }
    this.#places = false;
  }

  #stands(index: RaftIndex, write: Standing): void {
    const gone = (): void => {
      this.#standing.set(index, (this.#standing.get(index) ?? []).filter((one) => one !== standing));
      standing.failed(write.gone?.reason);
    };
    const free = (): void => write.gone?.removeEventListener('abort', gone);
    const standing: Standing = {
      ...write,
      done: (at) => { free(); write.done(at); },
      failed: (error) => { free(); write.failed(error); },
    };
    write.gone?.addEventListener('abort', gone, { once: true });
    this.#standing.set(index, [...this.#standing.get(index) ?? [], standing]);
  }

  #take(index: RaftIndex): readonly Standing[] {
    const standing = this.#standing.get(index) ?? [];
    this.#standing.delete(index);
    return standing;
  }

  #next(): readonly Write[] {
    let bytes = 0;
    const end = this.#waiting.findIndex(({ data }, at) => at === MOST || (bytes += data?.length ?? 0) > MOST_BYTES && at > 0);
    return this.#waiting.splice(0, end === -1 ? this.#waiting.length : end);
  }
}
