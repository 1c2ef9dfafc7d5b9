----------------------------- MODULE Invariants -----------------------------
(***************************************************************************)
(* What must hold after every step, whatever the design: the invariants of *)
(* spec/repair/invariants.md, each under its number and the name of its    *)
(* clause.  I9 is a matter of keys, and stands in the model of that name.  *)
(*                                                                         *)
(* I5, I8, I11 and I12 restate rules: a design without the rule breaks     *)
(* them before anything has happened.  The others are what comes out.      *)
(***************************************************************************)
EXTENDS Replica

\* Does a log hold the committed entry of this index?
Holds(n, i) == i <= Len(log[n]) /\ terms[n][i] = committed[i]

\* The committed entries, from any replica that has them all.  By log matching this prefix is the same whichever node CHOOSE
\* picks.  SYMMETRY is sound only for that reason: the uncommitted tails differ, so nothing may read them.
CommittedLog == SubSeq(log[CHOOSE n \in Node : committed = <<>> \/ Holds(n, Len(committed))], 1, Len(committed))

\* N, by what is committed.
CommittedCutover == FirstCutover(CommittedLog)

\* Of what is committed, only what stands above N is sealed, and all of it.
I1_SealMatchesIndex ==
    LET entries == CommittedLog
        N == FirstCutover(entries)
    IN \A i \in DOMAIN committed :
        /\ entries[i] = "plain" => N = None \/ i < N
        /\ entries[i] = "sealed" => N # None /\ i > N

\* A replica halts before an entry that was damaged on its disk, and before no other.
I2_NoHalt == \A n \in Node : node[n].status = "halted" => (node[n].applied < Len(log[n]) /\ log[n][node[n].applied + 1] = "damaged")

\* What two replicas have applied, they have dispatched alike.
I3_SameMode ==
    \A n \in Node : node[n].recorded # None => \A m \in Node : node[m].recorded # node[n].recorded =>
        \A i \in DOMAIN committed : i <= node[n].applied /\ i <= node[m].applied => MustUnwrap(i, node[n].recorded) = MustUnwrap(i, node[m].recorded)

I4_OneCutoverEntry ==
    LET entries == CommittedLog
        N == FirstCutover(entries)
    IN \A i \in DOMAIN committed : entries[i] = "cutover" => i = N

I5_AppendBehindNone ==
    \A n \in leaders :
        \A i \in (node[n].applied + 1)..Len(log[n]) : log[n][i] \in {"cutover", "stale"} =>
            \A j \in (i + 1)..Len(log[n]) : terms[n][j] = node[n].term => log[n][j] = "empty"

I6_CutoverWriteOnce == \A n \in Node : node[n].recorded # None => node[n].recorded = CommittedCutover

\* A snapshot at S carries N exactly if S is N or above.
I7_SnapshotCarriesCutover ==
    LET N == CommittedCutover
    IN \A n \in Node : SnapshotCutover(node[n].recorded, node[n].applied) = IF N <= node[n].applied THEN N ELSE None

\* Who has applied a cutover entry wraps, and nobody wraps without one in the log.
I8_AppliedMeansSealing ==
    LET N == CommittedCutover
    IN \A n \in Node : IF node[n].wraps THEN Has(n, 1, "cutover") ELSE N = None \/ node[n].applied < N

\* Replay from any cut is total, and comes to the same.
I10_ReplayTotal == \A n \in Node : node[n].status \notin {"refused", "twice", "forgot"}

\* A leader that has answered "applied" wraps, and takes writes: they pass its gate, and have the form in which it appends them.
I11_OkMeansWritable ==
    \A n \in Node, c \in Calls :
        call[c].phase # "new" /\ call[c].answer = "applied" /\ call[c].on = n /\ n \in leaders /\ node[n].term = call[c].term =>
            /\ node[n].wraps
            /\ ~GateStops(n, "user")
            /\ FormIsDue(FormAtAcceptance(node[n].wraps), node[n].recorded)

\* Where a caller was told "not appended", no entry of its call ever has an effect.  One without effect may be committed.
I12_NoMeansNever ==
    \A c \in Calls : call[c].phase # "new" /\ call[c].answer = "not-appended" /\ call[c].entry # 0 =>
        ~(call[c].entry <= Len(committed) /\ committed[call[c].entry] = call[c].term /\ CommittedLog[call[c].entry] # "stale")

\* No sealed bytes reach a state machine, and nothing is lost.
I13_NoSealedBytes == \A n \in Node : node[n].status \notin {"fed", "lost"}
=============================================================================
