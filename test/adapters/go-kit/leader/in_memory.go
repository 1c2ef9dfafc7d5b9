package main

import (
	"os"

	"cutcheck/test/cutcheck"
)

// inMemory makes a store that keeps only its log and its keys on disk ("adapter own in-memory"). It applies the whole
// log again after each start, and its process exits when it refuses to start.
var inMemory = len(os.Args) > 2 && os.Args[2] == "in-memory"

var exits = map[string]string{
	"41": "kek-mismatch", "42": "log-unreadable", "43": "local-epoch-rollback", "44": "local-epoch-exhausted",
}

// rejection lets a replay give an entry the result that it first had.
type rejection struct {
	Index   uint64
	Refusal *cutcheck.Refusal
}

// reapply repeats an entry whose effect on the keys is on disk already.
func (s *store) reapply(index uint64, give cutcheck.Give) error {
	entry := s.disk.log[index-1]
	_, payload, proposed := splitProposal(entry.Data)
	if entry.Type != "normal" || !proposed {
		s.applied = index
		return nil
	}
	if cutover := s.disk.state.Cutover; cutover != 0 && index > cutover {
		var err error
		if payload, err = unseal(s.keys, payload); err != nil {
			return err
		}
	}
	s.applied = index
	if change, _ := cutcheck.ReadChange(payload); change != nil {
		// As a store does whose own key entries do not keep all of the suite's payload.
		give(s.sent(index))
	} else {
		give(payload)
		_ = s.run(nil, index, payload, nil) // a refusal is among the rejections
	}
	for _, rejected := range s.disk.state.Rejected {
		if rejected.Index == index {
			return cutcheck.Ordinary(rejected.Refusal)
		}
	}
	return nil
}
