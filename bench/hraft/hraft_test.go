package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/harness/docker"
	subjects "github.com/assay-chaos/assay/subject"
)

func TestLinearizable(t *testing.T) {
	assay.Test(t, subject, "cas-register", assay.Nemesis("partition,power,action"))
}

func TestMembersChange(t *testing.T) {
	assay.Test(t, subject, "register", assay.Nemesis("replace"))
}

func TestConfigure(t *testing.T) {
	configured, err := System{}.Configure(subjects.Configuration{Release: "v1.7.3", Options: map[string]string{"pre-vote": "false", "timeout": "1s"}})
	require.NoError(t, err)
	s := configured.(System)
	require.Equal(t, []string{"github.com/hashicorp/raft@v1.7.3"}, s.Program().Versions)
	require.Subset(t, s.Container(0, []docker.Peer{{}}).Cmd, []string{"-timeout=1s", "-pre-vote=false"})

	_, err = s.Configure(subjects.Configuration{Release: "v1.3.7", Options: map[string]string{"pre-vote": "true"}})
	require.ErrorContains(t, err, "has no pre-votes")
	for _, release := range []string{"latest", "1.7.3", "v1.7", "v1.1.1"} {
		_, err := s.Configure(subjects.Configuration{Release: release})
		require.ErrorContains(t, err, release+" is not supported")
	}
	for _, o := range subject.Options {
		for _, value := range o.Values {
			_, err := s.Configure(subjects.Configuration{Options: map[string]string{o.Name: value}})
			require.NoError(t, err)
		}
		_, err := s.Configure(subjects.Configuration{Options: map[string]string{o.Name: "-1"}})
		require.ErrorContains(t, err, o.Name+"=-1: use")
	}
}
