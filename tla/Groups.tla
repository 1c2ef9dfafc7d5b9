------------------------------- MODULE Groups -------------------------------
(***************************************************************************)
(* Two raft groups, and the processes that hold a replica of each.  What   *)
(* has to be kept for each group?  (repair/groups, rule R5, hole H4)       *)
(*                                                                         *)
(* With one index for all, the group "a" records it, and whoever has       *)
(* applied the cutover entry there dispatches and seals by it in "b" too,  *)
(* where it stands for nothing.  In the reference PerGroup is the rule     *)
(* index-per-group.                                                        *)
(*                                                                         *)
(* Leaders keep the append rule, each in its own group: they append only   *)
(* after they have applied their log, and encrypt exactly after a cutover. *)
(***************************************************************************)
EXTENDS Rules, Sequences

CONSTANTS
    Node,
    MaxLog,        \* so many entries in a log
    MaxDeath,      \* so often a process dies
    PerGroup       \* TRUE: each group has a cutover entry and an index of its own

VARIABLES
    log,           \* log[g]: the forms of the entries of a group; all are committed
    node,          \* node[n]: of each group what is applied and which cutover is recorded, and how the process fares
    deaths

vars == <<log, node, deaths>>

Group == {"a", "b"}

\* The group whose log says where a group changes over.
Scope(g) == IF PerGroup THEN g ELSE "a"
Recorded(n, g) == node[n].recorded[Scope(g)]

Init ==
    /\ log = [g \in Group |-> <<>>]
    /\ node = [n \in Node |-> [applied |-> [g \in Group |-> 0], recorded |-> [g \in Group |-> None], status |-> "runs"]]
    /\ deaths = 0

MayAppend(n, g) == node[n].status = "runs" /\ Len(log[g]) < MaxLog /\ node[n].applied[g] = Len(log[g])

Write(n, g) ==
    /\ MayAppend(n, g)
    /\ log' = [log EXCEPT ![g] = Append(@, FormAtAcceptance(Recorded(n, g) # None))]
    /\ UNCHANGED <<node, deaths>>

Cutover(n, g) ==
    /\ MayAppend(n, g)
    /\ Scope(g) = g
    /\ MayAppendCutover(Recorded(n, g))
    /\ log' = [log EXCEPT ![g] = Append(@, "cutover")]
    /\ UNCHANGED <<node, deaths>>

Apply(n, g) ==
    LET i == node[n].applied[g] + 1
        does == Dispatch(log[g][i], i, Recorded(n, g))
    IN /\ node[n].status = "runs"
       /\ i <= Len(log[g])
       /\ node' = [node EXCEPT ![n] =
            CASE does = "halt" -> [@ EXCEPT !.status = "halted"]
              [] does = "feed" -> [@ EXCEPT !.applied[g] = i, !.status = "fed"]
              [] OTHER -> [@ EXCEPT !.applied[g] = i, !.recorded[g] = IF log[g][i] = "cutover" THEN RecordedAfter("cutover", i, @) ELSE @]]
       /\ UNCHANGED <<log, deaths>>

\* It meets again what it has applied.
Restart(n) ==
    /\ node[n].status = "runs"
    /\ deaths < MaxDeath
    /\ node' = [node EXCEPT ![n].status =
         IF \E g \in Group : \E i \in 1..node[n].applied[g] : Dispatch(log[g][i], i, Recorded(n, g)) = "halt" THEN "halted" ELSE @]
    /\ deaths' = deaths + 1
    /\ UNCHANGED log

Next ==
    \/ \E n \in Node, g \in Group : Write(n, g)
    \/ \E n \in Node, g \in Group : Cutover(n, g)
    \/ \E n \in Node, g \in Group : Apply(n, g)
    \/ \E n \in Node : Restart(n)

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
\* spec/repair/invariants.md

I2_NoHalt == \A n \in Node : node[n].status # "halted"

\* The same entry is dispatched alike wherever it is applied.
I3_SameMode ==
    \A n \in Node, m \in Node, g \in Group : \A i \in 1..Len(log[g]) :
        i <= node[n].applied[g] /\ i <= node[m].applied[g] => MustUnwrap(i, Recorded(n, g)) = MustUnwrap(i, Recorded(m, g))

I13_NoSealedBytes == \A n \in Node : node[n].status # "fed"

\* Progress properties: what must happen.

\* A process passes the next entry of each group to the state machine, and can go on.
PayloadsApplied ==
    \A n \in Node, g \in Group : \A i \in {node[n].applied[g] + 1} \intersect DOMAIN log[g] :
        Dispatch(log[g][i], i, Recorded(n, g)) = "apply" /\ ENABLED (Apply(n, g) /\ node'[n].applied[g] = i)

AppliedInOrder == [][\A n \in Node, g \in Group : node'[n].applied[g] - node[n].applied[g] \in {0, 1}]_node

\* A process that has applied the whole log of a group can write to it, unless MaxLog stops it.
WritesResume ==
    \A n \in Node, g \in Group : node[n].applied[g] = Len(log[g]) /\ Len(log[g]) < MaxLog => ENABLED (Write(n, g) /\ log' # log)
=============================================================================
