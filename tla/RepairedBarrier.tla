-------------------------- MODULE RepairedBarrier ---------------------------
(***************************************************************************)
(* The barrier that the reference runs (src/6E-2/quiescence-barrier.ts).   *)
(* It needs none of the assumptions of QuiescenceBarrier.tla: leaders      *)
(* change, nodes restart, calls repeat and time out, and admin entries     *)
(* pass the block.  The state is that of whichever node leads.             *)
(*                                                                         *)
(* The append rule and the switch by apply keep the log in order.  The six *)
(* steps spare accepted writes a refusal, and give the caller its answer.  *)
(*                                                                         *)
(* It has three assumptions of its own:                                    *)
(*                                                                         *)
(* - A truncated entry never returns.  A new leader gets a prefix of the   *)
(*   previous leader's log.  In Raft, an earlier leader can be elected     *)
(*   again and commit the entry.  So a call must not answer "not appended" *)
(*   because the next leader lacks its entry, although that holds here.    *)
(* - No deposed leader acts.  In Raft, it appends until it learns of the   *)
(*   new term.  Cutover.tla has real elections, and drops both of these.   *)
(* - A refusal is modelled as waiting.  The reference refuses a write or a *)
(*   second call at a closed gate.  Here the action is not enabled yet.    *)
(*                                                                         *)
(* `cutcheck model RepairedBarrier` also prints what it assumes of Raft,   *)
(* the sidecar and the keys.                                               *)
(***************************************************************************)
EXTENDS Naturals, Sequences

CONSTANTS
    Client, Admin,     \* each caller has at most one proposal in flight
    MaxCall,           \* the operator calls this often
    MaxWrite,          \* callers stop when the log has this many proposals, so that TLC terminates
    MaxFault           \* the bound on leader changes and restarts

VARIABLES
    log,          \* the leader's log
    committed,    \* the commit index
    applied,      \* the leader's applied index
    blocked,      \* TRUE while a call blocks new writes
    wrap,         \* the wrap switch: TRUE if the leader encrypts the proposals that it accepts
    inFlight,     \* inFlight[p]: the proposal of caller p that is accepted and not yet appended
    call,         \* call[c]: the phase of call c, the index of its cutover entry or 0, and its answer
    faults        \* the leader changes and restarts so far

vars == <<log, committed, applied, blocked, wrap, inFlight, call, faults>>
Caller == Client \union Admin
Call == 1..MaxCall

\* The repairs, with their findings.  Each has a configuration that sets it to FALSE, such as NoAppendRule.cfg.
AppendRule == TRUE          \* H2, H7, H8: the leader checks each proposal again when it appends it
SwitchByApply == TRUE       \* H1: applying the cutover entry turns the switch on, on every node
GateFollowsLog == TRUE      \* H2, H6: an unapplied cutover entry closes the gate, on every leader
RetryReadsLog == TRUE       \* H5: a call first looks for the cutover entry of an earlier one
AbortUnblocks == TRUE       \* H12: a call that times out ends its block
HonestOutcomes == TRUE      \* H6: a call that ends after its append answers "unknown"

\* An entry is "plaintext", "encrypted", a "no-op", the "cutover" entry, or a "stale" one, which has no effect.
CutoverUpTo(k) == \E i \in 1..k : log[i] = "cutover"
Pending == \E i \in (applied + 1)..Len(log) : log[i] \in {"cutover", "stale"}
DueForm == IF CutoverUpTo(applied) THEN "encrypted" ELSE "plaintext"
HasRoom == Len(SelectSeq(log, LAMBDA form : form \in {"plaintext", "encrypted"})) < MaxWrite

\* The append rule: no proposal after an unapplied cutover entry, and none in the wrong form.  Raft's no-op is exempt.
MayAppend(form) == AppendRule => ~Pending /\ form = DueForm

Running(c) == call[c].phase \notin {"idle", "done"}
Answered(c, answer) == [call[c] EXCEPT !.answer = IF @ = "none" THEN answer ELSE @]
Ended(c, answer) == [Answered(c, answer) EXCEPT !.phase = "done"]
Fate(c) == IF call[c].entry # 0 /\ HonestOutcomes THEN "unknown" ELSE "not-appended"

Init ==
    /\ log = <<>> /\ committed = 0 /\ applied = 0 /\ blocked = FALSE /\ wrap = FALSE /\ faults = 0
    /\ inFlight = [p \in Caller |-> "none"] /\ call = [c \in Call |-> [phase |-> "idle", entry |-> 0, answer |-> "none"]]

---------------------------------------------------------------------------
\* The leader accepts a proposal, and decides there whether to encrypt it.  A call's block stops only clients.
AcceptWrite(p) ==
    /\ inFlight[p] = "none" /\ HasRoom
    /\ ~(blocked /\ p \in Client) /\ ~(GateFollowsLog /\ Pending)
    /\ inFlight' = [inFlight EXCEPT ![p] = IF wrap THEN "encrypted" ELSE "plaintext"]
    /\ UNCHANGED <<log, committed, applied, blocked, wrap, call, faults>>

\* Later it appends the proposal, or the append rule refuses it.  Until then the caller may cancel.
FinishWrite(p) ==
    /\ inFlight[p] # "none" /\ inFlight' = [inFlight EXCEPT ![p] = "none"]
    /\ log' \in {IF MayAppend(inFlight[p]) THEN Append(log, inFlight[p]) ELSE log, log}
    /\ UNCHANGED <<committed, applied, blocked, wrap, call, faults>>

Commit ==
    /\ committed < Len(log) /\ committed' = Len(log)
    /\ UNCHANGED <<log, applied, blocked, wrap, inFlight, call, faults>>

\* Applying the cutover entry turns the switch on and opens the gate in one step, with no proposal in between.
Apply ==
    /\ applied < committed /\ applied' = applied + 1
    /\ wrap' = (wrap \/ (SwitchByApply /\ log[applied'] = "cutover"))
    /\ UNCHANGED <<log, committed, blocked, inFlight, call, faults>>

---------------------------------------------------------------------------
\* Step 1: block new writes.  A retry waits for the entry of an earlier call, and only reports a cutover that is applied.
Step1Block(c) ==
    /\ call[c].phase = "idle" /\ \A d \in 1..(c - 1) : call[d].phase # "idle"
    /\ ~blocked /\ ~(RetryReadsLog /\ Pending)
    /\ IF RetryReadsLog /\ CutoverUpTo(applied) THEN call' = [call EXCEPT ![c] = Ended(c, "applied")] /\ UNCHANGED blocked
       ELSE call' = [call EXCEPT ![c].phase = "gated"] /\ blocked' = TRUE
    /\ UNCHANGED <<log, committed, applied, wrap, inFlight, faults>>

\* Step 2: drain the writes in flight.  The append rule refuses an admin proposal that the cutover entry overtakes.
Step2Drain(c) ==
    /\ call[c].phase = "gated" /\ call' = [call EXCEPT ![c].phase = "drained"]
    /\ \A p \in Client : inFlight[p] = "none"
    /\ UNCHANGED <<log, committed, applied, blocked, wrap, inFlight, faults>>

\* Step 3: propose the cutover entry, as plaintext.  It is stale if a key rotation is applied before it.
\* The append rule refuses it only without a repair, as in NoRetryReadsLog.cfg.
\* The block ends here, because from now on the log keeps the gate closed, whatever becomes of the call.
Step3Propose(c) ==
    /\ call[c].phase = "drained" /\ blocked' = FALSE
    /\ IF MayAppend("plaintext")
       THEN /\ log' \in {Append(log, "cutover"), Append(log, "stale")}
            /\ call' = [call EXCEPT ![c].phase = "proposed", ![c].entry = Len(log) + 1]
       ELSE call' = [call EXCEPT ![c] = Ended(c, "not-appended")] /\ UNCHANGED log
    /\ UNCHANGED <<committed, applied, wrap, inFlight, faults>>

\* Step 4: wait until the leader has applied that entry.  If it had no effect, the call fails, and may be repeated.
Step4Wait(c) ==
    /\ call[c].phase = "proposed" /\ applied >= call[c].entry
    /\ call' = [call EXCEPT ![c] = IF CutoverUpTo(applied) THEN [@ EXCEPT !.phase = "applied"] ELSE Ended(c, "not-appended")]
    /\ UNCHANGED <<log, committed, applied, blocked, wrap, inFlight, faults>>

\* Step 5: switch to encryption.  With the switch by apply, it is on already.
Step5Switch(c) ==
    /\ call[c].phase = "applied" /\ call' = [call EXCEPT ![c].phase = "switched"] /\ wrap' = TRUE
    /\ UNCHANGED <<log, committed, applied, blocked, inFlight, faults>>

\* Step 6: the gate is open already, so only the answer is left.
Step6Open(c) ==
    /\ call[c].phase = "switched" /\ call' = [call EXCEPT ![c] = Ended(c, "applied")]
    /\ UNCHANGED <<log, committed, applied, blocked, wrap, inFlight, faults>>

---------------------------------------------------------------------------
\* A timeout before the append ends the call.  After the append, the steps go on without the caller.
Timeout(c) ==
    /\ Running(c) /\ call[c].answer = "none"
    /\ call' = [call EXCEPT ![c] = IF call[c].entry = 0 THEN Ended(c, Fate(c)) ELSE Answered(c, Fate(c))]
    /\ blocked' = (blocked /\ ~(AbortUnblocks /\ call[c].entry = 0))
    /\ UNCHANGED <<log, committed, applied, wrap, inFlight, faults>>

\* A leader change and a restart both lose what is in memory: the block, the proposals in flight, and the calls.
LoseMemory(answer(_)) ==
    /\ faults < MaxFault /\ faults' = faults + 1 /\ blocked' = FALSE /\ inFlight' = [p \in Caller |-> "none"]
    /\ call' = [c \in Call |-> IF Running(c) THEN Ended(c, answer(c)) ELSE call[c]]

\* The new leader has the committed entries and maybe more, and has applied any number of them.  It appends its no-op.
ChangeLeader ==
    /\ LoseMemory(Fate) /\ UNCHANGED committed
    /\ \E last \in committed..Len(log) : log' = Append(SubSeq(log, 1, last), "no-op")
    /\ applied' \in 0..committed /\ wrap' = (SwitchByApply /\ CutoverUpTo(applied'))

\* A start sets the switch from the sidecar.  The node may lead again at once, which only adds behaviours.
Restart == LoseMemory(LAMBDA c : "unknown") /\ wrap' = CutoverUpTo(applied) /\ UNCHANGED <<log, committed, applied>>

Steps(c) == Step1Block(c) \/ Step2Drain(c) \/ Step3Propose(c) \/ Step4Wait(c) \/ Step5Switch(c) \/ Step6Open(c)
Next ==
    \/ \E c \in Call : Steps(c) \/ Timeout(c)
    \/ \E p \in Caller : AcceptWrite(p) \/ FinishWrite(p)
    \/ Commit \/ Apply \/ ChangeLeader \/ Restart

Spec == Init /\ [][Next]_vars
FairSpec == Spec /\ WF_vars(\E c \in Call : Steps(c)) /\ WF_vars(Commit \/ Apply) /\ \A p \in Caller : WF_vars(FinishWrite(p))

---------------------------------------------------------------------------
\* After the cutover entry, the log has only encrypted proposals and no-ops.
NoPlaintextAfterCutover ==
    \A i \in 1..Len(log) :
        CutoverUpTo(i - 1) => log[i] \in {"encrypted", "no-op"}

\* Before the cutover entry, nothing is encrypted.
NoEncryptedBeforeCutover ==
    \A i \in 1..Len(log) :
        log[i] = "encrypted" => CutoverUpTo(i - 1)

\* The leader encrypts exactly if it has applied the cutover entry, and it
\* applies only committed entries.
SwitchFollowsLog ==
    /\ applied <= committed
    /\ committed <= Len(log)
    /\ wrap <=> CutoverUpTo(applied)

\* A leader applies one entry at a time, and no committed entry ever changes.
AppliedInOrder ==
    [][/\ applied' \in {applied, applied + 1} \/ ChangeLeader
       /\ committed' \in committed..Len(log')
       /\ SubSeq(log', 1, committed) = SubSeq(log, 1, committed)]_vars

\* The leader can append every proposal in flight.  The append rule may refuse
\* only an admin proposal, because the drain does not wait for those.
AcceptedWritesAppended ==
    \A p \in Caller : inFlight[p] # "none" =>
        \/ ENABLED (/\ FinishWrite(p)
                    /\ log' = Append(log, inFlight[p]))
        \/ /\ p \in Admin
           /\ ~MayAppend(inFlight[p])

\* Only its own last step or a fault ends a proposal in flight.  So the drain
\* has to wait for the accepted writes, and cannot discard them.
NoWriteDiscarded ==
    [][\A p \in Caller : inFlight[p] \notin {"none", inFlight'[p]} =>
        FinishWrite(p) \/ ChangeLeader \/ Restart]_inFlight

\* While the gate is open, every leader accepts a proposal of each caller.
WritesResume ==
    \A p \in Caller :
        (/\ ~blocked
         /\ ~Pending
         /\ inFlight[p] = "none"
         /\ HasRoom)
        => ENABLED (/\ AcceptWrite(p)
                    /\ inFlight' # inFlight)

\* Each answer is true of the log.
AnswersAreTrue ==
    \* A call that has ended has an answer.
    /\ \A c \in Call : call[c].phase = "done" => call[c].answer # "none"
    \* "applied" needs a committed cutover entry.
    /\ \A c \in Call : call[c].answer = "applied" => CutoverUpTo(committed)
    \* "unknown" needs an append or a fault.
    /\ \A c \in Call :
          call[c].answer = "unknown" => call[c].entry # 0 \/ faults > 0
    \* The call of a cutover entry in the log has not answered "not-appended".
    /\ \A i \in 1..Len(log) : log[i] = "cutover" =>
          \E c \in Call : /\ call[c].entry = i
                          /\ call[c].answer # "not-appended"

\* A call that has begun succeeds, unless a timeout, a fault or a key rotation
\* stops it.  This says nothing of a call that the reference refuses at step 1.
CallSucceeds ==
    [][\A c \in Call :
        \* An answer never changes.
        /\ call[c].answer # "none" => call'[c].answer = call[c].answer
        \* A step fails the call only if its entry was applied, and is stale.
        /\ Steps(c) => \/ call'[c].answer \in {call[c].answer, "applied"}
                       \/ /\ call[c].entry \in 1..applied
                          /\ log[call[c].entry] = "stale"
        \* Step 3 can append an entry that takes effect.
        /\ Steps(c) => (call[c].phase = "drained" =>
              ENABLED (/\ Step3Propose(c)
                       /\ log' = Append(log, "cutover")))]_call

\* The gate does not stay closed, whether a call or the log has closed it.
GateReopens ==
    []<>(/\ ~blocked
         /\ ~Pending)

\* Every call begins and is answered, although writes keep coming.  Every
\* proposal returns.
CallerAnswered ==
    /\ <>(\A c \in Call : call[c].answer # "none")
    /\ \A p \in Caller : []<>(inFlight[p] = "none")

\* The leader eventually applies its whole log.
CatchesUp == []<>(applied = Len(log))
=============================================================================
