/**
 * The reference as a store of the profile `safety`. It keeps its own log, and encodes at the append.
 *
 * Stage 6E leaves five duties to the store around it, and this adapter does them: the first keys, the storage cutover,
 * a registration after each election, the keys of the leader before a snapshot install, and no cutover before all
 * nodes are upgraded.
 */
import { randomBytes } from 'node:crypto';
import { dirname } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { deserialize, serialize } from 'node:v8';
import type { Composition } from '../../../spec/rules.js';
import { hex } from '../../../src/base/bytes.js';
import { deriveNodeId } from '../../../src/base/ids.js';
import { designOf } from '../../../src/node/design.js';
import type { Snapshot } from '../../../src/node/kept-state.js';
import { encodePut, KeyValues } from '../../../src/node/key-values.js';
import { Replica } from '../../../src/node/replica.js';
import type { Rules } from '../../../src/node/rules.js';
import type { Aead } from '../../../src/ports/aead.js';
import type { Caller } from '../../protocol/leader-operations.js';
import { PROTOCOL } from '../../protocol/messages.js';
import type { OperationAnswer, OperationArgs, OperationName } from '../../protocol/operations.js';
import { bootstrap, lease, PURPOSES, rotation, SUB_TAGS } from '../../suite/oracle/entries.js';
import { NODE_IDS } from '../../protocol/safety.js';
import { Kek } from '../../../src/base/kek.js';
import type { Entry, NodeAdapter, NodeContext, Raft, StoreNode } from '../safety/node-adapter.js';
import type { OperationHandlers } from '../serve.js';
import { referenceAdapter } from './adapter.js';
import { compositions } from './designs/compositions.js';
import { always, never } from './designs/departures.js';
import { elastickvAdapter } from './elastickv.js';
import { bytes } from './handlers.js';
import type { OpenReplica } from './nodes.js';

const [STORAGE_KEY, FIRST_RAFT_KEY] = [1, 2];
const ignore = (): void => {};

/** The release before 6E-2: the repaired rules, without wrap and unwrap. */
const withoutWrap: Rules =
  { ...compositions.repaired, mustUnwrap: never, formAtAcceptance: () => 'plain', formIsDue: always };

/** @param syncs turns its fsyncs on. Only crash states can tell, and they cost time */
export function safetyReference(aead: Aead, composition: Composition, syncs = false): NodeAdapter {
  /** The nodes that run the earlier release. The capability check of a real cluster asks them. */
  const outdated = new Set<string>();
  const opener = (rules: Rules) => async (context: NodeContext): Promise<StoreNode> => {
    if (rules === withoutWrap) outdated.add(context.id);
    else outdated.delete(context.id);
    let replica: Replica<KeyValues> | undefined;
    const open: OpenReplica = async (design, ports, options) => {
      replica = await Replica.open(design, ports, { ...options, requests: (parts) => new KeyValues(design, parts) });
      return replica;
    };
    const adapter = composition === 'upstream' ? elastickvAdapter(aead, rules, { open })
      : referenceAdapter(aead, designOf(rules), { open });
    await adapter.hello({
      protocol: PROTOCOL, suite: '', digest: '', profile: 'repaired', seed: '', nodeIds: [...NODE_IDS],
      kek: hex(context.masterKey), dataRoot: dirname(context.directory),
    });
    const operations = adapter.operations as Required<OperationHandlers>;
    await operations.open({ disk: 'dir', directory: context.directory, sync: syncs }, context.id);
    const { applied } = await operations.state({}, context.id);
    return new ReferenceNode(context, new Kek(aead, 'master', context.masterKey), operations,
      replica as Replica<KeyValues>, applied, outdated);
  };
  return {
    name: `cutcheck reference${composition === 'repaired' ? '' : ` (${composition})`}`,
    proposalsOutliveTerm: true,
    encryptsState: true,
    dropsProposals: true,
    syncs,
    open: opener(compositions[composition]),
    ...composition === 'repaired' && { earlierGenerations: [{ name: 'before 6E-2', open: opener(withoutWrap) }] },
  };
}

/** An answer of a node that no crash point has stopped. */
type Answer<Op extends OperationName> = Exclude<OperationAnswer<Op>, { crashed: string }>;

class ReferenceNode implements StoreNode {
  readonly applied: number;
  readonly #id: string;
  readonly #raft: Raft;
  readonly #kek: Kek;
  readonly #operations: Required<OperationHandlers>;
  readonly #replica: Replica<KeyValues>;
  readonly #outdated: ReadonlySet<string>;
  /** Conditions that calls wait for. Each is looked at when the node becomes idle, and says whether it is over. */
  readonly #conditions = new Set<() => Promise<boolean>>();
  /** The replica takes one operation at a time. */
  #queue: Promise<unknown> = Promise.resolve();
  /** The term that it leads in; 0 on a follower. */
  #term = 0;
  /** The duties of a new leader. */
  #prepared: Promise<void> = Promise.resolve();
  #leaseMs = 0n;
  /** The answer to `state`, until the next operation. It reads the sidecar and the registry, which is slow. */
  #lastState: Promise<Answer<'state'>> | undefined;

  constructor(
    { id, raft }: NodeContext, kek: Kek, operations: Required<OperationHandlers>, replica: Replica<KeyValues>,
    applied: string, outdated: ReadonlySet<string>,
  ) {
    [this.#id, this.#raft, this.#kek, this.#operations, this.#replica] = [id, raft, kek, operations, replica];
    this.#outdated = outdated;
    this.applied = Number(applied);
  }

  #inTurn<T>(job: () => T | Promise<T>): Promise<T> {
    this.#lastState = undefined;
    const done = this.#queue.then(job);
    this.#queue = done.catch(ignore);
    return done;
  }

  #ask<Op extends OperationName>(op: Op, args: OperationArgs<Op>): Promise<Answer<Op>> {
    const handler = this.#operations[op] as unknown as (args: OperationArgs<Op>, id: string) => Promise<Answer<Op>>;
    return this.#inTurn(() => handler(args, this.#id));
  }

  #state(): Promise<Answer<'state'>> {
    this.#lastState ??= this.#ask('state', {});
    return this.#lastState;
  }

  #until(holds: () => Promise<boolean>): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#conditions.add(async () => {
        try {
          if (!await holds()) return false;
          resolve();
        } catch (error) {
          reject(error);
        }
        return true;
      });
    });
  }

  async idle(): Promise<void> {
    for (let moved = true; moved;) {
      for (let seen: unknown; seen !== this.#queue; await nextTurn()) await (seen = this.#queue);
      moved = false;
      for (const condition of this.#conditions) if (await condition()) moved = this.#conditions.delete(condition);
    }
  }

  async close(): Promise<void> {
    this.#conditions.clear();
    await this.#ask('close', {});
  }

  onLeadership(leads: boolean, term: number): void {
    this.#term = leads ? term : 0;
    const role = leads ? { is: 'leader', term: `${term}` } as const : { is: 'follower' } as const;
    // A refusal means that the replica has halted, which the next `apply` reports.
    const told = this.#ask('role', role).catch(ignore);
    if (leads) this.#prepared = told.then(() => this.#prepare()).catch(ignore);
  }

  async onAppend(entries: readonly Entry[]): Promise<void> {
    // A leader has stored its entries itself.
    if (this.#term !== 0) return;
    await this.#ask('append', {
      entries: entries.map(({ index, term, data }) =>
        ({ index: `${index}`, term: `${term}`, type: 'normal', data: hex(data) })),
    });
  }

  async apply(index: number): Promise<void> {
    await this.#ask('commit', { to: `${index}` });
    await this.#ask('apply', { to: `${index}` });
  }

  read(key: string): string | null {
    const value = this.#replica.requests.get(Buffer.from(key));
    return value && Buffer.from(value).toString();
  }

  write(key: string, value: string, signal: AbortSignal): Promise<void> {
    return this.#propose('client-write', encodePut({ key: Buffer.from(key), value: Buffer.from(value) }), signal);
  }

  async #propose(source: Caller, payload?: Uint8Array, signal?: AbortSignal): Promise<void> {
    const { ticket, waits } = await this.#ask('propose', { source, ...payload && { data: hex(payload) } });
    const cancel = (): Promise<unknown> => this.#ask('cancel', { ticket }).catch(ignore);
    signal?.addEventListener('abort', () => void cancel());
    try {
      if (waits !== undefined) throw new Error(waits);
      await this.#raft.append(async () => bytes((await this.#ask('admit', { ticket })).data));
    } catch (error) {
      await cancel();
      throw error;
    }
    await this.#until(async () => {
      const { state, refused } = (await this.#state()).tickets?.find((one) => one.ticket === ticket) ?? {};
      if (state === 'admitted') return false;
      if (state === 'done' && refused === undefined) return true;
      throw new Error(refused?.join(', ') ?? `the proposal is ${state}`);
    });
  }

  /** For an entry that no client would repeat: Raft may drop a proposal, and the leader keeps its term. */
  async #proposeUntilAppended(source: Caller, payload?: Uint8Array): Promise<void> {
    try {
      await this.#propose(source, payload);
    } catch (error) {
      if ((error as Error).message !== 'proposal dropped') throw error;
      await this.#proposeUntilAppended(source, payload);
    }
  }

  /** Duties 1 to 3, once the leader has applied its log. */
  async #prepare(): Promise<void> {
    await this.#raft.barrier();
    if (this.#replica.sealing.raftKey === 0) {
      const rows = NODE_IDS.flatMap((id) =>
        [STORAGE_KEY, FIRST_RAFT_KEY].map((keyId) => ({ keyId, node: deriveNodeId(id), epoch: 0 })));
      const [storage, raft] =
        [{ keyId: STORAGE_KEY, wrapped: this.#newKey() }, { keyId: FIRST_RAFT_KEY, wrapped: this.#newKey() }];
      await this.#proposeUntilAppended('bootstrap', bootstrap({ storage, raft, rows }));
    }
    if ((await this.#state()).sidecar?.storage !== true) {
      await this.#proposeUntilAppended('storage-cutover',
        this.#keyEntry(SUB_TAGS.storageCutover, 'storage', STORAGE_KEY, new Uint8Array()));
    }
    if (this.#replica.recorded > 0n) await this.#proposeUntilAppended('registration');
  }

  #newKey(): Uint8Array {
    return this.#kek.wrap(randomBytes(32), randomBytes);
  }

  #keyEntry(subTag: number, purpose: 'storage' | 'raft', keyId: number, wrapped: Uint8Array): Uint8Array {
    const { fullNodeId: node, localEpoch: epoch } = this.#replica.sealing.proposer(purpose);
    return rotation({ subTag, keyId, purpose: PURPOSES[purpose], wrapped, proposer: { keyId, node, epoch } });
  }

  async enableEncryption(signal: AbortSignal): Promise<void> {
    // Duty 5. Such a node would apply the cutover entry, and skip all that follows it (finding H15).
    const [outdated] = this.#outdated;
    if (outdated !== undefined) throw new Error(`${outdated} cannot unwrap yet`);
    // The store claims encrypted files from the cutover on, so the storage cutover comes first.
    if ((await this.#state()).sidecar?.storage !== true) {
      await this.#prepared;
      throw new Error('the storage cutover was not done yet');
    }
    const begun = await this.#ask('cutover.begin', {});
    const { call } = begun;
    let { phase, answer } = begun;
    const note = <Told extends Pick<typeof begun, 'phase' | 'answer'>>(told: Told): Told => {
      [phase, answer] = [told.phase, answer ?? told.answer];
      return told;
    };
    const step = async (): Promise<Answer<'cutover.step'>> => note(await this.#ask('cutover.step', { call }));
    const expire = (): Promise<unknown> => this.#ask('cutover.expire', { call }).then(note, ignore);
    signal.addEventListener('abort', () => void expire());
    if (begun.waits !== undefined) await expire();

    // The step from `drained` appends, so Raft decides when it is taken. The others are taken as soon as they can be.
    let proposing = false;
    this.#until(async () => {
      while (phase !== 'idle' && phase !== 'drained' && (await step()).waits === undefined);
      if (phase === 'drained' && !proposing) {
        proposing = true;
        this.#raft.append(async () => {
          const { entry } = await step();
          if (entry === undefined) throw new Error('the call appends nothing');
          return bytes(entry.data);
        }).catch(() => this.#ask('cutover.poll', { call }).then(note, ignore)
          .then(() => { proposing = this.#term === 0; }));
      }
      return phase === 'idle';
    }).catch(ignore);
    await this.#until(async () => {
      if (answer === undefined || answer.is === 'applied') return answer !== undefined;
      throw new Error(answer.is === 'unknown' ? 'the outcome is unknown' : answer.reasons.join(', '));
    });
  }

  async rotateKey(signal: AbortSignal): Promise<void> {
    const keyId = Math.max(...(await this.#state()).keys?.map(({ id }) => id) ?? [], FIRST_RAFT_KEY) + 1;
    await this.#propose('rotation', this.#keyEntry(SUB_TAGS.rotation, 'raft', keyId, this.#newKey()), signal);
    if (this.#replica.recorded > 0n) await this.#proposeUntilAppended('registration').catch(ignore);
  }

  readLog(): Promise<Entry[]> {
    return this.#inTurn(async () => {
      const entries: Entry[] = [];
      for await (const page of this.#replica.unapplied()) {
        for (const { index, term, data } of page) entries.push({ index: Number(index), term: Number(term), data });
      }
      return entries;
    });
  }

  async tick(ms: number): Promise<void> {
    await this.#ask('tick', { ms });
    if (this.#term !== 0) this.#propose('lease-renewal', lease(this.#leaseMs += BigInt(ms))).catch(ignore);
  }

  async snapshot(): Promise<Uint8Array> {
    const data = serialize(await this.#inTurn(() => this.#replica.takeWithValues()));
    await this.#ask('compact', {});
    return data;
  }

  /** Duty 4: keys do not travel in a snapshot. */
  async restore({ data }: Entry): Promise<void | 'later'> {
    const keys = await this.#raft.callLeader(Buffer.from(this.#id)).catch(() => null);
    if (keys === null) return 'later';
    await this.#ask('sidecar.resync', deserialize(keys) as OperationArgs<'sidecar.resync'>);
    await this.#inTurn(() => this.#replica.installSnapshot(deserialize(data) as Snapshot));
  }

  async onCall(caller: Uint8Array): Promise<Uint8Array> {
    const request = { caller_full_node_id: `${deriveNodeId(Buffer.from(caller).toString())}` };
    const { next } = await this.#ask('admin', { rpc: 'ResyncSidecar', request });
    if (!('response' in next)) throw new Error('the leader has no keys to give yet');
    return serialize({ response: next.response });
  }
}
