/** The control runs, which come before all cases. They learn what an adapter does not declare. */
import type { SafetyDeclaration } from '../../protocol/safety.js';
import type { Step } from '../suite/scenario.js';
import { MOST_PROPOSALS } from '../suite/stages.js';
import type { Cluster } from '../cluster/cluster.js';
import { commitProposals } from '../cluster/proposals.js';
import { batchingControl, type BatchingWindow } from './batching.js';
import type { Player } from './play.js';
import { START } from './control-cases.js';
import { PositiveControl, valueFinder, type Visibility } from './positive-control.js';
import { snapshotControl, type SnapshotSchedule } from './snapshot-schedule.js';

export interface Control extends Visibility {
  readonly batchingWindow: BatchingWindow;
  readonly snapshotSchedule: SnapshotSchedule;
  /** The number of entries that a cutover call proposes. One more than the limit stands for all above it. */
  readonly proposals: number;
  /** A write after the cutover is plaintext in its entry, and in none of the store's files. */
  readonly suggestsBelowRaft: boolean;
  /** A rotation is acknowledged without any proposal, so no fault of Raft can meet it. */
  readonly rotatesLocally: boolean;
}

/** @throws NotDriven, Interrupted */
export async function runControls(player: Pick<Player, 'play'>, declared: SafetyDeclaration): Promise<Control> {
  const batchingWindow = await batchingControl(player, declared);
  const snapshotSchedule = await snapshotControl(player, declared);
  const visibility = await new PositiveControl(player, snapshotSchedule).run(declared);
  return { batchingWindow, snapshotSchedule, ...visibility, ...await cutoverControl(player) };
}

async function cutoverControl(player: Pick<Player, 'play'>):
Promise<Pick<Control, 'proposals' | 'suggestsBelowRaft' | 'rotatesLocally'>> {
  let proposals = 1;
  let rotatesLocally = false;
  function* draw(cluster: Cluster): Generator<Step> {
    yield* START;
    yield { on: 'n1', op: 'cutover' };
    const committed = yield* commitProposals(cluster, MOST_PROPOSALS + 1);
    if (cluster.history.cutoverTerm === null) yield { on: 'n1', op: 'cutover', retry: true, patient: true };
    if (cluster.history.cutoverTerm !== null) proposals = committed;
    yield { on: 'n1', op: 'write', retry: true, patient: true };
    yield { on: 'n1', op: 'rotate' };
    const last = cluster.history.calls.at(-1);
    rotatesLocally = last?.kind === 'rotate' && last.state === 'acknowledged';
  }
  const valuesIn = valueFinder();
  const filesWithSecrets: boolean[] = [];
  const { violation } = await player.play({ title: '', steps: [], draw }, {
    stepsOnly: true,
    observe(sample, cluster) {
      if (sample.place === 'files') filesWithSecrets.push(valuesIn(sample, cluster).some(({ secret }) => secret));
    },
  });
  const leaksInEntry = violation?.property === 'no-plaintext' && violation.entry !== undefined;
  const hasCleanFiles = filesWithSecrets.length > 0 && !filesWithSecrets.includes(true);
  return { proposals, rotatesLocally, suggestsBelowRaft: leaksInEntry && hasCleanFiles };
}
