package experiment_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/subject"
)

func TestReleaseIsStored(t *testing.T) {
	abd, err := reference.Setting("abd")
	require.NoError(t, err)
	system := abd.Default().System
	var configured subject.Configuration
	of := &subject.Subject{Name: "versioned", Releases: "a version", Options: []subject.Option{{Name: "limit"}}, Settings: []subject.Setting{{
		Name: "abd", System: system,
		Configure: func(c subject.Configuration) (harness.System, error) {
			configured = c
			return system, nil
		},
	}}}
	s := spec("abd", "", 1)
	s.Subject, s.Rate, s.Release, s.With = of, 50, "v1.2.0", "limit=3"
	out, err := experiment.Execute(t.Context(), s, experiment.Options{})
	require.NoError(t, err)
	text, err := json.Marshal(out.Record())
	require.NoError(t, err)

	var stored results.Test
	require.NoError(t, json.Unmarshal(text, &stored))
	configured = subject.Configuration{}
	again, err := experiment.FromRecord(stored, []*subject.Subject{of})
	require.NoError(t, err)
	require.NoError(t, again.Validate())
	require.Equal(t, subject.Configuration{Release: "v1.2.0", Options: map[string]string{"limit": "3"}}, configured)

	s.Subject, s.With = reference, ""
	require.ErrorContains(t, s.Validate(), "omit --release")
}
