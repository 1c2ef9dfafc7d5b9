/** The scenarios around one entry: each event at each stage of its way to the state machine. */
import { NEW, withFields, type NodeEvent, type Row } from './notation.js';

/** The scenarios are played at so many proposals of the cutover call. */
export const MOST_PROPOSALS = 4;

/** How far the entry has come: each stage has the steps of those before it. */
const STAGES = [
  ['proposed', [], []],
  ['appended', ['n1 admit'], ['n1 appends']],
  ['replicated', ['n1 admit', 'n1 replicate n2'], ['n1 appends', 'n2 stores entries']],
  ['committed', ['n1 admit', 'n1 replicate n2', 'n1 commit'], ['n1 appends', 'n2 stores entries', 'n1 commits']],
] as const satisfies [string, string[], NodeEvent[]][];
type Stage = (typeof STAGES)[number][0];

const CALLS = {
  cutover: { begins: 'n1 begins a cutover', needs: 'a cutover call' },
  rotate: { begins: 'n1 begins a rotation', needs: 'encryption without a call' },
} as const;

/** What happens at a stage. @param call the one that has made the entry */
function eventsAt(stage: Stage, call: keyof typeof CALLS): Row[] {
  const { begins } = CALLS[call];
  const hasQuorum = stage === 'replicated' || stage === 'committed';
  // With the entry at n1 and n2, neither votes for n3.
  const [rollback, rolledBack]: [string, NodeEvent[]] = hasQuorum
    ? ['n3 gets no vote, and n1 wins another term', ['n1 is elected with unapplied entries']]
    : ['n3 is elected, then n1 again',
      ['n3 is elected', ...stage === 'appended' ? ['n1 rolls back' as const] : [], 'n1 is elected']];
  return [
    ['write', 'a client writes', 'n1 write, n1 admit 2, n1 admit', ['n1 begins a write']],
    ['timeout', 'its call times out, and a client writes', 'n1 cancel, n1 write, n1 admit, n1 admit',
      ['n1 times out a call', 'n1 begins a write']],
    ['second-call', 'a second call comes', `n1 ${call}, n1 admit, n1 admit, n1 write, n1 admit`, [begins]],
    ['retry', 'its call times out, and is repeated', `n1 cancel, n1 ${call}, n1 admit, n1 admit`,
      ['n1 times out a call', begins]],
    ['new-leader', 'n2 is elected', `n1 partition, n2 elect, n2 write, n2 admit, n2 ${call}, n2 admit, n2 sync`,
      [hasQuorum ? 'n2 is elected with unapplied entries' : 'n2 is elected', 'n2 begins a write']],
    ['rollback', rollback, 'n3 elect, n3 write!, n1 elect, n1 write, n1 admit', rolledBack],
    ['re-election', 'n1 wins another term', 'n1 elect, n1 write, n1 admit 2, n1 admit',
      ['n1 is elected', 'n1 begins a write']],
    ['crash', 'the leader crashes', 'n1 restart, n1 elect, n1 write, n1 admit', ['n1 restarts', 'n1 is elected']],
    ['timer', 'a timer fires', 'n1 tick, n1 admit 2, n1 admit, n1 write, n1 admit', ['n1 runs its timers']],
    ['rotation', 'the key is rotated', 'n1 rotate, n1 admit 2, n1 admit', ['n1 begins a rotation']],
    ...withFields(NEW, [
      ['sitting-leader', 'its call times out, and the same leader must take a write', 'n1 cancel, n1 sync, n1 write!!',
        ['n1 times out a call', 'n1 acknowledges a write']],
      ['election-timer', 'n2 is elected, and its timers fire at once',
        'n2 elect, n2 tick 1000, n2 admit, n2 tick, n2 admit, n2 sync', ['n2 is elected', 'n2 runs its timers']],
    ]),
    ...stage !== 'proposed' ? [] : withFields({ ...NEW, onlyWith: ['dropsProposals'] }, [
      ['dropped', 'Raft drops it', 'n1 drop, n1 sync, n1 write!!', ['n1 drops a proposal', 'n1 acknowledges a write']],
    ]),
  ];
}

/** @param subject the entry, in words @param earlier the number of entries that the call has made before it */
function around(call: keyof typeof CALLS, prefix: string, subject: string, earlier: number): Row[] {
  const before = Array.from({ length: earlier }, (): NodeEvent => 'n1 appends');
  return STAGES.flatMap(([stage, steps, way]) => eventsAt(stage, call).map(([id, words, then, reaches, more]): Row => [
    `${prefix}${stage}/${id}`, `${subject} is ${stage}, and ${words}`,
    [`n1 ${call}`, ...steps, then, 'n1 sync'].join(', '),
    [CALLS[call].begins, 'n1 proposes', ...before, ...way, ...reaches],
    { ...more, onlyWith: [CALLS[call].needs, ...more?.onlyWith ?? []] },
  ]));
}

export const aroundTheCutover = (): Row[] => around('cutover', '', 'The cutover entry', 0);

/** The suite cannot tell which proposal of the call is the cutover entry: a store may propose its keys first. */
export const aroundLaterProposals = (): Row[] => Array.from({ length: MOST_PROPOSALS - 1 }, (_, at) => at + 2)
  .flatMap((proposal) => withFields({ ...NEW, proposal },
    around('cutover', `proposal-${proposal}/`, `Entry ${proposal} of the cutover call`, proposal - 1)));

/** Without a cutover call, a rotation is what changes the meaning of later entries. */
export const aroundARotation = (): Row[] => withFields(NEW, around('rotate', 'rotating/', 'A rotation', 0));
