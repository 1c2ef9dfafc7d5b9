------------------------------ MODULE Dispatch ------------------------------
(***************************************************************************)
(* One replica and its log.  Does strict `>` hold up under replay, and     *)
(* what must be durable before what?                                       *)
(*                                                                         *)
(* The log comes from sound leaders: plain up to the first cutover entry   *)
(* that has an effect, sealed above it.  Among its entries are those that  *)
(* a replica has to pass over, refuse or stop at, and one may have been    *)
(* damaged on this replica's disk.                                         *)
(*                                                                         *)
(* This module delivers entries and snapshots.  The actions Apply, Restart *)
(* and CrashInApply are in Replica.tla, and so is Started, which has the   *)
(* start-up guards.  The decision to decrypt is MustUnwrap in Rules.tla.   *)
(***************************************************************************)
EXTENDS Invariants

CONSTANTS
    Form,          \* the forms of entries that may stand in the log
    MaxLog,        \* so many entries
    Snapshots      \* TRUE: the replica may catch up by a snapshot

vars == <<leaders, node, terms, log, call, committed, deaths>>

Init ==
    /\ leaders = {}
    /\ node = [n \in Node |-> Fresh]
    /\ terms = [n \in Node |-> <<>>]
    /\ log = [n \in Node |-> <<>>]
    /\ call = [c \in Calls |-> NoCall]
    /\ committed = <<>>
    /\ deaths = 0

\* Where a replica has lost something, the search may end.
Sound == \A n \in Node : node[n].status \in {"runs", "halted"}

---------------------------------------------------------------------------
\* Environment: the next entry, committed

Deliver(n, form) ==
    /\ Len(log[n]) < MaxLog
    /\ node[n].status = "runs"
    /\ form \in (IF FirstCutover(log[n]) = None THEN {"empty", "none"} \union PlainForms ELSE {"empty", "none", "sealed", "sealed-cutover", "damaged"})
    /\ log' = [log EXCEPT ![n] = Append(@, form)]
    /\ terms' = [terms EXCEPT ![n] = Append(@, 1)]
    /\ committed' = Append(committed, 1)
    /\ UNCHANGED <<leaders, node, call, deaths>>

\* A sound replica that has applied the same log so far.
Peer(n, s) == [Fresh EXCEPT !.applied = s, !.recorded = IF FirstCutover(log[n]) <= s THEN FirstCutover(log[n]) ELSE None]

Install(n, s) ==
    /\ Snapshots
    /\ s <= Len(log[n])
    /\ MayInstall(n, Peer(n, s))
    /\ node' = [node EXCEPT ![n] = [Installed(n, Peer(n, s)) EXCEPT !.base = s]]
    /\ UNCHANGED <<leaders, terms, log, call, committed, deaths>>

Next ==
    \/ \E n \in Node, form \in Form : Deliver(n, form)
    \/ \E n \in Node : Apply(n)
    \/ \E n \in Node : Restart(n)
    \/ \E n \in Node : CrashInApply(n)
    \/ \E n \in Node, s \in 1..MaxLog : Install(n, s)

Spec == Init /\ [][Next]_vars

\* Progress properties, such as CatchesUp, assume that the replica keeps applying.
FairSpec == Spec /\ \A n \in Node : WF_vars(Apply(n))
=============================================================================
