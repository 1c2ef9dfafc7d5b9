package cutcheck

// Replay is for a store whose Open replays its log, for example because its start-up guards run afterwards. Pass each
// entry through one of its methods, in log order, so that the suite sees what the state machine got. If the replay
// ends below the applied index, the kit gives the remaining applied entries to the store's Again.
//
// Replay only entries that were applied before: where your store persists a commit index, persist the applied index.
//
// Each method returns the error of its function, or nil for an Ordinary one. After an error, stop the replay. If Open
// then fails, the start is refused. If it returns the store, the replica has halted before that entry.
type Replay struct {
	server  *server
	node    *node
	results []Applied
	last    uint64 // the index of the last entry that was passed; 0: none
	broken  error  // an error that has no reason, which fails the start
}

// Apply replays an entry above the durable applied index. Its function does what Store.Apply does.
func (r *Replay) Apply(index uint64, apply func(Give) error) error {
	return r.entry(index, false, apply)
}

// Again replays an entry at or below that index. Its function does what the method Again of a store does.
func (r *Replay) Again(index uint64, again func(Give) error) error {
	return r.entry(index, true, again)
}

// AppliedBeforeHalt returns the last index that the node applied, if an apply has halted it since its previous start,
// and otherwise 0. A store that saves its commit index only after a Batch must replay up to here.
func (r *Replay) AppliedBeforeHalt() uint64 { return r.node.past.appliedBeforeHalt() }

func (r *Replay) entry(index uint64, isAgain bool, run func(Give) error) (cause error) {
	r.last, r.node.next = index, index
	result, err := r.server.applyNext(r.node, isAgain, func(give Give) error {
		cause = run(give)
		return cause
	})
	if stopped, is := err.(*halt); is {
		r.node.waits = stopped
		return cause
	} else if err != nil {
		r.broken = err
		return err
	}
	if result.Index > 0 {
		r.results = append(r.results, result)
	}
	return nil
}

// replayInMemory applies again what was applied before the start, for a state machine that is only in memory.
func (s *server) replayInMemory(n *node, to uint64) (results []Applied, err error) {
	for n.next <= to {
		result, err := s.one(n)
		if n.waits, _ = err.(*halt); n.waits != nil {
			return results, nil
		} else if err != nil {
			return results, err
		}
		if result.Outcome == "apply" {
			result.Outcome = "reapply"
			results = append(results, result)
		}
	}
	return results, nil
}
