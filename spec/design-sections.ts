/**
 * The sections of the Stage 6E design document, with their requirements in our words.
 *
 * The metadata line of a clause says which sections it comes from. The rows here only sort the clauses of a section by
 * requirement, and add those of `base` that it relies on. The test `design-map` fails if a row and a line disagree.
 */
import { clauses, type ClauseId } from './clauses.js';
import { citedSections } from './sources.js';

const DOCUMENTS = 'https://github.com/bootjp/elastickv/blob/dd0beb225dcc15443a31ce8a0306765daf82518a/docs/design';
export const DESIGN_DOCUMENT = `${DOCUMENTS}/2026_05_31_proposed_6e_enable_raft_envelope.md`;
const PARENT_DESIGN = `${DOCUMENTS}/2026_04_29_partial_data_at_rest_encryption.md`;

/** What a section requires, and the clauses that specify it. Some requirements have none. */
export type Requirement = readonly [says: string, ...clauses: ClauseId[]];

export interface DesignSection {
  readonly title: string;
  /** Of its heading in the design document. */
  readonly anchor: string;
  readonly requirements: readonly Requirement[];
  /** A section that lists tests has the clauses that they test, and no requirements. */
  readonly tested?: readonly ClauseId[];
}

const SECTIONS = {
  '2.1': {
    title: 'RPC, hook and switch', anchor: '21-the-three-load-bearing-pieces',
    requirements: [
      ['The leader handles one admin RPC', '6E-1/follower-call'],
      ['It checks the members first', '6E-1/capability-check'],
      ['Each replica decrypts above its recorded index', '6E-2/dispatch-is-strict'],
      ['A switch in memory makes a leader encrypt', '6E-2/wrap-switch'],
      ['A start sets it from the sidecar', '6E-2/start-up-sets-switch'],
      ['Otherwise only step 5 sets it', '6E-2/barrier-5-switch'],
    ],
  },
  '2.2': {
    title: 'The barrier', anchor: '22-the-71-6-step-quiescence-barrier',
    requirements: [
      ['1: block users', '6E-2/barrier-1-block'],
      ['2: drain accepted proposals', '6E-2/barrier-2-drain', '6E-2/intake'],
      ['3: propose the cutover entry', '6E-2/barrier-3-propose'],
      ['4: wait until it is applied', '6E-2/barrier-4-wait'],
      ['5: set the switch', '6E-2/barrier-5-switch'],
      ['6: reopen', '6E-2/barrier-6-open'],
      ['Admin entries pass the gate by their tag', '6E-2/caller-classes', '6E-2/admin-exempt'],
    ],
  },
  '2.3': {
    title: 'Dispatch', anchor: '23-strict-greater-than-index-dispatch',
    requirements: [
      ['Only entries above N are decrypted', '6E-2/dispatch-is-strict', '6E-2/unset-cutover-is-infinity'],
      ['Entry N is plaintext, and records N', '6E-2/barrier-3-propose', '6E-1/cutover-recorded'],
    ],
  },
  '2.4': {
    title: 'The apply hook', anchor: '24-the-63-hook-lives-in-the-engine-not-the-fsm',
    requirements: [
      ['The engine decrypts, before the state machine'],
      ['The proposal envelope is decoded first', '6E-2/decode-first'],
      ['Data without one is skipped', '6E-2/undecodable-entry-skipped'],
      ['The index is compared with the sidecar', '6E-2/dispatch-is-strict', '6E-2/unset-cutover-is-infinity'],
      ['A failed decryption halts', '6E-2/unwrap-failure-halts'],
      ['Other entries advance the index (implied)', '6E-2/ordinary-error-advances', '6E-2/membership-entry-plain'],
    ],
  },
  '3.1': {
    title: 'Scope of 6E-1', anchor: '31-milestone-6e-1--admin-rpc--sidecar-plumbing-no-behavior-change',
    requirements: [
      ['One new RPC', '6E-1/enable-answer'],
      ['It proposes a new kind of rotation entry', 'base/rotation-sub-tags', '6E-2/barrier-3-propose'],
      ['Applying it records N', '6E-1/cutover-recorded'],
      ['Voters and learners are asked', '6E-1/capability-check'],
      ['Alone, the milestone changes no behaviour', '6E-1/inert-alone'],
    ],
  },
  '3.2': {
    title: 'Scope of 6E-2',
    anchor: '32-milestone-6e-2--engine-unwrap--coordinator-wrap--quiescence-barrier-the-atomic-flip',
    requirements: [
      ['The hook, with its halt', '6E-2/dispatch-is-strict', '6E-2/unwrap-failure-halts'],
      ['Every proposal reads the switch atomically', '6E-2/wrap-switch'],
      [
        'The six steps', '6E-2/barrier-1-block', '6E-2/barrier-2-drain', '6E-2/barrier-3-propose',
        '6E-2/barrier-4-wait', '6E-2/barrier-5-switch', '6E-2/barrier-6-open',
      ],
      ['The exempt tag', '6E-2/caller-classes', '6E-2/admin-exempt'],
      ['Unwrap, wrap and barrier ship together'],
    ],
  },
  '3.3': {
    title: 'Guards of 6E-3', anchor: '33-milestone-6e-3--6c-4-phase-2-specific-fail-closed-guards',
    requirements: [
      ['No start if sidecar and snapshot disagree about N', '6E-3/cutover-divergence'],
      ['No cutover without a Raft key', '6E-1/not-bootstrapped'],
      ['An epoch out of range is an error', '6E-1/epoch-in-range'],
    ],
  },
  '4': {
    title: 'The sidecar', anchor: '4-sidecar-interaction',
    requirements: [
      ['The field is 0 at first', 'base/sidecar-defaults', '6E-2/unset-cutover-is-infinity'],
      ['The hook and the snapshot writer read it', '6E-2/dispatch-is-strict', 'base/snapshot-header-writer'],
      ['Apply writes it durably', '6E-1/cutover-recorded', 'base/sidecar-durable-write'],
      ['The format is unchanged', 'base/sidecar-text', 'base/sidecar-u64'],
    ],
  },
  '5': {
    title: 'Entry N is plaintext', anchor: '5-why-the-cutover-entry-is-not-unwrapped-at-index--cutover',
    requirements: [
      ['Replicas learn N from that entry', '6E-2/barrier-3-propose', '6E-1/cutover-recorded', '6E-2/barrier-4-wait'],
      ["Leader and replicas agree on each entry's form", '6E-2/wrap-switch', '6E-2/dispatch-is-strict'],
    ],
  },
  '6.1': {
    title: 'Tests of 6E-1', anchor: '61-milestone-6e-1-tests', requirements: [],
    tested: ['6E-1/cutover-recorded', '6E-1/capability-check', '6E-1/not-bootstrapped', '6E-1/follower-call'],
  },
  '6.2': {
    title: 'Tests of 6E-2', anchor: '62-milestone-6e-2-tests', requirements: [],
    tested: [
      '6E-2/dispatch-is-strict', '6E-2/unwrap-failure-halts', '6E-2/barrier-1-block', '6E-2/admin-exempt',
      '6E-2/barrier-2-drain', '6E-2/wrap-switch', '6E-2/start-up-sets-switch',
    ],
  },
  '6.3': {
    title: 'Tests of 6E-3', anchor: '63-milestone-6e-3-tests', requirements: [],
    tested: ['6E-3/cutover-divergence', '6E-1/not-bootstrapped', '6E-1/epoch-in-range'],
  },
  '7': {
    title: 'Rollout', anchor: '7-rollout--migration',
    requirements: [
      ['Snapshot headers carry N after the cutover', 'base/snapshot-header-writer', 'base/snapshot-header-layout'],
      ['A new follower learns N from there', 'base/snapshot-restore'],
    ],
  },
} as const satisfies Readonly<Record<string, DesignSection>>;

export type SectionNumber = keyof typeof SECTIONS;
export const designSections: Readonly<Record<SectionNumber, DesignSection>> = SECTIONS;

/** In the order of the document. The mark keeps the table out of the player's bundle. */
export const SECTION_NUMBERS = /* @__PURE__ */ (() => Object.keys(SECTIONS).sort() as SectionNumber[])();
export const isSection = (number: string): number is SectionNumber => Object.hasOwn(SECTIONS, number);
export const addressOf = (number: SectionNumber): string => `${DESIGN_DOCUMENT}#${SECTIONS[number].anchor}`;

/** The clauses of `base` that a section relies on. They are older than Stage 6E, so they do not cite it. */
export const baseClausesOf = (number: SectionNumber): ClauseId[] =>
  designSections[number].requirements.flatMap(([, ...ids]) => ids).filter((id) => id.startsWith('base/'));

/** The clauses that cite a section, and those that it relies on or tests. */
export const clausesOfSection = (number: SectionNumber): ClauseId[] => [
  ...(Object.keys(clauses) as ClauseId[]).filter((id) => citedSections(id).includes(number)),
  ...baseClausesOf(number), ...designSections[number].tested ?? [],
];

/** Repairs of the parent design, which Stage 6E inherits. */
export const PARENT_REPAIRS: readonly { readonly text: string; readonly href: string; readonly repairs: ClauseId[] }[] = [
  {
    text: 'parent design §4.1', href: `${PARENT_DESIGN}#41-pebble-values-storage-layer`,
    repairs: ['repair/fresh-epoch', 'repair/copies-apart'],
  },
  {
    text: 'parent design §5.5', href: `${PARENT_DESIGN}#55-sidecar--raft-log-reconciliation`,
    repairs: ['repair/watermark', 'repair/open-then-classify'],
  },
];
