/**
 * Does the steps with the capability `admin`: the calls of an operator, the answers of the members that a call wants asked, and what nodes hear of
 * their configuration.
 *
 * A member is asked as any caller would ask it, and what it says is handed over as it came, or with what the scenario puts in its place.
 */
import {
  adminResponse, type AdminNextMessage, type AdminResponseMessage, type AdminRpc, type CapabilityReportMessage,
} from '../../protocol/admin-operations.js';
import type { OperationName } from '../../protocol/operations.js';
import { printable } from '../../../spec/common/text.js';
import { writtenOut, type Outcome } from '../../suite/scenarios/match.js';
import { besideOf, groupOf, nodeOf } from '../../suite/scenarios/payloads.js';
import type { AdminOp, Pattern, Step } from '../../suite/scenarios/schema.js';
import { neverCame, type Cluster } from '../cluster/cluster.js';
import type { Names } from './leading.js';
import type { Stop, Told } from '../cluster/nodes.js';
import type { Done, Performed } from '../cluster/played.js';
import { noVerdict } from '../excuses/no-verdict.js';
import { withZeroValues } from './response-fields.js';

export type AdminStep<Op extends AdminOp = AdminOp> = Extract<Step, { op: Op }>;
type Members = Readonly<Record<string, unknown>>;

const okOf = (told: Told): Members | null => 'outcome' in told && 'ok' in told.outcome ? told.outcome['ok'] as Members : null;

/** What an admin call needs next, or its answer. Undefined for the outcome of any other operation. */
export const nextOf = (outcome: Outcome): AdminNextMessage | undefined =>
  okOf({ outcome })?.['next'] as AdminNextMessage | undefined;

/** If an admin call has ended with an error and appended nothing, the same as a refusal of its proposal. */
export function refusalOfCall(outcome: Outcome): Outcome | null {
  const next = nextOf(outcome);
  if (next?.is !== 'answer' || next.code === 'OK' || next.outcome !== 'not-appended') return null;
  return { refused: { reasons: next.reasons ?? [] } };
}

/** A call of the service, as far as it has come. */
interface Call { readonly id: string; readonly node: string; asked: readonly string[]; response: AdminResponseMessage | null }

export class Administering {
  readonly #cluster: Cluster;
  readonly #names: Names;
  readonly #calls = new Map<string, Call>();
  readonly #rpcs = new Map<string, AdminRpc>();
  /** The calls of `members.add`. Each asks only the node that joins, and the scenario answers for that one. */
  readonly #joins = new Set<string>();
  /** The cutover RPCs that have only waited so far, as for a lock. */
  readonly #queued = new Set<string>();
  /** By Raft group, the configuration that was told last. */
  readonly #configurations = new Map<string, { readonly index: number; readonly members: string }>();

  constructor(cluster: Cluster, names: Names) {
    this.#cluster = cluster;
    this.#names = names;
  }

  /** @throws NotDriven, Interrupted */
  async perform(step: AdminStep): Promise<Performed> {
    const before = this.#cluster.book.log(step.on).entries;
    const cancelsQueued = step.op === 'admin.expire' && this.#queued.has(step.call);
    const done = await this.#do(step);
    const told = await this.#answerOwnProbe(step, done);
    if (!('outcome' in told)) return told;
    const next = nextOf(told.outcome);
    const isUnanswered = cancelsQueued && next?.is === 'answer' && next.outcome === 'unknown';
    const rpc = 'call' in step ? this.#rpcs.get(step.call) : undefined;
    const filled = next && rpc && withZeroValues(next, rpc, step.checks);
    const outcome = filled ? { ok: { ...okOf(told), next: filled } } : told.outcome;
    const parts = [this.#cluster.part(step.on, step.op, outcome, before, undefined, done.silent && { silent: done.silent })];
    return { outcome, parts, ...isUnanswered && { noVerdict: noVerdict('uncancelled-wait') } };
  }

  async #do(step: AdminStep): Promise<Told & Pick<Done, 'silent'>> {
    const { on } = step;
    const ask = (op: OperationName, args: Members): Promise<Told> => this.#cluster.answered(on, op, args);
    switch (step.op) {
      case 'members': return ask('members', this.#configured(step));
      case 'admin': {
        const written = this.#written(step.request ?? {}, on);
        if ('stop' in written) return written;
        this.#rpcs.set(step.call, step.rpc);
        if (step.rpc === 'EnableRaftEnvelope') this.#queued.add(step.call);
        return this.#took(step, await ask('admin', { rpc: step.rpc, request: written.message, ...(step.forwarded === true && { forwarded: true }) }));
      }
      case 'members.add': return this.#took(step, await ask('members.add', { node: step.member, learner: step.learner === true }));
      case 'capability': return this.#capability(step);
      case 'admin.poll': case 'admin.expire': {
        const call = this.#calls.get(step.call);
        return call === undefined ? { stop: neverCame('call', step.call) } : this.#goesOn(step.call, call, await ask(step.op, { call: call.id }));
      }
      case 'sidecar.resync': {
        const response = this.#calls.get(step.from)?.response;
        if (!response) return { stop: neverCame('answer of', step.from) };
        const instead = this.#written(step.says ?? {}, on);
        return 'stop' in instead ? instead : ask('sidecar.resync', { response: { ...response, ...instead.message } });
      }
    }
  }

  /**
   * A leader may ask itself for its capabilities like any other member, or look them up. Scenarios are written for the
   * second, so the first gets its answer at once.
   */
  async #answerOwnProbe(step: AdminStep, told: Told): Promise<Told> {
    const ok = okOf(told);
    if (step.op === 'members.add') this.#joins.add(step.call);
    if (ok === null || !('call' in step) || this.#joins.has(step.call)) return told;
    const call = this.#calls.get(step.call);
    const member = nodeOf(step.on);
    if (call?.asked.includes(member) !== true) return told;

    const report = await this.#asked(step.on);
    if (report !== null && 'stop' in report) return report;
    const answered = await this.#cluster.answered(step.on, 'capability', { call: call.id, member, report });
    const next = okOf(this.#goesOn(step.call, call, answered))?.['next'];
    return next === undefined ? answered : { outcome: { ok: { ...ok, next } } };
  }

  /** Other members than those that were told last are another configuration. */
  #configured({ on, voters, learners = [], pending, groups = 1 }: AdminStep<'members'>): Members {
    const members = [...voters.map((node) => ({ node, learner: false })), ...learners.map((node) => ({ node, learner: true }))];
    const written = JSON.stringify(members);
    const last = this.#configurations.get(groupOf(on)) ?? { index: 0, members: '' };
    const now = written === last.members ? last : { index: last.index + 1, members: written };
    this.#configurations.set(groupOf(on), now);
    return { index: `${now.index}`, members, pending: pending === true, groups };
  }

  #took({ call: name, on }: AdminStep<'admin' | 'members.add'>, told: Told): Told {
    const ok = okOf(told);
    if (ok === null) return told;
    const call: Call = { id: String(ok['call']), node: on, asked: [], response: null };
    this.#calls.set(name, call);
    this.#cluster.book.served(name);
    return this.#goesOn(name, call, told);
  }

  /** What the call needs next has the name of the call. */
  #goesOn(name: string, call: Call, told: Told): Told {
    const next = okOf(told)?.['next'] as AdminNextMessage | undefined;
    if (next === undefined) return told;
    if (next.is !== 'waits' || next.cutover !== undefined) this.#queued.delete(name);
    call.asked = next.is === 'probes' ? next.members : [];
    if (next.is === 'answer') call.response = next.response ?? null;
    if (next.is === 'ticket') this.#names.ticket({ name, node: call.node, id: next.ticket, proposed: null });
    if (next.is === 'waits' && next.cutover !== undefined) this.#names.cutover({ name, node: call.node, id: next.cutover });
    return told;
  }

  /** The members that are still to be asked, one after the other, or the one that is named. */
  async #capability({ on, call: name, of, says }: AdminStep<'capability'>): Promise<Told & Pick<Done, 'silent'>> {
    const call = this.#calls.get(name);
    if (call === undefined) return { stop: neverCame('call', name) };
    const instead = this.#written(says ?? {}, on);
    if ('stop' in instead) return instead;
    const members = of === undefined ? call.asked : [of];
    // If the call has no member to ask, the node gets no report. The call is polled instead, and stands where it stood.
    let told: Told | null = null;
    const silent: string[] = [];
    for (const member of members) {
      const said = says === null ? null : await this.#asked(besideOf(on, member));
      if (said !== null && 'stop' in said) return said;
      // Of a node that is not there the scenario may say what it says.
      const report = said === null && !says ? null : { ...said, ...instead.message };
      if (report === null) silent.push(member);
      told = this.#goesOn(name, call, await this.#cluster.answered(on, 'capability', { call: call.id, member, report }));
      if (okOf(told) === null) return told;
    }
    if (told !== null) return { ...told, silent };
    return this.#goesOn(name, call, await this.#cluster.answered(on, 'admin.poll', { call: call.id }));
  }

  /** What a member says of itself; null where it is not there to say anything. */
  async #asked(member: string): Promise<CapabilityReportMessage | null | { readonly stop: Stop }> {
    if (!this.#cluster.running.has(member)) return null;
    const told = await this.#cluster.answered(member, 'admin', { rpc: 'GetCapability', request: {} });
    if ('stop' in told) return told;
    const next = okOf(told)?.['next'] as AdminNextMessage | undefined;
    if (next?.is !== 'answer') return { stop: { kind: 'setup', got: `${member} did not report its capabilities at once` } };
    return next.response === undefined ? null : adminResponse.pick(REPORT).parse(next.response);
  }

  #written(message: Pattern, node: string): { readonly message: Members } | { readonly stop: Stop } {
    const { book, expanded, nodes } = this.#cluster;
    const written = writtenOut(message, { expanded, names: book.names(node), saved: new Map(), reasons: nodes.hello.reasons });
    return typeof written === 'string' ? { stop: { kind: 'setup', got: printable(`the message needs ${written}`) } } : { message: written.message as Members };
  }
}

/** The members of a capability report. */
const REPORT = {
  encryption_capable: true, build_sha: true, sidecar_present: true, full_node_id: true, local_epoch: true, protocol_version: true, kek_opened: true, raft_dek_loaded: true,
  group_count: true, applied_index: true,
} as const;
