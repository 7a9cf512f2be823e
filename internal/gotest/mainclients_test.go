package gotest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCommandServesOnlyItsOwnSubjects(t *testing.T) {
	const command = `package main; var kv, unused, api, _ T; func main() { var err error; assay.Main(kv, db.New()) }`
	const plain = `func Test() { assay.Test(t, kv, "") }; `
	for test, want := range map[string]bool{
		plain: true,
		plain + `func Other() { _, err = kv.Setting("") }`:     true,
		`func Test() { assay.Hunt(t, db.New(), "") }`:          true,
		`func Test() { assay.Test(t, db.New(1), "") }`:         false,
		`func Test() { assay.Test(t, unused, "") }`:            false,
		`var mine T; func Test() { assay.Test(t, mine, "") }`:  false,
		`func Test() { kv := mine(); assay.Test(t, kv, "") }`:  false,
		`func Test() { change(kv); assay.Test(t, kv, "") }`:    false,
		`func check(kv T) { assay.Test(t, kv, "") }`:           false,
		`func Test() { helper.Test(t, kv) }`:                   false,
		plain + `func init() { kv.Settings[0].System = mine }`: false,
		plain + `func init() { api.Path = "/v2" }`:             false,
		plain + `func init() { workloads.Define(mine) }`:       false,
	} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(command), 0o644))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "a_test.go"), []byte("package main\n"+test), 0o644))
		p, err := parseMainPackage(dir, nil)
		require.NoError(t, err)
		require.Equal(t, want, p.serves("a_test.go", 2), test)
	}
}

func TestLibraryHasNoCommand(t *testing.T) {
	dir := t.TempDir()
	const library = `package kv; var kv T; func Main() { assay.Main(kv) }`
	require.NoError(t, os.WriteFile(filepath.Join(dir, "kv.go"), []byte(library), 0o644))

	_, err := parseMainPackage(dir, nil)
	require.ErrorContains(t, err, "not a main package")
}

// The tests of these examples import their servers or the whole harness.
func TestExamplesAreServedByTheirCommands(t *testing.T) {
	for _, example := range []string{"bench/etcd", "bench/hraft", "bench/nats", "examples/primarybackup", "examples/raft"} {
		p, err := parseMainPackage(filepath.Join("..", "..", example), []string{"chaos"})
		require.NoError(t, err)
		calls := 0
		for name, file := range p.tests {
			for _, call := range callsOf(file, testFunctions...) {
				at := p.positions.Position(call.Lparen)
				require.True(t, p.serves(name, at.Line), at.String())
				calls++
			}
		}
		require.NotZero(t, calls, example)
	}
}
