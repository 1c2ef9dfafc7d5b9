/** The operator of a simulated group: makes the calls of the admin service, and changes who belongs to the group. */
import type { Draws } from '../../../conformance/shared/faults/draws.js';
import type { AdminAnswer } from '../../../src/6E-1/admin-answers.js';
import { ADMIN_PURPOSE, type AdminRequest, type AdminRpc } from '../../../src/6E-1/admin-messages.js';
import { deriveNodeId } from '../../../src/base/ids.js';
import type { Kek } from '../../../src/base/kek.js';
import type { GroupChange } from '../../../src/group/group-members.js';
import type { GroupNode } from '../../../src/group/group-node.js';
import { KEY_LENGTH } from '../../../src/ports/aead.js';
import type { SimulatedGroup } from './group.js';
import type { Watch } from './watch.js';
import type { Written } from './holes.js';
import type { World } from './world.js';
import type { Design } from '../../../src/node/design.js';

const JOIN_MS = 50;
/** The patience of each call while a group grows. */
const GROW_MS = 2_000;
/** An operator calls again after this time, so many times at the most, and waits for no call longer than this. */
const [ASK_MS, ASKS, MOST_PATIENCE_MS] = [100, 50, 10_000];

export interface OperatorParts {
  readonly world: World;
  readonly group: SimulatedGroup;
  readonly design: Design;
  readonly kek: Kek;
  readonly draws: Draws;
  readonly watch: Watch;
}

export class Operator {
  readonly #parts: OperatorParts;
  #keys = 0;
  /** The index of the last membership change that reported success. */
  #changed = 0n;
  /** So many calls for the cutover are under way, and were begun. */
  #calls = { open: 0, begun: 0 };
  /** Cutover entries of calls that were answered "not appended". */
  readonly #denied = new Set<Written>();
  #growing = false;

  constructor(parts: OperatorParts) {
    this.#parts = parts;
  }

  /** The first two keys; all members are registered as writers. */
  async bootstrap(at: string): Promise<string> {
    const [storage, raft] = [this.#key(), this.#key()];
    const writerBatch = [...this.#parts.group.members.values()].map(({ id }) => ({ fullNodeId: id, localEpoch: 0 }));
    return await this.#ask(at, 'BootstrapEncryption', { storageDekId: storage.id, wrappedStorageDek: storage.wrapped, raftDekId: raft.id, wrappedRaftDek: raft.wrapped, writerBatch });
  }

  async rotate(at: string, patienceMs: number): Promise<string> {
    const { id, wrapped } = this.#key();
    const purpose = this.#parts.draws.pick([ADMIN_PURPOSE.PURPOSE_RAFT, ADMIN_PURPOSE.PURPOSE_STORAGE]);
    return await this.#ask(at, 'RotateDEK', { purpose, newDekId: id, wrappedNewDek: wrapped, ...this.#proposer(at) }, patienceMs);
  }

  async encryptStorage(at: string, patienceMs: number): Promise<string> {
    return await this.#ask(at, 'EnableStorageEnvelope', this.#proposer(at), patienceMs);
  }

  /** Calls for the cutover, first at this member and then at the current leader, until it is done; each time with more patience. */
  async cutOver(at: string, patienceMs: number): Promise<string> {
    const { group, world } = this.#parts;
    let told = await this.#cutOver(at, patienceMs);
    for (let asks = 1, patience = patienceMs; asks < ASKS && told !== 'OK'; asks += 1) {
      await world.sleep(ASK_MS);
      patience = Math.min(2 * patience, MOST_PATIENCE_MS);
      told = await this.#cutOver(group.leader?.name ?? at, patience);
    }
    return told;
  }

  async #cutOver(at: string, patienceMs: number): Promise<string> {
    const { watch, group } = this.#parts;
    const leads = group.leader?.name === at;
    const before = new Set(watch.cutoverEntries);
    const [alone, begun] = [this.#calls.open === 0, this.#calls.begun += 1];
    this.#calls.open += 1;
    let outcome: string | null = null;
    const told = await this.#ask(at, 'EnableRaftEnvelope', this.#proposer(at), patienceMs, ({ trailers }) => { outcome = trailers['cutcheck-outcome']; });
    // A call that a follower has passed on goes on at the leader, also when its caller gets no answer any more.
    if (outcome !== null || leads) this.#calls.open -= 1;
    // An entry belongs to this call when no other call ran beside it.
    if (outcome === 'not-appended' && alone && this.#calls.begun === begun) {
      for (const written of watch.cutoverEntries) if (!before.has(written)) this.#denied.add(written);
    }
    return told;
  }

  /** No cutover entry took effect whose caller was told that there is none. */
  check(): void {
    const { watch } = this.#parts;
    for (const written of this.#denied) {
      if (written.entry.index === watch.cutover && watch.isCommitted(written)) watch.found('I12', `the caller was told "not appended", and the cutover entry at ${watch.cutover} took effect`, 'H6');
    }
  }

  /** Changes the group at its leader. */
  async change(change: GroupChange, name: string, patienceMs: number): Promise<string> {
    const { group, world } = this.#parts;
    const leader = group.leader;
    if (leader === null) return 'nobody leads';
    const gone = new AbortController();
    world.after(patienceMs, () => gone.abort(new Error('the operator has gone')));
    const before = this.#changed;
    return await this.#settled(leader.name, leader.changeMember(change, name, gone.signal).then((index) => {
      if (change !== 'transfer') this.#checkChange(leader, change, name, index, before);
      return `done at ${index}`;
    }, reasonOf));
  }

  /** A change that reported success is in effect, unless a later one is. @param before as `#changed`, at the call */
  #checkChange(at: GroupNode, change: GroupChange, name: string, index: bigint, before: bigint): void {
    const { members, kept } = at.members;
    const member = members.find(({ fullNodeId }) => fullNodeId === deriveNodeId(name));
    const holds = change === 'promote' ? member?.learner === false : (member === undefined) === (change === 'remove');
    if (index > this.#changed) this.#changed = index;
    if (kept.index >= before && (holds || (index > 0n && kept.index > index))) return;
    const listed = members.map(({ raftId }) => raftId).join(', ');
    this.#parts.watch.found('membership', `${at.name} reports "${change} ${name}" as done at ${index}, and has ${listed} as of ${kept.index}`);
  }

  /** A node of an empty directory joins, and votes once it has caught up. */
  async addMember(name: string, patienceMs: number): Promise<string> {
    const { group, world } = this.#parts;
    const leader = group.leader;
    if (leader === null || group.members.has(name)) return 'not now';
    group.start(name, { joins: () => Promise.resolve(leader.members.kept) });
    while (group.node(name) === null) await world.sleep(JOIN_MS);
    const added = await this.change('add', name, patienceMs);
    return `${added}; as a voter: ${await this.change('promote', name, patienceMs)}`;
  }

  /** Is `grow` under way? */
  get growing(): boolean {
    return this.#growing;
  }

  /** Adds voters one after the other, and repeats each call until it succeeds. */
  async grow(names: readonly string[]): Promise<string> {
    const { group, world } = this.#parts;
    const repeat = async (call: () => Promise<string>): Promise<void> => {
      while (!(await call()).startsWith('done')) await world.sleep(ASK_MS);
    };
    this.#growing = true;
    for (const name of names) {
      while (group.leader === null) await world.sleep(ASK_MS);
      const { kept } = group.leader.members;
      if (!group.members.has(name)) group.start(name, { joins: () => Promise.resolve(kept) });
      await world.sleep(JOIN_MS);
      for (const change of ['add', 'promote'] as const) await repeat(() => this.change(change, name, GROW_MS));
    }
    this.#growing = false;
    return 'OK';
  }

  /** A member goes. Its machine goes when the others know it: until then they may need its vote. */
  async removeMember(name: string, patienceMs: number): Promise<string> {
    const { group, world } = this.#parts;
    if (!group.members.has(name) || this.#growing) return 'not now';
    const told = await this.change('remove', name, patienceMs);
    // At 0 there was nothing to change: it may come in yet.
    if (!told.startsWith('done') || told === 'done at 0') return told;
    const retire = (): void => {
      const { leader } = group;
      const isKnown = leader !== null && leader.name !== name && leader.members.members.every(({ raftId }) =>
        group.node(raftId)?.members.members.some((member) => member.raftId === name) === false);
      if (isKnown) group.retire(name);
      else world.after(ASK_MS, retire);
    };
    retire();
    return told;
  }

  async #ask<Rpc extends AdminRpc>(at: string, rpc: Rpc, request: AdminRequest<Rpc>, patienceMs = 5_000, answered: (answer: AdminAnswer<Rpc>) => void = () => {}): Promise<string> {
    const { group, world } = this.#parts;
    const node = group.node(at);
    if (node === null) return 'nobody is there';
    const gone = new AbortController();
    world.after(patienceMs, () => gone.abort(new Error('the operator has gone')));
    return await this.#settled(at, node.admin(rpc, request, gone.signal).then((answer) => {
      answered(answer);
      return answer.is === 'response' ? answer.code : `${answer.code} ${answer.refusal?.reason ?? answer.trailers['cutcheck-outcome']}`;
    }, reasonOf));
  }

  /** A node that dies answers nothing. */
  async #settled(at: string, call: Promise<string>): Promise<string> {
    const life = this.#parts.group.members.get(at)?.process?.life;
    return await Promise.race([call, new Promise<string>((over) => { life?.whenOver(() => over('the node died')); })]);
  }

  #proposer(at: string): { readonly proposerNodeId: bigint; readonly proposerLocalEpoch: number } {
    return { proposerNodeId: deriveNodeId(at), proposerLocalEpoch: 0 };
  }

  #key(): { readonly id: number; readonly wrapped: Uint8Array } {
    const { kek, draws } = this.#parts;
    return { id: this.#keys += 1, wrapped: kek.wrap(draws.bytes(KEY_LENGTH), (length) => draws.bytes(length)) };
  }
}

const reasonOf = (error: unknown): string => error instanceof Error ? error.message : String(error);
