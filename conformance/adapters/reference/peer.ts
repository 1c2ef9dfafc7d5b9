/** A second copy of a node, which stands for the next leader in a schedule: the first copy installs its snapshot. */
import type { LogEntry } from '../../../src/base/log-entry.js';
import type { SnapshotMessage } from '../../protocol/leader-operations.js';
import { Halted, Refused } from '../serve.js';
import { entryMessage } from './node-messages.js';

type Send = (op: string, args: object) => Promise<unknown>;

export class Peer {
  readonly #open: () => Promise<Send>;

  /** @param open makes a fresh copy of the node */
  constructor(open: () => Promise<Send>) {
    this.#open = open;
  }

  /** @returns the snapshot after these entries; null if the peer halts at one of them */
  async snapshotAfter(entries: readonly LogEntry[]): Promise<SnapshotMessage | null> {
    const send = await this.#open();
    try {
      await send('role', { is: 'follower' });
      await send('append', { entries: entries.map(entryMessage) });
      await send('commit', { to: `${entries.at(-1)?.index}` });
      await send('apply', {});
      return await send('snapshot.take', {}) as SnapshotMessage;
    } catch (error) {
      if (error instanceof Halted || error instanceof Refused) return null;
      throw error;
    }
  }
}
