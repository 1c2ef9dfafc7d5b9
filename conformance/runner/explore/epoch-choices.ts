/** Where a correct leader may have another nonce epoch than the reference (repair/fresh-epoch). Pure. */
import { PURPOSES } from '../../suite/oracle/entries.js';
import { fullNodeId } from '../../suite/oracle/keys.js';
import { rowsIn } from '../../suite/oracle/rows.js';
import type { Moment } from '../cluster/played.js';
import { changeOf } from '../invariants/places.js';
import type { NodeHistory } from './node-history.js';
import type { Observation } from './observations.js';

/** The two epochs, if they differ after this operation by a permitted choice. */
export function chosenEpochs(
  node: NodeHistory, reference: Observation, store: Observation,
): [ofReference: number, ofStore: number] | undefined {
  const [dueEpoch, epoch] = [reference, store].map(({ moment }) => moment.states.at(-1)?.epochs?.raft);
  if (dueEpoch !== undefined && epoch !== undefined && epoch !== dueEpoch) {
    const isFresh = node.hasLed && (epoch > dueEpoch || isAboveRaftRows(epoch, reference));
    if (isFresh || node.hasRaisedOverRotationRow) return [dueEpoch, epoch];
  }
  const [dueRow, row] = [reference, store].map(({ moment }) => ownEpochIn(moment));
  if (dueRow === undefined || row === undefined || row === dueRow) return undefined;
  return isChosenEpoch(store, row, dueRow) ? [dueRow, row] : undefined;
}

/** The reference also raises its epoch above a row whose key does not exist, which a store need not. */
function isAboveRaftRows(epoch: number, { moment, lastState }: Observation): boolean {
  const raftKeys = lastState?.keys?.flatMap(({ id, purpose }) => purpose === 'raft' ? id : []) ?? [];
  const ownRows = lastState?.registry?.filter((row) => row.full_node_id === `${fullNodeId(moment.node)}`) ?? [];
  return ownRows.every((row) => !raftKeys.includes(row.dek_id) || row.last_seen < epoch);
}

/** The epoch with which the entry that the node has just appended registers that node. */
function ownEpochIn({ node, made }: Moment): number | undefined {
  const rows = made?.encryptionEntry === true ? rowsIn(made.plain ?? '') : [];
  return rows.find((row) => row.node === fullNodeId(node))?.epoch;
}

/** A leader may raise its storage epoch at any time. Its raft epoch shows only here if its state has no epochs. */
function isChosenEpoch({ moment: { made }, lastState }: Observation, epoch: number, dueEpoch: number): boolean {
  const change = made && changeOf(made);
  const isOfStorage = change !== null && 'purpose' in change && change.purpose === PURPOSES.storage;
  if (lastState?.epochs === undefined) return isOfStorage || epoch > dueEpoch;
  return isOfStorage && epoch === lastState.epochs.storage;
}
