/** After a refused start, the node is started once more. One failed start is a smaller bug than a lasting outage. */
import { printable } from '../../../spec/common/text.js';
import { NotDriven } from '../../driver/process/sessions.js';
import { ProtocolError, type Connection } from '../adapter/connection.js';
import type { Cluster } from '../cluster/cluster.js';
import { checkRecovered, crashAll, refuserOf, start } from '../cluster/cold-start.js';
import type { Node } from '../cluster/raft.js';
import { recover } from '../cluster/recovery.js';
import { take } from '../cluster/steps.js';
import { nameOf, Violation } from '../oracle/properties.js';

export const BAD_SECOND_START = 'at a second start, the adapter gives a bad reply';

/** @param violation of the second start, or of the recovery after it @param isRefused it is that start */
export function secondStartWords(violation: Violation | null, isRefused: boolean): string {
  if (violation === null) return 'a second start succeeds, and the store recovers';
  if (isRefused) return 'a second start fails too';
  return `after a second start, "${nameOf(violation.property)}" is violated: ${printable(violation.message, 200)}`;
}

/** A new process gets the logs with `log.load`, which cannot pass a refused snapshot that the library has kept. */
export const canStartAgain = ({ declared }: Cluster, node: Node): boolean =>
  declared.loadsLog === true && node.refused === undefined;

/**
 * A real process would exit after a refused start, and release its locks. So the adapter is restarted.
 *
 * @returns what came of it, in words
 * @throws ProtocolError, Interrupted
 */
export async function startAgain(cluster: Cluster, refuser: Node, connection: Connection): Promise<string> {
  let hasStarted = false;
  let hasHalted = false;
  try {
    await connection.close();
    await connection.hello();
    crashAll(cluster);
    for (const node of [refuser, ...cluster.othersOf(refuser)]) {
      const snapshot = await start(cluster, node, null);
      hasStarted = true;
      await checkRecovered(cluster, node, snapshot, 0);
    }
    await recover(cluster, (step) => take(cluster, step));
    return secondStartWords(null, false);
  } catch (error) {
    hasHalted = error instanceof Violation && error.property === 'no-halt';
    if (error instanceof Violation) return secondStartWords(error, !hasStarted && refuserOf(error) === refuser.id);
    if (error instanceof NotDriven && !(error instanceof ProtocolError)) return BAD_SECOND_START;
    throw error;
  } finally {
    await connection.close(hasHalted);
  }
}
