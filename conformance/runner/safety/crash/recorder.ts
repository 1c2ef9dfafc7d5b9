/** Plays a scenario under strace, and collects the states that a crash can leave. */
import { realpathSync, rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { SafetyDeclaration } from '../../../protocol/safety.js';
import { CRASH_KINDS, NODE_IDS, type CrashKind, type NodeId } from '../../../suite/safety/scenario.js';
import { underStrace } from '../../process/strace.js';
import type { Directories } from '../../scenarios/directories.js';
import type { Channel, Connect, Connection, Response } from '../adapter/connection.js';
import { Play, type Script } from '../cases/play.js';
import { Violation } from '../oracle/properties.js';
import type { Disk } from './disk.js';
import { FileSystem, NotModelled, type Change } from './file-system.js';
import { digestAt, firstDifference, shownPath, type Image, type Images } from './image.js';
import { appends, describe, type Request } from './operations.js';
import { shapeOf } from './selection.js';
import type { CrashState, Occasion, Recording } from './state.js';
import { STRACE_FLAGS, TraceFile } from './trace.js';

/** strace slows an adapter down, so its timeouts are so many times as long. */
const SLOWER = 4;
/** The adapter is restarted when its trace is this long. */
const LONGEST_TRACE = 128 << 20;
/** A background thread may be ahead of the trace for a moment, so a difference counts only after these retries. */
const [RETRIES, RETRY_MS] = [40, 25];
/** A larger file is searched for plaintext only in the states that are checked. */
const LARGE_FILE = 1 << 20;

export interface RecorderOptions {
  readonly command: readonly string[];
  readonly connect: Connect;
  readonly directories: Directories;
  readonly slow: number;
}

export interface Recorded { readonly recording: Recording; readonly states: readonly CrashState[] }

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

  /** @param stepsOnly without the recovery @throws NotModelled, NotDriven, Interrupted; Violation without any crash */
  async record(script: Script, stepsOnly: boolean): Promise<Recorded> {
    const { directories, slow } = this.#options;
    if (!this.#connection.isOpen || (this.#trace?.bytesRead ?? 0) > LONGEST_TRACE) await this.close();
    const { safety } = await this.#connection.hello();
    this.#trace ??= new TraceFile(this.#file);
    // strace names files by their real paths.
    const root = join(realpathSync(directories.root), basename(directories.next()));
    const recording = { script: { ...script, ends: undefined }, root, replies: [] };
    const channel = new TracedChannel(this.#connection, this.#trace, recording, { safety, stepsOnly, slow });
    try {
      await channel.play.run();
      const { untested } = channel.play.result(null);
      if (untested !== null) throw new NotModelled(untested);
      return { recording, states: channel.states };
    } catch (error) {
      if (error instanceof Violation || error instanceof NotModelled) await this.close();
      throw error;
    } finally {
      await this.#connection.reset();
      rmSync(root, { recursive: true, force: true });
    }
  }

  async close(): Promise<void> {
    await this.#connection.close();
    this.#trace?.close();
    this.#trace = undefined;
    rmSync(this.#file, { force: true });
  }
}

/** The directory of one node after one system call, or after the reply. */
interface Moment {
  readonly victim: NodeId;
  readonly live: Images;
  readonly images: ReadonlyMap<CrashKind, Image>;
  /** The number of changes that the request has made so far. */
  readonly changes: number;
  readonly isAfterReply: boolean;
  readonly isFirstStart: boolean;
  readonly leaks: boolean;
}

/** Passes the requests of one scenario on, and follows the trace after each. */
class TracedChannel implements Channel {
  readonly isOpen = true;
  readonly play: Play;
  readonly states: CrashState[] = [];
  readonly #connection: Connection;
  readonly #trace: TraceFile;
  readonly #recording: Recording;
  readonly #files: FileSystem;
  readonly #slow: number;
  readonly #kinds: readonly CrashKind[];
  /** The generation in which each node has last started. */
  readonly #generations = new Map<NodeId, number>();
  /** The nodes that have stored or applied an entry. */
  readonly #withData = new Set<NodeId>();
  #live: Images = { n1: new Map(), n2: new Map(), n3: new Map() };

  constructor(
    connection: Connection, trace: TraceFile, recording: Recording,
    { safety, stepsOnly, slow }: { safety: SafetyDeclaration; stepsOnly: boolean; slow: number },
  ) {
    this.#connection = connection;
    this.#trace = trace;
    this.#recording = recording;
    this.#files = new FileSystem(recording.root, NODE_IDS);
    this.#slow = Math.max(slow, 1);
    this.#kinds = safety.syncs === true ? CRASH_KINDS : ['process-crash'];
    this.play = new Play(this, safety, recording.root, recording.script, { stepsOnly });
  }

  async request(op: string, args: Readonly<Record<string, unknown>>, id?: string): Promise<Response> {
    const request = { op, args, id } as Request;
    const occasion = this.#occasionOf(request);
    const first = this.#live;
    const reply = await this.#connection.request(op, args, id);
    if ('stopped' in reply) return reply;
    this.#recording.replies.push(reply);

    const [changes, moments] = await this.#follow(request.id);
    const changed = new Set(moments.map(({ victim }) => victim));
    if (this.#putsDataAtStake(request, changed.has(request.id))) this.#withData.add(request.id);
    // What the reply has promised must survive too, even if nothing was written: a compaction gives up the log.
    if (op !== 'read') changed.add(request.id);
    for (const victim of changed) moments.push(this.#momentOf(victim, changes.length, true));
    this.#addStates(occasion, first, changes, moments);
    return reply;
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
  async #follow(asked: NodeId): Promise<[Change[], Moment[]]> {
    const changes: Change[] = [];
    const moments: Moment[] = [];
    for (let retries = 0; ; retries += 1) {
      for (const call of this.#trace.newCalls()) {
        for (const change of this.#files.apply(call)) {
          const victim = change.disk as NodeId;
          changes.push(change);
          if (!change.isSync) this.#live = { ...this.#live, [victim]: this.#diskOf(victim).image() };
          moments.push({ ...this.#momentOf(victim, changes.length, false), leaks: this.#leaks(change) });
        }
      }
      const [difference] = [...new Set([asked, ...moments.map(({ victim }) => victim)])].flatMap((id) => {
        const path = firstDifference(join(this.#recording.root, id), this.#live[id]);
        return path === undefined ? [] : `${shownPath(path) || 'the directory'} of ${id}`;
      });
      if (difference === undefined) return [changes, moments];
      if (retries >= RETRIES * this.#slow) {
        throw new NotModelled(`${difference} differs from what the system calls have written (a memory map?)`);
      }
      await sleep(RETRY_MS);
    }
  }

  #diskOf(id: NodeId): Disk {
    return this.#files.disks.get(id) as Disk;
  }

  #leaks({ disk, path, isSync }: Change): boolean {
    const data = this.#live[disk as NodeId].get(path)?.data;
    return !isSync && data !== undefined && data.length <= LARGE_FILE && this.play.cluster.search.isLeakInFile(data);
  }

  #momentOf(victim: NodeId, changes: number, isAfterReply: boolean): Moment {
    const images = new Map(this.#kinds.map((kind) =>
      [kind, kind === 'process-crash' ? this.#live[victim] : this.#diskOf(victim).image(kind)]));
    const isFirstStart = !this.#withData.has(victim);
    return { victim, live: this.#live, images, changes, isAfterReply, isFirstStart, leaks: false };
  }

  /** An image that several moments leave counts once, at the first. A process crash outranks a power loss. */
  #addStates(request: Occasion, first: Images, changes: readonly Change[], moments: readonly Moment[]): void {
    const { cluster } = this.play;
    const hasSecrets = cluster.history.writes.some(({ secret }) => secret);
    const seen = new Set<string>();
    for (const kind of this.#kinds) {
      for (const { victim, live, images, changes: count, isAfterReply, isFirstStart, leaks } of moments) {
        const image = images.get(kind) as Image;
        const files = [...image.keys()].map((path) => [path, digestAt(image, path)]);
        const key = JSON.stringify([victim, isAfterReply, files]);
        if (seen.has(key)) continue;
        seen.add(key);

        const isCrash = kind === 'process-crash';
        const done = changes.slice(0, count).filter(({ disk }) => disk === victim);
        const next = changes.slice(count).find(({ disk, isSync }) => disk === victim && !(isCrash && isSync));
        const { snapshot, generation } = cluster.node(victim);
        const context = [
          request.operation, isCrash, isAfterReply, isFirstStart, leaks, cluster.history.cutoverTerm !== null,
          hasSecrets, snapshot !== null, generation,
        ];
        this.states.push({
          request, victim, kind, image, live, isFirstStart, leaks, syncedData: images.get('names-kept') ?? image,
          after: isAfterReply ? undefined : done.at(-1)?.words, before: next?.words,
          shape: shapeOf(context, image, [first[victim], this.#live[victim]], done),
        });
      }
    }
  }
}
