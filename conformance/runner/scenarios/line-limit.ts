/** A user's scenario that no adapter can play is bad input, and no failure of the store. */
import { InputError } from '../../../spec/common/errors.js';
import { BEYOND_PROTOCOL } from '../../driver/process/limits.js';
import { MAX_LINE } from '../../protocol/limits.js';
import type { Played } from '../cluster/played.js';
import type { Prepared } from './play-once.js';

const REMEDY = 'Hex doubles the size of a payload. Shorten the payloads, or put fewer into one step or snapshot';

/** @throws InputError if the play has stopped at a line that the scenario has made longer than the protocol allows */
export function throwIfOversized(ready: Prepared, played: Played): void {
  const { stopped } = played;
  if (stopped === null) return;
  const isLongRequest = stopped.kind === 'not-sent' && stopped.got.includes(BEYOND_PROTOCOL);
  // A reply such as a snapshot holds the payloads, with an overhead that is up to the store.
  const isLongReply = stopped.kind === 'line-too-long' && payloadHex(ready, played) > MAX_LINE / 2;
  if (!isLongRequest && !isLongReply) return;
  throw new InputError(`${ready.batch.loaded.file}: step ${stopped.step}: expected lines of at most ${MAX_LINE} bytes, `
    + `got a longer ${isLongRequest ? 'request' : 'reply'}. ${REMEDY}`);
}

/** The length in hex of the entries that the scenario has written, and of those that its nodes have appended. */
function payloadHex({ expanded }: Prepared, { moments }: Played): number {
  const entries = [...expanded.entries.values(), ...moments.flatMap(({ made }) => made ?? [])];
  return entries.reduce((sum, { data }) => sum + data.length, 0);
}
