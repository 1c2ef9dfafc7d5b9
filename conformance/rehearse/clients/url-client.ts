/**
 * Built-in clients, chosen by the URL in "client":
 *
 * - `http://{address}/keys/{key}`: PUT sends the value as the body, and any 2xx status but 202 acknowledges it. GET
 *   returns the value, or 404.
 * - `redis://{address}`: SET and GET, without a login.
 *
 * A write goes to the node that last accepted one. A failed write is not retried, and the next goes to the next node.
 * Reads rotate through all nodes, and skip an unresponsive one for a while. Redirects are not followed, since they may
 * lead to another machine.
 */
import { connect } from 'node:net';
import type { Cluster, Member } from '../cluster/cluster.js';
import { patient } from '../cluster/patience.js';
import { failover } from './failover.js';
import type { Store } from './store-calls.js';

const ANSWER_MS = 3_000;
/** The number of turns for which a node is skipped after a failed read. */
const SKIPPED_TURNS = 20;
/** The maximum length of a quoted error body. */
const BODY = 200;

type Values = Pick<Store, 'write' | 'read'>;

/** Both methods throw on a timeout or a refusal. */
interface Protocol {
  put(url: string, key: string, value: string): Promise<unknown>;
  get(url: string, key: string): Promise<string | null>;
}

/**
 * Returns null if "client" is not a URL.
 * @param refused receives the error of each failed call
 * @param only the only node to call; null for all
 */
export function urlClient(cluster: Cluster, refused: (said: string) => void, only: Member | null = null): Values | null {
  const { client = '' } = cluster.file;
  const protocol = client.startsWith('http://') ? http : client.startsWith('redis://') ? redis : null;
  if (protocol === null) return null;
  /** Resolves to undefined if the call fails. */
  const ask = async <T>(at: number, key: string, call: (url: string) => Promise<T>): Promise<T | undefined> => {
    try {
      return await call(cluster.fill(client, only ?? cluster.members[at % cluster.members.length], { key: encodeURIComponent(key) }));
    } catch (error) {
      refused(whyOf(error));
      return undefined;
    }
  };
  let [writes, reads] = [0, 0];
  const skips = new Map<number, number>();
  const firstAnswer = failover();
  return {
    write: async (key, value) => {
      const at = writes;
      const stored = await ask(at, key, async (url) => { await protocol.put(url, key, value); return true; }) ?? false;
      // A concurrent call may already have moved on to the next node.
      if (!stored && writes === at) writes += 1;
      return stored;
    },
    read: async (key, anyNode = false) => {
      if (anyNode && only === null) {
        return await firstAnswer(cluster.members.length, (nth) => ask(nth, key, (url) => protocol.get(url, key)));
      }
      const at = nextReader();
      const value = await ask(at, key, (url) => protocol.get(url, key));
      if (value === undefined) skips.set(at, SKIPPED_TURNS);
      return value;
    },
  };

  function nextReader(): number {
    if (only !== null) return 0;
    for (const _ of cluster.members) {
      reads = (reads + 1) % cluster.members.length;
      const left = skips.get(reads) ?? 0;
      if (left === 0) break;
      skips.set(reads, left - 1);
    }
    return reads;
  }
}

/** `fetch` puts the reason for a failed connection into `cause`. */
const whyOf = (error: unknown): string => error instanceof Error ? (error.cause instanceof Error ? error.cause : error).message : String(error);

const http: Protocol = {
  put: (url, _key, value) => httpCall(url, { method: 'PUT', body: value }),
  get: (url) => httpCall(url, {}),
};

async function httpCall(url: string, init: RequestInit): Promise<string | null> {
  const answer = await fetch(url, { ...init, redirect: 'manual', signal: AbortSignal.timeout(patient(ANSWER_MS)) });
  const text = await answer.text();
  if (answer.status === 404 && init.method === undefined) return null;
  // 202 Accepted does not acknowledge the write.
  if (answer.ok && answer.status !== 202) return text.trimEnd();
  const body = text.trim().slice(0, BODY).replace(/\s+/g, ' ');
  throw new Error(`status ${answer.status}${body === '' ? '' : `: ${body}`}`);
}

const redis: Protocol = {
  put: async (url, key, value) => {
    const said = await redisCall(url, ['SET', key, value]);
    if (said !== 'OK') throw new Error(`expected OK, got ${said ?? 'nil'}`);
  },
  get: (url, key) => redisCall(url, ['GET', key]),
};

/** Sends one command on a new connection. Redis libraries resend after a reconnect, which would falsify the history. */
function redisCall(url: string, words: readonly string[]): Promise<string | null> {
  const { hostname, port } = new URL(url);
  return new Promise((resolve, reject) => {
    const socket = connect({ host: hostname, port: Number(port || 6379) });
    let answer = Buffer.alloc(0);
    const timer = setTimeout(() => { socket.destroy(new Error('no answer in time')); }, patient(ANSWER_MS));
    socket.once('close', () => { clearTimeout(timer); reject(new Error('no answer')); }).once('error', reject);
    socket.on('data', (bytes) => {
      answer = Buffer.concat([answer, bytes]);
      const reply = redisReply(answer);
      if (reply === undefined) return;
      if (reply instanceof Error) reject(reply);
      else resolve(reply);
      socket.destroy();
    });
    socket.write(`*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`);
  });
}

/** Parses a simple or bulk string. Null is a missing value, and undefined an incomplete reply. */
function redisReply(bytes: Buffer): string | null | undefined | Error {
  const end = bytes.indexOf('\r\n');
  if (end < 0) return undefined;
  const [sort, line] = [bytes.toString('latin1', 0, 1), bytes.toString('utf8', 1, end)];
  if (sort === '+') return line;
  if (sort !== '$') return new Error(line);
  const size = Number(line);
  if (size < 0) return null;
  return bytes.length < end + 2 + size + 2 ? undefined : bytes.toString('utf8', end + 2, end + 2 + size);
}
