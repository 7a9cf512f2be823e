package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/examples"
	"github.com/assay-chaos/assay/harness/docker/images"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

// machineWith returns a machine with these files and every account. It can make images if it has any file.
func machineWith(files ...string) machine {
	return machine{
		glob: func(pattern string) ([]string, error) {
			return slices.DeleteFunc(slices.Clone(files), func(file string) bool {
				matches, _ := filepath.Match(pattern, file)
				return !matches
			}), nil
		},
		lookPath: func(program string) (string, error) {
			if !slices.Contains(files, "/prefix/bin/"+program) {
				return "", exec.ErrNotFound
			}
			return "/prefix/bin/" + program, nil
		},
		check: func(s images.Source) error {
			if len(files) == 0 {
				return errors.New("nothing is installed")
			}
			return s.Validate()
		},
		hasAccount: func(string) bool { return true },
	}
}

func TestInitFitsTheMachine(t *testing.T) {
	empty := machineWith()
	debian := machineWith("/usr/lib/postgresql/17/bin/postgres")
	fedora := machineWith("/prefix/bin/postgres", "/prefix/share/pgsql/postgres.bki", "/prefix/lib64/pgsql/plpgsql.so",
		"/usr/lib64/galera/libgalera_smm.so")
	source := machineWith("/usr/local/pgsql/bin/postgres", "/usr/local/pgsql/share/postgres.bki",
		"/usr/local/pgsql/lib/plpgsql.so")
	source.hasAccount = func(string) bool { return false }
	const registry = "registry image.*nothing is installed"
	for _, c := range []struct {
		machine              machine
		template, line, note string // the last two are regular expressions
	}{
		{debian, "postgres", `image: {programs: \[/usr/lib/postgresql/.*\n +user: postgres`, "^$"},
		{fedora, "postgres", `image: .*/prefix/bin/initdb.*/prefix/share/pgsql.*/lib64/pgsql/dict_snowball`, "^$"},
		{fedora, "galera", `wsrep_provider = /usr/lib64/galera/`, "^$"},
		{source, "postgres", `image: .*"/usr/local/pgsql/share".*\n +user: nobody`, "^$"},
		{empty, "postgres", `image: postgres:.*\n +user: postgres`, registry},
		{empty, "mysql", `image: mariadb:`, registry},
		{empty, "galera", `image: mariadb:`, registry},
		{empty, "redis", `image: &image redis:`, registry},
		{empty, "exec", `image: redis:`, registry},
		{empty, "rabbitmq", `command: \[python3,(?s:.*)\n +image: rabbitmq:`, registry},
		{empty, "patroni", `image: {packages:`, "install the server.*nothing is installed"},
		{empty, "http", `go: `, "install Go"},
		{machineWith("/prefix/bin/go"), "http", `go: `, "^$"},
	} {
		t.Run(c.template, func(t *testing.T) {
			template, err := examples.Templates.ReadFile(c.template + "/assay.yaml")
			require.NoError(t, err)
			file, note := c.machine.fit(string(template))
			require.Regexp(t, "(?m)^ +"+c.line, file)
			require.Regexp(t, c.note, note)

			path := filepath.Join(t.TempDir(), "assay.yaml")
			require.NoError(t, os.WriteFile(path, []byte(file), 0o644))
			require.NotEmpty(t, subjectfile.Must(t, path).Settings)
		})
	}
}

func TestInitSuggestsAWorldThatCanRun(t *testing.T) {
	installed := machineWith("/usr/lib/postgresql/17/bin/postgres", "/prefix/bin/go")
	for _, c := range []struct {
		machine  machine
		noEngine bool
		template string
		ending   string
	}{
		{installed, false, "postgres", "partition,kill"},
		{installed, true, "postgres", "partition,kill --world local"},
		{installed, true, "http", "partition,kill --world local"},
		{machineWith(), true, "postgres", "partition,kill"},
	} {
		c.machine.prefersLocal = func() bool { return c.noEngine }
		var out strings.Builder
		require.NoError(t, initFrom(&out, c.machine, c.template, t.TempDir()))
		require.Regexp(t, "Next: .*"+c.ending+"\n$", out.String())
	}
}
