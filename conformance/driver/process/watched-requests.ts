/** Follows the requests to one adapter process, and picks those whose system calls `--strace` judges. */
import { existsSync, readdirSync } from 'node:fs';
import { z } from 'zod';
import { SYNC_RULES } from './sync-rules.js';

const WATCHED: ReadonlySet<string> = new Set(Object.values(SYNC_RULES).flatMap(({ operations }) => operations));

const request = z.object({ op: z.string(), node: z.string().default(''), args: z.unknown() });
const syncedOpen = z.object({ disk: z.literal('dir'), directory: z.string(), sync: z.literal(true) });
const append = z.object({ entries: z.array(z.object({ index: z.coerce.number() })) });
const election = z.object({ is: z.literal('leader') });

export interface WatchedRequest {
  readonly op: string;
  readonly directory: string;
  /** Whether success means a new entry in the log. An append of entries that the log has already writes nothing. */
  readonly addsEntries: boolean;
}

interface WatchedNode {
  readonly directory: string;
  /** No entry of its log is above this index. Infinity once the log may have entries that the suite did not append. */
  highestIndex: number;
}

export class WatchedRequests {
  readonly #nodes = new Map<string, WatchedNode>();

  /** Call it for each request, before it is sent. @returns null if no rule applies to the request */
  take(line: string): WatchedRequest | null {
    const { op, node: name, args } = request.parse(JSON.parse(line));
    if (op === 'open') this.#open(name, args);
    // A node whose writes fail on purpose may give up between a write and its fsync.
    if (op === 'disk.fail') this.#nodes.delete(name);
    const node = this.#nodes.get(name);
    if (node === undefined || !WATCHED.has(op)) return null;
    // A node that steps down acknowledges no entry.
    if (op === 'role' && !election.safeParse(args).success) return null;

    const lastIndex = op === 'append' ? append.parse(args).entries.at(-1)?.index ?? 0 : 0;
    const addsEntries = op === 'role' || op === 'admit' || lastIndex > node.highestIndex;
    node.highestIndex = op === 'role' || op === 'snapshot.install' ? Infinity : Math.max(node.highestIndex, lastIndex);
    return { op, directory: node.directory, addsEntries };
  }

  #open(name: string, args: unknown): void {
    this.#nodes.delete(name);
    const directory = syncedOpen.safeParse(args).data?.directory;
    if (directory === undefined) return;
    const isNew = !existsSync(directory) || readdirSync(directory).length === 0;
    this.#nodes.set(name, { directory, highestIndex: isNew ? 0 : Infinity });
  }
}
