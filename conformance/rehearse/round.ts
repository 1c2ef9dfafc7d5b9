/** One rehearsal: a fresh cluster, clients, the steps of a timetable with the cutover among them, and then the verdict. All that is known of it afterwards is a `Round`. */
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

/** So many writes are confirmed before the steps begin, and again after the cutover. */
const WRITES = 20;
const LOOK_MS = 50;
/** An event up to so long before a gap can be its cause: a write may still be confirmed just after the event. */
const GAP_BEGINS_MS = 500;
/** After the change, clients whose calls have all failed for so long are locked out: a slow machine answers late, and does not refuse everything. */
const [LOCKED_OUT_MS, REFUSED] = [30_000, 3];

/** What happened, in milliseconds since the clients began. */
export interface Happened { readonly at: number; readonly what: string }

/** A finished rehearsal. */
export interface Round {
  readonly checks: readonly Check[];
  readonly events: readonly Happened[];
  readonly timeline: Timeline;
  readonly refusals: readonly Refusal[];
  /** Where a check failed: what the nodes said, and do not say when all is well. */
  readonly quotes: readonly string[];
  /** Of each node that has exited by itself, and of each program of the user that has crashed. */
  readonly lastLines: readonly LastLines[];
  /** Which round each node runs in the end; null if the change restarts no node. */
  readonly configurations: string | null;
  readonly halt: Halt | null;
  readonly slowness: Slowness | undefined;
  /** So long the first request took, if it was confirmed. */
  readonly took: number | null;
}

export interface RoundOptions {
  readonly home: string;
  readonly processes: Processes;
  readonly seed: number;
  readonly tell: (what: string) => void;
  /** What the nodes print is kept there, and the calls of the clients; null: nowhere. */
  readonly printed: string | null;
  /** Null: the cutover is requested. Else the run has none, and waits for so many milliseconds. */
  readonly instead: number | null;
}

/** @throws NotDriven when the cluster does not come so far that anything can be judged */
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
  // The leader is known at each moment: an answer may take longer than the moment that a fault is meant for.
  const leaders = watchLeaders(store, () => clients.now, (id) => {
    cluster.leader = cluster.member(id);
    happened(`${id} leads`);
  });
  try {
    return await judged({ cluster, refusals, store, clients, load, events, happened, leaders }, steps, options);
  } finally {
    // The load, the clients and the watch for leaders do not end by themselves. End them also when the run has failed.
    load.end();
    await Promise.all([clients.stop(), leaders()]);
    cluster.close();
  }
}

interface Ways {
  readonly cluster: Cluster; readonly refusals: Refusals; readonly store: Store; readonly clients: Clients; readonly load: Load;
  readonly events: readonly Happened[]; readonly happened: (what: string) => void; readonly leaders: ReturnType<typeof watchLeaders>;
}

async function judged({ cluster, refusals, store, clients, load, events, happened, leaders }: Ways, steps: readonly Step[], { seed, instead, printed, tell }: RoundOptions): Promise<Round> {
  const { file } = cluster;
  const [ended, answers, faults]: [(Ended & { readonly at: number })[], Answered[], Span[]] = [[], [], []];
  cluster.onEnded = (one) => {
    ended.push({ ...one, at: clients.now });
    happened(`${one.id} exited: ${one.why}`);
  };
  const work = new Steps({ cluster, clients, store, answers, faults, happened, instead, seed, load });
  /** Since the change, or since the last success or fault after it, all calls have failed. */
  const silentFor = (): number => {
    const changed = answers.find(({ done }) => done)?.end;
    if (changed === undefined || work.busy) return 0;
    const from = greatest([changed, clients.calls.findLast(({ end }) => end !== null)?.end ?? 0, ...faults.map((fault) => fault.until)]);
    return clients.failed.filter(({ end }) => end > from).length < REFUSED ? 0 : clients.now - from;
  };
  const brokenOff = (): string | null => {
    if (cluster.portConflict !== null) return 'a port was in use';
    if (ended.length > 0) return 'a node had exited';
    if (cluster.crashes.fatal !== null) return 'a program had crashed';
    if (work.halt !== null) return 'the change had stopped';
    return silentFor() >= LOCKED_OUT_MS ? 'all client calls failed' : null;
  };
  /** @param what is told again and again; left out: the wait belongs to the plan */
  const until = async (holds: () => boolean, ms: number, what?: string): Promise<boolean> => {
    const begun = clients.now;
    const timer = what === undefined ? undefined : setInterval(() => tell(`waiting for ${what} for ${((clients.now - begun) / 1000).toFixed(0)} s; the last error of a call: ${refusals.last}`), TELL_MS);
    while (!holds() && brokenOff() === null && clients.now < begun + ms) await after(Math.min(LOOK_MS, Math.max(begun + ms - clients.now, 1)));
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
  // Who refuses all writes for so long does not take any later.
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
    if (brokenOff() === null) await work.take(step);
  }));
  const lastFault = Math.max(begun, greatest(faults.map((fault) => fault.until)));

  const writes = (): number | null => clients.calls.find(({ does, end }) => does === 'write' && end !== null && end > lastFault)?.end ?? null;
  await until(() => writes() !== null, patient(3 * RECOVERY_MS), 'a write after the last fault');
  const recovered = writes();
  // A request that failed may be repeated: that is what an operator does. A restart that failed ends the change.
  for (const deadline = clients.now + patient(30_000); brokenOff() === null && recovered !== null && !answers.some(({ done }) => done) && clients.now < deadline;) {
    if (!await work.requestCutover()) await after(1_000);
  }
  const confirmed = answers.find(({ done }) => done)?.end ?? null;
  const confirmedAt = confirmed === null || instead !== null ? null : lastIndexes(await exportLogs(cluster));
  const known = clients.now;
  if (confirmed !== null) await until(() => clients.since(known, 'write').length >= WRITES, patient(3 * RECOVERY_MS), 'writes after the change');
  const back = steps.some(({ how }) => goesBack(how));
  const [why, silent] = [brokenOff(), silentFor()];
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
  // What happened as it began is its cause, most often.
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

/** The run has not passed, and a crashed program of the user explains all that went wrong. */
function mayFollowFromCrash(checks: readonly Check[], explained: readonly string[]): boolean {
  const failed = checks.filter(({ verdict }) => verdict === 'failed');
  return checks.some(({ verdict }) => verdict === 'failed' || verdict === 'undecided')
    && failed.every(({ check, what }) => explained.includes(check) || (check === 'each-node-answers' && !/ value for /.test(what)));
}

/** What the nodes have printed that may explain the failed checks. The suspects are the nodes that these checks name. */
function quotesFor({ printed, members }: Cluster, checks: readonly Check[], ended: readonly Ended[]): readonly string[] {
  if (ended.length > 0) return printed.unusual(ended.map(({ id }) => id));
  const failed = checks.filter(({ verdict }) => verdict === 'failed');
  // Behind "says:" stand the words of the store, which may name any node.
  const words = new Set(failed.flatMap(({ what }) => what.replace(/says: .*?(?=; n\d|$)/g, '').match(/\bn\d+\b/g) ?? []));
  return failed.length === 0 ? [] : printed.onlyAt(members.map(({ id }) => id).filter((id) => words.has(id)));
}

/** The nodes that do not work as they should, with what "took_effect" has said last; null: the file has none. @param back in the old way, and not in the new one */
async function unchangedNodes(cluster: Cluster, back: boolean): Promise<readonly string[] | null> {
  const { took_effect: tell } = cluster.file;
  if (tell === undefined) return null;
  const last = roundsOf(cluster.file).length;
  // A node that was left out on purpose has the old configuration.
  const told = await Promise.all(cluster.members.filter(({ round }) => back || round === last).map(async (member) => ({ id: member.id, ...await cluster.run(tell, member) })));
  return told.flatMap((one) => (one.code === 0) === !back && !hasCrashed(one) ? [] : [`${one.id} (${tellingLine(one.output)})`]);
}
