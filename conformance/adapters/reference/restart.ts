/** The restart after a schedule, on the copy that has played it. */
import type { StateMessage } from '../../protocol/operations.js';
import type { PreemptRestart } from '../../protocol/preempt-operations.js';
import { Halted, Refused } from '../serve.js';

export async function restart(send: (op: string, args: object) => unknown, openArgs: object): Promise<PreemptRestart> {
  const state = await send('state', {}) as StateMessage;
  const before = forRestart(state);
  await send('close', {});
  try {
    await send('open', openArgs);
    await send('commit', { to: state.log?.last });
    await send('apply', {});
  } catch (error) {
    if (error instanceof Halted) return { before, halted: { reasons: [...error.reasons], index: error.index } };
    if (error instanceof Refused) return { before, refused: [...error.reasons] };
    throw error;
  }
  return { before, after: forRestart(await send('state', {}) as StateMessage) };
}

function forRestart(state: StateMessage): PreemptRestart['before'] {
  const { applied, chain, lease_ms: lease, cutover, sidecar, log } = state;
  return { state, applied, chain, lease_ms: lease, cutover, sidecar_index: sidecar?.index, log_first: log?.first };
}
