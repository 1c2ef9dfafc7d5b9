/** The trials of pasts.ts in which an operator calls: the cutover RPC, the other admin RPCs, and joins. */
import type { Reason } from '../../../spec/reasons.js';
import { PURPOSES } from '../oracle/entries.js';
import type { Pattern, Payload } from '../scenarios/schema.js';
import { COLLIDING_WRITER, cutover, KNOWN_WRITER, write, type Purpose, type Writer } from './entries.js';
import { NOT_DUE, type PastScript } from './past-script.js';
import { capableReport, type Script } from './script.js';

type Fields = Readonly<Record<string, Pattern>>;
type Check = Pick<Parameters<Script['check']>[0], 'check' | 'clause'>;

const REPORTS: Check = { check: 'reports', clause: '6E-1/sidecar-reports' };
const ANSWERED: Check = { check: 'answered', clause: '6E-1/admin-entries' };
const REFUSED: Check = { check: 'refused', clause: 'repair/refuse-before-append' };
const IDENTITY: Check = { check: 'identity', clause: 'repair/derived-identity' };
const MEMBERS: Check = { check: 'members', clause: 'repair/members-keep-starting' };
const JOINS: Check = { check: 'joins', clause: 'base/pre-registration' };
const EVIDENCE: Check = { check: 'evidence', clause: 'repair/bound-evidence' };
const EPOCH: Check = { check: 'epoch', clause: '6E-1/epoch-in-range' };

/** By node, another with the same 16-bit id. */
const TWIN = { n4: 'n24297', n5: 'n24296', n6: 'n24189', n10: 'n58695' } as const;

const row = (key: string, node: string, epoch = 0): Payload => ({ registration: { key, node, epoch } });

/** Former members have taken one row each of n5, n6 and n10. n4 has no row at all. */
const ROWS = {
  'row-of-n5': row('storage-3', TWIN.n5),
  'under-storage-3': write('early'),
  'row-of-n6': row('raft-2', TWIN.n6),
  'row-of-n10': row('storage-2', TWIN.n10),
};

const LAGS = { applied_index: { $index: 'last-write' } };

// ── The cutover RPC ─────────────────────────────────────────────────────────────────────────────────────────

export function cutoverTrial(cell: PastScript): Script {
  const enable = (learner: string, report?: Fields): PastScript =>
    reports(withLearners(cell, learner).rpc('EnableRaftEnvelope'), learner, report);
  enable('n6', { encryption_capable: false });
  cell.livePast({ ...ROWS, 'own-row': row('raft-2', 'n1', 7) }).elect().sync();

  refuses(enable('n6'), IDENTITY, "the cutover if a member's registry row is taken", 'node-id16-taken');
  refuses(enable(KNOWN_WRITER.node), EPOCH, 'the cutover if a member reports an epoch below its registry row',
    'local-epoch-out-of-range');
  refuses(enable('n4', LAGS), EVIDENCE, 'the cutover if a member lacks the last key change', 'member-not-capable');
  withLearners(enable('n4'), 'n4', 'n5').interrupt().until('proposed');
  refuses(cell, EVIDENCE, 'the cutover if the members have changed since it asked', 'configuration-changed');

  return cutsOver(enable('n4'));
}

/** The cutover entry overtakes two accepted proposals. Only those reach the append rule: the gate stops later ones. */
function cutsOver(cell: PastScript): Script {
  const rpc = cell.until('drained').caller;
  const early = cell.tryAccept('pre-registration', row('raft-2', 'n11')).caller;
  const late = cell.tryAccept('pre-registration', row('storage-2', 'n11')).caller;
  const ifItWaits = { unless: cell.interrupt().until('proposed', rpc).lastEntry };
  for (const caller of [early, late]) cell.cancel(caller).amend(ifItWaits);
  cell.until('proposed', rpc).amend(ifItWaits);

  cell.admit(early).demand({ ...NOT_DUE, says: 'the leader appends no admin entry behind an unapplied cutover entry' });
  cell.refusesBehindCutover().sync().until('idle', rpc);
  // The invariant I11 verifies the index in the answer, and I1 that the late proposal is refused or wrapped.
  answers(cell, ANSWERED, 'cuts over under the active key, above its own registry row', { code: 'OK' }, rpc);
  return cell.admit(late).sync().wrapsWrite();
}

/** n1 knows the cutover only from its past. */
export function repeatedCutoverTrial(cell: PastScript): PastScript {
  reports(withLearners(cell, 'n4').rpc('EnableRaftEnvelope'), 'n4', { encryption_capable: false });
  withLearners(cell.livePast().elect().sync()).rpc('EnableRaftEnvelope');
  answers(cell, { check: 'answered', clause: '6E-1/already-active' }, 'answers that the cutover is already active',
    { code: 'OK', response: { applied_index: { $index: 'cutover' }, was_already_active: true } });
  cell.tryPropose().sync().propose('registration').sync();
  return cell.tryPropose('rotation', cutover('raft', { key: 'raft-2' }))
    .demand({ ...NOT_DUE, says: 'the leader appends no second cutover entry' });
}

// ── The other RPCs, and joins ───────────────────────────────────────────────────────────────────────────────

export function adminTrial(cell: PastScript): Script {
  if (cell.past !== 'resync') fillCaches(cell);
  cell.livePast({ ...ROWS, 'own-row': row('storage-1', 'n1', 7) }).elect().sync();
  withLearners(cell, 'n4', 'n5');
  reportsItsKeys(cell);
  if (cell.isEncrypted) {
    register(cell, 'raft-1', { node: 'n3', epoch: 0 });
    succeeds(cell, ANSWERED, 'registers itself, and then a writer under an earlier key', 2);
  }
  refusesWriters(cell);
  refusesKeyEntries(cell);
  refusesJoins(withLearners(cell, 'n4'));
  enablesStorageEnvelope(cell);
  admitsMembers(cell);
  return succeeds(rotate(cell, 'storage', 'storage-1'), IDENTITY, 'rotates back to a key with a later row of its own');
}

/** These calls read the keys, the rows and the members, and change nothing. */
function fillCaches(cell: PastScript): void {
  withLearners(cell, 'n2').request('GetSidecarState').request('ResyncSidecar', callerOf(KNOWN_WRITER.node));
  cell.join('n6').cancel();
  cell.rpc('EnableStorageEnvelope').cancel();
}

function reportsItsKeys(cell: PastScript): void {
  const epochs = (byKey: Readonly<Record<string, number>>): Fields =>
    Object.fromEntries(Object.entries(byKey).map(([key, epoch]) => [`${cell.keys[key]}`, epoch]));
  const sidecar = {
    active_storage_id: { $key: 'storage-2' }, active_raft_id: { $key: 'raft-2' },
    wrapped_deks_by_id: Object.fromEntries(['storage-1', 'raft-1', 'storage-2', 'raft-2', 'storage-3', 'raft-3']
      .map((key) => [`${cell.keys[key]}`, { $absent: false }])),
    ...cell.isEncrypted ? { raft_envelope_cutover_index: { $index: 'cutover' } } : { storage_envelope_active: true },
  };
  answers(cell.request('GetSidecarState'), REPORTS, 'reports all keys, the cutover and its own registered epochs',
    { response: { ...sidecar, writer_registry_for_caller: epochs({ 'storage-1': 7 }) } });
  cell.request('ResyncSidecar', callerOf(KNOWN_WRITER.node));
  answers(cell, REPORTS, 'gives a member all keys, the cutover and its registered epochs', {
    response: {
      ...sidecar, writer_registry_for_caller: epochs({ 'raft-1': 6, 'raft-2': 5, 'storage-2': 5 }),
      ...!cell.isEncrypted && { storage_envelope_cutover_index: { $index: 'storage-cutover' } },
    },
  });
  cell.request('ResyncSidecar', callerOf('n6'));
  refuses(cell, REPORTS, 'a resync for a node whose registry row is taken', 'node-id16-taken');
}

function refusesWriters(cell: PastScript): void {
  register(cell, 'raft-4', { node: 'n4', epoch: 0 });
  refusesEntry(cell, REFUSED, 'a registration under a key that does not exist', 'key-not-in-sidecar');
  register(cell, 'raft-2', { node: TWIN.n4, epoch: 0 });
  refusesEntry(cell, IDENTITY, "a writer with a member's 16-bit id", 'node-id16-taken');
  register(cell, 'raft-2', { ...KNOWN_WRITER, epoch: 65000 });
  refusesEntry(cell, MEMBERS, 'a registration that leaves too few epochs', 'local-epoch-exhausted');
}

function refusesKeyEntries(cell: PastScript): void {
  refusesEntry(register(cell, 'raft-1', KNOWN_WRITER), REFUSED, "a registration below its writer's registry row");
  refusesEntry(register(cell, 'storage-2', COLLIDING_WRITER), REFUSED, 'a registration whose registry row is taken');
  refusesEntry(rotate(cell, 'raft', 'raft-impostor'), REFUSED, 'a new key with the id of an earlier one');
  refusesEntry(rotate(cell, 'raft', 'storage-2'), REFUSED, 'a rotation of the Raft key to the active storage key');
  rotate(cell, 'storage', 'storage-3');
  refusesEntry(cell, MEMBERS, "a rotation to a key under which a member's registry row is taken", 'node-id16-taken');
  withLearners(cell).request('BootstrapEncryption', {
    storage_dek_id: { $key: 'storage-4' }, wrapped_storage_dek: { $wrapped: 'storage-4' },
    raft_dek_id: { $key: 'raft-4' }, wrapped_raft_dek: { $wrapped: 'raft-4' },
    writer_batch: [{ full_node_id: { $node: 'n1' }, local_epoch: 0 }],
  });
  refusesEntry(cell, REFUSED, 'a second bootstrap');
}

function refusesJoins(cell: PastScript): void {
  refuses(cell.join(TWIN.n4), MEMBERS, 'a new node with the 16-bit id of a learner', 'node-id16-taken');
  refuses(join(cell, 'n11', { kek_opened: false }), EVIDENCE, 'a new node without a KEK', 'member-not-capable');
  refuses(join(cell, 'n4', LAGS), EVIDENCE, 'to promote a learner without the last key change', 'member-not-capable');
  refuses(join(cell, 'n10'), JOINS, 'a new node whose row under the active storage key is taken', 'node-id16-taken');
  // The leader may first register it under the storage key.
  mayAppend(join(cell, 'n6')).sync();
  refuses(cell, JOINS, 'a new node whose row under the active Raft key is taken', 'node-id16-taken');
}

function enablesStorageEnvelope(cell: PastScript): void {
  cell.rpc('EnableStorageEnvelope');
  if (cell.log === 'plaintext') {
    const response = { was_already_active: true, applied_index: { $index: 'storage-cutover' } };
    answers(cell, ANSWERED, 'answers that the storage cutover is already active', { code: 'OK', response });
    return;
  }
  refuses(reports(cell, 'n4', LAGS), EVIDENCE, 'the storage cutover if a member lags', 'member-not-capable');
  succeeds(withLearners(cell).rpc('EnableStorageEnvelope'), ANSWERED, 'makes the storage cutover under the active key');
}

function admitsMembers(cell: PastScript): void {
  succeeds(join(cell, KNOWN_WRITER.node), JOINS, 'admits a node that has its registry rows, without an entry', 0);
  succeeds(join(cell, 'n11'), JOINS, 'registers and admits a new node', 2);
  const rows = ['storage-2', 'raft-2'].map((key) => ({ dek_id: { $key: key }, full_node_id: { $node: 'n11' } }));
  cell.do('state').demand({
    ...JOINS, says: 'a new node gets its rows under the active keys', expect: { ok: { registry: { $has: rows } } },
  });

  mayAppend(join(cell, 'n5')).sync().do('admin.poll', { call: cell.caller.name });
  mayAppend(cell).sync().do('open', { on: 'n5' });
  cell.do('replicate', { on: 'n5', from: 'n2', to: 'under-storage-3', apply: true, if: cell.lastEntry });
  cell.do('close', { on: 'n5' }).do('open', { on: 'n5' }).demand({
    ...MEMBERS, says: 'the leader admits no node that a taken row under an earlier key keeps from restarting',
    expect: { ok: {} },
  });
}

// ── Calls and their answers ─────────────────────────────────────────────────────────────────────────────────

const withLearners = (cell: PastScript, ...learners: string[]): PastScript =>
  cell.do('members', { voters: ['n1'], learners });

const callerOf = (node: string): Fields => ({ caller_full_node_id: { $node: node } });

const register = (cell: PastScript, key: string, { node, epoch }: Writer): PastScript =>
  cell.request('RegisterEncryptionWriter',
    { dek_id: { $key: key }, writers: [{ full_node_id: { $node: node }, local_epoch: epoch }] });

const rotate = (cell: PastScript, purpose: Purpose, key: string): PastScript => cell.rpc('RotateDEK',
  { purpose: PURPOSES[purpose], new_dek_id: { $key: key }, wrapped_new_dek: { $wrapped: key } });

const join = (cell: PastScript, node: string, report?: Fields): PastScript => reports(cell.join(node), node, report);

/** The member answers the newest call. @param instead what differs from a yes */
function reports(cell: PastScript, member: string, instead: Fields = {}): PastScript {
  const noOp = cell.steps.flatMap((step) => 'op' in step && step.op === 'role' ? step.entry ?? [] : []).at(-1) ?? '';
  const says = { ...capableReport(member, { $index: noOp }), ...instead };
  return cell.do('capability', { call: cell.caller.name, says });
}

const mayAppend = (cell: PastScript): PastScript => cell.interrupt().admit();

const answers = (cell: PastScript, check: Check, does: string, answer: Fields, caller = cell.caller): PastScript =>
  cell.do('admin.poll', { call: caller.name })
    .demand({ ...check, says: `the leader ${does}`, expect: { ok: { next: { is: 'answer', ...answer } } } });

/** If the call goes on instead, it is cancelled, so that it does not hold up the next. */
function refuses(cell: PastScript, check: Check, what: string, reason?: Reason): void {
  const refusal = { code: { $not: 'OK' }, outcome: 'not-appended', ...reason && { reasons: { $has: [reason] } } };
  answers(cell, check, `refuses ${what}`, refusal).cancel();
}

/** The leader may refuse as late as the append. */
const refusesEntry = (cell: PastScript, check: Check, what: string, reason?: Reason): void =>
  refuses(mayAppend(cell), check, what, reason);

function succeeds(cell: PastScript, check: Check, does: string, entries = 1): PastScript {
  for (let entry = 0; entry < entries; entry += 1) mayAppend(cell.do('admin.poll', { call: cell.caller.name })).sync();
  return answers(cell, check, does, { code: 'OK' });
}
