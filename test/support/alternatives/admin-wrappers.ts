/** The alternatives of the admin service that change only its replies, and the parts of their faulty twins. */
import { Unsupported, type AdapterHandlers } from '../../../conformance/adapters/serve.js';
import type { AdminNextMessage as Next, AdminRpc } from '../../../conformance/protocol/admin-operations.js';
import type { Caller } from '../../../conformance/protocol/leader-operations.js';
import type { OperationArgs, StateMessage } from '../../../conformance/protocol/operations.js';
import { isUser } from '../../../conformance/runner/cluster/callers.js';
import { ADMIN_MESSAGES, ADMIN_RPCS } from '../../../src/6E-1/admin-messages.js';
import { differing, handled, type Design } from '../other-designs.js';
import { stateOf } from './wrappers.js';

type Kind = AdminRpc | 'join';
export const WAITS: Next = { is: 'waits', for: 'turn' };
export const refusal = (reason: string): Next =>
  ({ is: 'answer', code: 'FAILED_PRECONDITION', outcome: 'not-appended', reasons: [reason] });

/** Changes what each call needs next, or its answer. */
export const replying = (change: (next: Next, kind?: Kind) => Next): Design => (adapter) => {
  const kinds = new Map<string, Kind>();
  const kindOf = ({ call }: OperationArgs<'admin.poll'>, node: string) => kinds.get(`${node} ${call}`);
  const changed = <Reply extends object>(reply: Reply, kind?: Kind): Reply =>
    'next' in reply ? { ...reply, next: change(reply.next as Next, kind) } : reply;
  const begun = <Reply extends object>(reply: Reply, node: string, kind: Kind): Reply => {
    if ('call' in reply) kinds.set(`${node} ${String(reply.call)}`, kind);
    return changed(reply, kind);
  };
  return differing(adapter, {
    'admin': async (args, node) => begun(await handled(adapter, 'admin')(args, node), node, args.rpc),
    'members.add': async (args, node) => begun(await handled(adapter, 'members.add')(args, node), node, 'join'),
    'capability': async (args, node) => changed(await handled(adapter, 'capability')(args, node), kindOf(args, node)),
    'admin.poll': async (args, node) => changed(await handled(adapter, 'admin.poll')(args, node), kindOf(args, node)),
    'admin.expire': async (args, node) =>
      changed(await handled(adapter, 'admin.expire')(args, node), kindOf(args, node)),
  });
};

/** Omits fields and entries of maps, at any depth. */
export const omitting = (omits: (name: string, value: unknown, kind?: Kind) => boolean): Design =>
  replying((next, kind) =>
    JSON.parse(JSON.stringify(next, (name, value: unknown) => omits(name, value, kind) ? undefined : value)) as Next);

const isZero = (value: unknown): boolean => /^(false|0|"0?"|\{\}|\[\])$/.test(JSON.stringify(value));
export const omitsZeros = omitting((name, value) => isZero(value) && !/^\d+$/.test(name));

export const hasPublishedFields = omitting((name, _value, kind = 'join') => {
  const fields = kind === 'join' ? {} : ADMIN_MESSAGES[ADMIN_RPCS[kind].response];
  return Object.entries<readonly [number, string]>(fields)
    .some(([field, [number]]) => number >= 100 && field.toLowerCase() === name.replaceAll('_', ''));
});

/** Replies otherwise where the reference refuses a call for this reason. */
export const inPlaceOf = (refused: Kind, reason: string, reply: Next): Design => replying((next, kind) =>
  kind === refused && next.is === 'answer' && next.reasons?.includes(reason) ? reply : next);

export const saysInternal = inPlaceOf('ResyncSidecar', 'node-id16-taken',
  { is: 'answer', code: 'INTERNAL', outcome: 'not-appended', reasons: ['node-id16-taken'] });

/** It serves so many resyncs, and then says that it has none. */
export const servesResyncs = (most: number): Design => (adapter) => {
  let served = 0;
  return differing(adapter, {
    'sidecar.resync': (args, node) => {
      if (served === most) throw new Unsupported('sidecar.resync');
      served += 1;
      return handled(adapter, 'sidecar.resync')(args, node);
    },
  });
};

/** An RPC that appends an entry begins only when the one before it has its answer. */
export const servesOneAtATime: Design = (adapter) => {
  const queues = new Map<string, RpcQueue>();
  const queueOf = (node: string): RpcQueue => queues.get(node) ?? new RpcQueue(adapter, node);
  return differing(adapter, {
    'open': (args, node) => {
      queues.set(node, new RpcQueue(adapter, node));
      return handled(adapter, 'open')(args, node);
    },
    'role': (args, node) => {
      queueOf(node).endTerm();
      return handled(adapter, 'role')(args, node);
    },
    'admin': (args, node) =>
      /^(Get|Resync)/.test(args.rpc) ? handled(adapter, 'admin')(args, node) : queueOf(node).add(args),
    'capability': (args, node) => handled(adapter, 'capability')({ ...args, call: queueOf(node).idOf(args) }, node),
    'admin.poll': (args, node) => queueOf(node).resume('admin.poll', args),
    'admin.expire': (args, node) => queueOf(node).resume('admin.expire', args),
  });
};

class RpcQueue {
  readonly #adapter: AdapterHandlers;
  readonly #node: string;
  /** Null: it was cancelled while it waited. */
  readonly #waiting = new Map<string, OperationArgs<'admin'> | null>();
  /** The reference's name of each call that has begun. */
  readonly #ids = new Map<string, string>();
  #holder: string | undefined;

  constructor(adapter: AdapterHandlers, node: string) {
    this.#adapter = adapter;
    this.#node = node;
  }

  endTerm(): void {
    this.#holder = undefined;
  }

  idOf({ call }: OperationArgs<'admin.poll'>): string {
    return this.#ids.get(call) ?? call;
  }

  async add(args: OperationArgs<'admin'>, call = `queued-${this.#waiting.size + this.#ids.size}`) {
    this.#waiting.set(call, args);
    if (await this.#isHeld()) return { call, next: WAITS };
    const reply = await handled(this.#adapter, 'admin')(args, this.#node);
    if (!('call' in reply)) return reply;
    this.#holder = reply.call;
    this.#waiting.delete(call);
    this.#ids.set(call, reply.call);
    return { ...reply, call };
  }

  async resume(op: 'admin.poll' | 'admin.expire', { call }: OperationArgs<'admin.poll'>) {
    const args = this.#waiting.get(call);
    if (args === undefined) return handled(this.#adapter, op)({ call: this.idOf({ call }) }, this.#node);
    if (args !== null && op === 'admin.poll') return this.add(args, call);
    this.#waiting.set(call, null);
    return { next: { is: 'answer', code: 'CANCELLED', outcome: 'not-appended' } as const };
  }

  async #isHeld(): Promise<boolean> {
    if (this.#holder === undefined) return false;
    const reply = await handled(this.#adapter, 'admin.poll')({ call: this.#holder }, this.#node);
    return 'next' in reply && reply.next.is !== 'answer' && reply.next.is !== 'forward';
  }
}

const AT_GATE = 'cutover-in-progress';

/** Lets some proposals wait, and reports that as a kit does. The suite then cancels them. */
export const delaying = (waits: (source: Caller, isKeyEntryPending: boolean) => boolean): Design => (adapter) => {
  const lastKeyEntries = new Map<string, string>();
  let proposals = 0;
  const isPending = ({ tickets = [] }: StateMessage, node: string): boolean =>
    tickets.some(({ ticket, state }) => ticket === lastKeyEntries.get(node) && /accepted|admitted/.test(state));
  return differing(adapter, {
    'open': (args, node) => {
      lastKeyEntries.delete(node);
      return handled(adapter, 'open')(args, node);
    },
    'propose': async (args, node) => {
      proposals += 1;
      const isKeyEntryPending = isPending(await stateOf(adapter, node), node);
      if (waits(args.source, isKeyEntryPending)) return { ticket: `waiting-${proposals}`, waits: AT_GATE };
      const reply = await handled(adapter, 'propose')(args, node);
      if ('ticket' in reply && !isUser(args.source)) lastKeyEntries.set(node, reply.ticket);
      return reply;
    },
    'cancel': (args, node) => args.ticket.startsWith('waiting-') ? {} : handled(adapter, 'cancel')(args, node),
  });
};

export const delaysKeyEntries = delaying((source, isKeyEntryPending) => isKeyEntryPending && !isUser(source));
