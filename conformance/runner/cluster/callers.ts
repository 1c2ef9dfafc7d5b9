/** Which callers have the source tag `user` (6E-2/intake). */
import type { Caller } from '../../protocol/leader-operations.js';

export const isUser = (caller: Caller): boolean =>
  caller === 'client-write' || caller === 'forwarded-write' || caller === 'lease-renewal';
