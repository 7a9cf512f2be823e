package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	subjects "github.com/assay-chaos/assay/subject"
)

func configured(release string, options map[string]string) (System, error) {
	s, err := System{}.Configure(subjects.Configuration{Release: release, Options: options})
	if err != nil {
		return System{}, err
	}
	return s.(System), nil
}

func TestFlagsFollowTheRelease(t *testing.T) {
	for release, want := range map[string]struct{ server, flag string }{
		"":            {module, "--snapshot-catchup-entries=1"},
		moduleRelease: {module, "--snapshot-catchup-entries=1"},
		"3.5.14":      {module + "@v3.5.14", "--experimental-snapshot-catchup-entries=1"},
		"v3.6.0-rc.1": {module + "@v3.6.0-rc.1", "--snapshot-catchup-entries=1"},
	} {
		s, err := configured(release, map[string]string{"snapshot-catchup-entries": "1", "quota-backend-bytes": "7", "value-size": "9"})
		require.NoError(t, err)
		require.Equal(t, want.server, s.Program().Package)
		require.ElementsMatch(t, []string{want.flag, "--quota-backend-bytes=7", "--strict-reconfig-check=false"}, s.flags())
	}
}

func TestInvalidConfigurations(t *testing.T) {
	for _, c := range []struct{ release, name, value, want string }{
		{"v3.4.20", "pre-vote", "true", "not supported"},
		{"latest", "pre-vote", "true", "not supported"},
		{"v3.5.13", "snapshot-catchup-entries", "1", "v3.5.14 or later"},
		{"", "snapshot-count", "0", "whole number"},
		{"", "snapshot-count", "010", "whole number"},
		{"", "backend-batch-interval", "5", "duration"},
		{"", "txn-reads", "old", "latest, snapshot, repeated"},
		{"", "election-timeout", "200", "at least 500"},
	} {
		_, err := configured(c.release, map[string]string{c.name: c.value})
		require.ErrorContains(t, err, c.want)
	}
}

// A hunt draws each option independently of the others.
func TestHuntedValuesCombine(t *testing.T) {
	for _, a := range options {
		for _, b := range options {
			for _, x := range a.values {
				for _, y := range b.values {
					_, err := configured("", map[string]string{a.name: x, b.name: y})
					require.NoError(t, err)
				}
			}
		}
	}
}
