/** Describes a schedule that the adapter has not answered, and whose steps it has therefore not reported. Pure. */
import { count } from '../../../spec/common/text.js';
import type { PreemptEvent, PreemptPair, Schedule } from '../../protocol/preempt-operations.js';
import { scheduleSentence } from './preempt-problems.js';

/** A kit can start a call at any time. A step of Raft may have nothing to do, or may wait for the parked goroutine. */
const CALLER_WORDS = {
  'write': 'a write starts',
  'lease': 'a lease renewal starts',
  'cutover': 'a cutover call starts',
  'enable': 'a call of EnableRaftEnvelope starts',
  'rotation': 'a rotation starts',
  'registration': 'a registration starts',
  'cancel': 'the caller leaves',
} as const;

const WORDS: Readonly<Record<PreemptEvent, string>> = {
  ...CALLER_WORDS,
  'raft': 'Raft appends or applies the next entry',
  'append': 'Raft appends the next entry',
  'apply': 'Raft applies the next entry',
  'step-down': 'the node steps down',
  'election': 'the node is elected again',
  'install': 'the node installs a snapshot',
  'compaction': 'the log is compacted',
};

/** @param reported the steps of the last answered schedule at the same point. The search adds one step at a time */
export function unansweredSchedule(
  pair: PreemptPair, schedule: Schedule | undefined, reported: readonly string[],
): string {
  const steps = schedule === undefined ? [] : stepsOf(pair.meanwhile, schedule.steps, reported);
  return scheduleSentence(schedule, { parked: true, steps }, pair.at);
}

function stepsOf(meanwhile: readonly PreemptEvent[], steps: number, reported: readonly string[]): string[] {
  if (reported.length >= steps) return reported.slice(0, steps);
  if (reported.length < steps - 1) {
    const events = meanwhile.map((event) => WORDS[event]).join(', ');
    return [`the kit takes the first ${count(steps, 'step')} of these: ${events}`];
  }
  const [next = 'raft', ...later] = eventsAfter(meanwhile, reported);
  const instead = next === 'raft' ? later.find((event) => event !== 'raft') : undefined;
  if (instead !== undefined) return [...reported, `${WORDS[next]} (if there is none, ${WORDS[instead]})`];
  // The schedule before this one has shown that a further step is possible. The first has no such schedule.
  const isCertain = steps > 1 || next in CALLER_WORDS;
  return [...reported, isCertain ? WORDS[next] : `${WORDS[next]}, if that is possible`];
}

/** The event `raft` takes any number of steps. Every other event takes one. */
function eventsAfter(meanwhile: readonly PreemptEvent[], reported: readonly string[]): PreemptEvent[] {
  const rest = [...meanwhile];
  for (const words of reported) {
    if (rest[0] === 'raft' && words.startsWith('Raft ')) continue;
    while (rest[0] === 'raft') rest.shift();
    rest.shift();
  }
  return rest;
}
