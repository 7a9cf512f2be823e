package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/assay-chaos/assay/internal/base/gocmd"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

const goTemplate = "go"

const goSubject = `# A Go server, which runs unmodified in the deterministic simulator: go test, or
#   assay hunt -f assay.yaml
# Add --world local or --world docker to run it on a real kernel.
name: server

# How clients read and write a key. For the Redis protocol, use
#   driver: {redis: {commands: basic}}
driver:
  http:
    read: GET /kv/{key}    # 200 with the value, or 404
    write: PUT /kv/{key}   # the body is the value
    delete: DELETE /kv/{key} # or none

roles:
  node:
    count: 3 # or 1, if the server does not replicate
    go: %q
    # The server's arguments. Each node has its own address and disk, so all can use the same port.
    # command: --id {{index}} --listen :8080 --dir /data --peers {{each "node" "," "{name}:8080"}}
    ports: [8080]
    data: /data

promises: [linearizable, no-lost-write, recovers]
`

// goModule needs its go line: without one, go mod tidy loads the whole unpruned module graph.
const goModule = "module " + sources.TestModule + "\n\ngo 1.27\n\n"

const goTest = `package assaytest

import (
	"testing"

	"github.com/assay-chaos/assay"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func TestFaults(t *testing.T) {
	assay.Test(t, subjectfile.Must(t, "assay.yaml"), "register")
}
`

// initGo creates a test module for the server in a directory, or for the only main package below
// the current one.
func initGo(ctx context.Context, out io.Writer, dir, server string) error {
	dir = cmp.Or(dir, "assaytest")
	server, err := findServer(ctx, server)
	if err != nil {
		return err
	}
	home, err := filepath.Abs(dir)
	if err == nil {
		server, err = filepath.Rel(home, server)
	}
	if err != nil {
		return err
	}
	if server = filepath.ToSlash(server); !strings.HasPrefix(server, "..") {
		server = "./" + server
	}
	requirement, err := sources.Requirement()
	if err != nil {
		return err
	}
	if err := writeNew(out, dir, map[string]string{
		subjectfile.DefaultName: fmt.Sprintf(goSubject, server), "assay_test.go": goTest, "go.mod": goModule + requirement,
	}); err != nil {
		return err
	}
	fmt.Fprintln(out, "Running go mod tidy, which may download modules")
	if _, err := (gocmd.Go{Dir: dir}).Output(ctx, "mod", "tidy"); err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "Next: put the server's arguments and API into %s, then: %s\n",
		textfmt.Printable(filepath.Join(dir, subjectfile.DefaultName)), textfmt.Command([]string{"go", "-C", dir, "test"}))
	return err
}

// findServer returns the absolute directory of the server's main package.
func findServer(ctx context.Context, dir string) (string, error) {
	pattern := "."
	if dir == "" {
		pattern = "./..."
	}
	listed, err := gocmd.Go{Dir: dir}.Output(ctx, "list", "-e", "-find", "-f", `{{if eq .Name "main"}}{{.Dir}}{{end}}`, pattern)
	if err != nil {
		return "", fmt.Errorf("looking for the server: run this command inside its module, or name its directory with --server: %w", err)
	}
	switch mains := strings.FieldsFunc(string(listed), func(r rune) bool { return r == '\n' || r == '\r' }); len(mains) {
	case 0:
		return "", fmt.Errorf("there is no main package in %s: name the server's directory with --server", cmp.Or(dir, "the current directory or below it"))
	case 1:
		return mains[0], nil
	default:
		return "", fmt.Errorf("there are several main packages: choose the server with --server: %s", strings.Join(mains, ", "))
	}
}
