package store

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func write(index int, value string) Record {
	return Record{Index: index, Changes: []Change{{Key: "k", State: State{value}}}}
}

func valueIn(s *Store) State { return s.Inspect([]Step{{Key: "k"}})[0].Values }

// A record that is appended to the intact prefix of any log is recovered.
func FuzzRecover(f *testing.F) {
	f.Add(append(Encode(write(1, "1")), `{"Index":2`...))
	f.Fuzz(func(t *testing.T, log []byte) {
		_, intact := Recover(log)
		s, _ := Recover(append(log[:intact:intact], Encode(write(3, "3"))...))
		require.Equal(t, State{"3"}, valueIn(s))
	})
}

func TestACompactedLogKeepsDeletions(t *testing.T) {
	primary := New()
	follower := New()
	primary.Commit(write(1, "1"))
	follower.Commit(write(1, "1"))

	_, deletion := primary.Prepare(Request{Steps: []Step{{Op: "delete", Key: "k"}}})
	primary.Commit(deletion)
	primary.Compact()
	for _, r := range primary.Since(follower.Index()) {
		follower.Commit(r)
	}

	require.Empty(t, valueIn(follower))
	require.Empty(t, primary.Since(follower.Index()))
}
