/** Narrates the counterexamples of the model `members`, with one sentence for each action. */
import { z } from 'zod';

export const membersState = z.object({
  members: z.array(z.string()), joining: z.array(z.string()), answered: z.boolean(), log: z.array(z.string()),
  node: z.record(z.string(), z.object({ support: z.enum(['yes', 'no', 'claims']), applied: z.number(), status: z.string() })),
});
type MembersState = z.infer<typeof membersState>;

const listed = (names: readonly string[]): string => names.join(' and ');
const added = (after: readonly string[], before: readonly string[]): string => after.find((one) => !before.includes(one)) ?? '';

export function membersSentence(action: string, before: MembersState, after: MembersState): string {
  const lacks = (name: string): boolean => before.node[name]?.support !== 'yes';
  const [name = '', is] = Object.entries(after.node).find(([one, now]) => JSON.stringify(now) !== JSON.stringify(before.node[one])) ?? [];
  switch (action) {
    case 'Add': {
      const node = added(after.joining, before.joining);
      return `A leader appends a change that adds ${node}${lacks(node) ? ', which does not support the cutover' : ''}.`;
    }
    case 'Join': return `${added(after.members, before.members)} joins.`;
    case 'Leave': return `${added(before.members, after.members)} leaves.`;
    case 'Ask': {
      const without = before.members.filter(lacks);
      return `The leader asks every member: ${listed([...before.members].sort())}. All say yes${without.length === 0 ? '' : `, but ${listed(without)} does not support the cutover`}.`;
    }
    case 'CutOver': return 'The leader appends the cutover entry.';
    case 'Write': return 'The leader appends a wrapped entry.';
    case 'Apply': return is?.status === 'halted' ? `${name} does not support the cutover, and halts at the cutover entry.`
      : is?.status === 'fed' ? `${name} passes the wrapped bytes of an entry to its state machine.` : `${name} applies ${before.log[before.node[name]?.applied ?? 0] === 'cutover' ? 'the cutover entry' : 'a wrapped entry'}.`;
    case 'StartWithout': return `${name} is started without its KEK${is?.status === 'down' ? ', and the start is refused' : ''}.`;
    case 'StartWith': return `${name} is started with a build and a KEK that support the cutover.`;
    default: return action;
  }
}
