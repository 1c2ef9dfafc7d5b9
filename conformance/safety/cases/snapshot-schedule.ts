/** The control that finds out whether a store takes a snapshot when it is asked, or on its own schedule. */
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { stepsOf } from '../suite/notation.js';
import type { Step } from '../suite/scenario.js';
import type { Cluster } from '../cluster/cluster.js';
import { snapshotIndex, writeUntilSnapshot } from '../cluster/own-schedule.js';
import type { Player } from './play.js';

/** A store that snapshots every few entries may happen to answer one request, but not so many in a row. */
const REQUESTS = 3;

export type SnapshotSchedule = 'on-request' | 'own' | 'beyond-the-limit';

/** @throws NotDriven, Interrupted */
export async function snapshotControl(player: Pick<Player, 'play'>, declared: SafetyDeclaration):
Promise<SnapshotSchedule> {
  let schedule: SnapshotSchedule = 'on-request';
  function* draw(cluster: Cluster): Generator<Step> {
    const [leader] = cluster.nodes;
    yield* stepsOf('n1 elect');
    for (let request = 0; request < REQUESTS && schedule === 'on-request'; request += 1) {
      yield* stepsOf('n1 write!');
      const wanted = leader.applied;
      const writes = yield* writeUntilSnapshot(cluster, leader);
      if (writes > 0) schedule = snapshotIndex(leader) >= wanted ? 'own' : 'beyond-the-limit';
    }
  }
  if (declared.snapshots) await player.play({ title: '', steps: [], draw }, { stepsOnly: true });
  return schedule;
}
