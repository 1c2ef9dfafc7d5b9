/** Plays a scenario under strace, and collects the states that a crash can leave. */
import { realpathSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { SafetyDeclaration } from '../../protocol/safety.js';
import { type NodeId } from '../suite/scenario.js';
import { NODE_IDS } from '../../protocol/safety.js';
import { underStrace } from '../../driver/process/strace.js';
import type { Directories } from '../../driver/directories.js';
import type { Channel, Connect, Connection, Response } from '../adapter/connection.js';
import { closeAllNodes, Play, type Played, type Script } from '../cases/play.js';
import { newlyCounted, Violation } from '../oracle/properties.js';
import { PAGE } from './content.js';
import type { Disk } from './disk.js';
import { FileSystem, type Change } from './file-system.js';
import { firstDifference, shownPath, type Images } from './image.js';
import { lossesOf, statesOf, type Course, type Moment } from './moments.js';
import { appends, describe, type Request } from './operations.js';
import { caseOf, crashCaseId, type CrashState, type Occasion, type Recording } from './state.js';
import { NotModelled, STRACE_FLAGS, TraceFile } from './trace.js';

/** strace slows an adapter down, so its timeouts are so many times as long. */
const SLOWER = 4;
/** The adapter is restarted when its trace is this long. */
const LONGEST_TRACE = 128 << 20;
/** A background thread may be ahead of the trace for a moment, so a difference counts only after these retries. */
const [RETRIES, RETRY_MS] = [40, 25];
/** A write is searched for plaintext with so many bytes on each side, since a value may come in several writes. */
const AROUND_A_WRITE = 256;

export interface RecorderOptions {
  readonly command: readonly string[];
  readonly connect: Connect;
  readonly directories: Directories;
  readonly slow: number;
}

export interface Recorded {
  readonly recording: Recording;
  readonly states: readonly CrashState[];
  /** About so much memory is in use while any of the states is. */
  readonly bytes: number;
  /** The moments inside requests at which a changed memory map hides some states. */
  readonly hidden: number;
  /** A write through a memory map was counted as synced, since the same request synced its file. */
  readonly hasAssumedOrder: boolean;
}

export class Recorder {
  readonly #options: RecorderOptions;
  readonly #file: string;
  readonly #connection: Connection;
  #trace: TraceFile | undefined;

  constructor(options: RecorderOptions) {
    const { command, connect, directories, slow } = options;
    this.#options = options;
    this.#file = directories.next();
    this.#connection = connect({ target: underStrace(STRACE_FLAGS, this.#file, command), slow: slow * SLOWER });
  }

  /**
   * @param stepsOnly without the recovery
   * @param deselected the crash cases whose states are left out
   * @throws NotModelled, FailedRecording, NotDriven, Interrupted; a Violation that strace may have caused
   */
  async record(script: Script, stepsOnly: boolean, deselected: ReadonlySet<string> = new Set()): Promise<Recorded> {
    const { directories, slow } = this.#options;
    if (!this.#connection.isOpen || (this.#trace?.bytesRead ?? 0) > LONGEST_TRACE) await this.close();
    const { safety } = await this.#connection.hello();
    this.#trace ??= new TraceFile(this.#file);
    // strace names files by their real paths.
    const root = join(realpathSync(directories.root), basename(directories.next()));
    const recording = { script: { ...script, ends: undefined }, root, space: directories.space, replies: [] };
    const channel = new TracedChannel(this.#connection, this.#trace, recording,
      { safety, stepsOnly, slow, deselected });
    try {
      await channel.play.run();
      const atReset = await closeAllNodes(this.#connection, null);
      if (atReset !== null) throw newlyCounted(atReset);
      return channel.recorded;
    } catch (error) {
      directories.space.throwIfCauseOf(error);
      if (error instanceof Violation || error instanceof NotModelled) {
        await this.close(error instanceof Violation && error.property === 'no-halt');
      }
      // strace slows a store down, so only a lack of progress may be its doing.
      const isOfStore = error instanceof Violation && !error.hung && error.property !== 'progress';
      throw isOfStore ? new FailedRecording(error, channel.play.result(error)) : error;
    } finally {
      directories.space.measure();
      rmSync(root, { recursive: true, force: true });
    }
  }

  async close(isAfterHalt = false): Promise<void> {
    await this.#connection.close(isAfterHalt);
    this.#trace?.close();
    this.#trace = undefined;
    rmSync(this.#file, { force: true });
  }
}

/** A scenario that has passed before violates a property while it is recorded, without any crash. */
export class FailedRecording extends NotModelled {
  readonly violation: Violation;
  readonly played: Played;

  constructor(violation: Violation, played: Played) {
    super(`it fails under strace without a crash: ${violation.message}`);
    this.violation = violation;
    this.played = played;
  }
}

interface ChannelOptions {
  readonly safety: SafetyDeclaration;
  readonly stepsOnly: boolean;
  readonly slow: number;
  readonly deselected: ReadonlySet<string>;
}

/** Passes the requests of one scenario on, and follows the trace after each. */
class TracedChannel implements Channel {
  readonly isOpen = true;
  readonly play: Play;
  readonly #states: CrashState[] = [];
  readonly #connection: Connection;
  readonly #trace: TraceFile;
  readonly #recording: Recording;
  readonly #files: FileSystem;
  readonly #slow: number;
  readonly #syncs: boolean;
  readonly #deselected: ReadonlySet<string>;
  /** The generation in which each node has last started. */
  readonly #generations = new Map<NodeId, number>();
  /** The nodes that have stored or applied an entry. */
  readonly #withData = new Set<NodeId>();
  #live: Images = { n1: new Map(), n2: new Map(), n3: new Map() };
  /** The directories as they were last compared with the real ones. */
  #compared = this.#live;
  #earlier: Course['earlier'] = new Map();
  #bytes = 0;
  #hidden = 0;

  constructor(
    connection: Connection, trace: TraceFile, recording: Recording,
    { safety, stepsOnly, slow, deselected }: ChannelOptions,
  ) {
    this.#connection = connection;
    this.#trace = trace;
    this.#recording = recording;
    this.#files = new FileSystem(recording.root, NODE_IDS);
    this.#slow = Math.max(slow, 1);
    this.#syncs = safety.syncs === true;
    this.#deselected = deselected;
    this.play = new Play(this, safety, recording.root, recording.script, { stepsOnly });
  }

  get recorded(): Recorded {
    const { hasAssumedOrder } = this.#files.maps;
    const counts = { bytes: this.#bytes, hidden: this.#hidden };
    return { recording: this.#recording, states: this.#states, ...counts, hasAssumedOrder };
  }

  async request(op: string, args: Readonly<Record<string, unknown>>, id?: string): Promise<Response> {
    const request = { op, args, id } as Request;
    const occasion = this.#occasionOf(request);
    const first = this.#live;
    const reply = await this.#connection.request(op, args, id);
    if ('stopped' in reply) return reply;
    this.#recording.replies.push(reply);

    for (const disk of this.#files.disks.values()) disk.allowWriteback();
    const [changes, moments] = await this.#follow(occasion);
    const uncertain = this.#files.maps.endRequest();
    const changed = new Set([...moments.map(({ victim }) => victim), ...uncertain.keys() as Iterable<NodeId>]);
    if (this.#putsDataAtStake(request, changed.has(request.id))) this.#withData.add(request.id);
    // What the reply has promised must survive too, even if nothing was written: a compaction gives up the log.
    if (op !== 'read' && op !== 'digest') changed.add(request.id);
    for (const victim of changed) moments.push(this.#momentOf(occasion, victim, changes.length, null));

    const earlier = this.#earlier;
    const course = { request: occasion, first, last: this.#live, changes, earlier, moments, uncertain };
    const { states, hidden } = statesOf({ ...course, contextOf: (victim) => this.#contextOf(victim) });
    for (const state of states) if (!this.#deselected.has(caseOf(state))) this.#states.push(state);
    this.#hidden += hidden;
    const made = changes.filter(({ isSync }) => !isSync).map((one) => [`${one.disk}/${one.path}`, one.words] as const);
    if (made.length > 0) this.#earlier = new Map([...earlier, ...made]);
    return reply;
  }

  #contextOf(victim: NodeId): unknown[] {
    const { history } = this.play.cluster;
    const { snapshot, generation } = this.play.cluster.node(victim);
    return [history.cutoverTerm !== null, history.writes.some(({ secret }) => secret), snapshot !== null, generation];
  }

  #occasionOf(request: Request): Occasion {
    const node = this.play.cluster.node(request.id);
    const isUpgrade = (this.#generations.get(node.id) ?? node.generation) !== node.generation;
    if (request.op === 'open') this.#generations.set(node.id, node.generation);
    return {
      recording: this.#recording, number: this.#recording.replies.length, node: node.id, steps: this.play.stepsBegun,
      ...describe(request, node, isUpgrade),
    };
  }

  #putsDataAtStake(request: Request, hasWritten: boolean): boolean {
    const { log, applied } = this.play.cluster.node(request.id);
    if (request.op === 'apply') return log.slice(applied, Number(request.args.to)).some(({ data }) => data.length > 0);
    const stores = appends(request) && this.play.cluster.declared.ownLog === true;
    return hasWritten && (stores || request.op === 'snapshot.install');
  }

  /** Reads the trace until the model equals the real directories. @throws NotModelled */
  async #follow(occasion: Occasion): Promise<[Change[], Moment[]]> {
    const asked = occasion.node;
    const changes: Change[] = [];
    const moments: Moment[] = [];
    const readTrace = (): number => {
      for (const call of this.#trace.newCalls()) {
        for (const change of this.#files.changesOf(call)) {
          changes.push(change);
          this.#bytes += change.written === undefined ? 0 : change.written.length + PAGE;
          this.#updateLive();
          const moment = this.#momentOf(occasion, change.disk as NodeId, changes.length, this.#files.moment);
          moments.push({ ...moment, leak: this.#leakOf(change) });
        }
      }
      return changes.length;
    };
    for (let retries = 0; ; retries += 1) {
      const difference = this.#adoptMaps(readTrace) ? this.#difference([asked, ...moments.map(({ victim }) => victim)])
        : 'a mapped file keeps changing while all nodes are idle';
      if (difference === undefined) return [changes, moments];
      if (retries >= RETRIES * this.#slow) throw new NotModelled(difference);
      await sleep(RETRY_MS);
    }
  }

  /**
   * Reads the mapped files into the model. Their content belongs to this moment only if two reads agree, and no traced
   * change lies between them.
   *
   * @param readTrace applies the new system calls, and returns the number of changes so far
   */
  #adoptMaps(readTrace: () => number): boolean {
    const { maps } = this.#files;
    const changesBefore = readTrace();
    const first = maps.read();
    if (first === null || first.size === 0) return first !== null;
    const second = maps.read();
    const agree = second?.size === first.size
      && [...first].every(([file, { digest }]) => second.get(file)?.digest === digest);
    if (!agree || readTrace() !== changesBefore) return false;
    for (const [file, content] of first) this.#bytes += PAGE * content.pagesUnlike(file.content).length;
    maps.adopt(first);
    this.#updateLive();
    return true;
  }

  #updateLive(): void {
    this.#live = { n1: this.#diskOf('n1').image(), n2: this.#diskOf('n2').image(), n3: this.#diskOf('n3').image() };
  }

  #difference(nodes: readonly NodeId[]): string | undefined {
    for (const id of new Set(nodes)) {
      const path = firstDifference(join(this.#recording.root, id), this.#live[id], this.#compared[id]);
      if (path !== undefined) {
        return `${shownPath(path) || 'the directory'} of ${id} differs from what the traced system calls have written`;
      }
      this.#compared = { ...this.#compared, [id]: this.#live[id] };
    }
    return undefined;
  }

  #diskOf(id: NodeId): Disk {
    return this.#files.disks.get(id) as Disk;
  }

  #leakOf({ disk, written }: Change): Moment['leak'] {
    if (written === undefined) return undefined;
    const { file, offset, length } = written;
    const from = Math.max(offset - AROUND_A_WRITE, 0);
    const what = this.play.cluster.search.leakInFile(file.content.slice(from, length + 2 * AROUND_A_WRITE));
    return what === null ? undefined : { what, isNameless: this.#diskOf(disk as NodeId).pathOf(file) === undefined };
  }

  #momentOf({ operation }: Occasion, victim: NodeId, changes: number, call: number | null): Moment {
    const isSelected = (losesPower: boolean): boolean => !this.#deselected.has(crashCaseId(losesPower, operation));
    const withPowerLoss = this.#syncs && isSelected(true);
    // A power loss is compared with the process crash at its moment.
    const losses = withPowerLoss || isSelected(false) ? lossesOf(this.#diskOf(victim), withPowerLoss) : [];
    const isFirstStart = !this.#withData.has(victim);
    return { victim, live: this.#live, losses, changes, call, isFirstStart, leak: undefined };
  }
}
