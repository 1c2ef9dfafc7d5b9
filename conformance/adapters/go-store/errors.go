package main

import (
	"errors"
	"fmt"

	cutcheck "cutcheck/adapters/go-kit"
)

// reasons maps each error below to its published name.
var reasons = cutcheck.Reasons{}

func reason(name string) error {
	err := errors.New(name)
	reasons[err] = name
	return err
}

// because returns an error that matches both outer and cause.
func because(outer, cause error) error { return fmt.Errorf("%w: %w", outer, cause) }

// Files.
var (
	errLogUnreadable        = reason("log-unreadable")
	errStoreFailure         = reason("store-failure")
	errWriteFailed          = reason("write-failed")
	errFilesystem           = reason("unsupported-filesystem")
	errSidecarUnreadable    = reason("sidecar-unreadable")
	errSidecarVersion       = reason("sidecar-version")
	errSidecarKeyReserved   = reason("sidecar-key-id-reserved")
	errSidecarPurpose       = reason("sidecar-purpose")
	errSidecarActiveMissing = reason("sidecar-active-key-missing")
	errSidecarActivePurpose = reason("sidecar-active-purpose-mismatch")
)

// The log.
var (
	errLogGap          = reason("log-gap")
	errLogCommitted    = reason("log-committed")
	errCommitBeyondLog = reason("commit-beyond-log")
)

// Keys and envelopes.
var (
	errKeyReserved     = reason("key-id-reserved")
	errKeyRebound      = reason("key-id-rebound")
	errKeyNotLoaded    = reason("key-not-loaded")
	errEnvelopeShort   = reason("envelope-too-short")
	errEnvelopeVersion = reason("envelope-version-unknown")
	errAuthentication  = reason("authentication-failed")
	errNoncesExhausted = reason("write-count-exhausted")
)

// Applying entries.
var (
	errApplyRefused   = reason("apply-refused")
	errNoKEK          = reason("kek-not-configured")
	errRequestInvalid = reason("request-invalid")
	errLeaseLength    = reason("lease-length")
	errHalted         = reason("replica-halted")
	errUnwrapFailed   = reason("raft-unwrap-failed")
)

// Leading.
var (
	errNotLeader         = reason("not-leader")
	errNotBootstrapped   = reason("not-bootstrapped")
	errNotRegistered     = reason("writer-not-registered")
	errCutoverInProgress = reason("cutover-in-progress")
	errCutoverKeyStale   = reason("cutover-key-stale")
	errManyGroups        = reason("more-than-one-group")
)

// The enable-raft-envelope call.
var (
	errProposerAbsent       = reason("proposer-absent")
	errEpochOutOfRange      = reason("local-epoch-out-of-range")
	errMembersUnknown       = reason("members-unknown")
	errMemberUnreachable    = reason("member-unreachable")
	errMemberNotCapable     = reason("member-not-capable")
	errNodeID16Taken        = reason("node-id16-taken")
	errConfigurationChanged = reason("configuration-changed")
)

// The other admin RPCs.
var (
	errKeyIDsEqual     = reason("key-ids-equal")
	errWrappedKeySize  = reason("wrapped-key-size")
	errWritersCount    = reason("writers-count")
	errWriterTwice     = reason("writer-twice")
	errPurposeUnknown  = reason("purpose-unknown")
	errKeyNotInSidecar = reason("key-not-in-sidecar")
)

// Starting.
var (
	errCutoverDivergence  = reason("cutover-divergence")
	errSidecarWithoutFlag = reason("sidecar-without-flag")
	errFlagWithoutKEK     = reason("flag-without-kek")
	errKEKMismatch        = reason("kek-mismatch")
	errEpochExhausted     = reason("local-epoch-exhausted")
	errEpochRollback      = reason("local-epoch-rollback")
	errNodeIDCollision    = reason("node-id-collision")
	errRaftKeyAbsent      = reason("raft-key-absent")
	errSidecarBehindLog   = reason("sidecar-behind-log")
	errLogRange           = reason("log-range")
)

// Snapshots.
var (
	errHeaderMagic  = reason("snapshot-header-magic")
	errHeaderLength = reason("snapshot-header-length")
	errTruncated    = reason("stream-truncated")
	errSnapshotOld  = reason("snapshot-old")
	errSnapshotBody = reason("snapshot-body")
)

// The repairs.
var (
	errAlreadyActive      = reason("cutover-already-active")
	errFormNotDue         = reason("form-not-due")
	errLeaderNotReady     = reason("leader-not-ready")
	errKeyChangePending   = reason("key-change-pending")
	errHoldExpired        = reason("hold-expired")
	errIdentityMissing    = reason("log-identity-missing")
	errIdentityDiffers    = reason("log-identity-differs")
	errSidecarMissing     = reason("sidecar-missing")
	errEarlyIndex         = reason("early-cutover-index")
	errSnapshotKeyMissing = reason("snapshot-key-missing")
)
