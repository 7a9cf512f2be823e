//go:build nightly

package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// volatileServer keeps its data in memory only.
const volatileServer = `package main

import (
	"io"
	"log"
	"net/http"
	"sync"
)

func main() {
	var data sync.Map
	http.HandleFunc("PUT /kv/{key}", func(_ http.ResponseWriter, r *http.Request) {
		value, _ := io.ReadAll(r.Body)
		data.Store(r.PathValue("key"), value)
	})
	http.HandleFunc("GET /kv/{key}", func(w http.ResponseWriter, r *http.Request) {
		if value, ok := data.Load(r.PathValue("key")); ok {
			w.Write(value.([]byte))
		} else {
			http.NotFound(w, r)
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
`

// The module that init writes finds a server's bug, and leaves the server's module alone.
func TestInitGo(t *testing.T) {
	const module = "module example.org/kv\n\ngo 1.26\n"
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte(module), 0o644))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(volatileServer), 0o644))
	_, stderr, code := assay(t, dir, "init", "go")
	require.Zero(t, code, stderr)

	// This server does not replicate.
	file := filepath.Join(dir, "assaytest", "assay.yaml")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(file, bytes.Replace(text, []byte("count: 3"), []byte("count: 1"), 1), 0o644))

	out, err := exec.CommandContext(t.Context(), "go", "-C", filepath.Join(dir, "assaytest"), "test").CombinedOutput()
	require.Error(t, err, "%s", out)
	require.Regexp(t, `(?s)linearizable +broken.*(power|kill) #0`, string(out))

	stdout, stderr, code := assay(t, dir, "run", "-f", "assaytest/assay.yaml", "--seed", "1")
	require.Zero(t, code, "without faults the server is correct:\n%s%s", stdout, stderr)
	require.Contains(t, stdout, "(simulator, seed 1)")

	after, err := os.ReadFile(filepath.Join(dir, "go.mod"))
	require.NoError(t, err)
	require.Equal(t, module, string(after))
}
