package main

import (
	"context"

	"github.com/moby/swarmkit/v2/api"
	"github.com/moby/swarmkit/v2/manager/state/raft"
	"github.com/moby/swarmkit/v2/manager/state/store"
)

const clusterID = "cluster"

// Write stores the value as a Docker secret.
func (n *node) Write(ctx context.Context, key, value string) error {
	return n.update(ctx, func(tx store.Tx) error {
		if secret := store.GetSecret(tx, key); secret != nil {
			secret.Spec.Data = []byte(value)
			return store.UpdateSecret(tx, secret)
		}
		spec := api.SecretSpec{Annotations: api.Annotations{Name: key}, Data: []byte(value)}
		return store.CreateSecret(tx, &api.Secret{ID: key, Spec: spec})
	})
}

func (n *node) Read(key string) (value string, found bool, err error) {
	n.swarm.MemoryStore().View(func(tx store.ReadTx) {
		if secret := store.GetSecret(tx, key); secret != nil {
			value, found = string(secret.Spec.Data), true
		}
	})
	return value, found, nil
}

// update replicates one transaction. SwarmKit's Update takes no context, so it goes on when the client gives up.
func (n *node) update(ctx context.Context, change func(store.Tx) error) error {
	done := make(chan error, 1)
	go func() {
		done <- n.swarm.MemoryStore().Update(func(tx store.Tx) error {
			if store.GetCluster(tx, clusterID) == nil {
				if err := store.CreateCluster(tx, newCluster()); err != nil {
					return err
				}
			}
			return change(tx)
		})
	}()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// newCluster is the object from which the main loop reads its snapshot interval. The first transaction creates it.
func newCluster() *api.Cluster {
	config := raft.DefaultRaftConfig()
	config.SnapshotInterval = *snapshotInterval
	spec := api.ClusterSpec{Annotations: api.Annotations{Name: store.DefaultClusterName}, Raft: config}
	return &api.Cluster{ID: clusterID, Spec: spec}
}
