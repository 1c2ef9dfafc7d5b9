/** How many random histories a whole run plays. A run knows this without loading the code that draws them. */
import type { HelloReply } from '../../protocol/messages.js';

export const HISTORIES = 8;

/** An adapter of level L0 has no replica. */
export const historiesFor = ({ level }: Pick<HelloReply, 'level'>): number => level === 'L0' ? 0 : HISTORIES;
