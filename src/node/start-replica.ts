/**
 * Starting a replica: what it reads from its directory, in which order it refuses, and what it makes durable before it takes
 * its first entry.
 *
 * Implements base/start and base/start-raises-epochs (spec/base/replica.md); the numbers are those of its steps.
 */
import type { SidecarAtPath } from '../base/applier.js';
import { quietly, Refusal, refusalIn, refuse, refusingSystem, refusingSystemLater } from '../base/errors.js';
import { greater, type KeyId, type LocalEpoch, type RaftIndex } from '../base/ids.js';
import type { Kek } from '../base/kek.js';
import { KeyStore } from '../base/key-store.js';
import { ReplicaLog } from '../base/replica-log.js';
import { hydrateKeyStore } from '../base/sidecar-hydrate.js';
import { sidecarAtPath } from '../base/sidecar-file.js';
import type { Purpose } from '../base/sidecar.js';
import { withDefaults, type Complete } from '../base/optional-rules.js';
import { withRemedy } from '../6E-3/remedies.js';
import { runGuards } from '../6E-3/start-up-order.js';
import type { Files } from '../ports/files.js';
import { DamagedStore, type Store } from '../ports/store.js';
import type { Design } from './design.js';
import { openState, refusalOfDamage } from './damaged-state.js';
import { raiseEpochs } from './load-epochs.js';
import { replicaPaths } from './replica-paths.js';
import type { StartOptions, ReplicaPorts } from './replica-options.js';
import { finishInstall, unfinishedInstall } from './snapshots.js';
import { logEvidence, openedGroup, startFacts } from './start-facts.js';
import { ReplicaStateMachine } from './state-machine.js';
import { adoptIdentity, findIdentity, publishIdentity } from '../repair/log-identity-places.js';
import { checkAdoption, confirmSidecar } from '../repair/log-decides.js';
import { sidecarInLog } from '../repair/log-identity.js';
import { checkEarlyIndex } from '../repair/no-early-index.js';
import { keyChecksOf } from '../repair/key-checks.js';
import { restoreWatermark } from '../repair/keys-first.js';

/** A replica that has started, before it is told anything. */
export interface Started {
  readonly log: ReplicaLog;
  readonly machine: ReplicaStateMachine;
  /** Null: encryption is switched off. */
  readonly kek: Kek | null;
  readonly keys: KeyStore | null;
  readonly sidecar: SidecarAtPath;
  readonly epochs: Readonly<Record<Purpose, LocalEpoch>>;
  readonly cutover: RaftIndex;
  /** The active raft key; 0: none. */
  readonly raftKey: KeyId;
  readonly wrap: boolean;
  /** True if the sidecar is ahead of the store, so that the log has yet to confirm it (repair/log-decides). */
  readonly sidecarAhead?: boolean;
  /** Closes all that is open, also if one of them fails. @throws Refusal `store-failure`, the first failure */
  readonly close: () => Promise<void>;
}

/**
 * Starts a replica.
 *
 * @clause base/start base/older-state base/start-raises-epochs 6E-2/start-up-sets-switch repair/log-identity repair/sidecar-in-place repair/fresh-epoch-at-start repair/key-present
 *   repair/snapshot-adoption repair/no-early-index
 * @throws Refusal with a start-up reason; what was opened is closed again
 */
export async function startReplica(given: Design, ports: ReplicaPorts, options: StartOptions): Promise<Started> {
  const design = withDefaults(given);
  const opened: Store[] = [];
  const close = (): Promise<void> => closeAll(opened.splice(0).reverse());
  try {
    return { ...await start(design, ports, options, opened), close };
  } catch (error) {
    // The caller gets the refusal of the start, also if closing fails.
    await close().catch(() => {});
    throw withRemedy(refusalIn(error));
  }
}

async function start(design: Complete<Design>, ports: ReplicaPorts, options: StartOptions, opened: Store[]): Promise<Omit<Started, 'close'>> {
  const { files, random } = ports;
  const paths = replicaPaths(options.directory);
  // 1. The directories and the stores. What is not there is made, and its name is durable before anything is put into it.
  refusingSystem(() => files.makeDirectory(paths.encryption),
    (got) => new Refusal('write-failed', { clause: 'base/start', field: 'directory', expected: 'one that can be made', got }));
  const logStore = await refusingUnopened(paths.log, () => ports.openStore(paths.log));
  opened.push(logStore);
  const log = await ReplicaLog.open(logStore);
  const { store: stateStore, damage } = await refusingUnopened(paths.fsm, () => openState(ports, paths.fsm, log));
  opened.push(stateStore);
  const machine = await ReplicaStateMachine.open(design, stateStore, options.gathers);
  syncStoreNames(files, options.directory);
  // 2. Snapshot, KEK and flag.
  const sidecar = sidecarAtPath(files, paths.sidecar);
  const epochs: Record<Purpose, LocalEpoch> = { storage: 0 as LocalEpoch, raft: 0 as LocalEpoch };
  const opening = { log, machine, epochs };
  const asked = startFacts(design, ports, options, opening, () => sidecar.read());
  await runGuards(design, asked, 1, 3);
  const kek = asked.encryption ? asked.kek() : null;
  // 3. The sidecar: none, or one that can be read. Where a crash cut the install of a snapshot short, the start looks at the directory that it leaves.
  const found = sidecar.read();
  const unfinished = unfinishedInstall(design, { log, machine }, found);
  let state = unfinished === null ? found : unfinished.sidecar;
  const { first, last } = unfinished ?? log;
  // 4. The identity of the log.
  const places = { files, path: paths.identity, log: logStore };
  const identity = design.logIdentity({ ...findIdentity(places), sidecar: found, sidecarDue: machine.sidecarMark > 0n });
  // 5. A log that ends before what was applied has lost entries, and so has one that begins after it.
  if (last < machine.applied) {
    refuse('log-unreadable', { clause: 'base/start', field: 'log', expected: `entries up to ${machine.applied}, which is applied`, got: `up to ${last}` });
  }
  if (unfinished === null && log.base.index > machine.standsFor) {
    if (damage !== null) throw refusalOfDamage(paths.fsm, { ...damage, got: `${damage.got}, and a log that begins at ${first}: too late to build it again` });
    refuse('log-unreadable', { clause: 'base/start', field: 'log', expected: `entries after ${machine.standsFor}, where the snapshot ends`, got: `from ${first} on` });
  }
  // 6. Keys, epochs, file system, members, and the recorded cutover.
  await runGuards(design, { ...asked, sidecar: () => state }, 4, 9);
  // 7. The sidecar stands between what the store has taken over and the end of the log.
  design.checkSidecarPlace(found, {
    mark: machine.sidecarMark, cutover: machine.recordedCutover, last: identity === 'keep' || identity === 'finish' ? last : null, storageCutover: machine.body.keys.storageCutover,
  });
  // 8. The keys.
  const keys = kek === null ? null : new KeyStore(kek.aead);
  if (kek !== null && keys !== null && state !== null) hydrateKeyStore(keys, kek, state);
  const raised = kek === null || state === null ? [] : design.epochsRaisedAtStart(state);
  // 9. What was applied above a recorded cutover, and whether the log confirms the sidecar. After this step, the
  // directory is changed.
  const cutover = state?.raftEnvelopeCutover ?? 0n as RaftIndex;
  if (cutover !== 0n) await checkEarlyIndex(design, log.entries(greater<bigint>(cutover + 1n, first) as RaftIndex, machine.applied), cutover, keys);
  let sidecarAhead = false;
  if (state !== null && design.confirmsSidecar()) {
    const evidence = logEvidence(design, opening, unfinished);
    if (identity === 'adopt') checkAdoption(state, evidence);
    sidecarAhead = confirmSidecar(state, keys, evidence);
  }
  // 10. The identity, where it is to be made or named.
  if (identity === 'adopt') {
    // The sidecar before the identity: a crash between them leaves a log that has none yet.
    const adopted = state && sidecarInLog(state, log.last);
    if (adopted !== null) sidecar.write(adopted);
    await adoptIdentity(places, random);
  }
  if (identity === 'finish') publishIdentity(places);
  // 11. The install that a crash cut short.
  if (unfinished !== null) ({ after: state } = await finishInstall(design, { log, machine, sidecar, keys, epochs, sync: ports.sync }, unfinished.snapshot, unfinished.read));
  // 12. The epochs of this load, raised before anything can be wrapped in them.
  if (state !== null) raiseEpochs(design, { files, path: paths.sidecar, rows: machine, nodeId: asked.nodeId }, state, raised, epochs);
  // 13. What was done, held against log and registry.
  await runGuards(design, { ...asked, group: openedGroup(design, opening, state?.raftEnvelopeCutover ?? 0n as RaftIndex, keys) }, 11, 15);
  // All guards have passed. An earlier version may have applied keys, and the sidecar may be a restored copy.
  if (design.keepsKeyChecks()) await machine.keepKeyChecks(keyChecksOf(machine.body, keys, state), ports.sync);
  if (design.trustsKeyIndex()) restoreWatermark(sidecar, log.base.index);
  // 14. The recorded cutover and the wrap switch.
  return { log, machine, kek, keys, sidecar, epochs, cutover, raftKey: state?.active.raft ?? 0 as KeyId, wrap: design.switchAtStart(cutover), sidecarAhead };
}

/**
 * The names of the stores are durable: what a store has synced is lost with its directory.
 *
 * @clause base/start
 * @throws Refusal `unsupported-filesystem`, `write-failed`
 */
export function syncStoreNames(files: Files, directory: string): void {
  const clause = 'base/start';
  const opened = refusingSystem(() => files.openDirectory(directory),
    (got) => new Refusal('write-failed', { clause, field: 'directory', expected: 'one that can be opened', got }));
  try {
    refusingSystem(() => opened.sync(), (got) => new Refusal('unsupported-filesystem', { clause, field: 'directory', expected: 'names that can be synced', got }));
  } finally {
    quietly(() => opened.close());
  }
}

/** @throws Refusal `log-unreadable` for what the store throws */
const refusingUnopened = <T>(path: string, open: () => Promise<T>): Promise<T> => refusingSystemLater(
  () => open().catch((error: unknown) => { throw error instanceof DamagedStore ? refusalOfDamage(path, error.damage) : error; }),
  (got) => new Refusal('log-unreadable', { clause: 'base/log-append', field: 'store', expected: 'one that opens', got }),
);

async function closeAll(stores: readonly Store[]): Promise<void> {
  const closed = await Promise.allSettled(stores.map((store) => refusingSystemLater(() => store.close(),
    (got) => new Refusal('store-failure', { clause: 'base/start', field: 'store', expected: 'one that closes', got }))));
  const failed = closed.find((one) => one.status === 'rejected');
  if (failed !== undefined) throw failed.reason;
}
