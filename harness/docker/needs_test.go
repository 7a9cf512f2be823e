package docker

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestContainerValidate(t *testing.T) {
	require.NoError(t, Container{DataDir: "/data", Mounts: []Mount{{Source: "/a", Target: "/database"}}}.Validate())
	for want, c := range map[string]Container{
		"use absolute paths":    {Mounts: []Mount{{Source: "certs", Target: "/certs"}}},
		"repeats the target /b": {Mounts: []Mount{{Source: "/a", Target: "/b"}, {Source: "/c", Target: "/b/"}}},
		"is inside DataDir":     {DataDir: "/data", Mounts: []Mount{{Source: "/a", Target: "/data/wal"}}},
		"Mounts[0] is inside":   {DataDir: "/a", ExtraDataDirs: []string{"/b"}, Mounts: []Mount{{Target: "/b/c"}}},
		"contains the other":    {DataDir: "/a/b", ExtraDataDirs: []string{"/c", "/a/"}},
		`data has "wal"`:        {DataDir: "/a", ExtraDataDirs: []string{"wal"}},
		"without DataDir":       {ExtraDataDirs: []string{"/wal"}},
		`not-data has "/["`:     {NotData: []string{"/["}},
		"a path in /dev":        {Devices: []string{"/dev/../etc"}},
		"such as IPC_LOCK":      {Capabilities: []string{"ipc lock"}},
		"cpus is NaN":           {CPUs: math.NaN()},
		"memory is 512 bytes":   {Memory: 512},
	} {
		require.ErrorContains(t, c.Validate(), want)
	}
}

// The same code is the world local, whose user has asked for no Docker.
func TestRefusalsNameNoEngine(t *testing.T) {
	for _, c := range []harness.Capability{harness.CanSkewTimers, "levitate"} {
		require.NotRegexp(t, "docker|engine", new(World).Supports(c).Error())
	}
}
