/** Watches that the gate is closed by an unapplied cutover entry, and by nothing else but a cutover call (I30). */
import type { Breach, Group, Observation, Rule } from './rule.js';

export function watchGate({ states }: Group): Rule {
  return (observation) => {
    const { moment, node, requests } = observation;
    if (states.at(node.log) === null) return [];
    const pending = node.unapplied.findLast(({ form }) => form === 'cutover');
    // After a restart, the sidecar may have the cutover before the replay reaches its entry.
    if (pending !== undefined) {
      return pending.index > node.highestWritten ? whilePending(observation, pending.index) : [];
    }

    const mayBlock = requests.some(({ holdsGate, arrival }) => holdsGate && arrival.noOp === node.noOp);
    if (mayBlock || moment.states.at(-1)?.gate?.users !== 'closed') return [];
    return [{ expected: 'an open gate, since no cutover is in progress', got: 'the gate is closed' }];
  };
}

function whilePending({ moment: { op, outcome, states, delay }, node }: Observation, index: bigint): Breach[] {
  const since = `while the cutover entry at ${index} is unapplied`;
  if (states.at(-1)?.gate?.users === 'open') {
    const role = node.noOp === null ? '; a follower reports the gate that it would have as a leader' : '';
    return [{ expected: `a closed gate ${since}${role}`, got: 'the gate is open' }];
  }
  const ok = outcome['ok'] as { readonly waits?: string } | undefined;
  const passes = ['propose', 'transfer'].includes(op) && ok !== undefined && ok.waits === undefined;
  return passes && delay === undefined ? [{ expected: `a refusal of "${op}" ${since}`, got: 'it is accepted' }] : [];
}
