/** The catalogue of faults: the steps of each around the cutover, why it matters, and the finding that it tests for. */
import { Draws } from '../../shared/faults/draws.js';
import { roundsOf, type ClusterFile } from '../config/schema.js';
import { lacks, type Does, type Step } from './steps.js';

/** The state of the links during the cutover. `whole` links have no injected latency. */
export type LinksThen = 'whole' | 'slow';

interface Fault {
  readonly why: string;
  /** The finding's page in spec/findings, or null. */
  readonly finding: string | null;
  /** Its steps are timed at fractions of a cutover's duration on these links. If absent, its times are fixed. */
  readonly within?: LinksThen;
  /** It runs only if "--faults" names it, since a correct change may fail under it. */
  readonly named?: true;
  /** An optional step, which is left out if the cluster file has no command for it. */
  readonly spares?: Does;
  /** @param took the duration of a cutover without a fault, in milliseconds */
  readonly steps: (draws: Draws, took: number) => readonly Step[];
}

/** When the cutover is requested. */
const CUTOVER_MS = 2_000;
const cutover: Step = { at: CUTOVER_MS, does: 'cutover', to: '', lasts: 0 };
/** The round-trip latency of slow links. */
export const SLOW_MS = 600;

/** Sorts steps by time. Steps that wait for the cutover's answer come last. */
export const inOrder = (steps: readonly Step[]): readonly Step[] => steps.toSorted((left, right) => Number(left.after !== undefined) - Number(right.after !== undefined) || left.at - right.at);
const later = (ms: number, does: Does, to = '', lasts = 0): Step => ({ at: Math.round(CUTOVER_MS + ms), does, to, lasts });
/** A step that runs `ms` after the cutover request is answered. */
const answered = (ms: number, does: Does, to = '', lasts = 0): Step => ({ at: ms, does, to, lasts, after: 'cutover' });
const share = (draws: Draws, took: number, from = 0, to = 95): number => took * draws.between(from, to) / 100;

const PHASES: Readonly<Record<'before' | 'during' | 'after', (draws: Draws, took: number, does: Does, to: string, lasts: number) => Step>> = {
  before: (draws, _took, does, to, lasts) => later(draws.between(-1_500, -200), does, to, lasts),
  during: (draws, took, does, to, lasts) => later(share(draws, took), does, to, lasts),
  after: (draws, _took, does, to, lasts) => answered(draws.between(200, 2_500), does, to, lasts),
};

/** One fault before, during or after the cutover. The seed decides its time and duration. */
const around = (phase: keyof typeof PHASES, does: Does, to: string) => (draws: Draws, took: number): readonly Step[] =>
  inOrder([cutover, PHASES[phase](draws, took, does, to, draws.between(1_500, 4_000))]);

/** A cutover on slow links, so that its entry stays uncommitted for a while. */
const onSlowLinks = (requests: (draws: Draws, took: number) => readonly Step[]) => (draws: Draws, took: number): readonly Step[] =>
  inOrder([{ ...later(-500, 'slow', 'all', Math.round(3_000 + 2 * took)), by: SLOW_MS }, ...requests(draws, took)]);

/** Three requests in a row, each cancelled at a later stage of the cutover. */
const impatient = (draws: Draws, took: number): readonly Step[] => {
  const leave = [[5, 35], [35, 65], [65, 95]].map(([from, to]) => Math.round(share(draws, took, from, to)));
  return leave.map((lasts, at) => ({ ...later(leave.slice(0, at).reduce((sum, each) => sum + each, 0), 'cutover'), lasts }));
};

const SLOW_CUTOVER = onSlowLinks(() => [cutover]);

/** The faults that 'two-at-once' combines. */
const SINGLE = (['before', 'during', 'after'] as const).flatMap((phase) => [
  around(phase, 'kill', 'leader'), around(phase, 'freeze', 'leader'), around(phase, 'isolate', 'leader'), around(phase, 'kill', 'follower'), around(phase, 'isolate', 'follower'),
]).concat(SLOW_CUTOVER);

export const FAULTS = {
  'none': { why: 'A healthy cluster has to survive its cutover first.', finding: null, steps: () => [cutover] },
  'leader-killed-before': { why: 'The new leader has to accept or refuse the request.', finding: null, steps: around('before', 'kill', 'leader') },
  'leader-killed-during': { why: 'The next leader has to know of a cutover entry that was not committed yet.', finding: 'h2-new-leader', within: 'whole', steps: around('during', 'kill', 'leader') },
  'leader-killed-after': { why: 'The next leader has to encrypt as the last one did.', finding: 'h1-switch-not-by-apply', steps: around('after', 'kill', 'leader') },
  'leader-frozen-before': { why: 'A leader that was replaced, and does not know it, may answer the request.', finding: null, steps: around('before', 'freeze', 'leader') },
  'leader-frozen-during': { why: 'The request times out, but the cutover entry may still be committed.', finding: 'h12-the-callers-context', within: 'slow',
    steps: onSlowLinks((draws, took) => [cutover, later(share(draws, took), 'freeze', 'leader', 2_500)]) },
  'leader-frozen-after': { why: 'The old leader comes back with plaintext entries.', finding: 'h2-new-leader', steps: around('after', 'freeze', 'leader') },
  'leader-isolated-before': { why: 'The request may reach a leader that the others have replaced.', finding: null, steps: around('before', 'isolate', 'leader') },
  'leader-isolated-during': { why: 'The old leader has a cutover entry that no other node has, and must discard it.', finding: 'h2-new-leader', within: 'whole', steps: around('during', 'isolate', 'leader') },
  'leader-isolated-after': { why: 'A partitioned leader keeps its role for a moment, and must not answer without a quorum.', finding: 'h8-accepted-then-appended', steps: around('after', 'isolate', 'leader') },
  'slow-links': { why: 'The cutover entry waits for other nodes, and everything else must wait for it.', finding: 'h17-leases-behind-the-gate', within: 'slow', steps: SLOW_CUTOVER },
  'leader-killed-slow-links': { why: 'The next leader has the cutover entry and may not apply it for a while: plaintext that it appends meanwhile halts all nodes.', finding: 'h2-new-leader', within: 'slow',
    steps: onSlowLinks((draws, took) => [cutover, later(share(draws, took), 'kill', 'leader', 2_500)]) },
  'follower-misses-it': { why: 'A node that was down has to learn of the cutover when it catches up.', finding: 'h3-crossing-by-snapshot', within: 'whole',
    steps: (draws, took) => inOrder([cutover, later(-draws.between(200, 800), 'kill', 'follower', Math.round(took + draws.between(1_500, 3_000)))]) },
  'follower-isolated': { why: 'A partitioned follower must not serve stale values, and has to catch up with the cutover.', finding: 'h3-crossing-by-snapshot', within: 'whole',
    steps: (draws, took) => inOrder([cutover, later(-draws.between(200, 800), 'isolate', 'follower', Math.round(took + draws.between(3_000, 5_000)))]) },
  'all-restarted': { why: 'Each node replays its log, including the cutover entry.', finding: 'h20-halt-everywhere', steps: around('after', 'kill', 'all') },
  'cutover-twice': { why: 'An impatient operator repeats a request that takes long; a second cutover entry would halt the nodes.', finding: 'h5-second-cutover-entry', within: 'slow',
    steps: onSlowLinks((draws, took) => [cutover, ...[0, 30, 60].map((from) => later(share(draws, took, from, from + 30), 'cutover'))]) },
  'cutover-at-follower': { why: 'An operator asks whichever node answers; a follower has to forward or refuse the request.', finding: null, steps: () => [{ ...cutover, to: 'follower' }] },
  'client-leaves': { why: 'If the caller disconnects during the cutover, writes must not stay blocked until the next restart.', finding: 'h12-the-callers-context', within: 'slow', steps: onSlowLinks(impatient) },
  'storage-after-client-left': { why: 'Whatever an operator does next may come after a cutover entry that is not committed yet.', finding: 'h7-exempt-entries', within: 'slow',
    steps: onSlowLinks((draws, took) => impatient(draws, took).flatMap((request) => [request, { ...request, at: request.at + request.lasts, does: 'encrypt-storage', lasts: 0 }])) },
  'key-rotated-around': { why: 'A new key may come after a cutover entry that is not committed yet, or take the place of the one that the entry names.', finding: 'h7-exempt-entries', within: 'slow',
    steps: onSlowLinks((draws, took) => [cutover, ...[-25, 10, 30, 50, 70].map((from) => later(share(draws, took, from, from + 20), 'rotate'))]) },
  'key-rotated-then-restarted': { why: 'After a restart each node needs the new key, and the old key for older data.', finding: null,
    steps: (draws) => [cutover, answered(500, 'rotate'), { ...answered(draws.between(1_500, 3_000), 'kill', 'all', 500), inTurn: true }] },
  'member-joins-after': { why: 'A new node learns of the cutover from the others, and from a snapshot alone where there is "compact".', finding: 'h3-crossing-by-snapshot', spares: 'compact', steps: () => [cutover, answered(500, 'compact'), answered(1_500, 'join')] },
  'long-history': { why: 'A new node needs every key that was ever used, to lead and to serve old values.', finding: null,
    steps: () => [cutover, ...[500, 1_500, 2_500, 3_500].map((ms) => answered(ms, 'rotate')), answered(4_500, 'join')] },
  'snapshot-catches-up': { why: 'A node that missed the cutover gets a snapshot from after it, and has to encrypt when it leads.', finding: 'h3-crossing-by-snapshot',
    steps: () => [later(-1_500, 'copy', 'leader'), cutover, answered(500, 'compact'), { ...answered(1_500, 'restore'), snapshot: true }] },
  'image-restored': { why: 'A node that is restored from an old disk image must not reuse a nonce.', finding: 'h24-nonces-again',
    steps: () => [later(-1_500, 'copy', 'leader'), cutover, answered(1_000, 'restore')] },
  'two-at-once': { why: 'Two faults can overlap.', finding: null, within: 'whole', steps: (draws, took) => {
    const [one, other] = [draws.pick(SINGLE), draws.pick(SINGLE)];
    return inOrder([...new Set([cutover, ...one(draws, took), ...other(draws, took)])]);
  } },
  'back-after-first': { why: 'An operator rolls back after the first node.', finding: null, named: true, steps: () => [{ ...cutover, how: 'back-after-first' }] },
  'back-after-last': { why: 'An operator rolls back after all nodes have written data under the new configuration.', finding: null, named: true, steps: () => [{ ...cutover, how: 'back-after-last' }] },
  'round-too-early': { why: 'An operator begins a round early, so nodes run configurations that are two rounds apart.', finding: null, named: true, steps: () => [{ ...cutover, how: 'round-too-early' }] },
  'round-skipped': { why: 'An operator forgets a round.', finding: null, named: true, steps: () => [{ ...cutover, how: 'round-skipped' }] },
  'node-left-out': { why: 'An operator forgets a node, which keeps the old configuration.', finding: null, named: true, steps: () => [{ ...cutover, how: 'node-left-out' }] },
} as const satisfies Readonly<Record<string, Fault>>;

/** Returns the path of a finding's page. */
export const pageOf = (finding: string): string => `spec/findings/${finding}.md`;

export type FaultName = keyof typeof FAULTS;
export const faultNames = Object.keys(FAULTS) as FaultName[];
/** The faults that run when the user names none. */
export const usualFaults = faultNames.filter((name) => (FAULTS[name] as Fault).named !== true);

/** Returns the links on which a cutover must be timed for this fault, or null if it needs no timing. */
export const withinOf = (name: FaultName): LinksThen | null => (FAULTS[name] as Fault).within ?? null;

/** @param took the duration of a cutover without a fault, on the fault's links */
export const stepsOf = (name: FaultName, seed: number, took = 1_500): readonly Step[] => FAULTS[name].steps(new Draws(seed, name), took);

/** The faults that may run between two rounds of restarts. */
const BETWEEN: readonly Does[] = ['kill', 'freeze', 'isolate'];

/**
 * Like `stepsOf`, adapted to a cluster file: it drops an unsupported optional step. With several rounds of restarts,
 * the seed decides which round a fault follows.
 */
export function stepsFor(file: ClusterFile, ...[name, seed, took]: Parameters<typeof stepsOf>): readonly Step[] {
  const [rounds, draws] = [roundsOf(file).length, new Draws(seed, `${name}, round`)];
  const steps = stepsOf(name, seed, took).filter((step) => step.does !== (FAULTS[name] as Fault).spares || lacks(file, [step]) === null);
  // If several steps follow the answer, they keep their order after the last round.
  const alone = steps.filter(({ after }) => after !== undefined).length === 1;
  return steps.map((step) => {
    const round = alone && step.after !== undefined && BETWEEN.includes(step.does) && rounds > 1 ? draws.between(1, rounds) : rounds;
    return round === rounds ? step : { ...step, round };
  });
}
