/** Mutants of the gate: what closes it, for which callers, until when, and whether the leadership can move in the meantime. */
import { edited, type Edit } from './edit.js';

const mayBegin: Edit = ['6E-1/enable-raft-envelope', '!design.mayBegin(facts)', 'false'];
const mayRelease: Edit = ['repair/gate', 'design.mayRelease(hold.call === call)', 'true'];
const released = (when: string): Edit => ['repair/gate', 'design.holdReleased(event)', when];
const pendingStops = (when: string): Edit => ['repair/gate', 'design.pendingStops(tag)', when];

export const gateMutants = edited({ format: 'scenarios' }, [
  ['hold-stops-nobody', '6E-2/barrier-1-block', 'closes the gate for nobody during a call', ['6E-2/quiescence-barrier', "tag === 'user'", 'false']],
  ['hold-stops-everybody', '6E-2/admin-exempt', 'closes the gate for everybody during a call, also for its own cutover entry',
    ['6E-2/quiescence-barrier', "tag === 'user'", 'true']],
  ['hold-lasts-to-step-6', 'repair/gate', 'keeps the block of a call until its last step', released("event !== 'appended'")],
  ['hold-stays-at-the-end', '6E-2/barrier-6-open', 'keeps the gate closed after the last step of a call', released("!['appended', 'finished'].includes(event)")],
  ['hold-stays-when-the-caller-goes', '6E-2/barrier-2-drain', 'keeps the gate closed when the caller leaves before the append', released("event !== 'expired'")],
  ['hold-stays-with-an-unknown-fate', 'repair/ok-means-writable', 'keeps the gate closed for good when the caller leaves after the append',
    released("!['appended', 'abandoned', 'finished'].includes(event)")],
  ['hold-stays-without-effect', '6E-1/stale-key-no-op', 'keeps the gate closed after a call whose entry had no effect', released("!['appended', 'no-effect'].includes(event)")],
  ['follower-gate-open', 'repair/gate', 'reports an open gate as long as it is a follower', ['node/leader', '!gateStops(this.#design', '!this.#point.leads || !gateStops(this.#design']],
  ['hold-outlives-the-term', 'repair/gate', 'keeps the gate closed for a call whose term has ended', released("event !== 'term-lost'")],
  ['hold-outlives-the-call', 'repair/gate', 'keeps the gate closed when the term is lost after the append', released("!['appended', 'term-lost'].includes(event)")],
  ['hold-of-the-same-leader', 'repair/gate', 'keeps the gate closed when the same node leads in a later term',
    ['node/leader', 'an earlier one.\n    this.#loseTerm();', 'an earlier one.\n    if (this.#point.leads) this.#intake.termLost();']],
  ['hold-stops-appends', '6E-2/intake', 'appends nothing while the gate is closed, not even accepted proposals',
    ['node/leader', 'refuseEnded(ticket);', "refuseEnded(ticket); passGate(this.#design, this.#calls.gate, 'user');"]],
  ['hold-of-anybody', 'repair/gate', 'lets a second call begin, and open the gate that the first one has closed', mayBegin, mayRelease],
  ['calls-beside-each-other', 'repair/gate', 'lets any number of calls begin at once', mayBegin],
  ['calls-behind-an-unapplied-entry', 'repair/gate', 'lets a call begin while an unapplied cutover entry is in the log',
    ['6E-1/enable-raft-envelope', '!design.mayBegin(facts)', 'facts.held']],
  ['gate-never-of-the-log', 'repair/gate', 'opens the gate at the append, although the cutover entry is unapplied', pendingStops('false')],
  ['admins-pass-the-log', 'repair/gate', 'accepts encryption changes after an unapplied cutover entry', pendingStops("tag === 'user'")],
  ['users-pass-the-log', 'repair/gate', 'accepts user writes after an unapplied cutover entry', pendingStops("tag !== 'user'")],
  ['time-opens-the-gate', 'repair/gate', 'opens the gate after a time limit, although the cutover entry is unapplied',
    ['node/cutover-calls', 'if (this.#hold === null) return;', 'this.age = (this.age ?? 0n) + ms; if (this.#hold === null) return;'],
    ['node/cutover-calls', 'hold: this.#hold, pending: this.#parts.point.pending', 'hold: this.#hold, pending: this.age >= 5_000n ? null : this.#parts.point.pending']],
  ['hold-for-no-time', '6E-2/barrier-1-block', 'opens the gate again as soon as time passes', ['repair/bounded-hold', 'ageMs >= LONGEST_HOLD_MS', 'true']],
  ['wait-for-no-time', '6E-2/barrier-2-drain', 'gives a waiting write up as soon as time passes', ['repair/bounded-hold', 'waitedMs >= LONGEST_WAIT_MS', 'true']],
  ['hold-without-bound', 'repair/bounded-hold', 'keeps the gate closed until somebody continues the call', ['repair/bounded-hold', 'ageMs >= LONGEST_HOLD_MS', 'false']],
  ['hold-as-long-as-a-lease', 'repair/bounded-hold', 'keeps the gate closed until the lease has expired',
    ['repair/bounded-hold', 'ageMs >= LONGEST_HOLD_MS', 'ageMs >= LEASE_WINDOW_MS']],
  ['transfers-at-any-time', 'repair/no-transfer', 'transfers the leadership while an unapplied cutover entry is in its log',
    ['repair/no-transfer', 'pending === null', 'true']],
  ['transfers-never', 'repair/no-transfer', 'never transfers its leadership', ['repair/no-transfer', 'pending === null', 'false']],
  ['gate-of-the-cluster', 'repair/gate', 'closes the gates of all nodes at the append, until one has ended its call',
    ['node/cutover-calls', 'this.#parts = parts;', 'this.#parts = parts; if (parts.replica.last === 0n) CutoverCalls.closed = false;'],
    ['node/cutover-calls', "this.#release(call, 'appended');", "this.#release(call, 'appended'); CutoverCalls.closed = true;"],
    ['node/cutover-calls', 'return { hold: this.#hold,',
      "return { hold: CutoverCalls.closed && this.#parts.replica.recorded === 0n ? { call: 'of another node', ageMs: 0n } : this.#hold,"]],
  ['nothing-but-the-hold', 'repair/append-rule', 'has neither the append rule nor a gate that follows the log, and every call can open the gate',
    pendingStops('false'), mayBegin, mayRelease, ['repair/append-rule', '!design.mayAppendBehind(facts.pending)', 'false'], ['repair/append-rule', '!design.formIsDue(key, facts)', 'false']],
  ['call-waits-after-a-halt', 'repair/honest-outcomes', 'gives a cutover no answer if its replica halts', ['node/leader', "this.#calls.endAll('halted', refusal);", '']],
]);
