package node

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/store/engine"
	"github.com/assay-chaos/assay/store/replica"
)

// A write that is stamped before its arrival loses to one that another node acknowledged in between.
func TestWriteThatJoinsAStalledBatchIsNotBackdated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := DefaultConfig()
		cfg.Peers = []string{"127.0.0.1:1"}
		cfg.N, cfg.R, cfg.W = 1, 1, 1
		cfg.Stamps = replica.WallClock
		cfg = cfg.withDefaults()
		storage, err := engine.Open("data", engine.Options{FS: vfs.NewMem()})
		require.NoError(t, err)
		defer storage.Close()
		core, err := replica.New(cfg.Core(), 1, storage)
		require.NoError(t, err)
		l := newLoop(core, storage, &roster{}, slog.Default())

		// The channel is unbuffered, so the batch stalls until the test receives the first reply.
		replies := make(chan replica.Reply)
		put := call{request: replica.Request{Op: replica.Put, Key: "k", Value: []byte("v")}, answer: replies}
		l.calls <- put
		go l.more()
		time.Sleep(time.Second) // in virtual time

		arrival := time.Now()
		l.calls <- put
		<-replies
		reply := <-replies
		synctest.Wait()

		require.Nil(t, reply.Err)
		require.Equal(t, arrival.UnixNano(), reply.Stamp.Counter)
	})
}
