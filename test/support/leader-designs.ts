/** Variants of the reference whose leader makes another choice that the spec allows. */
import { Refused } from '../../conformance/adapters/serve.js';
import type { StateMessage } from '../../conformance/protocol/operations.js';
import { deriveNodeId } from '../../src/base/ids.js';
import { differing, handled, type Design } from './other-designs.js';

/** It accepts no proposal or call before it has applied the no-op of its term, as a store with ReadIndex does. */
export const waitsForItsNoOp: Design = (adapter) => {
  const noOps = new Map<string, bigint>();
  async function checkReady(node: string): Promise<void> {
    const { applied, role, halted } = await handled(adapter, 'state')({}, node) as StateMessage;
    const leads = role?.is === 'leader' && halted === null;
    if (leads && BigInt(applied) < (noOps.get(node) ?? 0n)) throw new Refused(['leader-not-ready']);
  }
  const onceReady = <Args, Answer>(handler: (args: Args, node: string) => Answer | Promise<Answer>) =>
    async (args: Args, node: string): Promise<Answer> => {
      await checkReady(node);
      return handler(args, node);
    };
  return differing(adapter, {
    'role': async (args, node) => {
      const answer = await handled(adapter, 'role')(args, node);
      if ('entry' in answer && answer.entry !== undefined) noOps.set(node, BigInt(answer.entry.index));
      return answer;
    },
    'propose': onceReady(handled(adapter, 'propose')),
    'cutover.begin': onceReady(handled(adapter, 'cutover.begin')),
    'transfer': onceReady(handled(adapter, 'transfer')),
  });
};

/** It ignores a capability report that does not have the id of the member that it has asked. */
export const comparesIds: Design = (adapter) => differing(adapter, {
  'capability': (args, node) => {
    const isOwn = args.report?.full_node_id === `${deriveNodeId(args.member)}`;
    return handled(adapter, 'capability')({ ...args, report: isOwn ? args.report : null }, node);
  },
});

/** It runs one admin call at a time. A call that would wait for another one throws instead. For one scenario. */
export const holdsALock: Design = (adapter) => {
  const lastCalls = new Map<string, string>();
  async function alone<Answer extends object>(node: string, begin: () => Answer | Promise<Answer>): Promise<Answer> {
    const call = lastCalls.get(node);
    const last = call === undefined ? null : await handled(adapter, 'admin.poll')({ call }, node);
    if (last !== null && 'next' in last && last.next.is !== 'answer') throw new Error(`${call} still has the lock`);
    const answer = await begin();
    if ('call' in answer) lastCalls.set(node, String(answer.call));
    return answer;
  }
  return differing(adapter, {
    'admin': (args, node) => alone(node, () => handled(adapter, 'admin')(args, node)),
    'members.add': (args, node) => alone(node, () => handled(adapter, 'members.add')(args, node)),
  });
};
