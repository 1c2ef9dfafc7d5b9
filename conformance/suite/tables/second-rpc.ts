/**
 * Ending × join: a second cutover RPC arrives while the first has the gate closed, and the first then ends in one of
 * the ways of `repair/gate`. A store may refuse the second RPC, or let it wait.
 *
 * A member that is not capable joins meanwhile, so the second RPC must not cut over. The invariant I11 verifies that it
 * reports a cutover only if the first has made one.
 */
import { rotation } from './entries.js';
import { Script, type Action, type Caller, type Cell } from './script.js';

interface Ending {
  readonly title: string;
  /** How far the first call has come when the second arrives. */
  readonly begin: Action;
  readonly end: (cell: Script, first: Caller) => Script;
  readonly cutsOver?: true;
  /** A store that appends anyway fails holes/h15, and its cutover then says nothing about the second RPC. */
  readonly mustNotAppend?: true;
}

const drained: Action = (cell) => cell.rpc('EnableRaftEnvelope').until('drained');
const appended: Action = (cell) => cell.rpc('EnableRaftEnvelope').until('proposed');

/** A leader may wait for the rotation instead. Then there is nothing to test. */
function appendedBehindRotation(cell: Script): Script {
  // The leader must notice a stale entry in a compacted log too.
  cell.mayLack('compact').do('compact');
  cell.propose('rotation', rotation('raft')).tryCall().until('proposed');
  cell.onlyIf = cell.lastEntry;
  return cell;
}

const finish: Ending['end'] = (cell, first) => cell.sync().until('idle', first);
const cancelAndFinish: Ending['end'] = (cell, first) => finish(cell.cancel(first), first);

const ENDINGS: Readonly<Record<string, Ending>> = {
  'cancelled': { title: 'is cancelled before its append', begin: drained, end: (cell, first) => cell.cancel(first) },
  'expired': {
    title: 'reaches the time limit of its block', begin: drained,
    // A store without that limit fails gate/bounded-hold. Here the cancellation ends its call.
    end: (cell, first) => cell.unspecified().do('tick', { ms: 10_000 }).cancel(first),
  },
  'refused': {
    title: 'must be refused at its append', begin: drained, mustNotAppend: true,
    end: (cell, first) => finish(cell.unspecified().until('proposed', first), first),
  },
  'deposed': { title: 'loses its term before its append', begin: drained, end: (cell) => cell.elect().sync() },
  'applied': { title: 'succeeds', begin: appended, end: finish, cutsOver: true },
  'cancelled-and-applied': {
    title: 'is cancelled after its append', begin: appended, end: cancelAndFinish, cutsOver: true,
  },
  'deposed-and-applied': {
    title: 'loses its term after its append', begin: appended, end: (cell) => cell.elect().sync(), cutsOver: true,
  },
  'truncated': {
    title: 'loses its entry to another leader', begin: appended,
    end: (cell) => cell.replicateCommitted().elect('n2').sync().elect().sync(),
  },
  'stale': { title: 'has a stale entry', begin: appendedBehindRotation, end: finish },
  'cancelled-and-stale': {
    title: 'is cancelled, and has a stale entry', begin: appendedBehindRotation, end: cancelAndFinish,
  },
};

/** A store that asks the members before it waits is waiting at the ending only if the join is late. */
const JOINS = { 'early-join': 'before', 'late-join': 'after' } as const;

export function* secondRpcCells(): Generator<Cell> {
  for (const [name, ending] of Object.entries(ENDINGS)) {
    for (const [join, when] of Object.entries(JOINS)) {
      yield {
        path: ['second-rpc', name, join], since: '0.16.0', isDefault: true,
        title: `A member joins ${when} a second cutover RPC arrives. The first call ${ending.title}`,
        write: () => meet(ending, when),
      };
    }
  }
}

function meet({ begin, end, cutsOver, mustNotAppend }: Ending, join: 'before' | 'after'): Script {
  const cell = new Script().start().elect().sync().do('members', { voters: ['n1'] });
  const first = begin(cell).caller;
  const state = cutsOver ? { cutover: { $index: cell.lastEntry }, wrap: true } : { cutover: '0', wrap: false };
  const members = { voters: ['n1'], learners: ['n4'] };
  if (join === 'before') cell.do('members', members).rpc('EnableRaftEnvelope');
  else cell.rpc('EnableRaftEnvelope').do('members', members);
  const call = cell.caller.name;

  // A store may poll for the gate, so it gets a second.
  end(cell.interrupt(), first).do('admin.poll', { call }).do('tick', { ms: 1000 }).do('admin.poll', { call });
  const unlessAppended = mustNotAppend && { unless: cell.lastEntry };
  cell.do('capability', { call, says: { full_node_id: { $node: 'n4' }, encryption_capable: false } });
  // The published design does not look at the members again (finding H15).
  if (join === 'after') cell.unspecified();
  cell.until('proposed').sync().until('idle');
  cell.do('state', unlessAppended).check({
    check: 'members', clause: join === 'before' ? '6E-1/capability-check' : 'repair/bound-evidence',
    says: 'An RPC that has waited for another does not cut over without a yes from every current member.',
    expect: { ok: { cutover: state.cutover } },
  });
  cell.do('tick', { ms: 60_000 }).do('admin.poll', { call }).check({
    check: 'answered', clause: 'repair/gate', says: 'The second RPC returns once the first has ended.',
    expect: { ok: { next: { is: 'answer' } } },
  });
  return cell.do('state', unlessAppended).check({
    check: 'settled', clause: 'repair/gate',
    says: 'After both calls, the gate is open, and the wrap switch is on only if a cutover entry has taken effect.',
    expect: { ok: { ...state, gate: { users: 'open', admins: 'open' } } },
  });
}
