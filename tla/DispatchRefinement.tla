------------------------- MODULE DispatchRefinement -------------------------
(***************************************************************************)
(* Cutover refines DispatchSafety: its elections keep the guarantees that  *)
(* the proof assumes of Raft, and its leaders keep the append rule.  TLC   *)
(* checks this within bounds.                                              *)
(***************************************************************************)
EXTENDS Cutover

\* A cutover entry without effect is plaintext like any other.
Forms(entries) == [i \in 1..Len(entries) |-> IF entries[i] = "stale" THEN "plain" ELSE entries[i]]

Abstract == INSTANCE DispatchSafety WITH
    log <- [n \in Node |-> Forms(log[n])],
    committed <- Forms(CommittedLog),
    applied <- [n \in Node |-> node[n].applied],
    recorded <- [n \in Node |-> node[n].recorded],
    failed <- \E n \in Node : node[n].status # "runs"

RefinesDispatchSafety == Abstract!Spec
=============================================================================
