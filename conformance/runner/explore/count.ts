/** The number of random histories in a whole run. A run needs it without loading their generator. */
import type { HelloReply } from '../../protocol/messages.js';

export const HISTORIES = 36;

/** An adapter of level L0 has no replica. */
export const historiesFor = ({ level }: Pick<HelloReply, 'level'>): number => level === 'L0' ? 0 : HISTORIES;
