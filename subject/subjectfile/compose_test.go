//go:build !wasip1

package subjectfile_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/subject/subjectfile"
)

func composeFolder(t *testing.T, files map[string][]byte) string {
	dir := t.TempDir()
	for name, data := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755))
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), data, 0o644))
	}
	return dir
}

func TestCompose(t *testing.T) {
	dir := composeFolder(t, map[string][]byte{
		"test/assay.yaml": []byte(`compose: ../compose.yaml
driver: {redis: {password: swordfish}}
roles:
  migrate: null
  replica: {count: 2, env: {B: overridden}}
`),
		"Dockerfile":  nil,
		".env":        []byte("PASSWORD=swordfish\nOTHER=unrelated\n"),
		"conf/a.conf": []byte(" indented {{name}}\r\n"), "conf/b.bin": {0, 0xff}, "conf/c.key": []byte("a PRIVATE KEY"),
		"compose.yaml": []byte(`name: shop
services:
  primary:
    build: .
    hostname: main
    command: [redis-server, --requirepass, $PASSWORD]
    expose: [9121, 6379]
    volumes: ["./conf:/conf:ro", /data]
    ulimits: {memlock: -1}
    mem_limit: 1g
    depends_on: {migrate: {condition: service_completed_successfully}}
  replica: {image: "redis:7", environment: {A: "{{{x}}", B: b, C: "null"}, depends_on: [primary]}
  migrate: {image: m, privileged: true, environment: [OTHER]}
`)})
	check := func(dir, password string) map[string][]byte {
		s, err := subjectfile.Load(dir)
		require.NoError(t, err)
		system, peers := s.Settings[0].System.(docker.System), make([]docker.Peer, 3)
		primary, replica := system.Container(0, peers), system.Container(2, peers)
		require.Equal(t, []string{"redis-server", "--requirepass", password}, primary.Cmd)
		require.Equal(t, []int{6379, 9121}, primary.Ports)
		require.Equal(t, "main", primary.Hostname)
		require.Contains(t, primary.Aliases, "primary")
		require.Equal(t, docker.Ulimit{Soft: -1, Hard: -1}, primary.Ulimits["memlock"])
		require.EqualValues(t, 1<<30, primary.Memory)
		require.Len(t, primary.Files, 4)
		require.True(t, primary.Files[0].Mode.IsDir())
		for i, want := range []string{" indented {{name}}\r\n", "\x00\xff", "a PRIVATE KEY"} {
			require.Equal(t, want, string(primary.Files[i+1].Data))
		}
		if runtime.GOOS == "linux" {
			require.Equal(t, os.Getuid(), primary.Files[1].UID)
			require.Zero(t, primary.Files[1].Mode&^fs.FileMode(0o644))
		}
		require.Equal(t, map[string]string{"A": "{{{x}}", "B": "overridden", "C": "null"}, replica.Env)
		require.Equal(t, []string{"replica", "shop-replica-2"}, replica.Aliases)
		require.Equal(t, []int{0}, replica.After)
		return s.Files
	}
	copies := check(filepath.Join(dir, "test"), "swordfish")
	for name, data := range copies {
		require.NotRegexp(t, "swordfish|unrelated|PRIVATE", string(data), name)
	}
	require.Contains(t, string(copies["assay.yaml"]), "password: redacted-1")
	require.NoError(t, os.Remove(filepath.Join(dir, "compose.yaml")))
	check(composeFolder(t, copies), "redacted-1")
}

func TestComposeRefused(t *testing.T) {
	_, err := subjectfile.Load(composeFolder(t, map[string][]byte{
		"assay.yaml":   []byte("driver: redis\ncompose: {file: compose.yaml, services: [a]}\n"),
		"compose.yaml": []byte("services: {a: {image: a, pid: host}, b: {image: b, privileged: true}}"),
	}))
	require.ErrorContains(t, err, "assay.yaml:2: ")
	require.ErrorContains(t, err, "service a: pid: ")
	require.NotContains(t, err.Error(), "service b")
}
