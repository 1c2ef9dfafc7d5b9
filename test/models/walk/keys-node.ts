/**
 * One node of the reference, driven as the model of keys has it: what is looked at are epochs, rows, marks, and the nonces that stand in the envelopes.
 */
import { viewEnvelope } from '../../../src/base/aead-envelope.js';
import { Refusal } from '../../../src/base/errors.js';
import { specFormats } from '../../../src/base/formats.js';
import { decodeRegistration } from '../../../src/base/fsm-entries.js';
import { classifyPayload } from '../../../src/base/fsm-dispatch.js';
import { localEpoch, narrowNodeId, proposalId, raftIndex, writeCount, type KeyId } from '../../../src/base/ids.js';
import { KeyStore } from '../../../src/base/key-store.js';
import type { LogEntry } from '../../../src/base/log-entry.js';
import { encodeNonce, NonceFactory } from '../../../src/base/nonce.js';
import { raftUnwrap, raftWrap } from '../../../src/base/raft-envelope.js';
import { decodeProposal, encodeProposal } from '../../../src/base/proposal-envelope.js';
import { ADMIN_PURPOSE, type AdminResponse } from '../../../src/6E-1/admin-messages.js';
import { ProposalWrapper } from '../../../src/6E-2/proposal-wrapper.js';
import { designOf, type Design } from '../../../src/node/design.js';
import { Leader } from '../../../src/node/leader.js';
import { replicaPaths } from '../../../src/node/replica-paths.js';
import { Replica } from '../../../src/node/replica.js';
import type { Rules } from '../../../src/node/rules.js';
import type { Snapshot } from '../../../src/node/state-machine.js';
import { nodeAead } from '../../../src/ports/aead-node.js';
import { FaultyDisk } from '../../../src/ports/files-faulty.js';
import { MemoryStores } from '../../../src/ports/store-memory.js';
import type { Store } from '../../../src/ports/store.js';
import { takeKeys } from '../../../src/repair/keys-first.js';
import { bootstrap, clock, cutover, dataKey, kek, n1, n2, NEXT, RAFT, random, registration, request, rotation, STORAGE, wrapped } from '../../support/replica-logs.js';
import type { Driven, Kind } from './cores.js';
import { keysKey, type KeysEntry, type KeysLocal, type KeysNodeState } from './keys-states.js';
import { SteppedInstall } from './stepped-install.js';

/** Registering and writing are a proposal and its append; `append` and `lead` are what the environment does. */
export type KeysStep =
  | { readonly does: 'apply' | 'restart' | 'lose-store' | 'register' | 'write' | 'lead' | 'continue-install' }
  | { readonly does: 'fetch'; readonly leader: KeysLocal }
  | { readonly does: 'append'; readonly entry: KeysEntry }
  | { readonly does: 'install'; readonly snapshot: Snapshot };

const DIRECTORY = '/node';
const KEYS = [RAFT, NEXT] as const;
const WRITE = request('w');

const keys = new KeyStore(nodeAead);
for (const id of KEYS) keys.set(id, dataKey(id));

// ── Entries ─────────────────────────────────────────────────────────────────────────────────────────────────

const idOf = (key: number): KeyId => key === 2 ? NEXT : RAFT;
const activeAfter = (log: readonly KeysEntry[]): KeyId => idOf(log.findLast(({ f }) => f === 'rotation')?.k ?? 1);

function payloadOf({ f, k, e }: KeysEntry, log: readonly KeysEntry[]): Uint8Array {
  const rowEpoch = log[0]?.e ?? e;
  switch (f) {
    case 'bootstrap': return bootstrap(e);
    // Another node proposes these two, n1. This one is n2.
    case 'rotation': return rotation(0x01, idOf(k), 2, rowEpoch);
    case 'cutover': return cutover(rowEpoch, activeAfter(log));
    case 'registration': return registration(e, idOf(k));
    case 'write': return WRITE;
    case 'empty': return new Uint8Array();
  }
}

/** The entry behind a log, with the nonce that the model has for it. What others seal has nonces of their own. */
function entryBehind(log: readonly KeysEntry[], entry: KeysEntry): LogEntry {
  const at = log.length + 1;
  const { f, k, e, c } = entry;
  // Each entry that another node appends begins a term. An entry that this node appends is of the term that its empty entry has begun.
  const own = f === 'registration' || c !== 0;
  const term = BigInt(own ? log.findLastIndex((one) => one.f === 'empty') + 1 : at);
  const payload = payloadOf(entry, log);
  const above = f !== 'empty' && log.some((one) => one.f === 'cutover');
  const seal = (id: KeyId, node: typeof n1, epoch: number, count: number): Uint8Array =>
    raftWrap(keys, id, encodeNonce({ nodeId16: narrowNodeId(node), localEpoch: localEpoch(epoch) }, writeCount(BigInt(count))), payload);
  const inner = c !== 0 ? seal(idOf(k), n2, e, c) : above && !own ? seal(activeAfter(log), n1, 1, at) : payload;
  return { index: raftIndex(BigInt(at)), term, type: 'normal', data: f === 'empty' ? payload : encodeProposal({ id: proposalId(BigInt(at)), payload: inner }) };
}

/** What the node has written, by the nonce in the envelope. */
function written(entry: LogEntry): KeysEntry {
  const { payload } = decodeProposal(entry.data);
  const envelope = payload[0] === 0x01 ? viewEnvelope(payload) : null;
  const plain = envelope === null ? payload : raftUnwrap(keys, payload);
  const kind = classifyPayload(plain) === 'registration' ? 'registration' : 'write';
  if (envelope === null) {
    if (kind === 'write') return { f: kind, k: 0, e: 0, c: 0 };
    const { dekId, localEpoch: epoch } = decodeRegistration(plain.subarray(1));
    return { f: kind, k: KEYS.indexOf(dekId as typeof RAFT) + 1, e: epoch, c: 0 };
  }
  const nonce = Buffer.from(envelope.nonce);
  return { f: kind, k: KEYS.indexOf(envelope.keyId as typeof RAFT) + 1, e: nonce.readUInt16BE(2), c: Number(nonce.readBigUInt64BE(4)) };
}

/** The fields of a leader's reply that `takeKeys` reads. */
function resyncReply({ node: { held, row }, log }: KeysLocal): AdminResponse<'ResyncSidecar'> {
  const ids = [STORAGE, ...KEYS.filter((_id, at) => held[at] !== -1)];
  const rows = [[STORAGE, log[0]?.e ?? 0], [RAFT, row[0]], [NEXT, row[1]]] as const;
  const { PURPOSE_STORAGE, PURPOSE_RAFT } = ADMIN_PURPOSE;
  const reply: Partial<AdminResponse<'ResyncSidecar'>> = {
    wrappedDeksById: new Map(ids.map((id) => [id, wrapped(id)])),
    purposesById: new Map(ids.map((id) => [id, id === STORAGE ? PURPOSE_STORAGE : PURPOSE_RAFT])),
    writerRegistryForCaller: new Map(rows.filter(([, epoch]) => epoch !== -1)),
  };
  return reply as AdminResponse<'ResyncSidecar'>;
}

// ── The node ────────────────────────────────────────────────────────────────────────────────────────────────

/** The decisions of one node, which also tell what no state of a node says. */
class Watch {
  readonly design: Design;
  counted = 0;
  compared = false;

  constructor(rules: Rules, dropped: (base: Design) => Partial<Design>) {
    const base = designOf(rules);
    const change = dropped(base);
    const { countsAsRegistered } = { ...base, ...change };
    const counting = (): void => { this.counted += 1; };
    class Counting extends NonceFactory {
      override next(): Uint8Array {
        const nonce = super.next();
        counting();
        return nonce;
      }
    }
    const watching: Partial<Design> = {
      ...change,
      countsAsRegistered: (compared) => {
        this.compared = compared;
        return countsAsRegistered(compared);
      },
      formats: { ...specFormats, nonceFactory: (pin) => {
        this.counted = 0;
        return new Counting(pin);
      } },
    };
    this.design = designOf(rules, watching);
  }
}

/** The keys under which a load knows that it has registered: its wrapper is asked for each row that could raise its epoch. */
function registeredUnder({ sealing }: Replica): readonly KeyId[] {
  const found: KeyId[] = [];
  const { isRegistered } = ProposalWrapper.prototype;
  ProposalWrapper.prototype.isRegistered = function (dekId) {
    const is = isRegistered.call(this, dekId);
    if (is) found.push(dekId);
    return is;
  };
  void sealing.epochAhead;
  ProposalWrapper.prototype.isRegistered = isRegistered;
  return found;
}

export class KeysNode implements Driven<KeysLocal, KeysStep> {
  readonly astray = false;
  readonly #watch: Watch;
  readonly #disk = new FaultyDisk();
  readonly #stores = new MemoryStores();
  #replica!: Replica;
  #leader!: Leader;
  #store!: Store;
  #log: readonly KeysEntry[] = [];
  #logStore!: Store;
  #install!: SteppedInstall;
  /** The active key when the last install began. */
  #keyAtInstall = 0;
  /** The epoch of the load before, where that had a key. */
  #before = -1;
  #keyBefore = 0;
  /** What it was when a start was refused. */
  #refused: KeysNodeState | null = null;

  private constructor(watch: Watch) {
    this.#watch = watch;
  }

  static async start(rules: Rules, dropped: (base: Design) => Partial<Design>): Promise<KeysNode> {
    const node = new KeysNode(new Watch(rules, dropped));
    await node.#open();
    return node;
  }

  get snapshot(): Snapshot {
    return this.#replica.takeSnapshot();
  }

  async take(step: KeysStep): Promise<void> {
    try {
      await this.#take(step);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
    }
  }

  async #take(step: KeysStep): Promise<void> {
    const next = BigInt(this.#log.length + 1);
    switch (step.does) {
      case 'append':
        await this.#leader.follow(next);
        await this.#replica.append([entryBehind(this.#log, step.entry)]);
        this.#log = [...this.#log, step.entry];
        return;
      case 'lead':
        await this.#leader.lead(next);
        this.#log = [...this.#log, { f: 'empty', k: 0, e: 0, c: 0 }];
        return;
      case 'apply':
        this.#replica.commit(raftIndex(this.#replica.applied + 1n));
        await this.#replica.apply();
        return;
      case 'restart': return this.#restart();
      case 'lose-store': return this.#restart(() => this.#stores.remove(replicaPaths(DIRECTORY).fsm));
      case 'register': return this.#propose('registration', null);
      case 'write': return this.#propose('client-write', WRITE);
      case 'fetch': return takeKeys(this.#replica.applier, resyncReply(step.leader));
      case 'install':
        this.#keyAtInstall = this.#replica.sealing.raftKey;
        return this.#install.begin(step.snapshot);
      case 'continue-install': return this.#install.next();
    }
  }

  async #propose(caller: 'registration' | 'client-write', data: Uint8Array | null): Promise<void> {
    const { ticket } = await this.#leader.propose(caller, data);
    this.#log = [...this.#log, written(await this.#leader.admit(ticket))];
  }

  async #open(): Promise<void> {
    const { fsm, log } = replicaPaths(DIRECTORY);
    const openStore = async (path: string): Promise<Store> => {
      const store = await this.#stores.open(path);
      if (path === fsm) this.#store = store;
      if (path === log) this.#logStore = store;
      return store;
    };
    this.#replica = await Replica.open(this.#watch.design, { files: this.#disk, openStore, clock, random, sync: false }, { directory: DIRECTORY, raftId: 'n2', kek });
    this.#leader = await Leader.open(this.#watch.design, this.#replica);
    this.#install = new SteppedInstall(this.#replica, this.#logStore);
  }

  async #restart(lose = (): void => {}): Promise<void> {
    const { node } = await this.state();
    this.#stores.crash();
    lose();
    try {
      await this.#open();
      this.#before = node.active === 0 ? -1 : node.epoch;
      this.#keyBefore = node.active;
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      this.#refused = { ...node, leads: false, status: 'refused' };
    }
  }

  async state(): Promise<KeysLocal> {
    if (this.#refused !== null) return { node: this.#refused, log: this.#log };
    const { applied, cutover: inMemory, wrap, halted, sidecar, keys: held, epochs, registry } = this.#replica.state();
    const { step } = this.#install;
    // Until step 8, only the sidecar has the snapshot's cutover index.
    const recorded = step === 0 ? inMemory : sidecar?.cutover ?? 0n;
    const perKey = (value: (id: KeyId) => number | undefined): [number, number] => [value(RAFT) ?? -1, value(NEXT) ?? -1];
    const stored = (name: string): number => {
      const found = this.#store.get(new TextEncoder().encode(name));
      return found === null ? 0 : Number(Buffer.from(found).readBigUInt64BE());
    };
    const active = held.find((key) => key.purpose === 'raft' && key.active)?.id;
    // A registration of an epoch that no load has: it changes nothing, and whether it would have counted is told.
    this.#replica.sealing.applied(registration(0xffff));
    const registered = registeredUnder(this.#replica);
    return {
      node: {
        applied: Number(applied), stored: stored('applied'), base: Number(this.#replica.base), mark: stored('rows-mark'),
        row: perKey((id) => registry.find(({ dekId, fullNodeId }) => dekId === id && fullNodeId === n2)?.lastSeen),
        index: Number(sidecar?.index ?? 0n), active: active === undefined ? 0 : active === NEXT ? 2 : 1, held: perKey((id) => held.find((key) => key.id === id)?.epoch), recorded: Number(recorded),
        storage: held.find((key) => key.id === STORAGE)?.epoch ?? -1,
        epoch: epochs.raft, before: this.#before, counted: this.#watch.counted,
        registered: KEYS.flatMap((id, at) => registered.includes(id) ? [at + 1] : []), compared: this.#watch.compared,
        keyBefore: this.#keyBefore, step, activated: step !== 0 && (active ?? 0) !== this.#keyAtInstall,
        leads: this.#leader.state().role === 'leader', wraps: wrap, status: halted === null ? 'runs' : 'halted',
      },
      log: this.#log,
    };
  }
}

/** The nodes of one design. */
export const keysNodes = (rules: Rules, dropped: (base: Design) => Partial<Design>): Kind<KeysLocal, KeysNode> =>
  ({ start: () => KeysNode.start(rules, dropped), key: keysKey });
