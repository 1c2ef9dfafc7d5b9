----------------------------- MODULE Reelection -----------------------------
(***************************************************************************)
(* Barrier.cfg has two terms, so a deposed leader never leads again there. *)
(* Reelection.cfg checks the same properties with three terms, and without *)
(* crashes and key rotations.                                              *)
(***************************************************************************)
EXTENDS Barrier

\* This must be violated: a leader was deposed during its call, is elected again, and appends an encrypted write.
NeverWritesWhenReelected ==
    \A n \in leaders, c \in Calls : AnswerGiven(c) = "unknown" /\ deaths = 0 =>
        \A i \in DOMAIN log[n] : ~(log[n][i] = "sealed" /\ terms[n][i] = 3)
=============================================================================
