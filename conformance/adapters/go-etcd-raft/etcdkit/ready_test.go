package etcdkit

import (
	"testing"

	"go.etcd.io/raft/v3"
)

// batchSizes counts the committed entries in each Ready since the last look.
func (s *suite) batchSizes() (sizes []int) {
	for _, rd := range s.store.takeReadys() {
		if len(rd.CommittedEntries) > 0 {
			sizes = append(sizes, len(rd.CommittedEntries))
		}
	}
	return sizes
}

func TestOneReadyHasAllEntriesOfAnApplyOrAReplay(t *testing.T) {
	for noBatches, sizes := range map[bool][]int{false: {3}, true: {1, 1, 1}} {
		s := newFollower(t, habits{noBatches: noBatches})
		s.append(1, "normal", "a", "", "c", "not committed")
		s.apply(3, `"applied":"3"`)
		s.expect(s.batchSizes(), sizes)
		s.restart(`"ok"`)
		s.expect(s.batchSizes(), sizes)
	}
}

func TestABatchEndsWhereTheRequestEnds(t *testing.T) {
	s := newFollower(t, habits{})
	s.append(1, "normal", "a", "b", "c", "d")
	s.ask("commit", `{"to":"4"}`, `"ok"`)
	s.ask("apply", `{"step":true}`, `"applied":"1"`)
	s.ask("apply", `{"to":"3"}`, `"applied":"3"`)
	s.expect(s.batchSizes(), []int{1, 2})
	s.expect(hardStateOf(s.store.raft.BasicStatus()).commit, uint64(4))
}

func TestALoopThatChangesAStoredEntryFails(t *testing.T) {
	changesFirst := func(_ *store, rd raft.Ready) {
		if len(rd.CommittedEntries) > 0 {
			rd.CommittedEntries[0].Data[0]++
		}
	}
	for _, noBatches := range []bool{false, true} {
		s := newFollower(t, habits{noBatches: noBatches, beforeAdvance: changesFirst})
		s.append(1, "normal", "a", "b")
		s.apply(2, `"fault"`, "has changed entry 1")
		s.restart(`"fault"`, "has changed entry 1")
	}
}

func TestAStepDownRaisesTheTerm(t *testing.T) {
	for noBatches, saved := range map[bool]hardState{false: {term: 5}, true: {term: 2, vote: 1}} {
		s := newLeader(t, habits{noBatches: noBatches})
		s.ask("role", `{"is":"follower","term":"5"}`, `"ok"`)
		s.expect(s.savedHardState(), saved)
	}
}

// newLeaderOf has applied these membership changes, and has not committed its no-op.
func newLeaderOf(t *testing.T, h habits, changes ...string) *suite {
	s := newFollower(t, h)
	s.append(1, "conf-change", changes...)
	s.apply(len(changes), `"ok"`)
	s.ask("role", `{"is":"leader","term":"2"}`, `"ok"`)
	return s
}

func TestASingleVoterAnswersReadIndexAtOnce(t *testing.T) {
	for noBatches, states := range map[bool][]raft.ReadState{false: {{Index: 1, RequestCtx: []byte("a")}}, true: nil} {
		s := newLeaderOf(t, habits{noBatches: noBatches}, addNode(1))
		s.readIndex("a")
		s.expect(s.readStates(), states)
	}
}

func TestATransferShowsUntilTheNextHasReady(t *testing.T) {
	s := newLeaderOf(t, habits{}, addNode(1), addNode(7))
	transfer := func(to uint64) (transferee uint64) {
		s.store.inLoop(func() {
			s.store.raft.TransferLeader(to)
			transferee = s.store.raft.BasicStatus().LeadTransferee
			if transferee != raft.None && s.store.raft.Propose(nil) != raft.ErrProposalDropped {
				t.Error("expected the transfer to drop a proposal")
			}
		})
		return transferee
	}
	s.expect([]uint64{transfer(7), transfer(1), transfer(8)}, []uint64{7, raft.None, raft.None})
	s.propose("a")
	s.admit("t1", 4, "a")
	s.ask("role", `{"is":"follower"}`, `"ok"`)
	s.expect(transfer(7), raft.None)
}
