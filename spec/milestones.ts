/**
 * The sections of the Stage 6E design document, milestone by milestone, with the clauses that specify each.
 * `cutcheck explain 6E-2` prints them.
 */
import { clauses, type ClauseId } from './clauses.js';
import { clausesOfSection, type SectionNumber } from './design-sections.js';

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

/** A section, with the clauses that cite it. Where milestones share it, each has its own clauses. */
function section(number: SectionNumber, subject: string, { of, repairs }: Share = {}): Section {
  const cited = clausesOfSection(number).filter((id) => of === undefined || of.includes(id.slice(0, id.indexOf('/'))));
  return { number, subject, clauses: cited, ...repairs && { repairs } };
}

interface Share {
  /** The chapters whose clauses count; all by default. */
  readonly of?: readonly string[];
  readonly repairs?: readonly ClauseId[];
}

const tests = (number: SectionNumber): Section => ({ ...section(number, 'required tests'), listsTests: true });

type Milestones = Readonly<Record<Milestone, { readonly title: string; readonly sections: readonly Section[] }>>;

const milestoneTable = (): Milestones => ({
  '6E-1': {
    title: 'Admin RPC and cutover index',
    sections: [
      section('2.1', 'the admin RPC', {
        of: ['6E-1'], repairs: ['repair/bound-evidence', 'repair/derived-identity', 'repair/honest-outcomes'],
      }),
      section('3.1', 'RPC and sidecar, with no change of behaviour', { repairs: ['repair/no-early-index'] }),
      section('4', 'recording the cutover index in the sidecar', {
        of: ['6E-1', 'base'], repairs: ['repair/snapshot-adoption', 'repair/groups', 'repair/log-decides'],
      }),
      tests('6.1'),
    ],
  },
  '6E-2': {
    title: 'Unwrap, wrap and barrier',
    sections: [
      section('2.1', 'unwrap at apply, wrap on propose, and the switch at start-up', {
        of: ['6E-2'], repairs: ['repair/switch-by-apply'],
      }),
      section('2.2', 'the six-step quiescence barrier', { repairs: ['repair/append-rule', 'repair/gate'] }),
      section('2.3', 'dispatch by strict `>`'),
      section('2.4', 'the apply hook in the engine', {
        repairs: ['repair/damaged-header-halts', 'repair/stray-envelope-halts'],
      }),
      section('3.2', 'unwrap, wrap and barrier ship together'),
      section('4', 'reading the cutover index from the sidecar', { of: ['6E-2'], repairs: ['repair/log-identity'] }),
      section('5', 'the cutover entry is plaintext'),
      tests('6.2'),
      section('7', 'rollout: a follower that joins later takes N from the snapshot header', {
        repairs: ['repair/snapshot-adoption', 'repair/snapshot-carries-cutover'],
      }),
    ],
  },
  '6E-3': {
    title: 'Fail-closed guards',
    sections: [
      section('3.3', 'the guards', { repairs: ['repair/sidecar-in-place', 'repair/members-keep-starting'] }),
      tests('6.3'),
    ],
  },
});

// The mark lets the bundler leave the table out of the player, whose clauses have no sources.
export const milestones = /* @__PURE__ */ milestoneTable();

/** The clauses that cutcheck adds to a section, whatever its milestone. */
export const repairsOf = (number: string): ClauseId[] => [...new Set(MILESTONES
  .flatMap((milestone) => milestones[milestone].sections)
  .flatMap((one) => one.number === number ? one.repairs ?? [] : []))];
