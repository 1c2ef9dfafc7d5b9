/** What histories came to, in words for a console. */
import { COMPOSITIONS } from '../../../spec/rules.js';
import { count, printable } from '../../../spec/common/text.js';
import { INVARIANTS } from '../../suite/scenarios/schema.js';
import { show } from '../../suite/scenarios/words.js';
import { clauseOf } from './clauses.js';
import { wordsOf, type Difference } from './differences.js';
import type { Explored, Kind } from './explore.js';

export const reachedText = ({ histories, reached }: Pick<Explored, 'histories' | 'reached'>): string => {
  const { steps, cutovers, rotations, installs, starts, leaders } = reached;
  return `${count(histories, 'history', 'histories')} with ${count(steps, 'step')}: ${cutovers} with a cutover, ${count(rotations, 'rotation')}, ${count(installs, 'installed snapshot')}, ${count(starts, 'start')}`
    + `${leaders === 0 ? '' : `, ${count(leaders, 'leader')}`}`;
};

/** Where a difference is, and the clause that it is about. */
export const placeOf = (difference: Difference): string => `${wordsOf(difference)}   ${clauseOf(difference)}`;

/** One kind of finding; `file`: where its scenario is. */
export function kindText({ finding: { breaks, difference }, seeds, steps, as, isExcused }: Kind, histories: number, file: string, replay: string): string {
  const lines: string[] = [];
  if (breaks !== null) {
    const { invariant, node, op, expected, got } = breaks;
    lines.push(`BROKEN ${invariant}: ${INVARIANTS[invariant].says}   ${INVARIANTS[invariant].clause}`, `     ${node}.${op}`, `       expected ${printable(expected)}`, `       got      ${printable(got)}`);
  } else if (difference !== null) {
    const { expected, got } = difference;
    lines.push(
      `${isExcused ? 'OTHER DESIGN' : 'DIFFERS'} ${placeOf(difference)}`,
      as === null ? '     differs from the reference' : `     answers as the reference does in the composition "${as}": ${COMPOSITIONS[as]}`,
      `       expected ${printable(show(expected))}`, `       got      ${printable(show(got))}`,
    );
  }
  return [...lines, `     in ${seeds.length} of ${count(histories, 'history', 'histories')}, shown by ${count(steps, 'step')}: ${file}`, `     replay: ${replay}`].join('\n');
}
