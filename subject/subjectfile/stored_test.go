package subjectfile

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMistakesAreRefusedOnlyForNewRuns(t *testing.T) {
	const (
		roles = "roles: {node: {image: example.invalid/kv, ports: [80]}}\n"
		http  = "driver: {http: {}}\n"
		grpc  = "driver: {grpc: {protos: [kv.proto], value: v, succeeded: code, " +
			`read: 'KV/Do {"k": "{key}"}', write: 'KV/Do {"k": "{key}", "v": "{value}"}'}}` + "\n"
		proto = `syntax = "proto3"; service KV { rpc Do(M) returns (M); }
			message M { string k = 1; string v = 2; int32 code = 3; }`
	)
	for _, c := range []struct {
		file, refusal string
		usable        bool
	}{
		{http + "promises: [recovers, recovers]", "twice", true},
		{http + "settings: {a: {vars: {spare: 1}}}", "spare", true},
		{grpc, "never true", true},
		{http + "name: ../kv\npromises: [recovers, recovers]", "../kv", false},
	} {
		dir := t.TempDir()
		write := func(name, text string) {
			require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
		}
		write("kv.proto", proto)
		write(DefaultName, roles+c.file)
		_, err := Load(dir)
		require.ErrorContains(t, err, c.refusal)

		write(originFile, t.TempDir())
		_, err = Load(dir)
		require.Equal(t, c.usable, err == nil, "%s: %v", c.file, err)
	}
}
