package experiment

import (
	"context"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/assay-chaos/assay/internal/run/clientcheck"
)

func TestConcurrentRunsShareOneClientCheck(t *testing.T) {
	var log clientLog
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	assert.NoError(t, log.of(clientUse{}).once(cancelled, cancelled.Err), "an interrupted check does not count")

	checks := 0
	check := func() error {
		checks++
		return clientcheck.ErrClient
	}
	var runs sync.WaitGroup
	for range 4 {
		runs.Go(func() { assert.ErrorIs(t, log.of(clientUse{}).once(t.Context(), check), clientcheck.ErrClient) })
	}
	runs.Wait()
	assert.Equal(t, 1, checks)
	assert.NoError(t, log.of(clientUse{setting: "other"}).known())
}
