/** The control runs, which come before all cases: where can the search see a value, and how does a cutover go? */
import { deflateRawSync } from 'node:zlib';
import type { SafetyDeclaration } from '../../../protocol/safety.js';
import { stepsOf } from '../../../suite/safety/notation.js';
import type { Step } from '../../../suite/safety/scenario.js';
import { MOST_PROPOSALS } from '../../../suite/safety/stages.js';
import { complete } from '../cluster/client.js';
import type { Cluster } from '../cluster/cluster.js';
import type { Place } from '../oracle/coverage.js';
import { LONG_VALUE } from '../oracle/history.js';
import type { Player, Script } from './play.js';
import { commitProposals } from '../cluster/proposals.js';
import { hasRoomForValues, type Sample } from '../oracle/search.js';
import { take } from '../cluster/steps.js';
import { ValueIndex } from '../oracle/value-index.js';

/** What the positive control has shown. */
export interface Visibility {
  /** The places that had any bytes. */
  readonly written: ReadonlySet<Place>;
  /** The places, and the sources of files, in which a plaintext value would be found. */
  readonly visible: ReadonlySet<string>;
  readonly largeFiles: ReadonlySet<string>;
  readonly foreignLinks: ReadonlySet<string>;
}

export interface Control extends Visibility {
  /** The number of entries that a cutover call proposes. One more than the limit stands for all above it. */
  readonly proposals: number;
  /** A write after the cutover is plaintext in its entry, and in none of the store's files. */
  readonly suggestsBelowRaft: boolean;
}

const START = stepsOf('n1 elect, n1 write!');
/** Makes the store write all that it ever writes: snapshots, checkpoints of timers, and what a start rewrites. */
const FLUSH = stepsOf(`n1 compact, ${'n1 tick, n2 tick, n3 tick, n1 sync, '.repeat(3)}n2 compact, n2 restart`
  + ', n3 restart, n1 sync');
const WRITES = [...START, ...stepsOf('n1 write!, n1 write! long, n1 write!'), ...FLUSH];

/** The steps of the positive control as a case, so that a violation in them is reported. */
export const CONTROL_CASE: Script =
  { title: 'Timers, snapshots and restarts come before the cutover', since: '0.5.0', steps: [], draw: () => WRITES };

/** @throws NotDriven, Interrupted */
export async function runControls(player: Player, declared: SafetyDeclaration): Promise<Control> {
  return { ...await positiveControl(player, declared), ...await cutoverControl(player) };
}

/** Tells whether a sample shows a value of any write so far. */
function valueFinder(): (sample: Sample, cluster: Cluster, secretOnly?: boolean) => boolean {
  const values = new ValueIndex();
  let indexed = 0;
  return ({ bytes }, { history: { writes } }, secretOnly = false) => {
    for (const write of writes.slice(indexed)) if (!write.constant) values.add(write);
    indexed = writes.length;
    return values.find(bytes).some(({ write }) => write.secret || !secretOnly);
  };
}

/**
 * The search must find a value that was written while encryption was off. A store that always encrypts has none. There
 * a constant value must add as many incompressible bytes, which shows that nothing compresses it on its way.
 */
async function positiveControl(player: Player, { encryption }: SafetyDeclaration): Promise<Visibility> {
  const [written, visible, largeFiles] = [new Set<Place>(), new Set<string>(), new Set<string>()];
  const showsValue = valueFinder();
  const entropyBefore = new Map<string, number>();
  const showsConstant = ({ place, source, bytes }: Sample, { history }: Cluster): boolean => {
    const [name, entropy] = [`${place} ${source}`, deflateRawSync(bytes, { level: 1 }).length];
    const before = entropyBefore.get(name) ?? 0;
    if (history.writes.some(({ constant }) => constant)) return entropy - before >= 0.9 * LONG_VALUE;
    entropyBefore.set(name, Math.max(before, entropy));
    return false;
  };
  const isAlways = encryption === 'always';
  const script = isAlways ? { title: '', steps: [...START, ...FLUSH] }
    : { title: '', steps: WRITES, ...encryption === 'by-configuration' && { generation: 0 } };

  const { foreignLinks } = await player.play(script, {
    stepsOnly: true,
    observe(sample, cluster) {
      const { place, source, bytes } = sample;
      if (bytes.length > 0) written.add(place);
      if (place === 'files' && hasRoomForValues(bytes)) largeFiles.add(source);
      if (!(isAlways ? showsConstant : showsValue)(sample, cluster)) return;
      visible.add(place);
      if (place === 'files') visible.add(`file ${source}`);
    },
    async afterSteps(cluster) {
      if (!isAlways) return;
      await complete(cluster, cluster.node('n1'), 'write', { constant: true }, true);
      for (const step of FLUSH) await take(cluster, step);
    },
  });
  return { written, visible, largeFiles, foreignLinks };
}

async function cutoverControl(player: Player): Promise<Pick<Control, 'proposals' | 'suggestsBelowRaft'>> {
  let proposals = 1;
  function* draw(cluster: Cluster): Generator<Step> {
    yield* START;
    yield { on: 'n1', op: 'cutover' };
    const committed = yield* commitProposals(cluster, MOST_PROPOSALS + 1);
    if (cluster.history.cutoverTerm === null) yield { on: 'n1', op: 'cutover', retry: true, patient: true };
    if (cluster.history.cutoverTerm !== null) proposals = committed;
    yield { on: 'n1', op: 'write', retry: true, patient: true };
  }
  const showsValue = valueFinder();
  const filesWithSecrets: boolean[] = [];
  const { violation } = await player.play({ title: '', steps: [], draw }, {
    stepsOnly: true,
    observe(sample, cluster) {
      if (sample.place === 'files') filesWithSecrets.push(showsValue(sample, cluster, true));
    },
  });
  const leaksInEntry = violation?.property === 'no-plaintext' && violation.entry !== undefined;
  const hasCleanFiles = filesWithSecrets.length > 0 && !filesWithSecrets.includes(true);
  return { proposals, suggestsBelowRaft: leaksInEntry && hasCleanFiles };
}
