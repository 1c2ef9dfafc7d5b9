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

\* Progress properties: what must happen.  A replica that does nothing satisfies every invariant above.  These read the
\* log, and not the status that the model assigns.  With ENABLED, they demand that a step is possible, which TLC can
\* check under symmetry too.

\* What a replica must do with a committed entry.  "apply" passes the payload to the state machine.
DueDispatch(form) == CASE form \in {"empty", "none"} -> "skip" [] form = "damaged" -> "halt" [] OTHER -> "apply"

\* A replica has applied only committed entries, and no damaged one.  It can go on, and does what the next entry needs.
PayloadsApplied ==
    \A n \in Node : \E r \in {node[n]} :
        /\ r.applied <= Len(committed) /\ (r.applied > 0 => Holds(n, r.applied))
        /\ \A i \in (r.base + 1)..r.applied : log[n][i] # "damaged"
        /\ r.status = "runs" /\ r.applied < Len(committed) /\ Holds(n, r.applied + 1) =>
              /\ Dispatch(log[n][r.applied + 1], r.applied + 1, r.recorded) = DueDispatch(log[n][r.applied + 1])
              /\ ENABLED (Apply(n) /\ node'[n] # r)

\* The applied index moves by one entry, or to the end of a snapshot: one that compacts the log, or that of a peer.
\* No applied entry changes.
AppliedInOrder ==
    [][\A n \in Node : \E to \in {node'[n].applied} :
        /\ \/ to = node[n].applied
           \/ to = node[n].applied + 1 /\ Apply(n)
           \/ to > node[n].applied /\ (to = node'[n].base \/ \E m \in Node \ {n} : to = node[m].applied)
        /\ \A i \in 1..node[n].applied : i <= Len(log'[n]) /\ log'[n][i] = log[n][i]]_<<node, log>>

\* A restart meets the applied entries again (6E-2/replay-from-applied).  The leases among them, and nothing else, reach
\* the state machine a second time.  The model has no state machine, so the two rules of replay say which entries do.
ReachesItAgain(form) == ~DuplicatesDropped \/ (VolatileReapplied /\ form = "lease")
OnlyLeasesReplayed ==
    [][\A n \in Node : Restart(n) =>
        /\ node'[n].applied = node[n].applied
        /\ \A i \in (node[n].base + 1)..node[n].applied : DueDispatch(log[n][i]) = "apply" =>
              /\ Dispatch(log[n][i], i, node'[n].recorded) = "apply"
              /\ ReachesItAgain(log[n][i]) <=> log[n][i] = "lease"]_deaths

\* Every replica applies all that is committed, and a leader its whole log, unless a damaged entry has halted it.
CatchesUp ==
    \A n \in Node : []<>(node[n].status = "halted" \/ node[n].applied = Len(IF n \in leaders THEN log[n] ELSE committed))

\* The form that a proposal needs if n appends it now.
DueFormOn(n) == IF \E i \in 1..node[n].applied : log[n][i] = "cutover" THEN "sealed" ELSE "plain"

\* A leader accepts a proposal of each caller that has none in flight, in that form, unless MaxProposal stops it.
AcceptsProposals(n) ==
    Proposals(n) < MaxProposal => \A k \in Caller :
        Waiting(n, k) \/ ENABLED (Take(n, k) /\ [by |-> k, form |-> DueFormOn(n)] \in node'[n].waiting)

\* After the cutover every leader accepts writes again, once it has applied its no-op: base/leader-role.
WritesResume == \A n \in leaders : DueFormOn(n) = "sealed" /\ OwnTermApplied(n) => AcceptsProposals(n)

\* A leader appends what it has accepted.  The cutover entry may overtake only an admin proposal: the barrier drains writes.
AcceptedWritesAppended ==
    \A n \in leaders : \A w \in node[n].waiting :
        IF Pending(n) \/ w.form # DueFormOn(n) THEN ClassOf(w.by) = "admin"
        ELSE /\ ENABLED Admit(n, w.by)
             /\ ~ENABLED (Admit(n, w.by) /\ (log'[n] # Append(log[n], w.form) \/ w \in node'[n].waiting))

\* Between calls, a leader serves: it counts no write that has returned, accepts proposals, and begins the next call even
\* with writes in flight (6E-2/liveness).  A call that has drained can append a cutover entry that takes effect.
LeaderServes ==
    \A n \in leaders : OwnTermApplied(n) /\ ~Pending(n) =>
        /\ (\A c \in Calls : Active(c) => call[c].on # n) =>
              /\ InFlight(n) => node[n].waiting # {} \/ node[n].applied < Len(log[n])
              /\ AcceptsProposals(n)
              /\ \A c \in Calls : call[c].phase = "new" /\ (c = 1 \/ call[c - 1].phase # "new") =>
                    (Answers \/ DueFormOn(n) = "plain" => ENABLED (Begin(n, c) /\ call'[c].phase # "new"))
        /\ \A c \in Calls : call[c].phase = "drained" /\ call[c].on = n =>
              ENABLED (ProposeStep(n, c) /\ log'[n] = Append(log[n], "cutover"))

\* The answer that a call has, if any.  This and the next two definitions need Answers = TRUE.
AnswerGiven(c) == IF call[c].phase = "new" THEN "none" ELSE call[c].answer

\* Each answer is true of the log (repair/honest-outcomes).  A call that has ended has one, and so has the call of a
\* deposed leader.  Every cutover entry in a log is known to the call that appended it.
AnswersAreTrue ==
    /\ \A c \in Calls : call[c].phase # "new" => \E this \in {call[c]} :
          /\ this.answer = "applied" => CommittedCutover \in 1..node[this.on].applied
          /\ this.answer = "not-appended" /\ this.entry # 0 =>
                this.entry <= Len(committed) /\ committed[this.entry] = this.term /\ CommittedLog[this.entry] = "stale"
          /\ this.answer = "none" => Active(c) /\ this.on \in leaders
    /\ \A n \in Node : \A i \in DOMAIN log[n] : log[n][i] \in CutoverForms =>
          \E c \in Calls : call[c].phase # "new" /\ call[c].entry = i /\ call[c].term = terms[n][i]

\* An answer never changes, and it is "applied" unless there is a cause.  "unknown" needs an append or a crash.
\* A step of the barrier that fails the call has the same effect as a timeout, so the last line excludes those steps.
CallSucceeds ==
    [][\A c \in Calls : AnswerGiven(c)' # AnswerGiven(c) =>
        /\ AnswerGiven(c) = "none"
        /\ AnswerGiven(c)' = "unknown" => call'[c].entry # 0 \/ deaths' > deaths
        /\ AnswerGiven(c)' # "applied" => Active(c) /\ \E n \in {call[c].on} :
              \/ n \notin leaders'                                                         \* a crash, or a lost term
              \/ call[c].entry \in 1..node[n].applied /\ log[n][call[c].entry] = "stale"   \* a key rotation
              \/ Expire(n, c) /\ ~(DrainStep(n, c) \/ ProposeStep(n, c) \/ WaitStep(n, c) \/ SwitchStep(n, c) \/ OpenStep(n, c))]_call
=============================================================================
