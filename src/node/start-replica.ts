/**
 * The start of a replica, as one list: what it reads, in which order it refuses, and what it makes durable. The first
 * step that refuses ends the start, and gives the reason. The replica applies no entry until the list is done.
 *
 * Implements base/start (spec/base/replica.md), and quotes the table of 6E-3/start-up-order
 * (spec/6E-3/start-up-guards.md). The *sidecar* is the file with the node's keys, its epochs and the cutover index.
 */
import { checkCutoverKey } from '../6E-2/start-up.js';
import type { Guard, Guards, StartUp } from '../6E-3/guards.js';
import { checkWriterRegistration, type EpochOfKey } from '../6E-3/local-epoch.js';
import { withRemedy } from '../6E-3/remedies.js';
import type { SidecarAtPath } from '../base/applier.js';
import { refusalIn, refuse } from '../base/errors.js';
import { greater, type KeyId, type LocalEpoch, type RaftIndex } from '../base/ids.js';
import type { Kek } from '../base/kek.js';
import { KeyStore } from '../base/key-store.js';
import { withDefaults, type Complete } from '../base/optional-rules.js';
import type { ReplicaLog } from '../base/replica-log.js';
import { hydrateKeyStore } from '../base/sidecar-hydrate.js';
import type { Purpose, SidecarState } from '../base/sidecar.js';
import type { Store } from '../ports/store.js';
import { confirmKeyChecks, keyChecksOf } from '../repair/key-checks.js';
import { restoreWatermark } from '../repair/keys-first.js';
import { checkAdoption, confirmSidecar } from '../repair/log-decides.js';
import { adoptIdentity, findIdentity, publishIdentity } from '../repair/log-identity-places.js';
import { sidecarInLog } from '../repair/log-identity.js';
import { checkEarlyIndex } from '../repair/no-early-index.js';
import { refusalOfDamage } from './damaged-state.js';
import type { Design } from './design.js';
import { hasNoEntries } from './key-check-recorder.js';
import { isKeyProven } from './key-proof.js';
import { raiseEpochs } from './load-epochs.js';
import type { ReplicaPorts, StartOptions } from './replica-options.js';
import { finishInstall, unfinishedInstall } from './snapshots.js';
import { logEvidence, openedGroup } from './start-facts.js';
import { closeAll, openStores, type Start } from './start-stores.js';
import type { ReplicaStateMachine } from './state-machine.js';

export { syncStoreNames } from './start-stores.js';

/**
 * Every step of a start, in order. A `guard` only checks, and runs only if encryption is on; `guardAlways` and the
 * other steps run in any case. A step marked "Repair" does nothing in the design as published. The guards have the
 * numbers of elastickv's start, whose step 10 is 10a to 10g here.
 *
 * @clause 6E-3/start-up-order base/start base/older-state base/start-raises-epochs 6E-2/start-up-sets-switch
 *   repair/log-identity repair/sidecar-in-place repair/fresh-epoch-at-start repair/key-present repair/snapshot-adoption
 *   repair/no-early-index
 */
export const startSteps: readonly [typeof openStores, ...(Guard | Step)[]] = [
  // 0. "Open the log and the state, and create what is missing."
  // A damaged state is rolled back or set aside, so that the replay builds it again.
  openStores,

  // Do the files fit together? Steps 1 to 10d change no existing file.

  // 1. "The newest snapshot has no other cutover index than the sidecar."
  guard(1, (design, facts) => design.checkNewestSnapshot(facts.newestSnapshot(), () => cutoverOf(facts.sidecar()))),

  // 2. "The file of the key-encryption key (KEK) is usable."
  guardAlways(2, (_, facts) => { facts.kek(); }),

  // 3. "If there is a sidecar, encryption is on; if it is on, there is a KEK."
  guardAlways(3, (design, facts) => {
    const { encryption, kekConfigured } = facts;
    design.checkEncryptionFlag({ encryption, kekConfigured, sidecarThere: facts.sidecarThere() });
  }),

  // 3a. "The sidecar is missing or readable, and so is a snapshot whose install a crash interrupted."
  // Later steps judge the sidecar and the log that this install will leave; only 3b and 9a judge the one on disk.
  (start) => {
    start.onDisk = start.sidecarFile.read();
    start.install = unfinishedInstall(start.design, start, start.onDisk);
    start.sidecar = start.install === null ? start.onDisk : start.install.sidecar;
    start.cutover = cutoverOf(start.sidecar);
    start.facts = { ...start.facts, sidecar: () => start.sidecar };
  },

  // 3b. "The log has the identity that is stored beside the sidecar." Repair of H11.
  // The result: `keep` it, `finish` a creation that a crash interrupted, or `adopt` a log that has none.
  (start) => {
    const { design, identityPlaces, onDisk, machine } = start;
    const sidecarDue = machine.sidecarMark > 0n;
    start.identity = design.logIdentity({ ...findIdentity(identityPlaces), sidecar: onDisk, sidecarDue });
  },

  // 3c. "The log has lost no entries: it reaches the applied index, and begins where the newest snapshot ends."
  ({ log, machine, install, damage, paths }) => {
    const { first, last } = install ?? log;
    if (last < machine.applied) refuseLog(`entries up to ${machine.applied}, which is applied`, `up to ${last}`);
    const hasGap = install === null && log.base.index > machine.standsFor;
    if (hasGap && damage !== null) {
      const got = `${damage.got}, and a log that begins at ${first}: too late to build it again`;
      throw refusalOfDamage(paths.fsm, { ...damage, got });
    }
    if (hasGap) refuseLog(`entries after ${machine.standsFor}, where the snapshot ends`, `from ${first} on`);
  },

  // 4. "Every wrapped key unwraps."
  guard(4, (design, facts) => withSidecar(facts, (sidecar) => {
    const kek = facts.kek();
    if (kek !== null) design.checkWrappedKeys(kek, sidecar);
  })),

  // 5. "Each active key has an epoch left."
  guard(5, (design, facts) => withSidecar(facts, (sidecar) => design.checkEpochsLeft(sidecar))),

  // 6. "Fsync works on files and directories." It tries both with a temporary file.
  guard(6, (_, facts) => facts.probeFilesystem()),

  // 7. "No two members share a 16-bit node id." It is part of each nonce.
  guard(7, (design, facts) => withStorageKey(facts, () => design.checkMemberIds(facts.members))),

  // 8. "The storage epoch is not below the one in the writer registry."
  guard(8, (design, facts) => withStorageKey(facts, ({ id, epoch, isInUse }) => {
    design.checkStorageEpoch('before-raise', epochOf(facts, id, epoch), isInUse);
  })),

  // 9. "If a cutover is recorded, there is an active raft key, and exactly one Raft group uses the sidecar."
  guard(9, (design, facts) => withSidecar(facts, (sidecar) => {
    checkCutoverKey(sidecar);
    design.checkOneGroup(sidecar.raftEnvelopeCutover, facts.groups);
  })),

  // 9a. "The sidecar is neither behind the state nor beyond the end of the log." Repair of H11 and H13e.
  ({ design, onDisk, machine, identity, install, log }) => {
    const isThisLogs = identity === 'keep' || identity === 'finish';
    design.checkSidecarPlace(onDisk, {
      mark: machine.sidecarMark, cutover: machine.recordedCutover, last: isThisLogs ? (install ?? log).last : null,
      storageCutover: machine.body.keys.storageCutover,
    });
  },

  // 10a. "Load the keys, and choose the epochs to raise."
  (start) => {
    const { design, facts, sidecar } = start;
    start.kek = facts.encryption ? facts.kek() : null;
    if (start.kek === null) return;
    start.keys = new KeyStore(start.kek.aead);
    if (sidecar === null) return;
    hydrateKeyStore(start.keys, start.kek, sidecar);
    start.epochsToRaise = design.epochsRaisedAtStart(sidecar);
  },

  // 10b. "No plaintext proposal was applied above the cutover index." Repair of H25.
  async ({ design, log, install, machine, cutover, keys }) => {
    if (cutover === 0n) return;
    const from = greater(cutover + 1n as RaftIndex, (install ?? log).first);
    await checkEarlyIndex(design, log.entries(from, machine.applied), cutover, keys);
  },

  // 10c. "The log confirms the sidecar's cutover index and active keys." Repair.
  (start) => {
    const { design, sidecar, identity, install } = start;
    if (sidecar === null || !design.confirmsSidecar()) return;
    const evidence = logEvidence(design, start, install);
    if (identity === 'adopt') checkAdoption(sidecar, evidence);
    start.sidecarAhead = confirmSidecar(sidecar, evidence);
  },

  // 10d. "Each key has its recorded check value, or the stored data proves the key." Repair.
  // The sidecar of another cluster may have other keys under the same ids.
  async (start) => {
    const { design, sidecar, kek, keys, machine } = start;
    if (sidecar === null || kek === null || keys === null || !design.confirmsSidecar()) return;
    const evidence = { ...start, kek, keys, applied: machine.applied };
    start.keyChecks = await confirmKeyChecks(machine.keyChecks, keys, (id) => isKeyProven(evidence, id));
  },

  // The files fit. Each of the next three steps is durable, and stays if the start crashes or is refused later.

  // 10e. "Give the log an identity if it has none." Repair of H11.
  async ({ identity, identityPlaces, sidecar, sidecarFile, log, ports }) => {
    if (identity === 'finish') publishIdentity(identityPlaces);
    if (identity !== 'adopt') return;
    // The sidecar comes first: a crash before the identity leaves a log that the next start adopts again.
    const adopted = sidecar && sidecarInLog(sidecar, log.last);
    if (adopted !== null) sidecarFile.write(adopted);
    await adoptIdentity(identityPlaces, ports.random);
  },

  // 10f. "Finish the interrupted install."
  async (start) => {
    const { design, install, log, machine, sidecarFile, keys, epochs, ports } = start;
    if (install === null) return;
    const parts = { log, machine, sidecar: sidecarFile, keys, epochs, sync: ports.sync };
    const { after } = await finishInstall(design, parts, install.snapshot, install.read);
    start.sidecar = after;
  },

  // 10g. "Raise the epochs, durably." An epoch is part of each nonce, so this run repeats no nonce of an earlier one.
  (start) => {
    const { design, ports, paths, machine, facts, sidecar, sidecarFile, keys } = start;
    const places = { files: ports.files, path: paths.sidecar, rows: machine, nodeId: facts.nodeId };
    if (sidecar !== null) raiseEpochs(design, places, sidecar, start.epochsToRaise, start.epochs);
    // The remaining guards see the sidecar as it is on disk now, and the log.
    const group = openedGroup(design, start, cutoverOf(sidecar), keys);
    start.facts = { ...facts, sidecar: () => sidecarFile.read(), group };
  },

  // Do the new epochs and the sidecar fit the registry and the log? A refusal here has used up an epoch.

  // 11. "The raised storage epoch is above the one in the registry."
  guard(11, (design, facts) => withStorageKey(facts, ({ id, isInUse }) => {
    design.checkStorageEpoch('after-raise', epochOf(facts, id, facts.epochs.storage), isInUse);
  })),

  // 12. "The sidecar has missed no applied key change."
  guard(12, async (design, facts) => {
    if (facts.group === null) return;
    const applied = facts.group.applied();
    const seen = facts.sidecar()?.raftAppliedIndex ?? 0n as RaftIndex;
    // A sidecar whose applied index is 0 does not say what it has seen.
    if (seen !== 0n) await design.checkSidecarLag({ seen, applied, scan: facts.group.scan });
  }),

  // 13. "The state machine has restored no other cutover index than the sidecar has."
  guard(13, (design, facts) => withSidecar(facts, ({ raftEnvelopeCutover }) => {
    if (facts.group !== null) design.checkRestoredCutover(facts.group.restored(), raftEnvelopeCutover);
  })),

  // 14. "After the cutover, the raised raft epoch is above the one in the registry."
  guard(14, (design, facts) => withSidecar(facts, ({ active, raftEnvelopeCutover }) => {
    if (raftEnvelopeCutover === 0n || active.raft === 0) return;
    design.checkRaftEpoch(epochOf(facts, active.raft, facts.epochs.raft));
  })),

  // 15. "The node decides from its storage epoch whether it must register."
  // It refuses if the registry has a later epoch, because this run could then never register.
  guard(15, (_, facts) => withStorageKey(facts, ({ id, isInUse }) => {
    if (isInUse) checkWriterRegistration(epochOf(facts, id, facts.epochs.storage));
  })),

  // All guards have passed.

  // 16. "Store the proven key check values, and restore the watermark." Repair.
  // Missing values wait until the replica has replayed its log, because wrong keys fail only there
  // (key-check-recorder.ts).
  async ({ design, log, machine, keys, keyChecks, sidecar, sidecarFile, ports }) => {
    if (design.keepsKeyChecks()) {
      const values = hasNoEntries(log) ? keyChecksOf(machine.body, keys, sidecar) : keyChecks;
      if (values !== null) await machine.keepKeyChecks(values, ports.sync);
    }
    // The watermark is the sidecar's applied index. That of a restored copy may lie before the start of the log.
    // Raising it is safe, since 9a has shown that the copy misses no key entry.
    if (design.trustsKeyIndex()) restoreWatermark(sidecarFile, log.base.index);
  },

  // 17. "Turn the wrap switch on if a cutover is recorded."
  (start) => { start.wrap = start.design.switchAtStart(start.cutover); },
];

const [, ...stepsAfterOpening] = startSteps;

/**
 * Starts a replica.
 *
 * @clause base/start
 * @throws Refusal with a start-up reason; what was opened is closed again
 */
export async function startReplica(given: Design, ports: ReplicaPorts, options: StartOptions): Promise<Started> {
  const design = withDefaults(given);
  const opened: Store[] = [];
  const close = (): Promise<void> => closeAll(opened.splice(0).reverse());
  try {
    return { ...await takeSteps(design, ports, options, opened), close };
  } catch (error) {
    // The caller gets the refusal of the start, also if closing fails.
    await close().catch(() => {});
    throw withRemedy(refusalIn(error));
  }
}

async function takeSteps(
  design: Complete<Design>, ports: ReplicaPorts, options: StartOptions, opened: Store[],
): Promise<Omit<Started, 'close'>> {
  const start = await startSteps[0](design, ports, options, opened);
  for (const step of stepsAfterOpening) {
    if (typeof step === 'function') await step(start);
    else await runGuard(step, design, start.facts);
  }
  const { log, machine, kek, keys, sidecarFile, epochs, cutover, wrap, sidecarAhead } = start;
  const raftKey = start.sidecar?.active.raft ?? 0 as KeyId;
  return { log, machine, kek, keys, sidecar: sidecarFile, epochs, cutover, raftKey, wrap, sidecarAhead };
}

/**
 * The numbered guards of the list. They need no directory, only facts.
 *
 * @clause 6E-3/start-up-order
 */
export const startUpGuards: readonly Guard[] = stepsAfterOpening.filter((step) => typeof step !== 'function');

/**
 * Runs the guards from one number to another, both included, without the other steps.
 *
 * @clause 6E-3/start-up-order
 * @throws Refusal of the first that refuses
 */
export async function runGuards(guards: Guards, start: StartUp, from: number, to: number): Promise<void> {
  for (const one of startUpGuards) {
    if (one.step < from || one.step > to) continue;
    await runGuard(one, guards, start);
  }
}

async function runGuard({ always, check }: Guard, design: Guards, facts: StartUp): Promise<void> {
  if (facts.encryption || always === true) await check(design, facts);
}

function guard(step: number, check: Guard['check']): Guard {
  return { step, check };
}

function guardAlways(step: number, check: Guard['check']): Guard {
  return { step, always: true, check };
}

/** A node without a sidecar passes. */
function withSidecar(facts: StartUp, check: (sidecar: SidecarState) => void): void {
  const sidecar = facts.sidecar();
  if (sidecar !== null) check(sidecar);
}

/** A node without an active storage key passes. */
function withStorageKey(facts: StartUp, check: (key: StorageKey) => void): void {
  withSidecar(facts, ({ active: { storage: id }, keys, storageEnvelopeActive: isInUse }) => {
    if (id !== 0) check({ id, epoch: keys?.get(`${id}`)?.localEpoch ?? 0 as LocalEpoch, isInUse });
  });
}

const cutoverOf = (sidecar: SidecarState | null): RaftIndex => sidecar?.raftEnvelopeCutover ?? 0n as RaftIndex;

const epochOf = ({ nodeId, rows }: StartUp, dekId: KeyId, epoch: LocalEpoch): EpochOfKey =>
  ({ dekId, fullNodeId: nodeId, epoch, rows });

const refuseLog = (expected: string, got: string): never =>
  refuse('log-unreadable', { clause: 'base/start', field: 'log', expected, got });

/** A step that is no numbered guard. It notes its results in `start`. */
type Step = (start: Start) => void | Promise<void>;

/** The active storage key, and its epoch in the sidecar. */
interface StorageKey {
  readonly id: KeyId;
  readonly epoch: LocalEpoch;
  /** True if values are encrypted under it. */
  readonly isInUse: boolean;
}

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
