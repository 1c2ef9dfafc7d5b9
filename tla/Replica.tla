------------------------------ MODULE Replica ------------------------------
(***************************************************************************)
(* The actions of one node: accept a proposal, append it, run the steps of *)
(* a cutover call, apply an entry, restart, and install a snapshot.  Each  *)
(* is an operation of the reference (src/node), and tests replay every     *)
(* edge of the state graph on it.  Replication, commits and elections are  *)
(* left to the module that extends this one: the *environment*.            *)
(* Rules.tla has the decisions in which the designs differ.                *)
(*                                                                         *)
(* Accepting a proposal and appending it are two steps (6E-2/intake).      *)
(*                                                                         *)
(* Two idioms make TLC faster.  In an action, `\E x \in {e} :` names the   *)
(* value of e; TLC would evaluate a LET again at each use.  And `leaders`  *)
(* is declared first: under symmetry, TLC compares states variable by      *)
(* variable in this order, and most states already differ in `leaders`.    *)
(*                                                                         *)
(* A log entry is modelled by its term and its form:                       *)
(*   "empty"    the no-op with which a term begins                         *)
(*   "plain"    a plaintext proposal                                       *)
(*   "sealed"   an encrypted proposal                                      *)
(*   "cutover"  the cutover entry, which is plaintext                      *)
(*   "sealed-cutover"  a cutover entry that was wrongly encrypted          *)
(*   "stale"    a cutover entry whose key is no longer active              *)
(* The model of a single replica (Dispatch.tla) also has:                  *)
(*   "lease"    a proposal that changes only state in memory               *)
(*   "wrong"    a proposal that the state machine rejects                  *)
(*   "none"     data that does not decode as a proposal                    *)
(*   "damaged"  an encrypted proposal that fails to decrypt                *)
(***************************************************************************)
EXTENDS Rules, Sequences, FiniteSets

CONSTANTS
    Node,
    Caller,        \* who proposes: a subset of "write", "lease", "admin"
    MaxCall,       \* the bound on cutover calls
    MaxProposal,   \* the bound on proposals in a log
    MaxDeath,      \* the bound on crashes
    Answers        \* TRUE: the state includes each call's answer and the entry that it appended

VARIABLES
    leaders,       \* the nodes that lead, each in its own term
    node,          \* node[n]: what else a replica keeps on its disk and in its memory
    terms,         \* terms[n]: the terms of the entries in its log
    log,           \* log[n]: their forms
    call,          \* call[c]: a call of the cutover
    committed,     \* the terms of the committed entries: Raft never discards one
    deaths         \* the number of crashes so far

Calls == 1..MaxCall

\* The bound on stale cutover entries in one log.  A configuration may override it.
MaxRotation == MaxCall

\* A replica's initial state: it has its keys, and has applied everything before the modelled log.
Fresh ==
    [ applied |-> 0, recorded |-> None,                                     \* on disk: the applied index, and the sidecar's cutover index
      base |-> 0,                                                           \* the log is compacted up to here, in models that track it
      term |-> 1, wraps |-> FALSE,
      waiting |-> {},                                                       \* proposals that are accepted and not appended: by whom, in which form
      counted |-> 0,                                                        \* the last appended one that still counts as in flight; 0: none
      hold |-> None,                                                        \* the call that holds the gate
      status |-> "runs" ]

\* To keep the state space small, a call has its other fields only while they matter.
NoCall == [phase |-> "new"]
Begun(n) == [phase |-> "gated", on |-> n, entry |-> 0, term |-> 0, answer |-> "none"]

---------------------------------------------------------------------------
\* What a replica knows

Has(n, from, form) == \E i \in from..Len(log[n]) : log[n][i] = form

\* N: the first cutover entry that has an effect.  0: the log has none.
FirstCutover(entries) ==
    LET all == {i \in DOMAIN entries : entries[i] = "cutover"}
    IN IF all = {} THEN None ELSE CHOOSE i \in all : \A j \in all : i <= j

\* The node's log has an unapplied cutover entry, from any leader, stale or not.
Pending(n) == \E i \in (node[n].applied + 1)..Len(log[n]) : log[n][i] \in {"cutover", "stale"}

\* A leader has applied the first entry of its term.
OwnTermApplied(n) ==
    ~ \E i \in (node[n].applied + 1)..Len(log[n]) : log[n][i] = "empty" /\ terms[n][i] = node[n].term

InFlight(n) ==
    \/ CountAtAccept /\ \E w \in node[n].waiting : SourceTag(w.by) = "user"
    \/ node[n].counted # 0

GateStops(n, tag) == (node[n].hold # None /\ HoldStops(tag)) \/ (PendingStops /\ Pending(n))

Active(c) == call[c].phase \notin {"new", "over"}

\* Can a call still affect anything after its append?  Not if it releases the gate at the append, and apply sets the wrap switch.
StepsMatter == ~HoldEndsAtAppend \/ ~BarrierOpens \/ BarrierSwitches \/ ~HoldOwned \/ BusyBy = "caller" \/ Answers
CallsBehindAppend == IF StepsMatter THEN Calls ELSE {}

Over(c, answer) ==
    IF Answers THEN [call[c] EXCEPT !.phase = "over", !.answer = IF @ = "none" THEN answer ELSE @]
    ELSE [phase |-> "over"]

\* Ends the calls on the nodes S, which have lost their term ("term-lost") or halted ("halted").  Only leaders have calls.
EndCalls(S, end) ==
    IF \A n \in S : n \notin leaders THEN call
    ELSE [c \in Calls |-> IF Active(c) /\ call[c].on \in S THEN Over(c, FateOfCall(end, call[c].entry # 0)) ELSE call[c]]

\* The call that holds a node's gate after all its calls have lost their term, or None.
HoldAfterAll(n) ==
    IF \E c \in Calls : Active(c) /\ call[c].on = n /\ HoldAfter(node[n].hold, c, "term-lost") = None THEN None ELSE node[n].hold

\* A deposed leader: its calls have ended, and it drops the proposals that it had accepted (unless OutlivesTerm).
Deposed(n) ==
    IF n \notin leaders THEN node[n]
    ELSE [node[n] EXCEPT !.hold = HoldAfterAll(n), !.counted = 0,
                         !.waiting = IF OutlivesTerm THEN @ ELSE {}]

Proposals(n) == Cardinality({i \in DOMAIN log[n] : log[n][i] \in {"plain", "sealed"}})

---------------------------------------------------------------------------
\* Intake: 6E-2/intake

\* A proposal of this caller is accepted, and not appended yet.
Waiting(n, k) == \E w \in node[n].waiting : w.by = k

\* 1. to 3. A proposal is accepted: it has passed the gate, has its form, and is counted.
Take(n, k) ==
    /\ n \in leaders
    /\ ~Waiting(n, k)
    /\ Proposals(n) < MaxProposal
    /\ MayTakeInTerm(k, OwnTermApplied(n))
    /\ ~GateStops(n, SourceTag(k))
    /\ LET form == FormAtAcceptance(node[n].wraps)
       IN /\ form = "sealed" => MayWrapInTerm(OwnTermApplied(n)) /\ node[n].recorded # None
          /\ node' = [node EXCEPT ![n].waiting = @ \union {[by |-> k, form |-> form]}]
    /\ UNCHANGED <<leaders, terms, log, call, committed, deaths>>

\* 4. The leader appends the proposal if the append rule allows it, and otherwise refuses it.
Admit(n, k) ==
    /\ n \in leaders
    /\ \E w \in node[n].waiting :
          /\ w.by = k
          /\ IF MayAppendBehind(Pending(n)) /\ FormIsDue(w.form, node[n].recorded)
             THEN /\ log' = [log EXCEPT ![n] = Append(@, w.form)]
                  /\ terms' = [terms EXCEPT ![n] = Append(@, node[n].term)]
                  /\ node' = [node EXCEPT ![n].waiting = @ \ {w},
                                          ![n].counted = IF CountedUntil = "apply" /\ SourceTag(k) = "user" THEN Len(log[n]) + 1 ELSE @]
             ELSE /\ node' = [node EXCEPT ![n].waiting = @ \ {w}]
                  /\ UNCHANGED <<terms, log>>
    /\ UNCHANGED <<leaders, call, committed, deaths>>

\* The caller cancels a proposal that is not appended yet.
Cancel(n, k) ==
    /\ \E w \in node[n].waiting : w.by = k /\ node' = [node EXCEPT ![n].waiting = @ \ {w}]
    /\ UNCHANGED <<leaders, terms, log, call, committed, deaths>>

---------------------------------------------------------------------------
\* The quiescence barrier: spec/6E-2/quiescence-barrier.md

\* 1. Block, once the call has passed its checks.  If a cutover is already recorded, the call only answers that.
Begin(n, c) ==
    /\ call[c].phase = "new"
    /\ \A d \in 1..(c - 1) : call[d].phase # "new"
    /\ n \in leaders
    /\ MayBegin(node[n].hold # None, Pending(n), \E d \in Calls : Active(d) /\ call[d].on = n /\ call[d].answer = "none")
    /\ IF AlreadyActive(node[n].recorded)
       THEN /\ Answers
            /\ call' = [call EXCEPT ![c] = [Begun(n) EXCEPT !.phase = "over", !.term = node[n].term, !.answer = "applied"]]
            /\ UNCHANGED node
       ELSE /\ MayRecord
            /\ MayBeginInTerm(OwnTermApplied(n))
            /\ node' = [node EXCEPT ![n].hold = c]
            /\ call' = [call EXCEPT ![c] = Begun(n)]
    /\ UNCHANGED <<leaders, terms, log, committed, deaths>>

\* 2. Drain.
DrainStep(n, c) ==
    /\ call[c].phase = "gated" /\ call[c].on = n
    /\ Drained(InFlight(n))
    /\ call' = [call EXCEPT ![c].phase = "drained"]
    /\ UNCHANGED <<leaders, node, terms, log, committed, deaths>>

\* The key that a cutover entry names may be rotated before the entry is applied.  Then it has no effect.
StaleForm(n) == IF Cardinality({i \in DOMAIN log[n] : log[n][i] = "stale"}) < MaxRotation THEN {"stale"} ELSE {}

\* 3. Propose: the leader appends the cutover entry if the append rule allows it.  Otherwise the call ends.
ProposeStep(n, c) ==
    /\ call[c].phase = "drained" /\ call[c].on = n
    /\ ~HoldStops("encryption_admin")
    /\ MayWrapInTerm(OwnTermApplied(n))
    /\ IF MayAppendBehind(Pending(n)) /\ MayAppendCutover(node[n].recorded)
       THEN /\ \E form \in {IF CutoverEntryPlain THEN "cutover" ELSE "sealed-cutover"} \union StaleForm(n) : log' = [log EXCEPT ![n] = Append(@, form)]
            /\ terms' = [terms EXCEPT ![n] = Append(@, node[n].term)]
            /\ node' = [node EXCEPT ![n].hold = HoldAfter(@, c, "appended")]
            /\ call' = [call EXCEPT ![c] =
                  IF StepsMatter THEN [@ EXCEPT !.phase = "proposed", !.entry = Len(log[n]) + 1, !.term = IF Answers THEN node[n].term ELSE 0]
                  ELSE Over(c, "none")]
       ELSE /\ UNCHANGED <<terms, log>>
            /\ node' = [node EXCEPT ![n].hold = HoldAfter(@, c, "refused")]
            /\ call' = [call EXCEPT ![c] = Over(c, "not-appended")]
    /\ UNCHANGED <<leaders, committed, deaths>>

\* 4. Wait.  If the entry was applied without effect, because it was stale, the call fails.
WaitStep(n, c) ==
    /\ call[c].phase = "proposed" /\ call[c].on = n
    /\ Awaited(call[c].entry, node[n].applied)
    /\ IF node[n].applied >= call[c].entry /\ node[n].recorded = None
       THEN /\ node' = [node EXCEPT ![n].hold = HoldAfter(@, c, "no-effect")]
            /\ call' = [call EXCEPT ![c] = Over(c, "not-appended")]
       ELSE /\ call' = [call EXCEPT ![c].phase = "applied"]
            /\ UNCHANGED node
    /\ UNCHANGED <<leaders, terms, log, committed, deaths>>

\* 5. Switch.
SwitchStep(n, c) ==
    /\ call[c].phase = "applied" /\ call[c].on = n
    /\ node' = [node EXCEPT ![n].wraps = SwitchAtStep5(@)]
    /\ call' = [call EXCEPT ![c].phase = "switched"]
    /\ UNCHANGED <<leaders, terms, log, committed, deaths>>

\* 6. Open, and tell the caller.
OpenStep(n, c) ==
    /\ call[c].phase = "switched" /\ call[c].on = n
    /\ node' = [node EXCEPT ![n].hold = HoldAfter(@, c, "finished")]
    /\ call' = [call EXCEPT ![c] = Over(c, "applied")]
    /\ UNCHANGED <<leaders, terms, log, committed, deaths>>

\* The caller cancels, or its deadline passes.  Before the append, that ends the call.  After the append, its steps go on.
Expire(n, c) ==
    /\ Active(c) /\ call[c].on = n
    /\ IF call[c].entry = 0
       THEN /\ node' = [node EXCEPT ![n].hold = HoldAfter(@, c, "expired")]
            /\ call' = [call EXCEPT ![c] = Over(c, "not-appended")]
       ELSE /\ node' = [node EXCEPT ![n].hold = HoldAfter(@, c, "abandoned")]
            /\ call' = [call EXCEPT ![c].answer = IF (Answers \/ BusyBy = "caller") /\ @ = "none" THEN "unknown" ELSE @]
    /\ UNCHANGED <<leaders, terms, log, committed, deaths>>

---------------------------------------------------------------------------
\* Applying and restarting

\* The next index is committed, and the node's log has the committed entry there.
MayApply(n) ==
    /\ node[n].applied < Len(committed)
    /\ \E i \in {node[n].applied + 1} : i <= Len(log[n]) /\ terms[n][i] = committed[i]

\* Replica r after it has applied entry i.
AppliedTo(r, i, form) ==
    LET counted == IF r.counted = i THEN 0 ELSE r.counted
        recorded == RecordedAfter(form, i, r.recorded)
    IN IF form \notin CutoverForms THEN [r EXCEPT !.applied = i, !.counted = counted]
       ELSE [r EXCEPT !.applied = i, !.counted = counted, !.recorded = recorded, !.wraps = IF recorded = None THEN @ ELSE SwitchAfterApply(@)]

\* A replica that halts before its next entry.  It stops leading, and appends none of the proposals that it had accepted.
Halted(n) == [Deposed(n) EXCEPT !.status = "halted", !.waiting = {}]

\* One committed entry goes through the apply hook: spec/6E-2/apply-hook.md
Apply(n) ==
    /\ node[n].status = "runs"
    /\ MayApply(n)
    /\ \E i \in {node[n].applied + 1} : \E does \in {Dispatch(log[n][i], i, node[n].recorded)} :
          /\ node' = [node EXCEPT ![n] =
              CASE does = "apply" -> AppliedTo(@, i, log[n][i])
                [] does = "skip" -> [@ EXCEPT !.applied = i]
                [] does = "halt" -> Halted(n)
                \* Ciphertext reached the state machine, or the replica skipped an entry that others apply.
                [] does = "feed" -> [@ EXCEPT !.applied = i, !.counted = IF @ = i THEN 0 ELSE @, !.status = "fed"]
                [] does = "lose" -> [@ EXCEPT !.applied = i, !.counted = IF @ = i THEN 0 ELSE @, !.status = "lost"]]
          /\ call' = IF does = "halt" THEN EndCalls({n}, "halted") ELSE call
          /\ leaders' = IF does = "halt" THEN leaders \ {n} ELSE leaders
    /\ UNCHANGED <<terms, log, committed, deaths>>

\* The cutover index in the snapshot that compacted the log, or None.
Named(r, entries) == IF r.base = 0 THEN None ELSE LET N == FirstCutover(entries) IN IF N <= r.base THEN SnapshotCutover(N, r.base) ELSE None

\* A replica after a crash and restart: it keeps what is on disk, and sets the wrap switch from it.  It replays the entries that it had applied
\* (6E-2/replay-from-applied): it applies leases again and nothing else, and halts at an entry that fails to decrypt.  It refuses to start if
\* a plaintext proposal follows the recorded cutover index (repair/no-early-index), or if its snapshot and its sidecar have different
\* cutover indexes (6E-3/cutover-divergence).
Started(r, entries) ==
    LET apart == StartRefusedBeside(Named(r, entries), r.recorded)
        early == NoEarlyIndex /\ r.recorded # None /\ \E i \in (r.recorded + 1)..r.applied : i > r.base /\ entries[i] \in PlainForms
    IN [r EXCEPT !.hold = None, !.counted = 0, !.waiting = {}, !.wraps = SwitchAtStart(r.recorded),
                 !.status = IF apart \/ early THEN "refused"
                            ELSE IF \E i \in (r.base + 1)..r.applied : Dispatch(entries[i], i, r.recorded) = "halt" THEN "halted"
                            ELSE IF ~DuplicatesDropped /\ \E i \in (r.base + 1)..r.applied : entries[i] \notin {"empty", "none"} THEN "twice"
                            ELSE IF ~VolatileReapplied /\ \E i \in (r.base + 1)..r.applied : entries[i] = "lease" THEN "forgot"
                            ELSE "runs"]

StartedCalls(n) == [c \in Calls |-> IF Active(c) /\ call[c].on = n THEN Over(c, "unknown") ELSE call[c]]

\* A node crashes and restarts.  If that changes nothing, it does not count as a step.
Restart(n) ==
    /\ deaths < MaxDeath
    /\ \E started \in {Started(node[n], log[n])} :
          /\ n \notin leaders => started # node[n]
          /\ node' = [node EXCEPT ![n] = started]
    /\ leaders' = leaders \ {n}
    /\ call' = StartedCalls(n)
    /\ deaths' = deaths + 1
    /\ UNCHANGED <<terms, log, committed>>

\* A crash between the two durable writes of a cutover entry: base/applied-index.  If the sidecar lags behind the store, the node
\* refuses to start (repair/sidecar-in-place).
CrashInApply(n) ==
    /\ deaths < MaxDeath
    /\ node[n].status = "runs"
    /\ MayApply(n)
    /\ LET i == node[n].applied + 1
       IN /\ log[n][i] = "cutover"
          /\ Dispatch("cutover", i, node[n].recorded) = "apply"
          /\ node' = [node EXCEPT ![n] =
                IF SidecarBeforeStore THEN Started([@ EXCEPT !.recorded = RecordedAfter("cutover", i, @)], log[n])
                ELSE [Started([@ EXCEPT !.applied = i], log[n]) EXCEPT !.status = IF SidecarInPlace THEN "refused" ELSE @]]
          /\ leaders' = leaders \ {n}
    /\ call' = StartedCalls(n)
    /\ deaths' = deaths + 1
    /\ UNCHANGED <<terms, log, committed>>

\* The state of n after it installs a snapshot of replica p.  The environment replaces its log: spec/repair/snapshot-adoption.md
Installed(n, p) ==
    LET recorded == CutoverAfterInstall(node[n].recorded, SnapshotCutover(p.recorded, p.applied))
    IN [Deposed(n) EXCEPT !.applied = p.applied, !.recorded = recorded, !.wraps = SwitchAfterInstall(@, recorded)]

MayInstall(n, p) ==
    /\ node[n].status = "runs"
    /\ p.applied > node[n].applied
    /\ CheckSnapshotCutover(node[n].recorded, SnapshotCutover(p.recorded, p.applied), p.applied)
=============================================================================
