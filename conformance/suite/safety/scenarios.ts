/**
 * The fixed scenarios of the profile `safety`. Each leads to a state that random schedules reach rarely. After its
 * steps the faults end, and the runner checks that the cluster recovers.
 */
import { safetyScenario, type SafetyScenario, type Step } from './scenario.js';

/** Steps in short: `n1 write` begins a call, `n1 write!` completes it, and `n1 replicate n2` names a second node. */
function steps(text: string): Step[] {
  return safetyScenario.shape.steps.parse(text.split(/,\s*/).map((words) => {
    const [on, op = '', more] = words.split(' ');
    return {
      on, op: op.replace(/^over|!$/g, ''),
      ...op.startsWith('overwrite') && { overwrite: true },
      ...op.endsWith('!') && { retry: true },
      ...op === 'replicate' && { to: more },
      ...op === 'elect' && more !== undefined && { voter: more },
      ...op === 'admit' && more !== undefined && { nth: Number(more) },
      ...op === 'tick' && { ms: 60_000 },
    };
  }));
}

const START = 'n1 elect, n1 write!';

/** How far the cutover has come: each stage has the steps of those before it. */
const STAGES = [
  ['proposed', 'n1 cutover'],
  ['appended', 'n1 admit'],
  ['replicated', 'n1 replicate n2'],
  ['committed', 'n1 commit'],
] as const;

/** What happens at that stage. */
const EVENTS = [
  ['write', 'a client writes', 'n1 write, n1 admit 2, n1 admit'],
  ['timeout', 'its call times out, and a client writes', 'n1 cancel, n1 write, n1 admit, n1 admit'],
  ['second-call', 'a second call comes', 'n1 cutover, n1 admit, n1 admit, n1 write, n1 admit'],
  ['retry', 'its call times out, and is repeated', 'n1 cancel, n1 cutover, n1 admit, n1 admit'],
  ['new-leader', 'n2 is elected', 'n1 partition, n2 elect, n2 write, n2 admit, n2 cutover, n2 admit, n2 sync'],
  ['rollback', 'n3 is elected, then n1 again', 'n3 elect, n3 write!, n1 elect, n1 write, n1 admit'],
  ['re-election', 'n1 wins another term', 'n1 elect, n1 write, n1 admit 2, n1 admit'],
  ['crash', 'the leader crashes', 'n1 restart, n1 elect, n1 write, n1 admit'],
  ['timer', 'a timer fires', 'n1 tick, n1 admit 2, n1 admit, n1 write, n1 admit'],
  ['rotation', 'the key is rotated', 'n1 rotate, n1 admit 2, n1 admit'],
] as const;

type Row = readonly [id: string, title: string, steps: string, ends?: SafetyScenario['ends']];

const duringTheCutover = STAGES.flatMap(([stage], at) => EVENTS.map(([event, words, then]): Row => [
  `${stage}/${event}`, `The cutover entry is ${stage}, and ${words}`,
  `${STAGES.slice(0, at + 1).map(([, step]) => step).join(', ')}, ${then}, n1 sync`,
]));

const MISSED = 'n3 partition, n1 cutover!';
const CATCH_UP = 'n1 compact, n3 heal, n1 sync';

const ROWS: readonly Row[] = [
  ['cutover/no-faults', 'A cutover without faults', 'n1 cutover!, n1 write!'],
  ['cutover/twice', 'The operator calls twice', 'n1 cutover!, n1 cutover!, n1 write!'],
  ['cutover/overtakes-a-write', 'The cutover entry overtakes a pending write',
    'n1 write, n1 cutover, n1 admit 2, n1 sync'],
  ['cutover/after-a-timeout', 'It overtakes a write that has timed out',
    'n1 write, n1 cancel, n1 cutover, n1 admit 2, n1 sync'],
  ['cutover/overtakes-a-timer', 'It overtakes what a timer has proposed', 'n1 tick, n1 cutover, n1 admit 2, n1 sync'],
  ...duringTheCutover,
  ['write/overwrite', 'A plaintext value is overwritten after the cutover, twice',
    'n1 cutover!, n1 overwrite!, n1 overwrite!'],
  ['write/concurrent', 'Three writes are pending at once, and one times out',
    'n1 cutover!, n1 write, n1 write, n1 write, n1 cancel, n1 admit 3, n1 admit 2, n1 sync'],
  ['write/same-index', 'Two leaders encrypt different writes for the same indexes',
    'n1 cutover!, n1 write!, n1 partition, n1 write, n1 write, n1 write, n1 sync, n2 elect, n2 write!, n2 write!'],
  ['leader/change', 'Another node leads after the cutover', 'n1 cutover!, n2 elect, n2 write!'],
  ['leader/unapplied', 'A new leader has not applied the cutover',
    'n2 pause, n1 cutover!, n2 elect, n2 write, n2 admit'],
  ['leader/unapplied-twice', 'A write waits at such a leader, which wins another term',
    'n2 pause, n1 cutover!, n2 elect, n2 write, n2 elect, n2 admit, n2 resume, n2 sync'],
  ['leader/stale', 'A deposed leader takes a write after the cutover',
    'n1 partition, n2 elect, n2 cutover!, n1 write, n1 admit'],
  ['leader/stale-proposal', 'A write is pending while another leader does the cutover',
    'n1 write, n1 partition, n2 elect, n2 cutover!, n1 heal, n2 sync, n1 elect, n1 sync'],
  ['leader/stale-cutover', 'Two leaders each propose a cutover',
    'n1 cutover, n1 partition, n2 elect, n2 cutover!, n1 heal, n2 sync, n1 elect, n1 sync'],
  ['leader/uncommitted-write', 'A write never reaches a quorum',
    'n1 partition, n1 write, n1 admit, n2 elect, n2 write!'],
  ['restart/follower', 'A follower restarts and leads', 'n1 cutover!, n2 restart, n2 elect, n2 write!'],
  ['restart/all', 'All nodes restart',
    'n1 cutover!, n1 write!, n1 restart, n2 restart, n3 restart, n1 elect, n1 write!'],
  ['restart/twice', 'A follower restarts twice, with nothing in between',
    'n1 cutover!, n1 write!, n2 restart, n2 restart, n2 elect, n2 write!'],
  ['restart/after-a-timer', 'It does so after a timer has fired',
    'n1 cutover!, n1 write!, n2 tick, n2 restart, n2 restart, n2 elect, n2 write!'],
  ['restart/unapplied', 'A follower restarts before it has applied the cutover',
    'n2 pause, n1 cutover!, n1 write!, n2 restart, n2 elect, n2 write, n2 admit'],
  ['snapshot/across-the-cutover', 'A follower crosses the cutover by a snapshot, and leads',
    `${MISSED}, n1 write!, ${CATCH_UP}, n1 write!, n3 elect, n3 write!`],
  ['snapshot/at-the-cutover', 'The snapshot ends at the cutover', `${MISSED}, ${CATCH_UP}, n3 elect, n3 write!`],
  ['snapshot/before-the-cutover', 'The snapshot ends before the cutover',
    'n3 partition, n1 write!, n1 compact, n1 cutover!, n1 write!, n3 heal, n1 sync, n3 elect, n3 write!'],
  ['snapshot/then-restart', 'A follower installs a snapshot, restarts, and leads',
    `${MISSED}, n1 write!, ${CATCH_UP}, n3 restart, n3 elect, n3 write!`],
  ['snapshot/overwritten', 'The snapshot has a newer value than the follower',
    `${MISSED}, n1 overwrite!, ${CATCH_UP}`],
  ['snapshot/relayed', 'A follower installs a snapshot, leads, and sends its own to the next',
    `${MISSED}, n1 write!, ${CATCH_UP}, n2 partition, n3 elect, n3 write!, n3 compact, n2 heal, n3 sync, n2 elect`
    + ', n2 write!'],
  ['snapshot/own', 'A node restarts from its own snapshot',
    'n1 cutover!, n1 write!, n2 compact, n2 restart, n2 elect, n2 write!'],
  ['rotation/after-the-cutover', 'Another node leads after a rotation',
    'n1 cutover!, n1 rotate!, n1 write!, n2 elect, n2 write!'],
  ['rotation/overtakes-a-write', 'A rotation overtakes a pending write',
    'n1 cutover!, n1 write, n1 rotate, n1 admit 2, n1 sync'],
  ['rotation/concurrent', 'A write comes between two rotations that began together',
    'n1 cutover!, n1 rotate, n1 rotate, n1 admit, n1 replicate n2, n1 commit, n1 apply, n1 write, n1 admit 2, n1 sync'],
  ['rotation/rollback', 'A rotation never reaches a quorum, and its node leads again',
    'n1 cutover!, n1 partition, n1 rotate, n1 admit, n2 elect, n2 write!, n1 heal, n2 sync, n1 elect, n1 write!'],
  ['rotation/old-keys', 'Values stay readable after three rotations',
    `n1 cutover!, ${'n1 write!, n1 rotate!, '.repeat(3)}n2 restart`],
  ['rotation/missed', 'A follower misses two rotations, and installs a snapshot',
    `${MISSED}, n1 rotate!, n1 write!, n1 rotate!, n1 write!, ${CATCH_UP}, n3 elect, n3 write!`],
  ['keys/bit-flip', 'A follower gets an entry with one bit flipped', 'n1 cutover!', 'bit-flip'],
  ['keys/wrong-master-key', 'A follower restarts with another master key', 'n1 cutover!', 'wrong-key'],
];

export const safetyScenarios = (): ReadonlyMap<string, SafetyScenario> => new Map(ROWS.map(([id, title, text, ends]) =>
  [`safety/${id}`, { title, steps: steps(`${START}, ${text}`), ...ends && { ends } }]));

/** The positive control of the search: a write before any cutover, and a snapshot that has it. */
export const controlSteps = (): readonly Step[] => steps(`${START}, n1 write!, n1 write!, n1 compact`);
