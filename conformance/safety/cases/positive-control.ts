/**
 * The positive control of the search for plaintext. "No value was found" means something only in a place where a
 * plaintext value would have been found, and compression hides one.
 */
import { deflateRawSync } from 'node:zlib';
import type { SafetyDeclaration } from '../../protocol/safety.js';
import type { Step } from '../suite/scenario.js';
import type { Cluster } from '../cluster/cluster.js';
import { awaitingSnapshots } from '../cluster/own-schedule.js';
import type { Place } from '../oracle/coverage.js';
import { LONG_VALUE, VALUE_LENGTH, type Write, type WriteOptions } from '../oracle/history.js';
import { hasRoomForValues, type Sample } from '../oracle/search.js';
import { ValueIndex } from '../oracle/value-index.js';
import { BEFORE_THE_CONSTANT, FLUSH, START, WRITES } from './control-cases.js';
import type { Player, Script } from './play.js';
import type { SnapshotSchedule } from './snapshot-schedule.js';

/** What the positive control has shown. */
export interface Visibility {
  /** The places that had any bytes. */
  readonly written: ReadonlySet<Place>;
  /** The places, and the sources of files, in which a plaintext value would be found. */
  readonly visible: ReadonlySet<string>;
  /** The places in which that also holds for a long value, once encryption is on. */
  readonly visibleLong: ReadonlySet<Place>;
  readonly largeFiles: ReadonlySet<string>;
  readonly foreignLinks: ReadonlySet<string>;
  /** For `visible` and `visibleLong`: the violation, such as a halt, that ended the run which was to fill the set. */
  readonly violations: { readonly visible?: string | undefined; readonly visibleLong?: string | undefined };
}

/** Why the control has shown nothing about a place, if a violation ended it first. */
export function earlyEndOf({ visible, visibleLong, violations }: Visibility, place: Place): string | null {
  if (visible.has(place) && visibleLong.has(place)) return null;
  const violation = visible.has(place) ? violations.visibleLong : violations.visible;
  return violation === undefined ? null : `the positive control ended early: ${violation}`;
}

/** Together, so many short values are as long as the least that counts as room for values in a file. */
const SHORT_VALUES = 64;

/** Finds the writes so far whose values a sample shows. */
export function valueFinder(): (sample: Sample, cluster: Cluster) => Write[] {
  const values = new ValueIndex();
  let indexed = 0;
  return ({ bytes }, { history: { writes } }) => {
    for (const write of writes.slice(indexed)) if (!write.constant) values.add(write);
    indexed = writes.length;
    return values.find(bytes).map(({ write }) => write);
  };
}

const entropyOf = (bytes: Buffer): number => deflateRawSync(bytes, { level: 1 }).length;

export class PositiveControl implements Visibility {
  readonly written = new Set<Place>();
  readonly visible = new Set<string>();
  readonly visibleLong = new Set<Place>();
  readonly largeFiles = new Set<string>();
  readonly foreignLinks = new Set<string>();
  readonly violations: { visible?: string | undefined; visibleLong?: string | undefined } = {};
  readonly #player: Pick<Player, 'play'>;
  readonly #schedule: SnapshotSchedule;

  constructor(player: Pick<Player, 'play'>, schedule: SnapshotSchedule) {
    this.#player = player;
    this.#schedule = schedule;
  }

  /** @throws NotDriven, Interrupted */
  async run({ encryption, encryptsState }: SafetyDeclaration): Promise<Visibility> {
    const isAlways = encryption === 'always';
    if (!isAlways) await this.#findPlaintextValues(encryption === 'by-configuration' ? 0 : undefined);
    await this.#weighLongConstant((sample) => {
      this.visibleLong.add(sample.place);
      if (isAlways) this.#noteVisible(sample);
    });
    if (isAlways) this.violations.visible = this.violations.visibleLong;
    if (isAlways && encryptsState && this.written.has('files')) await this.#weighShortConstants();
    return this;
  }

  /** The search must find a value that was written while encryption was off. */
  async #findPlaintextValues(generation: number | undefined): Promise<void> {
    const valuesIn = valueFinder();
    this.violations.visible = await this.#play({ steps: WRITES, generation }, [], (sample, cluster) => {
      if (valuesIn(sample, cluster).length > 0) this.#noteVisible(sample);
    });
  }

  /**
   * A store that always encrypts has no such value, and any store may compress long values only once it encrypts. So a
   * constant value must add as many incompressible bytes as it has, which shows that nothing compresses it on its way.
   */
  async #weighLongConstant(onVisible: (sample: Sample) => void): Promise<void> {
    const entropyBefore = new Map<string, number>();
    const writes = [{ constant: true, long: true }];
    const steps = BEFORE_THE_CONSTANT;
    this.violations.visibleLong = await this.#play({ steps }, writes, (sample, _, isAfterStart) => {
      const name = `${sample.place} ${sample.source}`;
      const entropy = entropyOf(sample.bytes);
      const before = entropyBefore.get(name) ?? 0;
      if (!isAfterStart) entropyBefore.set(name, Math.max(before, entropy));
      else if (entropy - before >= 0.9 * LONG_VALUE) onVisible(sample);
    });
  }

  /**
   * Some files get only short values, such as the tables of an engine with a value log. A short value is smaller than
   * its header and tag, so growth alone shows nothing. But without compression, constant values add as many
   * incompressible bytes as random ones.
   */
  async #weighShortConstants(): Promise<void> {
    const length = SHORT_VALUES * VALUE_LENGTH;
    const ofRandom = await this.#growthOfFiles({});
    for (const [source, growth] of await this.#growthOfFiles({ constant: true })) {
      const saved = (ofRandom.get(source) ?? Infinity) - growth;
      if (growth >= 0.9 * length && Math.abs(saved) <= 0.3 * length) this.visible.add(`file ${source}`);
    }
  }

  /** By source, the incompressible bytes that short values add to all files of that source. */
  async #growthOfFiles(options: WriteOptions): Promise<Map<string, number>> {
    const before = new Map<string, Sample>();
    const after = new Map<string, Sample>();
    const writes = Array.from({ length: SHORT_VALUES }, () => options);
    await this.#play({ steps: START }, writes, (sample, _, isAfterStart) => {
      const longest = isAfterStart ? after : before;
      const part = `${sample.where} ${sample.offset}`;
      const isLongest = sample.bytes.length >= (longest.get(part)?.bytes.length ?? 0);
      if (sample.place === 'files' && isLongest) longest.set(part, sample);
    });
    const growth = new Map<string, number>();
    for (const [part, { source, bytes }] of after) {
      const added = entropyOf(bytes) - entropyOf(before.get(part)?.bytes ?? Buffer.alloc(0));
      growth.set(source, (growth.get(source) ?? 0) + added);
    }
    return growth;
  }

  #noteVisible({ place, source }: Sample): void {
    this.visible.add(place);
    if (place === 'files') this.visible.add(`file ${source}`);
  }

  /**
   * Plays the first steps. If there are writes, they follow, and the store then flushes them.
   *
   * @returns the message of the violation that has ended the run, if one has
   */
  async #play(
    { steps, generation }: Pick<Script, 'steps' | 'generation'>, writes: readonly WriteOptions[],
    observe: (sample: Sample, cluster: Cluster, isAfterStart: boolean) => void,
  ): Promise<string | undefined> {
    const paced = (some: readonly Step[], cluster: Cluster): Iterable<Step> =>
      this.#schedule === 'own' ? awaitingSnapshots(some, cluster) : some;
    let isAfterStart = false;
    function* draw(cluster: Cluster): Generator<Step> {
      yield* paced(steps, cluster);
      if (writes.length === 0) return;
      for (const node of cluster.nodes) cluster.searchFiles(node, true);
      isAfterStart = true;
      for (const options of writes) yield { on: 'n1', op: 'write', retry: true, patient: true, ...options };
      yield* paced(FLUSH, cluster);
    }
    const { foreignLinks, violation } = await this.#player.play({ title: '', steps: [], generation, draw }, {
      stepsOnly: true,
      onlyObserves: true,
      observe: (sample, cluster) => {
        const { place, source, bytes } = sample;
        if (bytes.length > 0) this.written.add(place);
        if (place === 'files' && hasRoomForValues(bytes)) this.largeFiles.add(source);
        observe(sample, cluster, isAfterStart);
      },
    });
    for (const link of foreignLinks) this.foreignLinks.add(link);
    return violation?.message;
  }
}
