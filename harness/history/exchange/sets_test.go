package exchange

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/history"
)

// changeThenRemove returns a change of a key, and an operation that takes 7 out of it.
func changeThenRemove(change, remove string) string {
	return fmt.Sprintf(`{:process 0 :type :invoke :f :%[1]s :value 7 :time 1}
		{:process 0 :type :ok :f :%[1]s :value 7 :time 2}
		{:process 0 :type :invoke :f :%[2]s :value 7 :time 3}
		{:process 0 :type :ok :f :%[2]s :value 7 :time 4}
		{:process 0 :type :invoke :f :read :time 5}
		{:process 0 :type :ok :f :read :value nil :time 6}`, change, remove)
}

func TestRemovesAreImported(t *testing.T) {
	for _, test := range []struct {
		change, remove string
		want           history.F
	}{
		{"add", "remove", history.Remove},
		{"add", "delete", history.Remove},
		{"write", "delete", history.Delete},
	} {
		h, err := Importer{}.Import(strings.NewReader(changeThenRemove(test.change, test.remove)), "set.edn")
		require.NoError(t, err)
		require.Equal(t, test.want, h.Ops[1].F)
	}
}

func TestRemovesSurviveEveryFormat(t *testing.T) {
	h, err := Importer{Collections: true}.Import(strings.NewReader(changeThenRemove("add", "delete")), "set.edn")
	require.NoError(t, err)
	require.Equal(t, history.Value(7), h.Ops[1].Arg)

	for _, format := range []Format{Assay, JSONL, EDN} {
		var file bytes.Buffer
		require.NoError(t, Export(&file, h, format))
		again, err := Importer{Collections: true}.Import(&file, "exported")
		require.NoError(t, err)
		require.Equal(t, h.Ops, again.Ops, format)
	}
}

// Earlier releases would take a remove for damage, and check only the operations before it.
func TestOnlyFilesWithRemovesHaveVersion5(t *testing.T) {
	for f, version := range map[history.F]byte{history.Add: 2, history.Remove: 5} {
		path := filepath.Join(t.TempDir(), "history.assay")
		file, err := os.Create(path)
		require.NoError(t, err)
		r := history.NewRecorder(file, history.ChunkSize(1))
		id := r.Invoke(history.Op{F: f, Key: r.Key("k"), Arg: 7, Call: 1})
		r.Complete(id, history.Nil, history.OK, 2, "")
		require.NoError(t, r.Close(3))
		require.NoError(t, file.Close())

		recorded, err := os.ReadFile(path)
		require.NoError(t, err)
		require.Equal(t, version, recorded[len(history.Magic)])

		h, err := history.Decode(bytes.NewReader(recorded))
		require.NoError(t, err)
		require.NoError(t, h.Cut)
		var encoded bytes.Buffer
		require.NoError(t, history.Encode(&encoded, h))
		require.Equal(t, version, encoded.Bytes()[len(history.Magic)])
	}
}
