/**
 * Nodes of the reference that work in another way than the suite assumes, each by one difference: what the protocol lets an adapter declare or
 * answer, and a store that was written by others needs.
 */
import { deriveNodeId } from '../../src/base/ids.js';
import type { Phase } from '../../conformance/protocol/leader-operations.js';
import type { OperationAnswer, OperationArgs, StateMessage } from '../../conformance/protocol/operations.js';
import { Halted, Refused, type AdapterHandlers, type OperationHandlers } from '../../conformance/adapters/serve.js';

export type Design = (adapter: AdapterHandlers) => AdapterHandlers;

export const handled = <Op extends keyof OperationHandlers>({ operations = {} }: AdapterHandlers, op: Op): NonNullable<OperationHandlers[Op]> => {
  const handler = operations[op];
  if (handler === undefined) throw new Error(`nobody answers "${op}"`);
  return handler;
};

/** An adapter with other operations, and with more in its handshake. */
export const differing = (adapter: AdapterHandlers, operations: OperationHandlers, more: { readonly caps?: readonly string[]; readonly firstIndex?: string } = {}): AdapterHandlers => ({
  ...adapter,
  hello: async (args) => {
    const declared = await adapter.hello(args);
    return { ...declared, ...more, caps: [...declared.caps ?? [], ...more.caps ?? []] };
  },
  operations: { ...adapter.operations, ...operations },
});

/** What it remembers of its nodes goes with them. */
const resetting = (nodes: Map<string, unknown>, adapter: AdapterHandlers): AdapterHandlers => ({
  ...adapter,
  reset: async () => {
    nodes.clear();
    await adapter.reset?.();
  },
});

/** Its log has a commit index that outlives a restart: a start applies again what was applied before, and looks at the epochs only then. */
export const replaysAtStart: Design = (adapter) => {
  const applied = new Map<string, bigint>();
  const halted = new Map<string, Halted>();
  const stateOf = async (node: string): Promise<StateMessage> => await handled(adapter, 'state')({}, node) as StateMessage;
  const noting = async (node: string): Promise<void> => {
    const at = BigInt((await stateOf(node)).applied);
    if (at > (applied.get(node) ?? 0n)) applied.set(node, at);
  };
  return resetting(applied, differing(adapter, {
    'open': async (args, node) => {
      halted.delete(node);
      const opened = await handled(adapter, 'open')(args, node);
      if (opened.crashed !== undefined) return opened;
      const { log } = await stateOf(node);
      const [before, last] = [applied.get(node) ?? 0n, BigInt(log?.last ?? 0)];
      const to = `${before < last ? before : last}`;
      if (to === '0') return {};
      await handled(adapter, 'commit')({ to }, node);
      const refusing = async (reasons: Refused['reasons']): Promise<never> => {
        await handled(adapter, 'close')({}, node);
        throw new Refused(reasons);
      };
      let again: OperationAnswer<'apply'>;
      try {
        again = await handled(adapter, 'apply')({ to }, node);
      } catch (error) {
        if (!(error instanceof Halted)) throw error;
        halted.set(node, error);
        return { results: [...error.results] };
      }
      if (again.crashed !== undefined) return { crashed: again.crashed };
      if (isRolledBack(await stateOf(node), node)) return refusing(['local-epoch-rollback']);
      return { results: again.results ?? [] };
    },
    'apply': async (args, node) => {
      const before = halted.get(node);
      if (before !== undefined) throw new Halted(before.reasons, before.index);
      try {
        return await handled(adapter, 'apply')(args, node);
      } finally {
        await noting(node).catch(() => {});
      }
    },
  }));
};

/** A key of the node is in an epoch that the registry has already. */
const isRolledBack = ({ keys = [], registry = [], epochs }: StateMessage, node: string): boolean => keys.some(({ id, purpose, active, epoch }) => active && (epochs?.[purpose] ?? 0) > 0
  && registry.some((row) => row.dek_id === id && row.full_node_id === `${deriveNodeId(node)}` && row.last_seen >= epoch));

/** The index of the first entry that such a node accepts. */
const FIRST = 2n;

/** A snapshot of nothing stands for the first entry of its log, so that entries begin at 2. */
export const beginsAtTwo: Design = (adapter) => {
  let nothing: Promise<OperationArgs<'snapshot.install'>> | null = null;
  /** Of a node that has applied one empty entry, of a term before the first. */
  const snapshot = async (): Promise<OperationArgs<'snapshot.install'>> => {
    const node = 'n9';
    await handled(adapter, 'open')({ disk: 'virtual', directory: node, sync: false }, node);
    await handled(adapter, 'append')({ entries: [{ index: '1', term: '0', type: 'normal', data: '' }] }, node);
    await handled(adapter, 'commit')({ to: '1' }, node);
    await handled(adapter, 'apply')({}, node);
    const taken = await handled(adapter, 'snapshot.take')({}, node);
    await handled(adapter, 'close')({}, node);
    if ('crashed' in taken) throw new Error('nobody asked it to die');
    return taken;
  };
  return differing(adapter, {
    'open': async (args, node) => {
      nothing ??= snapshot();
      const image = await nothing;
      const opened = await handled(adapter, 'open')(args, node);
      if (opened.crashed !== undefined) return opened;
      const state = await handled(adapter, 'state')({}, node) as StateMessage;
      if (state.applied === '0' && state.log?.last === '0') await handled(adapter, 'snapshot.install')(image, node);
      return opened;
    },
  }, { firstIndex: `${FIRST}` });
};

/** Its state machine has writes of keys, and takes no other text. */
export const writesPuts: Design = (adapter) => differing(adapter, {
  'text.encode': ({ text }) => ({ data: Buffer.from(`\0put k=${text}`).toString('hex') }),
}, { caps: ['text.encode'] });

/** It stores its members and the number of its groups. */
export const keepsMembers: Design = (adapter) => {
  const kept = new Map<string, { members?: string[] | undefined; groups?: number | undefined }>();
  return resetting(kept, differing(adapter, {
    'open': (args, node) => {
      const { members = kept.get(node)?.members, groups = kept.get(node)?.groups, ...as } = args.as ?? {};
      kept.set(node, { members, groups });
      return handled(adapter, 'open')({ ...args, as: { ...as, members, groups } }, node);
    },
  }, { caps: ['members.kept'] }));
};

/** Its handler of the cutover learns of a lost term at its next step, and no caller before. */
export const callsOutliveTerms: Design = (adapter) => {
  const phases = new Map<string, Phase>();
  const hidden = new Set<string>();
  const noted = <Answer extends object>(call: string, answer: Answer): Answer => {
    if ('phase' in answer) phases.set(call, answer.phase as Phase);
    return answer;
  };
  return differing(adapter, {
    'cutover.begin': async (args, node) => {
      const answer = await handled(adapter, 'cutover.begin')(args, node);
      return 'call' in answer ? noted(answer.call, answer) : answer;
    },
    'role': async (args, node) => {
      const answer = await handled(adapter, 'role')(args, node);
      for (const [call, phase] of phases) if (phase !== 'idle') hidden.add(call);
      return answer;
    },
    'cutover.step': async (args, node) => {
      hidden.delete(args.call);
      return noted(args.call, await handled(adapter, 'cutover.step')(args, node));
    },
    'cutover.poll': async (args, node) => hidden.has(args.call) ? { phase: phases.get(args.call) ?? 'idle' } : noted(args.call, await handled(adapter, 'cutover.poll')(args, node)),
  }, { caps: ['call.outlives-term'] });
};
