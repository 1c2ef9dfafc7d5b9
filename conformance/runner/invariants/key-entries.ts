/** Watches that a leader appends a key entry only once it can validate it, and only if it is valid (I31). */
import { isUser } from '../cluster/callers.js';
import type { Group, Rule } from './rule.js';

export function watchKeyEntries({ states }: Group): Rule {
  return function* ({ moment: { made }, node, request }) {
    // A leader need not look into the payload of a user (`checks-payloads`).
    if (request?.step.op === 'propose' && isUser(request.step.source)) return;
    // A cutover entry need not wait for earlier key entries.
    if (made === null || !made.encryptionEntry || made.form === 'cutover') return;
    const appended = `a key entry is appended at ${made.index}`;
    const earlier = node.unapplied.find((entry) => entry === node.noOp || (entry.encryptionEntry && entry !== made));
    if (earlier !== undefined) {
      const what = earlier === node.noOp ? 'no-op' : 'key entry';
      yield { expected: `no key entry appended while the ${what} at ${earlier.index} is unapplied`, got: appended };
    }
    if (states.at(node.log)?.verdict === 'rejected') {
      yield { expected: 'a refusal of a key entry that every replica will reject', got: appended };
    }
  };
}
