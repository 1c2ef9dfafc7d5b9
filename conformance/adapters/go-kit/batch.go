package cutcheck

// A Batch is the committed entries that one request of the suite applies.
type Batch struct {
	Last  uint64          // 0 if the kit applies a single entry
	Ended <-chan struct{} // closed when the kit applies no more of them
}

// Batch returns the batch of the current entry. Call it only in Apply and Again.
func (r *Raft) Batch() Batch { return r.node.batch }

// applyBatch applies entries up to an index, or until there is one result. It returns the results before an error too.
func (s *server) applyBatch(n *node, to uint64, one bool) ([]Applied, error) {
	if !one {
		ended := make(chan struct{})
		n.batch = Batch{Last: to, Ended: ended}
		defer func() {
			n.batch = Batch{}
			close(ended)
		}()
	}
	results := []Applied{}
	for n.next <= to && !(one && len(results) > 0) {
		result, err := s.one(n)
		if err != nil {
			return results, err
		}
		if result.Index > 0 {
			results = append(results, result)
		}
		s.resolve(n) // a caller that waited for this entry learns of it before the next one
	}
	return results, nil
}
