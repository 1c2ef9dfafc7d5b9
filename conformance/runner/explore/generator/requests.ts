/** The requests that clients and operators send to a node that leads. */
import type { AdminRpc } from '../../../protocol/admin-operations.js';
import type { Caller as Source } from '../../../protocol/leader-operations.js';
import { PURPOSES } from '../../../suite/oracle/entries.js';
import type { NodeName, Payload, Step } from '../../../suite/scenarios/schema.js';
import type { Standing } from '../../../suite/scenarios/standing.js';
import { KNOWN_WRITER, type Writer } from '../../../suite/tables/entries.js';
import { isUser } from '../../cluster/callers.js';
import { KEYS } from '../history.js';
import { isRead, type Caller, type Callers, type Request } from './callers.js';
import type { Fields, Payloads } from './payloads.js';
import type { Raft } from './raft.js';
import { isOk, may, type Simulation, type Steps } from './simulation.js';
import type { Action, Workload } from './workload.js';

type Message = NonNullable<Extract<Step, { op: 'admin' }>['request']>;

/** These nodes are never started. The first has the 16-bit id of n2. */
const STRANGERS = ['n24291', 'n784', KNOWN_WRITER.node];

export class Requests implements Workload {
  readonly #sim: Simulation;
  readonly #raft: Raft;
  readonly #callers: Callers;
  readonly #payloads: Payloads;
  readonly #actions: readonly Action[];
  /** The requests so far, other than reads. */
  readonly #sent: Request[] = [];
  /** The tickets with which leaders have registered themselves. */
  readonly #registrations = new Set<string>();

  constructor(sim: Simulation, raft: Raft, callers: Callers, payloads: Payloads) {
    this.#sim = sim;
    this.#raft = raft;
    this.#callers = callers;
    this.#payloads = payloads;
    this.#actions = sim.swarm.subsetOf<Action>([
      [6, (on) => this.write(on)], [2, (on) => this.lease(on)], [2, (on) => this.register(on)],
      [4, (on) => this.rotation(on)], [3, (on) => this.cutover(on)], [2, (on) => this.storageCutover(on)],
      [1, (on) => this.bootstrap(on)], [3, (on) => this.#registerOther(on)], [3, (on) => this.#join(on)],
      [2, () => raft.resync(sim.swarm.pick(raft.nodes))], [1, (on) => this.#transfer(on)], [4, (on) => this.retry(on)],
    ]);
  }

  *anything(on: NodeName): Steps {
    yield* this.#sim.swarm.pick(this.#actions)(on);
  }

  /** Sends an earlier request again, unchanged, whatever has become of it and of the cluster. */
  *retry(on: NodeName): Steps {
    const { swarm } = this.#sim;
    const ofAdmins = this.#sent.filter((request) => request.op !== 'propose' || !isUser(request.source));
    const earlier = ofAdmins.length > 0 && swarm.percent(80) ? ofAdmins : this.#sent;
    const request = earlier.at(-swarm.heavyTail(0.8, earlier.length));
    // The published design halts at an epoch that has become stale (finding H9).
    const mayConflict = request?.op === 'propose' ? !isUser(request.source) : request?.op === 'admin';
    if (request !== undefined && !(this.#sim.avoidsFlaws && mayConflict)) yield* this.#callers.send(on, request);
  }

  // ── Clients ───────────────────────────────────────────────────────────────────────────────────────────────

  *write(on: NodeName, isOdd?: boolean): Steps {
    const source = this.#sim.swarm.pick(['client-write', 'forwarded-write'] as const);
    yield* this.#propose(on, source, this.#payloads.write(true, isOdd));
  }

  *lease(on: NodeName): Steps {
    yield* this.#propose(on, 'lease-renewal', this.#payloads.lease());
  }

  /** The leader registers itself. */
  *register(on: NodeName): Steps {
    const caller = yield* this.#callers.send(on, { op: 'propose', source: 'registration' });
    if (caller !== null) this.#registrations.add(caller.name);
  }

  isOwnRegistration(entry: Standing | undefined): boolean {
    return this.#registrations.has(entry?.by ?? '');
  }

  /** The writes pile up as accepted or as appended, are applied in batches of 16, or are each cancelled. */
  *burst(on: NodeName): Steps {
    const { swarm } = this.#sim;
    const size = swarm.aboveAPowerOfTwo([4, 5, 6, 6, 7, 8]);
    const shape = swarm.pick(['accepted', 'appended', 'appended', 'applied', 'cancelled'] as const);
    const paused: Caller[] = [];
    for (let count = 1; count <= size; count += 1) {
      const request = { op: 'propose', source: 'client-write', payload: { text: `${count}` } } as const;
      const caller = yield* this.#callers.send(on, request, shape === 'accepted' || shape === 'cancelled');
      if (caller === null) break;
      if (shape === 'accepted') paused.push(caller);
      if (shape === 'cancelled') yield* this.#callers.abandon(caller);
      if (shape !== 'applied' || count % 16 !== 0) continue;
      yield* this.#raft.commit();
      yield* this.#raft.apply(on);
    }
    for (const caller of paused) yield* this.#callers.advance(caller);
  }

  // ── Operators ─────────────────────────────────────────────────────────────────────────────────────────────

  *bootstrap(on: NodeName): Steps {
    if (this.#sim.avoidsFlaws && this.#payloads.activeKey(on, 'raft') !== undefined) return;
    const bootstrap = this.#payloads.bootstrap(on);
    if (!this.#usesRpc()) return yield* this.#propose(on, 'bootstrap', { bootstrap });
    const { storage, raft, writers } = bootstrap;
    yield* this.#rpc(on, 'BootstrapEncryption', {
      wrapped_storage_dek: { $wrapped: storage }, storage_dek_id: KEYS[storage] ?? 0,
      wrapped_raft_dek: { $wrapped: raft }, raft_dek_id: KEYS[raft] ?? 0,
      writer_batch: writers.filter(({ key }) => key === raft).map(asWriter),
    });
  }

  *rotation(on: NodeName): Steps {
    const rotation = this.#lacksKeys(on) ? null : this.#payloads.rotation(on, on);
    if (rotation === null) return;
    yield* this.#usesRpc() ? this.rotateByRpc(on, rotation) : this.#propose(on, 'rotation', { rotation });
  }

  *rotateByRpc(on: NodeName, { key, purpose, proposer }: Fields<'rotation'>): Steps {
    const newKey = { new_dek_id: KEYS[key] ?? 0, wrapped_new_dek: { $wrapped: key } };
    yield* this.#rpc(on, 'RotateDEK', { purpose: PURPOSES[purpose], ...newKey, ...asProposer(proposer) });
  }

  *storageCutover(on: NodeName, usesRpc = this.#usesRpc()): Steps {
    if (!this.#payloads.encryptsStorage) return;
    const cutover = this.#payloads.cutover(on, 'storage', on);
    if (usesRpc) yield* this.#awaitMembers(on);
    if (usesRpc) yield* this.#rpc(on, 'EnableStorageEnvelope', asProposer(cutover.proposer));
    else if (!this.#lacksKeys(on)) yield* this.#propose(on, 'storage-cutover', { storage_cutover: cutover });
  }

  *cutover(on: NodeName, usesRpc = this.#usesRpc('admin.enable')): Steps {
    if (!usesRpc) return yield* this.#send(on, { op: 'cutover.begin' });
    yield* this.#awaitMembers(on);
    const epoch = this.#sim.state(on)?.epochs?.raft ?? 0;
    yield* this.#rpc(on, 'EnableRaftEnvelope', asProposer({ node: on, epoch }));
  }

  /** A read costs one request. It fills a store's caches, and shows a stale one. */
  *read(on: NodeName): Steps {
    const { swarm } = this.#sim;
    const { leader } = this.#raft;
    if (swarm.sometimes('reads', 40)) {
      yield* this.#rpc(on, swarm.pick(['GetCapability', 'GetSidecarState'] as const), {});
    }
    if (leader !== null && swarm.sometimes('key reads', 50)) yield* this.askForKeys(leader, on);
  }

  *askForKeys(on: NodeName, caller: NodeName): Steps {
    const isCrowded = this.#callers.waiting.filter(({ kind }) => kind === 'rpc').length > 2;
    if (!isCrowded) yield* this.#rpc(on, 'ResyncSidecar', { caller_full_node_id: { $node: caller } });
  }

  *#registerOther(on: NodeName): Steps {
    if (this.#lacksKeys(on)) return;
    const registration = this.#payloads.registration(on);
    if (!this.#usesRpc()) return yield* this.#propose(on, 'pre-registration', { registration });
    yield* this.#rpc(on, 'RegisterEncryptionWriter',
      { dek_id: KEYS[registration.key] ?? 0, writers: [asWriter(registration)] });
  }

  /** Asks whether a node may join or be promoted. Usually the membership then changes. */
  *#join(on: NodeName): Steps {
    const { swarm } = this.#sim;
    const raft = this.#raft;
    const learner = swarm.percent(50);
    const candidates = raft.nodes.filter((node) => !raft.voters.includes(node));
    const node = swarm.pick(candidates.length > 0 && swarm.percent(80) ? candidates : raft.nodes);
    if (node === on && swarm.percent(80)) return;
    const member = this.#sim.isRepaired && swarm.sometimes('strangers', 25) ? swarm.pick(STRANGERS) : node;
    yield* raft.start(node);
    yield* this.#send(on, { op: 'members.add', member, ...learner && { learner } });
    if (member === node && swarm.percent(30)) yield* raft.changeMember(node, learner ? 'learner' : 'voter');
  }

  *#transfer(on: NodeName): Steps {
    const to = this.#sim.swarm.pick(this.#raft.voters);
    if (to === on || !isOk(yield { on, op: 'transfer', to, may })) return;
    yield* this.#raft.elect(to);
    yield* this.#raft.stepDown(on);
  }

  /** An operator usually waits until the members have applied what the leader has. */
  *#awaitMembers(on: NodeName): Steps {
    const sim = this.#sim;
    for (const node of this.#raft.members) {
      if (sim.applied(node) < sim.applied(on) && !sim.swarm.sometimes('lagging members', 25)) {
        yield* this.#raft.catchUp(node);
      }
    }
  }

  /** The published design halts at a key entry before the bootstrap. */
  #lacksKeys(on: NodeName): boolean {
    return this.#payloads.activeKey(on, 'raft') === undefined && !(this.#sim.isRepaired && this.#sim.swarm.percent(20));
  }

  #usesRpc(capability: 'admin' | 'admin.enable' = 'admin'): boolean {
    const { swarm, capabilities } = this.#sim;
    return capabilities.has(capability) && swarm.percent(swarm.has('RPCs', 65) ? 85 : 15);
  }

  #propose(on: NodeName, source: Source, payload: Payload): Steps {
    return this.#send(on, { op: 'propose', source, payload });
  }

  #rpc(on: NodeName, rpc: AdminRpc, request: Message): Steps {
    return this.#send(on, { op: 'admin', rpc, request });
  }

  *#send(on: NodeName, request: Request): Steps {
    if (!isRead(request)) this.#sent.push(request);
    yield* this.#callers.send(on, request);
  }
}

const nodeField = (node: string): Message[string] => node.startsWith('n') ? { $node: node } : node;
const asWriter = ({ node, epoch }: Pick<Writer, 'node' | 'epoch'>): Message =>
  ({ full_node_id: nodeField(node), local_epoch: epoch });
const asProposer = ({ node, epoch }: Pick<Writer, 'node' | 'epoch'>): Message =>
  ({ proposer_node_id: nodeField(node), proposer_local_epoch: epoch });
