package docker

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"testing"

	"github.com/docker/docker/api/types/container"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/internal/realworld/backend"
)

// mergeLogConfig follows mergeAndVerifyLogConfig and ValidateLogOpts in Docker's daemon.
func mergeLogConfig(asked, defaults container.LogConfig) (map[string]string, error) {
	options := map[string]string{}
	if asked.Type == defaults.Type {
		maps.Copy(options, defaults.Config)
	}
	maps.Copy(options, asked.Config)

	if _, buffered := options["max-buffer-size"]; buffered && options["mode"] != "non-blocking" {
		return nil, errors.New("logger: max-buffer-size option is only supported with 'mode=non-blocking'")
	}
	return options, nil
}

// Testcontainers reads its settings once in a process, so the engine is used from a child.
func TestDefaultLogOptionsOfTheEngine(t *testing.T) {
	const envChild = "ASSAY_TEST_MOCK_ENGINE"
	small := map[string]string{"mode": "non-blocking", "max-buffer-size": "4m", "max-size": "10m"}
	engines := map[string]struct {
		defaults container.LogConfig
		want     map[string]string
	}{
		"plain":        {container.LogConfig{Type: "json-file"}, blockingLog},
		"non-blocking": {container.LogConfig{Type: "json-file", Config: map[string]string{"mode": "non-blocking"}}, blockingLog},
		"buffered":     {container.LogConfig{Type: "json-file", Config: small}, bufferedLog},
		"other-driver": {container.LogConfig{Type: "local", Config: small}, blockingLog},
	}

	if address := os.Getenv(envChild); address != "" {
		e, err := connect(t.Context())
		require.NoError(t, err)
		require.Equal(t, address, e.DaemonHost())
		for name := range engines {
			_, err = e.Create(t.Context(), backend.Spec{Name: name, Image: "mine:dev"})
			require.NoError(t, err)
		}
		_, err = e.Create(t.Context(), backend.Spec{Name: "invalid", Image: "mine:dev"})
		require.ErrorContains(t, err, "the memory limit is too low")
		return
	}

	// The name of a container selects the defaults.
	create := func(w http.ResponseWriter, r *http.Request) {
		var c struct{ HostConfig container.HostConfig }
		assert.NoError(t, json.NewDecoder(r.Body).Decode(&c))
		engine, valid := engines[r.FormValue("name")]
		options, err := mergeLogConfig(c.HostConfig.LogConfig, engine.defaults)
		if !valid {
			err = errors.New("the memory limit is too low")
		}
		if err != nil {
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprintf(w, `{"message":%q}`, err)
			return
		}

		assert.Equal(t, engine.want, options, r.FormValue("name"))
		reply(`{"Id":"0123456789abcdef"}`)(w, r)
	}
	address := serveEngine(t, map[string]http.HandlerFunc{
		"GET /networks":             reply(`[{"Name":"bridge"}]`),
		"GET /images/mine:dev/json": reply(`{"Config":{}}`),
		"POST /containers/create":   create,
	})

	dir := t.TempDir()
	writeContext(t, dir, "mock", address)
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = []string{
		envChild + "=" + address, "HOME=" + dir, "DOCKER_CONFIG=" + dir, "DOCKER_CONTEXT=mock",
		"SYSTEMROOT=" + os.Getenv("SYSTEMROOT"),
	}
	out, err := child.CombinedOutput()
	require.NoError(t, err, "%s", out)
}
