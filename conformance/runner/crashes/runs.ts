/**
 * Crash points, one after the other: every crashable scenario is run with each named point armed for its first, second, …
 * passage, until the adapter says that it was not reached. Behind each crash the node is opened again, is held against
 * what a crash may leave, does the interrupted step again and goes on; its checks have to hold, and its states have to be
 * those of the uncrashed run.
 *
 * On real files the process dies; on a virtual disk the node does, alone, with the power and all that was not synced, and
 * with a part of it. At the first passage of each point in each operation it dies alone, and then once more on its way
 * back, at the first passage of each point there and with the power. On real files, where a death costs a process, it dies
 * once at each point in each operation, in the first scenario that gets there, when there is a virtual disk as well: the other
 * scenarios differ in what the node was at, and the crashes on the virtual disk have covered that.
 *
 * Several processes run side by side. The transcript of a run that held is not kept: there are thousands.
 */
import type { HelloReply } from '../../protocol/messages.js';
import { isTranscript, type Failure, type RunEvent } from '../../driver/events.js';
import { printable } from '../../../spec/common/text.js';
import { INVARIANTS } from '../../suite/scenarios/schema.js';
import { CrashClock, inOrderOf, type CrashProgress } from './clock.js';
import { firstDeparture, type Uncrashed } from './departure.js';
import { CrashRecovery } from './recovery.js';
import { brokenInvariants, isRefusedAfterCut } from '../excuses/published-design.js';
import type { Broken } from '../cluster/violation.js';
import type { Armed, Death, Disk, Stop } from '../cluster/nodes.js';
import { BROKEN_IN_A_ROW } from '../../driver/process/limits.js';
import type { ScenarioBatch } from '../plan/plan.js';
import { opOf, type Played } from '../cluster/played.js';
import { brokenFailure, verdictsOn } from '../scenarios/judgement.js';
import { brokeDown, playOnce, prepared, type Prepared } from '../scenarios/play-once.js';
import type { ScenarioContext } from '../scenarios/run.js';
import type { ScenarioVerdict } from '../excuses/scenario.js';
import { ScenarioAsked } from '../scenarios/ledger.js';
import { severityOf } from '../scenarios/severity.js';
import type { Sessions } from '../../driver/process/sessions.js';
import { unexpectedOf } from '../cluster/unexpected.js';

export interface CrashOptions {
  readonly batches: readonly ScenarioBatch[];
  readonly hello: HelloReply;
  /** The points that are armed. */
  readonly points: readonly string[];
  /** The ids of the checks that count. */
  readonly required: ReadonlySet<string>;
  /** Has this check failed in this case? */
  readonly hasFailed: (check: string, id: string) => boolean;
  readonly context: Omit<ScenarioContext, 'sessions' | 'probation'>;
  /** Sessions of a worker; what they tell goes to the listener. */
  readonly sessions: (onEvent: (event: RunEvent) => void) => Sessions;
  /** True: no further scenario is begun. */
  readonly enough: () => boolean;
  readonly workers?: number;
  /** So long crashes are made; left out: until all were. With it the scenarios come in an order that follows from the seed. */
  readonly forMs?: number;
  readonly seed: string;
  readonly onProgress?: (progress: CrashProgress) => void;
}

const WORKERS = 2;
const DEATHS: readonly Death[] = ['node', 'power', 'power-in-part'];
const withPower = (death: Death): string => death === 'node' ? '' : `+${death}`;
/** So many passages of one point, and more with every step and entry: what is still reached then is reached for ever. */
const PASSAGES = 50;
const PASSAGES_EACH = 10;

/** By node and point, the operations in which the node died, passage by passage. */
type Passed = Map<string, readonly string[]>;
/** The first passage in its operation. */
const isFirst = (operations: readonly string[], nth: number): boolean => operations.indexOf(operations[nth - 1] ?? '') === nth - 1;

/** The disks on which crashes are made. */
const disksOf = ({ caps }: HelloReply): Disk[] => (['virtual', 'dir'] as const).filter((disk) => caps.includes(`disk.${disk}`));

/** One scenario on one disk; `seen` settles with what was seen there, and with null where the crashes did not come to their end. */
interface Job { readonly batch: ScenarioBatch; readonly disk: Disk; readonly seen: Promise<Passed | null>; readonly told: (seen: Passed | null) => void; readonly before: Job | null }

function jobOf(batch: ScenarioBatch, disk: Disk, before: Job | null): Job {
  let told: Job['told'] = () => {};
  const seen = new Promise<Passed | null>((resolve) => { told = resolve; });
  return { batch, disk, seen, told, before };
}

/** What the crashes of one worker have in common with each other, and with those of the others. */
interface Work {
  readonly sessions: Sessions;
  readonly flush: (kept: boolean) => void;
  /** Has another worker failed, and with it the run? */
  readonly givenUp: () => boolean;
  /** Points and operations at which a process has died on real files. */
  readonly diedOnFiles: Set<string>;
  /** A crash was made. */
  readonly crashed: () => void;
}

/** Makes the crashes. So many scenarios were left, or not gone through, when the time was over. @throws NotDriven, Interrupted */
export async function runCrashes(options: CrashOptions): Promise<number> {
  const { forMs } = options;
  const all = options.batches.filter(({ loaded: { scenario } }) => scenario.crashable);
  const crashable = forMs === undefined ? all : inOrderOf(options.seed, all);
  const until = performance.now() + (forMs ?? Infinity);
  const isLate = (): boolean => performance.now() > until;
  const unfinished = new Set<ScenarioBatch>();
  const jobs: Job[] = [];
  for (const disk of disksOf(options.hello)) for (const batch of crashable) jobs.push(jobOf(batch, disk, jobs.find((job) => job.batch === batch) ?? null));
  const diedOnFiles = new Set<string>();
  const clock = new CrashClock(jobs.map(({ batch }) => batch), until, options.onProgress);
  let problem: unknown = null;
  await Promise.all(Array.from({ length: Math.min(options.workers ?? WORKERS, jobs.length) }, async () => {
    let buffer: RunEvent[] = [];
    const sessions = options.sessions((event) => {
      if (isTranscript(event)) buffer.push(event);
      else options.context.emit(event);
    });
    const flush = (kept: boolean): void => {
      if (kept) for (const event of buffer) options.context.emit(event);
      buffer = [];
    };
    try {
      for (let job = jobs.shift(); job !== undefined && problem === null && !options.enough(); job = jobs.shift()) {
        if (isLate()) {
          unfinished.add(job.batch);
          job.told(null);
          continue;
        }
        let seen: Passed | null = null;
        try {
          seen = await new Enumeration(prepared(job.batch, options.context.kek), job.disk, await job.before?.seen ?? null, options, { sessions, flush, givenUp: () => problem !== null || isLate(), diedOnFiles, crashed: () => { clock.tell(); } }).run();
        } finally {
          job.told(seen);
        }
        if (isLate()) unfinished.add(job.batch);
        clock.done(job.batch);
      }
      await sessions.close();
    } catch (error) {
      problem ??= error;
    } finally {
      await sessions.end();
    }
  }));
  if (problem !== null) throw problem;
  return unfinished.size;
}

/** The crashes of one scenario on one disk. */
class Enumeration {
  readonly #ready: Prepared;
  readonly #disk: Disk;
  readonly #options: CrashOptions;
  readonly #work: Work;
  /** What was seen on the disk before this one. */
  readonly #known: Passed | null;
  readonly #passed: Passed = new Map();
  /** The cases of single crashes that were not survived: a second one would say the same. */
  readonly #lost = new Set<string>();
  #brokenInARow = 0;
  /** That of the last play. */
  #directory = '';

  constructor(ready: Prepared, disk: Disk, known: Passed | null, options: CrashOptions, work: Work) {
    this.#ready = ready;
    this.#disk = disk;
    this.#known = known;
    this.#options = options;
    this.#work = work;
  }

  /** What was seen; null where it was given up. */
  run(): Promise<Passed | null> {
    return this.#enumerate().finally(() => this.#release([]));
  }

  async #enumerate(): Promise<Passed | null> {
    const { scenario } = this.#ready;
    const uncrashed = await this.#play(new ScenarioAsked(`${scenario.id}@uncrashed`), { play: { oneByOne: true } });
    this.#work.flush(this.#addFailures(uncrashed) || uncrashed.stopped !== null);
    if (uncrashed.stopped !== null) {
      const { kind, got } = uncrashed.stopped;
      // A scenario that its node does not get through anyway has been judged, and leaves nothing to be held against.
      if (kind === 'setup' && (await this.#play(new ScenarioAsked(`${scenario.id}@uncrashed`), {})).stopped?.kind === 'setup') return null;
      this.#settle(`${scenario.id}@uncrashed`, this.#onReplay({ failure: { kind, expected: 'the scenario to reach its end when entries are applied one by one', got } }));
      return null;
    }
    const without: Uncrashed = { played: uncrashed, broken: brokenInvariants(this.#ready.followed, uncrashed) };
    for (const death of this.#disk === 'virtual' ? DEATHS : DEATHS.slice(0, 1)) {
      for (const node of this.#mortals) {
        for (const point of this.#options.points) {
          if (this.#over) return null;
          await this.#passages(without, node, point, death);
        }
      }
    }
    if (this.#known !== null) return this.#passed;
    for (const node of this.#mortals) {
      for (const point of this.#options.points) {
        const operations = this.#passed.get(`${node} ${point}`) ?? [];
        for (const at of operations.keys()) {
          const first = this.#armed(node, point, at + 1, 'node');
          if (isFirst(operations, at + 1) && !this.#lost.has(this.#caseId(node, first))) await this.#twice(without, node, first);
        }
      }
    }
    return this.#over ? null : this.#passed;
  }

  /** A death, and a second one at the first passage of each point on the way back, of those that the node passes at all here. */
  async #twice(uncrashed: Uncrashed, node: string, first: Armed): Promise<void> {
    for (const point of this.#options.points) {
      if (this.#over) return;
      if (!this.#passed.get(`${node} ${point}`)?.length) continue;
      await this.#crash(uncrashed, node, first, this.#armed(node, point, 1, this.#disk === 'virtual' ? 'power' : 'node'));
    }
  }

  /** The nodes that die. */
  get #mortals(): ReadonlySet<string> {
    const { crashable, steps } = this.#ready.scenario;
    return new Set(Array.isArray(crashable) ? crashable : steps.flatMap(({ on }) => on));
  }

  get #over(): boolean {
    return this.#brokenInARow === BROKEN_IN_A_ROW || this.#work.givenUp();
  }

  /** So many passages, and no point is passed more often. */
  get #most(): number {
    const { scenario } = this.#ready;
    return PASSAGES + PASSAGES_EACH * (scenario.steps.length + Object.keys(scenario.entries).length);
  }

  async #passages(uncrashed: Uncrashed, node: string, point: string, death: Death): Promise<void> {
    const most = this.#most;
    const known = this.#known?.get(`${node} ${point}`) ?? [];
    const operations: string[] = [];
    if (death === 'node') this.#passed.set(`${node} ${point}`, operations);
    for (let nth = 1; nth <= most; nth += 1) {
      const seen = known[nth - 1];
      if (seen !== undefined && !this.#isNewOnFiles(`${point} ${seen}`)) continue;
      const op = await this.#crash(uncrashed, node, this.#armed(node, point, nth, death));
      if (op === null || this.#work.givenUp()) return;
      operations.push(op);
    }
    this.#settle(this.#caseId(node, this.#armed(node, point, most, death)), this.#onReplay({
      failure: { kind: 'answer', expected: `"${point}" to be reached fewer than ${most} times`, got: 'it is reached again and again', answer: { result: 'broken', reasons: [] } },
    }));
  }

  /** True if no node has died at this place on real files. It notes the place, since the caller lets a node die there next. */
  #isNewOnFiles(place: string): boolean {
    const { diedOnFiles } = this.#work;
    if (diedOnFiles.has(place)) return false;
    diedOnFiles.add(place);
    return true;
  }

  /** One crash, and with `again` one more on the way back. The operation in which the first one came; null: a point was not reached, or nothing more can be learned of it. */
  async #crash(uncrashed: Uncrashed, node: string, armed: Armed, again: Armed | null = null): Promise<string | null> {
    const { scenario } = this.#ready;
    const { point, nth, death } = armed;
    const id = this.#caseId(node, armed, again);
    const recovery = new CrashRecovery(uncrashed.played, again);
    const asked = new ScenarioAsked(id);
    const disarmed: { answer: Stop | { readonly reached: boolean } } = { answer: { reached: true } };
    const played = await this.#play(asked, {
      play: { recovery },
      before: (nodes) => nodes.arm(node, armed),
      after: async (play, { stopped }) => {
        if (recovery.at === null && stopped === null) disarmed.answer = await play.nodes.disarm(node);
      },
    });
    const answered = disarmed.answer;
    const unreached = recovery.at === null && played.stopped === null && 'reached' in answered && !answered.reached;
    if (unreached) {
      this.#work.flush(this.#addFailures(played));
      return null;
    }

    const broken = recovery.broken
      ?? (recovery.at === null ? null : firstDeparture(uncrashed, played, recovery.at.number));
    const verdicts: ScenarioVerdict[] = [];
    if (recovery.at === null) {
      const got = played.stopped?.got ?? ('got' in answered ? answered.got : `it reports that "${point}" was reached, and the node still runs`);
      const kind = played.stopped?.kind ?? ('kind' in answered ? answered.kind : 'answer');
      verdicts.push(...this.#onReplay({ failure: { kind, expected: `a crash on hit ${nth} of the crash point "${point}", or the answer that it was not reached`, got, answer: { result: 'broken', reasons: [] } } }));
    } else if (isRefusedAfterCut(this.#ready.followed, played)) {
      this.#excuseRefusal(id, played.stopped?.got ?? '');
    } else {
      verdicts.push(...this.#judged(recovery.completed(played), broken));
    }
    // What is broken without a crash is no matter of the crash.
    const before = new Set([
      ...this.#ready.batch.invariants.filter(({ invariant }) => uncrashed.broken.has(invariant)).map(({ id: check }) => check),
      ...[...uncrashed.played.verdicts].filter(([, failure]) => failure !== null).map(([slug]) => `${scenario.id}/${slug}`),
    ]);
    const survived = verdicts.every(({ check, failure }) => failure === null || before.has(check)) && broken === null;
    // Without its second crash, the play repeats the case of the first. It counts only if it fails this time.
    if (survived && recovery.unreached) {
      this.#work.flush(false);
      return null;
    }
    if (!survived) this.#lost.add(id);
    this.#options.context.emit({ type: 'crash', scenario: scenario.id, node, point: printable(point), nth, disk: this.#disk, power: death !== 'node', survived, case: id, ...(again !== null && { twice: true }) });
    this.#work.crashed();
    this.#work.flush(!survived);
    const where = recovery.at === null ? '' : ` during step ${recovery.at.number}`;
    const crash = `In this case, ${node} is made to crash at "${printable(point)}"${where}, and restarts.`;
    for (const event of survived ? [] : this.#options.context.record?.(id, scenario, played, verdicts) ?? []) {
      this.#options.context.emit(event.type === 'diagnosis'
        ? { ...event, title: `${event.title.replace(/\.$/, '')}. ${crash}` } : event);
    }
    this.#release(verdicts.filter(({ check }) => !before.has(check)));
    this.#options.context.ledger.settle(asked, verdicts);
    // A dead adapter must not cost hours.
    this.#brokenInARow = brokeDown(played) ? this.#brokenInARow + 1 : 0;
    if (this.#brokenInARow === BROKEN_IN_A_ROW) {
      this.#options.context.emit({ type: 'group-lost', group: id, detail: `${BROKEN_IN_A_ROW} runs in a row broke down, the last one with: ${played.stopped?.got ?? ''}` });
      return null;
    }
    return recovery.at === null ? null : opOf(recovery.at.step);
  }

  #excuseRefusal(id: string, got: string): void {
    for (const { id: check } of this.#ready.batch.ofCrashes) {
      const excused = { case: id, what: 'check', check, excuse: 'profile', kind: 'setup', got } as const;
      this.#options.context.emit({ type: 'excused', excused });
    }
  }

  /** A play without a crash may show a failure that the scenario's own play did not. True if it does. */
  #addFailures(played: Played): boolean {
    const { id } = this.#ready.scenario;
    const added = verdictsOn(this.#ready, played)
      .filter(({ check, failure }) => failure?.kind === 'answer' && !this.#options.hasFailed(check, id));
    this.#settle(id, added);
    return added.length > 0;
  }

  /** The checks again, and the replay. An invariant that is broken and not demanded here takes the rest of this run with it. */
  #judged(played: Played, broken: Broken | null): ScenarioVerdict[] {
    const { batch, scenario } = this.#ready;
    const replay = batch.invariants.find(({ invariant }) => invariant === 'I10');
    const ids = new Set(batch.checks.map(({ id }) => id));
    const all = verdictsOn(this.#ready, played);
    const watched = all.filter(({ check, failure }) => !ids.has(check) && failure !== null);
    const ofReplay = broken === null ? [] : this.#onInvariant({ failure: brokenFailure(broken, scenario) });
    const found = ofReplay.length > 0 ? [...watched.filter(({ check }) => check !== replay?.id), ...ofReplay] : watched;
    const exposes = found.some(({ check }) => !this.#options.required.has(check)) || (broken !== null && replay !== undefined && !this.#options.required.has(replay.id));
    const held = replay !== undefined && !found.some(({ check }) => check === replay.id) && played.stopped === null ? [{ check: replay.id, failure: null }] : [];
    // What both profiles demand of a crash stands for itself.
    const stopped: Failure | null = played.stopped === null ? null : {
      kind: played.stopped.kind, expected: 'a run that continues after its crash and ends as without it',
      got: played.stopped.got, ...unexpectedOf(played.stopped),
    };
    const ofCrashes = this.#onCrash({ failure: broken === null ? stopped : brokenFailure(broken, scenario) });
    return [...exposes ? [] : all.filter(({ check }) => ids.has(check)), ...found, ...held, ...ofCrashes];
  }

  /** On the replay, and on what a crash may leave. */
  #onReplay(verdict: Omit<ScenarioVerdict, 'check'>): ScenarioVerdict[] {
    return [...this.#onInvariant(verdict), ...this.#onCrash(verdict)];
  }

  #onCrash(verdict: Omit<ScenarioVerdict, 'check'>): ScenarioVerdict[] {
    return this.#ready.batch.ofCrashes.map(({ id }) => ({ check: id, ...verdict }));
  }

  #onInvariant(verdict: Omit<ScenarioVerdict, 'check'>): ScenarioVerdict[] {
    return this.#ready.batch.invariants.filter(({ invariant }) => INVARIANTS[invariant].clause === INVARIANTS.I10.clause).map(({ id }) => ({ check: id, ...verdict }));
  }

  async #play(asked: ScenarioAsked, more: Partial<Parameters<typeof playOnce>[2]>): Promise<Played> {
    this.#release([]);
    const context = { sessions: this.#work.sessions, directories: this.#options.context.directories };
    const once = { disk: this.#disk, sync: true, impatient: false, asked, ...more };
    const { played, directory } = await playOnce(this.#ready, context, once);
    this.#directory = directory;
    return played;
  }

  #release(verdicts: readonly ScenarioVerdict[]): void {
    const { context: { directories }, required } = this.#options;
    directories.release(this.#directory, severityOf(verdicts, (check) => required.has(check)));
  }

  #settle(id: string, verdicts: readonly ScenarioVerdict[]): void {
    if (verdicts.length > 0) this.#release(verdicts);
    this.#options.context.ledger.settle(new ScenarioAsked(id), verdicts);
  }

  #armed(node: string, point: string, nth: number, death: Death): Armed {
    return { point, nth, death, chance: `${this.#ready.scenario.id} ${node} ${point} ${nth}` };
  }

  #caseId(node: string, { point, nth, death }: Armed, again: Armed | null = null): string {
    const where = `${node === 'n1' ? '' : `${node}:`}${this.#disk === 'virtual' && death === 'node' ? 'virtual:' : ''}`;
    const then = again === null ? '' : `,${printable(again.point)}#${again.nth}${withPower(again.death)}`;
    return `${this.#ready.scenario.id}@${where}${printable(point)}#${nth}${withPower(death)}${then}`;
  }
}
