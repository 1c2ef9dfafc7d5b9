/** Plays each schedule of `preempt` on a fresh copy of its node, which gets the same requests on a virtual disk. */
import type { OperationName } from '../../protocol/operations.js';
import { Halted, Refused, type OperationHandlers } from '../serve.js';
import { Nodes, type Setting } from './nodes.js';
import { Peer } from './peer.js';
import { restart } from './restart.js';

type Handler = (args: object, node: string) => unknown;

/** These change no node, so a copy does not need them. */
const READS: readonly string[] = ['state', 'snapshot.header', 'snapshot.take', 'disk.list', 'disk.read'];

/** The nodes of a run, and the requests that each of them has had. */
export class CopiedNodes {
  readonly #nodes = new Nodes();
  readonly #requests: { readonly op: string; readonly args: object; readonly node: string }[] = [];
  #setting: Setting | null = null;

  readonly operations: OperationHandlers = {
    ...Object.fromEntries(Object.keys(this.#nodes.operations).map((op): [string, Handler] => [op, (args, node) => {
      if (!READS.includes(op)) this.#requests.push({ op, args, node });
      return send(this.#nodes, op, args, node);
    }])),
    preempt: async (args, node) => {
      const peer = new Peer(async () => {
        const copy = await this.#copyOf(node);
        return async (op, members) => send(copy, op, members, node);
      });
      const copy = await this.#copyOf(node);
      const reply = await copy.playSchedule(args, node, peer);
      const isAtRest = reply.halted === undefined && reply.lost_entry === undefined && reply.stalled?.length === 0;
      if (args.restart !== true || !isAtRest) return reply;
      const opened = this.#requests.findLast((request) => request.node === node && request.op === 'open');
      const sendToCopy = (op: string, members: object): unknown => send(copy, op, members, node);
      return { ...reply, restart: await restart(sendToCopy, { ...opened?.args, disk: 'virtual' }) };
    },
  };

  async begin(setting: Setting): Promise<void> {
    this.#setting = setting;
    this.#requests.length = 0;
    await this.#nodes.begin(setting);
  }

  async reset(): Promise<void> {
    this.#requests.length = 0;
    await this.#nodes.reset();
  }

  /** It is all in memory, so it needs no closing. */
  async #copyOf(id: string): Promise<Nodes> {
    if (this.#setting === null) throw new Error('preempt: expected hello before it, got none');
    const copy = new Nodes();
    await copy.begin(this.#setting);
    for (const { op, args, node } of this.#requests) {
      if (node !== id) continue;
      try {
        await send(copy, op, op === 'open' ? { ...args, disk: 'virtual' } : args, node);
      } catch (error) {
        // The node gave the same answer.
        if (!(error instanceof Refused || error instanceof Halted)) throw error;
      }
    }
    return copy;
  }
}

const send = ({ operations }: Nodes, op: string, args: object, node: string): unknown =>
  (operations[op as OperationName] as Handler)(args, node);
