/** Mutants of the guards of a start, beyond leaving one out: what each compares, and with what; and of their order. */
import type { ClauseId } from '../../../spec/clauses.js';
import { edited, type Edit, type EditRow } from './edit.js';

const format = 'startup-guards';

const flag = (text: string, instead: string): Edit => ['6E-3/flag-and-sidecar', text, instead];
const epoch = (text: string, instead: string): Edit => ['6E-3/local-epoch', text, instead];
const refusesRow = (fault: 'later' | 'equal' | 'missing', when: string): Edit => epoch(`design.rowRefusesStart('${fault}', moment)`, when);
const restored = (when: string): Edit => ['6E-3/cutover-divergence', 'restored !== null && restored !== 0n', when];
const header = (when: string): Edit => ['6E-3/cutover-divergence', "if (cutover !== 0n) refuseOther('header", `if (${when}) refuseOther('header`];
const lag = (text: string, instead: string): Edit => ['6E-3/sidecar-behind-log', text, instead];

const order: ClauseId = '6E-3/start-up-order';
/** One guard runs directly before another: in a start, and where the vectors run the guards alone. */
const runsBefore = (step: number, other: number): readonly [Edit, Edit] => [
  ['node/start-replica', 'of stepsAfterOpening', `of $use.movedBefore(stepsAfterOpening, ${step}, ${other})`],
  ['node/start-replica', 'of startUpGuards', `of $use.movedBefore(startUpGuards, ${step}, ${other})`],
];
const swapped = (id: string, wrong: string, step: number, other: number): EditRow => [id, order, wrong, ...runsBefore(step, other)];

export const startGuardMutants = [
  ...edited({ format, scenarios: true }, [
    ['header-without-cutover-compared', '6E-3/cutover-divergence', 'refuses a sidecar with a recorded cutover because the snapshot names none', header('stream !== null'), restored('restored !== null')],
    ['flag-without-kek-starts', '6E-3/flag-and-sidecar', 'starts with encryption enabled and without a KEK', flag('encryption && !kekConfigured', 'false')],
    ['off-is-refused', '6E-3/flag-and-sidecar', 'refuses to start with encryption disabled although there is no sidecar', flag('!encryption && sidecarThere', '!encryption')],
    ['sidecar-counts-with-a-kek', '6E-3/flag-and-sidecar', 'starts with encryption disabled although there is a sidecar, if the KEK is missing too',
      flag('!encryption && sidecarThere', '!encryption && sidecarThere && kekConfigured')],
    ['active-wraps-tried-alone', '6E-3/kek-mismatch', 'checks only whether the active keys open',
      ['6E-3/kek-mismatch', '[...keys ?? []].map(', '[...keys ?? []].filter(([name]) => Object.values(arguments[1].active).includes(Number(name))).map(']],
    ['epoch-before-the-last-refused', '6E-3/local-epoch-exhausted', 'refuses to start at epoch 65534', epoch('epochAbove(entry.localEpoch, name', 'epochAbove(Math.min(entry.localEpoch + 1, 0xffff), name')],
    ['epochs-of-all-keys', '6E-3/local-epoch-exhausted', 'refuses to start if an inactive key has used up its epochs', epoch('of [`${active.storage}`, `${active.raft}`]', 'of keys?.keys() ?? []')],
    ['equal-row-refused-at-once', '6E-3/local-epoch-rollback', 'refuses an equal registry row before it has raised the epoch',
      epoch('const { row } = findRow(rows, { dekId, fullNodeId });', "if (moment === 'before-raise') moment = 'after-raise'; const { row } = findRow(rows, { dekId, fullNodeId });")],
    ['member-twice-refused', '6E-3/node-id-collision', 'refuses to start if the same member is named twice', ['6E-3/node-id-collision', 'before !== id', 'seen.has(narrow)']],
    ['no-group-is-one', order, 'starts without a Raft group after a cutover', ['6E-3/one-group', 'groups !== 1', 'groups > 1']],
    ['registration-changes-keys', '6E-3/sidecar-behind-log', 'treats a registration as a key change',
      lag('KEY_CHANGES.has(classifyPayload(opened.payload))', "[...KEY_CHANGES, 'registration'].includes(classifyPayload(opened.payload))"),
      lag('found !== null && found <= lastKeyEntry ? found : null', 'found')],
  ]),
  ...edited({ format, scenarios: true, base: 'proposal' }, [
    ['sidecar-without-cutover-passes', '6E-3/cutover-divergence', 'does not compare snapshot and sidecar if the sidecar records no cutover',
      header('cutover !== 0n && recorded() !== 0n'), restored('restored !== null && restored !== 0n && recorded !== 0n')],
    ['later-row-passes', '6E-3/local-epoch-rollback', 'starts with an epoch below its registry row', refusesRow('later', 'false'), refusesRow('equal', 'false')],
    ['missing-row-passes', '6E-3/local-epoch-rollback', 'starts without a registry row while values are encrypted', refusesRow('missing', 'false')],
  ]),
  ...edited({ format }, [
    ['raft-row-may-be-equal', '6E-3/local-epoch-rollback', 'starts with an epoch that the registry row of the Raft key already has', epoch('epoch <= last', 'epoch < last')],
    ['later-row-counts-as-registered', '6E-3/local-epoch-rollback', 'counts as registered with a registry row of a later epoch', epoch('if (epoch < last)', "if (epoch < last) return 'registered'; if (false)")],
    ['registered-in-any-epoch', 'base/registration-gates', 'counts as registered with a registry row of any epoch', epoch('&& row.lastSeen === epoch', '')],
    ['nobody-to-look-passes', '6E-3/sidecar-behind-log', 'starts although it cannot check what its sidecar has missed', lag('seen >= applied', 'seen >= applied || scan === null')],
    ['empty-wraps-passed-over', 'base/sidecar-hydrate', 'loads the other keys if one of them is not wrapped',
      ['base/sidecar-hydrate', 'const dek = kek.unwrap(', 'if (wrapped === null || wrapped.length === 0) continue; const dek = kek.unwrap(']],
    ['first-load-has-epoch-1', 'base/start-raises-epochs', 'begins at epoch 1 before there is a key',
      ['repair/fresh-epoch-at-start', 'for (const purpose of purposes) {', 'if (purposes.length === 0) epochs.storage = 1; for (const purpose of purposes) {']],
    ['start-dispatches-one-late', '6E-2/start-up-sets-switch', 'does not unwrap the first entry above the cutover after a start',
      ['6E-2/apply-hook', 'recorded === 0n ? NEVER : recorded', 'recorded === 0n ? NEVER : recorded + 1n']],
    swapped('restored-before-lag', 'compares the cutover of the snapshot before it checks what the sidecar has missed', 13, 12),
  ]),
  ...edited({ format, base: 'proposal' }, [
    ['raft-epoch-raised-before-the-cutover', 'base/start-raises-epochs', 'raises the Raft epoch at every start, even before the cutover',
      ['designs/as-proposed', 'active.raft !== 0 && raftEnvelopeCutover !== 0n', 'active.raft !== 0']],
  ]),
  ...edited({ format: 'scenarios', base: 'proposal' }, [
    ['refused-start-forgets-cutover', '6E-3/flag-and-sidecar', 'removes the cutover from its sidecar when it refuses to start because encryption is disabled',
      ['node/start-replica', 'await close().catch(() => {});', `await close().catch(() => {});
    const sidecar = $use.sidecarAtPath(ports.files, $use.replicaPaths(options.directory).sidecar);
    const state = sidecar.read();
    if (state !== null) sidecar.write({ ...state, raftEnvelopeCutover: 0n });`]],
    ['cutover-entry-changes-no-keys', order, 'does not notice that the sidecar has missed a cutover entry', lag('KEY_CHANGES.has(', 'opened.payload[2] !== 0x05 && KEY_CHANGES.has(')],
  ]),
  ...edited({ format: 'scenarios' }, [
    ['missing-row-refused', 'repair/fresh-epoch-at-start', 'refuses to start before it has registered under a key that another node has rotated', refusesRow('missing', 'true')],
    ['start-raises-by-one', 'repair/fresh-epoch-at-start', 'raises its epochs by one, even if its registry rows are higher', ['repair/fresh-epoch-at-start', 'row !== null', 'false']],
    ['start-raises-above-storage-row-alone', 'repair/fresh-epoch-at-start', 'raises the epoch of the Raft key by one, even if its registry row is higher',
      ['repair/fresh-epoch-at-start', 'row !== null', "purpose === 'storage' && row !== null"]],
    ['bootstrap-forgets-epochs', 'repair/fresh-epoch-at-start', 'applies a bootstrap again in full, and sets the epochs back',
      ['base/applier', 'index <= mark', 'false'], ['repair/fresh-epoch-at-start', 'before ?? (0 as LocalEpoch)', '0']],
    ['members-apart-without-keys', '6E-3/node-id-collision', 'compares the ids of the members although there is no key yet',
      ['6E-3/node-id-collision', 'if (storageKeyOf(facts) !== null) design.checkMemberIds(facts.members)',
        'design.checkMemberIds(facts.members)']],
    ['groups-counted-before-the-cutover', order, 'refuses several Raft groups even before the cutover', ['6E-3/one-group', 'recorded !== 0n && groups !== 1', 'groups !== 1']],
    // Two guards have changed places, so that of two faults the wrong one is told.
    swapped('flag-before-snapshot', 'checks the encryption flag before the newest snapshot', 3, 1),
    ['sidecar-read-for-the-flag', order, 'reads the sidecar to check whether it exists', ['6E-3/flag-and-sidecar', 'design.checkEncryptionFlag({', 'facts.sidecar(); design.checkEncryptionFlag({']],
    swapped('members-before-epochs', 'compares the members before it checks the epochs', 7, 5),
    swapped('members-before-disk', 'compares the members before it checks the disk', 7, 6),
    swapped('disk-before-epochs', 'checks the disk before the epochs', 6, 5),
    swapped('rows-before-members', 'checks the registry before it compares the members', 8, 7),
    swapped('groups-before-rows', 'counts the Raft groups before it checks the registry', 9, 8),
  ]),
  ...edited({ format, scenarios: true }, [swapped('epochs-before-keys', 'checks the epochs before it checks that the keys open', 5, 4)]),
];
