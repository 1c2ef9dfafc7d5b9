/**
 * A member whose state has diverged from its leader's stops for good. It writes the reason to `stopped.txt`, and does
 * not start while that file exists: otherwise a service manager would restart it, and it would vote and acknowledge
 * writes. It also notifies the other members, for `cutcheck admin health`.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { InputError } from '../../spec/common/errors.js';
import { systemCode } from '../base/errors.js';
import { CallFailed, NodeClient } from './client.js';
import { writeDurably } from './data-directory.js';
import type { Peer } from './known-members.js';
import type { TlsMaterial } from './server.js';
import { groupService } from './services.js';

const FILE = 'stopped.txt';
/** The timeout for notifying the other members. */
const NOTIFY_TIMEOUT_MS = 3_000;
/** Messages of a stopped member may arrive for this long. A later one shows that it was restarted. */
const LATE_MESSAGE_MS = 10_000;

/** Refuses the start of a stopped member. @throws InputError with the text of the file; system errors */
export function refuseStopped(directory: string): void {
  const path = join(directory, FILE);
  let text = '';
  try {
    text = readFileSync(path, 'utf8');
  } catch (error) {
    if (systemCode(error) === 'ENOENT') return;
    throw error;
  }
  const why = text.replace(/\s+/g, ' ').trim() || 'the file does not say why';
  throw new InputError(`the node did not start, because it has stopped for good: ${why}. "cutcheck log" prints its entries. To start it as it is, delete ${path}`);
}

/** Writes `stopped.txt` durably. @throws system errors */
export const storeStop = (directory: string, why: string): void => { writeDurably(join(directory, FILE), `${why}\n`); };

/** Notifies the other members, as a best effort: one may be down, or of a version without this call. */
export async function tellStop(why: string, from: string, others: readonly Peer[], way: { readonly tls: TlsMaterial | null; readonly group: string }): Promise<void> {
  await Promise.all(others.map(async ({ name, address }) => {
    const client = new NodeClient(address, { ...way, timeoutMs: NOTIFY_TIMEOUT_MS });
    try {
      await client.call(groupService, 'Stops', { from, to: name, why });
    } catch (error) {
      if (!(error instanceof CallFailed)) throw error;
    } finally {
      client.close();
    }
  }));
}

/** What a node knows about other members that have stopped for good. */
export class StoppedMembers {
  readonly #known = new Map<string, { readonly why: string; readonly since: number }>();

  stops(name: string, why: string): void {
    this.#known.set(name, { why, since: performance.now() });
  }

  /** Call this for each message of a member, to notice its restart. */
  heard(name: string): void {
    const known = this.#known.get(name);
    if (known !== undefined && performance.now() > known.since + LATE_MESSAGE_MS) this.#known.delete(name);
  }

  /** Why a member has stopped; empty if it has not. */
  why(name: string): string {
    return this.#known.get(name)?.why ?? '';
  }
}
