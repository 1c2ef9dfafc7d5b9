/**
 * The sections of the Stage 6E design document, milestone by milestone, with the clauses that specify each.
 * `cutcheck explain 6E-2` prints them.
 */
import { clauses, type ClauseId } from './clauses.js';

export const DESIGN_DOCUMENT = 'https://github.com/bootjp/elastickv/blob/dd0beb225dcc15443a31ce8a0306765daf82518a'
  + '/docs/design/2026_05_31_proposed_6e_enable_raft_envelope.md';

export const MILESTONES = ['6E-1', '6E-2', '6E-3'] as const;
export type Milestone = (typeof MILESTONES)[number];

export interface Section {
  readonly number: string;
  readonly subject: string;
  readonly clauses: readonly ClauseId[];
  /** Clauses that cutcheck adds because the section is unsafe without them. */
  readonly repairs?: readonly ClauseId[];
  /** The section lists the tests of its milestone; spec/verification.ts has their names. */
  readonly listsTests?: true;
}

/** The milestone that a user has named, in any letter case. */
export const milestoneNamed = (name: string): Milestone | undefined =>
  MILESTONES.find((milestone) => milestone === name.toUpperCase());

export const clausesOf = (milestone: Milestone): ClauseId[] =>
  (Object.keys(clauses) as ClauseId[]).filter((id) => id.startsWith(`${milestone}/`));

export const milestones: Readonly<Record<Milestone, { readonly title: string; readonly sections: readonly Section[] }>> = {
  '6E-1': {
    title: 'Admin RPC and cutover index',
    sections: [
      {
        number: '2.1', subject: 'the admin RPC',
        clauses: [
          '6E-1/not-bootstrapped', '6E-1/already-active', '6E-1/follower-call', '6E-1/capability-check',
          '6E-1/epoch-in-range', '6E-1/single-group', '6E-1/enable-answer',
        ],
        repairs: ['repair/bound-evidence', 'repair/derived-identity', 'repair/honest-outcomes'],
      },
      {
        number: '3.1', subject: 'RPC and sidecar, with no change of behaviour',
        clauses: clausesOf('6E-1'), repairs: ['repair/no-early-index'],
      },
      {
        number: '4', subject: 'recording the cutover index in the sidecar',
        clauses: ['6E-1/cutover-recorded', '6E-1/first-cutover-wins', '6E-1/stale-key-no-op', 'base/sidecar-u64'],
        repairs: ['repair/snapshot-adoption', 'repair/groups', 'repair/log-decides'],
      },
      {
        number: '6.1', subject: 'required tests', listsTests: true,
        clauses: ['6E-1/cutover-recorded', '6E-1/capability-check', '6E-1/not-bootstrapped', '6E-1/follower-call'],
      },
    ],
  },
  '6E-2': {
    title: 'Unwrap, wrap and barrier',
    sections: [
      {
        number: '2.1', subject: 'unwrap at apply, wrap on propose, and the switch at start-up',
        clauses: ['6E-2/dispatch-is-strict', '6E-2/wrap-switch', '6E-2/start-up-sets-switch', '6E-2/writer-registered'],
        repairs: ['repair/switch-by-apply', 'repair/fresh-epoch'],
      },
      {
        number: '2.2', subject: 'the six-step quiescence barrier',
        clauses: [
          '6E-2/barrier-1-block', '6E-2/barrier-2-drain', '6E-2/barrier-3-propose', '6E-2/barrier-4-wait',
          '6E-2/barrier-5-switch', '6E-2/barrier-6-open', '6E-2/admin-exempt', '6E-2/intake', '6E-2/caller-classes',
          '6E-2/liveness',
        ],
        repairs: ['repair/append-rule', 'repair/gate'],
      },
      { number: '2.3', subject: 'dispatch by strict `>`', clauses: ['6E-2/dispatch-is-strict', '6E-2/unset-cutover-is-infinity'] },
      {
        number: '2.4', subject: 'the apply hook in the engine',
        clauses: [
          '6E-2/decode-first', '6E-2/undecodable-entry-skipped', '6E-2/unwrap-failure-halts',
          '6E-2/membership-entry-plain', '6E-2/ordinary-error-advances', '6E-2/replay-from-applied',
        ],
        repairs: ['repair/damaged-header-halts', 'repair/stray-envelope-halts'],
      },
      { number: '3.2', subject: 'unwrap, wrap and barrier ship together', clauses: clausesOf('6E-2') },
      {
        number: '4', subject: 'reading the cutover index from the sidecar',
        clauses: ['6E-2/unset-cutover-is-infinity', '6E-2/start-up-sets-switch'], repairs: ['repair/log-identity'],
      },
      { number: '5', subject: 'the cutover entry is plaintext', clauses: ['6E-2/barrier-3-propose', '6E-2/dispatch-is-strict'] },
      {
        number: '6.2', subject: 'required tests', listsTests: true,
        clauses: [
          '6E-2/dispatch-is-strict', '6E-2/unwrap-failure-halts', '6E-2/barrier-1-block', '6E-2/admin-exempt',
          '6E-2/barrier-2-drain', '6E-2/wrap-switch', '6E-2/start-up-sets-switch',
        ],
      },
      {
        number: '7', subject: 'rollout: a follower that joins later takes N from the snapshot header',
        clauses: ['base/snapshot-header-writer', 'base/snapshot-restore'], repairs: ['repair/snapshot-adoption'],
      },
    ],
  },
  '6E-3': {
    title: 'Fail-closed start-up guards',
    sections: [
      {
        number: '3.3', subject: 'the guards', clauses: clausesOf('6E-3'),
        repairs: [
          'repair/watermark', 'repair/open-then-classify', 'repair/sidecar-in-place', 'repair/members-keep-starting',
        ],
      },
      {
        number: '4', subject: 'comparing the cutover index of sidecar and snapshot',
        clauses: ['6E-3/cutover-divergence'], repairs: ['repair/snapshot-carries-cutover'],
      },
      {
        number: '6.3', subject: 'required tests', listsTests: true,
        clauses: ['6E-3/cutover-divergence', '6E-1/not-bootstrapped', '6E-1/epoch-in-range'],
      },
    ],
  },
};

/** The sections that specify some of these clauses, or that they repair. Lists of tests do not count. */
export function sectionsOf(ids: readonly string[]): { milestone: Milestone; repairs: boolean; numbers: string[] }[] {
  return [false, true].flatMap((repairs) => MILESTONES.map((milestone) => {
    const numbers = milestones[milestone].sections
      .filter((section) => section.listsTests !== true)
      .filter((section) => (repairs ? section.repairs ?? [] : section.clauses).some((id) => ids.includes(id)))
      .map(({ number }) => number);
    return { milestone, repairs, numbers };
  })).filter(({ numbers }) => numbers.length > 0);
}
