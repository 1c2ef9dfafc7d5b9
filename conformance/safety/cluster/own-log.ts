/** safety/no-lost-write for a store that keeps its own log. The kit replays its copy, which would conceal a loss. */
import { Violation } from '../oracle/properties.js';
import type { Driver } from './driver.js';
import type { Node } from './raft.js';

/** An entry that the node has acknowledged, and that its own log does not have as it was given. */
export interface LogDifference {
  readonly index: number;
  readonly kind: 'missing' | 'term' | 'bytes';
}

/**
 * @param covered the node's state or a snapshot stands in for the entries up to here
 * @returns in the order of the log; null if the store does not show its log
 */
export async function compareOwnLog(driver: Driver, node: Node, covered: number): Promise<LogDifference[] | null> {
  if (driver.declared.loadsLog !== true) return null;
  const { entries } = await driver.ask(node, 'log.read', {}, 'when its log is read');
  if (entries === undefined) return null;
  const byIndex = new Map(entries.map((entry) => [Number(entry.index), entry]));
  return node.log.slice(covered).flatMap(({ term, data }, at): LogDifference[] => {
    const index = covered + at + 1;
    const own = byIndex.get(index);
    if (own === undefined) return [{ index, kind: 'missing' }];
    if (Number(own.term) !== term) return [{ index, kind: 'term' }];
    return own.data.toLowerCase() === data.toString('hex') ? [] : [{ index, kind: 'bytes' }];
  });
}

export function violationOf({ id }: Pick<Node, 'id'>, { index, kind }: LogDifference): Violation {
  const lost = `${id} has lost entry ${index} from its own log, after it had acknowledged it`;
  if (kind === 'missing') return new Violation('no-lost-write', lost);
  const difference = kind === 'term' ? 'another term' : 'other bytes';
  const changed = `${id} reads entry ${index} from its own log with ${difference} than it had acknowledged`;
  return new Violation('no-lost-write', changed, { formerly: lost });
}

/**
 * After an ordinary restart. No write was torn, so other bytes may be a harmless re-encoding, and are only a note.
 * A loss does not end the case at once: the kit still has the entry, so the node can go on.
 */
export async function checkOwnLog(driver: Driver, node: Node): Promise<void> {
  if (driver.declared.ownLog !== true) return;
  const { findings } = driver;
  // The applied index of a node that has started is at least that of its snapshot.
  const differences = await compareOwnLog(driver, node, node.applied);
  if (differences === null) findings.hidesLog = true;
  for (const difference of differences ?? []) {
    const violation = violationOf(node, difference);
    if (difference.kind === 'bytes') findings.note('changed-entry', `after a restart, ${violation.message}`);
    else if (findings.lostEntry === null) {
      findings.lostEntry = violation;
      driver.events.push(violation.message);
    }
  }
}
