------------------------------- MODULE Rules -------------------------------
(***************************************************************************)
(* The decisions of the design: everything that can be decided otherwise,  *)
(* one switch a decision.  A switch has the name of its row in the rule    *)
(* table (spec/rules.ts): `append-behind-none` is AppendBehindNone.  TRUE  *)
(* means that the rule is in force.  Which switches a composition has on,  *)
(* spec/rule-switches.ts says; the configurations are made from it.        *)
(*                                                                         *)
(* The operators have the names of the decisions in the record that a node *)
(* of the reference is built from (src/node/rules.ts).                     *)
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
(* any proposal behind an unapplied cutover entry, or in the wrong form.   *)
(*                                                                         *)
(* In the design document (`proposal`) the hold lasts until step 6, step 5 *)
(* turns the switch on, and there is no append rule: QuiescenceBarrier.    *)
(***************************************************************************)

CONSTANTS
    \* 6E-2, the apply hook, and 6E-1, the cutover entry
    DecodeFirst, UnwrapsAbove, StrictGreater, UnsetIsInfinity, UnwrapFailureHalts, UndecodableSkipped, OrdinaryErrorAdvances,
    FirstCutoverWins, StaleKeyNoOp,
    \* Cold start, what is durable before what, and the wrap switch
    DuplicatesDropped, VolatileReapplied, SidecarBeforeStore, SidecarInPlace, ApplyInstallsWrap, StartupInit,
    \* 6E-2, intake: the form of a proposal, who takes one when, and what outlives a term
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
    \* Keys and epochs of a replica: at its start, on replay, and behind a snapshot
    StartRaisesEpochs, EveryStartRaisesRaftEpoch, StartRaisesAboveRow, BootstrapKeepsEpoch, ReplayByMarks, EveryEntryMovesApplied, VerdictFromTheLog,
    SnapNeedsKeys, SnapBringsSidecar, KeysCompleteThrough,
    \* Entries that change keys or rows, where a leader appends them
    RefuseBeforeAppend, OneKeyChangeAtATime,
    \* Members that join, leave, or do not support the cutover
    YesAttests, YesIsKept, AskedWhenTheyJoin, BoundToTheConfiguration, FlagFitsSidecar,
    \* Readings, which no row drops: does a call give up its hold when its entry is appended, and what is it that keeps another one from
    \* beginning: "nothing", a "hold", a hold or an unapplied cutover entry ("log"), or a "caller" that waits for its answer?
    HoldEndsAtAppend, BusyBy,
    \* Until when a user proposal is counted in flight: "append" or "apply"; and who need not wait where LeaderWaitsApplied has the others wait.
    CountedUntil, Impatient

\* A switch that is misspelt in a configuration ends the run here, and not in the middle of a CASE.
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

\* An index that is not set acts as infinity: 6E-2/unset-cutover-is-infinity.  Without the rule it is what the sidecar writes for it, 0.
MustUnwrap(i, recorded) ==
    /\ UnwrapsAbove
    /\ recorded # None \/ ~UnsetIsInfinity
    /\ IF StrictGreater THEN i > recorded ELSE i >= recorded                         \* 6E-2/dispatch-is-strict

PlainForms == {"plain", "wrong", "lease", "cutover", "stale"}
AcceptedForms == PlainForms \ {"wrong"}
WrappedForms == {"sealed", "sealed-cutover"}

\* What becomes of an entry of a form: "apply" and "skip" move the applied index, "halt" does not.  Sealed bytes that reach the state
\* machine ("feed") and an entry that is passed over although others apply it ("lose") are what the design is there to prevent.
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

\* The cutover that is recorded behind a cutover entry: 6E-1/first-cutover-wins, 6E-1/stale-key-no-op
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

\* The class of a caller.  There is one of each, and it has the name of its class, but where a trace is replayed (TraceCutover.tla).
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
\* The append rule, where the leader appends and in one step with it

MayAppendBehind(pending) == AppendBehindNone => ~pending                               \* (a)
MayAppendCutover(recorded) == (OneCutoverEntry /\ Recheck) => recorded = None          \* (b)
FormIsDue(form, recorded) == SealedWhenApplied => form = (IF recorded = None THEN "plain" ELSE "sealed")  \* (c)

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

\* Does this event of a call release a hold?
HoldReleased(event) ==
    CASE event = "appended" -> HoldEndsAtAppend /\ BarrierOpens
      [] event = "abandoned" -> ~TimeoutKeepsHold
      [] event = "term-lost" -> AbortOnLoss
      [] event = "finished" -> BarrierOpens
      [] OTHER -> TRUE

\* The hold after an event of a call; None: nobody holds the gate.
HoldAfter(hold, call, event) == IF HoldReleased(event) /\ (HoldOwned => hold = call) THEN None ELSE hold

\* What the caller is told whose call ends before its steps do.
FateOfCall(end, appended) == IF appended /\ (HonestOutcomes \/ end # "term-lost") THEN "unknown" ELSE "not-appended"

---------------------------------------------------------------------------
\* Snapshots

\* The cutover that a snapshot carries: repair/snapshot-carries-cutover.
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
