/**
 * One node of the reference, driven as the models have it: a replica and its leader side, over a disk and stores in memory. Every step is an
 * operation of src/node; what it comes to is read off the node, and said in the words of the models.
 */
import { Refusal } from '../../../src/base/errors.js';
import { registrationPayload } from '../../../src/base/fsm-entries.js';
import { deriveNodeId, raftIndex } from '../../../src/base/ids.js';
import type { LogEntry } from '../../../src/base/log-entry.js';
import type { CallerClass } from '../../../src/6E-2/caller-classes.js';
import { designOf, type Design } from '../../../src/node/design.js';
import { Leader } from '../../../src/node/leader.js';
import { Replica, type ReplicaPorts } from '../../../src/node/replica.js';
import { replicaPaths } from '../../../src/node/replica-paths.js';
import type { Rules } from '../../../src/node/rules.js';
import type { Snapshot } from '../../../src/node/state-machine.js';
import { FaultyDisk } from '../../../src/ports/files-faulty.js';
import { MemoryStores } from '../../../src/ports/store-memory.js';
import { clock, kek, NEXT, RAFT, random, sound } from '../../support/replica-logs.js';
import { showing } from '../../support/shown-parts.js';
import { BEFORE, entryOf, indexOf, KEYS, leaseOf, stateOf, termOf, WRITE } from './entries.js';
import type { Kind } from './cores.js';
import { localKey, type Caller, type CallState, type Entry, type Local, type Status } from './states.js';

/** A step of one node. The last four are what its environment does to it. */
export type Step =
  | { readonly does: 'take' | 'admit' | 'cancel'; readonly caller: Caller }
  | { readonly does: 'begin' | 'expire'; readonly call: number }
  /** `rotated`: the key that a cutover entry names is not active any more when the entry is applied. */
  | { readonly does: 'step'; readonly call: number; readonly rotated: boolean }
  | { readonly does: 'apply' | 'restart' | 'crash-in-apply' }
  | { readonly does: 'install'; readonly snapshot: Snapshot; readonly log: readonly Entry[]; readonly term: number }
  | { readonly does: 'lead' | 'follow'; readonly term: number }
  | { readonly does: 'append'; readonly at: number; readonly entry: Entry };

/** What of a state a model leaves out, and who may propose there. */
export interface View {
  readonly callers: readonly Caller[];
  /** Behind the append nothing of a call matters any more (`StepsMatter` of the models). */
  readonly stepsMatter: boolean;
  readonly answers: boolean;
  /** Does it matter whether the caller of an unfinished call still waits? */
  readonly waits: boolean;
  /** Does it matter where the log is cut off? */
  readonly cuts: boolean;
}

const CLASSES: Readonly<Record<Caller, CallerClass>> = { write: 'client-write', lease: 'lease-renewal', admin: 'storage-cutover' };
const DIRECTORY = '/node';

/** The operations of a design, the payload that its state machine was given last, and whether the next cutover entry names a key that was rotated. */
export interface Watched { readonly design: Design; given: Uint8Array | null; rotated: boolean }

/** Another model covers the registration of writers. So there is no row here, and a node that wraps counts as registered (6E-2/writer-registered). */
export function watchedOperations(rules: Rules, dropped: (base: Design) => Partial<Design>): Watched {
  const base = designOf(rules);
  const change = { countsAsRegistered: () => true, ...dropped(base) };
  const { cutoverKey, faultAtAppend } = { ...base, ...change };
  const { openEntry } = designOf(rules, change);
  const watched: Watched = {
    given: null, rotated: false,
    design: showing(designOf(rules, {
      ...change,
      // The rotation itself is a matter of the model of keys. At the append nothing is wrong with the entry.
      cutoverKey: (atBegin, now) => watched.rotated ? NEXT : cutoverKey(atBegin, now),
      faultAtAppend: (...facts) => watched.rotated ? null : faultAtAppend(...facts),
      // What stands in front of the log of a model is no part of the question.
      openEntry: (entry, dispatch) => entry.index <= BEFORE ? sound.openEntry(entry, { ...dispatch, boundary: sound.dispatchBoundary(raftIndex(0n)) }) : openEntry(entry, dispatch),
    }), { machine: (machine) => {
      const apply = machine.apply.bind(machine);
      machine.apply = (payload) => {
        watched.given = payload;
        return apply(payload);
      };
    } }),
  };
  return watched;
}

interface Call { readonly name: string; readonly number: number; entry: number; term: number }

export class CoreNode {
  readonly #watched: Watched;
  readonly #view: View;
  readonly #disk = new FaultyDisk();
  readonly #stores = new MemoryStores();
  #storeFails = false;
  #replica!: Replica;
  #leader!: Leader;
  #starts = 0;
  #term = 1;
  #log: readonly Entry[] = [];
  /** The log is cut off up to here, where the model looks at that. */
  #base = 0;
  #status: Status = 'runs';
  #callers = new Map<string, Caller>();
  #calls: Call[] = [];
  /** It was to die in a place that it did not come to: what it is now says nothing. */
  astray = false;
  /** What is left of the calls of earlier starts. */
  #ended: Readonly<Record<number, Omit<CallState, 'on'>>> = {};

  private constructor(watched: Watched, view: View) {
    this.#watched = watched;
    this.#view = view;
  }

  /** A node that has the keys and, in the first term of the model, leads or follows. */
  static async start(watched: Watched, view: View, leads: boolean): Promise<CoreNode> {
    const node = new CoreNode(watched, view);
    await node.#open();
    await node.#replica.append([KEYS]);
    if (leads) await node.#leader.lead(termOf(1));
    else await node.#replica.append([entryOf({ t: 1, f: 'empty' }, 0)]);
    await node.#applyTo(0);
    return node;
  }

  get snapshot(): Snapshot {
    return this.#replica.takeSnapshot();
  }

  /** Does it. What the node refuses leaves it as it was. */
  async take(step: Step): Promise<void> {
    try {
      await this.#take(step);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
    }
  }

  async #take(step: Step): Promise<void> {
    switch (step.does) {
      case 'take':
        for (const dekId of [RAFT, NEXT]) this.#replica.sealing.applied(registrationPayload({ dekId, fullNodeId: deriveNodeId('core'), localEpoch: this.#replica.sealing.epochs.raft }));
        this.#callers.set((await this.#leader.propose(CLASSES[step.caller], WRITE)).ticket, step.caller);
        return;
      case 'admit': return this.#wrote(await this.#leader.admit(this.#ticketOf(step.caller)));
      case 'cancel': return this.#leader.cancel(this.#ticketOf(step.caller));
      case 'begin': {
        const { call, answer } = await this.#leader.begin();
        // One that is answered at once has changed nothing, and is remembered where answers are looked at.
        if (answer === null || this.#view.answers) this.#calls.push({ name: call, number: step.call, entry: 0, term: answer === null ? 0 : this.#term });
        return;
      }
      case 'step': {
        const call = this.#callOf(step.call);
        this.#watched.rotated = step.rotated;
        const { entry } = await this.#leader.step(call.name);
        this.#watched.rotated = false;
        if (entry === null) return;
        this.#wrote(entry);
        [call.entry, call.term] = [this.#log.length, this.#term];
        return;
      }
      case 'expire':
        await this.#leader.expire(this.#callOf(step.call).name);
        return;
      case 'apply': return this.#apply();
      case 'restart': return this.#restart();
      case 'crash-in-apply': return this.#crashInApply();
      case 'install': {
        await this.#replica.installSnapshot(step.snapshot);
        const [to, last] = [Number(step.snapshot.index) - BEFORE, Number(this.#replica.last) - BEFORE];
        this.#log = [...step.log.slice(0, to), ...this.#log.slice(to, last)];
        this.#term = step.term;
        if (this.#view.cuts) this.#base = to;
        return;
      }
      case 'lead':
        this.#wrote(await this.#leader.lead(termOf(step.term)));
        this.#term = step.term;
        return;
      case 'follow':
        await this.#leader.follow(termOf(step.term));
        this.#term = step.term;
        return;
      case 'append':
        await this.#replica.append([entryOf(step.entry, step.at)]);
        this.#log = [...this.#log.slice(0, step.at - 1), step.entry];
        return;
    }
  }

  async #open(): Promise<void> {
    const { fsm } = replicaPaths(DIRECTORY);
    const openStore: ReplicaPorts['openStore'] = async (path) => {
      const store = await this.#stores.open(path);
      return path !== fsm ? store : {
        get: (key) => store.get(key), rows: (from, to) => store.rows(from, to), close: () => store.close(),
        batch: (changes, options) => this.#storeFails ? Promise.reject(Object.assign(new Error('the process dies here'), { code: 'EIO' })) : store.batch(changes, options),
      };
    };
    this.#replica = await Replica.open(this.#watched.design, { files: this.#disk, openStore, clock, random, sync: false }, { directory: DIRECTORY, raftId: 'core', kek });
    this.#leader = await Leader.open(this.#watched.design, this.#replica, `${this.#starts += 1}.`);
  }

  async #applyTo(index: number): ReturnType<Replica['apply']> {
    this.#replica.commit(indexOf(index));
    return await this.#replica.apply();
  }

  /** The next entry. Whether sealed bytes reached the state machine is seen at what it was given. */
  async #apply(): Promise<void> {
    this.#watched.given = null;
    const form = this.#log[this.#applied]?.f;
    const { results, halted } = await this.#applyTo(this.#applied + 1);
    if (halted !== null) this.#status = 'halted';
    else if (this.#watched.given?.[0] === 0x01) this.#status = 'fed';
    else if (results.at(-1)?.outcome === 'skip' && form !== 'empty' && form !== 'none') this.#status = 'lost';
  }

  async #restart(): Promise<void> {
    const { calls } = await this.state();
    // What has not been told by now is never told.
    this.#ended = Object.fromEntries(Object.entries(calls).map(([number, call]) => [number, { ...call, phase: 'over', answer: call.answer === 'none' ? 'unknown' : call.answer }]));
    [this.#calls, this.#callers] = [[], new Map()];
    this.#stores.crash();
    try {
      await this.#open();
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      this.#status = 'refused';
      return;
    }
    // It meets again what it has applied.
    const { results, halted } = await this.#applyTo(this.#applied);
    const leases = this.#log.slice(0, this.#applied).flatMap(({ f }, at) => f === 'lease' ? [leaseOf(at + 1)] : []);
    this.#status = halted !== null ? 'halted' : results.some(({ index, outcome }) => outcome === 'apply' && index > BEFORE) ? 'twice'
      : this.#replica.state().leaseMs < (leases.at(-1) ?? 0n) ? 'forgot' : 'runs';
  }

  /** It dies between the two durable writes of the next entry, in either order of the two. */
  async #crashInApply(): Promise<void> {
    if (this.#watched.design.durableOrder() === 'sidecar-first') this.#storeFails = true;
    else this.#disk.fail('create', 1, 'EIO');
    const { halted } = await this.#applyTo(this.#applied + 1);
    this.#storeFails = false;
    this.#disk.heal();
    this.astray = halted?.refusal.reason !== 'store-failure' && halted?.refusal.reason !== 'write-failed';
    if (!this.astray) await this.#restart();
  }

  #wrote(entry: LogEntry): void {
    this.#log = [...this.#log, stateOf(entry)];
  }

  #ticketOf(caller: Caller): string {
    const found = this.#leader.state().tickets.find(({ ticket, state }) => state === 'accepted' && this.#callers.get(ticket) === caller);
    if (found === undefined) throw new Error(`nothing of ${caller} waits`);
    return found.ticket;
  }

  #callOf(number: number): Call {
    const found = this.#calls.findLast((call) => call.number === number);
    if (found === undefined) throw new Error(`there is no call ${number} on this node`);
    return found;
  }

  get #applied(): number {
    return Number(this.#replica.applied) - BEFORE;
  }

  // What it says of itself

  async state(): Promise<Local> {
    const { callers, stepsMatter, answers, waits } = this.#view;
    const { design } = this.#watched;
    const { role, hold, inFlight, tickets } = this.#leader.state();
    const ofUsers = tickets.filter(({ ticket }) => design.sourceTag(CLASSES[this.#callers.get(ticket) ?? 'write']) === 'user');
    const accepted = tickets.filter(({ state }) => state === 'accepted');
    const counted = inFlight > (design.countedFrom() === 'acceptance' ? ofUsers.filter(({ state }) => state === 'accepted').length : 0);
    const last = Math.max(0, ...ofUsers.filter(({ state }) => state === 'admitted').map(({ index }) => Number(index)));
    const recorded = Number(this.#replica.recorded);
    const calls = await Promise.all(this.#calls.map(async ({ name, number, entry, term }): Promise<readonly (readonly [number, Omit<CallState, 'on'>])[]> => {
      const { phase, answer } = await this.#leader.poll(name);
      const over = phase === 'idle' || (!stepsMatter && entry !== 0);
      if (over && !answers) return [];
      const told = answers || waits ? answer?.is ?? 'none' : 'none';
      return [[number, { phase: phase === 'idle' ? 'over' : phase, entry, term: answers ? term : 0, answer: told }]];
    }));
    return {
      node: {
        log: this.#log, base: this.#base, applied: this.#applied, recorded: recorded === 0 ? 0 : recorded - BEFORE, term: this.#term, leads: role === 'leader', wraps: this.#replica.sealing.on,
        waiting: Object.fromEntries(callers.flatMap((caller) => {
          const own = accepted.find(({ ticket }) => this.#callers.get(ticket) === caller);
          return own === undefined ? [] : [[caller, own.sealed ? 'sealed' : 'plain']];
        })),
        counted: counted && last !== 0 ? last - BEFORE : 0,
        hold: hold === null ? 0 : this.#calls.find(({ name }) => name === hold)?.number ?? -1, status: this.#status,
      },
      calls: { ...(answers ? this.#ended : {}), ...Object.fromEntries(calls.flat()) },
    };
  }
}

/** The nodes of one design. */
export const coreNodes = (watched: Watched, view: View): Kind<Local, CoreNode> => ({ start: (leads) => CoreNode.start(watched, view, leads), key: localKey });
