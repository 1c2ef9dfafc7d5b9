/** Plays each schedule on a fresh copy of a node, which gets the same requests in an empty directory. */
import { mkdirSync, rmSync } from 'node:fs';
import { Peer } from './peer.ts';
import { canRestart, restart } from './restart.ts';
import { AdapterFault, Unsupported, type Handler, type Members } from './serve.ts';
import { WaitPoints } from './wait-points.ts';

type Handlers = Readonly<Record<string, Handler>>;

interface PastRequest {
  readonly op: string;
  readonly args: Members;
  /** Null if it was refused. */
  readonly reply: Members | null;
}

interface Copy {
  readonly send: (op: string, args: Members) => Promise<Members>;
  readonly directory: string;
  /** The arguments of its `open`. */
  readonly opened: Members;
}

/** These change no node, so a copy does not need them. */
const READS = ['state', 'snapshot.header', 'snapshot.take'];
/** The fields with the names of tickets and calls, which differ in a copy. */
const NAMES = ['ticket', 'call'];

let copies = 0;

/** @param newHandlers makes handlers with nodes of their own. Their `preempt` uses up its node */
export function withCopies(newHandlers: () => Handlers): Record<string, Handler> {
  const histories = new Map<string, PastRequest[]>();
  let hello: Members = {};
  const recording = Object.entries(newHandlers()).map(([op, handler]): [string, Handler] => [op, async (args, node) => {
    let reply: object | null = null;
    try {
      reply = await handler(args, node);
      return reply;
    } finally {
      if (op === 'hello') hello = args;
      else if (op === 'reset') histories.clear();
      else if (!READS.includes(op)) remember(histories, node, { op, args, reply: reply as Members | null });
    }
  }]);
  const preempt: Handler = (args, node) =>
    playOnCopy(() => copyOf(newHandlers(), hello, histories.get(node) ?? [], node), args);
  return { ...Object.fromEntries(recording), preempt };
}

function remember(histories: Map<string, PastRequest[]>, node: string, request: PastRequest): void {
  const history = histories.get(node) ?? [];
  history.push(request);
  histories.set(node, history);
}

/** A schedule that installs a snapshot and brings none gets a second copy, which takes it. */
async function playOnCopy(newCopy: () => Promise<Copy>, args: Members): Promise<object> {
  const events = ['before', 'first', 'meanwhile', 'released'].flatMap((field) => args[field]);
  const copy = await newCopy();
  const peer = events.includes('install') && args['snapshot'] === undefined ? await newCopy() : undefined;
  const reply = await copy.send('preempt', { ...args, peer: peer && new Peer(peer.send) });
  const restarted = args['restart'] === true && canRestart(reply) ? await restart(copy.send, copy.opened) : undefined;
  for (const { send, directory } of peer === undefined ? [copy] : [copy, peer]) {
    // A deadlocked store would not return from its `close` either.
    if (reply['deadlocked'] !== true) await send('reset', {});
    for (const path of [directory, `${directory}.past`]) rmSync(path, { recursive: true, force: true });
  }
  return { ...reply, restart: restarted };
}

async function copyOf(handlers: Handlers, hello: Members, history: readonly PastRequest[], node: string): Promise<Copy> {
  const send = async (op: string, members: Members): Promise<Members> => {
    const handler = handlers[op];
    if (handler === undefined) throw new Unsupported(op);
    return await handler(members, node) as Members;
  };
  copies += 1;
  const opened = history.findLast(({ op }) => op === 'open')?.args;
  const directory = `${String(opened?.['directory'])}.copy${copies}`;
  mkdirSync(directory);
  WaitPoints.prepare();
  await send('hello', hello);
  await repeat(history, directory, send);
  return { send, directory, opened: { ...opened, directory, sync: false } };
}

async function repeat(history: readonly PastRequest[], directory: string, send: Copy['send']): Promise<void> {
  const renamed = new Map<unknown, unknown>();
  for (const { op, args, reply } of history) {
    const names = NAMES.filter((field) => field in args).map((field) => [field, renamed.get(args[field])] as const);
    const place = op === 'open' && { directory, sync: false };
    const again = await send(op, { ...args, ...Object.fromEntries(names), ...place }).catch((error: unknown) => {
      if (reply === null) return null;
      throw new AdapterFault(`expected a second node in an empty directory to accept "${op}" as the first did, `
        + `got ${String(error)}. Keep nothing of a node outside its directory and its object`);
    });
    for (const field of NAMES) renamed.set(reply?.[field], again?.[field]);
  }
}
