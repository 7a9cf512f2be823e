package node

import (
	"bytes"
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/internal/base/logging"
	"github.com/assay-chaos/assay/store/replica"
)

// parse takes a command line, which may name a file, without running a node.
func parse(t *testing.T, args ...string) (*CommandLine, error) {
	c := NewCommandLine()
	f := pflag.NewFlagSet("node", pflag.ContinueOnError)
	c.RegisterFlags(f)
	require.NoError(t, f.Parse(append(args, "--print-config")))
	return c, c.Run(context.Background(), new(bytes.Buffer), nil)
}

func settingsFile(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "node.yaml")
	require.NoError(t, os.WriteFile(path, []byte(content), 0o644))
	return path
}

// What a file says holds, and a flag counts more.
func TestSettingsFile(t *testing.T) {
	path := settingsFile(t, `
# two nodes
id: 1
peers:
  - 10.0.0.1:7800
  - "10.0.0.2:7800"
stamps: wall
write-back: false
timeout: 250ms
max-in-flight: 7
log-format: json
log-level: warn
`)
	c, err := parse(t, "--config", path, "--max-in-flight=9", "--peers=a:1,b:1,c:1")
	require.NoError(t, err)
	want := DefaultConfig()
	want.ID, want.Stamps, want.WriteBack, want.Timeout = 1, replica.WallClock, false, 250*time.Millisecond
	want.MaxInFlight, want.Peers = 9, []string{"a:1", "b:1", "c:1"}
	require.Equal(t, want, c.Config)
	require.Equal(t, logging.Config{JSON: true, Level: slog.LevelWarn}, c.Log)

	c, err = parse(t, "--config", path)
	require.NoError(t, err)
	require.Equal(t, []string{"10.0.0.1:7800", "10.0.0.2:7800"}, c.Config.Peers)
	c, err = parse(t, "--config", settingsFile(t, "# nothing\n"))
	require.NoError(t, err)
	require.Equal(t, DefaultConfig(), c.Config)
}

// A printed file makes the same node again, whatever the values are.
func TestPrintedSettingsRoundTrip(t *testing.T) {
	for _, cfg := range []Config{
		DefaultConfig(),
		{
			ID: 1, Cluster: "no", Peers: []string{"[::1]:1", "10.0.0.2:1"}, N: 2, R: 1, W: 2,
			Stamps: replica.WallClock, Timeout: 3 * time.Second, Retry: time.Millisecond,
			MaxInFlight: 7, Dir: "a: #'dir\" ", ListenPeer: ":1", ListenClient: "null",
		},
	} {
		c := CommandLine{Config: cfg, Log: logging.Config{JSON: true, Level: slog.LevelError}}
		var b strings.Builder
		require.NoError(t, c.WriteFile(&b))
		got, err := parse(t, "--config", settingsFile(t, b.String()))
		require.NoError(t, err, b.String())
		if len(got.Config.Peers) == 0 {
			got.Config.Peers = nil
		}
		require.Equal(t, c.Config, got.Config, b.String())
		require.Equal(t, c.Log, got.Log)
		for line := range strings.Lines(b.String()) {
			require.Less(t, len(line), 160)
		}
	}
}

// Each mistake is named with its line, its field and a remedy.
func TestSettingsFileMistakes(t *testing.T) {
	for content, words := range map[string]string{
		"id: 0\nwritback: true":          `node.yaml:2: unknown setting "writback"; available: `,
		"id: zero":                       `node.yaml:1: id cannot be "zero": use an integer (this node's index`,
		"write-back: sometimes":          `use true or false`,
		"timeout: 5":                     `timeout cannot be "5": use a duration`,
		"stamps: sundial":                `node.yaml:1: stamps cannot be "sundial": "sundial" is not wall, logical or causal`,
		"log-level: loud":                `is not debug, info`,
		"id: 0\n\nid: 1":                 `node.yaml:3: id is set twice, first on line 1`,
		"id:\n":                          `node.yaml:1: id has no value`,
		"id: [0]":                        `node.yaml:1: id must be a single scalar value`,
		"peers:\n- a:1\n- {b: 1}":        `node.yaml:3: peers must be a list of scalar values`,
		"peers: {a: 1}":                  `node.yaml:1: peers must be a single scalar value`,
		"- id":                           `node.yaml:1: not a map of settings`,
		"rubbish":                        `node.yaml:1: not a map of settings`,
		"id: 0\n---\nid: 1":              `a second YAML document`,
		"id: 0\npeers: [a:1":             `invalid YAML: did not find expected`,
		"id: 0\n\tcluster: x":            `invalid YAML: `,
		"\xff\xfe\x00":                   `node.yaml:1: invalid YAML`,
		"config: other.yaml":             `unknown setting "config"`,
		"a: &a [*a]":                     `unknown setting "a"`,
		"peers: &p [x:1]\ncluster: *p":   `node.yaml:2: cluster must be a single scalar value`,
		"? [a, b]\n: 1":                  `node.yaml:1: unknown setting ""`,
		strings.Repeat("[", 20000):       `node.yaml:1: invalid YAML`,
		"id: 99999999999999999999999999": `use an integer`,
	} {
		_, err := parse(t, "--config", settingsFile(t, content))
		require.ErrorContains(t, err, words, "%q", content)
	}
	_, err := parse(t, "--config", filepath.Join(t.TempDir(), "none.yaml"))
	require.ErrorContains(t, err, "none.yaml")
	require.ErrorContains(t, err, "--config")

	// What is wrong with the whole is told with the file too.
	c := NewCommandLine()
	f := pflag.NewFlagSet("node", pflag.ContinueOnError)
	c.RegisterFlags(f)
	require.NoError(t, f.Parse([]string{"--config", settingsFile(t, "id: 3")}))
	err = c.Run(context.Background(), nil, nil)
	require.ErrorContains(t, err, "node.yaml: node: ID (--id) is 3")
}

// No file brings the reader down.
func FuzzSettings(f *testing.F) {
	f.Add("id: 0\npeers: [a, b]\n")
	f.Add("? [x]\n: &a {b: *a}\n---\n")
	f.Fuzz(func(t *testing.T, content string) {
		c := NewCommandLine()
		c.RegisterFlags(pflag.NewFlagSet("node", pflag.ContinueOnError))
		if err := readSettings(strings.NewReader(content), c.settings); err != nil {
			require.Regexp(t, `^[0-9]+: `, err.Error())
		}
	})
}
