package nightly

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/campaign"
)

func TestAnAcceptanceNeedsTheListOfFailures(t *testing.T) {
	for want, listed := range map[string][]campaign.Known{
		"failing.json) is missing": nil,
		"did not occur":            {{Label: "old"}},
	} {
		n := newNight(config(t))
		n.know(listed)
		n.accepted = []acceptance{{Failure: "old"}}
		n.summary.Failures = []Failure{{Name: "new"}}
		n.accept()
		require.Len(t, n.summary.Notes, 1)
		require.Contains(t, n.summary.Notes[0], want)
	}
}
