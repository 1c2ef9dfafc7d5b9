/** A compaction or an install may leave the memory right and the disk wrong. So a restart can follow a schedule. */
import { Halted, Refused, type Members } from './serve.ts';

type Send = (op: string, args: Members) => Promise<Members>;

/** After a halt or a stall, the state says nothing, and `close` might not return. */
export const canRestart = ({ deadlocked, halted, lost_entry: lostEntry, stalled = [] }: Members): boolean =>
  deadlocked !== true && halted === undefined && lostEntry === undefined && (stalled as unknown[]).length === 0;

/**
 * Closes the copy, starts it on the same directory, and lets it replay its log.
 * @returns the field `restart` of the answer to `preempt`
 */
export async function restart(send: Send, openArgs: Members): Promise<object> {
  const state = await send('state', {});
  const before = forRestart(state);
  await send('close', {});
  try {
    await send('open', openArgs);
    await send('commit', { to: (state['log'] as Members)['last'] });
    await send('apply', {});
  } catch (error) {
    if (error instanceof Halted) return { before, halted: { reasons: error.reasons, index: error.index } };
    if (error instanceof Refused) return { before, refused: error.reasons };
    return { before, error: String(error) };
  }
  return { before, after: forRestart(await send('state', {})) };
}

function forRestart(state: Members): object {
  const { applied, chain, lease_ms: lease, cutover, sidecar, log } = state;
  return {
    state, applied, chain, lease_ms: lease, cutover,
    sidecar_index: (sidecar as Members | null | undefined)?.['index'], log_first: (log as Members)['first'],
  };
}
