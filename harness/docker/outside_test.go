package docker

import (
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/stretchr/testify/require"
)

func TestPathsToCopy(t *testing.T) {
	var changes []container.FilesystemChange
	for kind, paths := range map[container.ChangeType][]string{
		container.ChangeAdd:    {"/db", "/db/data", "/db/wal", "/db/wal/0", "/db/wal/0/1", "/certs"},
		container.ChangeModify: {"/etc", "/etc/db.conf", "/usr"},
		container.ChangeDelete: {"/usr/old"},
	} {
		for _, path := range paths {
			changes = append(changes, container.FilesystemChange{Kind: kind, Path: path})
		}
	}
	var got []string
	for _, c := range pathsToCopy(changes, []container.MountPoint{
		{Destination: "/db/data", RW: true}, {Destination: "/datalog", RW: true}, {Destination: "/certs"},
	}) {
		got = append(got, c.Path)
	}
	require.ElementsMatch(t, []string{"/db/data", "/datalog", "/db/wal", "/etc/db.conf"}, got)
}
