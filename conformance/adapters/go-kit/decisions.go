package cutcheck

// Decisions says what the store decides itself. The kit decides the rest in its place, and declares so: the report
// then marks those checks, since they say nothing about the store.
type Decisions struct {
	// Log: Append gets every append of the suite. The store refuses a gap and a change of a committed entry, and skips
	// the entries that it has (base/log-append). It must be a Committer.
	Log bool
	// Halts: a halted store still gets the requests, and refuses them (base/halted-replica). It must be a Committer.
	// Without it, the kit refuses them after a failed Apply, after a failed write in Append or in an install, and after
	// any other failed operation, such as a compaction, if State then reports Halted.
	Halts bool
	// Outcomes: the errors of Propose and Cutover say what became of the entry, and Transfer refuses on a follower.
	//
	//	nil                      it is applied
	//	wraps Ordinary(err)      it is applied, and the state machine refused it
	//	wraps ErrUnknown         it may still be applied
	//	any other error          it will never be applied
	Outcomes bool
}

// Committer is a Store that learns the commit index. It refuses an index beyond its log, and ignores a lower one.
type Committer interface {
	Commit(index uint64) error
}

// hasRaceDetector says that this program was built with -race. The suite reads the reports from stderr.
var hasRaceDetector bool

// kit lists what the kit answers in place of the store.
func (s *server) kit() *HelloKit {
	kit := &HelloKit{Name: "Go kit", RaceDetector: &hasRaceDetector}
	if !s.Decides.Log {
		kit.Reasons = append(kit.Reasons, "log-gap", "log-committed", "commit-beyond-log")
		kit.Clauses = append(kit.Clauses, "base/log-append")
	}
	if !s.Decides.Halts {
		kit.Reasons = append(kit.Reasons, "replica-halted")
		kit.Clauses = append(kit.Clauses, "base/halted-replica")
	}
	if !s.Leads {
		return kit
	}
	// Terms and the no-op belong to the Raft core, which the kit replaces.
	kit.Reasons = append(kit.Reasons, "term-old")
	kit.Operations = append(kit.Operations, "role")
	if !s.Decides.Outcomes {
		kit.Reasons = append(kit.Reasons, "call-expired")
		kit.Clauses = append(kit.Clauses, "6E-2/proposal-resolved-once", "repair/honest-outcomes")
	}
	if !s.Decides.Outcomes || !s.Decides.Halts {
		kit.Clauses = append(kit.Clauses, "base/leader-role")
	}
	return kit
}

// refusesAsHalted says whether the kit refuses a request because the node has halted.
func (s *server) refusesAsHalted(n *node) bool { return n.halted != nil && !s.Decides.Halts }
