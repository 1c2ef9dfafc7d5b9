/**
 * The verification items of the proposal: what it wants each milestone to be tested for, under the names that it gives the tests. A scenario names those
 * that it answers, and the site lists them beside the clauses of the milestone.
 */
export const verification = {
  '6E-1': {
    TestEnableRaftEnvelope_HappyPath_RecordsSidecarCutover: 'The call succeeds, and every sidecar has the index at which its entry was applied.',
    TestEnableRaftEnvelope_CapabilityGateRejectsStaleNode: 'If one member cannot take it, also a learner, the call is refused, names that member, and records nothing.',
    TestEnableRaftEnvelope_NotBootstrapped: 'Without a raft key the call is refused, and the sidecar stays as it is.',
    TestEnableRaftEnvelope_FollowerForwardsToLeader: 'A follower does not accept the call silently.',
  },
  '6E-2': {
    TestApplyNormalEntry_UnwrapAtIndexGreaterThanCutover: 'A wrapped entry above the cutover reaches the state machine as plaintext.',
    TestApplyNormalEntry_NoUnwrapAtIndexEqualToCutover: 'The cutover entry itself is plaintext, and is not unwrapped.',
    TestApplyNormalEntry_GCMFailureHaltsApply: 'An entry that does not unwrap halts the replica, and the applied index stays.',
    TestQuiescenceBarrier_BlocksUserProposalsDuringCutover: 'Users are refused from the first step to the last.',
    TestQuiescenceBarrier_SourceTagExemptsEncryptionAdmin: 'The cutover entry passes the closed gate.',
    TestQuiescenceBarrier_DrainsInFlightProposals: 'Proposals that were accepted before are in the log before the cutover entry.',
    TestCoordinatorWrap_OnlyAfterFlagFlip: 'Proposals are plaintext before the switch and wrapped after it, and none changes its form.',
    TestCoordinatorWrap_StartupInitFromSidecar: 'A node that starts wraps exactly if its sidecar has a cutover.',
    TestPhase2EndToEnd_ProposeWrapApplyUnwrap: 'A value that is proposed after the cutover reaches the state of every replica.',
  },
  '6E-3': {
    TestStartup_RefusesOnCutoverDivergence: 'A sidecar and a snapshot that name different cutovers refuse the start.',
    TestEnableRaftEnvelope_RequiresBootstrap: 'The call before the bootstrap is refused, as in 6E-1.',
    TestGetCapability_LocalEpochOutOfRange: 'An epoch that is too low for the cluster is refused. We read that as: below the registry row of the member.',
  },
} as const satisfies Readonly<Record<string, Readonly<Record<string, string>>>>;

export type VerificationItem = { [Milestone in keyof typeof verification]: keyof (typeof verification)[Milestone] }[keyof typeof verification];
export const VERIFICATION_ITEMS = Object.values(verification).flatMap((items) => Object.keys(items)) as VerificationItem[];
