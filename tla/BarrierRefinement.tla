------------------------- MODULE BarrierRefinement --------------------------
(***************************************************************************)
(* With the design as published (`proposal`), Barrier refines              *)
(* QuiescenceBarrier under that module's assumptions.  NoTimeouts excludes *)
(* Expire, so the call never times out.  The configuration gives the rest: *)
(* one term, no crash, one call, no admin entries, no key rotation.        *)
(* TLC checks this within bounds.  Fairness is not part of it.             *)
(***************************************************************************)
EXTENDS Barrier

NoTimeouts == Init /\ [][Next /\ \A n \in Node, c \in Calls : ~Expire(n, c)]_vars

Leader == CHOOSE n \in Node : TRUE
Entries == SelectSeq(log[Leader], LAMBDA form : form # "empty")    \* no-ops exist only after an election
Form(form) == CASE form = "plain" -> "plaintext" [] form = "sealed" -> "encrypted" [] OTHER -> form
WriteOf(k) == IF Waiting(Leader, k) THEN Form((CHOOSE w \in node[Leader].waiting : w.by = k).form) ELSE "none"

Abstract == INSTANCE QuiescenceBarrier WITH
    Client <- Caller, MaxLog <- MaxProposal + MaxCall, LeaderMayChange <- FALSE,
    log <- [i \in 1..Len(Entries) |-> Form(Entries[i])],
    applied <- node[Leader].applied,
    phase <- CASE call[1].phase = "new" -> "idle" [] call[1].phase = "over" -> "done" [] OTHER -> call[1].phase,
    gate <- IF GateStops(Leader, "user") THEN "closed" ELSE "open",
    wrap <- node[Leader].wraps,
    inFlight <- [k \in Caller |-> WriteOf(k)]

RefinesQuiescenceBarrier == Abstract!Spec

\* The refinement implies this.  Without an assumption, TLC refutes even this.
StaysSafe == [](Abstract!NoPlaintextAfterCutover /\ Abstract!NoEncryptedBeforeCutover)
=============================================================================
