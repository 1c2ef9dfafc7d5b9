/**
 * One scenario of a run: played on its disk, its checks judged, the invariants watched. If the adapter breaks down, the run
 * loses this scenario at most, and goes on.
 *
 * A scenario whose process broke down is played once more in a fresh one, only to tell whether it hangs on what came
 * before. An adapter that lost a scenario by a time-out is on probation, as it is after a group of vectors.
 *
 * A further play can add failures, and never removes one: a fault of a store need not occur in every play.
 */
import { withAuditBlame, type Replayable } from './audit-blame.js';
import { failuresWhere, joinResults, type JudgedPlay, type PlayFailure } from './play-failures.js';
import { mainSteps, withRepairSteps } from './repair-steps.js';
import { checksAnsweredByKit } from '../plan/kit-checks.js';
import { printable } from '../../../spec/common/text.js';
import type { HelloReply } from '../../protocol/messages.js';
import type { Excused, Failure, RunEvent } from '../../driver/events.js';
import { totalSchedules } from '../report/schedules.js';
import { ONCE_MORE } from '../../driver/transcripts.js';
import { isAuditOp } from '../../suite/scenarios/audit-steps.js';
import { expandScenario, textsOf, type ExpandedScenario } from '../../suite/scenarios/expand.js';
import { follow, type Followed } from '../../suite/scenarios/follow.js';
import { needsOf, requiredSince } from '../../suite/scenarios/library.js';
import type { Scenario } from '../../suite/scenarios/schema.js';
import { lastStepFor } from '../../suite/scenarios/twins.js';
import type { Directories } from '../../driver/directories.js';
import { flawIn, ownFindings } from './harm.js';
import { chainExplanation } from '../invariants/chain.js';
import { brokenInvariants } from '../excuses/published-design.js';
import type { BrokenInvariants } from '../invariants/index.js';
import type { Broken } from '../cluster/violation.js';
import { Nodes, panicOf, stopUnlessOk, type Disk, type Stop } from '../cluster/nodes.js';
import type { ScenarioBatch } from '../plan/plan.js';
import type { Asked } from '../../driver/process/current-case.js';
import type { Played } from '../cluster/played.js';
import { searchDisks } from '../invariants/plaintext.js';
import { Play, type PlayOptions } from './play.js';
import type { ScenarioLedger, ScenarioVerdict } from './ledger.js';
import type { Sessions } from '../../driver/process/sessions.js';

export interface ScenarioContext {
  readonly sessions: Sessions;
  readonly directories: Pick<Directories, 'next' | 'done'>;
  readonly kek: Uint8Array;
  /** Nothing is done that no check needs. */
  readonly brief?: boolean;
  /** Nodes fsync in every scenario, because `--strace` watches them. */
  readonly syncs?: boolean;
  readonly ledger: ScenarioLedger;
  readonly emit: (event: RunEvent) => void;
  /** Keeps a failed case as it went. */
  readonly record?: Recorder;
  /** Applies the rule of the verdict to a play. Absent: only the selected checks count. */
  readonly account?: ((ready: Prepared, played: Played, verdicts: readonly ScenarioVerdict[]) => Account) | undefined;
  /** Carried from one to the next. */
  readonly probation: { on: boolean };
}

/** The verdicts of a play, and all else that went wrong in it. */
export interface Account { readonly verdicts: readonly ScenarioVerdict[]; readonly excused: Excused[] }

/** Told of each case in which something failed. It returns the events to add to the run. */
export type Recorder = (id: string, scenario: Scenario, played: Played, verdicts: readonly ScenarioVerdict[]) => readonly RunEvent[];

/** A scenario with what follows from it. */
export interface Prepared { readonly kek: Uint8Array; readonly batch: ScenarioBatch; readonly scenario: Scenario; readonly expanded: ExpandedScenario; readonly followed: readonly Followed[] }

export function prepared(batch: ScenarioBatch, kek: Uint8Array): Prepared {
  const { scenario } = batch.loaded;
  return { kek, batch, scenario, expanded: expandScenario(scenario, { kek }), followed: follow(scenario) };
}

/** Without the steps behind the last one that a selected check needs. */
function asFarAsChecked(ready: Prepared): Prepared {
  const last = Math.max(0, ...ready.batch.checks.map(({ spec }) => lastStepFor(ready.scenario, spec)));
  return { ...ready, followed: ready.followed.filter(({ number }) => number <= last) };
}

/** A real directory where the adapter has one, unless the power or the disk fails: only a virtual disk loses what was not synced, or refuses to sync it. */
export function diskOf(scenario: Scenario, { caps }: HelloReply): Disk {
  return caps.includes('disk.dir') && !needsOf(scenario).includes('disk.virtual') ? 'dir' : caps.includes('disk.virtual') ? 'virtual' : 'dir';
}

/** Runs it and gives its verdicts. @throws NotDriven, Interrupted */
export async function runScenario(batch: ScenarioBatch, context: ScenarioContext): Promise<void> {
  const { sessions, ledger, emit, probation } = context;
  // Invariants are watched to the end, in what the nodes say behind every step.
  const brief = context.brief && batch.invariants.length === 0;
  const ready = brief ? asFarAsChecked(prepared(batch, context.kek)) : prepared(batch, context.kek);
  const { scenario } = ready;
  const begun = performance.now();
  const { hello } = await sessions.current();
  const disk = diskOf(scenario, hello);
  const asked = ledger.asked(scenario.id);
  const impatient = probation.on;
  const sync = scenario.sync || context.syncs === true;
  const once = { disk, sync, asked, impatient, ...brief && { play: { unwatched: true } } };
  const main = { ...ready, followed: mainSteps(ready.followed, batch.loaded, sessions.profile) };
  let first = withInvariants(main, (await playOnce(main, context, once)).played);
  const onceMore = { ...once, asked: ledger.asked(scenario.id + ONCE_MORE), impatient: impatient || brokeDown(first) };

  let orderDependent = false;
  if (brokeDown(first)) await sessions.close();
  const again = replayable(main, sessions.profile, context, onceMore);
  if (!brokeDown(first)) probation.on = false;
  else if (!impatient) {
    const fresh = await again.play(main.followed);
    orderDependent = fresh.stopped === null && [...fresh.verdicts.values()].every((failure) => failure === null);
    probation.on = first.stopped?.kind === 'timed-out' && fresh.stopped?.kind === 'timed-out';
    await sessions.close();
    first = withWrongAnswersOf(fresh, first);
  }
  let played = await withRepairSteps(await withAuditBlame(first, again), ready.followed, again);
  const isExplained = context.brief !== true && hasWrongChain(ready, played);
  const stepwise = isExplained ? await playStepwise(main, context, onceMore) : undefined;
  if (stepwise !== undefined) played = withWrongAnswersOf(withInvariants(main, stepwise), played);
  const stopped = played.stopped && { stopped: printable(`step ${played.stopped.step}: ${played.stopped.got}`, 400) };
  const notRun = checksNotRun(ready, played);
  const selected = verdictsOn(ready, played, orderDependent, stepwise);
  const { verdicts, excused } = context.account?.(ready, played, selected) ?? { verdicts: selected, excused: [] };
  const byKit = checksAnsweredByKit(batch.checks, played.moments);
  const flaw = flawIn(scenario, played, brokenIn(ready, played));
  emit({
    type: 'scenario', scenario: scenario.id, disk, sync, ms: Math.round(performance.now() - begun),
    ...stopped, ...(notRun.length > 0 && { not_run: notRun }), ...(excused.length > 0 && { excused }),
    ...(flaw !== undefined && { flaw }),
    ...(byKit.length > 0 && { by_kit: byKit }),
    ...(played.stopped?.schedule !== undefined && { last_schedule: played.stopped.schedule }),
    ...totalSchedules([...played.moments, played.stopped ?? {}]),
  });
  if (verdicts.some(({ failure }) => failure !== null)) {
    for (const event of context.record?.(scenario.id, scenario, played, verdicts) ?? []) emit(event);
  }
  ledger.settle(asked, verdicts);
}

/** Plays steps of the scenario again. A process that breaks down in such a play is replaced. */
export function replayable(
  ready: Prepared, profile: HelloReply['profile'], context: Pick<ScenarioContext, 'sessions' | 'directories'>,
  once: Once,
): Replayable {
  const play = async (followed: readonly Followed[]): Promise<JudgedPlay> => {
    const { played } = await playOnce({ ...ready, followed }, context, { ...once, discarded: true });
    if (brokeDown(played)) await context.sessions.close();
    return withInvariants({ followed }, played);
  };
  return { batch: ready.batch, followed: ready.followed, profile, play };
}

/** Adds what a play with another purpose has seen. Its stops are left out, since it may have had less time. */
function withWrongAnswersOf(other: JudgedPlay, played: JudgedPlay): JudgedPlay {
  const isWrongAnswer = ({ kind }: PlayFailure): boolean => kind === 'answer';
  return { ...played, ...joinResults(played, failuresWhere(other, isWrongAnswer)) };
}

/** The selected checks that a play could not judge. They get no verdict. */
export const checksNotRun = ({ batch }: Prepared, { notRun }: Played): { check: string; why: string }[] =>
  batch.checks.flatMap(({ id, spec }) => {
    const why = notRun?.get(spec.check);
    return why === undefined ? [] : [{ check: id, why }];
  });

/** The broken invariants of a finished play. */
export const brokenIn = ({ followed }: Pick<Prepared, 'followed'>, played: Played): BrokenInvariants =>
  played.broken ?? brokenInvariants(followed, played);

export const withInvariants = (ready: Pick<Prepared, 'followed'>, played: Played): JudgedPlay =>
  ({ ...played, broken: brokenIn(ready, played) });

const isAboutChain = (failure: Failure | null): boolean =>
  failure?.kind === 'answer' && failure.member === 'chain' && !isAuditOp(failure.step?.op ?? '');

/** Did a node report a wrong chain, in a process that still works? */
export const hasWrongChain = (ready: Prepared, played: Played): boolean => !brokeDown(played) && (
  [...played.verdicts.values()].some(isAboutChain)
  || [...brokenIn(ready, played).values()].some(({ about }) => about === 'chain'));

/** The protocol returns one hash. To find the entry that makes it wrong, this applies the entries one at a time. */
export async function playStepwise(
  ready: Prepared, context: Pick<ScenarioContext, 'sessions' | 'directories'>, once: Once,
): Promise<Played> {
  const { played } = await playOnce(ready, context, { ...once, play: { oneByOne: true }, discarded: true });
  if (brokeDown(played)) await context.sessions.close();
  return played;
}

/** Stops of which the process knows nothing: it answered as an adapter does. */
const HARMLESS: ReadonlySet<string> = new Set(['setup', 'malformed', 'not-sent', 'suite-fault', 'not-run', 'unsupported', 'unknown', 'fault']);

/** The process broke down. */
export const brokeDown = ({ stopped }: Played): boolean => stopped !== null && !HARMLESS.has(stopped.kind);

export interface Once {
  readonly disk: Disk;
  readonly sync: boolean;
  readonly asked: Asked;
  readonly impatient: boolean;
  /** Its directory is removed, even if a check fails. */
  readonly discarded?: boolean;
  /** The moment at which it has had its time; absent: that of a group from now. */
  readonly until?: number;
  readonly play?: PlayOptions;
  /** Chooses the steps by what those before have come to; absent: they are those of the scenario. */
  readonly chosen?: (play: Play) => Iterable<Followed>;
  /** Done before the first step. */
  readonly before?: (nodes: Nodes) => Promise<Stop | null>;
  /** Done behind the last step. */
  readonly after?: (play: Play, played: Played) => Promise<void>;
}

/** Plays it once, in a directory of its own, and lets the process forget it. @throws NotDriven, Interrupted */
export async function playOnce(ready: Prepared, { sessions, directories }: Pick<ScenarioContext, 'sessions' | 'directories'>, once: Once): Promise<{ played: Played; play: Play }> {
  const directory = directories.next();
  const { client } = await sessions.current();
  const nodes = await Nodes.of({ sessions, directory, until: once.until ?? performance.now() + client.limits.groupMs, disk: once.disk, sync: once.sync, asked: once.asked, impatient: once.impatient });
  const written = await writtenFor(nodes, ready);
  const play = new Play(nodes, 'kind' in written ? ready.expanded : written, ready.followed, once.play);
  const stop = 'kind' in written ? written : await once.before?.(nodes) ?? null;
  let played: Played = stop === null ? await play.toTheEnd(once.chosen?.(play)) : { moments: [], verdicts: new Map(), stopped: { ...stop, step: 1 }, over: null };
  await once.after?.(play, played);
  const searched = once.play?.unwatched === true || once.play?.recovery !== undefined ? null : await searchDisks(ready.scenario, ready.followed, played, play.cluster);
  if (searched !== null) played = { ...played, searched };
  const late = brokeDown(played) ? null : await forget(sessions, once.asked);
  if (late !== null) played = blamed(played, late, ready);
  // On a virtual disk nothing was made there.
  const failed = [...played.verdicts.values()].some((failure) => failure !== null);
  if (once.disk === 'dir') directories.done(directory, failed && once.discarded !== true);
  return { played, play };
}

/** The scenario with the requests of clients and the indexes that this adapter has. */
async function writtenFor(nodes: Nodes, { scenario, expanded, kek }: Prepared): Promise<ExpandedScenario | Stop> {
  const { caps, firstIndex } = nodes.hello;
  const encodes = caps.includes('text.encode');
  if (!encodes && nodes.first === null) return expanded;
  const requests = new Map<string, Uint8Array>();
  for (const text of encodes ? textsOf(scenario) : []) {
    const told = await nodes.ask('text.encode', { text }, scenario.steps.flatMap(({ on }) => on)[0]);
    const stop = stopUnlessOk('text.encode', told);
    if (stop !== null) return stop;
    requests.set(text, Buffer.from((told as { outcome: { ok: { data: string } } }).outcome.ok.data, 'hex'));
  }
  return expandScenario(scenario, { kek, requests, first: BigInt(firstIndex ?? 1) });
}

/**
 * `reset`, so that the process can be used again. It is the fence behind the scenario too: behind its answer nothing can
 * still be on the way. An adapter that cannot forget is started anew.
 */
async function forget(sessions: Sessions, asked: Once['asked']): Promise<Stop | null> {
  const { client } = await sessions.current();
  const answer = await client.request('reset', {}, client.limits.hardMs, asked);
  sessions.throwIfInterrupted();
  if (answer.kind === 'reply' && answer.outcome === 'ok') return null;
  if (answer.kind === 'breakdown') return { kind: answer.breakdown.kind, got: `the adapter ${answer.breakdown.detail}, at the reset after this scenario` };
  await sessions.close();
  if (answer.kind === 'reply' && answer.outcome === 'unsupported') return null;
  if (answer.kind !== 'reply') return { kind: 'malformed', got: `the reset after this scenario returned ${answer.kind}` };
  return { kind: 'fault', got: `the reset after this scenario returned "${answer.outcome}"`, ...panicOf(answer.reply) };
}

/** What broke behind a scenario is laid to the last of its selected checks that passed. */
function blamed(played: Played, stop: Stop, { batch, scenario }: Prepared): Played {
  const selected = new Set(batch.checks.map(({ id }) => id));
  const verdicts = new Map(played.verdicts);
  const last = [...verdicts].findLast(([slug, failure]) => failure === null && selected.has(`${scenario.id}/${slug}`));
  if (last !== undefined) verdicts.set(last[0], { kind: stop.kind, expected: 'an adapter that still works', got: stop.got });
  return { ...played, verdicts, failedReset: stop };
}

/**
 * The verdicts on its selected checks, and on the invariants that are watched in it.
 *
 * @param stepwise the same scenario, played with `oneByOne`: it explains a wrong chain
 */
export function verdictsOn(
  { batch, scenario, followed }: Prepared, played: Played, orderDependent = false, stepwise?: Played,
): ScenarioVerdict[] {
  const plays = stepwise === undefined ? [played] : [stepwise, played];
  const explained = (failure: Failure): Failure => {
    const wording = failure.step && chainExplanation(plays, failure.step.node, failure.step.number);
    return wording ? { ...failure, ...wording, wording } : failure;
  };
  const ofChecks = batch.checks.flatMap(({ id, says, spec }): ScenarioVerdict[] => {
    if (played.notRun?.has(spec.check) === true) return [];
    const failure = played.verdicts.get(id.slice(scenario.id.length + 1));
    if (failure === null) return [{ check: id, failure: null }];
    // The check was not asked: what it asks for was lost when a node died.
    if (failure === undefined && played.stopped === null) return [];
    const found: Failure = failure ?? { kind: played.stopped?.kind ?? 'not-run', expected: says, got: played.stopped?.got ?? 'not run' };
    const told = isAboutChain(found) ? explained(found) : found;
    return [{ check: id, failure: { ...withHoles(told, scenario), ...(orderDependent && { order_dependent: true }) } }];
  });
  const broken = brokenIn({ followed }, played);
  const ofInvariants = batch.invariants.flatMap(({ id, invariant, until }): ScenarioVerdict[] => {
    const end = until?.[scenario.id];
    // What a profile requires of an audit or of a refused step, the checks of the scenario say.
    const found = end !== undefined && broken.get(invariant)?.since !== undefined ? undefined : broken.get(invariant);
    const wentWrongAt = found?.step ?? played.stopped?.step ?? Infinity;
    if (end !== undefined && wentWrongAt >= end) return [{ check: id, failure: null }];
    if (found !== undefined) {
      const since = end === undefined ? found.since : requiredSince(scenario.id);
      const failure = brokenFailure({ ...found, since }, scenario);
      return [{ check: id, failure: found.about === 'chain' ? explained(failure) : failure }];
    }
    // A scenario that was cut short says nothing of what has to hold to its end, and disks that were not searched say nothing.
    return played.stopped === null && (invariant !== 'I15' || played.searched !== undefined) ? [{ check: id, failure: null }] : [];
  });
  return [...ofChecks, ...ofInvariants];
}

/** A broken invariant as the failure of its check. */
export const brokenFailure = ({ step, node, op, expected, got, since }: Broken, scenario: Scenario): Failure =>
  withHoles({
    kind: 'answer', expected, got, step: { number: step, node, op }, answer: { result: 'broken', reasons: [] },
    ...since !== undefined && { since },
  }, scenario);

const withHoles = (failure: Failure, scenario: Scenario): Failure => {
  const own = ownFindings(scenario);
  return own.length === 0 ? failure : { ...failure, holes: own };
};
