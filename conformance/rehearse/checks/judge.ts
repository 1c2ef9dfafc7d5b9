/** The checks of a rehearsal. They use only its observations, and know nothing of the store's formats. */
import type { ClientCall } from '../../shared/faults/history.js';
import { count } from '../../../spec/common/text.js';
import { forgiven, wrongAnswer } from './answers.js';
import type { ClusterFile } from '../config/schema.js';
import { judgeLogs } from './logs.js';
import type { Seen } from './observations.js';
import type { Check } from './check.js';
import { RECOVERY_MS } from '../cluster/patience.js';

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

/** The default of "longest_gap". Elections took up to 15 s on a busy machine. */
const LONGEST_GAP_S = 30;

/** Did machine load cost at least half of this interval? Then a missed deadline may not be the store's fault. */
const wasOverloaded = ({ lost }: Seen, from: number, until: number): boolean => lost(from, until) * 2 > until - from;

/** Runs all checks. A deadline that was missed on an overloaded machine gives `undecided`, and not `failed`. */
export function judge(file: ClusterFile, seen: Seen): readonly Check[] {
  const shown = [{ check: 'no-plaintext', ...noPlaintext(file, seen) }, ...logChecks(file, seen)];
  return [
    { check: 'history', ...history({ calls: judgedCalls(file, seen.clients) }) },
    { check: 'old-keys', ...oldKeys(file, seen) },
    { check: 'nodes-run', ...nodesRun(seen) },
    ...file.restart === undefined ? [] : [{ check: 'nodes-return', ...nodesReturn(seen) }],
    { check: 'writes-return', ...writesReturn(file, seen) },
    { check: 'longest-gap', ...longestGap(file, seen) },
    ...seen.answers.some(({ done }) => done) ? [{ check: 'clients-served', ...clientsServed(seen) }] : [],
    ...seen.unled.map((what): Check => ({ check: 'new-leader', verdict: 'failed', what })),
    { check: 'cutover-answer', ...cutoverAnswer(seen) },
    { check: 'cutover-effect', ...cutoverEffect(seen, shown) },
    { check: 'each-node-leads', ...eachLeads(file, seen) },
    { check: 'each-node-answers', ...eachAnswers(seen) },
    ...shown,
    { check: 'all-catch-up', ...allCatchUp(file, seen) },
    ...seen.missed.map((what): Check => ({ check: FAULT, verdict: 'not-tested', what })),
    ...seen.links !== null ? [{ check: 'isolation', verdict: 'not-tested', what: seen.links } as const] : [],
  ];
}

/** The name of the check that reports a fault without an effect. */
export const FAULT = 'fault';
/** Did a fault have no effect? Then the run says nothing about that fault. */
export const missedItsFault = (checks: readonly Check[]): boolean => checks.some(({ check, verdict }) => verdict === 'not-tested' && (check === FAULT || check === 'isolation'));

/** The checks that also apply to a run without a cutover. */
export const WITHOUT_CUTOVER: readonly string[] = ['history', 'old-keys', 'nodes-run', 'writes-return', 'longest-gap', 'new-leader', 'each-node-leads', 'each-node-answers', 'all-catch-up'];

/** The client history, relaxed if the cluster file allows stale reads. */
export const judgedCalls = ({ stale_reads: stale }: Pick<ClusterFile, 'stale_reads'>, { calls, settled }: Pick<Seen['clients'], 'calls' | 'settled'>): readonly ClientCall[] => stale === true ? forgiven(calls, settled) : calls;

type Outcome = Omit<Check, 'check'>;

/** Checks linearizability. @param time formats a timestamp of the calls */
export function history({ calls }: { readonly calls: readonly ClientCall[] }, time = (at: number): string => `${(at / 1000).toFixed(3)} s`): Outcome {
  const reads = calls.filter(({ does }) => does === 'read').length;
  const wrong = wrongAnswer(calls, time);
  if (wrong !== null) return { verdict: 'failed', what: wrong.what };
  if (reads === 0) return { verdict: 'undecided', what: 'no read was answered' };
  return { verdict: 'passed', what: `${calls.length - reads} writes and ${reads} reads are linearizable` };
}

function oldKeys({ stale_reads: excused }: ClusterFile, { old: { values, answers }, brokenOff }: Seen): Outcome {
  if (values.size === 0) return { verdict: 'not-tested', what: 'no key was written before the cutover' };
  const all = count(values.size, 'key');
  const wrong = answers.find(({ lost }) => lost.length > 0);
  const under = (leader: string | null): string => leader === null ? '' : ` under ${leader} as the leader`;
  if (wrong !== undefined) {
    const gone = wrong.lost.filter(({ got }) => got !== undefined);
    const [first] = gone;
    if (first === undefined) return { verdict: 'undecided', what: `${wrong.lost.length} of ${all} from before the cutover could not be read${under(wrong.leader)}` };
    return { verdict: 'failed', what: `${gone.length} of ${all} from before the cutover ${gone.length === 1 ? 'has' : 'have'} ${first.got === null ? 'no value any more' : 'another value'}${under(wrong.leader)}, ${first.key} among them` };
  }
  const stale = answers.find((one) => one.stale > 0);
  if (stale !== undefined && excused !== true) return { verdict: 'failed', what: `${stale.stale} of ${all} from before the cutover returned a wrong value${under(stale.leader)}, and the right one later: stale reads` };
  if (answers.length === 0) return { verdict: 'undecided', what: brokenOff ?? 'the keys from before the cutover were not read' };
  return { verdict: 'passed', what: `all ${all} from before the cutover have their values${answers.length > 1 ? ` under each of ${answers.length} leaders` : under(answers[0]?.leader ?? null)}` };
}

function nodesRun({ ended }: Seen): Outcome {
  const own = ended.filter(({ foreign }) => !foreign);
  const [first] = ended;
  if (first === undefined) return { verdict: 'passed', what: 'no node exited unexpectedly' };
  // The kernel's OOM killer also sends SIGKILL, so a killed node is not certainly a failure of the store.
  return own.length === 0 ? { verdict: 'undecided', what: `${first.id} was killed from outside the rehearsal` } : { verdict: 'failed', what: own.map(({ id, why }) => `${id} exited unexpectedly: ${why}`).join('; ') };
}

/** Reads succeed while every write fails, which machine load cannot explain. */
const refusesWrites = ({ clients }: Seen, from: number): boolean => clients.since(from, 'read').length >= 5
  && clients.failed.filter(({ does, start }) => does === 'write' && start >= from).length >= 3 && clients.since(from, 'write').length === 0;

function writesReturn({ longest_gap: limit = RECOVERY_MS / 1000 }: ClusterFile, seen: Seen): Outcome {
  const { recovered, lastFault, clients, brokenOff, lost } = seen;
  const since = seen.faulted ? 'after the last fault' : 'after the change began';
  if (recovered === null) {
    if (brokenOff !== null) return { verdict: 'undecided', what: brokenOff };
    return { verdict: refusesWrites(seen, lastFault) || !wasOverloaded(seen, lastFault, clients.now) ? 'failed' : 'undecided', what: `no write was acknowledged ${since}; ${clients.since(lastFault, 'read').length} reads were answered` };
  }
  const took = recovered - lastFault;
  if (took <= limit * 1000) return { verdict: 'passed', what: `a write was acknowledged ${seconds(took)} ${since}` };
  return { verdict: took - lost(lastFault, recovered) > limit * 1000 ? 'failed' : 'undecided', what: `the first write was acknowledged ${seconds(took)} ${since}; the limit is ${seconds(limit * 1000)}` };
}

/** Checks the longest write outage. Time during an injected fault does not count. */
function longestGap({ longest_gap: given, downtime }: ClusterFile, { gap, lost }: Seen): Outcome {
  if (gap === null) return { verdict: 'undecided', what: 'the run ended too early' };
  const what = `no write was acknowledged for ${seconds(gap.ms)}${gap.what === '' ? '' : `, starting with this event: ${gap.what}`}`;
  if (given === undefined && downtime === true) return { verdict: 'passed', what: `${what}; "downtime" allows it` };
  const limit = (given ?? LONGEST_GAP_S) * 1000;
  if (gap.ms <= limit) return { verdict: 'passed', what: `the longest time without an acknowledged write was ${seconds(gap.ms)}` };
  const slow = lost(gap.from, gap.until);
  return { verdict: gap.ms - slow > limit ? 'failed' : 'undecided', what: `${what}; the limit is ${seconds(limit)}, and load on this machine explains ${seconds(slow)}` };
}

const clientsServed = ({ lockedOut }: Seen): Outcome => lockedOut === null ? { verdict: 'passed', what: 'client calls succeeded after the change' }
  : { verdict: 'failed', what: `after the change all client calls failed for ${seconds(lockedOut.ms)}; the last answer: ${lockedOut.said}` };

/** A node that has exited or repeats an error fails on a busy machine too, since more time would not help. */
function nodesReturn(seen: Seen): Outcome {
  const { halt, answers, clients } = seen;
  if (halt === null) return answers.some(({ done }) => done) ? { verdict: 'passed', what: `each restarted node came back: ${seen.configurations}` } : { verdict: 'undecided', what: 'not all nodes were restarted' };
  const { nodes, round, why, certain, others } = halt;
  const when = round === 0 ? 'in the rollback' : `in round ${round}`;
  const who = nodes.length === 0 ? `the cluster was not healthy before a restart ${when}` : `${nodes.join(', ')} did not come back from ${nodes.length === 1 ? 'its' : 'their'} restart ${when}`;
  const [last] = answers;
  return { verdict: certain || !wasOverloaded(seen, last?.start ?? 0, last?.end ?? clients.now) ? 'failed' : 'undecided', what: `${who}: ${why}${others === '' ? '' : `. The change stopped there: ${others}`}` };
}

/** Checks that the cutover was confirmed, and that writes continued. Other checks verify the encryption. */
function cutoverAnswer(seen: Seen): Outcome {
  const { answers, clients, brokenOff } = seen;
  const done = answers.find((answer) => answer.done);
  const last = answers.at(-1);
  if (last === undefined) return { verdict: 'undecided', what: 'the cutover was not requested' };
  if (done === undefined) return { verdict: brokenOff !== null || (wasOverloaded(seen, last.start, last.end) && !refusesWrites(seen, last.start)) ? 'undecided' : 'failed', what: `${count(answers.length, 'request')}, and none was confirmed; the last answer: ${last.said}` };
  if (clients.since(done.end, 'write').length > 0) return { verdict: 'passed', what: `confirmed after ${seconds(done.end - done.start)}, and writes continued` };
  return { verdict: brokenOff === null && refusesWrites(seen, done.end) ? 'failed' : 'undecided', what: 'the cutover was confirmed, but no later write was acknowledged' };
}

/** Passes only on evidence that the change has taken effect: "took_effect", the logs, or the log files. */
function cutoverEffect({ unchanged, answers, back, leftOut }: Seen, shown: readonly Check[]): Outcome {
  if (!answers.some(({ done }) => done)) return { verdict: 'undecided', what: 'the cutover was not confirmed' };
  if (back && unchanged !== null) return unchanged.length === 0 ? { verdict: 'passed', what: 'all nodes are back on the old configuration' } : { verdict: 'failed', what: `the new configuration is still in effect on ${unchanged.join(', ')}` };
  if (unchanged !== null) return unchanged.length === 0 ? { verdict: 'passed', what: `the change took effect on all nodes${leftOut.length === 0 ? '' : ` except ${leftOut.join(' and ')}, which the restarts left out`}` } : { verdict: 'failed', what: `"took_effect" fails for ${unchanged.join(', ')}` };
  const by = shown.find(({ check, verdict }) => verdict === 'passed' && (check === 'no-plaintext' || check === 'encrypted-after'));
  if (by !== undefined) return { verdict: 'passed', what: `${by.check} shows it` };
  return { verdict: 'not-tested', what: 'nothing shows whether the cutover took effect: the cluster file has no "took_effect", and no "log" or "log_files" with readable values' };
}

function eachLeads({ lead, leader }: ClusterFile, seen: Seen): Outcome {
  const { nodes, led: { of, why, refuses = false, from = 0 }, brokenOff, clients } = seen;
  if (lead === undefined || leader === undefined) return { verdict: 'not-tested', what: 'the cluster file has no "leader" or no "lead"' };
  if (of.length === nodes) return { verdict: 'passed', what: `each of ${nodes} nodes has led, and reads and a write succeeded while it led` };
  return { verdict: (wasOverloaded(seen, from, clients.now) && !refuses) || brokenOff !== null ? 'undecided' : 'failed', what: why ?? 'not every node became leader' };
}

/** A refusal fails on a busy machine too, since it was retried many times. Only timeouts are excused. */
function eachAnswers(seen: Seen): Outcome {
  const { own, brokenOff, led, nodes, clients } = seen;
  if (own === null) return { verdict: 'undecided', what: brokenOff ?? 'the nodes were not queried one by one' };
  const slow = wasOverloaded(seen, led.from ?? 0, clients.now);
  if (own.away !== null) return { verdict: slow ? 'undecided' : 'failed', what: `${own.missed} was killed after the change, and did not come back: ${own.away}` };
  if (own.wrong.length > 0) return { verdict: slow && own.wrong.every(({ late }) => late) ? 'undecided' : 'failed', what: own.wrong.map(({ what }) => what).join('; ') };
  if (!own.leading) return { verdict: 'passed', what: `queried directly, each node has all values${own.missed === null ? '' : `, including ${own.missed}, which had missed some writes`}` };
  return led.of.length === nodes ? { verdict: 'passed', what: 'queried directly, each node has all values while it is the leader; followers do not serve reads' } : { verdict: 'not-tested', what: 'some followers do not serve reads, and not every node became leader' };
}

function logChecks({ log }: ClusterFile, { logs, answers, ended, confirmedAt, back }: Seen): readonly Check[] {
  if (back) return [];
  if (log === undefined) return [{ check: 'log', verdict: 'not-tested', what: 'the cluster file has no "log"' }];
  if (typeof logs === 'string') return [{ check: 'log', verdict: 'undecided', what: logs }];
  // The logs are checked after a node has exited too, since they may show why. Two undecided results become
  // "not-tested", because a rerun would not change them: a cutover entry that was compacted away, and a group that owns
  // none of the clients' keys.
  const found = judgeLogs(logs, new Map(), confirmedAt);
  const elsewhere = (one: Check): boolean => found.some(({ check, verdict }) => check === one.check && verdict === 'passed');
  const checks = found.map((one) => one.verdict === 'undecided' && (one.check === 'one-cutover' || elsewhere(one)) ? { ...one, verdict: 'not-tested' as const } : one);
  return answers.some(({ done }) => done) || ended.length > 0 ? checks : [{ check: 'log', verdict: 'undecided', what: 'the cutover was not confirmed' }];
}

function noPlaintext({ log_files: files }: ClusterFile, { searched, back }: Seen): Outcome {
  if (back) return { verdict: 'not-tested', what: 'the nodes have the old configuration again' };
  if (files === undefined) return { verdict: 'not-tested', what: 'the cluster file has no "log_files"' };
  if (searched === null) return { verdict: 'undecided', what: 'the cutover was not confirmed' };
  const { before, beforeFound, left, after, leaks: [leak] } = searched;
  if (leak !== undefined) return { verdict: 'failed', what: `${leak.file} has ${leak.values} of ${after} values that were written after the cutover, in plaintext` };
  if (beforeFound * 2 < before) return { verdict: 'not-tested', what: `only ${beforeFound} of ${before} values from before the cutover were found in the files, so these are compressed, encoded, or not the log` };
  return after === 0 ? { verdict: 'undecided', what: 'nothing was written after the cutover' }
    : { verdict: 'passed', what: `none of ${after} values from after the cutover is in the log files; of ${before} earlier values, ${beforeFound} were found before the cutover, and ${left} remain` };
}

function allCatchUp({ applied }: ClusterFile, seen: Seen): Outcome {
  const { nodes, led, lags, brokenOff, clients } = seen;
  if (applied === undefined && led.of.length === nodes) {
    return (seen.own?.wrong.length ?? 0) === 0 ? { verdict: 'passed', what: 'each node has led, and a write succeeded while it led' }
      : { verdict: 'undecided', what: 'each node has led, but some lack values when queried directly' };
  }
  if (applied === undefined) return { verdict: 'not-tested', what: 'the cluster file has no "applied", and not all nodes have led' };
  if (brokenOff !== null) return { verdict: 'undecided', what: brokenOff };
  return lags === null ? { verdict: 'passed', what: 'all nodes have applied the same entries' } : { verdict: wasOverloaded(seen, led.from ?? 0, clients.now) ? 'undecided' : 'failed', what: lags };
}
