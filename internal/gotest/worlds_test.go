package gotest

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheTagMovesNoTestIntoContainers(t *testing.T) {
	all, real := []string{"sim", "program", "docker", "local"}, []string{"docker", "local"}
	for _, c := range []struct {
		choice          worldChoice
		supported, want []string
	}{
		{worldChoice{}, all, []string{"sim"}},
		{worldChoice{tag: true}, all, []string{"sim"}},
		{worldChoice{tag: true}, all[1:], []string{"program"}},
		{worldChoice{tag: true, taggedFile: true}, all, []string{"sim", "docker"}},
		{worldChoice{}, real, nil},
		{worldChoice{tag: true}, real, []string{"docker"}},
		{worldChoice{option: []string{"program", "docker"}}, all, []string{"program"}},
		{worldChoice{option: []string{"program", "docker"}, tag: true}, all, []string{"program", "docker"}},
		{worldChoice{option: []string{"sim"}, tag: true, taggedFile: true}, all, []string{"sim"}},
		{worldChoice{option: []string{"sim"}, flag: "local"}, all, []string{"local"}},
	} {
		require.Equal(t, c.want, c.choice.among(c.supported), "%+v", c.choice)
	}
	require.False(t, callerIsTagged())
}
