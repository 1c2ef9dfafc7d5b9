// Package witness shows the findings without cutcheck, on a single server. A test passes while its bug exists.
// Each starts the server at least twice after the damage, to show whether it recovers.
package witness

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"example.com/nats/embedded"
	"github.com/nats-io/nats-server/v2/server"
)

// written is the number of acknowledged messages in the stream.
const written = 10

// changes has the configuration before and after a restart.
var changes = map[string]struct{ from, to embedded.Config }{
	"enable": {embedded.Config{}, embedded.Config{Key: "new"}},
	"cipher": {embedded.Config{Key: "new", Cipher: server.AES}, embedded.Config{Key: "new", Cipher: server.ChaCha}},
	"key":    {embedded.Config{Key: "old"}, embedded.Config{Key: "new", PreviousKey: "old"}},
}

// TestMain is also the child process, which starts a server in the new configuration.
func TestMain(m *testing.M) {
	if directory := os.Getenv("CONVERT"); directory != "" {
		if _, err := embedded.Start(directory, changes[os.Getenv("CHANGE")].to); err != nil {
			panic(err)
		}
		return
	}
	m.Run()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// createStream returns the directory of a stopped server, in the configuration before the change.
func createStream(t *testing.T, change string, messages int) string {
	directory := t.TempDir()
	s, err := embedded.Start(directory, changes[change].from)
	must(t, err)
	for range messages {
		_, err := s.Append([]byte("acknowledged"))
		must(t, err)
	}
	must(t, s.Close())
	return directory
}

// convert runs the child under strace, and returns its system calls on one file of the stream.
func convert(directory, change, file string, options ...string) (string, error) {
	options = append(options, "-f", "-P", filepath.Join(embedded.StreamDirectory(directory), file), os.Args[0])
	child := exec.Command("strace", options...)
	child.Env = append(os.Environ(), "CONVERT="+directory, "CHANGE="+change)
	trace, err := child.CombinedOutput()
	return string(trace), err
}

// killAtWrite has strace send SIGKILL to the converting server as it enters its first write to the file.
func killAtWrite(t *testing.T, directory, change, file string) {
	t.Helper()
	trace, err := convert(directory, change, file, "-e", "inject=write:signal=KILL")
	if !strings.Contains(trace, "killed by SIGKILL") {
		t.Fatalf("expected a kill at a write to %s, got %v: %s", file, err, trace)
	}
}

// expectMessages starts the server twice, and counts the messages of the stream.
func expectMessages(t *testing.T, directory string, config embedded.Config, expected int) {
	t.Helper()
	for range 2 {
		s, err := embedded.Start(directory, config)
		must(t, err)
		messages, err := s.Messages()
		must(t, err)
		must(t, s.Close())
		if len(messages) != expected {
			t.Fatalf("expected %d messages, got %d", expected, len(messages))
		}
		t.Logf("%d messages; warnings: %q", len(messages), s.Warnings())
	}
}

// expectNoStream starts the server twice, and looks for the message in the error and in the server's warnings.
func expectNoStream(t *testing.T, directory string, config embedded.Config, message string) {
	t.Helper()
	for range 2 {
		_, err := embedded.Start(directory, config)
		if err == nil || !strings.Contains(err.Error(), message) {
			t.Fatalf("expected the stream to be missing with %q, got %v", message, err)
		}
	}
}
