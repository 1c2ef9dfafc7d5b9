/** Parts of a history in which a member lags and catches up. Independent random moves almost never reach these states. */
import type { NodeName } from '../../suite/scenarios/schema.js';
import type { Group } from './group.js';
import { ANY, REFUSABLE, type Purpose, type Steps } from './story.js';

/** Partitions a member that the quorum can do without; null if there is none. */
function partition(group: Group): NodeName | null {
  const working = group.voters.filter((node) => group.works(node));
  const spare = group.members.filter((node) => node !== group.leading && group.works(node)
    && working.filter((voter) => voter !== node).length * 2 > group.voters.length);
  group.partitioned = spare.length === 0 || group.leading === null ? null : group.draws.pick(spare);
  return group.partitioned;
}

/** The quorum commits and applies what a move proposes. */
function* settled(group: Group, move: Steps): Steps {
  yield* move;
  yield* group.spread(100);
}

function* rotation(group: Group, purpose: Purpose): Steps {
  yield* settled(group, group.register());
  yield* settled(group, group.rotate(purpose, group.freshKey(purpose)));
}

function* install(group: Group, on: NodeName, snapshot: string | null): Steps {
  if (snapshot !== null && group.works(on)) yield { on, op: 'snapshot.install', snapshot, if: snapshot, may: ANY };
}

/** Writes, compactions and snapshots, then the bootstrap. A member gets the keys, and then a snapshot from before them. */
export function* longLifeBeforeTheKeys(group: Group): Steps {
  const { draws } = group;
  const snapshots: (string | null)[] = [];
  yield* settled(group, group.write());
  const on = partition(group);
  for (let left = draws.between(2, 4); left > 0 && group.leading !== null; left -= 1) {
    yield* settled(group, group.write());
    snapshots.push(yield* group.takeSnapshot(group.leading));
    yield* group.compact();
  }
  yield* settled(group, group.bootstrap());
  if (on !== null) {
    yield* group.resync(on);
    if (draws.percent(50)) yield* group.compact(on);
    for (const snapshot of snapshots.slice(draws.below(snapshots.length))) {
      yield* install(group, on, snapshot);
      if (draws.percent(50)) yield* group.restart(on);
    }
  }
  group.partitioned = null;
}

/** A member misses two or three rotations of one key, gets the keys and a snapshot, and restarts. */
export function* missedRotations(group: Group): Steps {
  const on = partition(group);
  if (on === null) return;
  const purpose = group.draws.pick(['raft', 'storage'] as const);
  for (let left = group.draws.between(2, 3); left > 0; left -= 1) yield* rotation(group, purpose);
  yield* group.resync(on);
  if (group.leading !== null) yield* install(group, on, yield* group.takeSnapshot(group.leading));
  yield* group.restart(on);
  group.partitioned = null;
}

/**
 * A replica starts after a crash or with an older state, mostly with a sidecar that is a rotation ahead. It takes a
 * snapshot before it applies anything, and a member that lags installs that.
 */
export function* snapshotAtStart(group: Group): Steps {
  const { draws, cluster } = group;
  const receiver = partition(group);
  const donors = group.members.filter((node) => node !== receiver && group.works(node));
  if (receiver === null || donors.length === 0) return;
  const followers = donors.filter((node) => node !== group.leading);
  const on = draws.pick(followers.length > 0 ? followers : donors);
  yield* settled(group, group.write());
  // A node that has applied nothing has no snapshot to give.
  if ((cluster.running.get(on)?.commit ?? 0n) > 0n) {
    const purpose = draws.pick(['raft', 'storage'] as const);
    yield* draws.percent(50) ? restored(group, on, purpose) : crashed(group, on, purpose);
    yield { on, op: 'open', may: REFUSABLE };
    yield* install(group, receiver, yield* group.takeSnapshot(on));
    yield* group.rejoin(on);
  }
  group.partitioned = null;
  yield* group.someoneLeads();
  yield* group.spread(100);
}

function* restored(group: Group, on: NodeName, purpose: Purpose): Steps {
  const copy = group.name('copy');
  yield* group.stop(on);
  yield { on, file: 'fsm', edit: { keep: copy } };
  yield* group.start(on);
  yield* group.someoneLeads();
  yield* rotation(group, purpose);
  yield* group.stop(on);
  yield { on, file: 'fsm', edit: { restore: copy } };
}

function* crashed(group: Group, on: NodeName, purpose: Purpose): Steps {
  yield* settled(group, group.register());
  if (group.runs(on)) yield { on, op: 'disk.fail', what: 'fsm' };
  yield* settled(group, group.rotate(purpose, group.freshKey(purpose)));
  yield { on, op: 'disk.heal' };
  if (group.runs(on)) yield { on, op: 'crash.now' };
  yield* group.stop(on);
}
