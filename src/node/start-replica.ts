/**
 * The start of a replica: what it checks, in which order, and what it makes durable. Design document: §3.3 and §4.
 *
 * The *sidecar* is the file with the node's keys, its nonce epochs and the cutover index. It lies outside the Raft log,
 * so after a partial restore or with a wrong flag the two may not fit. The node would then silently lose every write
 * that it cannot unwrap (findings H11 and H13e), or reuse nonces (H24). It refuses to start instead.
 *
 * Implements base/start (spec/base/replica.md). The numbers are those of the table in spec/6E-3/start-up-guards.md.
 */
import { snapshotHasSameCutover, stateHasSameCutover } from '../6E-3/cutover-divergence.js';
import { flagFitsSidecarAndKek } from '../6E-3/flag-and-sidecar.js';
import type { StartUp } from '../6E-3/guard-facts.js';
import type { Guard, Guards } from '../6E-3/guards.js';
import { kekIsUsable, kekOpensEveryKey } from '../6E-3/kek-mismatch.js';
import {
  epochsAreLeft, raftEpochIsFresh, runCanRegister, storageEpochIsFresh, storageEpochIsNotBehind,
} from '../6E-3/local-epoch.js';
import { nodeIdsDiffer } from '../6E-3/node-id-collision.js';
import { cutoverHasKeyAndOneGroup } from '../6E-3/one-group.js';
import { withRemedy } from '../6E-3/remedies.js';
import { sidecarMissedNoKeyChange } from '../6E-3/sidecar-behind-log.js';
import type { SidecarAtPath } from '../base/applier.js';
import { refusalIn } from '../base/errors.js';
import type { KeyId, LocalEpoch, RaftIndex } from '../base/ids.js';
import type { Kek } from '../base/kek.js';
import type { KeyStore } from '../base/key-store.js';
import { withDefaults, type Complete } from '../base/optional-rules.js';
import type { ReplicaLog } from '../base/replica-log.js';
import type { Purpose } from '../base/sidecar.js';
import type { Store } from '../ports/store.js';
import type { Design } from './design.js';
import type { ReplicaPorts, StartOptions } from './replica-options.js';
import {
  dataConfirmsKeys, loadKeys, logConfirmsSidecar, logLostNoEntries, noPlaintextAboveCutover, readSidecarAndInstall,
  sidecarBelongsToLog, sidecarIsWithinLog,
} from './start-checks.js';
import { closeAll, openStores, type Start } from './start-stores.js';
import { finishSnapshotInstall, giveLogAnIdentity, recordWhatWasProven, takeFreshEpochs } from './start-writes.js';
import type { ReplicaStateMachine } from './state-machine.js';

export { syncStoreNames } from './start-stores.js';

/**
 * Every step of a start, in order. The first that refuses ends the start, and gives the reason. Only after the last one
 * does the replica apply entries.
 *
 * A `guard` checks what its name says, and runs only if encryption is on. `guardAlways` and `step` run in any case. A
 * step marked "Repair" does nothing in the design as published.
 *
 * @clause 6E-3/start-up-order base/start base/older-state base/start-raises-epochs 6E-2/start-up-sets-switch
 *   repair/log-identity repair/sidecar-in-place repair/fresh-epoch-at-start repair/key-present repair/snapshot-adoption
 *   repair/no-early-index
 */
export const startSteps: readonly [typeof openStores, ...(Guard | Step)[]] = [
  // Phase 1: do the files fit together? A refusal here has used up no epoch.
  // 0. "Open the log and the state, and create what is missing."
  openStores,
  guard(1, snapshotHasSameCutover), // as the sidecar
  guardAlways(2, kekIsUsable), // the key-encryption key, which opens the sidecar's keys
  guardAlways(3, flagFitsSidecarAndKek), // a sidecar needs encryption on; that needs a KEK
  step('3a', readSidecarAndInstall), // a crash may have interrupted a snapshot's install
  step('3b', sidecarBelongsToLog), // Repair of H11: both carry one random identity
  step('3c', logLostNoEntries),
  guard(4, kekOpensEveryKey),
  guard(5, epochsAreLeft), // an epoch has 16 bits
  guard(6, fsyncWorks),
  guard(7, nodeIdsDiffer), // in the 16 bits that go into a nonce
  guard(8, storageEpochIsNotBehind), // the registry's. If it is, the repaired 10g raises it
  guard(9, cutoverHasKeyAndOneGroup),
  step('9a', sidecarIsWithinLog), // Repair of H13e: not older than the state, nor past the log
  step('10a', loadKeys),
  step('10b', noPlaintextAboveCutover), // Repair of H25
  step('10c', logConfirmsSidecar), // Repair of H11: its cutover index and active keys
  step('10d', dataConfirmsKeys), // Repair of H11: another cluster has other keys, same ids

  // Phase 2: write. Each step is durable, and stays if the start crashes or is refused later.
  step('10e', giveLogAnIdentity), // Repair of H11: if it has none yet
  step('10f', finishSnapshotInstall),
  step('10g', takeFreshEpochs), // so that this run repeats no nonce of an earlier one

  // Phase 3: do the new epochs and the sidecar fit the writer registry and the log?
  guard(11, storageEpochIsFresh), // above the registry's
  guard(12, sidecarMissedNoKeyChange),
  guard(13, stateHasSameCutover),
  guard(14, raftEpochIsFresh), // above the registry's, if a cutover is recorded
  guard(15, runCanRegister),

  // Phase 4: every guard has passed.
  step('16', recordWhatWasProven), // Repair of H11 and H13a: for the checks of the next start
  step('17', setWrapSwitch), // on, exactly if a cutover is recorded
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
    if ('run' in step) await step.run(start);
    else await runGuard(step, design, start.facts);
  }
  const { log, machine, kek, keys, sidecarFile, epochs, cutover, wrap, sidecarAhead } = start;
  const raftKey = start.sidecar?.active.raft ?? 0 as KeyId;
  return { log, machine, kek, keys, sidecar: sidecarFile, epochs, cutover, raftKey, wrap, sidecarAhead };
}

/**
 * The guards of the list. They need no directory, only facts.
 *
 * @clause 6E-3/start-up-order
 */
export const startUpGuards: readonly Guard[] = stepsAfterOpening.filter((step) => 'check' in step);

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

/** 6. "Fsync works on files and directories." It tries both with a temporary file. */
function fsyncWorks(_design: Guards, facts: StartUp): void {
  facts.probeFilesystem();
}

/** 17. "Turn the wrap switch on if a cutover is recorded." Otherwise a restarted leader would append plaintext. */
function setWrapSwitch(start: Start): void {
  start.wrap = start.design.switchAtStart(start.cutover);
}

function guard(step: number, check: Guard['check']): Guard {
  return { step, check };
}

function guardAlways(step: number, check: Guard['check']): Guard {
  return { step, always: true, check };
}

function step(number: string, run: Step['run']): Step {
  return { step: number, run };
}

/** A step that is no guard. It notes its results in `start`. */
interface Step {
  readonly step: string;
  readonly run: (start: Start) => void | Promise<void>;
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
