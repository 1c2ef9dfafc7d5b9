package etcdkit

import (
	"reflect"
	"testing"

	cutcheck "cutcheck/adapters/go-kit"
	"go.etcd.io/raft/v3"
)

func TestHasTheMethodsOfTheLibrary(t *testing.T) {
	library := reflect.ValueOf(&raft.RawNode{})
	for i := range library.NumMethod() {
		name, signature := library.Type().Method(i).Name, library.Method(i).Type()
		ours := reflect.ValueOf(&RawNode{}).MethodByName(name)
		if name != "Bootstrap" && (!ours.IsValid() || ours.Type() != signature) {
			t.Errorf("expected %s %v", name, signature)
		}
	}
}

func TestApplyReportsWhatTheStateMachineDid(t *testing.T) {
	asksEarly := func(s *store, _ raft.Ready) { s.raft.HasReady() }
	for _, h := range []habits{{}, {takesOne: true}, {noBatches: true}, {noHasReady: true}, {beforeAdvance: asksEarly}} {
		s := newFollower(t, h)
		s.append(1, "normal", "", "a", "invalid")
		s.apply(3, `{"index":"1","outcome":"skip"}`, `{"index":"2","outcome":"apply"}`, `"refused":["request-invalid"]`)
		s.expect(s.savedHardState(), hardState{term: 1, commit: 3})
	}
}

func TestTheEndOfTheLoopIsAHalt(t *testing.T) {
	for _, h := range []habits{{}, {noBatches: true}} {
		s := newFollower(t, h)
		s.append(1, "normal", "a", "halt", "c")
		s.apply(3, `"halted"`, `"index":"2"`, "raft-unwrap-failed")

		// The replay ends just before that entry, so the node starts, and the suite may replace the entry.
		s.restart(`"results":[{"index":"1","outcome":"apply"}]`)
		s.expect(s.savedHardState().commit, uint64(1))
		s.append(2, "normal", "b")
		s.apply(2, `"applied":"2"`)
	}
}

func TestALeaderThatHaltsAnswersItsProposals(t *testing.T) {
	s := newLeader(t, habits{})
	s.propose("halt")
	s.propose("held")
	s.admit("t1", 2, "halt")
	s.apply(2, `"halted"`)
	s.ask("state", `{}`, `"state":"unknown","ticket":"t1"`, `"state":"lost","ticket":"t2"`)
}

func TestRolesReachReadyAndStatus(t *testing.T) {
	s := newLeader(t, habits{})
	leader := raft.SoftState{Lead: 1, RaftState: raft.StateLeader}
	rd := s.onlyReady()
	s.expect(rd.SoftState, &leader)
	s.expect(decodeHardState(rd.HardState), hardState{term: 2, vote: 1})
	s.expect([]any{len(rd.Entries), rd.Entries[0].Data, rd.MustSync}, []any{1, []byte(nil), true})
	s.expect(s.store.raft.BasicStatus().SoftState, leader)

	s.propose("a")
	s.admit("t1", 2, "a")
	rd = s.onlyReady()
	s.expect([]bool{rd.SoftState == nil, raft.IsEmptyHardState(rd.HardState)}, []bool{true, true})

	s.ask("role", `{"is":"follower"}`, `"ok"`)
	s.expect(s.onlyReady().SoftState, &raft.SoftState{RaftState: raft.StateFollower})
	s.expect(s.store.raft.BasicStatus().RaftState, raft.StateFollower)
}

func (s *suite) readIndex(request string) {
	s.expect(s.store.InLoop(func() { s.store.raft.ReadIndex([]byte(request)) }, nil), nil)
}

func (s *suite) readStates() (states []raft.ReadState) {
	s.expect(s.store.InLoop(nil, nil), nil) // an answer that is queued comes before this step
	for _, rd := range s.store.takeReadys() {
		states = append(states, rd.ReadStates...)
	}
	return states
}

func TestReadIndexWaitsForTheNoOp(t *testing.T) {
	s := newLeader(t, habits{})
	s.readIndex("early")
	s.expect(len(s.readStates()), 0)
	s.apply(1, `"ok"`)
	s.expect(s.readStates(), []raft.ReadState{{Index: 1, RequestCtx: []byte("early")}})
}

func TestReadIndexIsDroppedWithoutTheLeadership(t *testing.T) {
	s := newLeader(t, habits{})
	s.readIndex("of an earlier term")
	s.ask("role", `{"is":"follower"}`, `"ok"`)
	s.readIndex("of a follower")
	s.ask("role", `{"is":"leader","term":"3"}`, `"ok"`)
	s.apply(2, `"ok"`)
	s.expect(len(s.readStates()), 0)
}

// addNode is a ConfChange that adds this voter.
func addNode(id byte) string { return string([]byte{0x10, 0, 0x18, id}) }

func TestTheLibraryComputesMembershipChanges(t *testing.T) {
	s := newFollower(t, habits{})
	s.append(1, "conf-change", addNode(1), addNode(7))
	s.apply(2, `{"index":"2","outcome":"skip"}`)
	s.expect(s.store.raft.Status().Config.Voters.IDs(), map[uint64]struct{}{1: {}, 7: {}})

	s.ask("snapshot.install", `{"index":"5","term":"1","data":""}`, `"ok"`)
	members, _ := membersOf(s.disk.storage)
	s.expect(members.Voters, []uint64{1, 7})
}

func TestASnapshotDeposesTheLeaderAndBringsItsCommitIndex(t *testing.T) {
	s := newLeader(t, habits{})
	s.store.takeReadys()
	s.ask("snapshot.install", `{"index":"5","term":"3","data":"ab"}`, `"applied":"5"`)
	rd := s.store.takeReadys()[0]
	s.expect([]any{snapshotIndexOf(rd), rd.Snapshot.Data}, []any{uint64(5), []byte{0xab}})
	s.expect(rd.SoftState, &raft.SoftState{RaftState: raft.StateFollower})
	s.expect(decodeHardState(rd.HardState), hardState{term: 3, commit: 5})

	s.ask("snapshot.install", `{"index":"5","term":"3","data":"ab"}`, "snapshot-old")
	s.append(6, "normal", "a")
	s.apply(6, `"results":[{"index":"6","outcome":"apply"}]`)
}

func TestAStartReplaysUpToTheSavedCommitIndex(t *testing.T) {
	s := newFollower(t, habits{})
	s.append(1, "normal", "a", "", "invalid", "not applied")
	s.apply(3, `"ok"`)
	s.disk.flushed = 1
	s.restart(`"results":[{"index":"1","outcome":"reapply"},{"index":"2","outcome":"skip"},` +
		`{"index":"3","outcome":"apply","refused":["request-invalid"]}]`)
	s.ask("state", `{}`, `"applied":"3"`)
}

func TestAHaltInTheReplayIsReportedByTheNextApply(t *testing.T) {
	s := newFollower(t, habits{})
	s.append(1, "normal", "a", "halt")
	_ = s.disk.storage.SetHardState(hardState{term: 1, commit: 2}.encode())
	s.restart(`"results":[{"index":"1","outcome":"apply"}]`)
	s.apply(2, `"halted"`, `"index":"2"`)
}

func TestAProposalReachesTheLoopOnlyWhenItIsAdmitted(t *testing.T) {
	s := newLeader(t, habits{})
	for _, payload := range []string{"a", "b", "forbidden", "dropped", "cancelled"} {
		s.propose(payload)
	}
	s.ask("admit", `{"ticket":"t3"}`, "form-not-due")
	s.ask("drop", `{"ticket":"t4"}`, `"ok"`)
	s.ask("cancel", `{"ticket":"t5"}`, `"ok"`)
	s.admit("t2", 2, "b")
	s.admit("t1", 3, "a")
	s.ask("state", `{}`, `"last":"3"`, "heard-by-the-loop")
}

func TestAProposalInABufferIsNotTakenForTheNext(t *testing.T) {
	s := newLeader(t, habits{leavesAtOnce: true})
	s.propose("a")
	s.propose("b")
	s.admit("t1", 2, "a")
	s.admit("t2", 3, "b")
}

func TestAnUnsupportedCallStopsTheLoop(t *testing.T) {
	for text, call := range map[string]func(*store){
		"RawNode.Propose outside Hold": func(s *store) { _ = s.raft.Propose([]byte("a")) },
		"a proposal through Step":      func(s *store) { _ = s.raft.Step(proposalMessage(1)) },
		"batched proposals":            func(s *store) { _ = s.raft.Step(proposalMessage(2)) },
		"an apply outside the loop":    func(s *store) { s.Give([]byte("a")) },
		"Begin(1) out of order":        func(s *store) { s.Begin(1) },
		"support Ready before":         func(s *store) { _, _ = s.raft.Ready(), s.raft.Ready() },
	} {
		t.Run(text, func(t *testing.T) {
			s := newLeader(t, habits{})
			s.propose("a")
			s.admit("t1", 2, "a")
			s.apply(2, `"ok"`)
			s.store.inLoop(func() { call(s.store) })
			s.expectError(s.store.InLoop(nil, nil), text)
		})
	}
}

func TestAnUnsupportedSetUpFails(t *testing.T) {
	async := func(config *raft.Config) { config.AsyncStorageWrites = true }
	newSuite(t, habits{configure: async}).open(`"fault"`, "does not support AsyncStorageWrites")

	s := newFollower(t, habits{skipsReplay: true})
	s.ask("role", `{"is":"leader","term":"2"}`, `"fault"`, "expected Open to call Replay")

	loop := s.store.loop
	s.expect(loop.Library.Bootstrap([]raft.Peer{{ID: 1}}), nil)
	_, _, err := New(cutcheck.Start{}, loop)
	s.expectError(err, "does not support RawNode.Bootstrap")

	loop.Wake = nil
	_, _, err = New(cutcheck.Start{}, loop)
	s.expectError(err, "expected Loop.Wake")
}
