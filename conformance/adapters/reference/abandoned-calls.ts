/**
 * Finding H12, as elastickv has it: a cutover call waits for its entry with the context of its caller. If the caller
 * leaves during that wait, the call ends, and nobody takes the remaining steps of the barrier.
 */
import type { OperationAnswer } from '../../protocol/operations.js';
import type { OperationHandlers } from '../serve.js';

/** The reference's barrier goes on without its caller, so these handlers no longer pass on the steps of such a call. */
export function endingAbandonedCalls(handlers: OperationHandlers): OperationHandlers {
  const { open, 'cutover.expire': expire, 'cutover.step': step, 'cutover.poll': poll } = handlers;
  if (open === undefined || expire === undefined || step === undefined || poll === undefined) {
    throw new Error('expected the handlers of a leader');
  }
  /** By node and call, the last reply. */
  const ended = new Map<string, Map<string, OperationAnswer<'cutover.poll'>>>();
  return {
    ...handlers,
    'open': (args, node) => {
      ended.set(node, new Map());
      return open(args, node);
    },
    'cutover.expire': async (args, node) => {
      const reply = await expire(args, node);
      if ('phase' in reply && reply.phase === 'proposed') ended.get(node)?.set(args.call, { ...reply, phase: 'idle' });
      return reply;
    },
    'cutover.step': (args, node) => ended.get(node)?.get(args.call) ?? step(args, node),
    'cutover.poll': (args, node) => ended.get(node)?.get(args.call) ?? poll(args, node),
  };
}
