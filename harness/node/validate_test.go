package node

import (
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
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
		`not-sites has "["`:     {NotSites: []string{"["}},
		`not-sites has ""`:      {NotSites: []string{""}},
		"a path in /dev":        {Devices: []string{"/dev/../etc"}},
		"such as IPC_LOCK":      {Capabilities: []string{"ipc lock"}},
		"cpus is NaN":           {CPUs: math.NaN()},
		"memory is 512 bytes":   {Memory: 512},
	} {
		require.ErrorContains(t, c.Validate(), want)
	}
}

func TestValidateCluster(t *testing.T) {
	for _, c := range []struct {
		nodes [4]Container // the last is a spare
		want  string
	}{
		{[4]Container{{Hostname: "n0", After: []int{1, 2}}, {Hostname: "db_1.a-b", After: []int{2}}, {Ulimits: map[string]Ulimit{"memlock": {1, -1}}}, {After: []int{0}}}, ""},
		{[4]Container{{After: []int{-1}}}, "node 0: the field After lists node -1"},
		{[4]Container{{}, {After: []int{3}}}, "node 1: the field After lists node 3: use the initial nodes, 0 to 2"},
		{[4]Container{{After: []int{0}}}, "cycle: node 0 after node 0"},
		{[4]Container{{After: []int{1}}, {After: []int{2}}, {After: []int{1}}}, "cycle: node 1 after node 2 after node 1"},
		{[4]Container{{Hostname: "n3"}}, ""},
		{[4]Container{{Hostname: "db"}, {Hostname: "DB"}}, `"DB" is already a name of node 0`},
		{[4]Container{{Hostname: "a\n1.2.3.4 b"}}, "hostname is"},
		{[4]Container{{Hostname: "localhost"}}, "hostname is"},
		{[4]Container{{Hostname: "10.1"}}, "hostname is"},
		{[4]Container{{Hostname: strings.Repeat("a", 64)}}, "hostname is"},
		{[4]Container{{Init: []string{"initdb"}}}, "init is set without a data directory"},
		{[4]Container{{Init: []string{""}, DataDir: "/data"}}, "init begins with an empty string"},
		{[4]Container{{Variants: map[string]Variant{"": {}}}}, "variants has an empty name"},
		{[4]Container{{ShmSize: -1}}, "shm-size is -1"},
		{[4]Container{{WorkDir: "data"}}, `workdir is "data"`},
		{[4]Container{{Ulimits: map[string]Ulimit{"files": {}}}}, `unknown name "files"`},
		{[4]Container{{Ulimits: map[string]Ulimit{"nofile": {-1, 5}}}}, "soft limit -1 and the hard limit 5"},
		{[4]Container{{Ulimits: map[string]Ulimit{"nofile": {1, -2}}}}, "hard limit -2"},
	} {
		for i := range c.nodes {
			c.nodes[i].Ports = []int{1}
		}
		if err := ValidateCluster(c.nodes[:], 3); c.want == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, c.want)
		}
	}
}
