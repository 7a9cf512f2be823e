package main

import (
	"context"
	_ "embed"
	"fmt"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/docker/images"
)

//go:embed postgres.sh
var postgresScript []byte

// Postgres is PostgreSQL with node 0 as the primary and the other nodes as streaming standbys.
// There is no failover.
type Postgres struct {
	Isolation         string // of every transaction, as SQL names it
	SynchronousCommit string
}

func (p Postgres) Name() string {
	return "PostgreSQL, " + p.Isolation + ", synchronous_commit " + p.SynchronousCommit
}

// Image would be docker.Image{Ref: "postgres:15"} where there is a registry.
func (Postgres) Image(ctx context.Context, arch string) (docker.Image, error) {
	const home = "/usr/lib/postgresql/*"
	image, err := images.Source{
		Programs: []string{home + "/bin/postgres", home + "/bin/initdb", home + "/bin/pg_basebackup", "mv", "rm", "sync", "sleep"},
		Paths:    []string{home + "/lib/plpgsql.so", home + "/lib/dict_snowball.so", home + "/lib/libpqwalreceiver.so", "/usr/share/postgresql"},
	}.Image(ctx, arch)
	if err != nil {
		return image, fmt.Errorf("%w (on Debian: apt-get install postgresql)", err)
	}
	image.Entrypoint = []string{"/bin/sh", "/start.sh"}
	image.Files = append(image.Files,
		docker.File{Path: "/start.sh", Data: postgresScript},
		docker.File{Path: "/etc/pg_hba.conf", Data: []byte("host all all all trust\nhost replication all all trust\n")})
	return image, nil
}

func (p Postgres) Container(node int, peers []docker.Peer) docker.Container {
	c := docker.Container{
		Cmd:   []string{"-c", "synchronous_commit=" + p.SynchronousCommit},
		Ports: []int{5432}, DataDir: "/data", User: "postgres",
	}
	if node > 0 {
		c.Env = map[string]string{"PRIMARY": peers[0].Addr.String()}
	}
	return c
}
