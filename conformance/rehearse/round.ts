/**
 * Runs one rehearsal: it starts a fresh cluster and clients, executes a timetable with the cutover, and runs the
 * checks.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as after } from 'node:timers/promises';
import { Draws } from '../shared/faults/draws.js';
import { greatest } from '../shared/faults/extremes.js';
import { firstUnexplained } from '../shared/faults/history.js';
import { Clients } from './clients/clients.js';
import { Cluster, type Ended } from './cluster/cluster.js';
import { configurationsOf } from './cluster/configurations.js';
import { hasCrashed } from './cluster/crashes.js';
import { roundsOf, type ClusterFile } from './config/schema.js';
import { judge, judgedCalls } from './checks/judge.js';
import type { Check } from './checks/check.js';
import { lagging, leadInTurn, readInTheEnd } from './checks/leaders.js';
import { linksFail } from './checks/link-check.js';
import { Load, type Slowness } from './cluster/load.js';
import { exportLogs, lastIndexes } from './checks/logs.js';
import { OldKeys } from './checks/old-keys.js';
import { answerAlone, askLeaders, ownAnswers } from './checks/own-answers.js';
import { patient, RECOVERY_MS } from './cluster/patience.js';
import { Search } from './checks/plaintext.js';
import { goesBack } from './faults/plans.js';
import { tellingLine, type LastLines } from './cluster/log-lines.js';
import type { Processes } from './cluster/processes.js';
import { Refusals, type Refusal } from './clients/refusals.js';
import type { Halt } from './faults/restarts.js';
import { needsLinks, type Step } from './faults/steps.js';
import { storeOf } from './clients/store.js';
import type { Store } from './clients/store-calls.js';
import { Steps, type Answered } from './faults/take-steps.js';
import { TELL_MS, withProgress } from './cluster/waits.js';
import { longestGap, watchLeaders, type Span, type Timeline } from './report/timeline.js';
import type { Seen } from './checks/observations.js';

/** The number of acknowledged writes that a run waits for, before the steps and again after the cutover. */
const WRITES = 20;
const POLL_MS = 50;
/** An event up to this long before a write outage may be its cause, since writes in flight can still succeed. */
const GAP_BEGINS_MS = 500;
/**
 * Clients count as locked out after this long with only failed calls. A slow machine delays calls, but does not refuse
 * all.
 */
const [LOCKED_OUT_MS, REFUSED] = [30_000, 3];

/** An event of the run. `at` is in milliseconds since the clients started. */
export interface Happened { readonly at: number; readonly what: string }

/** A finished rehearsal. */
export interface Round {
  readonly checks: readonly Check[];
  readonly events: readonly Happened[];
  readonly timeline: Timeline;
  readonly refusals: readonly Refusal[];
  /** After a failed check, the nodes' output that does not occur in normal operation. */
  readonly quotes: readonly string[];
  /** The last output of each node that exited unexpectedly, and of each crashed program of the user. */
  readonly lastLines: readonly LastLines[];
  /** Which round each node runs in the end; null if the change restarts no node. */
  readonly configurations: string | null;
  readonly halt: Halt | null;
  readonly slowness: Slowness | undefined;
  /** The duration of the first cutover request, if it was confirmed. */
  readonly took: number | null;
}

export interface RoundOptions {
  readonly home: string;
  readonly processes: Processes;
  readonly seed: number;
  readonly tell: (what: string) => void;
  /** The directory for the nodes' output and the client history, or null. */
  readonly printed: string | null;
  /** For a run without a cutover, the milliseconds to wait in its place; otherwise null. */
  readonly instead: number | null;
}

/** @throws NotDriven if the cluster fails before anything can be checked */
export async function rehearse(file: ClusterFile, steps: readonly Step[], options: RoundOptions): Promise<Round> {
  const cluster = await Cluster.start(file, options.home, options.processes, options.printed, options.tell);
  const refusals = new Refusals();
  const store = storeOf(cluster, (said) => refusals.add(cluster.named(said)));
  const clients = new Clients(store, new Draws(options.seed, 'clients'));
  const load = new Load(() => clients.now, () => cluster.members.flatMap(({ running }) => running?.child.pid ?? []));
  cluster.lostOfLast = (ms) => load.lost(clients.now - ms, clients.now);
  const events: Happened[] = [];
  const happened = (said: string): void => {
    const what = cluster.named(said);
    events.push({ at: Math.round(clients.now), what });
    options.tell(`${(clients.now / 1000).toFixed(1).padStart(6)} s  ${what}`);
  };
  // Track the leader continuously, since asking only when a fault is due could miss its moment.
  const leaders = watchLeaders(store, () => clients.now, (id) => {
    cluster.leader = cluster.member(id);
    happened(`${id} leads`);
  });
  try {
    return await judged({ cluster, refusals, store, clients, load, events, happened, leaders }, steps, options);
  } finally {
    // These run in the background, and must be stopped even if the run has failed.
    load.end();
    await Promise.all([clients.stop(), leaders()]);
    cluster.close();
  }
}

interface Context {
  readonly cluster: Cluster; readonly refusals: Refusals; readonly store: Store; readonly clients: Clients; readonly load: Load;
  readonly events: readonly Happened[]; readonly happened: (what: string) => void; readonly leaders: ReturnType<typeof watchLeaders>;
}

async function judged({ cluster, refusals, store, clients, load, events, happened, leaders }: Context, steps: readonly Step[], { seed, instead, printed, tell }: RoundOptions): Promise<Round> {
  const { file } = cluster;
  const [ended, answers, faults]: [(Ended & { readonly at: number })[], Answered[], Span[]] = [[], [], []];
  cluster.onEnded = (one) => {
    ended.push({ ...one, at: clients.now });
    happened(`${one.id} exited: ${one.why}`);
  };
  const work = new Steps({ cluster, clients, store, answers, faults, happened, instead, seed, load });
  /** Returns for how long all calls have failed, counted from the change, or the last success or fault after it. */
  const silentFor = (): number => {
    const changed = answers.find(({ done }) => done)?.end;
    if (changed === undefined || work.busy) return 0;
    const from = greatest([changed, clients.calls.findLast(({ end }) => end !== null)?.end ?? 0, ...faults.map((fault) => fault.until)]);
    return clients.failed.filter(({ end }) => end > from).length < REFUSED ? 0 : clients.now - from;
  };
  const abortReason = (): string | null => {
    if (cluster.portConflict !== null) return 'a port was in use';
    if (ended.length > 0) return 'a node had exited';
    if (cluster.crashes.fatal !== null) return 'a program had crashed';
    if (work.halt !== null) return 'the change had stopped';
    return silentFor() >= LOCKED_OUT_MS ? 'all client calls failed' : null;
  };
  /** Waits for a condition, unless the run is aborted. @param what if given, it is printed as progress */
  const until = async (holds: () => boolean, ms: number, what?: string): Promise<boolean> => {
    const begun = clients.now;
    const timer = what === undefined ? undefined : setInterval(() => tell(`waiting for ${what} for ${((clients.now - begun) / 1000).toFixed(0)} s; the last error of a call: ${refusals.last}`), TELL_MS);
    while (!holds() && abortReason() === null && clients.now < begun + ms) await after(Math.min(POLL_MS, Math.max(begun + ms - clients.now, 1)));
    clearInterval(timer);
    return holds();
  };

  happened('all nodes are ready');
  const old = new OldKeys(store, new Draws(seed, 'old keys'));
  await old.write();
  happened(old.values.size === 0 ? `no write has succeeded yet: ${refusals.last}` : `${old.values.size} keys are written, and will not be overwritten`);
  const alone = await answerAlone(cluster, old);
  clients.begin();
  const written = (): number => clients.since(0, 'write').length;
  // Give up early on a store that refuses every write.
  const refused = (): boolean => clients.now > LOCKED_OUT_MS && written() === 0 && clients.failed.length >= REFUSED;
  await until(() => written() >= WRITES || refused(), patient(60_000), 'the first writes');
  if (written() < WRITES) {
    throw (ended.length === 0 ? cluster.crashes.unresolved : null) ?? cluster.notDriven(ended[0] === undefined ? `only ${written()} of ${WRITES} writes were acknowledged before the cutover${refusals.most(1).map(({ what }) => `; most calls failed with: ${what}`).join('')}` : `${ended[0].id} exited before the cutover: ${ended[0].why}`);
  }
  cluster.printed.endBaseline();
  const links = steps.some(needsLinks) ? await linksFail(cluster, clients) : null;
  if (links !== null) happened(`links cannot be cut: ${links}`);
  const search = file.log_files === undefined || instead !== null ? null : await Search.begin(cluster, clients, old);

  if (steps.some(({ to }) => to === 'leader' || to === 'follower')) await until(() => cluster.leader !== null || file.leader === undefined, patient(RECOVERY_MS));

  await work.prepare(steps);
  const begun = clients.now;
  await Promise.all(steps.map(async (step) => {
    if (links !== null && needsLinks(step)) return;
    if (step.after !== undefined) await until(() => answers.length > 0 || work.rounds.length >= (step.round ?? Infinity), Infinity);
    const from = step.after === undefined ? begun : clients.now;
    await until(() => clients.now >= from + step.at, from + step.at - clients.now);
    if (abortReason() === null) await work.take(step);
  }));
  const lastFault = Math.max(begun, greatest(faults.map((fault) => fault.until)));

  const writes = (): number | null => clients.calls.find(({ does, end }) => does === 'write' && end !== null && end > lastFault)?.end ?? null;
  await until(() => writes() !== null, patient(3 * RECOVERY_MS), 'a write after the last fault');
  const recovered = writes();
  // Retry a failed request, as an operator would. A failed restart ends the change.
  for (const deadline = clients.now + patient(30_000); abortReason() === null && recovered !== null && !answers.some(({ done }) => done) && clients.now < deadline;) {
    if (!await work.requestCutover()) await after(1_000);
  }
  const confirmed = answers.find(({ done }) => done)?.end ?? null;
  const confirmedAt = confirmed === null || instead !== null ? null : lastIndexes(await exportLogs(cluster));
  const known = clients.now;
  if (confirmed !== null) await until(() => clients.since(known, 'write').length >= WRITES, patient(3 * RECOVERY_MS), 'writes after the change');
  const back = steps.some(({ how }) => goesBack(how));
  const [why, silent] = [abortReason(), silentFor()];
  const stopped = clients.now;
  await clients.stop();
  const searched = search === null || confirmed === null || back ? null : await search.end(confirmed);
  const lags = why !== null ? null : await withProgress(tell, () => 'all nodes have to catch up', lagging(cluster));
  const asked = askLeaders(cluster, old, () => store.leader());
  const led = why !== null ? { of: [], why } : { ...await leadInTurn(cluster, store, clients, old, () => ended.length > 0, alone ? undefined : asked.ask), from: stopped };
  if (why === null && ended.length === 0) await withProgress(tell, () => 'reading all keys', readInTheEnd(cluster, clients, old));
  const unchanged = why !== null || ended.length > 0 || instead !== null ? null : await unchangedNodes(cluster, back);
  const logs = instead === null ? await exportLogs(cluster) : new Map();
  const own = why !== null || ended.length > 0 ? null : alone ? await ownAnswers(cluster, clients, old, seed, happened) : asked.found;
  await cluster.endsReported();
  if (cluster.portConflict !== null) throw cluster.portConflict;
  load.end();
  const found = longestGap(clients.calls, begun, stopped, faults);
  // The first event near the start of the outage is usually its cause.
  const gap = found && { ...found, what: events.find(({ at }) => at >= found.from - GAP_BEGINS_MS && at < found.until)?.what ?? '' };
  const configurations = configurationsOf(cluster.members.filter(({ running }) => running?.exit === null));
  const seen: Seen = {
    configurations, faulted: faults.length > 0,
    clients, nodes: cluster.members.length, ended, answers, halt: work.halt, lockedOut: silent < LOCKED_OUT_MS ? null : { ms: silent, said: refusals.last },
    brokenOff: why ?? (ended.length > 0 ? 'a node had exited' : null), gap, lastFault, recovered, led, own, lags, searched, old, unchanged, back, leftOut: back ? [] : cluster.members.filter(({ round }) => round !== roundsOf(file).length).map(({ id }) => id), confirmedAt, missed: work.missed, unled: work.unled, logs, links,
    lost: (from, to) => load.lost(from, Math.min(to, clients.now)),
  };
  const wrong = firstUnexplained(judgedCalls(file, clients));
  const timeline: Timeline = {
    clients, faults, requests: answers.map(({ start, end, said }) => ({ what: said, from: start, until: end })), rounds: work.rounds, leaders: await leaders(), until: clients.now, gap,
    firstError: [...ended.map(({ id, at }) => ({ at, what: `${id} exited unexpectedly` })), ...wrong === null ? [] : [{ ...wrong, what: `the history of ${wrong.key} is not linearizable` }]]
      .sort((left, right) => left.at - right.at)[0] ?? null,
  };
  if (printed !== null) writeFileSync(join(printed, 'calls.jsonl'), clients.calls.map((call) => `${JSON.stringify(call)}\n`).join(''));
  const [first] = answers;
  const checks = judge(file, seen).map((check) => ({ ...check, what: cluster.named(check.what) }));
  const { fatal, unresolved } = cluster.crashes;
  // A fatal crash also ends the wait for a restarted node.
  const explained = fatal === null ? NEED_ANSWERS : [...NEED_ANSWERS, 'nodes-return'];
  if (unresolved !== null && mayFollowFromCrash(checks, explained)) throw fatal ?? unresolved;
  return {
    checks, events, timeline, refusals: refusals.most(3), halt: work.halt, slowness: load.total,
    quotes: work.halt?.quotes ?? quotesFor(cluster, checks, ended).map((line) => cluster.named(line)),
    lastLines: [...cluster.lastLines, ...cluster.crashes.lastLines],
    configurations: file.restart === undefined || configurations === '' ? null : configurations,
    took: first?.done === true ? Math.round(first.end - first.start) : null,
  };
}

/** Checks that fail when calls or commands get no answer. The others fail on evidence that no crash of a client explains. */
const NEED_ANSWERS = [
  'writes-return', 'longest-gap', 'clients-served', 'new-leader', 'cutover-answer', 'cutover-effect', 'each-node-leads',
  'all-catch-up',
];

/** Has the run not passed, for reasons that a crash of the user's program could all explain? */
function mayFollowFromCrash(checks: readonly Check[], explained: readonly string[]): boolean {
  const failed = checks.filter(({ verdict }) => verdict === 'failed');
  return checks.some(({ verdict }) => verdict === 'failed' || verdict === 'undecided')
    && failed.every(({ check, what }) => explained.includes(check) || (check === 'each-node-answers' && !/ value for /.test(what)));
}

/** Returns the nodes' output that may explain the failed checks. The suspects are the nodes that these checks name. */
function quotesFor({ printed, members }: Cluster, checks: readonly Check[], ended: readonly Ended[]): readonly string[] {
  if (ended.length > 0) return printed.unusual(ended.map(({ id }) => id));
  const failed = checks.filter(({ verdict }) => verdict === 'failed');
  // Skip the store's own text after "says:", which may name any node.
  const words = new Set(failed.flatMap(({ what }) => what.replace(/says: .*?(?=; n\d|$)/g, '').match(/\bn\d+\b/g) ?? []));
  return failed.length === 0 ? [] : printed.onlyAt(members.map(({ id }) => id).filter((id) => words.has(id)));
}

/**
 * Lists the nodes for which "took_effect" has the wrong result, or returns null without that command.
 * @param back after a rollback, the command must fail
 */
async function unchangedNodes(cluster: Cluster, back: boolean): Promise<readonly string[] | null> {
  const { took_effect: tell } = cluster.file;
  if (tell === undefined) return null;
  const last = roundsOf(cluster.file).length;
  // A node that was left out on purpose has the old configuration.
  const told = await Promise.all(cluster.members.filter(({ round }) => back || round === last).map(async (member) => ({ id: member.id, ...await cluster.run(tell, member) })));
  return told.flatMap((one) => (one.code === 0) === !back && !hasCrashed(one) ? [] : [`${one.id} (${tellingLine(one.output)})`]);
}
