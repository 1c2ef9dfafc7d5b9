/**
 * The verbs of the table of pairs. They keep a model of the log, so that any event can follow any other.
 *
 * n2 runs only where n1 needs a snapshot. n3 is the other leader, and n4 to n6 can be members: these four never run.
 */
import type { Caller as Source } from '../../protocol/leader-operations.js';
import type { Pattern, Payload, ScenarioEntry } from '../scenarios/schema.js';
import { bootstrap, write, type Purpose, type Writer } from './entries.js';
import { changesForm, keysAfter, type KeyState } from './key-state.js';
import { capableReport, MAY_REFUSE, Script, type Caller } from './script.js';

export type Member = 'n4' | 'n5' | 'n6';

/** The other members, and a node that is none. */
interface Members { readonly voter: Member; readonly learner: Member; readonly outsider: Member }

/** A payload that depends on the entries before it is given as a function. */
type Planned = Payload | (() => Payload);

interface Delivery {
  /** The new leader lacks the uncommitted entries of n1. */
  readonly overwrites?: boolean;
  /** `n2`: n1 hears nothing of it. */
  readonly on?: 'n1' | 'n2';
}

export class History extends Script {
  /** The payloads of the log; null stands for a no-op. */
  readonly log: (Payload | null)[] = [];
  /** The commit index of the cluster. n1 may know a lower one. */
  committed = 0;
  applied = 0;
  /** Unlike `leader`, it also turns false at an install. */
  leads = false;
  /** n1 has applied the no-op of its term. */
  isReady = false;
  isCompacted = false;
  members: Members = { voter: 'n4', learner: 'n5', outsider: 'n6' };
  hasChangedMembers = false;
  /** The snapshot that n2 has taken last. */
  snapshot: string | null = null;
  /** The callers of this term that still wait. */
  waiting: Caller[] = [];

  readonly #payloads = new Map<Caller, Payload>();
  readonly #indexes = new Map<Caller, number>();
  /** The commit index that n1 has been told since its start. */
  #knownCommit = 0;
  #sharedThrough = 0;
  /** n1 has been told the members since its start. */
  #knowsMembers = false;
  #serial = 0;

  /** The keys after the first `length` entries. */
  keyState(length = this.log.length): KeyState {
    return keysAfter(this.log.slice(0, length));
  }

  get hasTail(): boolean {
    return this.log.length > this.committed;
  }

  // ── Values that no other entry of the cell has ────────────────────────────────────────────────────────────

  #next(): number {
    this.#serial += 1;
    return this.#serial;
  }

  newWriter(): Writer {
    return { node: 'n3', epoch: this.#next() };
  }

  newLease(): Payload {
    return { lease: `${1000 * this.#next()}` };
  }

  newWrite(): Payload {
    return write(this.name('write'));
  }

  /** By default to a new key. */
  newRotation(purpose: Purpose, key = this.newKey(purpose, 100 + this.#next())): Payload {
    return { rotation: { key, purpose, proposer: this.newWriter() } };
  }

  newCutover(purpose: Purpose): Payload {
    const body = { key: this.keyState()[purpose], proposer: this.newWriter() };
    return purpose === 'raft' ? { cutover: body } : { storage_cutover: body };
  }

  // ── Raft ──────────────────────────────────────────────────────────────────────────────────────────────────

  /** n1 starts, and applies the keys, a lease and a write. */
  begin(): this {
    return this.do('open').send([bootstrap(), this.newLease(), this.newWrite()]).sync();
  }

  /** n3 wins a term, and sends its no-op and these payloads. */
  send(payloads: readonly Planned[], { overwrites = false, on = 'n1' }: Delivery = {}): this {
    if (overwrites) this.#truncate();
    // A correct leader commits a rotation or a cutover before it appends a payload behind it.
    if (payloads.length > 0 && this.log.slice(this.committed).some(changesForm)) this.committed = this.log.length;
    if (on === 'n1') this.stepDown();
    else this.#share(this.log.length);

    const at = overwrites && on === 'n1' && { at: `${this.log.length + 1}` };
    const entries = [null, ...payloads].map((payload) => this.#write(payload));
    if (on === 'n2') this.#sharedThrough = this.log.length;
    return this.do('append', { on, entries, term: this.nextTerm(), ...at });
  }

  #truncate(): void {
    this.log.length = this.committed;
    for (const [caller, index] of this.#indexes) if (index > this.committed) caller.entry = 'truncated';
  }

  /** Adds an entry of n3 to the model, and returns its name. */
  #write(planned: Planned | null): string {
    const payload = typeof planned === 'function' ? planned() : planned;
    const { isEncrypted, raft: key } = this.keyState();
    const proposal = (plain: Payload): ScenarioEntry =>
      isEncrypted ? { sealed: { payload: plain, key, node: 'n3' } } : { plain };
    const name = this.name('sent');
    this.entries[name] = payload === null ? { empty: true } : proposal(payload);
    this.log.push(payload);
    return name;
  }

  /** n2 gets the log of n1 up to an index that is committed, or about to be. */
  #share(index: number): void {
    if (index > this.#sharedThrough) this.replicate({ to: `${index}` });
    this.#sharedThrough = Math.max(this.#sharedThrough, index);
  }

  #endTerm(): void {
    this.interrupt();
    this.waiting = [];
    this.leads = false;
    this.isReady = false;
    this.isRegistered = false;
  }

  /** A caller that has its answer keeps it. */
  override interrupt(): this {
    for (const caller of this.waiting) caller.mayFail = true;
    return this;
  }

  override stepDown(): this {
    super.stepDown();
    this.#endTerm();
    return this;
  }

  /** A leader goes directly into its next term. */
  override elect(): this {
    this.#endTerm();
    this.leader = null;
    super.elect();
    this.leads = true;
    this.log.push(null);
    return this;
  }

  override commit(): this {
    this.committed = this.log.length;
    this.#knownCommit = this.committed;
    return super.commit();
  }

  override sync(): this {
    if (this.applied === this.log.length && !this.awaitsReplay) return this;
    this.apply().#hasApplied(this.log.length);
    this.isReady = this.leads;
    this.waiting = this.waiting.filter(({ kind, entry }) => kind !== 'proposal' || entry === 'none');
    return this;
  }

  /** n1 applies the entries up to an index. After a restart it replays them. */
  applyThrough(index: number): this {
    if (index <= this.applied && !this.awaitsReplay) return this;
    this.#knownCommit = Math.max(this.#knownCommit, index);
    this.do('commit', { to: `${this.#knownCommit}` }).do('apply', { to: `${index}` }).#hasApplied(index);
    return this;
  }

  #hasApplied(index: number): void {
    if (this.keyState(index).raft !== this.keyState(this.applied).raft) this.isRegistered = false;
    this.applied = index;
    this.awaitsReplay = false;
  }

  /** n2 applies the log up to an index, and takes a snapshot. Returns its name. */
  offerSnapshot(index = this.log.length): string {
    this.#share(index);
    this.committed = index;
    const snapshot = this.name('snapshot');
    this.do('commit', { on: 'n2', to: `${index}` }).do('apply', { on: 'n2' });
    this.do('snapshot.take', { on: 'n2', snapshot });
    this.snapshot = snapshot;
    return snapshot;
  }

  /** No `role` comes first: a replica that installs a snapshot stops leading by itself. */
  override install(index = this.log.length): this {
    const lacksKey = this.keyState(index).newKeyAt > this.applied;
    const snapshot = this.offerSnapshot(index);
    this.isCompacted = true;
    if (lacksKey) {
      // A snapshot carries no key. If n1 refuses it, it gets the entries.
      this.stepDown().do('snapshot.install', { snapshot, ...MAY_REFUSE });
      return this.do('replicate', { from: 'n2' }).applyThrough(index);
    }
    this.do('snapshot.install', { snapshot }).#endTerm();
    this.#hasApplied(index);
    return this;
  }

  /** n2 gets the entries first, in case it has to take a snapshot later. */
  compact(): this {
    this.#share(this.committed);
    this.isCompacted = true;
    return this.do('compact');
  }

  override restart(...how: Parameters<Script['restart']>): this {
    this.#endTerm();
    this.#knowsMembers = false;
    this.#knownCommit = 0;
    return super.restart(...how);
  }

  // ── Callers ───────────────────────────────────────────────────────────────────────────────────────────────

  get hasRunningCall(): boolean {
    return this.waiting.some(({ kind }) => kind === 'call');
  }

  /** n1 leads, and can take a proposal. Only what is in the way of that completes. */
  lead(): this {
    if (!this.leads) this.elect();
    if (!this.isReady) this.sync();
    if (this.hasRunningCall || this.log.slice(this.applied).some(changesForm)) this.settle();
    if (this.isRegistered || !this.keyState().isEncrypted) return this;
    this.propose('registration').sync();
    this.isRegistered = true;
    return this;
  }

  /** Every proposal and every cutover call of this term completes. */
  settle(): this {
    for (const proposal of this.waiting.filter(({ kind, entry }) => kind === 'proposal' && entry === 'none')) {
      if (proposal.mayFail) this.cancel(proposal);
      else this.admit(proposal);
    }
    this.sync();
    for (const call of this.waiting.filter(({ kind }) => kind === 'call')) {
      if (call.mayFail && call.entry === 'none') this.cancel(call);
      else this.finish(call);
    }
    return this;
  }

  /** Runs the rest of a barrier. If the call may not exist, another takes its place, so that the log is certain. */
  finish(call: Caller): this {
    const substitute = call.isOptional ? this.name('substitute') : null;
    if (substitute !== null) {
      this.do('cutover.begin', { call: substitute, unless: call.name });
      this.do('cutover.step', { call: substitute, if: substitute, until: 'proposed', entry: this.name('cutover') });
    }
    if (call.entry === 'none') this.proposeCutover(call).sync();
    if (substitute !== null) this.do('cutover.step', { call: substitute, if: substitute, until: 'idle' });
    this.isRegistered = !call.mayFail;
    return this.until('idle', call).#forget(call);
  }

  #forget(caller: Caller): this {
    this.waiting = this.waiting.filter((one) => one !== caller);
    return this;
  }

  protected override addCaller(...caller: Parameters<Script['addCaller']>): string {
    const name = super.addCaller(...caller);
    this.waiting.push(this.caller);
    return name;
  }

  override accept(source?: Source, payload?: Payload): this {
    super.accept(source, payload);
    if (payload !== undefined) this.#payloads.set(this.caller, payload);
    return this;
  }

  override admit(caller = this.caller): this {
    this.#indexes.set(caller, this.log.push(this.#payloads.get(caller) ?? write(caller.name)));
    return super.admit(caller);
  }

  proposeCutover(call = this.caller): this {
    this.#indexes.set(call, this.log.push(this.newCutover('raft')));
    return this.until('proposed', call);
  }

  /** The leader has not applied its no-op, so it refuses the call, or lets it wait in step 3 of the barrier. */
  callEarly(): this {
    this.unspecified().tryCall();
    const { name } = this.caller;
    this.caller.mayFail = false;
    return this.do('cutover.step', { call: name, if: name, until: 'proposed' });
  }

  override cancel(caller = this.caller): this {
    super.cancel(caller);
    return caller.entry === 'none' ? this.#forget(caller) : this;
  }

  // ── The admin service ─────────────────────────────────────────────────────────────────────────────────────

  #tellMembers(): this {
    this.#knowsMembers = true;
    return this.do('members', { voters: ['n1', this.members.voter], learners: [this.members.learner] });
  }

  /** The voter is removed, the learner takes its place, and another node joins as a learner. */
  changeMembers(): this {
    if (!this.#knowsMembers) this.#tellMembers();
    const { voter, learner, outsider } = this.members;
    this.members = { voter: learner, learner: outsider, outsider: voter };
    this.hasChangedMembers = true;
    return this.#tellMembers();
  }

  /** An operator sends `EnableRaftEnvelope`. That registers nobody before its barrier ends. */
  enable(): this {
    const { isRegistered } = this;
    if (!this.#knowsMembers) this.#tellMembers();
    this.rpc('EnableRaftEnvelope');
    this.isRegistered = isRegistered;
    return this;
  }

  sayYes(member: Member): this {
    return this.#report(member, {});
  }

  /** That ends the RPC. @param instead what differs from a yes; null: the member does not answer */
  sayNo(member: Member, instead: Readonly<Record<string, Pattern>> | null): this {
    this.caller.mayFail = true;
    return this.#report(member, instead).#forget(this.caller);
  }

  #report(member: Member, instead: Readonly<Record<string, Pattern>> | null): this {
    const yes = capableReport(member, `${this.applied}`);
    return this.do('capability', { call: this.caller.name, of: member, says: instead && { ...yes, ...instead } });
  }
}
