/**
 * Start facts: what the guards of 6E-3 see of a replica that starts, from its directory and from what it was started with.
 *
 * Sources: Not in the design document. Repairs §4. Behaviour as in elastickv main.go.
 */
import { unlessRefused } from '../base/errors.js';
import { probeFilesystem } from '../base/filesystem-probe.js';
import { deriveNodeId, type LocalEpoch, type RaftIndex } from '../base/ids.js';
import type { Kek } from '../base/kek.js';
import type { KeyStore } from '../base/key-store.js';
import type { ReplicaLog } from '../base/replica-log.js';
import { sidecarThere } from '../base/sidecar-file.js';
import type { Purpose, SidecarState } from '../base/sidecar.js';
import { withDefaults } from '../base/optional-rules.js';
import { cutoverOfSnapshot } from '../6E-3/cutover-divergence.js';
import { missedChange, scanGap } from '../6E-3/sidecar-behind-log.js';
import { memberIds } from '../6E-3/node-id-collision.js';
import type { OpenedGroup, StartUp } from '../6E-3/guard-facts.js';
import type { LogEvidence } from '../repair/log-decides.js';
import type { Design } from './design.js';
import { replicaPaths } from './replica-paths.js';
import type { StartOptions, ReplicaPorts } from './replica-options.js';
import type { UnfinishedInstall } from './snapshots.js';
import type { ReplicaStateMachine } from './state-machine.js';

/** What of a replica is open when the first guard asks. */
export interface OpenedStores {
  readonly log: ReplicaLog;
  readonly machine: ReplicaStateMachine;
  /** Of this load: the start raises them. */
  readonly epochs: Readonly<Record<Purpose, LocalEpoch>>;
}

/**
 * What the guards see up to step 9: nothing of the log, since it may be that of another node.
 *
 * @clause 6E-3/start-up-order
 * @param sidecar the one that counts at the moment
 */
export function startFacts(
  { formats }: Pick<Design, 'formats'>, { files, random }: ReplicaPorts,
  { directory, kek: source, encryption = source !== null, members = [], groups = 1, raftId = '' }: StartOptions,
  { machine, epochs }: OpenedStores, sidecar: () => SidecarState | null,
): StartUp {
  const paths = replicaPaths(directory);
  let kek: Kek | undefined;
  return {
    encryption, sidecar, groups, epochs,
    kekConfigured: source !== null,
    kek: () => source === null ? null : kek ??= formats.loadKek(typeof source === 'function' ? source() : source),
    sidecarThere: () => sidecarThere(files, paths.sidecar),
    newestSnapshot: () => machine.newestSnapshot,
    probeFilesystem: () => probeFilesystem(files, paths.sidecar, random),
    members: memberIds(members),
    nodeId: deriveNodeId(raftId),
    rows: machine,
    group: null,
  };
}

/**
 * The log and the state as the guards after step 10 see them.
 *
 * @clause 6E-3/start-up-order
 */
export const openedGroup = (design: Design, { log, machine }: OpenedStores, recorded: RaftIndex, keys: KeyStore | null): OpenedGroup => ({
  applied: () => machine.applied,
  scan: async (gap) => {
    // No key change lies above the key index, so it does not matter whether the log still has those entries.
    if (withDefaults(design).trustsKeyIndex() && gap.after >= machine.sidecarMark) return null;
    const found = await scanGap(design, log, gap, { boundary: design.dispatchBoundary(recorded), keys });
    return missedChange({ found, mark: machine.sidecarMark });
  },
  restored: () => cutoverOfSnapshot(machine.newestSnapshot),
});

/**
 * What log and store say about the sidecar.
 *
 * @clause repair/log-decides
 * @param install an unfinished one, whose snapshot stands for the state
 */
export function logEvidence(
  design: Design, { log, machine }: OpenedStores, install: UnfinishedInstall | null,
): LogEvidence {
  const staged = install?.read;
  const { last } = install ?? log;
  const { applied, keys, sidecarMark } = staged?.body ?? machine.body;
  const payloadAt = (index: RaftIndex): Uint8Array | null => {
    if (index <= log.base.index || index > log.last) return null;
    const { type, data } = log.entryAt(index);
    return type === 'normal' ? unlessRefused(() => design.formats.decodeProposal(data).payload) : null;
  };
  const cutovers = [machine.recordedCutover, cutoverOfSnapshot(staged?.head ?? machine.newestSnapshot)];
  return { applied, replicatedKeys: keys, cutovers, keyIndex: sidecarMark, last, payloadAt };
}
