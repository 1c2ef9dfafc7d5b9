/**
 * Does the steps of a scenario. What a node is asked, and what is noted of it, is a matter of the cluster.
 *
 * Input: a step with what is known before it. Output: the outcome that its checks see, and its parts; or the death or the
 * fault that came instead.
 */
import { hasCapability, type Capability, type StateMessage } from '../../protocol/operations.js';
import { isAuditOp } from '../../suite/scenarios/audit-steps.js';
import type { Followed } from '../../suite/scenarios/follow.js';
import { needOf } from '../../suite/scenarios/library.js';
import type { Outcome } from '../../suite/scenarios/match.js';
import { isAdminOp, isLeaderOp, type Step } from '../../suite/scenarios/schema.js';
import { Auditor } from '../audit/auditor.js';
import { Administering, type AdminStep } from './administering.js';
import { neverCame, unknownIndex, type Cluster } from '../cluster/cluster.js';
import { Leading } from './leading.js';
import { outcomeText, type Told } from '../cluster/nodes.js';
import { opOf, type Moment, type Performed } from '../cluster/played.js';
import { ScenarioFiles } from '../cluster/files.js';
import { noVerdict } from '../excuses/no-verdict.js';

export class Acting {
  readonly #cluster: Cluster;
  readonly #leading: Leading;
  readonly #administering: Administering;
  readonly #auditor: Auditor;
  readonly #files = new ScenarioFiles();

  /** @param moments those of the play, which it keeps adding to */
  constructor(cluster: Cluster, moments: readonly Moment[]) {
    this.#cluster = cluster;
    this.#leading = new Leading(cluster);
    this.#administering = new Administering(cluster, this.#leading);
    this.#auditor = new Auditor(cluster, moments);
  }

  /** Does a step, and notes what it does to the node. @throws NotDriven, Interrupted */
  async perform(followed: Followed): Promise<Performed> {
    const { step } = followed;
    const lacking = this.#lackingOption(step);
    if (lacking !== undefined) return { noVerdict: noVerdict('optional-capability', lacking) };
    if ('op' in step && isAuditOp(step.op) && this.#cluster.running.has(step.on)) {
      return this.#auditor.perform(step.op, step.on);
    }
    const before = this.#cluster.book.log(step.on).entries;
    if ('op' in step && isLeaderOp(step.op) && this.#cluster.running.has(step.on)) return this.#leading.perform(followed, step);
    if ('op' in step && isAdminOp(step.op) && this.#cluster.running.has(step.on)) return this.#administering.perform(step as AdminStep);
    const told = await this.#done(followed);
    if (!('outcome' in told)) return told;
    const part = this.#cluster.part(step.on, opOf(step), told.outcome, before, told.states);
    const remark = 'file' in step && this.#files.emptyRestore(this.#cluster.nodes, step.file, step.edit);
    return { outcome: told.outcome, parts: [{ ...part, ...remark }] };
  }

  /** The capability that a step needs, if it is optional for the scenario and the adapter lacks it. */
  #lackingOption(step: Step): Capability | undefined {
    const { expanded, nodes } = this.#cluster;
    return expanded.scenario.optional?.find((need) => need === needOf(step) && !hasCapability(nodes.hello.caps, need));
  }

  /** A step that was finished without a request: the node came to its end on the way back from its death. */
  finished({ step }: Followed): Performed {
    const before = this.#cluster.book.log(step.on).entries;
    const outcome: Outcome = { ok: 'op' in step && step.op === 'snapshot.install' ? this.#leading.installed(step) : {} };
    return { outcome, parts: [this.#cluster.part(step.on, opOf(step), outcome, before)] };
  }

  async #done({ step }: Followed): Promise<Told & { readonly states?: readonly StateMessage[] }> {
    const { on } = step;
    const cluster = this.#cluster;
    if ('file' in step) {
      // It opened where it had to refuse: its files are not touched under it.
      if (cluster.running.has(on)) return { stop: { kind: 'setup', got: `${on} is open, but its files can be edited only while it is closed` } };
      const stop = await this.#files.edit(cluster.nodes, on, step.file, step.edit);
      cluster.nodes.noteFiles(on, { file: step.file, edit: step.edit }, stop === null ? {} : { problem: stop.got });
      if (stop === null) cluster.book.edited(step);
      return stop === null ? { outcome: { ok: {} } } : { stop };
    }
    if ('find' in step) {
      const told = await this.#files.find(cluster.nodes, on, step.find);
      cluster.nodes.noteFiles(on, { find: step.find }, 'stop' in told ? { problem: told.stop.got } : 'outcome' in told ? told.outcome['ok'] as { found: boolean } : {});
      return told;
    }
    // A node that did not come up has said all that there is: so a check can take either, the refusal or the right state.
    const refusal = step.op === 'state' ? cluster.refusal(on) : undefined;
    if (refusal !== undefined) return { outcome: refusal };
    // Everything else behind that was never reached.
    if (step.op !== 'open' && step.op !== 'close' && step.op !== 'disk.heal' && !cluster.running.has(on)) return { stop: { kind: 'setup', got: `${on} is not open: it did not start` } };
    switch (step.op) {
      case 'open':
        if (cluster.running.has(on)) return { stop: { kind: 'setup', got: `${on} is open already, although it had to refuse the start` } };
        return cluster.open(on, step);
      case 'close': {
        // One that did not come up is closed already.
        if (!cluster.running.has(on)) return { outcome: { ok: {} } };
        const told = await cluster.nodes.ask('close', {}, on);
        cluster.running.delete(on);
        if (step.private === undefined || !('outcome' in told)) return told;
        const stop = await this.#files.checkPrivate(cluster.nodes, on, step.private);
        return stop === null ? told : { stop };
      }
      case 'append': {
        const placed = cluster.book.placed(step);
        const missing = step.entries.find((name) => !placed.some(({ entry }) => entry === name));
        return missing === undefined ? cluster.append(on, placed) : { stop: neverCame('entry', missing) };
      }
      case 'commit': {
        const to = cluster.book.index(on, step.to);
        return to === null ? { stop: unknownIndex(on, step.to, cluster.book) } : cluster.commit(on, to);
      }
      case 'apply': {
        const to = step.to === undefined ? undefined : cluster.book.index(on, step.to);
        return to === null ? { stop: unknownIndex(on, step.to ?? '', cluster.book) } : cluster.applyAll(on, to, step.step === true);
      }
      case 'disk.fail': return cluster.nodes.ask('disk.fail', { what: step.what, from: step.from ?? 1 }, on);
      case 'disk.heal': return cluster.nodes.ask('disk.heal', {}, on);
      case 'state': return cluster.answered(on, 'state', {});
      case 'snapshot.header': return cluster.nodes.ask(step.op, {}, on);
      case 'compact': {
        const told = await cluster.nodes.ask('compact', {}, on);
        const through = 'outcome' in told && 'ok' in told.outcome ? (told.outcome['ok'] as { readonly through?: string }).through : undefined;
        if (through !== undefined) cluster.book.compacted(on, BigInt(through));
        return told;
      }
      case 'crash.now': {
        const told = await cluster.nodes.ask('crash.now', { ...(step.power !== undefined && { power: step.power }) }, on);
        if ('stop' in told) return told;
        if (!('crashed' in told)) return { stop: { kind: 'malformed', got: `crash.now returned ${outcomeText(told.outcome)}, and the node still runs` } };
        const stop = await cluster.afterDeath(on);
        return stop === null ? { outcome: { ok: {} } } : { stop };
      }
      default: return { stop: { kind: 'setup', got: `${on} is not open: it did not start` } };
    }
  }

}
