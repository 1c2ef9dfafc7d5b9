/** Shrinks a failed history to a few steps that Raft allows, and that show the same kind of failure. */
import { shrink, shrinkBudget } from '../../shared/faults/shrink.js';
import { namesMadeBy, subjectOf } from '../../suite/scenarios/made-names.js';
import type { Step } from '../../suite/scenarios/schema.js';
import { opOf } from '../cluster/played.js';
import { SEARCHED_INVARIANTS } from '../cluster/violation.js';
import { firstIllegalStep } from '../excuses/raft-safety.js';
import { LogStates } from '../invariants/log-state.js';
import type { Capabilities } from './capabilities.js';
import type { Trace } from './player.js';
import { passesLint, upToFailure, withSteps, type FailedHistory } from './to-scenario.js';
import { judgeHistory, type Players } from './verdict.js';

/** The number of shorter histories that a pass may try. On real processes each takes long. */
const TRIES = { ofSteps: 250, ofEntries: 24 };

export interface ShrinkOptions {
  readonly players: Players;
  readonly capabilities: Capabilities;
  readonly slow: number;
  /** Gets each shorter history at once, so that a signal loses nothing. */
  readonly onShorter: (failed: FailedHistory) => void;
}

/** @throws NotDriven, Interrupted */
export async function shrinkHistory(first: FailedHistory, options: ShrinkOptions): Promise<FailedHistory> {
  const isOverBudget = shrinkBudget(2 * options.slow);
  let shortest = first;
  const steps = (): readonly Step[] => upToFailure(shortest).steps;
  const adopt = async (candidate: readonly Step[]): Promise<boolean> => {
    const shorter = await tryHistory(withoutOrphans(candidate), shortest, options);
    if (shorter === null) return false;
    shortest = shorter;
    options.onShorter(shortest);
    return true;
  };
  const stillFails = async (candidate: readonly Step[]): Promise<boolean> => !isOverBudget() && await adopt(candidate);
  const shrinkEntries = async (): Promise<void> => {
    const { actual, failure } = shortest;
    const names = Object.keys(upToFailure(shortest).entries ?? {});
    const stepsWith = (kept: readonly string[]): Step[] =>
      withEntries(new Set(kept), actual).slice(0, failure.step).flat();
    await shrink(names, (kept) => stillFails(stepsWith(kept)), TRIES.ofEntries);
  };

  // 1. Whole nodes, bursts, kinds of step and kinds of request.
  for (const groupOf of [({ on }: Step): string => on, burstOf, opOf, requestKindOf]) {
    for (const group of new Set(steps().map(groupOf))) {
      const rest = steps().filter((step) => groupOf(step) !== group);
      if (group !== '' && rest.length < steps().length) await stillFails(rest);
    }
  }
  await shrinkEntries();
  for (const op of ['apply', 'commit', 'replicate']) await stillFails(withoutRepeats(steps(), op));

  // 2. Single steps, and then single entries.
  await shrink(steps(), stillFails, TRIES.ofSteps);
  await shrinkEntries();

  // 3. A step reads better without the outcomes that it does not need. The last must still get to its verdict.
  await adopt(steps().map((step, at, all) => at < all.length - 1 ? withSeenOutcomes(step, at + 1, shortest) : step));
  return shortest;
}

/** Null unless these steps fail as the known history does, and are as fit to be a scenario. */
async function tryHistory(
  steps: readonly Step[], known: FailedHistory, { players: { reference, store }, capabilities }: ShrinkOptions,
): Promise<FailedHistory | null> {
  const history = withSteps(known.actual.history, steps);
  if (steps.length === 0 || !capabilities.supportsAll(history)) return null;
  const { violation, error } = known.failure;
  const skipsSearches = violation === undefined || !SEARCHED_INVARIANTS.includes(violation.invariant);
  const actual = await store.play(history, { skipsSearches });
  if (violation !== undefined && actual.violations.every(([invariant]) => invariant !== violation.invariant)) {
    return null;
  }
  if (error === undefined && actual.played.stopped !== null && known.actual.played.stopped === null) return null;
  if (firstIllegalStep(actual.played) < Infinity || (hasWrongEntry(actual) && !hasWrongEntry(known.actual))) {
    return null;
  }

  // A store without the bug must get through the scenario too, and the reference stands in for it.
  const expected = await reference.play(history, { skipsSearches });
  const stopsEarly = ({ expected: { played }, failure }: FailedHistory): boolean =>
    (played.stopped?.step ?? Infinity) <= failure.step;
  const verdict = judgeHistory(expected, actual);
  if (verdict.failure?.kind !== known.failure.kind) return null;
  const failed = { ...verdict, failure: verdict.failure };
  return passesLint(failed) && (!stopsEarly(failed) || stopsEarly(known)) ? failed : null;
}

/** Has the suite written an entry that no leader would? Without its cutover entry, a log has wrapped ones too early. */
function hasWrongEntry({ played: { moments, setup } }: Trace): boolean {
  const states = new LogStates(setup?.keys ?? [], true);
  return moments.some(({ op, log }) => {
    const firstUnknown = op === 'append' && log && states.at(log) === null
      && log.find(({ index }) => !states.at(log, index));
    return Boolean(firstUnknown && firstUnknown.source);
  });
}

/** Leaves out the steps that need a running node or a name which a removed step has given. */
function withoutOrphans(steps: readonly Step[]): Step[] {
  const running = new Set<string>();
  const names = new Set(['last']);
  return steps.filter((step) => {
    const op = opOf(step);
    const isInPlace = op === 'open' || 'file' in step || running.has(step.on);
    if (!isInPlace || namesUsedBy(step).some((name) => !names.has(name) && !/^(n?\d+)$/.test(name))) return false;
    const kept = 'edit' in step && 'keep' in step.edit ? [step.edit.keep] : [];
    for (const name of [...namesMadeBy(step), ...kept, ...'entries' in step ? step.entries : []]) names.add(name);
    if (op === 'open') running.add(step.on);
    if (op === 'close' || op === 'crash.now') running.delete(step.on);
    return true;
  });
}

function namesUsedBy(step: Step): string[] {
  if ('edit' in step) return 'restore' in step.edit ? [step.edit.restore] : [];
  const used = [subjectOf(step), 'if' in step && step.if, 'to' in step && step.to, 'from' in step && step.from];
  const snapshot = 'op' in step && step.op === 'snapshot.install' ? [step.snapshot] : [];
  return [...used.filter((name) => typeof name === 'string'), ...snapshot];
}

/** Each step with only these of the suite's entries. Later entries move up, and an append without any is gone. */
function withEntries(kept: ReadonlySet<string>, { history, played }: Trace): Step[][] {
  const isKept = (name: string): boolean => kept.has(name) || history.entries?.[name] === undefined;
  return history.steps.map((step, at) => {
    if (!('entries' in step)) return [step];
    const log = played.moments.find((moment) => moment.step === at + 1)?.before ?? [];
    const before = log.slice(0, Number(step.at) - 1).filter(({ entry }) => isKept(entry));
    const entries = step.entries.filter(isKept);
    return entries.length === 0
      ? [] : [{ ...step, entries, ...step.at !== undefined && { at: `${before.length + 1}` } }];
  });
}

/** The writes of a leader's burst have numbers as their texts. Empty for any other step. */
function burstOf(step: Step): string {
  const isInBurst = 'payload' in step && step.payload !== undefined && 'text' in step.payload
    && /^\d{1,3}$/.test(step.payload.text);
  return isInBurst ? 'burst' : '';
}

const requestKindOf = (step: Step): string => 'rpc' in step ? step.rpc : 'source' in step ? step.source : '';

/** Of the steps with this operation, each node keeps only its last before each change of a role or a run. */
function withoutRepeats(steps: readonly Step[], op: string): Step[] {
  return steps.filter((step, at) => {
    const later = steps.slice(at + 1).filter(({ on }) => on === step.on).map(opOf);
    return opOf(step) !== op || later.find((one) => [op, 'role', 'close', 'crash.now'].includes(one)) !== op;
  });
}

/** A step that has succeeded on both the store and the reference needs neither `may` nor `if`. */
function withSeenOutcomes(step: Step, number: number, { expected, actual }: FailedHistory): Step {
  const hasSucceeded = ({ played }: Trace): boolean =>
    'ok' in (played.moments.findLast((moment) => moment.step === number)?.outcome ?? {});
  if (!hasSucceeded(expected) || !hasSucceeded(actual)) return step;
  const { may: _may, if: _if, ...rest } = step as Step & { may?: unknown; if?: unknown };
  return rest as Step;
}
