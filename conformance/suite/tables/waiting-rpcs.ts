/**
 * The cells of the table of waits in which an RPC that appends an entry arrives behind another RPC.
 *
 * A store may let it wait (`6E-1/admin-checks`). Its effect must then be the same as if it had come alone.
 */
import type { Pattern } from '../scenarios/schema.js';
import { newRaftKey } from './entries.js';
import { capableReport, Script, type Action, type Cell } from './script.js';

type Fields = Readonly<Record<string, Pattern>>;

interface Row {
  readonly send: Action;
  /** The state after its entry is applied. */
  readonly effect: Fields;
}

const writer = (node: string): Fields => ({ full_node_id: { $node: node }, local_epoch: 0 });
const hasRow = (key: string, node: string): Fields =>
  ({ registry: { $has: [{ dek_id: { $key: key }, full_node_id: { $node: node } }] } });
const isActive = (key: string): Fields => ({ keys: { $has: [{ id: { $key: key }, active: true }] } });

const register = (node: string): Action => (cell) =>
  cell.request('RegisterEncryptionWriter', { dek_id: { $key: 'raft-1' }, writers: [writer(node)] });

const bootstrap = (number: number): Action => (cell) => cell.request('BootstrapEncryption', {
  storage_dek_id: { $key: `storage-${number}` }, wrapped_storage_dek: { $wrapped: `storage-${number}` },
  raft_dek_id: { $key: `raft-${number}` }, wrapped_raft_dek: { $wrapped: `raft-${number}` },
  writer_batch: [writer('n1')],
});

const RPCS = {
  'bootstrap': { send: bootstrap(1), effect: isActive('raft-1') },
  'rotation': { send: (cell) => cell.rpc('RotateDEK', newRaftKey('raft-2')), effect: isActive('raft-2') },
  'registration': { send: register('n5'), effect: hasRow('raft-1', 'n5') },
  'storage-cutover': { send: (cell) => cell.rpc('EnableStorageEnvelope'), effect: { sidecar: { storage: true } } },
  'cutover': { send: (cell) => cell.rpc('EnableRaftEnvelope'), effect: { cutover: { $not: '0' } } },
} satisfies Record<string, Row>;

type Name = keyof typeof RPCS;

export function* waitingRpcCells(): Generator<Cell> {
  for (const name of Object.keys(RPCS) as Name[]) {
    yield cellOf('rpc-behind-a-refusal', name, 'another RPC that asks the members, and is refused', behindRefusal);
    if (name !== 'bootstrap') yield cellOf('rpc-behind-an-entry', name, "another RPC's unapplied entry", behindEntry);
  }
  for (const name of ['storage-cutover', 'cutover'] as const) {
    yield cellOf('rpc-behind-a-cancelled-rotation', name, 'the entry of a cancelled rotation', behindCancelledRotation);
  }
}

const cellOf = (wait: string, name: Name, behind: string, write: (name: Name) => Script): Cell => ({
  path: ['waits', wait, name], since: '0.17.0', isDefault: true,
  title: `The RPC for a ${name.replace('-', ' ')} arrives behind ${behind}`,
  write: () => write(name),
});

function behindRefusal(name: Name): Script {
  const cell = leaderWithLearner(name);
  // The published design does not ask the members before a bootstrap.
  if (name === 'bootstrap') bootstrap(2)(cell.unspecified());
  else cell.rpc(name === 'cutover' ? 'EnableStorageEnvelope' : 'EnableRaftEnvelope');
  const first = cell.caller.name;
  RPCS[name].send(cell);
  reports(cell, first, { encryption_capable: false }).do('admin.poll', { call: first });
  return checkEffect(finish(cell), name);
}

/** A leader may also refuse the second RPC, since a key entry is pending. */
function behindEntry(name: Name): Script {
  const cell = register('n6')(leaderWithLearner(name)).admit();
  const first = cell.caller.name;
  RPCS[name].send(cell).sync().do('admin.poll', { call: first });
  finish(cell).do('admin.poll', { call: cell.caller.name, unless: cell.lastEntry }).check({
    check: 'answered', clause: '6E-1/admin-entries', says: 'An RPC that has appended no entry returns an error.',
    expect: { ok: { next: { is: 'answer', code: { $not: 'OK' } } } },
  });
  cell.onlyIf = cell.lastEntry;
  return checkEffect(cell, name);
}

/** The cancelled rotation no longer holds up the second RPC, but its entry is applied while the learner answers. */
function behindCancelledRotation(name: Name): Script {
  const cell = leaderWithLearner(name).unspecified();
  const beforeRotation = { applied_index: { $index: cell.lastEntry } };
  RPCS.rotation.send(cell).admit().cancel();
  const call = RPCS[name].send(cell).caller.name;
  reports(cell.sync().do('admin.poll', { call }), call, beforeRotation);
  return cell.do('admin.poll', { call }).check({
    check: 'evidence', clause: 'repair/bound-evidence',
    says: 'The leader refuses a cutover if a member has not applied the rotation that took effect during the RPC.',
    expect: { ok: { next: { is: 'answer', code: { $not: 'OK' } } } },
  });
}

const leaderWithLearner = (name: Name): Script => new Script().start(name === 'bootstrap' ? [] : undefined)
  .elect().sync().do('members', { voters: ['n1'], learners: ['n4'] });

/** The learner answers this call, if it is asked. @param instead what differs from a yes */
const reports = (cell: Script, call: string, instead: Fields = {}): Script =>
  cell.do('capability', { call, says: { ...capableReport('n4', { $index: cell.lastEntry }), ...instead } });

/** Gives the newest RPC all that it may need: time to poll for its turn, a yes, and the apply of its entry. */
function finish(cell: Script): Script {
  const { name: call, kind } = cell.interrupt().caller;
  reports(cell.do('tick', { ms: 1000 }).do('admin.poll', { call }), call).do('admin.poll', { call });
  return kind === 'EnableRaftEnvelope' ? cell.until('proposed').sync().until('idle') : cell.admit().sync();
}

function checkEffect(cell: Script, name: Name): Script {
  const answered = { check: 'answered', clause: '6E-1/admin-entries' } as const;
  cell.do('state').check({
    ...answered, says: 'An RPC that arrives behind another has its effect.',
    expect: { ok: RPCS[name].effect },
  });
  return cell.do('admin.poll', { call: cell.caller.name }).check({
    ...answered, says: 'An RPC that arrives behind another returns the index of its own entry.',
    expect: { ok: { next: { is: 'answer', code: 'OK', response: { applied_index: { $index: cell.lastEntry } } } } },
  });
}
