/**
 * The steps of a start that read its files and compare them, beside the guards of 6E-3. None of them changes a file.
 * start-replica.ts has their order.
 *
 * The published guards pass a sidecar from another node, another cluster or an older backup. The node then loses every
 * write that it cannot unwrap (findings H11 and H13e). The steps marked "Repair" do nothing as published.
 *
 * Implements a part of base/start (spec/base/replica.md), and quotes the table of spec/6E-3/start-up-guards.md.
 *
 * Sources: Not in the design document. Repairs §3.1, §3.3, §4.
 */
import { cutoverOf } from '../6E-3/guard-facts.js';
import { refuse } from '../base/errors.js';
import { greater, type RaftIndex } from '../base/ids.js';
import { KeyStore } from '../base/key-store.js';
import { hydrateKeyStore } from '../base/sidecar-hydrate.js';
import { confirmKeyChecks } from '../repair/key-checks.js';
import { checkAdoption, confirmSidecar } from '../repair/log-decides.js';
import { findIdentity } from '../repair/log-identity-places.js';
import { checkEarlyIndex } from '../repair/no-early-index.js';
import { refusalOfDamage } from './damaged-state.js';
import { isKeyProven } from './key-proof.js';
import { unfinishedInstall } from './snapshots.js';
import { logEvidence } from './start-facts.js';
import type { Start } from './start-stores.js';

/**
 * 3a. "The sidecar is missing or readable, and so is a snapshot whose install a crash interrupted."
 * Later steps judge the sidecar and the log that this install will leave; only 3b and 9a judge the one on disk.
 *
 * @clause base/start
 */
export function readSidecarAndSnapshot(start: Start): void {
  start.onDisk = start.sidecarFile.read();
  start.install = unfinishedInstall(start.design, start, start.onDisk);
  start.sidecar = start.install === null ? start.onDisk : start.install.sidecar;
  start.cutover = cutoverOf(start.sidecar);
  start.facts = { ...start.facts, sidecar: () => start.sidecar };
}

/**
 * 3b. "The log has the identity stored beside the sidecar." Repair of H11.
 * The result: `keep` it, `finish` a creation that a crash interrupted, or `adopt` a log that has none.
 *
 * @clause repair/log-identity
 */
export function sidecarBelongsToLog(start: Start): void {
  const { design, identityPlaces, onDisk, machine } = start;
  // If the state has applied an entry that wrote the sidecar, there must be one.
  const sidecarDue = machine.sidecarMark > 0n;
  start.identity = design.logIdentity({ ...findIdentity(identityPlaces), sidecar: onDisk, sidecarDue });
}

/**
 * 3c. "The log has lost no entries: it reaches the applied index, and begins where the newest snapshot ends."
 *
 * @main base/older-state
 * @clause base/start
 */
export function logLostNoEntries({ log, machine, install, damage, paths }: Start): void {
  const { first, last } = install ?? log;
  if (last < machine.applied) refuseLog(`entries up to ${machine.applied}, which is applied`, `up to ${last}`);
  // The state covers the log up to `standsFor`: by applying it, or by a snapshot.
  const hasGap = install === null && log.base.index > machine.standsFor;
  if (hasGap && damage !== null) {
    const got = `${damage.got}, and a log that begins at ${first}: too late to build it again`;
    throw refusalOfDamage(paths.fsm, { ...damage, got });
  }
  if (hasGap) refuseLog(`entries after ${machine.standsFor}, where the snapshot ends`, `from ${first} on`);
}

/**
 * 9a. "The sidecar is neither older than the store nor ahead of the log." Repair of H11 and H13e.
 *
 * @clause repair/sidecar-in-place
 */
export function sidecarIsWithinLog({ design, onDisk, machine, identity, install, log }: Start): void {
  const isThisLogs = identity === 'keep' || identity === 'finish';
  const lastKeyEntry = machine.sidecarMark;
  design.checkSidecarPlace(onDisk, {
    mark: lastKeyEntry, cutover: machine.recordedCutover, last: isThisLogs ? (install ?? log).last : null,
    storageCutover: machine.body.keys.storageCutover,
  });
}

/**
 * 10a. "Load the keys, and choose the epochs to raise."
 * Later, `applyRotation` loads each key that a rotation introduces, and `checkSnapshotKeys` refuses a snapshot whose
 * active keys are not loaded.
 *
 * @main repair/key-present
 * @clause base/start
 */
export function loadKeys(start: Start): void {
  const { design, facts, sidecar } = start;
  start.kek = facts.encryption ? facts.kek() : null;
  if (start.kek === null) return;
  start.keys = new KeyStore(start.kek.aead);
  if (sidecar === null) return;
  hydrateKeyStore(start.keys, start.kek, sidecar);
  start.epochsToRaise = design.epochsRaisedAtStart(sidecar);
}

/**
 * 10b. "No plaintext proposal was applied above the cutover index." Repair of H25.
 *
 * @clause repair/no-early-index
 */
export async function noPlaintextAboveCutover({ design, log, install, machine, cutover, keys }: Start): Promise<void> {
  if (cutover === 0n) return;
  const from = greater(cutover + 1n as RaftIndex, (install ?? log).first);
  await checkEarlyIndex(design, log.entries(from, machine.applied), cutover, keys);
}

/**
 * 10c. "The log confirms the sidecar's cutover index and active keys." Repair.
 *
 * @clause repair/log-decides
 */
export function logConfirmsSidecar(start: Start): void {
  const { design, sidecar, identity, install } = start;
  if (sidecar === null || !design.confirmsSidecar()) return;
  const evidence = logEvidence(design, start, install);
  if (identity === 'adopt') checkAdoption(sidecar, evidence);
  start.sidecarAhead = confirmSidecar(sidecar, evidence);
}

/**
 * 10d. "Optionally, each key matches the digest that the store keeps of it." Repair.
 * The sidecar of another cluster may have other keys under the same ids.
 *
 * @clause repair/log-decides
 */
export async function dataConfirmsKeys(start: Start): Promise<void> {
  const { design, sidecar, kek, keys, machine } = start;
  if (sidecar === null || kek === null || keys === null || !design.confirmsSidecar()) return;
  const evidence = { ...start, kek, keys, applied: machine.applied };
  start.keyChecks = await confirmKeyChecks(machine.keyChecks, keys, (id) => isKeyProven(evidence, id));
}

const refuseLog = (expected: string, got: string): never =>
  refuse('log-unreadable', { clause: 'base/start', field: 'log', expected, got });
