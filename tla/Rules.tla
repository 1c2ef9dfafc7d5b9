------------------------------- MODULE Rules -------------------------------
(***************************************************************************)
(* The rules of the design, each a Boolean constant.  TRUE means that the  *)
(* rule is in force.  A constant is named after its rule in spec/rules.ts: *)
(* `append-behind-none` is AppendBehindNone.  spec/rule-switches.ts says   *)
(* which rules each design variant has, and the configurations are         *)
(* generated from it.  `cutcheck explain RULE` explains a rule.            *)
(*                                                                         *)
(* The operators are named after the functions that make the same          *)
(* decisions in the reference implementation (src/node/rules.ts).          *)
(***************************************************************************)
EXTENDS Naturals

(***************************************************************************)
(* The cutover in the default design, `repaired`:                          *)
(*   1. Block: an operator calls the leader, which closes its gate.        *)
(*   2. Drain: every write that it had accepted is appended or refused.    *)
(*   3. Propose: it appends the plaintext cutover entry, at some index N.  *)
(*      The call's hold on the gate ends here.  From now on the unapplied  *)
(*      entry keeps the gate closed, on any leader that has it.            *)
(*   4. Wait: the call waits until the leader has applied the entry.       *)
(*   5. Switch: nothing is left to do, since apply turned the switch on.   *)
(*   6. Open: apply has also opened the gate.  The call answers.           *)
(* A replica that applies the entry records N and turns its wrap switch    *)
(* on.  It unwraps exactly the entries above N.  The append rule refuses   *)
(* any proposal after an unapplied cutover entry, or in the wrong form.    *)
(*                                                                         *)
(* In the design document (`proposal`) the hold lasts until step 6, step 5 *)
(* turns the switch on, and there is no append rule: QuiescenceBarrier.    *)
(***************************************************************************)

CONSTANTS
    \* 6E-2, the apply hook, and 6E-1, the cutover entry
    DecodeFirst, UnwrapsAbove, StrictGreater, UnsetIsInfinity, UnwrapFailureHalts, UndecodableSkipped, OrdinaryErrorAdvances,
    FirstCutoverWins, StaleKeyNoOp,
    \* Replay at a restart, the order of durable writes, and the wrap switch
    DuplicatesDropped, VolatileReapplied, SidecarBeforeStore, SidecarInPlace, ApplyInstallsWrap, StartupInit,
    \* 6E-2, intake: whether a proposal is encrypted, when a leader accepts one, and whether it survives the leader's term
    WrapsAbove, LeaderWaitsApplied, PendTermCheck, ExemptNoneButCutover, LeaseIsUserTraffic,
    \* 6E-2, the barrier
    GateUsers, SourceExempt, Drain, CountAtAccept, CutoverEntryPlain, WaitsForApply, BarrierSwitches, BarrierOpens, RetryFindsCutover,
    BarrierWaitsApplied, Recheck, NoEarlyCutover, NoEarlyIndex,
    \* The gate
    HoldOwned, OneCallAtATime, GateFollowsLog, TimeoutKeepsHold, AbortOnLoss, HonestOutcomes,
    \* The append rule
    AppendBehindNone, OneCutoverEntry, SealedWhenApplied,
    \* Snapshots
    SnapCarriesCutover, SnapWaitsForCutover, SnapAdoptsCutover, SnapInstallsWrap, SnapRefusesDivergence, StartComparesSnapshot,
    \* Epochs of a leader
    SealsAfterOwnTerm, EpochAboveRow, RegisteredByThisLoad,
    \* Keys and epochs of a replica: at its start, on replay, and after it installs a snapshot
    StartRaisesEpochs, EveryStartRaisesRaftEpoch, StartRaisesAboveRow, BootstrapKeepsEpoch, ReplayByMarks, EveryEntryMovesApplied, VerdictFromTheLog,
    SnapNeedsKeys, SnapBringsSidecar, KeysCompleteThrough,
    \* A leader's checks before it appends an entry that changes keys or the writer registry
    RefuseBeforeAppend, OneKeyChangeAtATime,
    \* Members that join, leave, or do not support the cutover
    YesAttests, YesIsKept, AskedWhenTheyJoin, BoundToTheConfiguration, FlagFitsSidecar,
    \* Choices in which the designs differ.  HoldEndsAtAppend: a call releases the gate once its entry is appended.  BusyBy: what blocks a second
    \* call: "nothing", another call's "hold" on the gate, a hold or an unapplied cutover entry ("log"), or a "caller" that awaits its answer.
    HoldEndsAtAppend, BusyBy,
    \* CountedUntil: a user proposal is in flight until its "append" or its "apply".  Impatient: the callers that LeaderWaitsApplied exempts.
    CountedUntil, Impatient

\* A misspelt value in a configuration fails here, and not later inside a CASE.
ASSUME
    {DecodeFirst, UnwrapsAbove, StrictGreater, UnsetIsInfinity, UnwrapFailureHalts, UndecodableSkipped, OrdinaryErrorAdvances,
     FirstCutoverWins, StaleKeyNoOp, DuplicatesDropped, VolatileReapplied, SidecarBeforeStore, SidecarInPlace, ApplyInstallsWrap,
     StartupInit, WrapsAbove, LeaderWaitsApplied, PendTermCheck, ExemptNoneButCutover, LeaseIsUserTraffic, GateUsers, SourceExempt,
     Drain, CountAtAccept, CutoverEntryPlain, WaitsForApply, BarrierSwitches, BarrierOpens, RetryFindsCutover, BarrierWaitsApplied,
     Recheck, NoEarlyCutover, NoEarlyIndex, HoldOwned, OneCallAtATime, GateFollowsLog, TimeoutKeepsHold, AbortOnLoss, HonestOutcomes,
     AppendBehindNone, OneCutoverEntry, SealedWhenApplied, SnapCarriesCutover, SnapWaitsForCutover, SnapAdoptsCutover,
     SnapInstallsWrap, SnapRefusesDivergence, StartComparesSnapshot, SealsAfterOwnTerm, EpochAboveRow, RegisteredByThisLoad,
     StartRaisesEpochs, EveryStartRaisesRaftEpoch, StartRaisesAboveRow, BootstrapKeepsEpoch, ReplayByMarks, EveryEntryMovesApplied,
     VerdictFromTheLog, SnapNeedsKeys, SnapBringsSidecar, KeysCompleteThrough, RefuseBeforeAppend, OneKeyChangeAtATime,
     YesAttests, YesIsKept, AskedWhenTheyJoin, BoundToTheConfiguration, FlagFitsSidecar, HoldEndsAtAppend} \subseteq BOOLEAN
ASSUME BusyBy \in {"nothing", "hold", "log", "caller"} /\ CountedUntil \in {"append", "apply"}

None == 0

---------------------------------------------------------------------------
\* 6E-2, the apply hook

\* An unset cutover index acts as infinity: 6E-2/unset-cutover-is-infinity.  Without that rule it acts as 0, the value in the sidecar.
MustUnwrap(i, recorded) ==
    /\ UnwrapsAbove
    /\ recorded # None \/ ~UnsetIsInfinity
    /\ IF StrictGreater THEN i > recorded ELSE i >= recorded                         \* 6E-2/dispatch-is-strict

PlainForms == {"plain", "wrong", "lease", "cutover", "stale"}
AcceptedForms == PlainForms \ {"wrong"}
WrappedForms == {"sealed", "sealed-cutover"}

\* What a replica does with entry i (Replica.tla lists the forms).  "apply" and "skip" advance the applied index, and "halt" does not.  The design
\* must prevent the other two results: ciphertext reaches the state machine ("feed"), or the replica skips an entry that others apply ("lose").
Dispatch(form, i, recorded) ==
    LET unwraps == MustUnwrap(i, recorded)
        fails == IF UnwrapFailureHalts THEN "halt" ELSE "lose"                         \* 6E-2/unwrap-failure-halts
    IN CASE form = "empty" -> "skip"
         [] form \in AcceptedForms /\ ~unwraps -> "apply"
         [] form \in WrappedForms /\ unwraps /\ DecodeFirst -> "apply"
         [] form # "empty" /\ unwraps /\ ~DecodeFirst -> fails                         \* 6E-2/decode-first
         [] form = "none" /\ (DecodeFirst \/ ~unwraps) -> IF UndecodableSkipped THEN "skip" ELSE "halt"    \* 6E-2/undecodable-entry-skipped
         [] form = "wrong" /\ ~unwraps -> IF OrdinaryErrorAdvances THEN "apply" ELSE "halt"                 \* 6E-2/ordinary-error-advances
         [] form \in PlainForms \union {"damaged"} /\ unwraps /\ DecodeFirst -> fails
         [] form \in WrappedForms \union {"damaged"} /\ ~unwraps -> "feed"

CutoverForms == {"cutover", "sealed-cutover", "stale"}

\* The recorded cutover index after a replica has applied the cutover entry at i: 6E-1/first-cutover-wins, 6E-1/stale-key-no-op
RecordedAfter(form, i, recorded) ==
    IF recorded # None /\ FirstCutoverWins THEN recorded
    ELSE IF form = "stale" /\ StaleKeyNoOp THEN recorded ELSE i

---------------------------------------------------------------------------
\* The wrap switch

SwitchAfterApply(before) == ApplyInstallsWrap \/ before                               \* repair/switch-by-apply
SwitchAtStart(recorded) == StartupInit /\ recorded # None                              \* 6E-2/start-up-sets-switch
SwitchAtStep5(before) == BarrierSwitches \/ before                                     \* 6E-2/barrier-5-switch
SwitchAfterInstall(before, recorded) == before \/ (SnapInstallsWrap /\ recorded # None)

---------------------------------------------------------------------------
\* Intake

\* The class of a caller.  The models have one caller per class, named after it.  Trace validation (TraceCutover.tla) overrides this.
ClassOf(caller) == caller

SourceTag(caller) ==
    CASE ClassOf(caller) = "write" -> "user"
      [] ClassOf(caller) = "lease" -> IF LeaseIsUserTraffic THEN "user" ELSE "encryption_admin"
      [] ClassOf(caller) = "admin" -> IF ExemptNoneButCutover THEN "user" ELSE "encryption_admin"

FormAtAcceptance(wraps) == IF wraps /\ WrapsAbove THEN "sealed" ELSE "plain"
MayTakeInTerm(caller, ownTermApplied) == LeaderWaitsApplied /\ ClassOf(caller) \notin Impatient => ownTermApplied
MayWrapInTerm(ownTermApplied) == SealsAfterOwnTerm => ownTermApplied                   \* repair/fresh-epoch
OutlivesTerm == ~PendTermCheck

---------------------------------------------------------------------------
\* The append rule (repair/append-rule), which the leader checks atomically with the append

MayAppendBehind(pending) == AppendBehindNone => ~pending                               \* no proposal after an unapplied cutover entry
MayAppendCutover(recorded) == (OneCutoverEntry /\ Recheck) => recorded = None          \* no second cutover entry
FormIsDue(form, recorded) == SealedWhenApplied => form = (IF recorded = None THEN "plain" ELSE "sealed")  \* encrypted iff a cutover is recorded

---------------------------------------------------------------------------
\* The barrier and its gate

HoldStops(tag) == GateUsers /\ (tag = "user" \/ ~SourceExempt)
PendingStops == GateFollowsLog
Drained(inFlight) == Drain => ~inFlight
Awaited(entry, applied) == WaitsForApply => applied >= entry
AlreadyActive(recorded) == RetryFindsCutover /\ Recheck /\ recorded # None
MayRecord == ~NoEarlyCutover
MayBeginInTerm(ownTermApplied) == BarrierWaitsApplied => ownTermApplied

MayBegin(held, pending, waiting) ==
    OneCallAtATime /\ (HoldOwned \/ BusyBy = "caller") =>
        CASE BusyBy = "nothing" -> TRUE
          [] BusyBy = "hold" -> ~held
          [] BusyBy = "log" -> ~held /\ ~pending
          [] BusyBy = "caller" -> ~waiting

\* Does this event of a call release its hold, which keeps the gate closed?
HoldReleased(event) ==
    CASE event = "appended" -> HoldEndsAtAppend /\ BarrierOpens
      [] event = "abandoned" -> ~TimeoutKeepsHold
      [] event = "term-lost" -> AbortOnLoss
      [] event = "finished" -> BarrierOpens
      [] OTHER -> TRUE

\* The call that holds the gate after this event of a call, or None if no call does.
HoldAfter(hold, call, event) == IF HoldReleased(event) /\ (HoldOwned => hold = call) THEN None ELSE hold

\* The answer to a call that ends early: an indeterminate result ("unknown"), or a definite failure ("not-appended").
FateOfCall(end, appended) == IF appended /\ (HonestOutcomes \/ end # "term-lost") THEN "unknown" ELSE "not-appended"

---------------------------------------------------------------------------
\* Snapshots

\* The cutover index that a snapshot carries: repair/snapshot-carries-cutover.
SnapshotCutover(recorded, applied) == IF SnapCarriesCutover /\ (SnapWaitsForCutover => recorded <= applied) THEN recorded ELSE None

CheckSnapshotCutover(recorded, carried, index) ==
    SnapRefusesDivergence =>
        /\ carried <= index
        /\ ~(recorded # None /\ recorded <= index /\ carried = None)
        /\ ~(recorded # None /\ carried # None /\ carried # recorded)

StartRefusedBeside(carried, recorded) == StartComparesSnapshot /\ carried # None /\ carried # recorded   \* 6E-3/cutover-divergence

CutoverAfterInstall(recorded, carried) == IF carried = None \/ ~SnapAdoptsCutover THEN recorded ELSE carried

---------------------------------------------------------------------------
\* Keys and epochs

RaftEpochRaisedAtStart(recorded) == StartRaisesEpochs /\ (EveryStartRaisesRaftEpoch \/ recorded # None)   \* repair/fresh-epoch-at-start
RowRefusesStart(row, epoch) == ~StartRaisesAboveRow /\ row > epoch                                         \* repair/fresh-epoch-at-start
BootstrapEpoch(before) == IF BootstrapKeepsEpoch THEN before ELSE 0
RaisesEpoch(row, epoch, own) == EpochAboveRow /\ RegisteredByThisLoad /\ row >= epoch /\ ~own               \* repair/fresh-epoch
CountsAsRegistered(compared) == RegisteredByThisLoad => compared
MayAppendKeyEntry(ownTermApplied) == OneKeyChangeAtATime => ownTermApplied                                 \* repair/refuse-before-append
PassesTrial(row, epoch) == RefuseBeforeAppend => epoch >= row                                              \* repair/refuse-before-append
DoneBefore(i, mark) == ReplayByMarks /\ i <= mark                                                          \* repair/replay
MovesApplied(encryptionEntry) == EveryEntryMovesApplied \/ ~encryptionEntry                                \* base/applied-index
JudgedKey(inSidecar, replicated) == IF VerdictFromTheLog THEN replicated ELSE inSidecar                    \* repair/replicated-verdict
IndexBeforeCut(index, to) == IF KeysCompleteThrough /\ index < to THEN to ELSE index                       \* repair/watermark
=============================================================================
