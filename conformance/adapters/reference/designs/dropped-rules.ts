/**
 * The dropped rules: for every row of the rule table, what the reference does when the design leaves that rule out.
 *
 * Nothing here implements a clause. A composition with one of these is a mutant of its row. Most rules are dropped by deciding as the
 * proposal does (dropped-as-proposed.ts); the others have a function of their own. Those of a start stand in dropped-guard-rules.ts, those
 * of a leader in dropped-leader-rules.ts.
 */
import { replicaRules } from '../../../../spec/rules-replica.js';
import type { RuleId } from '../../../../spec/rules.js';
import type { ProposalId, RaftIndex } from '../../../../src/base/ids.js';
import type { Design } from '../../../../src/node/design.js';
import { asProposed } from './dropped-as-proposed.js';
import { droppedGuardRules } from './dropped-guard-rules.js';
import { droppedAdminRules } from './dropped-admin-rules.js';
import { droppedLeaderRules } from './dropped-leader-rules.js';
import type { Dropped } from './dropped-as-proposed.js';
import { proposalRules } from './proposal.js';

/** The data as it stands is unwrapped, and the proposal is looked for inside. */
const unwrappedFirst = (base: Design): Design['openEntry'] => (entry, dispatch) => {
  const { index, type, data } = entry;
  if (type !== 'normal' || data.length === 0 || !base.mustUnwrap(index, dispatch.boundary)) return base.openEntry(entry, dispatch);
  const around = base.formats.encodeProposal({ id: 0n as ProposalId, payload: data });
  const opened = base.openEntry({ ...entry, data: around }, dispatch);
  return opened.opened === 'payload' ? base.openEntry({ ...entry, data: opened.payload }, { ...dispatch, boundary: index }) : opened;
};

export const droppedRules: Readonly<Record<RuleId, Dropped>> = {
  ...asProposed(replicaRules),

  // 6E-2, the apply hook
  'decode-first': (base) => ({ openEntry: unwrappedFirst(base) }),
  'strict-greater': () => ({ mustUnwrap: (index, boundary) => index >= boundary }),
  'unset-is-infinity': () => ({ dispatchBoundary: (recorded) => recorded }),
  'undecodable-skipped': () => ({ onUndecodable: () => 'halt' }),
  'unwrap-failure-halts': () => ({ onUnwrapFailure: () => 'skip', strayEnvelope: () => null }),
  'ordinary-error-advances': () => ({ onOrdinaryError: () => 'halt' }),

  // 6E-2, cold start
  'duplicates-dropped': () => ({ onDuplicate: () => 'apply' }),
  'volatile-reapplied': () => ({ onDuplicate: () => 'drop' }),

  // 6E-1, the cutover entry
  'first-cutover-wins': (base) => ({ cutoverVerdict: (facts) => base.cutoverVerdict({ ...facts, recorded: 0n as RaftIndex }) }),
  'stale-key-no-op': (base) => ({ cutoverVerdict: (facts) => base.cutoverVerdict({ ...facts, activeRaftKey: facts.entryKey }) }),

  // What is durable before what
  'sidecar-before-store': () => ({ durableOrder: () => 'store-first' }),
  'every-entry-moves-applied': () => ({ movesApplied: (encryptionEntry) => !encryptionEntry }),

  // The wrap switch
  'apply-installs-wrap': () => ({ switchAfterApply: (before) => before }),
  'startup-init': () => ({ switchAtStart: () => false }),

  // Snapshots
  'snap-carries-cutover': () => ({ snapshotCutover: () => 0n as RaftIndex }),

  // Epochs
  'start-raises-epochs': () => ({ epochsRaisedAtStart: () => [], checkStorageEpoch: () => {}, checkRaftEpoch: () => {} }),

  // Replay, and the identity of the log
  // What would halt is rejected otherwise.
  'replay-by-marks': () => ({ doneBefore: () => false, rejectsAtApply: proposalRules.rejectsAtApply }),
  'log-identity-checked': () => ({ logIdentity: () => 'none', confirmsSidecar: () => false }),
  'log-identity-not-adopted-late': (base) => ({
    logIdentity: (found) => found.inLog === 'none' && found.besideSidecar === 'none' ? 'adopt' : base.logIdentity(found),
    confirmsSidecar: () => false,
  }),
  'sidecar-in-place': () => ({
    checkSidecarPlace: proposalRules.checkSidecarPlace, checkSidecarLag: () => Promise.resolve(),
    confirmsSidecar: () => false,
  }),

  // What shows at a start
  ...droppedGuardRules,

  // What shows on a leader
  ...droppedLeaderRules,

  // What shows on the calls of an operator
  ...droppedAdminRules,
};
