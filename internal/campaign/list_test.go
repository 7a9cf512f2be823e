package campaign

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestConcurrentUpdatesLoseNothing(t *testing.T) {
	const campaigns = 8
	dir, errs := t.TempDir(), make(chan error, campaigns)
	for range campaigns {
		go func() { errs <- UpdateList(dir, func(all []Known) []Known { return append(all, Known{}) }) }()
	}
	for range campaigns {
		require.NoError(t, <-errs)
	}
	all, err := ReadList(dir)
	require.NoError(t, err)
	require.Len(t, all, campaigns)
}
