/** Plays scenarios that end in a crash, so that counterexamples with crash states shrink and replay like all others. */
import { join } from 'node:path';
import { UsageError } from '../../../../spec/common/errors.js';
import type { SafetyDeclaration } from '../../../protocol/safety.js';
import { shrink } from '../../../shared/faults/shrink.js';
import { NODE_IDS, type CrashPoint } from '../../../suite/safety/scenario.js';
import { requireStrace } from '../../process/strace.js';
import type { Connection } from '../adapter/connection.js';
import { Player, type Played, type PlayOptions, type Script } from '../cases/play.js';
import { Violation, withoutIds } from '../oracle/properties.js';
import { NotModelled } from './file-system.js';
import { writeImage } from './image.js';
import { Recorder, type Recorded, type RecorderOptions } from './recorder.js';
import { restartFrom, rewind } from './restart.js';
import { Selection } from './selection.js';
import { crashWords, lossWords, lostPaths, pointOf, type CrashState } from './state.js';
import { STRACE_FLAGS } from './trace.js';

/** The most states that fit the crash point and are checked in shrinking, and the most other shapes in a replay. */
const [MOST_NAMED, MOST_OTHERS] = [12, 100];
/** So many restarts may be spent to find the file that lacked an fsync. */
const MOST_TRIES = 12;

/** @param option what needs it, as the user wrote it @throws UsageError that says what is needed */
export function requireTracing(option: string): void {
  requireStrace(option, STRACE_FLAGS);
}

/** @throws UsageError */
export function requireLogLoad(option: string, { loadsLog }: SafetyDeclaration): void {
  if (loadsLog === true) return;
  throw new UsageError(`${option}: expected an adapter that declares loadsLog, got one whose kit is older; run `
    + '"cutcheck init LANGUAGE DIR --profile safety" in a new directory, and replace your copy of the kit with its '
    + 'folder cutcheck; an adapter without a kit must answer log.load and log.read');
}

export class CrashPlayer {
  readonly recorder: Recorder;
  /** Not traced. It restarts the nodes. */
  readonly connection: Connection;
  readonly #player: Player;

  constructor(connection: Connection, options: RecorderOptions) {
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
      return { ...played, untested: `crash states: ${error.message}` };
    }
    const candidates = candidatesOf(recorded, crash, options.stepsOnly === true);
    for (const state of candidates) {
      const { violation } = await restartFrom(state, this.connection);
      if (violation !== null && !isHarmless(state, violation)) return await this.tell(state, violation, options);
    }
    const { recording } = recorded;
    const { play } = await rewind(recording, Infinity, safety, this.connection, { ...options, stepsOnly: true });
    const played = play.result(null);
    const untested = candidates.length > 0 ? null : `crash states: the steps leave none in "${crash.during}"`;
    return { ...played, scenario: { ...played.scenario, crash }, untested };
  }

  /** The counterexample of a state. With `onFrame`, it takes the time to find out which fsync was missing. */
  async tell(state: CrashState, violation: Violation, { onFrame }: PlayOptions = {}): Promise<Played> {
    const { victim, request: { recording, number, steps } } = state;
    const { safety } = await this.connection.hello();
    const lost = onFrame === undefined ? lostPaths(state) : await this.#blame(state, violation);
    const { play } = await rewind(recording, number, safety, this.connection, { ...onFrame && { onFrame } });
    const refuses = violation.message.startsWith(`${victim} halts at its start`);
    const outcome = refuses ? `${victim} then refuses to start` : 'all nodes restart';
    play.cluster.events.push(...lossWords(state, lost), outcome);
    await play.tell(crashWords(state));
    const played = play.result(violation);
    return {
      ...played, scenario: { ...played.scenario, steps, crash: pointOf(state) }, recovery: [],
      saveCrashed(path) {
        for (const id of NODE_IDS) writeImage(join(path, id), id === victim ? state.image : state.live[id]);
      },
    };
  }

  /** The fewest paths whose loss fails in the same way. */
  async #blame(state: CrashState, violation: Violation): Promise<readonly string[]> {
    const paths = lostPaths(state);
    const failsWithout = async (lost: readonly string[]): Promise<boolean> => {
      const kept = [...state.live[state.victim]].filter(([path]) => !lost.includes(path));
      const image = new Map([...kept, ...[...state.image].filter(([path]) => lost.includes(path))]);
      if (lost.length === 0) return false;
      return (await restartFrom({ ...state, image }, this.connection)).violation?.kind === violation.kind;
    };
    return paths.length < 2 ? paths : await shrink(paths, failsWithout, MOST_TRIES);
  }
}

/** Before a node has its first entry, it has no data to lose. Plaintext is harmful at any time. */
export const isHarmless = (state: CrashState, { property }: Violation): boolean =>
  state.isFirstStart && property !== 'no-plaintext';

function candidatesOf({ states }: Recorded, crash: CrashPoint, onlyTheNamed: boolean): CrashState[] {
  const ofOperation = states.filter(({ request }) => request.operation === crash.during);
  const lastStep = ofOperation.at(-1)?.request.steps.length;
  const ofStep = ofOperation.filter(({ request }) => request.steps.length === lastStep);
  const named = ofStep.filter(({ victim, kind, after = '' }) =>
    victim === crash.on && kind === crash.kind && withoutIds(after) === withoutIds(crash.after ?? ''));
  if (onlyTheNamed) return named.slice(-MOST_NAMED);
  const others = new Selection(MOST_OTHERS);
  others.add(ofStep.filter((state) => !named.includes(state)));
  return [...named, ...others.states.slice(0, others.shapes.size)];
}
