------------------------------ MODULE Cutover ------------------------------
(***************************************************************************)
(* The whole cutover: several replicas, their terms and elections, and     *)
(* logs that are replicated, truncated and committed while a leader runs   *)
(* the barrier.  Does a replica ever halt, or feed sealed bytes to its     *)
(* state machine?                                                          *)
(*                                                                         *)
(* The commit index of a node is not part of the state: a node applies a   *)
(* committed entry whenever it likes, which is when it has heard of it.    *)
(***************************************************************************)
EXTENDS Invariants, TLC

CONSTANTS
    MaxTerm,       \* the highest term
    Snapshots,     \* TRUE: a leader may send a snapshot
    StepsDown,     \* TRUE: a leader may hear of a higher term and keep its log
    TailLost,      \* TRUE: a crash may take the end of a log, which was not synced
    Data           \* "new", or "6E-1": what a cluster has left on its disks that ran the first milestone alone, and has cut over

ASSUME {Snapshots, StepsDown, TailLost} \subseteq BOOLEAN /\ Data \in {"new", "6E-1"}

\* Nodes may be exchanged: nothing distinguishes one.
Exchangeable == Permutations(Node)

vars == <<leaders, node, terms, log, call, committed, deaths>>

Majority == (Cardinality(Node) \div 2) + 1
Quorums == {q \in SUBSET Node : Cardinality(q) = Majority}

LastTerm(n) == IF terms[n] = <<>> THEN 1 ELSE terms[n][Len(terms[n])]
MaxOf(S) == CHOOSE m \in S : \A x \in S : x <= m

\* Two logs with an entry of the same term at an index are the same up to there.
HasSame(a, b, i) == i <= Len(a) /\ a[i] = b[i]

\* So many entries of b, from the beginning, stand in a too.
Match(a, b) ==
    IF b = <<>> THEN 0
    ELSE IF HasSame(a, b, Len(b)) THEN Len(b)
    ELSE CHOOSE i \in 0..(Len(b) - 1) : (i = 0 \/ HasSame(a, b, i)) /\ ~HasSame(a, b, i + 1)

\* The first milestone alone has recorded N, and went on writing plain (hole H25).
Closed == [Fresh EXCEPT !.applied = 2, !.recorded = 1, !.status = "closed"]

Init ==
    /\ IF Data = "new" THEN \E l \in Node : leaders = {l} ELSE leaders = {}
    /\ node = [n \in Node |-> IF Data = "new" THEN Fresh ELSE Closed]
    /\ terms = [n \in Node |-> IF Data = "new" THEN <<>> ELSE <<1, 1>>]
    /\ log = [n \in Node |-> IF Data = "new" THEN <<>> ELSE <<"cutover", "plain">>]
    /\ committed = IF Data = "new" THEN <<>> ELSE <<1, 1>>
    /\ call = [c \in Calls |-> NoCall]
    /\ deaths = 0

\* Where a replica has halted or lost something, the search may end.
Sound == \A n \in Node : node[n].status \in {"runs", "closed", "refused"}

---------------------------------------------------------------------------
\* Environment: elections, replication, commit

UpToDate(n, other) ==
    LET last == LastTerm(n)
        known == LastTerm(other)
    IN last > known \/ (last = known /\ Len(log[n]) >= Len(log[other]))

Elect(n, q) ==
    /\ node[n].term < MaxTerm
    /\ n \notin leaders
    /\ node[n].status = "runs"
    /\ \A v \in q \ {n} : node[v].status = "runs" /\ UpToDate(n, v)
    /\ \E t \in {MaxOf({node[v].term : v \in q}) + 1} :
          /\ t <= MaxTerm
          /\ node' = [m \in Node |-> IF m = n THEN [node[n] EXCEPT !.term = t] ELSE IF m \in q THEN [Deposed(m) EXCEPT !.term = t] ELSE node[m]]
          /\ log' = [log EXCEPT ![n] = Append(@, "empty")]
          /\ terms' = [terms EXCEPT ![n] = Append(@, t)]
    /\ leaders' = (leaders \ q) \union {n}
    /\ call' = EndCalls(q, "term-lost")
    /\ UNCHANGED <<committed, deaths>>

\* One entry goes from a leader to another node, and whatever stood there in another term is gone.
Replicate ==
    \E l \in leaders : \E m \in Node \ {l} :
        /\ node[m].status = "runs"
        /\ node[l].term >= node[m].term
        /\ \E at \in {Match(terms[l], terms[m])} :
              /\ at < Len(log[l])
              /\ log' = [log EXCEPT ![m] = SubSeq(log[l], 1, at + 1)]
              /\ terms' = [terms EXCEPT ![m] = SubSeq(terms[l], 1, at + 1)]
        /\ node' = [node EXCEPT ![m] = [Deposed(m) EXCEPT !.term = node[l].term]]
        /\ leaders' = leaders \ {m}
        /\ call' = EndCalls({m}, "term-lost")
        /\ UNCHANGED <<committed, deaths>>

\* A leader commits what a majority of its term has, if the last of it is of its term.
Committable(l) ==
    LET term == node[l].term
    IN {i \in (Len(committed) + 1)..Len(log[l]) :
            /\ terms[l][i] = term
            /\ Cardinality({m \in Node : node[m].term = term /\ Len(log[m]) >= i /\ terms[m][i] = term}) >= Majority}

Commit ==
    \E l \in leaders :
        /\ Len(committed) < Len(log[l])
        /\ \E able \in {Committable(l)} :
              /\ able # {}
              /\ committed' = committed \o SubSeq(terms[l], Len(committed) + 1, MaxOf(able))
        /\ UNCHANGED <<leaders, node, terms, log, call, deaths>>

\* A leader hears of a higher term, whoever leads there, and follows.  Its log stays, also what it alone has.
StepDown ==
    StepsDown /\ \E l \in leaders : \E m \in Node \ {l} :
        /\ node[m].term > node[l].term
        /\ node' = [node EXCEPT ![l] = [Deposed(l) EXCEPT !.term = node[m].term]]
        /\ leaders' = leaders \ {l}
        /\ call' = EndCalls({l}, "term-lost")
        /\ UNCHANGED <<terms, log, committed, deaths>>

\* So much of its log a node has synced at least: it says that it has an entry only after the sync, and nothing is committed or applied before.
Synced(n) == MaxOf({0, node[n].applied} \union {i \in DOMAIN committed : HasSame(terms[n], committed, i)})

\* A crash that takes what was not synced.
LoseTail(n) ==
    /\ TailLost
    /\ deaths < MaxDeath
    /\ node[n].status = "runs"
    /\ \E last \in Synced(n)..(Len(log[n]) - 1) :
          /\ log' = [log EXCEPT ![n] = SubSeq(@, 1, last)]
          /\ terms' = [terms EXCEPT ![n] = SubSeq(@, 1, last)]
          /\ node' = [node EXCEPT ![n] = Started(@, SubSeq(log[n], 1, last))]
    /\ leaders' = leaders \ {n}
    /\ call' = StartedCalls(n)
    /\ deaths' = deaths + 1
    /\ UNCHANGED committed

---------------------------------------------------------------------------
\* A snapshot of a leader that has recorded N reaches a node that lacks what is in it.  Below N the entries come to the same.

Install ==
    \E l \in leaders : Snapshots /\ node[l].recorded # None /\ \E m \in Node \ {l} :
        /\ node[l].applied > node[m].applied
        /\ node[l].term >= node[m].term
        /\ ~HasSame(terms[m], terms[l], node[l].applied)
        /\ MayInstall(m, node[l])
        /\ node' = [node EXCEPT ![m] = [Installed(m, node[l]) EXCEPT !.term = node[l].term]]
        /\ log' = [log EXCEPT ![m] = SubSeq(log[l], 1, node[l].applied)]
        /\ terms' = [terms EXCEPT ![m] = SubSeq(terms[l], 1, node[l].applied)]
        /\ leaders' = leaders \ {m}
        /\ call' = EndCalls({m}, "term-lost")
        /\ UNCHANGED <<committed, deaths>>

Next ==
    \/ \E n \in Node, k \in Caller : Take(n, k)
    \/ \E n \in Node, k \in Caller : Admit(n, k)
    \/ \E n \in Node, c \in Calls : Begin(n, c)
    \/ \E c \in Calls : DrainStep(call[c].on, c)
    \/ \E c \in Calls : ProposeStep(call[c].on, c)
    \/ \E c \in CallsBehindAppend : WaitStep(call[c].on, c)
    \/ \E c \in CallsBehindAppend : SwitchStep(call[c].on, c)
    \/ \E c \in CallsBehindAppend : OpenStep(call[c].on, c)
    \/ \E c \in Calls : Expire(call[c].on, c)
    \/ \E n \in Node : Apply(n)
    \/ \E n \in Node : Restart(n)
    \/ \E n \in Node : CrashInApply(n)
    \/ Install
    \/ \E q \in Quorums : \E n \in q : Elect(n, q)
    \/ Replicate
    \/ Commit
    \/ StepDown
    \/ \E n \in Node : LoseTail(n)

Spec == Init /\ [][Next]_vars

---------------------------------------------------------------------------
\* What Raft promises, and everything above builds on

TypeOK ==
    /\ leaders \subseteq Node
    /\ \A n \in Node :
          /\ Len(log[n]) = Len(terms[n]) /\ \A i \in DOMAIN terms[n] : terms[n][i] \in 1..MaxTerm
          /\ node[n].term \in 0..MaxTerm /\ node[n].applied \in 0..Len(log[n]) /\ node[n].recorded \in 0..Len(log[n])
          /\ node[n].wraps \in BOOLEAN
          /\ node[n].status \in {"runs", "closed", "refused", "halted", "fed", "lost", "twice", "forgot"}
    /\ \A i \in DOMAIN committed : committed[i] \in 1..MaxTerm
    /\ deaths \in 0..MaxDeath

ElectionSafety == \A l \in leaders, m \in leaders : node[l].term = node[m].term => l = m

\* Two logs with an entry of the same term at an index are the same up to there.
LogMatching ==
    \A n \in Node, m \in Node : \A i \in 1..Len(log[n]) : HasSame(terms[m], terms[n], i) =>
        log[n][i] = log[m][i] /\ (i = 1 \/ terms[n][i - 1] = terms[m][i - 1])

\* A leader of a later term than the last committed entry has all that is committed.
LeaderCompleteness ==
    committed # <<>> => \A l \in leaders : node[l].term > committed[Len(committed)] => HasSame(terms[l], committed, Len(committed))

\* A majority keeps what is committed.
CommittedStays == committed # <<>> => Cardinality({n \in Node : HasSame(terms[n], committed, Len(committed))}) >= Majority

---------------------------------------------------------------------------
\* Situations that have to come up: each of these has to be found wrong.

NeverSealedApplied == \A n \in Node : \A i \in 1..node[n].applied : log[n][i] # "sealed"
\* One replica has applied a plaintext write below N, and an encrypted one above it.
NeverPlainAndSealed == \A n \in Node : ~({"plain", "sealed"} \subseteq {log[n][i] : i \in 1..node[n].applied})
NeverLeadsBehindCutover == \A n \in Node : ~(n \in leaders /\ node[n].term > 1 /\ Pending(n))
\* By their places: two entries at different indices, or at one index in different terms.
NeverTwoCutoverEntries ==
    \A n \in Node, m \in Node : \A i \in 1..Len(log[n]), j \in 1..Len(log[m]) :
        log[n][i] = "cutover" /\ log[m][j] = "cutover" => i = j /\ terms[n][i] = terms[m][j]
\* Of a step: more is applied at once than the log had.
NeverSnapshotAcross == [][\A n \in Node : ~(Len(log[n]) < node'[n].applied /\ node[n].recorded = None /\ node'[n].recorded # None)]_vars
\* Where it stands, another entry is committed.
NeverOvertaken == \A n \in Node : \A i \in 1..Len(log[n]) : log[n][i] = "cutover" /\ i <= Len(committed) => terms[n][i] = committed[i]
=============================================================================
