package main

import (
	"crypto/sha256"
	"errors"
	"os"
	"path/filepath"
	"sync"

	"example.com/swarmkit/cutcheck"
	"github.com/moby/swarmkit/v2/ca"
	"github.com/moby/swarmkit/v2/manager"
)

// A manager keeps its data keys (DEKs) in the headers of its TLS key file, wrapped by the unlock key (KEK).
type keys struct {
	file     ca.KeyWriter
	dataKeys *manager.RaftDEKManager
}

// An unlockKey is one generation. The upgrade from old to new stands for `docker swarm unlock-key --rotate`.
type unlockKey byte

const (
	oldUnlockKey unlockKey = iota
	newUnlockKey
)

func (u unlockKey) derive(masterKey []byte) []byte {
	sum := sha256.Sum256(append([]byte{byte(u)}, masterKey...))
	return sum[:]
}

var rootCA = sync.OnceValues(func() (ca.RootCA, error) { return ca.CreateRootCA("cutcheck") })

// openKeys reads or creates the key file, and rewraps it if it is still under the old unlock key.
func openKeys(start cutcheck.NodeContext, generation unlockKey) (*keys, error) {
	paths := ca.NewConfigPaths(filepath.Join(start.Directory, "certificates")).Node
	kek := generation.derive(start.MasterKey)
	file, err := readKeyFile(paths, kek)
	if errors.As(err, &ca.ErrInvalidKEK{}) && generation == newUnlockKey {
		file, err = readKeyFile(paths, oldUnlockKey.derive(start.MasterKey))
	}
	firstStart := errors.Is(err, os.ErrNotExist)
	if firstStart {
		err = issueCertificate(file, start.ID)
	}
	if err != nil {
		return nil, err
	}

	k := &keys{file: file}
	if *syncKeyDirectory {
		k.file = syncedKeyFile{file}
	}
	if k.dataKeys, err = manager.NewRaftDEKManager(k.file, false); err != nil {
		return nil, err
	}
	if firstStart {
		// Assume that the first key reaches the disk. Otherwise its loss would mask every later power loss.
		return k, errors.Join(syncDirectory(filepath.Dir(paths.Key)), syncDirectory(start.Directory))
	}
	_, current := k.file.GetCurrentState()
	_, _, err = k.dataKeys.MaybeUpdateKEK(ca.KEKData{KEK: kek, Version: current.Version + 1})
	return k, err
}

func readKeyFile(paths ca.CertPaths, kek []byte) (*ca.KeyReadWriter, error) {
	file := ca.NewKeyReadWriter(paths, kek, manager.RaftDEKData{})
	_, _, err := file.Read()
	return file, err
}

func issueCertificate(file ca.KeyWriter, id string) error {
	root, err := rootCA()
	if err != nil {
		return err
	}
	_, _, err = root.IssueAndSaveNewCertificates(file, id, ca.ManagerRole, "cutcheck")
	return err
}

// beginRotation asks the main loop for a new data key, unless the key file has seen this many requests already.
// SwarmKit asks only when an unlocked swarm becomes locked. Here the swarm stays locked, so this sets the flag itself.
func (k *keys) beginRotation(requests uint64) error {
	// As in SwarmKit, the version in the key file keeps a replay of the log from rotating again.
	// The odd versions are left for the change of the unlock key.
	version := 2 * requests
	if _, kek := k.file.GetCurrentState(); kek.Version >= version {
		return nil
	}
	err := k.file.ViewAndRotateKEK(func(kek ca.KEKData, old ca.PEMKeyHeaders) (ca.KEKData, ca.PEMKeyHeaders, error) {
		headers := old.(manager.RaftDEKData)
		headers.NeedsRotation = true
		kek.Version = version
		return kek, headers, nil
	})
	if err != nil {
		return err
	}
	select {
	case k.dataKeys.RotationNotify() <- struct{}{}:
	default: // A notification is waiting already.
	}
	return nil
}
