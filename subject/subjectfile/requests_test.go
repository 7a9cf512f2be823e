package subjectfile

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

// loadWithDriver loads a file whose options of the driver begin at line 4.
func loadWithDriver(t *testing.T, driver, options string) (*subject.Subject, error) {
	path := filepath.Join(t.TempDir(), DefaultName)
	text := "roles: {node: {image: example, count: 2, ports: [80]}}\ndriver:\n  " + driver + ":\n" + options
	require.NoError(t, os.WriteFile(path, []byte(text), 0o644))
	return Load(path)
}

func TestAMistakeInARequestNamesItsLine(t *testing.T) {
	for _, c := range [][3]string{
		{"http", "    set:\n      read: /s/{key}\n      add: PUT /s/{key}\n", `:6: http driver: set.add: "PUT /s/{key}" has no {value}`},
		{"http", "    set:\n      read: /s/{key}\n      ad: PUT /s/{key}/{value}\n", `:6: unknown key "ad" in set: did you mean add?`},
		{"http", "    delete: none\n    counter:\n      read: /n/{key}\n", ":5: http driver: counter: it needs the requests add and read"},
		{"http", "    delete: none\n    absent: 500\n", ":5: http driver: absent: \"500\" matches every reply"},
		{"http", "    delete: none\n    session-field: token\n", ":5: http driver: session-field: it has no effect"},
		{"redis", "    read: T.GET {key}\n    write: T.PUT {kye} {value}\n", `:5: redis driver: write: "T.PUT {kye} {value}" has no {key}`},
		{"redis", "    delete: none\n    absent: (\n", ":5: redis driver: absent: error parsing regexp"},
	} {
		_, err := loadWithDriver(t, c[0], c[1])
		require.ErrorContains(t, err, c[2])
	}
}

func TestPromisesApplyByDataType(t *testing.T) {
	const types = "    local: /kv/{key}\n    set: {add: 'PUT /s/{key}/{value}', read: '/s/{key}'}\n"
	_, err := loadWithDriver(t, "http", types+"promises: [converges]\n")
	require.ErrorContains(t, err, ":6: converges cannot be checked on the type set")

	s, err := loadWithDriver(t, "http", types+`promises:
  - {claim: linearizable, types: register}
  - {claim: no-lost-write, types: register}
  - {claim: no-lost-write, types: set, except: kill}
`)
	require.NoError(t, err)
	require.Equal(t, []string{"register", "set"}, s.Settings[0].Types)

	promised := func(name string, c checkers.Claim) bool {
		w, err := workloads.ByName(name)
		require.NoError(t, err)
		return s.Settings[0].In(subject.Deployment{Nodes: 2, Workload: &w}).Expect(c).Holds
	}
	require.True(t, promised("register", checkers.Linearizable))
	require.False(t, promised("set", checkers.Linearizable))
	require.True(t, promised("set", checkers.NoLostWrites))
}
