/** The decisions of the reference (src/node/rules.ts) that each repair changes. */
import type { ClauseId } from '../../../spec/clauses.js';
import { REPAIR_STAGES, type Repair } from '../../../spec/repair-order.js';
import { repairedRules, type Rules } from '../../../src/node/rules.js';

export type Decision = keyof Rules;

export const decisionsOf = ({ clause, half }: Repair): readonly Decision[] =>
  DECISIONS[half === undefined ? clause : `${clause} ${half}` as const] ?? [];

/** Stages count from 1, so 0 has no decision. */
export const decisionsThrough = (stage: number): Decision[] =>
  REPAIR_STAGES.slice(0, stage).flatMap(({ repairs }) => repairs).flatMap(decisionsOf);

export const repairedOnly = (decisions: readonly Decision[]): Partial<Rules> =>
  Object.fromEntries(decisions.map((name) => [name, repairedRules[name]]));

export const unrepairedIn = (rules: Rules): Decision[] =>
  (Object.keys(repairedRules) as Decision[]).filter((name) => rules[name] !== repairedRules[name]);

/** Every composition has `repair/registers-itself`. `strayEnvelope` also decides `repair/damaged-header-halts`. */
const DECISIONS: Partial<Record<ClauseId | `${ClauseId} ${Required<Repair>['half']}`, readonly Decision[]>> = {
  'repair/append-rule': ['mayAppendBehind', 'mayAppendCutover', 'formIsDue'],
  'repair/switch-by-apply': ['switchAfterApply', 'switchAtStep5'],
  'repair/copies-apart': ['usedAtFirst'],
  'repair/snapshot-adoption': [
    'checkSnapshotCutover', 'switchAfterInstall', 'sidecarAfterInstall', 'cutoverAfterInstall',
  ],
  'repair/snapshot-carries-cutover': ['snapshotCutover'],
  'repair/keys-first': ['checkSnapshotKeys'],
  'repair/registry-names-keys': ['needsRegistryKeys'],
  'repair/watermark': ['sidecarBeforeCut'],
  'repair/refuse-before-append leader': [
    'mayAppendKeyEntry', 'faultAtAppend', 'checkNewWriter', 'refusesRepeatedBootstrap',
  ],
  'repair/derived-identity': ['proposerFrom', 'checkMembers'],
  'repair/members-keep-starting': ['checkJoiningId', 'checkRotatedKey', 'checkRequestedEpoch'],
  'repair/replay': ['doneBefore', 'movesApplied'],
  'repair/fresh-epoch-at-start': ['epochsRaisedAtStart', 'bootstrapEpoch', 'rowRefusesStart'],
  'repair/fresh-epoch': ['mayWrapInTerm', 'raisesEpoch', 'countsAsRegistered'],
  'repair/refuse-before-append replica': ['rejectsAtApply'],
  'repair/replicated-verdict': ['judgedKey'],
  'repair/foreign-keys': ['ignoresForeignKeys'],
  'repair/bound-evidence': ['isCapable', 'bootstrapAsks', 'joinAsks', 'evidenceHolds', 'checksAgain', 'followerCall'],
  'repair/kept-yes': ['keepsYes'],
  'repair/groups': ['cutoverOfGroup'],
  'repair/gate': [
    'pendingStops', 'holdReleased', 'mayRelease', 'mayBegin', 'outlivesTerm', 'countedUntil', 'cutoverKey', 'sourceTag',
    'mayTakeInTerm', 'mayBeginInTerm',
  ],
  'repair/honest-outcomes': ['fateOfCall', 'codeOfUnknown'],
  'repair/bounded-hold': ['holdRunsOut'],
  'repair/bounded-wait': ['waitRunsOut'],
  'repair/no-transfer': ['mayTransfer'],
  'repair/log-identity': ['logIdentity'],
  'repair/sidecar-in-place': ['checkSidecarPlace', 'trustsKeyIndex'],
  'repair/open-then-classify': ['opensBeforeClassifying'],
  'repair/log-decides': ['confirmsSidecar', 'keepsKeyChecks'],
  'repair/stray-envelope-halts': ['strayEnvelope', 'checkPayload'],
  'repair/no-early-index': ['refusesEarlyIndex'],
};
