package api

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// userModule copies a directory into a new module that requires the working tree.
func userModule(t *testing.T, source string, now *tree) string {
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS(source)))
	for _, name := range []string{"go.mod", "go.sum"} {
		data, err := os.ReadFile(filepath.Join(now.dir, name))
		must(t, err)
		must(t, os.WriteFile(filepath.Join(dir, name), data, 0o644))
	}
	_, err := run(dir, "go", "mod", "edit", "-module", "example.org/user",
		"-require", module+"@v0.0.0", "-replace", module+"="+now.dir)
	must(t, err)
	return dir
}

// expectExit runs a command in dir, and checks its exit status and a part of its output.
func expectExit(t *testing.T, dir string, status int, text, program, args string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), program, strings.Fields(args)...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != status || !strings.Contains(string(out), text) {
		t.Errorf("%s %s: got error %v, want exit status %d and %q:\n%s", program, args, err, status, text, out)
	}
}

func TestGoTestsPass(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release, old, now *tree) {
		if r.example == "" {
			return
		}
		dir := userModule(t, filepath.Join(old.dir, "examples", r.example), now)
		expectExit(t, dir, 0, "--- PASS", "go", "test -v -vet=off -tags chaos -run "+r.tests+" . -assay.world=sim")
	})
}

const runLocally = "run -f assay.yaml --world local --seed 1 "

func TestSubjectFilesHold(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release, old, now *tree) {
		if r.subject == "" {
			return
		}
		_, bin := binaries(t, r, old, now)
		t.Parallel()
		dir := userModule(t, filepath.Join(old.dir, "examples", r.subject), now)
		expectExit(t, dir, 0, "HELD", filepath.Join(bin, "assay"), runLocally+"--nemesis kill:one --duration 6s")
	})
}

// A client that sends each key to its owner held in release eb4bcba4, without declaring failover.
func TestShardedClient(t *testing.T) {
	all, err := trees()
	must(t, err)
	_, bin := binaries(t, releases[0], all[1], all[0])
	const secondNode = "--nemesis kill:n1@0s-2s --duration 5s"
	for _, c := range []struct {
		name, shards, flags string
		status              int
		text                string
	}{
		{"all nodes", "len(nodes)", "--nemesis kill", 0, "HELD"},
		{"no key at the node", "len(nodes)", secondNode + " --keys 1 --write-once 0", 2, "node 1 answered"},
		{"first node only", "1", secondNode, 3, "node 1 answered"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := userModule(t, "testdata/sharded", all[0])
			client := filepath.Join(dir, "client.py")
			source, err := os.ReadFile(client)
			must(t, err)
			must(t, os.WriteFile(client, []byte(strings.Replace(string(source), "len(nodes)", c.shards, 1)), 0o644))
			expectExit(t, dir, c.status, c.text, filepath.Join(bin, "assay"), runLocally+c.flags)
		})
	}
}
