package api

import (
	"bufio"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// startNode starts a cluster of one node and returns its address for clients.
func startNode(t *testing.T, bin string) string {
	cmd := exec.CommandContext(t.Context(), filepath.Join(bin, "assay-node"),
		"--data", t.TempDir(), "--listen-peer", "127.0.0.1:0", "--listen-client", "127.0.0.1:0", "--timeout", "1m")
	log, err := cmd.StderrPipe()
	must(t, err)
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // The end of the test has killed it.
	serves := regexp.MustCompile(`node serves.*clients\W+(127\.0\.0\.1:\d+)`)
	for lines := bufio.NewScanner(log); lines.Scan(); {
		if m := serves.FindStringSubmatch(lines.Text()); m != nil {
			go io.Copy(io.Discard, log)
			return m[1]
		}
		t.Log(lines.Text())
	}
	t.Fatal("the node did not start")
	return ""
}

// The client library of each release works with a node of the working tree.
func TestClients(t *testing.T) {
	eachRelease(t, func(t *testing.T, r release, old, now *tree) {
		_, bin := binaries(t, r, old, now)
		data, err := os.ReadFile("testdata/client.go")
		must(t, err)
		source, transports := string(data), 1
		if old.unit(module+"/store/client").Scope().Lookup("NewStream") != nil {
			source, transports = strings.Replace(source, "// further constructors", `"stream": client.NewStream,`, 1), 2
		}
		dir := t.TempDir()
		file, overlay := filepath.Join(dir, "main.go"), filepath.Join(dir, "overlay.json")
		data, err = json.Marshal(map[string]any{"Replace": map[string]string{filepath.Join(old.dir, "oldclient", "main.go"): file}})
		must(t, err)
		must(t, os.WriteFile(file, []byte(source), 0o644))
		must(t, os.WriteFile(overlay, data, 0o644))
		out, err := run(old.dir, "go", "run", unoptimized, "-overlay", overlay, "./oldclient", startNode(t, bin))
		must(t, err)
		if len(strings.Fields(out)) != transports {
			t.Errorf("got %q, want %d transports", out, transports)
		}
	})
}
