------------------------------ MODULE Members ------------------------------
(***************************************************************************)
(* Who belongs to the cluster while it cuts over.  Nodes join and leave,   *)
(* and some do not support the cutover.  Does one of them ever halt at the *)
(* cutover entry, or misread an entry after it?  (hole H15)                *)
(*                                                                         *)
(* A node without support has an older build, or was started without its   *)
(* KEK.  The first keys are in the log already.  So every member has a     *)
(* sidecar.  A node that joins gets one with these keys, or before: when   *)
(* it says that it supports the cutover (repair/kept-yes).                 *)
(*                                                                         *)
(* The cutover RPC is two actions: Ask checks the members' support, and    *)
(* CutOver appends the cutover entry.                                      *)
(***************************************************************************)
EXTENDS Rules, Sequences

CONSTANTS
    Node,
    MaxLog,        \* so many entries, from the cutover entry on
    MaxDeath       \* so often a member is started without its KEK

VARIABLES
    members,       \* the nodes that belong to the cluster
    joining,       \* those whose change of the configuration is in the log, and not applied
    answered,      \* TRUE: every member has said that it supports the cutover, and the call may append the entry
    log,           \* the forms of the entries from the cutover entry on; all are committed
    node,          \* node[n]: its support, whether it has a sidecar, what it has applied of this log, and how it fares
    deaths

vars == <<members, joining, answered, log, node, deaths>>

\* "claims": it says that it supports the cutover, and does not.
Support == {"yes", "no", "claims"}

Init ==
    /\ members \in SUBSET Node \ {{}}
    /\ joining = {} /\ answered = FALSE /\ log = <<>> /\ deaths = 0
    /\ node \in [Node -> [support : Support, sidecar : BOOLEAN, applied : {0}, status : {"runs"}]]
    /\ \A n \in Node : node[n].sidecar = (n \in members)

\* What a leader accepts as a yes.
SaysYes(n) == node[n].status = "runs" /\ node[n].support \in IF YesAttests THEN {"yes"} ELSE {"yes", "claims"}

---------------------------------------------------------------------------
\* Members.  A change has an effect when it is applied, which is later.  An older build adds a node without asking it.

Add(n, leader) ==
    /\ n \notin members \union joining
    /\ leader \in members /\ node[leader].status = "runs"
    /\ AskedWhenTheyJoin /\ node[leader].support = "yes" => SaysYes(n)
    /\ joining' = joining \union {n}
    /\ node' = [node EXCEPT ![n].sidecar = @ \/ (YesIsKept /\ node[leader].support = "yes" /\ SaysYes(n))]
    /\ UNCHANGED <<members, answered, log, deaths>>

\* The leader compares the members at the append with those that it asked: repair/bound-evidence.
StillAnswered == answered /\ ~BoundToTheConfiguration

Join(n) ==
    /\ n \in joining
    /\ members' = members \union {n}
    /\ joining' = joining \ {n}
    /\ answered' = StillAnswered
    /\ node' = [node EXCEPT ![n].sidecar = @ \/ node[n].support = "yes"]
    /\ UNCHANGED <<log, deaths>>

Leave(n) ==
    /\ n \in members /\ members # {n}
    /\ members' = members \ {n}
    /\ answered' = StillAnswered
    /\ UNCHANGED <<joining, log, node, deaths>>

\* The disk of a node that has left is wiped.  It may come back as a new one.
Wipe(n) ==
    /\ n \notin members \union joining /\ node[n].sidecar
    /\ node' = [node EXCEPT ![n].sidecar = FALSE, ![n].applied = 0, ![n].status = "runs"]
    /\ UNCHANGED <<members, joining, answered, log, deaths>>

---------------------------------------------------------------------------
\* The cutover

Ask ==
    /\ log = <<>> /\ ~answered
    /\ \E leader \in members : node[leader].support = "yes"
    /\ \A n \in members : SaysYes(n)                                                   \* 6E-1/capability-check
    /\ answered' = TRUE
    /\ UNCHANGED <<members, joining, log, node, deaths>>

CutOver ==
    /\ log = <<>> /\ answered
    /\ BoundToTheConfiguration => joining = {}
    /\ log' = <<"cutover">>
    /\ answered' = FALSE
    /\ UNCHANGED <<members, joining, node, deaths>>

Write ==
    /\ log # <<>> /\ Len(log) < MaxLog
    /\ log' = Append(log, "sealed")
    /\ UNCHANGED <<members, joining, answered, node, deaths>>

---------------------------------------------------------------------------
\* Nodes

Apply(n) ==
    /\ n \in members /\ node[n].status = "runs" /\ node[n].applied < Len(log)
    /\ node' = IF node[n].support = "yes" THEN [node EXCEPT ![n].applied = @ + 1]
               ELSE [node EXCEPT ![n].status = IF log[node[n].applied + 1] = "cutover" THEN "halted" ELSE "fed"]
    /\ UNCHANGED <<members, joining, answered, log, deaths>>

\* An operator forgets the KEK.  The start is refused beside a sidecar: 6E-3/flag-and-sidecar.
StartWithout(n) ==
    /\ deaths < MaxDeath
    /\ n \in members \union joining /\ node[n].status = "runs" /\ node[n].support = "yes"
    /\ node' = [node EXCEPT ![n] = IF FlagFitsSidecar /\ node[n].sidecar THEN [@ EXCEPT !.status = "down"] ELSE [@ EXCEPT !.support = "no"]]
    /\ deaths' = deaths + 1
    /\ UNCHANGED <<members, joining, answered, log>>

\* It is started again, with a build and a KEK that support the cutover.
StartWith(n) ==
    /\ node[n].status = "down" \/ (node[n].status = "runs" /\ node[n].support # "yes")
    /\ node' = [node EXCEPT ![n].status = "runs", ![n].support = "yes", ![n].sidecar = @ \/ n \in members]
    /\ UNCHANGED <<members, joining, answered, log, deaths>>

Next ==
    \/ \E n \in Node, leader \in Node : Add(n, leader)
    \/ \E n \in Node : Join(n)
    \/ \E n \in Node : Leave(n)
    \/ \E n \in Node : Wipe(n)
    \/ Ask
    \/ CutOver
    \/ Write
    \/ \E n \in Node : Apply(n)
    \/ \E n \in Node : StartWithout(n)
    \/ \E n \in Node : StartWith(n)

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
\* spec/repair/invariants.md

I2_NoHalt == \A n \in Node : node[n].status # "halted"
I13_NoSealedBytes == \A n \in Node : node[n].status # "fed"

\* A situation that has to come up.
NeverJoinsAfterCutover == log # <<>> => joining = {}

\* Progress properties: what must happen.

\* A member that runs can apply its next entry.
PayloadsApplied ==
    \A n \in members : node[n].status = "runs" /\ node[n].applied < Len(log) =>
        ENABLED (Apply(n) /\ node'[n].applied = node[n].applied + 1)

\* Only a node that has left starts over.
AppliedInOrder == [][\A n \in members : node'[n].applied - node[n].applied \in {0, 1}]_node

WritesResume == Len(log) \in 1..(MaxLog - 1) => ENABLED (Write /\ log' # log)
=============================================================================
