package main

import (
	"context"
	"strings"

	"example.com/store/cutcheck"
)

func init() {
	options := cutcheck.Options{LateLeadership: true, DropsProposals: true, ForwardsWrites: true, ReadIndex: true}
	stores["forwards"] = variant(options, func(s *store) cutcheck.Node { return forwarding{s} })
}

// forwarding is correct, and sends each write to the leader.
type forwarding struct{ *store }

func (f forwarding) Write(ctx context.Context, key, value string) error {
	_, err := f.raft.CallLeader(ctx, []byte(key+"="+value))
	return err
}

func (f forwarding) OnCall(ctx context.Context, request []byte) ([]byte, error) {
	key, value, _ := strings.Cut(string(request), "=")
	return nil, f.store.Write(ctx, key, value)
}
