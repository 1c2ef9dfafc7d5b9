package main

import (
	"context"
	"strconv"

	"example.com/swarmkit/cutcheck"
	"github.com/moby/swarmkit/v2/api"
	"github.com/moby/swarmkit/v2/manager/state/store"
)

// In Docker, `swarm update --autolock=true` changes the cluster object. Each manager watches that object, and then
// rotates its own data key. This file imitates the request and the watch. The rotation is SwarmKit's.

// rotationsLabel is the label of the cluster object that counts the requests.
const rotationsLabel = "rotations"

// RotateKey returns when the request is committed. As in Docker, the managers finish their rotations later.
func (n *node) RotateKey(ctx context.Context) error {
	return n.update(ctx, func(tx store.Tx) error {
		cluster := store.GetCluster(tx, clusterID)
		count := strconv.FormatUint(requestedRotations(cluster)+1, 10)
		cluster.Spec.Annotations.Labels = map[string]string{rotationsLabel: count}
		return store.UpdateCluster(tx, cluster)
	})
}

func (n *node) ApplyBatch(entries []cutcheck.Entry) error {
	if err := n.Node.ApplyBatch(entries); err != nil {
		return err
	}
	return n.watchCluster()
}

func (n *node) Restore(snapshot cutcheck.Entry) error {
	if err := n.Node.Restore(snapshot); err != nil {
		return err
	}
	return n.watchCluster()
}

func (n *node) watchCluster() error {
	var cluster *api.Cluster
	n.swarm.MemoryStore().View(func(tx store.ReadTx) { cluster = store.GetCluster(tx, clusterID) })
	if cluster == nil {
		return nil
	}
	return n.keys.beginRotation(requestedRotations(cluster))
}

func requestedRotations(cluster *api.Cluster) uint64 {
	count, _ := strconv.ParseUint(cluster.Spec.Annotations.Labels[rotationsLabel], 10, 64) // 0 without the label
	return count
}
