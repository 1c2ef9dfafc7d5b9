// Package embedded runs a NATS server in this process, without a listener, with one stream in files.
package embedded

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

const name = "LOG"

// Config has the settings key, prev_key and cipher of the block jetstream.
type Config struct {
	Key, PreviousKey string
	Cipher           server.StoreCipher
}

// Server is a running server with its client.
type Server struct {
	server *server.Server
	client jetstream.JetStream
	stream jetstream.Stream
	log    warnings
}

// StreamDirectory is where the server keeps the stream.
func StreamDirectory(directory string) string {
	return filepath.Join(directory, "jetstream", "$G", "streams", name)
}

// Start fails if the stream has files and was not recovered. The server itself only logs that, and runs on.
func Start(directory string, config Config) (*Server, error) {
	_, err := os.Stat(StreamDirectory(directory))
	first := errors.Is(err, os.ErrNotExist)
	s := &Server{}
	s.server, err = server.NewServer(&server.Options{
		DontListen: true, NoSigs: true, JetStream: true, StoreDir: directory, SyncAlways: true,
		JetStreamKey: config.Key, JetStreamOldKey: config.PreviousKey, JetStreamCipher: config.Cipher,
	})
	if err != nil {
		return nil, err
	}
	s.server.SetLogger(&s.log, false, false)
	s.server.Start()
	if err := s.connect(first); err != nil {
		s.Close()
		return nil, fmt.Errorf("%w; the server logged: %s", err, s.Warnings())
	}
	return s, nil
}

func (s *Server) connect(first bool) error {
	connection, err := nats.Connect("", nats.InProcessServer(s.server), nats.NoReconnect(), nats.Timeout(time.Minute))
	if err != nil {
		return err
	}
	if s.client, err = jetstream.New(connection, jetstream.WithDefaultTimeout(time.Minute)); err != nil {
		return err
	}
	if first {
		s.stream, err = s.client.CreateStream(context.Background(), jetstream.StreamConfig{Name: name})
		return err
	}
	s.stream, err = s.client.Stream(context.Background(), name)
	return err
}

// Append returns the sequence number of the message when the server has acknowledged it.
func (s *Server) Append(data []byte) (uint64, error) {
	ack, err := s.client.Publish(context.Background(), name, data)
	if err != nil {
		return 0, err
	}
	return ack.Sequence, nil
}

// DropBefore removes the messages before that sequence number.
func (s *Server) DropBefore(sequence uint64) error {
	return s.stream.Purge(context.Background(), jetstream.WithPurgeSequence(sequence))
}

// Messages reads the whole stream.
func (s *Server) Messages() (messages [][]byte, err error) {
	info, err := s.stream.Info(context.Background())
	if err != nil || info.State.Msgs == 0 {
		return nil, err
	}
	for sequence := info.State.FirstSeq; sequence <= info.State.LastSeq; sequence++ {
		message, err := s.stream.GetMsg(context.Background(), sequence)
		if err != nil {
			return nil, fmt.Errorf("message %d: %w; the server logged: %s", sequence, err, s.Warnings())
		}
		messages = append(messages, message.Data)
	}
	return messages, nil
}

// Close is a clean shutdown, since the server has no other way to stop.
func (s *Server) Close() error {
	if s.client != nil {
		s.client.Conn().Close()
	}
	s.server.Shutdown()
	s.server.WaitForShutdown()
	return nil
}

// Warnings returns what the server has logged as a warning or worse.
func (s *Server) Warnings() string {
	s.log.Lock()
	defer s.log.Unlock()
	return strings.Join(s.log.lines, " | ")
}

type warnings struct {
	sync.Mutex
	lines []string
}

// volatile matches what differs from run to run: a byte of ciphertext, a path, and a pair of checksums.
var volatile = regexp.MustCompile(`(?s): invalid character.*| "/[^"]*"| "[0-9a-f]*" vs "[0-9a-f]*"`)

func (w *warnings) Warnf(format string, v ...any) {
	w.Lock()
	defer w.Unlock()
	line := volatile.ReplaceAllString(fmt.Sprintf(format, v...), "")
	w.lines = append(w.lines, strings.TrimSpace(line))
}
func (w *warnings) Errorf(format string, v ...any) { w.Warnf(format, v...) }
func (w *warnings) Fatalf(format string, v ...any) { w.Warnf(format, v...) }
func (*warnings) Noticef(string, ...any)           {}
func (*warnings) Debugf(string, ...any)            {}
func (*warnings) Tracef(string, ...any)            {}
