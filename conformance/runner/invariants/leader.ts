/**
 * Watches a leader that reports a cutover (I11). That cutover has taken effect on it, and as long as it leads, it can
 * wrap, and it accepts writes until its Raft key changes.
 */
import { FALSE_SUCCESS_SINCE } from '../../driver/check-versions.js';
import type { AdminNextMessage } from '../../protocol/admin-operations.js';
import type { CutoverAnswerMessage } from '../../protocol/leader-operations.js';
import type { StateMessage } from '../../protocol/operations.js';
import { PURPOSES } from '../../suite/oracle/entries.js';
import { cutoverIn, type Standing } from '../../suite/scenarios/standing.js';
import { waitOf } from '../../suite/scenarios/match.js';
import { isUser } from '../cluster/callers.js';
import { reasonsOf } from '../cluster/nodes.js';
import { changeOf } from './places.js';
import type { Seen, Watcher } from './watched.js';

/** What was told, by the node that leads since. */
interface Told {
  readonly at: string;
  /** The reasons with which it may refuse no write. */
  readonly ruledOut: Set<string>;
  /** The other cutover calls that were in progress at the answer. */
  readonly otherCalls: readonly string[];
}

/** A leader that can seal, and whose gate is open, refuses no write for these reasons. */
const UNABLE: ReadonlySet<string> = new Set(['writer-not-registered', 'key-not-loaded', 'cutover-in-progress', 'leader-not-ready']);

export class LeaderWatch implements Watcher {
  /** By leader, its cutover calls in progress. A cancelled call has its answer before its last step. */
  readonly #leads = new Map<string, Set<string>>();
  readonly #told = new Map<string, Told>();
  /** The calls that have their answer: it is told once. */
  readonly #answered = new Set<string>();
  /** By node, the calls that it has had so far. */
  readonly #callsOf = new Map<string, Set<string>>();
  /** The names of the calls of `EnableRaftEnvelope`. */
  readonly #rpcs = new Set<string>();
  /** The node of each admin RPC or join that has not returned. */
  readonly #pendingRpcs = new Map<string, string>();

  see(seen: Seen): void {
    this.#trackRpc(seen);
    const reported = this.#reportedCutover(seen);
    if (reported !== null) checkTookEffect(reported, seen);
    this.#checkWritable(seen);
  }

  #trackRpc({ moment: { node, outcome }, step }: Seen): void {
    const next = (outcome['ok'] as { readonly next?: AdminNextMessage } | undefined)?.next;
    if (next === undefined || !('call' in step)) return;
    if (next.is === 'answer' || next.is === 'forward') this.#pendingRpcs.delete(step.call);
    else this.#pendingRpcs.set(step.call, node);
  }

  /** The index in the answer "applied" or "already active", of a cutover call or of the RPC. */
  #reportedCutover({ moment: { outcome }, step }: Seen): bigint | null {
    if (!('call' in step) || !('ok' in outcome)) return null;
    if (step.op === 'admin' && step.rpc === 'EnableRaftEnvelope') this.#rpcs.add(step.call);
    const { answer, next } = outcome['ok'] as { answer?: CutoverAnswerMessage; next?: AdminNextMessage };
    if (answer?.is === 'applied') return BigInt(answer.index);
    const isSuccess = this.#rpcs.has(step.call) && next?.is === 'answer' && next.code === 'OK';
    return isSuccess ? BigInt(next.response?.applied_index ?? 0) : null;
  }

  #checkWritable(seen: Seen): void {
    const { moment, step, effective, watched, found } = seen;
    const { node, op, outcome } = moment;
    if ('call' in step) this.#callsOf.set(node, new Set(this.#callsOf.get(node)).add(step.call));
    if (op === 'role' && 'ok' in outcome && 'is' in step) {
      // A late answer to a call of an earlier term promises nothing about this one.
      for (const call of this.#callsOf.get(node) ?? []) this.#answered.add(call);
      this.#told.delete(node);
      if (step.is === 'leader') this.#leads.set(node, new Set());
      else this.#leads.delete(node);
    }
    if (['open', 'close', 'crash.now'].includes(op) || op.startsWith('edit ') || 'halted' in outcome) this.#gone(node);
    if (op.startsWith('cutover.') && 'ok' in outcome && 'call' in step) {
      const { answer, phase } = outcome['ok'] as { readonly answer?: CutoverAnswerMessage; readonly phase?: string };
      const calls = this.#leads.get(node);
      if (op === 'cutover.begin') calls?.add(step.call);
      if (phase === 'idle') calls?.delete(step.call);
      if (answer?.is === 'applied' && calls !== undefined && !this.#answered.has(step.call)) {
        const ruledOut = new Set(answer.already ? [] : UNABLE);
        const otherCalls = [...calls].filter((call) => call !== step.call);
        this.#told.set(node, { at: answer.index, ruledOut, otherCalls });
      }
      if (answer !== undefined) this.#answered.add(step.call);
    }
    const told = this.#told.get(node);
    if (told === undefined) return;
    // Under a new Raft key, the leader has to register again.
    if (moment.made && rotatesRaftKey(moment.made)) told.ruledOut.delete('writer-not-registered');
    const about = told.otherCalls.some((call) => this.#leads.get(node)?.has(call)) ? 'second-call' : undefined;
    const isRefused = op === 'propose' && 'refused' in outcome && !this.#waitsForItsTurn(seen);
    const isRuledOut = isRefused && reasonsOf(outcome).some((reason) => told.ruledOut.has(reason));
    if (isRuledOut && !hasKeyChanged(effective, told, watched.applied)) {
      const expected = `a leader that accepts writes, since the cutover call returned "applied at ${told.at}"`;
      found('I11', expected, outcome, about);
    }
    for (const state of moment.states) this.#state(state, told, seen, about);
  }

  /**
   * A key entry may wait for an earlier proposal (`repair/refuse-before-append`), or for an admin RPC
   * (`one-at-a-time`). A kit reports either wait as a closed gate.
   */
  #waitsForItsTurn({ moment: { node, outcome, states, log }, step }: Seen): boolean {
    const state = states.at(-1);
    const isKeyEntry = 'source' in step && !isUser(step.source);
    if (!isKeyEntry || waitOf(outcome) === undefined || state === undefined) return false;
    const hasAccepted = state.tickets?.some((ticket) => ticket.state === 'accepted') === true;
    const hasUnapplied = (log?.at(-1)?.index ?? 0n) > BigInt(state.applied);
    return hasAccepted || hasUnapplied || [...this.#pendingRpcs.values()].includes(node);
  }

  #state(state: StateMessage, told: Told, { effective, found }: Seen, about?: 'second-call'): void {
    const { wrap, gate, keys, role } = state;
    if (role?.is === 'follower') return;
    const since = `since the cutover call returned "applied at ${told.at}"`;
    if (wrap === false) found('I11', `the wrap switch on, ${since}`, 'the wrap switch is off', about);
    if (gate?.users === 'closed') found('I11', `the gate open, ${since}`, 'the gate is closed', about);
    const key = keys?.find(({ purpose, active }) => purpose === 'raft' && active);
    if (key === undefined || key.loaded || hasKeyChanged(effective, told, BigInt(state.applied))) return;
    found('I11', `the active Raft key ${key.id} loaded, ${since}`, 'the key is not loaded');
  }

  #gone(node: string): void {
    this.#leads.delete(node);
    this.#told.delete(node);
    for (const [call, on] of this.#pendingRpcs) if (on === node) this.#pendingRpcs.delete(call);
  }
}

function rotatesRaftKey(entry: Standing): boolean {
  const change = changeOf(entry);
  return change?.does === 'rotation' && change.purpose === PURPOSES.raft;
}

/** The leader has applied a rotation of the Raft key since the cutover, which ends its promise to accept writes. */
function hasKeyChanged(log: readonly Standing[], { at }: Told, applied: bigint): boolean {
  return log.some((entry) => entry.index > BigInt(at) && entry.index <= applied && rotatesRaftKey(entry));
}

function checkTookEffect(reported: bigint, { moment, effective, watched, found }: Seen): void {
  // A sidecar that the suite has put there may have the cutover of another log.
  if (moment.log === null || watched.hasEditedSidecar) return;
  // If the node has recorded an entry that should have had no effect, other invariants say so.
  const recorded = moment.log.find(({ index, form }) => index === watched.cutover && form === 'cutover');
  const cutover = recorded?.index ?? cutoverIn(effective.filter(({ index }) => index <= watched.applied));
  if (cutover === reported) return;
  const truth = cutover === null ? `no cutover has taken effect on ${moment.node}` : `the cutover is at ${cutover}`;
  const got = `the call reports success with the index ${reported}, but ${truth}`;
  const expected = 'success only with the index of a cutover that has taken effect';
  found('I11', expected, got, 'false-success', FALSE_SUCCESS_SINCE);
}
