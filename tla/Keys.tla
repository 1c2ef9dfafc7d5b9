-------------------------------- MODULE Keys --------------------------------
(***************************************************************************)
(* The raft keys, epochs and nonces of one node.  Can a nonce repeat, can  *)
(* a key be missing, and can the node always start again and come to       *)
(* write?                                                                  *)
(*                                                                         *)
(* There is one log, and all of it is committed: what a leader appends     *)
(* stands in it at once.  The node is led by others, or leads itself and   *)
(* registers.  It dies at any moment, and finds on its disk what was       *)
(* there, or an image of an earlier moment, or its store gone beside a     *)
(* sidecar that is not.                                                    *)
(*                                                                         *)
(* A nonce is (epoch, counter), under one of the raft keys: 1 is that of   *)
(* the bootstrap.  A rotation brings the next one, or returns to key 1.    *)
(*                                                                         *)
(* An entry is [f |-> its form, k |-> a key and e |-> an epoch: those that *)
(* it registers, or under which the node has sealed it, c |-> the counter  *)
(* of the nonce by which it has; 0: it has not]:                           *)
(*   "bootstrap"     key 1 becomes active, and the node is registered      *)
(*   "rotation"      key k becomes active; another node proposed it        *)
(*   "cutover"       the cutover entry of another node                     *)
(*   "empty"         the empty entry with which a term of the node begins  *)
(*   "registration"  the node registers the epoch of its load              *)
(*   "write"         a proposal of a user, taken by the node or by others  *)
(***************************************************************************)
EXTENDS Rules, Integers, Sequences

CONSTANTS
    Node,
    Form,          \* the forms of the entries that others append; "rotation-back" allows one rotation to key 1
    MaxRotation,   \* so many rotations to a new key
    MaxLog,        \* so many entries
    MaxTerm,       \* so often the node leads
    MaxDeath,      \* so often it dies
    Lost,          \* what may be lost with the process: "store", the "disk", in whose place one comes as it was before the first entry, or
                   \* "image", where that one may also be of any moment since
    RowEpoch,      \* the epoch that the bootstrap names for the node, under its raft key and its storage key
    Snapshots      \* TRUE: the node may fetch keys, and catch up by a snapshot

VARIABLES
    node,          \* node[n]: what the node keeps on its disk and in its memory
    image,         \* image[n]: what is put back: an image of its disk, as it is when the node has been started from it
    log,
    deaths

vars == <<node, image, log, deaths>>

Key == 1..(MaxRotation + 1)
Never == -1        \* the epoch of a key that is not there, and of a row that is not
Highest(S) == CHOOSE e \in S : \A d \in S : d <= e
Later(i, j) == IF i > j THEN i ELSE j

Fresh ==
    [ applied |-> 0,
      \* The store: the applied index that it has, what the log begins behind, the mark of the rows, and the rows of this node by key
      stored |-> 0, base |-> 0, mark |-> 0, row |-> [k \in Key |-> Never],
      \* The sidecar: its applied index, the active key, the epochs of the keys that it holds, the recorded cutover, and the epoch of the storage key
      index |-> 0, active |-> 0, held |-> [k \in Key |-> Never], recorded |-> None, storage |-> Never,
      \* The load: its epoch, that of the load before that had a key, the nonces that it has counted, the keys under which it is registered, and
      \* whether its epoch was compared with all rows
      epoch |-> 0, before |-> Never, counted |-> 0, registered |-> {}, compared |-> FALSE,
      \* The key that was active when the previous process ended
      keyBefore |-> 0,
      \* A running install: the last step that is done, or 0 if none runs, and whether step 5 has activated a key
      step |-> 0, activated |-> FALSE,
      leads |-> FALSE, wraps |-> FALSE, status |-> "runs" ]

---------------------------------------------------------------------------
\* What the log says

Stands(form, to) == \E i \in 1..to : log[i].f = form
Last(forms, to) == IF \E i \in 1..to : log[i].f \in forms THEN Highest({i \in 1..to : log[i].f \in forms}) ELSE 0

LeaveSidecar == {"bootstrap", "rotation", "cutover"}
EncryptionEntries == LeaveSidecar \union {"registration"}
ActiveAt(to) == IF to = 0 THEN 0 ELSE log[Last({"bootstrap", "rotation"}, to)].k
KeysOfLog == {log[i].k : i \in 1..Len(log)} \ {0}

\* This node's row for a key, on a leader that has applied the whole log.
LeadersRow(k) ==
    LET own == {i \in 1..Len(log) : log[i].f \in {"bootstrap", "registration"} /\ log[i].k = k}
    IN Highest({Never} \union {log[i].e : i \in own})

\* The key that opens an entry; 0: it is plain.  Others seal what stands above the cutover.
SealedUnder(i) ==
    CASE log[i].c # 0 -> log[i].k
      [] log[i].c = 0 /\ log[i].f \in {"empty", "registration"} -> 0
      [] OTHER -> IF Stands("cutover", i - 1) THEN ActiveAt(i - 1) ELSE 0

---------------------------------------------------------------------------
\* The node

\* During an install, a node does nothing else, but it may crash.
Ready(r) == r.status = "runs" /\ r.step = 0

OwnTermApplied(r) == r.applied >= Last({"empty"}, Len(log))

\* The part that seals is told the cutover and the active key: a row of exactly the epoch of the load may register it.
ToldKey(r) ==
    IF r.recorded # None /\ r.row[r.active] = r.epoch /\ CountsAsRegistered(r.compared) THEN [r EXCEPT !.registered = @ \union {r.active}] ELSE r

\* The epoch that a bootstrap writes for a key: repair/fresh-epoch-at-start, 2.
BootstrapWrites(before) == IF before = Never THEN 0 ELSE BootstrapEpoch(before)

\* What an entry makes of the sidecar: base/apply-bootstrap, base/apply-rotation, 6E-1/cutover-recorded.
SidecarAfter(r, i) ==
    LET e == log[i]
        marked == [r EXCEPT !.index = Later(@, i)]
        \* The entry names the key that the log has made active, and the sidecar may not know of it.
        form == IF JudgedKey(r.active, ActiveAt(i)) = ActiveAt(i) THEN "cutover" ELSE "stale"
    IN IF e.f \notin LeaveSidecar \/ DoneBefore(i, r.index) THEN r
       ELSE CASE e.f = "bootstrap" -> [marked EXCEPT !.active = 1, !.held[1] = BootstrapWrites(@), !.storage = BootstrapWrites(@)]
              [] e.f = "rotation" -> [marked EXCEPT !.active = e.k, !.held[e.k] = r.epoch]
              [] e.f = "cutover" -> [marked EXCEPT !.recorded = RecordedAfter(form, i, @)]

\* The rows that an entry registers for this node, by key: base/registration-cases.
Registers(r, i) == IF log[i].f \in {"bootstrap", "registration"} /\ ~DoneBefore(i, r.mark) THEN {log[i].k} ELSE {}

\* The first entry of a term was applied, and with it every row there is: repair/fresh-epoch, 2.
Compared(r) ==
    LET above == {k \in Key : r.row[k] # Never /\ RaisesEpoch(r.row[k], r.epoch, k \in r.registered)}
        raised == Highest({r.row[k] : k \in above} \union {r.held[r.active]}) + 1
    IN IF above = {} THEN [r EXCEPT !.compared = TRUE]
       ELSE [r EXCEPT !.compared = TRUE, !.epoch = raised, !.held[r.active] = raised, !.counted = 0, !.registered = {}]

AppliedTo(r, i) ==
    LET e == log[i]
        moved == [r EXCEPT !.applied = i, !.stored = IF MovesApplied(e.f \in EncryptionEntries) THEN i ELSE @,
                           !.mark = IF e.f \in EncryptionEntries THEN Later(@, i) ELSE @,
                           !.row = [k \in Key |-> IF k \in Registers(r, i) THEN Later(@[k], e.e) ELSE @[k]]]
    IN CASE e.f \in {"bootstrap", "rotation"} -> IF e.f = "rotation" THEN ToldKey(moved) ELSE moved
         [] e.f = "cutover" -> IF r.recorded = None THEN moved ELSE [ToldKey(moved) EXCEPT !.wraps = SwitchAfterApply(@)]
         [] e.f = "registration" -> IF e.e = r.epoch /\ CountsAsRegistered(r.compared) THEN [moved EXCEPT !.registered = @ \union {e.k}] ELSE moved
         [] e.f = "write" -> moved
         [] e.f = "empty" -> IF r.leads /\ i = Last({"empty"}, Len(log)) THEN Compared(moved) ELSE moved

Apply(n) ==
    LET r == node[n]
        i == r.applied + 1
        halted == [r EXCEPT !.status = "halted", !.leads = FALSE]
    IN /\ Ready(r)
       /\ i <= Len(log)
       /\ node' = [node EXCEPT ![n] =
            \* It does not open.
            IF log[i].f # "empty" /\ MustUnwrap(i, r.recorded) /\ (SealedUnder(i) = 0 \/ r.held[SealedUnder(i)] = Never) THEN halted
            \* Another bootstrap than the one that made the active keys.
            ELSE IF log[i].f = "bootstrap" /\ ~DoneBefore(i, r.index) /\ r.active \notin {0, 1} THEN halted
            \* A registration behind the row.  What the entry has made of the sidecar before stays.
            ELSE IF \E k \in Registers(r, i) : log[i].e < r.row[k] THEN [SidecarAfter(r, i) EXCEPT !.status = "halted", !.leads = FALSE]
            ELSE AppliedTo(SidecarAfter(r, i), i)]
       /\ UNCHANGED <<image, log, deaths>>

---------------------------------------------------------------------------
\* The node installs a snapshot of the whole log.  The numbers are the steps of repair/snapshot-adoption.

AdoptsKeys == SnapNeedsKeys /\ SnapBringsSidecar

\* 1 and 2: the leader is correct, so only an old snapshot would be refused.  A design that does not adopt the
\* snapshot's keys sends none to a node before its bootstrap.
GetsSnapshot(r) == Snapshots /\ Ready(r) /\ ~r.leads /\ r.applied < Len(log) /\ (r.active = 0 => AdoptsKeys)

\* 3: the node refuses the snapshot if it lacks a key that the log has ever made active.
LacksKey(r) == SnapNeedsKeys /\ \E k \in KeysOfLog : r.held[k] = Never

\* It then adds the missing keys to its sidecar, each with the epoch of its row, and activates none: repair/keys-first.
FetchKeys(n) ==
    /\ GetsSnapshot(node[n]) /\ LacksKey(node[n])
    /\ node' = [node EXCEPT
          ![n].held = [k \in Key |-> IF k \in KeysOfLog /\ @[k] = Never THEN Later(LeadersRow(k), 0) ELSE @[k]],
          ![n].storage = IF @ = Never THEN RowEpoch ELSE @]
    /\ UNCHANGED <<image, log, deaths>>

\* The least epoch of a key that step 5 activates: the sidecar's epoch of the key that was active.
InheritedEpoch(r) == IF r.active = 0 THEN 0 ELSE r.held[r.active]

\* The override `InheritedEpoch <- ProcessEpoch` gives step 5 of version 0.13.0.  It repeats an epoch, because a start
\* that finishes an install has no epoch yet.
ProcessEpoch(r) == r.epoch

\* 5: the sidecar gets what the entries would have written, and an index that covers the snapshot: repair/watermark.
WithSidecar(r) ==
    LET keyIndex == Last(LeaveSidecar, Len(log))
        key == ActiveAt(Len(log))
        adopts == AdoptsKeys /\ r.index < keyIndex
        activates == adopts /\ key # r.active
    IN [r EXCEPT !.step = 5, !.activated = activates,
                 !.recorded = CutoverAfterInstall(@, Last({"cutover"}, Len(log))),
                 !.index = IndexBeforeCut(IF adopts THEN keyIndex ELSE @, Len(log)),
                 !.active = IF activates THEN key ELSE @,
                 !.held[key] = IF activates THEN Later(@ + 1, InheritedEpoch(r)) ELSE @,
                 \* The storage key is never rotated, so it is activated only with the node's first raft key.
                 !.storage = IF activates /\ r.active = 0 THEN @ + 1 ELSE @]

\* 6: the log is discarded.
WithoutLog(r) == [r EXCEPT !.step = 6, !.base = Len(log)]

\* 7: one batch replaces the store, and removes the copy of step 4.
WithStore(r) ==
    [r EXCEPT !.step = 7, !.applied = Len(log), !.stored = Len(log), !.mark = Last(EncryptionEntries, Len(log)),
              !.row = [k \in Key |-> LeadersRow(k)]]

\* 8: the process sets its wrap switch, and takes the epoch of a key that step 5 has activated.
WithMemory(r) ==
    LET done == [r EXCEPT !.step = 0, !.activated = FALSE, !.wraps = SwitchAfterInstall(@, r.recorded)]
    IN IF r.activated /\ r.held[r.active] # r.epoch
       THEN [done EXCEPT !.epoch = r.held[r.active], !.counted = 0, !.registered = {}, !.compared = FALSE]
       ELSE done

After(n, step) == node[n].status = "runs" /\ node[n].step = step
Becomes(n, r) == node' = [node EXCEPT ![n] = r] /\ UNCHANGED <<image, log, deaths>>

Install4Copy(n) == GetsSnapshot(node[n]) /\ ~LacksKey(node[n]) /\ Becomes(n, [node[n] EXCEPT !.step = 4])
Install5Sidecar(n) == After(n, 4) /\ Becomes(n, WithSidecar(node[n]))
Install6Log(n) == After(n, 5) /\ Becomes(n, WithoutLog(node[n]))
Install7Store(n) == After(n, 6) /\ Becomes(n, WithStore(node[n]))
Install8Memory(n) == After(n, 7) /\ \E r \in {WithMemory(node[n])} : Becomes(n, ToldKey(r))

Install(n) == Install4Copy(n) \/ Install5Sidecar(n) \/ Install6Log(n) \/ Install7Store(n) \/ Install8Memory(n)

\* A start that finds the copy continues with step 5.  The crash has taken the epoch that was in memory.
InstallFinished(r) == IF r.step \in 4..6 THEN WithStore(WithoutLog(WithSidecar([r EXCEPT !.epoch = 0]))) ELSE r

---------------------------------------------------------------------------
\* The node starts, and leads

\* The epoch that a start takes: above the one in the sidecar, and above a row of its own that is not below: repair/fresh-epoch-at-start, 3.
RaisedAbove(epoch, row) == IF row # Never /\ RaisesEpoch(row, epoch + 1, FALSE) THEN row + 1 ELSE epoch + 1

\* The row of the storage key, which the bootstrap alone has written.
StorageRow(r) == IF r.row[1] = Never THEN Never ELSE RowEpoch

\* What a start makes of what is on the disk: base/start, 6E-3/start-up-order.
\* `old` is the node at its crash, and `r` is the same node with an interrupted install finished.
StartedFrom(old, r) ==
    LET raises == r.active # 0 /\ RaftEpochRaisedAtStart(r.recorded)
        epoch == IF raises THEN RaisedAbove(r.held[r.active], r.row[r.active]) ELSE 0
        storage == IF r.active # 0 /\ StartRaisesEpochs THEN RaisedAbove(r.storage, StorageRow(r)) ELSE r.storage
        \* The guards of the epochs: of the storage key before and behind the raise, of the raft key behind it once a cutover is recorded.
        rollback == /\ r.active # 0 /\ StartRaisesEpochs
                    /\ \/ RowRefusesStart(StorageRow(r), r.storage) \/ storage <= StorageRow(r)
                       \/ r.recorded # None /\ epoch <= r.row[r.active]
        \* The guard of the lag cannot read what the sidecar has not seen.  Where it can, it finds no change of keys.
        blind == r.index # 0 /\ r.index < r.base
    IN IF rollback \/ blind \/ (SidecarInPlace /\ old.index < Last(LeaveSidecar, old.mark))
       THEN [old EXCEPT !.status = "refused", !.leads = FALSE]
       ELSE [r EXCEPT !.applied = r.stored, !.held = IF raises THEN [@ EXCEPT ![r.active] = epoch] ELSE @, !.storage = storage,
                      !.before = IF old.active = 0 THEN Never ELSE old.epoch, !.keyBefore = old.active,
                      !.epoch = epoch, !.counted = 0, !.registered = {}, !.compared = FALSE,
                      !.step = 0, !.activated = FALSE, !.leads = FALSE, !.wraps = SwitchAtStart(r.recorded)]

Started(r) == StartedFrom(r, r)

\* No image is put back after the last death, so states need not differ in it.
CountDeath ==
    /\ deaths' = deaths + 1
    /\ image' = IF deaths' = MaxDeath THEN [n \in Node |-> Fresh] ELSE image
    /\ UNCHANGED log

\* The process crashes, possibly between two steps of an install.
Restart(n) ==
    /\ node[n].status = "runs"
    /\ deaths < MaxDeath
    /\ \E r \in {InstallFinished(node[n])} : node' = [node EXCEPT ![n] = StartedFrom(@, r)]
    /\ CountDeath

\* The store is gone, and is built anew from the log beside the sidecar that was there.
LoseStore(n) ==
    /\ "store" \in Lost
    /\ Ready(node[n])
    /\ node[n].base = 0 /\ node[n].applied > 0
    /\ deaths < MaxDeath
    /\ node' = [node EXCEPT ![n] = Started([@ EXCEPT !.stored = 0, !.mark = 0, !.row = Fresh.row])]
    /\ CountDeath

\* A row of its own that the comparison has not seen, and that names a later epoch, raises this one once more: repair/fresh-epoch, 5.
RaisedLater(r) ==
    LET row == r.row[r.active]
        raised == Later(row, r.held[r.active]) + 1
    IN IF row > r.epoch /\ RaisesEpoch(row, r.epoch, FALSE)
       THEN [r EXCEPT !.epoch = raised, !.held[r.active] = raised, !.counted = 0, !.registered = {}, !.compared = TRUE] ELSE r

\* The leader registers its load under the active key: repair/fresh-epoch, 1 and 4.  It asks once.
Register(n) ==
    LET r == node[n]
    IN /\ Ready(r) /\ r.leads /\ r.active # 0
       /\ MayWrapInTerm(OwnTermApplied(r)) /\ MayAppendKeyEntry(OwnTermApplied(r))
       /\ MayAppendBehind(\E i \in (r.applied + 1)..Len(log) : log[i].f = "cutover")
       /\ Len(log) < MaxLog
       /\ r.active \notin r.registered /\ Last({"registration"}, Len(log)) <= r.applied
       /\ LET raised == RaisedLater(r)
              counted == IF r.wraps THEN raised.counted + 1 ELSE 0
          IN /\ PassesTrial(r.row[r.active], raised.epoch)
             /\ log' = Append(log, [f |-> "registration", k |-> r.active, e |-> raised.epoch, c |-> counted])
             /\ node' = [node EXCEPT ![n] = [raised EXCEPT !.counted = counted]]
       /\ UNCHANGED <<image, deaths>>

\* A leader that wraps, and whose load is registered.
MayWrite(r) == r.leads /\ r.wraps /\ MayWrapInTerm(OwnTermApplied(r)) /\ r.active \in r.registered

\* It takes a write: 6E-2/writer-registered.
Write(n) ==
    LET r == node[n]
    IN /\ Ready(r) /\ MayWrite(r)
       /\ r.applied = Len(log) /\ Len(log) < MaxLog
       /\ log' = Append(log, [f |-> "write", k |-> r.active, e |-> r.epoch, c |-> r.counted + 1])
       /\ node' = [node EXCEPT ![n].counted = @ + 1]
       /\ UNCHANGED <<image, deaths>>

---------------------------------------------------------------------------
\* Environment

\* The node leads.  It has all of the log, and begins its term behind it.
Elect(n) ==
    /\ Ready(node[n]) /\ ~node[n].leads
    /\ Len(log) < MaxLog
    /\ Len(SelectSeq(log, LAMBDA e : e.f = "empty")) < MaxTerm
    /\ log' = Append(log, [f |-> "empty", k |-> 0, e |-> 0, c |-> 0])
    /\ node' = [node EXCEPT ![n].leads = TRUE]
    /\ UNCHANGED <<image, deaths>>

Bootstrap == [f |-> "bootstrap", k |-> 1, e |-> RowEpoch, c |-> 0]
RotationTo(k) == [f |-> "rotation", k |-> k, e |-> 0, c |-> 0]

\* Another node leads, and appends, each form once, and a rotation for each key.  The same bootstrap may come again, where it finds what the first one
\* has left (repair/refuse-before-append).
Deliver(form) ==
    /\ Len(log) < MaxLog
    /\ \A n \in Node : Ready(node[n])
    /\ CASE form = "bootstrap" -> Len(log) = 1
         [] form = "rotation" -> Highest(KeysOfLog) <= MaxRotation
         [] form = "rotation-back" -> KeysOfLog # {1} /\ \A i \in 1..Len(log) : log[i] # RotationTo(1)
         [] OTHER -> ~Stands(form, Len(log))
    /\ log' = Append(log, CASE form = "bootstrap" -> Bootstrap
                            [] form = "rotation" -> RotationTo(Highest(KeysOfLog) + 1)
                            [] form = "rotation-back" -> RotationTo(1)
                            [] OTHER -> [f |-> form, k |-> 0, e |-> 0, c |-> 0])
    /\ node' = [n \in Node |-> [node[n] EXCEPT !.leads = FALSE]]
    /\ UNCHANGED <<image, deaths>>

\* An image is taken of the disk, when the node has come to the end of the log.
TakeImage(n) ==
    /\ "image" \in Lost /\ deaths < MaxDeath
    /\ Ready(node[n]) /\ node[n].active # 0 /\ node[n].applied = Len(log)
    /\ image[n] = Fresh
    /\ image' = [image EXCEPT ![n] = Started(node[n])]
    /\ UNCHANGED <<node, log, deaths>>

\* It is put in the place of the disk, and the node starts from it.
PutBack(n) ==
    /\ Lost \intersect {"disk", "image"} # {}
    /\ Ready(node[n])
    /\ deaths < MaxDeath
    /\ node' = [node EXCEPT ![n] = image[n]]
    /\ CountDeath

Init ==
    /\ node = [n \in Node |-> Fresh]
    /\ image = [n \in Node |-> Fresh]
    /\ log = <<Bootstrap>>
    /\ deaths = 0

Next ==
    \/ \E n \in Node : Apply(n)
    \/ \E n \in Node : Restart(n)
    \/ \E n \in Node : LoseStore(n)
    \/ \E n \in Node : Register(n)
    \/ \E n \in Node : Write(n)
    \/ \E n \in Node : Elect(n)
    \/ \E form \in Form : Deliver(form)
    \/ \E n \in Node : TakeImage(n)
    \/ \E n \in Node : PutBack(n)
    \/ \E n \in Node : FetchKeys(n)
    \/ \E n \in Node : Install(n)

Spec == Init /\ [][Next]_vars

\* Where the node has stopped, the search may end.
Sound == \A n \in Node : node[n].status = "runs"

---------------------------------------------------------------------------
\* What must hold: spec/repair/invariants.md, and spec/repair/fresh-epoch.md

\* No two entries were ever sealed by the node under one key with one nonce.
NonceOnce == \A i \in 1..Len(log), j \in 1..Len(log) : i < j /\ log[i].c # 0 /\ log[j].c # 0 => <<log[i].k, log[i].e, log[i].c>> # <<log[j].k, log[j].e, log[j].c>>

\* A load that has a key has an epoch that the load before it did not have.
FreshEpoch == \A n \in Node : node[n].epoch > node[n].before

\* What FreshEpoch prevents: a process has the very key and epoch with which the previous one ended.
EpochNotReused == \A n \in Node : <<node[n].active, node[n].epoch>> # <<node[n].keyBefore, node[n].before>>

\* The sidecar's active key is the log's, whether entries or a snapshot have brought it.
KeyFollowsLog == \A n \in Node : node[n].active = ActiveAt(node[n].index)

I2_NoHalt == \A n \in Node : node[n].status = "runs"

\* What opens the next entry is there.
I9_KeyPresent ==
    \A n \in Node : LET i == node[n].applied + 1
                    IN i <= Len(log) => (SealedUnder(i) # 0 => node[n].held[SealedUnder(i)] # Never)

\* No entry halts the node that it has applied before.
I10_ReplayTotal == \A n \in Node : node[n].status = "halted" => node[n].applied + 1 > Later(node[n].index, node[n].mark)

---------------------------------------------------------------------------
\* Situations that have to come up

\* A leader comes to write behind the cutover after its process has died; and two loads of one node have sealed.
NeverWritesAgain == \A n \in Node : deaths > 0 => ~MayWrite(node[n])
NeverTwoLoadsSeal == \A i \in 1..Len(log), j \in 1..Len(log) : log[i].c # 0 /\ log[j].c # 0 => log[i].e = log[j].e

\* An install replaces the active key by another one.
NeverInstallsAnotherKey == [][\A n \in Node : Install(n) => node[n].active \in {0, node'[n].active}]_vars

---------------------------------------------------------------------------
\* Whoever leads behind the cutover comes to write, while it leads and there is room: repair/ok-means-writable

FairSpec == Spec /\ \A n \in Node : WF_vars(Apply(n)) /\ WF_vars(Register(n))
LeaderWrites == \A n \in Node : (node[n].leads /\ node[n].wraps) ~> (MayWrite(node[n]) \/ ~node[n].leads \/ Len(log) = MaxLog)
=============================================================================
