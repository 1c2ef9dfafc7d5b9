/**
 * Follows each node of a Raft group through a play, and keeps the facts that the rules of `log-rules.ts` need. Pure.
 */
import type { StateMessage } from '../../protocol/operations.js';
import type { Step } from '../../suite/scenarios/schema.js';
import type { Standing } from '../../suite/scenarios/standing.js';
import type { Moment } from '../cluster/played.js';

type Configuration = Extract<Step, { op: 'members' }>;

export const maxOf = (one: bigint, other: bigint): bigint => one > other ? one : other;

export class NodeContext {
  /** The state that it has last reported since its start. */
  state: StateMessage | undefined;
  log: readonly Standing[] = [];
  applied = 0n;
  /** The highest index that it has applied, before or after a restart. */
  highestApplied = 0n;
  /** The highest index whose effects it may have written: a failed apply or install leaves its files ahead. */
  highestWritten = 0n;
  /** The entries of the newest snapshot that it may have installed in part. */
  partialInstall: readonly Standing[] = [];
  /** The highest commit index that it was ever given. */
  highestCommit = 0n;
  /** It has restarted, and its lease ceiling may lag until it has replayed its log. */
  awaitsReplay = false;
  /** It has fetched a leader's keys, which may be newer than its log. */
  hasResynced = false;
  /** The number of its starts. */
  run = 0;
  /** The no-op of the term that it leads; null on a follower. */
  noOp: Standing | null = null;
  configuration: Configuration | undefined;
  /** The suite has given it files, options or a snapshot that no correct cluster would. That lasts. */
  isDamaged = false;
  #hasFailingDisk = false;
  /** A write may have failed since its start. */
  #hadFailingDisk = false;

  /** Does its log alone decide what it has to do? */
  get isSound(): boolean {
    return this.state !== undefined && !this.state.halted && !this.hasInjectedFault;
  }

  get hasInjectedFault(): boolean {
    return this.isDamaged || this.#hadFailingDisk;
  }

  get unapplied(): readonly Standing[] {
    return this.log.slice(Number(this.applied));
  }

  /** The entries whose effects it may have written, up to `highestWritten`. Its log may lack those of a snapshot. */
  get written(): readonly Standing[] {
    const last = this.partialInstall.length - 1;
    return this.log[last]?.entry === this.partialInstall[last]?.entry ? this.log : this.partialInstall;
  }

  get members(): readonly string[] {
    return [...this.configuration?.voters ?? [], ...this.configuration?.learners ?? []];
  }

  take(moment: Moment, step: Step): void {
    const { op, outcome, log, made, commit } = moment;
    const isOk = 'ok' in outcome;
    this.log = log ?? [];
    this.isDamaged ||= log === null || damages(step, isOk);
    if (op === 'disk.fail' || op === 'disk.heal') this.#hasFailingDisk = op === 'disk.fail';
    this.#hadFailingDisk = this.#hasFailingDisk || (this.#hadFailingDisk && op !== 'open');

    if (['open', 'close', 'crash.now'].includes(op)) this.#forgetRun();
    if (op === 'open') this.run += 1;
    if (isOk && (op === 'role' || op === 'snapshot.install')) this.noOp = made;
    if (isOk && 'voters' in step) this.configuration = step;
    this.hasResynced ||= op === 'sidecar.resync';

    this.state = moment.states.at(-1) ?? this.state;
    const reported = moment.states.at(-1) ?? outcome['ok'] as { readonly applied?: string } | undefined;
    this.applied = BigInt(reported?.applied ?? this.applied);
    this.highestApplied = maxOf(this.highestApplied, this.applied);
    this.highestCommit = maxOf(this.highestCommit, commit);
    const mayBeAhead = this.#hadFailingDisk || 'halted' in outcome;
    this.highestWritten = maxOf(this.highestWritten, mayBeAhead ? this.highestCommit : this.applied);
    if (isOk && (op === 'snapshot.install' || (appliesAll(moment, step) && commit >= this.applied))) {
      this.awaitsReplay = false;
    }
  }

  #forgetRun(): void {
    this.state = undefined;
    this.noOp = null;
    this.configuration = undefined;
    this.applied = 0n;
    this.awaitsReplay = this.highestWritten > 0n;
  }
}

/** Was the node asked to apply everything up to its commit index? */
export const appliesAll = ({ op, delay }: Moment, step: Step): boolean =>
  op === 'apply' && delay === undefined && !('to' in step) && !('step' in step) && !('from' in step);

function damages(step: Step, isOk: boolean): boolean {
  if ('file' in step) return !('keep' in step.edit);
  if (!('op' in step)) return false;
  if (step.op === 'open') return step.fails !== undefined || (isOk && step.as !== undefined);
  if (step.op === 'snapshot.install') return (step.shorten ?? step.cutover ?? step.headerless) !== undefined;
  return step.op === 'sidecar.resync' && step.says !== undefined;
}
