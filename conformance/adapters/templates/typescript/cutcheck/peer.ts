/** A second copy of a node, which stands for the next leader in a schedule: the first copy installs its snapshot. */
import type { Entry } from './replica.ts';
import { Halted, Refused, type Members } from './serve.ts';

export interface PeerSnapshot {
  /** The arguments of `snapshot.install`. */
  readonly args: Members;
  /** The no-op of the next leader, which is the last entry that the snapshot covers. */
  readonly noOp: Entry;
}

const inHex = (data: unknown): string => data instanceof Uint8Array ? Buffer.from(data).toString('hex') : String(data);

export class Peer {
  readonly #send: (op: string, args: Members) => Promise<Members>;
  /** How many entries of the schedule it has. */
  #received = 0;
  #snapshot: PeerSnapshot | null = null;

  constructor(send: (op: string, args: Members) => Promise<Members>) {
    this.#send = send;
  }

  /**
   * Applies the entries of a schedule and a no-op of this term, and takes a snapshot of that state.
   * @returns null if the log has an entry at which the peer halts
   */
  async snapshotAfter(entries: readonly Entry[], term: bigint): Promise<PeerSnapshot | null> {
    if (this.#received > entries.length) return this.#snapshot;
    const fresh = entries.slice(this.#received);
    this.#received = entries.length + 1;
    this.#snapshot = await this.#take(fresh, term).catch((error: unknown) => {
      if (error instanceof Halted || error instanceof Refused) return null;
      throw error;
    });
    return this.#snapshot;
  }

  async #take(fresh: readonly Entry[], term: bigint): Promise<PeerSnapshot> {
    const send = this.#send;
    await send('role', { is: 'follower' });
    const { applied } = await send('state', {});
    const index = BigInt(String(applied)) + BigInt(fresh.length) + 1n;
    const noOp: Entry = { index, term, type: 'normal', data: new Uint8Array() };
    await send('append', { entries: [...fresh, noOp].map((entry) => ({ ...entry, data: inHex(entry.data) })) });
    await send('commit', { to: index });
    await send('apply', {});
    const taken = await send('snapshot.take', {});
    return { args: { index: String(taken['index']), term: String(taken['term']), data: inHex(taken['data']) }, noOp };
  }
}
