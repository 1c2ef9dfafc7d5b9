/**
 * Watches that a replica has the state that its log gives (I24).
 *
 * After a restart its files may be ahead of its applied index, so each field may be that of any index up to the highest
 * that it has written. This audits a node directly after its start, before a later entry can repair what it has lost.
 */
import type { StateMessage } from '../../protocol/operations.js';
import { readSnapshotHeader } from '../../suite/oracle/chain.js';
import { BOTH_PURPOSES, rowOf, type LogState, type RegistryRow } from './log-state.js';
import { appliesAll, type NodeContext } from './node-context.js';
import { oneOf, type Breach, type Group, type Observation, type Rule } from './rule.js';
import { resultsOf } from './watched.js';

export function watchReplicatedState(group: Group): Rule {
  return function* (observation) {
    const { moment, node } = observation;
    const state = moment.states.at(-1);
    yield* entryResults(observation, group);
    yield* snapshotLease(observation, group);
    if (state === undefined) return;
    yield* indexes(state, observation);

    const possible = group.states.between(node.written, node.applied, node.highestWritten);
    const [applied] = possible ?? [];
    if (possible === null || applied === undefined) return;
    yield* cutovers(state, possible);
    yield* keys(state, possible, group.states.at(node.log, node.highestApplied) ?? applied, node);
    yield* registry(state, possible, applied);
    if (!node.awaitsReplay) yield* oneOf(`the lease ceiling at ${node.applied}`, [applied.lease], state.lease_ms);
  };
}

function* indexes(state: StateMessage, { moment, step, node, before }: Observation): Iterable<Breach> {
  const { applied, highestCommit, highestWritten, awaitsReplay } = node;
  yield* oneOf("the log's last index", [node.log.length], state.log?.last);
  if (applied > highestCommit && applied > before.applied && (moment.op !== 'open' || applied > highestWritten)) {
    yield { expected: `no entry applied above the commit index, ${highestCommit}`, got: `${applied} is applied` };
  }
  if (applied < before.applied && moment.op !== 'open' && !awaitsReplay) {
    yield { expected: `an applied index of at least ${before.applied}, as before`, got: `it is ${applied}` };
  }
  if (appliesAll(moment, step) && 'ok' in moment.outcome && applied < moment.commit) {
    yield { expected: `every entry applied up to the commit index, ${moment.commit}`, got: `only up to ${applied}` };
  }
}

/** Every replica rejects the same key entries. */
function* entryResults({ moment, node }: Observation, { states }: Group): Iterable<Breach> {
  for (const { index, outcome, refused } of resultsOf(moment)) {
    if (outcome !== 'apply' || node.log[Number(index) - 1]?.encryptionEntry !== true) continue;
    const verdict = states.at(node.log, BigInt(index))?.verdict;
    if (verdict === undefined || verdict === 'no-effect') continue;
    const due = verdict === 'rejected' ? 'rejected' : 'accepted';
    yield* oneOf(`the key entry at ${index}`, [due], refused === undefined ? 'accepted' : 'rejected');
  }
}

function snapshotLease({ moment: { op, outcome }, node }: Observation, { states }: Group): Breach[] {
  if (op !== 'snapshot.take' || !('ok' in outcome)) return [];
  const { index, data } = outcome['ok'] as { readonly index: string; readonly data: string };
  const due = states.at(node.log, BigInt(index));
  const header = readSnapshotHeader(Buffer.from(data.slice(0, 64), 'hex'));
  return due === null ? [] : oneOf(`the lease ceiling in the snapshot at ${index}`, [due.lease], header?.ceiling);
}

function* cutovers({ cutover, sidecar }: StateMessage, possible: readonly LogState[]): Iterable<Breach> {
  const ofStorage = possible.map(({ storageCutover }) => storageCutover);
  yield* oneOf('the cutover index', possible.map((one) => one.cutover), cutover);
  yield* oneOf("the sidecar's cutover index", possible.map((one) => one.cutover), sidecar?.cutover);
  yield* oneOf("the sidecar's storage cutover index", ofStorage, sidecar?.storage_cutover);
  yield* oneOf("the sidecar's flag for storage encryption", ofStorage.map((index) => index > 0n), sidecar?.storage);
}

/**
 * @param durable the state at the highest applied index. The sidecar is written first, so it has at least those keys
 */
function* keys(
  { keys: held }: StateMessage, possible: readonly LogState[], durable: LogState, node: NodeContext,
): Iterable<Breach> {
  if (held === undefined) return;
  const missing = [...durable.keys.keys()].find((id) => !held.some((key) => key.id === id && key.loaded));
  if (missing !== undefined) {
    yield { expected: `key ${missing} loaded, since an applied entry has installed it`, got: 'it is not loaded' };
  }
  const surplus = held.find(({ id }) => possible.at(-1)?.keys.has(id) !== true);
  if (surplus !== undefined && !node.hasResynced) {
    yield { expected: 'only the keys of applied entries that were not rejected', got: `it also has key ${surplus.id}` };
  }
  // A resync may give a node without a bootstrap its first active keys.
  if (node.hasResynced && possible[0]?.active === null) return;
  for (const purpose of BOTH_PURPOSES) {
    const active = held.filter((key) => key.active && key.purpose === purpose).map(({ id }) => id);
    const permitted = possible.map((one) => one.active?.[purpose].id ?? 'none');
    yield* oneOf(`the active ${purpose} key`, permitted, active.join(' and ') || 'none');
  }
}

function* registry(
  { registry: rows }: StateMessage, possible: readonly LogState[], applied: LogState,
): Iterable<Breach> {
  if (rows === undefined) return;
  const subject = (keyId: number, node: bigint): string => `the registry row of node ${node} under key ${keyId}`;
  const epochs = (row: Pick<RegistryRow, 'firstEpoch' | 'epoch'> | undefined): string =>
    row === undefined ? 'absent' : `for the epochs ${row.firstEpoch} to ${row.epoch}`;
  for (const { dek_id: keyId, full_node_id: id, first_seen: firstEpoch, last_seen: epoch } of rows) {
    const permitted = possible.map((one) => epochs(rowOf(one, keyId, BigInt(id))));
    yield* oneOf(subject(keyId, BigInt(id)), permitted, epochs({ firstEpoch, epoch }));
  }
  for (const row of applied.registry.values()) {
    const isHeld = rows.some((own) => own.dek_id === row.keyId && own.full_node_id === `${row.node}`);
    if (!isHeld) yield* oneOf(subject(row.keyId, row.node), [epochs(row)], 'absent');
  }
}
