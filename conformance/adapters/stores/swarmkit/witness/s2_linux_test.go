package witness

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// S2: a rotation replaces the key file by renames, and never fsyncs its directory. The test then undoes the renames,
// as a power loss may.
func TestKeyFileRenameNotSynced(t *testing.T) {
	directory := t.TempDir()
	keyFile := keyPaths(directory).Key
	openKeys(t, directory, nil)
	before, err := os.ReadFile(keyFile)
	must(t, err)

	count := watch(t, filepath.Dir(keyFile))
	n := startLeader(t, directory)
	n.lock(t)
	n.awaitRotation(t)
	n.stop()
	// To fsync a directory, a process must open it.
	if renames, opens := count(); renames == 0 || opens > 0 {
		t.Fatalf("expected renames and no open of the directory, got %d renames and %d opens", renames, opens)
	}

	// Control: with the renames, the node starts.
	start(t, copyOf(t, directory), unlockKey)
	if _, opens := count(); opens == 0 {
		t.Fatal("expected the watch to see the copy open the directory")
	}

	must(t, os.WriteFile(keyFile, before, 0o600))
	expectRefusal(t, directory, nil, "no decryption key for record")
}

// watch returns a function that counts the renames into a directory, and the opens of the directory itself, since its
// last call.
func watch(t *testing.T, directory string) func() (renames, opens int) {
	inotify, err := syscall.InotifyInit1(syscall.IN_NONBLOCK)
	must(t, err)
	t.Cleanup(func() { syscall.Close(inotify) })
	_, err = syscall.InotifyAddWatch(inotify, directory, syscall.IN_MOVED_TO|syscall.IN_OPEN)
	must(t, err)
	return func() (renames, opens int) {
		events := make([]byte, 1<<16)
		size, err := syscall.Read(inotify, events)
		must(t, err)
		for events = events[:size]; len(events) > 0; {
			mask, nameSize := binary.NativeEndian.Uint32(events[4:]), binary.NativeEndian.Uint32(events[12:])
			switch mask {
			case syscall.IN_MOVED_TO:
				renames++
			case syscall.IN_OPEN | syscall.IN_ISDIR:
				opens++
			}
			events = events[syscall.SizeofInotifyEvent+nameSize:]
		}
		return renames, opens
	}
}
