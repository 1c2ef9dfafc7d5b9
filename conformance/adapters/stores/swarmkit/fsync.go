package main

import (
	"os"
	"path/filepath"

	"github.com/moby/swarmkit/v2/ca"
)

// syncedKeyFile adds the directory fsync that SwarmKit leaves out. It confirms the cause of finding S2, and lets a run
// show what S2 would mask.
type syncedKeyFile struct{ ca.KeyWriter }

func (f syncedKeyFile) ViewAndUpdateHeaders(change func(ca.PEMKeyHeaders) (ca.PEMKeyHeaders, error)) error {
	if err := f.KeyWriter.ViewAndUpdateHeaders(change); err != nil {
		return err
	}
	return syncDirectory(filepath.Dir(f.Target()))
}

func (f syncedKeyFile) ViewAndRotateKEK(
	change func(ca.KEKData, ca.PEMKeyHeaders) (ca.KEKData, ca.PEMKeyHeaders, error),
) error {
	if err := f.KeyWriter.ViewAndRotateKEK(change); err != nil {
		return err
	}
	return syncDirectory(filepath.Dir(f.Target()))
}

func syncDirectory(path string) error {
	directory, err := os.Open(path)
	if err != nil {
		return err
	}
	defer directory.Close()
	return directory.Sync()
}
