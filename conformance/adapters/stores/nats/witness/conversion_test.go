package witness

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"example.com/nats/embedded"
)

const block = "msgs/1.blk"

// J1: a block is encrypted in place. After a kill, the server starts without the messages of that block.
func TestKillLosesBlock(t *testing.T) {
	directory := createStream(t, "enable", written)
	killAtWrite(t, directory, "enable", block)
	expectMessages(t, directory, changes["enable"].to, 0)

	// Control: without the kill, nothing is lost.
	expectMessages(t, createStream(t, "enable", written), changes["enable"].to, written)
}

// J2: meta.key, meta.inf and meta.sum are replaced one by one. In between, no configuration recovers the stream.
// A change of key or cipher removes meta.key before it converts the first block, so its window is the whole conversion.
func TestKillLosesStream(t *testing.T) {
	for file, affected := range map[string][]string{
		"msgs/1.key.tmp": {"cipher", "key"},
		"meta.inf.tmp":   {"enable", "cipher", "key"},
		"meta.sum.tmp":   {"enable", "cipher", "key"},
	} {
		for _, change := range affected {
			t.Run(change+"/"+file, func(t *testing.T) {
				directory := createStream(t, change, written)
				killAtWrite(t, directory, change, file)
				expectNoStream(t, directory, changes[change].to, "stream not found")
				expectNoStream(t, directory, changes[change].from, "stream not found")
			})
		}
	}
}

// J3: the converted block is truncated and written, and not synced, despite sync_interval: always.
// The test then empties the block by hand, as a power loss may.
func TestConvertedBlockNotSynced(t *testing.T) {
	for change := range changes {
		t.Run(change, func(t *testing.T) {
			directory := createStream(t, change, written)
			trace, err := convert(directory, change, block)
			must(t, err)
			_, after, rewritten := strings.Cut(trace, "O_TRUNC")
			if !rewritten || strings.Contains(after, "sync(") || strings.Contains(after, "O_SYNC") {
				t.Fatalf("expected a rewrite without a sync, got %s", trace)
			}

			// Control: while the page cache has the block, nothing is lost.
			cached := t.TempDir()
			must(t, os.CopyFS(cached, os.DirFS(directory)))
			expectMessages(t, cached, changes[change].to, written)

			must(t, os.Truncate(filepath.Join(embedded.StreamDirectory(directory), block), 0))
			expectMessages(t, directory, changes[change].to, 0)
		})
	}
}

// J4: without any crash, a stream that never had a message is missing after a change of key or cipher.
func TestEmptyStreamNotConverted(t *testing.T) {
	for _, change := range []string{"cipher", "key"} {
		t.Run(change, func(t *testing.T) {
			directory := createStream(t, change, 0)
			expectNoStream(t, directory, changes[change].to, "corrupt state file")

			// The old configuration still recovers it.
			expectMessages(t, directory, changes[change].from, 0)
		})
	}
}
