/** The nodes of the puppet as leaders: tickets, and the cutover with its six steps. */
import { PURPOSES, rotation, SUB_TAGS } from '../../suite/oracle/entries.js';
import { nonce, proposal, proposalPayload, sealed } from '../../suite/oracle/envelope.js';
import { fullNodeId, nodeId16 } from '../../suite/oracle/keys.js';
import { keyChange } from '../../suite/oracle/read.js';
import type { CutoverAnswerMessage, Phase, TicketState } from '../../protocol/leader-operations.js';
import type { AppliedMessage, LogEntryMessage, OperationAnswer, OperationArgs } from '../../protocol/operations.js';
import { KEY, PuppetNode, refused } from './node.js';

interface Ticket { readonly ticket: string; readonly data: string; state: TicketState; entry: LogEntryMessage | null }
interface Call { phase: Phase; entry: LogEntryMessage | null; answer: CutoverAnswerMessage | null }

const NEXT = { gated: 'drained', drained: 'proposed', proposed: 'applied', applied: 'switched', switched: 'idle' } as const;

export class PuppetLeader extends PuppetNode {
  #leads = false;
  #term = '0';
  /** How many proposals, tickets and calls it has made. */
  #made = 0;
  tickets: Ticket[] = [];
  readonly calls = new Map<string, Call>();

  override open(args: OperationArgs<'open'>): void {
    [this.#leads, this.#term, this.tickets] = [false, '0', []];
    this.calls.clear();
    super.open(args);
  }

  role(args: OperationArgs<'role'>): OperationAnswer<'role'> | void {
    this.#leads = args.is === 'leader';
    this.#term = args.term ?? this.#term;
    if (this.#leads) return { entry: this.#add('') };
    for (const ticket of this.tickets) if (ticket.state === 'accepted' || ticket.state === 'admitted') ticket.state = ticket.state === 'accepted' ? 'lost' : 'unknown';
    for (const call of this.calls.values()) call.answer ??= call.entry === null ? { is: 'not-appended', reasons: ['not-leader'] } : { is: 'unknown' };
  }

  propose({ source, data = '' }: OperationArgs<'propose'>): OperationAnswer<'propose'> {
    this.#mustLead();
    if (this.pending() || (this.#holds() && source.endsWith('write'))) throw refused('cutover-in-progress');
    const ticket: Ticket = { ticket: this.#name('t'), data: this.#proposal(Buffer.from(data, 'hex')), state: 'accepted', entry: null };
    this.tickets.push(ticket);
    return { ticket: ticket.ticket };
  }

  admit(args: OperationArgs<'admit'>): OperationAnswer<'admit'> {
    this.#mustLead();
    const ticket = this.tickets.find((one) => one.ticket === args.ticket);
    if (ticket?.state !== 'accepted') throw refused('not-leader');
    if (this.pending()) {
      ticket.state = 'refused';
      throw refused('cutover-in-progress');
    }
    ticket.entry = this.#add(ticket.data);
    ticket.state = 'admitted';
    const { index, term, data } = ticket.entry;
    return { index, term, data };
  }

  cancel(args: OperationArgs<'cancel'>) {
    const ticket = this.tickets.find((one) => one.ticket === args.ticket);
    if (ticket?.state === 'accepted') ticket.state = 'cancelled';
  }

  transfer() {
    this.#mustLead();
    if (this.pending()) throw refused('cutover-in-progress');
  }

  'cutover.begin'(): OperationAnswer<'cutover.begin'> {
    this.#mustLead();
    if (!this.wraps() && (this.#holds() || this.pending())) throw refused('cutover-in-progress');
    const name = this.#name('c');
    const call: Call = this.wraps() ? { phase: 'idle', entry: null, answer: { is: 'applied', index: `${this.sidecar.cutover}`, already: true } } : { phase: 'gated', entry: null, answer: null };
    this.calls.set(name, call);
    return { call: name, ...told(call) };
  }

  'cutover.step'(args: OperationArgs<'cutover.step'>): OperationAnswer<'cutover.step'> {
    this.#mustLead();
    const call = this.#call(args);
    const { phase } = call;
    if (phase === 'idle') return told(call);
    if (phase === 'gated' && this.#inFlight() > 0) return { ...told(call), waits: 'drain' };
    if (phase === 'proposed' && this.fsm.applied < Number(call.entry?.index)) return { ...told(call), waits: 'apply' };
    if (phase === 'drained') {
      const proposer = { keyId: KEY.id, node: fullNodeId(this.id), epoch: this.sidecar.epoch };
      call.entry = this.#add(this.#proposal(rotation({ subTag: SUB_TAGS.cutover, keyId: KEY.id, purpose: PURPOSES.raft, wrapped: Buffer.alloc(0), proposer })));
    }
    if (phase === 'switched') call.answer ??= { is: 'applied', index: `${this.sidecar.cutover}`, already: false };
    call.phase = NEXT[phase];
    return { ...told(call), ...(phase === 'drained' && call.entry !== null && { entry: call.entry }) };
  }

  'cutover.poll'(args: OperationArgs<'cutover.poll'>) {
    return told(this.#call(args));
  }

  'cutover.expire'(args: OperationArgs<'cutover.expire'>) {
    const call = this.#call(args);
    const answer = call.answer ??= call.entry === null ? { is: 'not-appended', reasons: ['call-expired'] } : { is: 'unknown' };
    if (call.entry === null) call.phase = 'idle';
    return { phase: call.phase, answer };
  }

  override state(): OperationAnswer<'state'> {
    return {
      ...super.state(), role: { is: this.#leads ? 'leader' : 'follower', term: this.#term }, in_flight: this.#inFlight(),
      gate: { users: this.#holds() || this.pending() ? 'closed' : 'open', admins: this.pending() ? 'closed' : 'open' },
      tickets: this.tickets.map(({ ticket, state, entry }) => ({ ticket, state, ...(entry !== null && { index: entry.index }) })),
    };
  }

  /** A cutover entry stands in the log, and is not applied. */
  pending(): boolean {
    return this.log.some(({ index, data }) => Number(index) > this.fsm.applied && keyChange(proposalPayload(Buffer.from(data, 'hex')) ?? Buffer.alloc(0))?.does === 'cutover');
  }

  sealed(payload: Uint8Array): Uint8Array {
    return sealed({ key: KEY.bytes, keyId: KEY.id, nonce: nonce(nodeId16(fullNodeId(this.id)), this.sidecar.epoch, BigInt(this.#made)), payload });
  }

  protected override applyOne(entry: LogEntryMessage, results: AppliedMessage[]): void {
    super.applyOne(entry, results);
    for (const ticket of this.tickets) {
      if (ticket.state === 'admitted' && ticket.entry?.index === entry.index) ticket.state = ticket.entry.term === entry.term ? 'done' : 'lost';
    }
  }

  #mustLead(): void {
    if (!this.#leads) throw refused('not-leader');
  }

  /** A call of the cutover holds the writes of users. */
  #holds(): boolean {
    return [...this.calls.values()].some(({ phase }) => phase === 'gated' || phase === 'drained');
  }

  #inFlight(): number {
    return this.tickets.filter(({ state }) => state === 'accepted').length;
  }

  #call({ call: name }: { readonly call: string }): Call {
    const call = this.calls.get(name);
    if (call === undefined) throw new Error(`there is no call ${name}`);
    return call;
  }

  /** A name that no node of this process gives again. */
  #name(kind: 't' | 'c'): string {
    return `${kind}-${this.id}-${this.#made += 1}`;
  }

  #proposal(payload: Uint8Array): string {
    return proposal(BigInt(this.#made += 1), this.wraps() ? this.sealed(payload) : payload).toString('hex');
  }

  #add(data: string): LogEntryMessage {
    const entry: LogEntryMessage = { index: `${this.last + 1}`, term: this.#term, type: 'normal', data };
    this.append({ entries: [entry] });
    return entry;
  }
}

const told = ({ phase, answer }: Call): { phase: Phase; answer?: CutoverAnswerMessage } => ({ phase, ...(answer !== null && { answer }) });
