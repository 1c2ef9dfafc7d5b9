/** The alternatives that change only what a node replies. */
import { Halted, Refused, type AdapterHandlers } from '../../../conformance/adapters/serve.js';
import { QUEUED } from '../../../conformance/protocol/leader-operations.js';
import type { StateMessage } from '../../../conformance/protocol/operations.js';
import { differing, handled, type Design } from '../other-designs.js';

export const stateOf = async (adapter: AdapterHandlers, node: string): Promise<StateMessage> =>
  await handled(adapter, 'state')({}, node) as StateMessage;

/** The same handler, with another reason in place of some. */
const renaming = <Args, Answer>(handler: (args: Args, node: string) => Answer, from: readonly string[], to: string) =>
  async (args: Args, node: string): Promise<Awaited<Answer>> => {
    try {
      return await handler(args, node);
    } catch (error) {
      throw error instanceof Refused && from.includes(error.reasons[0]) ? new Refused([to]) : error;
    }
  };

export const haltedSaysNotLeader: Design = (adapter) => differing(adapter, {
  'propose': renaming(handled(adapter, 'propose'), ['replica-halted'], 'not-leader'),
  'admit': renaming(handled(adapter, 'admit'), ['replica-halted'], 'not-leader'),
  'cutover.begin': renaming(handled(adapter, 'cutover.begin'), ['replica-halted'], 'not-leader'),
  'transfer': renaming(handled(adapter, 'transfer'), ['replica-halted'], 'not-leader'),
});

export const saysSidecarUnreadable: Design = (adapter) => differing(adapter, {
  'open': renaming(handled(adapter, 'open'), ['unreadable', 'json-syntax'], 'sidecar-unreadable'),
});

export const repeatsHalt: Design = (adapter) => differing(adapter, {
  'apply': async (args, node) => {
    try {
      return await handled(adapter, 'apply')(args, node);
    } catch (error) {
      if (!(error instanceof Refused)) throw error;
      const { halted, applied } = await stateOf(adapter, node);
      const [reason, ...marks] = halted ?? [];
      throw reason === undefined ? error : new Halted([reason, ...marks], `${BigInt(applied) + 1n}`);
    }
  },
});

export const incapableWhenHalted: Design = (adapter) => differing(adapter, {
  'admin': async (args, node) => {
    const reply = await handled(adapter, 'admin')(args, node);
    if (args.rpc !== 'GetCapability' || !('next' in reply) || reply.next.is !== 'answer') return reply;
    if (reply.next.response === undefined || (await stateOf(adapter, node)).halted === null) return reply;
    return { ...reply, next: { ...reply.next, response: { ...reply.next.response, encryption_capable: false } } };
  },
});

export const ignoresRepeatedSnapshot: Design = (adapter) => differing(adapter, {
  'snapshot.install': async (args, node) => {
    const { applied } = await stateOf(adapter, node);
    return args.index === applied ? { applied } : handled(adapter, 'snapshot.install')(args, node);
  },
});

export const limitsWritesTo4KiB: Design = (adapter) => differing(adapter, {
  'propose': (args, node) => {
    if (args.source === 'client-write' && (args.data?.length ?? 0) / 2 > 4096) throw new Refused(['request-invalid']);
    return handled(adapter, 'propose')(args, node);
  },
});

/** It refuses the empty payload and untagged requests. */
export const refusesInvalidWrites: Design = (adapter) => differing(adapter, {
  'propose': (args, node) => {
    if (args.source === 'client-write' && !/^0[0-7]/.test(args.data ?? '')) throw new Refused(['request-invalid']);
    return handled(adapter, 'propose')(args, node);
  },
});

/** It proposes a dropped proposal again at the next tick. */
export const backsOff: Design = (adapter) => {
  const dropped = new Set<string>();
  return differing(adapter, {
    'drop': ({ ticket }) => {
      dropped.add(ticket);
      return {};
    },
    'tick': (args, node) => {
      dropped.clear();
      return handled(adapter, 'tick')(args, node);
    },
    'open': (args, node) => {
      dropped.clear();
      return handled(adapter, 'open')(args, node);
    },
    'admit': (args, node) => {
      if (dropped.has(args.ticket)) throw new Refused([QUEUED]);
      return handled(adapter, 'admit')(args, node);
    },
  });
};

export const declaresNoHalts: Design = (adapter) => ({
  ...adapter,
  hello: async (args) => {
    const hello = await adapter.hello(args);
    const choices = { 'repair/damaged-header-halts': 'skips', 'repair/stray-envelope-halts': 'applies' };
    return { ...hello, choices: { ...hello.choices, ...choices } };
  },
});
