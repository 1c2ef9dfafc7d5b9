------------------------- MODULE RepairedRefinement -------------------------
(***************************************************************************)
(* With the design `repaired`, Barrier refines RepairedBarrier.  Tests     *)
(* replay Barrier on the reference, so this links the short module to the  *)
(* code.  TLC checks it within bounds.  Fairness is not part of it.        *)
(***************************************************************************)
EXTENDS Barrier

Leader == CHOOSE n \in Node : TRUE
Form(form) == CASE form = "plain" -> "plaintext" [] form = "sealed" -> "encrypted" [] form = "empty" -> "no-op" [] OTHER -> form
ProposalOf(k) == IF Waiting(Leader, k) THEN Form((CHOOSE w \in node[Leader].waiting : w.by = k).form) ELSE "none"
CallOf(c) ==
    IF call[c].phase = "new" THEN [phase |-> "idle", entry |-> 0, answer |-> "none"]
    ELSE [phase |-> IF Active(c) THEN call[c].phase ELSE "done", entry |-> call[c].entry, answer |-> call[c].answer]

\* Depose and Elect both begin a term, and each is a step ChangeLeader.
Abstract == INSTANCE RepairedBarrier WITH
    Client <- Caller \ {"admin"}, Admin <- Caller \intersect {"admin"},
    MaxWrite <- MaxProposal, MaxFault <- MaxTerm + MaxDeath,
    log <- [i \in DOMAIN log[Leader] |-> Form(log[Leader][i])],
    committed <- Len(committed),
    applied <- node[Leader].applied,
    blocked <- node[Leader].hold # None,
    wrap <- node[Leader].wraps,
    inFlight <- [k \in Caller |-> ProposalOf(k)],
    call <- [c \in Calls |-> CallOf(c)],
    faults <- node[Leader].term - 1 + deaths

RefinesRepairedBarrier == Abstract!Spec
=============================================================================
