package stored

import (
	"context"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/domain/formats"
	"github.com/assay-chaos/assay/store/httpapi"
	"github.com/assay-chaos/assay/store/node"
	"github.com/assay-chaos/assay/store/replica"
)

func loadConfig(t *testing.T, path string) (node.Config, error) {
	c, flags := node.NewCommandLine(), pflag.NewFlagSet("node", pflag.ContinueOnError)
	c.RegisterFlags(flags)
	require.NoError(t, flags.Parse([]string{"--config", path, "--print-config"}))
	err := c.Run(t.Context(), io.Discard, io.Discard)
	return c.Config, err
}

func TestStore(t *testing.T) {
	eachRelease(t, func(t *testing.T, _ release, dir string) {
		dir = filepath.Join(dir, "store")
		cfg, err := loadConfig(t, filepath.Join(dir, "node.yaml"))
		require.NoError(t, err)
		require.Equal(t, []any{"fixture", replica.Causal, 30 * time.Second, 1}, []any{cfg.Cluster, cfg.Stamps, cfg.Timeout, len(cfg.Keyspaces)})
		cfg.Dir, cfg.ListenClient = filepath.Join(dir, cfg.Dir), "127.0.0.1:0"
		n, err := node.Open(cfg, slog.New(slog.DiscardHandler))
		require.NoError(t, err)
		ctx, stop := context.WithCancel(t.Context())
		served := make(chan error, 1)
		go func() { served <- n.Serve(ctx) }()
		defer func() {
			stop()
			require.NoError(t, <-served)
		}()
		call := func(method, key, token, body string, status int) string {
			t.Helper()
			req, err := http.NewRequestWithContext(ctx, method, "http://"+n.ClientAddr().String()+"/v1/kv/"+key, strings.NewReader(body))
			require.NoError(t, err)
			if req.Close = true; token != "" {
				req.Header.Set(httpapi.HeaderContext, token)
			}
			resp, err := http.DefaultClient.Do(req)
			require.NoError(t, err)
			defer resp.Body.Close()
			answer, err := io.ReadAll(resp.Body)
			require.NoError(t, err)
			require.Equal(t, status, resp.StatusCode, "%s", answer)
			return string(answer)
		}
		siblings := func() (values []string) {
			for _, v := range decode[httpapi.Siblings](t, call("GET", "pair", "", "", http.StatusMultipleChoices)).Siblings {
				values = append(values, *v.Value)
			}
			return values
		}
		require.Equal(t, "one", call("GET", "plain", "", "", http.StatusOK))
		require.Equal(t, "owner", call("GET", "cas/lock", "", "", http.StatusOK))
		call("GET", "gone", "", "", http.StatusNotFound)
		require.ElementsMatch(t, []string{"left", "right"}, siblings())

		// The token has seen "left" only.
		token := strings.TrimSpace(string(read(t, dir, "token")))
		call("PUT", "pair", token, "new", http.StatusNoContent)
		require.ElementsMatch(t, []string{"new", "right"}, siblings())
		require.Contains(t, call("PUT", "pair", "B"+token[1:], "later", http.StatusBadRequest), "it has version 5, and this assay reads version 1")
	})
}

func TestNodeConfigVersion(t *testing.T) {
	path := filepath.Join(t.TempDir(), "node.yaml")
	load := func(text string) (node.Config, error) {
		require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
		return loadConfig(t, path)
	}
	cfg, err := load("version: 1\ncluster: a\n")
	require.NoError(t, err)
	require.Equal(t, "a", cfg.Cluster)
	_, err = load("setting-of-the-future: 1\nversion: 2\n")
	require.ErrorIs(t, err, formats.ErrLater)
	require.ErrorContains(t, err, "node.yaml:2: the file has version 2")
	_, err = load("version: one\n")
	require.ErrorContains(t, err, "use an integer")
}
