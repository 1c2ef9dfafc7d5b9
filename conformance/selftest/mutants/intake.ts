/** Mutants of the intake: which proposals it accepts, in which form, when they are appended, and what their callers learn. */
import { edited, type Edit } from './edit.js';

/** Takes a proposal. */
const taking = (instead: string): Edit => ['node/leader', 'return { ticket: this.#accept(caller, data, { atAppend }).name };', instead];
/** Refuses to append one that has ended. */
const ended = (instead: string): Edit => ['node/leader', 'refuseEnded(ticket);', instead];
/** Says of a ticket how it stands. */
const told = (state: string): Edit => ['node/leader', 'ticket: name, state, index', `ticket: name, state: ${state}, index`];
const inFlight = (count: string): Edit => ['node/leader', 'inFlight: this.#intake.inFlight', `inFlight: ${count}`];
/** Looks at the term in which it is to lead; 0 is always an old one. */
const term = (instead: string): Edit => ['node/leader', 'this.#point.checkTerm(term);', `this.#point.checkTerm(${instead});`];

export const intakeMutants = edited({ format: 'scenarios' }, [
  ['accepting-appends', '6E-2/intake', 'appends a proposal when it accepts it',
    taking("const { name } = this.#accept(caller, data, { atAppend }); if (caller === 'client-write') (this.early ??= new Map()).set(name, await this.admit(name)); return { ticket: name };"),
    ['node/leader', 'const ticket = this.ticket(name);', 'if (this.early?.has(name)) return this.early.get(name); const ticket = this.ticket(name);']],
  ['appends-again', '6E-2/intake', 'appends a proposal that was already appended or cancelled', ended("if (ticket.state === 'refused' || ticket.state === 'lost') refuseEnded(ticket);")],
  ['wraps-again-by-itself', '6E-2/intake', 'wraps an accepted plaintext proposal, and appends it',
    ['node/leader', 'const entry = appendProposal(this.#point, this.#intake, ticket);', `let entry;
    try {
      entry = appendProposal(this.#point, this.#intake, ticket);
    } catch (error) {
      if (error.reason !== 'form-not-due') throw error;
      entry = appendProposal(this.#point, this.#intake, this.#accept('client-write', this.#design.formats.decodeProposal(ticket.data).payload, {}));
    }`]],
  ['revives-lost-proposals', '6E-2/proposal-resolved-once', 'appends proposals in a later term that were lost with an earlier one',
    ended("if (ticket.state !== 'lost') refuseEnded(ticket);"), ['6E-2/intake', 'data: NO_DATA', "data: state === 'lost' ? ticket.data : NO_DATA"]],
  ['proposals-outlive-the-term', '6E-2/proposal-resolved-once', 'keeps accepted proposals after the end of the term', ['6E-2/intake', '!this.#design.outlivesTerm()', 'false']],
  ['expired-as-lost', '6E-2/proposal-resolved-once', 'reports every ended proposal as lost with the term', ['node/leader', "refuse('call-expired'", "refuse('not-leader'"]],
  ['lost-as-expired', 'base/leader-role', 'reports a proposal that was lost with the term as left by its caller',
    ['node/leader', "refuse('not-leader', { clause: '6E-2/intake'", "refuse('call-expired', { clause: '6E-2/intake'"]],
  ['done-when-appended', '6E-2/proposal-resolved-once', 'reports a write as done when it is appended', told("state === 'admitted' ? 'done' : state")],
  ['done-when-committed', '6E-2/proposal-resolved-once', 'reports a write as done when it is committed',
    told("state === 'admitted' && standing.index <= this.#replica.commitIndex ? 'done' : state")],
  ['resolved-by-any-entry', '6E-2/proposal-resolved-once', 'reports a proposal as done when any entry is applied',
    ['6E-2/intake', 'this.#mayWaitFor(applied)', 'this.#opened().filter(({ standing }) => standing !== null)'],
    ['6E-2/intake', 'this.#design.isOwnEntry(ticket.standing, applied)', 'true']],
  ['resolved-by-none', '6E-2/proposal-resolved-once', 'does not recognise its own entry when it is applied',
    ['6E-2/intake', 'this.#design.isOwnEntry(ticket.standing, applied)', 'false']],
  ['refusal-not-told', '6E-2/proposal-resolved-once', 'does not tell the caller that the state machine refused the request',
    ['node/leader', 'refused: refused && refused.reasons', "refused: state === 'done' ? null : refused && refused.reasons"]],
  ['cancel-does-nothing', '6E-2/proposal-resolved-once', 'continues with a proposal that its caller has cancelled', ['node/leader', 'this.#intake.cancel(this.ticket(name));', '']],
  ['cancelled-untold', '6E-2/proposal-resolved-once', 'reports a cancelled proposal as still waiting', told("state === 'cancelled' ? 'accepted' : state")],
  ['unknown-as-cancelled', '6E-2/proposal-resolved-once', 'reports an appended proposal as cancelled', told("state === 'unknown' ? 'cancelled' : state")],
  ['unknown-becomes-done', '6E-2/proposal-resolved-once', 'changes the answer "unknown" to "done" later',
    told("state === 'unknown' && standing !== null && standing.index <= this.#replica.applied ? 'done' : state")],
  ['cancels-what-is-done', '6E-2/proposal-resolved-once', 'changes the answer "done" when the caller leaves',
    ['6E-2/intake', "else if (ticket.state === 'admitted') this.#end(ticket, 'unknown');", "else if (ticket.state === 'admitted' || ticket.state === 'done') this.#end(ticket, 'unknown');"]],
  ['halt-resolves', '6E-2/proposal-resolved-once', 'reports all proposals as done when it halts', ['6E-2/intake', "ticket.state === 'admitted' ? 'unknown' : 'lost'", "'done'"]],
  ['halted-goes-on-leading', 'base/halted-replica', 'leads, and accepts proposals and calls, although its replica has halted',
    ['node/replica', 'return this.#halted;', 'return null;'],
    ['node/replica', 'refuseHalted(this.#halted);\n    const { applied }', 'const { applied }'],
    ['node/leader', "this.#calls.endAll('halted', refusal);\n    this.#point.follow(null);", "this.#calls.endAll('halted', refusal);"]],
  ['follower-takes-proposals', 'base/leader-role', 'accepts proposals and transfers as a follower',
    ['6E-2/intake', 'checkLeads(appendPoint.leads);', ''], ['node/leader', 'checkLeads(this.#point.leads);\n    checkTransfer(', 'checkTransfer(']],
  ['says-that-it-leads', 'base/leader-role', 'reports itself as leader when it is a follower', ['node/leader', "this.#point.leads ? 'leader' : 'follower'", "'leader'"]],
  ['leads-in-the-next-term-alone', 'base/leader-role', 'accepts only the term directly above its last one', ['base/leader-role', 'term <= known', 'term <= known || term > seen + 2n']],
  ['leads-after-following-alone', 'base/leader-role', 'refuses to lead in a later term if it is already leader', term('this.#point.leads ? 0n : term')],
  ['leads-no-empty-log', 'base/leader-role', 'refuses to lead with an empty log', term('this.#replica.last === 0n ? 0n : term')],
  ['leads-in-an-old-term', 'base/leader-role', 'leads in a term that is not above all terms that it knows', ['base/leader-role', 'term <= known', 'false']],
  ['halted-leader-goes-on', 'base/halted-replica', 'appends and commits after a halt, if it was the leader',
    ['node/leader', 'this.#intake.halted();', 'this.#replica.hasLed = this.#point.leads; this.#intake.halted();'],
    ['node/replica', 'refuseHalted(this.#halted);\n    this.#commit =',
      'if (!this.hasLed) refuseHalted(this.#halted);\n    this.#commit ='],
    ['node/replica', 'refuseHalted(this.#halted);\n    const { applied }',
      'if (!this.hasLed) refuseHalted(this.#halted);\n    const { applied }']],
  ['counts-what-it-refused', '6E-2/intake', 'counts a refused proposal as in flight',
    taking('try { return { ticket: this.#accept(caller, data, { atAppend }).name }; } catch (error) { this.refusals = (this.refusals ?? 0) + 1; throw error; }'),
    inFlight('this.#intake.inFlight + (this.refusals ?? 0)')],
  ['counts-nothing', '6E-2/barrier-2-drain', 'always reports that nothing is in flight', inFlight('0')],
  ['counts-for-ever', '6E-2/barrier-2-drain', 'counts every proposal as in flight that it ever accepted', inFlight('this.#intake.tickets().length')],
]);
