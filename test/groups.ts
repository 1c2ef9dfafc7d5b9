/** `TestGroup` for programs that were written against commit 67fc15a, and import it from this path. */
import { TestGroup as Current } from './support/groups.js';

export { proposer, text } from './support/groups.js';

export const TestGroup = {
  /** They count log indexes from their first write, so the entry with the group id has to come before it. */
  async start(...args: Parameters<typeof Current.start>): Promise<Current> {
    const group = await Current.start(...args);
    await group.until(() => group.up.every(({ groupId }) => groupId !== null));
    return group;
  },
};
