package main

import (
	"context"
	_ "embed"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"

	"github.com/assay-chaos/assay/harness/docker"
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
func (Postgres) Image(context.Context, string) (docker.Image, error) {
	files, err := postgresFiles()
	return docker.Image{Files: files, Entrypoint: []string{"/bin/sh", "/start.sh"}}, err
}

func (p Postgres) Container(node int, peers []docker.Peer) docker.Container {
	c := docker.Container{
		Cmd:   []string{"-c", "synchronous_commit=" + p.SynchronousCommit},
		Ports: []int{5432}, DataDir: "/data", User: "999",
	}
	if node > 0 {
		c.Env = map[string]string{"PRIMARY": peers[0].Addr.String()}
	}
	return c
}

// postgresFiles returns the newest installed server, the tools of its start script, and their libraries.
var postgresFiles = sync.OnceValues(func() ([]docker.File, error) {
	servers, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres") // the pattern is valid
	if len(servers) == 0 {
		return nil, errors.New("PostgreSQL is not installed (on Debian: apt-get install postgresql)")
	}
	home := filepath.Dir(filepath.Dir(servers[len(servers)-1]))
	programs := []string{"/bin/sh", "/bin/mv", "/bin/rm", "/bin/sync", "/bin/sleep"}
	for _, name := range []string{"bin/postgres", "bin/initdb", "bin/pg_basebackup", "lib/plpgsql.so", "lib/dict_snowball.so", "lib/libpqwalreceiver.so"} {
		programs = append(programs, filepath.Join(home, name))
	}
	files, err := libraries(context.Background(), programs...) // all runs share the result
	if err != nil {
		return nil, err
	}
	for _, path := range programs {
		files = append(files, docker.File{Path: path, Source: path})
	}
	files = append(files,
		docker.File{Path: "/start.sh", Data: postgresScript},
		docker.File{Path: "/etc/passwd", Data: []byte("postgres:x:999:999::/data:/bin/sh\n")},
		docker.File{Path: "/etc/pg_hba.conf", Data: []byte("host all all all trust\nhost replication all all trust\n")},
		docker.File{Path: "/usr/share/zoneinfo/UTC", Source: "/usr/share/zoneinfo/UTC"})
	err = filepath.WalkDir("/usr/share/postgresql/"+filepath.Base(home), func(path string, entry fs.DirEntry, err error) error {
		if info, e := os.Stat(path); err == nil && e == nil && info.Mode().IsRegular() {
			files = append(files, docker.File{Path: path, Source: path})
		}
		return err
	})
	return files, err
})
