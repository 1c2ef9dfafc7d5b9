/**
 * Watches the invariants from I24 on, which say what a log demands of a node: its state, and its answers.
 *
 * They need no expected answers, so they judge a random history as well as a scenario. Each rule is shown only sound
 * nodes, and only as long as the suite can compute the state of their logs.
 */
import type { Profile } from '../../protocol/messages.js';
import type { Invariant, Step } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Played } from '../cluster/played.js';
import { watchAdminReplies } from './admin-replies.js';
import { watchCapabilityChecks } from './capability-checks.js';
import { watchEpochs } from './fresh-epoch.js';
import { watchGate } from './gate.js';
import { watchKeyEntries } from './key-entries.js';
import { LogStates } from './log-state.js';
import { maxOf, NodeContext } from './node-context.js';
import { watchRaftRequests } from './raft-requests.js';
import { watchRefusals } from './refusals.js';
import { watchReplicatedState } from './replicated-state.js';
import { Requests } from './requests.js';
import type { Group, Rule } from './rule.js';
import { watchSidecarReports } from './sidecar-reports.js';
import type { Seen, Watcher } from './watched.js';

/** Each gets its group, and returns the rule. The published design lacks the repairs, so their rules are left out. */
const RULES: readonly (readonly [Invariant, (group: Group) => Rule, Profile?])[] = [
  ['I24', watchReplicatedState],
  ['I25', watchRaftRequests],
  ['I26', watchRefusals],
  ['I27', watchAdminReplies],
  ['I28', watchCapabilityChecks],
  ['I29', watchSidecarReports],
  ['I30', watchGate, 'repaired'],
  ['I31', watchKeyEntries, 'repaired'],
  ['I32', watchEpochs, 'repaired'],
];

export class LogRuleWatch implements Watcher {
  readonly #group: Group;
  readonly #rules: readonly (readonly [Invariant, Rule])[];
  readonly #nodes = new Map<string, NodeContext>();
  readonly #requests = new Requests();
  /** By the name of a snapshot or of an RPC, whether its node was damaged. Its receiver then is too. */
  readonly #fromDamaged = new Set<string>();
  readonly #snapshots = new Map<string, readonly Standing[]>();
  readonly #faultySteps: Set<number>;

  /** @param faultySteps gets each step whose node has a fault that the suite has injected */
  constructor(
    { profile = 'repaired', reasons = {} }: Played, { keys, hidesCommit }: NonNullable<Played['setup']>,
    faultySteps: Set<number>,
  ) {
    this.#faultySteps = faultySteps;
    const states = new LogStates(keys, profile === 'repaired');
    this.#group = { profile, reasons, hidesCommit, keys, states, nodes: this.#nodes, snapshots: this.#snapshots };
    this.#rules = RULES.flatMap(([invariant, watch, only = profile]) =>
      only === profile ? [[invariant, watch(this.#group)] as const] : []);
  }

  see({ moment, step, found }: Seen): void {
    const node = this.#nodes.get(moment.node) ?? new NodeContext();
    this.#nodes.set(moment.node, node);
    const before = { applied: node.applied, log: node.log, isLeader: node.noOp !== null };
    node.take(moment, step);
    this.#followTransfers({ moment, step }, node, before.applied);
    // On real files a crash restarts the other nodes of the process too.
    if (moment.op === 'crash.now') for (const other of this.#nodes.values()) other.awaitsReplay = true;

    const request = this.#requests.take(moment, step, node);
    if (node.hasInjectedFault || ('as' in step && step.as !== undefined)) this.#faultySteps.add(moment.step);
    if (!node.isSound) return;
    const observation = { moment, step, node, before, request, requests: this.#requests.of(moment.node) };
    for (const [invariant, rule] of this.#rules) {
      for (const { expected, got } of rule(observation)) found(invariant, expected, got);
    }
  }

  /** Follows the snapshots and keys that go from one node to another. */
  #followTransfers(
    { moment: { op, outcome }, step }: Pick<Seen, 'moment' | 'step'>, node: NodeContext, from: bigint,
  ): void {
    const name = transferName(step);
    if (name === undefined) return;
    if (op !== 'snapshot.install' && op !== 'sidecar.resync') {
      if (node.isDamaged) this.#fromDamaged.add(name);
      if (op === 'snapshot.take') this.#snapshots.set(name, node.log.slice(0, Number(node.applied)));
      return;
    }
    node.isDamaged ||= this.#fromDamaged.has(name);
    const entries = this.#snapshots.get(name) ?? [];
    if (!node.isSound && entries.length > node.partialInstall.length) {
      node.partialInstall = entries;
      node.highestWritten = maxOf(node.highestWritten, BigInt(entries.length));
    }
    // The published design loses the key entries that a snapshot skips (findings H13c and H13f).
    const skipped = 'ok' in outcome ? node.log.slice(Number(from), entries.length) : [];
    node.isDamaged ||= this.#group.profile === 'proposal' && skipped.some(({ encryptionEntry }) => encryptionEntry);
  }
}

function transferName(step: Step): string | undefined {
  if (!('op' in step)) return undefined;
  if (step.op === 'sidecar.resync') return step.from;
  return 'snapshot' in step ? step.snapshot : step.op === 'admin' ? step.call : undefined;
}
