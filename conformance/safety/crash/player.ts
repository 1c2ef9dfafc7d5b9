/** Plays scenarios that end in a crash, so that counterexamples with crash states shrink and replay like all others. */
import { join } from 'node:path';
import { UsageError } from '../../../spec/common/errors.js';
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { type CrashPoint, type NodeId } from '../suite/scenario.js';
import { NODE_IDS } from '../../protocol/safety.js';
import { NotDriven } from '../../driver/process/sessions.js';
import { requireStrace } from '../../driver/process/strace.js';
import { ProtocolError, type Connection } from '../adapter/connection.js';
import type { HaltWatch } from '../cases/halt-watch.js';
import { Player, type Played, type PlayOptions, type Script } from '../cases/play.js';
import { BAD_SECOND_START, secondStartWords } from '../cases/second-start.js';
import type { Excused } from '../oracle/excuses.js';
import { Violation, withoutIds } from '../oracle/properties.js';
import { writeImage, type Image } from './image.js';
import { findMissingFsyncs, lossWords, NO_BLAME, type Blame } from './missing-fsyncs.js';
import { FailedRecording, Recorder, type Recorded, type RecorderOptions } from './recorder.js';
import { releaseLocks, restartFrom, rewind, type Restarted } from './restart.js';
import { Selection } from './selection.js';
import { crashWords, pointOf, weakerStates, type CrashState } from './state.js';
import { NotModelled, STRACE_FLAGS } from './trace.js';

/** The most states that fit the crash point and are checked in shrinking, and the most other shapes in a replay. */
const [MOST_NAMED, MOST_OTHERS] = [12, 100];

/** @param option what needs it, as the user wrote it @throws UsageError that says what is needed */
export function requireTracing(option: string): void {
  requireStrace(option, STRACE_FLAGS);
}

/** @throws UsageError */
export function requireLogLoad(option: string, { loadsLog }: SafetyDeclaration): void {
  if (loadsLog === true) return;
  throw new UsageError(`${option}: expected an adapter that declares loadsLog, got one whose kit is older; run `
    + '"cutcheck init LANGUAGE DIR --profile safety" in a new directory, and replace your copy of the kit with its '
    + 'folder cutcheck; an adapter without a kit must declare it, and answer log.load and log.read');
}

/** What a scenario with a crash needs, and this run lacks. @param command null for an adapter in this process */
export function lackedForCrash(command: readonly string[] | null, { loadsLog }: SafetyDeclaration): string | undefined {
  if (command === null) return 'an adapter in a process of its own, which strace can trace';
  if (loadsLog !== true) return 'loadsLog, which a newer kit has';
  try {
    requireTracing('strace');
    return undefined;
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
}

/** What further restarts show about a failure. */
interface Diagnosis extends Blame {
  /** After a refused start: what came of a second one, in words. */
  readonly secondStart: readonly string[];
}

export const NO_DIAGNOSIS: Diagnosis = { ...NO_BLAME, secondStart: [] };

export class CrashPlayer {
  readonly recorder: Recorder;
  /** Not traced. It restarts the nodes. */
  readonly connection: Connection;
  readonly #player: Player;
  readonly #watch: HaltWatch | undefined;

  /** @param watch gets the halts of the restarts that only study a failure */
  constructor(connection: Connection, options: RecorderOptions, watch?: HaltWatch) {
    this.#watch = watch;
    this.recorder = new Recorder(options);
    this.connection = connection;
    this.#player = new Player(connection, options.directories);
  }

  /**
   * Records the steps anew, and checks the states of the last step with the named operation. So it does not matter if
   * background threads shift the system calls, or if the store is repaired. With `stepsOnly`, as in shrinking, it
   * checks only the states that fit the crash point.
   *
   * @throws NotDriven, Interrupted
   */
  async play(script: Script, options: PlayOptions = {}): Promise<Played> {
    const { crash, ...plain } = script;
    if (crash === undefined) return await this.#player.play(script, options);
    const { safety } = await this.connection.hello();
    let recorded: Recorded;
    try {
      recorded = await this.recorder.record(plain, true);
    } catch (error) {
      if (!(error instanceof NotModelled || error instanceof Violation)) throw error;
      const played = await this.#player.play(plain, { ...options, stepsOnly: true });
      if (played.violation === null && error instanceof FailedRecording) return error.played;
      const excused: Excused[] = error instanceof Violation ? [{ excuse: 'strace', got: error.message }] : [];
      return { ...played, excused, untested: `crash states: ${error.message}` };
    }
    const candidates = candidatesOf(recorded, crash, options.stepsOnly === true);
    let undriven: [CrashState, NotDriven] | undefined;
    const excused: Excused[] = [];
    for (const state of candidates) {
      const result = await this.restart(state);
      if (result instanceof NotDriven) undriven ??= [state, result];
      else if (result.violation === null || result.isHarmless) {
        excused.push(...result.excused);
        await releaseLocks(result, this.connection);
      } else {
        if (undriven?.[1] instanceof ProtocolError) throw undriven[1];
        const diagnosis = options.onFrame === undefined ? NO_DIAGNOSIS : await this.diagnose(state, result);
        return await this.tell(state, result, diagnosis, options);
      }
    }
    if (undriven !== undefined) {
      return { ...await this.tell(undriven[0], null, NO_DIAGNOSIS, options), problem: undriven[1].message };
    }
    const { recording } = recorded;
    const { play } = await rewind(recording, Infinity, safety, this.connection, { ...options, stepsOnly: true });
    const played = play.result(null);
    const untested = candidates.length > 0 ? null : `crash states: the steps leave none in "${crash.during}"`;
    return { ...played, scenario: { ...played.scenario, crash }, untested, excused, crashStates: candidates.length };
  }

  /** A bad reply after a crash says nothing about other states, so it is a result. @throws Interrupted */
  async restart(state: CrashState, refuser?: NodeId): Promise<Restarted | NotDriven> {
    try {
      return await restartFrom(state, this.connection, refuser);
    } catch (error) {
      if (!(error instanceof NotDriven)) throw error;
      await this.connection.close();
      return error;
    }
  }

  /** A restart that only studies a failure. Null: a reply is impossible. @throws ProtocolError, Interrupted */
  async study(state: CrashState, refuser?: NodeId): Promise<Restarted | null> {
    const result = await this.restart(state, refuser);
    if (result instanceof ProtocolError) throw result;
    if (result instanceof NotDriven) return null;
    if (result.violation !== null && !result.isHarmless && this.#watch?.isNew(result.violation) === true) {
      this.#watch.see(await this.tell(state, result, NO_DIAGNOSIS));
    }
    return result;
  }

  /** The weakest crash at the same moment that violates the same property. It is the closest to the cause. */
  async weakest(state: CrashState, failed: Restarted): Promise<[CrashState, Restarted]> {
    for (const weaker of weakerStates(state)) {
      const result = await this.study(weaker);
      if (result === null || result.isHarmless) continue;
      if (result.violation?.property === failed.violation?.property) return [weaker, result];
    }
    return [state, failed];
  }

  async diagnose(state: CrashState, { violation, refusal }: Restarted): Promise<Diagnosis> {
    if (violation?.hung === true) return NO_DIAGNOSIS;
    // An fsync that only turns the failure into another one is no repair, so the synced state must pass.
    const passes = async (image: Image): Promise<boolean> =>
      (await this.study({ ...state, image }))?.violation === null;
    const blame = await findMissingFsyncs(state, passes);
    return { ...blame, secondStart: refusal?.at === 'first' ? await this.#startAgain(state, refusal.node) : [] };
  }

  async #startAgain(state: CrashState, node: NodeId): Promise<string[]> {
    const result = await this.study(state, node);
    if (result === null) return [BAD_SECOND_START];
    const { violation, refusal } = result;
    return [secondStartWords(violation, refusal?.node === node && refusal.at === 'first')];
  }

  /** The steps that lead to a state. @param result null: the adapter gave a bad reply */
  async tell(
    state: CrashState, result: Restarted | null, { secondStart, ...blame }: Diagnosis, { onFrame }: PlayOptions = {},
  ): Promise<Played> {
    const { recording, number, steps } = state.request;
    const { safety } = await this.connection.hello();
    const { play } = await rewind(recording, number, safety, this.connection, { ...onFrame && { onFrame } });
    play.cluster.events.push(...lossWords(state, blame), outcomeWords(state, result?.refusal), ...secondStart);
    await play.tell(crashWords(state));
    const played = play.result(result?.violation ?? null);
    // The recovery may meet a known leak that the steps have not.
    const { knownLeaks } = recording.script;
    return {
      ...played, scenario: { ...played.scenario, steps, crash: pointOf(state), ...knownLeaks && { knownLeaks } },
      recovery: [], saveCrashed: crashedWriter(state),
    };
  }
}

function outcomeWords({ leak }: CrashState, refusal: Restarted['refusal']): string {
  if (leak?.isNameless === true) return 'the blocks of that file stay on the disk';
  if (refusal === undefined) return 'all nodes restart';
  if (refusal.at === 'first') return `${refusal.node} then refuses to start`;
  const start = refusal.at === 'upgrade' ? 'to start in its next generation' : 'its next start, after new writes';
  return `all nodes restart, and ${refusal.node} later refuses ${start}`;
}

/** It keeps the images, and not the recording. */
const crashedWriter = ({ victim, image, live }: CrashState) => (path: string): void => {
  for (const id of NODE_IDS) writeImage(join(path, id), id === victim ? image : live[id]);
};

function candidatesOf({ states }: Recorded, crash: CrashPoint, onlyTheNamed: boolean): CrashState[] {
  const ofOperation = states.filter(({ request }) => request.operation === crash.during);
  const lastStep = ofOperation.at(-1)?.request.steps.length;
  const ofStep = ofOperation.filter(({ request }) => request.steps.length === lastStep);
  const isNamed = ({ victim, kind, after = '', afterWriteback }: CrashState): boolean =>
    victim === crash.on && kind === crash.kind && withoutIds(after) === withoutIds(crash.after ?? '')
    && afterWriteback === (crash.afterWriteback ?? false);
  // A counterexample may name a weaker crash whose image was listed at an earlier moment, under another name.
  const named = (ofStep.some(isNamed) ? ofStep : ofStep.flatMap(weakerStates)).filter(isNamed);
  if (onlyTheNamed) return named.slice(-MOST_NAMED);
  const others = new Selection(MOST_OTHERS);
  others.add(ofStep.filter((state) => !named.includes(state)));
  return [...named, ...[...others.take()].slice(0, others.shapes.size)];
}
