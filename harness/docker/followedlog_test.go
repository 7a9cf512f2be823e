//go:build !wasip1

package docker

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/docker/docker/pkg/stdcopy"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/domain/logline"
)

// The engine keeps three lines.
func TestFollowedLogSurvivesRotation(t *testing.T) {
	oldest := make(chan int, 1)
	e := mockEngine(t, map[string]http.HandlerFunc{"/containers/a/logs": func(w http.ResponseWriter, _ *http.Request) {
		first := <-oldest
		for i := first; i < first+3; i++ {
			fmt.Fprintf(stdcopy.NewStdWriter(w, stdcopy.Stdout), "1970-01-01T00:00:0%dZ %d\n", i, i)
		}
	}})
	log := &followedLog{engine: e, id: "a"}

	oldest <- 1
	require.NoError(t, log.update(t.Context()))
	oldest <- 3
	text, err := log.read(t.Context())
	require.NoError(t, err)
	require.Equal(t, "1\n2\n3\n4\n5\n", string(logline.Strip(text)))

	oldest <- 7
	_, err = log.read(t.Context())
	require.ErrorContains(t, err, "rotated")
}
