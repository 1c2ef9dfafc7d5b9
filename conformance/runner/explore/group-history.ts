/** A history of a group that leads itself: writes, rotations, cutovers, calls of an operator, and repetitions of all these. */
import type { AdminRpc } from '../../protocol/admin-operations.js';
import type { Caller } from '../../protocol/leader-operations.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import type { NodeName, Payload, Step } from '../../suite/scenarios/schema.js';
import { longLifeBeforeTheKeys, missedRotations, snapshotAtStart } from './catch-up.js';
import { Group, type Given } from './group.js';
import { ANY, KEYS, PROPOSING, REFUSABLE, type Purpose, type Steps } from './story.js';

type Message = NonNullable<Extract<Step, { op: 'admin' }>['request']>;

/** So many moves a history has, and each may come several times. */
const MOVES = 25;
/** A call of an operator goes on in so many steps at most. */
const MOST_STEPS = 4;
const came = (outcome: Outcome | null): boolean => outcome !== null && 'ok' in outcome;
const PURPOSE = { storage: 1, raft: 2 } as const;

export class GroupHistory extends Group {
  readonly #tickets: Given[] = [];
  readonly #calls: Given[] = [];

  *steps(): Steps {
    for (const node of this.nodes) if (this.voters.includes(node) || this.draws.percent(50)) yield* this.start(node);
    yield* this.someoneLeads();
    if (this.draws.percent(96)) {
      yield* this.spread(100);
      yield* this.draws.percent(40) ? longLifeBeforeTheKeys(this) : this.bootstrap();
      yield* this.spread(100);
      if (this.draws.percent(50)) yield* this.#cutover();
      if (this.draws.percent(50)) yield* missedRotations(this);
    }
    // A majority is left without it.
    const spared = this.voters.length > 2 ? this.voters.slice(1) : this.nodes.slice(this.voters.length);
    if (spared.length > 0 && this.draws.percent(75)) this.slow = this.draws.pick(spared);
    const ifLed = (move: () => Steps) => function* (this: GroupHistory): Steps {
      if (this.leading === null && this.draws.percent(50)) yield* this.someoneLeads();
      yield* move();
    }.bind(this);
    yield* this.moves(([
      [6, () => this.write()], [1, () => this.#lease()], [2, () => this.register()], [1, () => this.bootstrap()], [1, () => this.#storage()], [6, () => this.#rotate()],
      [2, () => this.#late()], [4, () => this.#again()], [4, () => this.spread()], [3, () => this.elect()], [3, () => this.restart()], [1, () => this.stop()],
      [2, () => this.#cutover()], [3, () => this.#goOn()], [1, () => this.#time()], [4, () => this.#operator()], [1, () => this.snapshot()], [2, () => this.compact()],
      [5, () => this.catchUp()], [2, () => this.member()], [1, () => this.files()], [1, () => this.backup()], [1, () => this.#joins()], [1, () => this.#transfer()], [1, () => this.#failingWrite()], [1, () => this.#missesSome()],
    ] as const).map(([weight, move]) => [weight, ifLed(move)] as const), MOVES);
    yield* this.#closing();
  }

  /** All nodes run, all entries are applied, and the leader is asked what every store has to know by now. */
  *#closing(): Steps {
    for (const node of this.members) {
      if (this.runs(node)) yield { on: node, op: 'disk.heal' };
      if (!this.works(node)) yield* this.restart(node);
    }
    yield* this.someoneLeads();
    yield* this.spread(100);
    yield* this.#missesSome();
    if (this.leading === null) return;
    yield* this.spread(100);
    yield* this.register();
    yield* this.write();
    yield* this.spread(100);
    yield* this.#call('ResyncSidecar');
    yield* this.#call('EnableRaftEnvelope');
    yield* this.write();
    for (const node of this.members) if (this.works(node)) yield* this.restart(node);
    yield* this.someoneLeads();
    yield* this.spread(100);
    // After the restarts, the key of a write shows which one the leader takes for the active one.
    yield* this.register();
    yield* this.spread(100);
    yield* this.write();
    yield* snapshotAtStart(this);
  }

  /** A voter does not hear of some changes, gets a snapshot of them, and leads. */
  *#missesSome(): Steps {
    const others = this.voters.filter((node) => node !== this.leading && this.works(node));
    if (this.leading === null || others.length < 2) return;
    const on = this.slow = this.draws.pick(others);
    for (let left = this.draws.between(1, 3); left > 0; left -= 1) yield* this.draws.pick([() => this.write(), () => this.#rotate(), () => this.#rotate()])();
    yield* this.install(on);
    this.slow = null;
    yield* this.elect(on);
  }

  // ── Proposals ─────────────────────────────────────────────────────────────────────────────────────────────

  *#propose(source: Caller, payload: Payload | null): Steps {
    const on = this.leading;
    if (on === null) return;
    if (source !== 'client-write') this.asked.push(() => this.#propose(source, payload));
    const ticket = this.name('t');
    if (!came(yield { on, op: 'propose', source, ...payload !== null && { payload }, ticket, may: PROPOSING })) return;
    if (this.draws.percent(10)) this.#tickets.push(this.given(ticket, on));
    else yield* this.#admit(on, ticket);
  }

  /** Mostly others hear of it. What was refused for something that is pending may go through behind that. */
  *#admit(on: NodeName, ticket: string): Steps {
    const outcome = yield { on, op: 'admit', ticket, entry: this.name('e'), if: ticket, may: PROPOSING };
    if (outcome !== null && 'refused' in outcome) yield* this.spread(100);
    else if (this.draws.percent(this.settles)) yield* this.spread();
  }

  /** One that was accepted long ago is appended, or its caller leaves. */
  *#late(): Steps {
    const ticket = this.#tickets.pop();
    if (ticket === undefined || !this.lives(ticket)) return;
    if (this.draws.percent(25)) yield { on: ticket.on, op: 'cancel', ticket: ticket.name, may: REFUSABLE };
    yield* this.#admit(ticket.on, ticket.name);
  }

  /** Something that was asked for before, by a caller who had no answer or did not like it; most often the last. */
  *#again(): Steps {
    const last = this.asked.at(-1);
    if (last !== undefined) yield* (this.draws.percent(50) ? last : this.draws.pick(this.asked))();
  }

  /** Elects a leader if there is none, and writes. If no node can lead, there is no write. */
  protected *goesOn(): Steps {
    yield* this.someoneLeads();
    yield* this.write();
    yield* this.spread(100);
  }

  *write(): Steps { yield* this.#propose(this.draws.pick(['client-write', 'client-write', 'forwarded-write'] as const), { text: this.text() }); }
  *#lease(): Steps { yield* this.#propose('lease-renewal', { lease: `${this.draws.between(1, 90) * 1000}` }); }
  *register(): Steps { yield* this.#propose('registration', null); }
  *bootstrap(): Steps {
    const writers = this.nodes.flatMap((node) => ['storage-1', 'raft-1'].map((key) => ({ key, node, epoch: 0 })));
    yield* this.#propose('bootstrap', { bootstrap: { storage: 'storage-1', raft: 'raft-1', writers } });
  }
  *#storage(): Steps {
    if (this.leading !== null) yield* this.#propose('storage-cutover', { storage_cutover: { key: this.lastKey('storage'), proposer: { node: this.leading, epoch: 0 } } });
  }

  *#rotate(): Steps {
    if (this.leading === null) return;
    const purpose = this.draws.percent(80) ? 'raft' : 'storage';
    yield* this.rotate(purpose, this.nextKey(purpose));
  }

  *rotate(purpose: Purpose, key: string): Steps {
    if (this.leading === null) return;
    if (this.draws.percent(50)) yield* this.#propose('rotation', { rotation: { key, purpose, proposer: { node: this.leading, epoch: 0 } } });
    else yield* this.#call('RotateDEK', { purpose: PURPOSE[purpose], new_dek_id: KEYS[key] ?? 0, wrapped_new_dek: { $wrapped: key }, ...this.#proposer(this.leading) });
    if (this.draws.percent(this.settles)) yield* this.register();
  }

  /** Something is written while the disk of a node fails. */
  *#failingWrite(): Steps {
    const on = this.draws.pick(this.members);
    if (this.works(on)) yield* this.onFailingDisk(on, () => this.draws.percent(50) ? this.write() : this.#rotate());
  }

  // ── The cutover ───────────────────────────────────────────────────────────────────────────────────────────

  *#cutover(): Steps {
    const on = this.leading;
    if (on === null) return;
    const call = this.name('call');
    if (!came(yield { on, op: 'cutover.begin', call, may: PROPOSING })) return;
    this.#calls.push(this.given(call, on));
    yield* this.#goOn();
  }

  /** Some call goes on, as far as it may, or its caller leaves. */
  *#goOn(): Steps {
    const call = this.#calls.at(-1);
    if (call === undefined || !this.lives(call)) return;
    const { on, name } = call;
    if (!(yield* this.#cuts(call, 10))) return;
    this.#calls.pop();
    if (this.lives(call) && this.draws.percent(30)) yield { on, op: 'cutover.poll', call: name, if: name, may: REFUSABLE };
  }

  /** The steps of a cutover; false: it was left on the way, which happens so often of 100 times. */
  *#cuts(call: Given, leaves: number): Steps<boolean> {
    const { on, name } = call;
    for (const until of ['proposed', 'idle'] as const) {
      if (!this.lives(call)) return false;
      if (this.draws.percent(leaves)) {
        if (this.draws.percent(50)) yield { on, op: 'cutover.expire', call: name, if: name, may: REFUSABLE };
        return false;
      }
      yield* this.#meanwhile();
      if (!this.lives(call)) return false;
      yield { on, op: 'cutover.step', call: name, until, entry: this.name('cut'), if: name, may: PROPOSING };
      yield* this.#meanwhile();
      yield* this.spread();
    }
    return true;
  }

  /** Others do not know of the cutover: what they ask for is held, refused or let through. */
  *#meanwhile(): Steps {
    if (this.draws.percent(50)) yield* this.draws.pick([() => this.write(), () => this.write(), () => this.#lease(), () => this.register(), () => this.#rotate(), () => this.#late(), () => this.#time()])();
  }

  *#time(): Steps { if (this.leading !== null) yield { on: this.leading, op: 'tick', ms: this.draws.pick([1000, 10_000, 60_000]), may: REFUSABLE }; }
  *#transfer(): Steps {
    const others = this.voters.filter((node) => node !== this.leading);
    if (this.leading !== null && others.length > 0) yield { on: this.leading, op: 'transfer', to: this.draws.pick(others), may: REFUSABLE };
  }

  // ── Calls of an operator ──────────────────────────────────────────────────────────────────────────────────

  #proposer(node: NodeName): Message { return { proposer_node_id: { $node: node }, proposer_local_epoch: 0 }; }

  *#operator(): Steps {
    yield* this.#call(this.draws.pick([
      'ResyncSidecar', 'GetSidecarState', 'GetCapability', 'EnableStorageEnvelope', 'EnableRaftEnvelope', 'EnableRaftEnvelope', 'BootstrapEncryption', 'RegisterEncryptionWriter',
    ] as const));
  }

  #requestOf(rpc: AdminRpc, leader: NodeName): Message {
    const writers = (nodes: readonly NodeName[]): Message[] => nodes.map((node) => ({ full_node_id: { $node: node }, local_epoch: 0 }));
    switch (rpc) {
      case 'ResyncSidecar': return { caller_full_node_id: { $node: this.draws.pick(this.nodes) } };
      case 'EnableStorageEnvelope': case 'EnableRaftEnvelope': return this.#proposer(leader);
      case 'BootstrapEncryption': return {
        wrapped_storage_dek: { $wrapped: 'storage-1' }, wrapped_raft_dek: { $wrapped: 'raft-1' }, storage_dek_id: KEYS['storage-1'] ?? 0, raft_dek_id: KEYS['raft-1'] ?? 0,
        writer_batch: writers(this.nodes),
      };
      case 'RegisterEncryptionWriter': return { dek_id: KEYS[this.lastKey('raft')] ?? 0, writers: writers([this.draws.pick(this.nodes)]) };
      default: return {};
    }
  }

  /** Mostly at the leader. What it answers is brought, until it has an answer. The name of the call, where that is a yes. */
  *#call(rpc: AdminRpc, given: Message | null = null): Steps<string | null> {
    const on = rpc.startsWith('Get') || this.draws.percent(5) ? this.draws.pick(this.nodes) : this.leading;
    if (on === null || !this.works(on)) return null;
    const request = given ?? this.#requestOf(rpc, on);
    this.asked.push(function* (this: GroupHistory): Steps { yield* this.#call(rpc, request); }.bind(this));
    const call = this.name('call');
    return yield* this.#served(this.given(call, on), yield { on, op: 'admin', rpc, request, call, may: PROPOSING });
  }

  *keysFor(node: NodeName): Steps<string | null> {
    return yield* this.#call('ResyncSidecar', { caller_full_node_id: { $node: node } });
  }

  /** A node wants to join, or a learner to vote: the leader says whether it may. */
  *#joins(): Steps {
    const on = this.leading;
    if (on === null) return;
    const call = this.name('call');
    const learner = this.draws.percent(50);
    yield* this.#served(this.given(call, on), yield { on, op: 'members.add', member: this.draws.pick(this.nodes), ...learner && { learner }, call, may: PROPOSING });
  }

  *#served(given: Given, first: Outcome | null): Steps<string | null> {
    const { on, name: call } = given;
    let outcome = first;
    for (let left = MOST_STEPS; left > 0 && this.lives(given); left -= 1) {
      const { next } = (outcome?.['ok'] ?? {}) as { readonly next?: { readonly is: string; readonly code?: string; readonly cutover?: string; readonly response?: object } };
      if (next === undefined || next.is === 'forward') return null;
      if (next.is === 'answer') return next.code === 'OK' && next.response !== undefined ? call : null;
      if (this.draws.percent(5)) {
        yield { on, op: 'admin.expire', call, may: PROPOSING };
        return null;
      }
      if (next.is === 'probes') {
        outcome = yield { on, op: 'capability', call, ...this.draws.percent(25) && { says: null }, may: PROPOSING };
        continue;
      }
      if (next.is === 'ticket') yield { on, op: 'admit', ticket: call, entry: this.name('e'), if: call, may: PROPOSING };
      else if (next.cutover !== undefined) yield* this.#cuts(given, 0);
      yield* this.spread();
      if (this.lives(given)) outcome = yield { on, op: 'admin.poll', call, may: ANY };
    }
    return null;
  }
}
