------------------------------ MODULE Barrier ------------------------------
(***************************************************************************)
(* One leader, and the calls of the cutover that it is given: who may open *)
(* the gate, what is a caller told, and does everybody get an answer?      *)
(*                                                                         *)
(* The other nodes are there only by what they do to this one: they commit *)
(* its entries, or elect another leader whose log it has to take over.     *)
(*                                                                         *)
(* This module defines only that environment.  The leader's actions are in *)
(* Replica.tla: Take and Admit for a proposal, Begin to OpenStep for the   *)
(* six steps, Apply and Restart.  Their decisions are in Rules.tla.        *)
(***************************************************************************)
EXTENDS Invariants

CONSTANTS MaxTerm          \* the highest term

vars == <<leaders, node, terms, log, call, committed, deaths>>

Init ==
    /\ leaders = Node
    /\ node = [n \in Node |-> Fresh]
    /\ terms = [n \in Node |-> <<>>]
    /\ log = [n \in Node |-> <<>>]
    /\ call = [c \in Calls |-> NoCall]
    /\ committed = <<>>
    /\ deaths = 0

\* Where a replica has lost something, the search may end.
Sound == \A n \in Node : node[n].status = "runs"

---------------------------------------------------------------------------
\* Environment

LastIsOfTerm(n) == terms[n] # <<>> /\ terms[n][Len(terms[n])] = node[n].term

Commit(n) ==
    /\ Len(committed) < Len(log[n])
    /\ LastIsOfTerm(n)
    /\ committed' = terms[n]
    /\ UNCHANGED <<leaders, node, terms, log, call, deaths>>

\* Another leader, which has the first k entries of this one's log and puts the empty entry of its term behind them.
Depose(n, k) ==
    /\ n \in leaders
    /\ node[n].term < MaxTerm
    /\ k >= Len(committed)
    /\ k <= Len(log[n])
    /\ node' = [node EXCEPT ![n] = [Deposed(n) EXCEPT !.term = @ + 1]]
    /\ log' = [log EXCEPT ![n] = Append(SubSeq(@, 1, k), "empty")]
    /\ terms' = [terms EXCEPT ![n] = Append(SubSeq(@, 1, k), node[n].term + 1)]
    /\ leaders' = leaders \ {n}
    /\ call' = EndCalls({n}, "term-lost")
    /\ UNCHANGED <<committed, deaths>>

Elect(n) ==
    /\ n \notin leaders
    /\ node[n].term < MaxTerm
    /\ node' = [node EXCEPT ![n].term = @ + 1]
    /\ log' = [log EXCEPT ![n] = Append(@, "empty")]
    /\ terms' = [terms EXCEPT ![n] = Append(@, node[n].term + 1)]
    /\ leaders' = leaders \union {n}
    /\ UNCHANGED <<call, committed, deaths>>

Next ==
    \/ \E n \in Node, k \in Caller : Take(n, k)
    \/ \E n \in Node, k \in Caller : Admit(n, k)
    \/ \E n \in Node, k \in Caller : Cancel(n, k)
    \/ \E n \in Node, c \in Calls : Begin(n, c)
    \/ \E n \in Node, c \in Calls : DrainStep(n, c)
    \/ \E n \in Node, c \in Calls : ProposeStep(n, c)
    \/ \E n \in Node, c \in Calls : WaitStep(n, c)
    \/ \E n \in Node, c \in Calls : SwitchStep(n, c)
    \/ \E n \in Node, c \in Calls : OpenStep(n, c)
    \/ \E n \in Node, c \in Calls : Expire(n, c)
    \/ \E n \in Node : Apply(n)
    \/ \E n \in Node : Restart(n)
    \/ \E n \in Node : Commit(n)
    \/ \E n \in Node, k \in 0..(MaxTerm + MaxProposal + MaxCall) : Depose(n, k)
    \/ \E n \in Node : Elect(n)

Spec == Init /\ [][Next]_vars

\* What a node and its peers do on their own.  Proposals, calls, deadlines, elections and deaths may come or not.
FairSpec ==
    /\ Spec
    /\ \A n \in Node, k \in Caller : WF_vars(Admit(n, k))
    /\ \A n \in Node, c \in Calls : WF_vars(DrainStep(n, c))
    /\ \A n \in Node, c \in Calls : WF_vars(ProposeStep(n, c))
    /\ \A n \in Node, c \in Calls : WF_vars(WaitStep(n, c))
    /\ \A n \in Node, c \in Calls : WF_vars(SwitchStep(n, c))
    /\ \A n \in Node, c \in Calls : WF_vars(OpenStep(n, c))
    /\ \A n \in Node : WF_vars(Apply(n))
    /\ \A n \in Node : WF_vars(Commit(n))

---------------------------------------------------------------------------
\* The gate opens again and again, and every caller gets an answer: 6E-2/liveness.  A proposal has its answer when it is
\* refused, or when its entry is applied, which CatchesUp demands.

GateOpens == \A n \in Node : []<>(~GateStops(n, "user"))
CallerAnswered ==
    /\ \A c \in Calls : []<>(~Active(c) \/ call[c].answer # "none")
    /\ \A n \in Node, k \in Caller : []<>(~Waiting(n, k))
=============================================================================
