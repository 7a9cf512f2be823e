package life

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/filelog"
	"github.com/assay-chaos/assay/results"
	"github.com/assay-chaos/assay/results/rundir"
)

func TestFind(t *testing.T) {
	f := &finder{key: []byte("r1"), value: []byte("57"), others: [][]byte{[]byte("r1"), []byte("r2")}}
	for data, want := range map[string]string{
		"\x02r157\xff":              "r157",
		"r1 5\nr1\r\n$2\r\n57\r\n":  "r1\r\n$2\r\n57",
		`{"key":"r1","value":"57"}`: `r1","value":"57`,
		"r12 57":                    "",
		"r1 157":                    "",
		"r1 570":                    "",
		"r1 5\nr2 57":               "",
		"r1":                        "",
	} {
		offset, length := f.find([]byte(data))
		require.Equal(t, want, data[offset:offset+length], "%q", data)
	}
}

func FuzzFind(f *testing.F) {
	f.Add("r1", "57", "r1 57")
	f.Fuzz(func(t *testing.T, key, value, data string) {
		if offset, length := (&finder{key: []byte(key), value: []byte(value)}).find([]byte(data)); length > 0 {
			found := []byte(data[offset : offset+length])
			require.True(t, bytes.HasPrefix(found, []byte(key)) && bytes.HasSuffix(found, []byte(value)))
		}
	})
}

// The followed write lasts from 10 to 20, and the node is down from 30 to 40 and ready at 50.
func TestFates(t *testing.T) {
	value := []filelog.Copy{{File: 1, Path: "/log", Offset: 2, Length: 4}}
	write := func(at int64, copies []filelog.Copy) *event {
		return &event{At: at, Kind: filelog.Write, File: 1, Path: "/log", Length: 10, Copies: copies}
	}
	call := func(at int64, kind filelog.Kind, offset, length int64) *event {
		return &event{At: at, Kind: kind, File: 1, Path: "/log", Offset: offset, Length: length}
	}
	off, empty := &event{At: 30, Kind: filelog.PowerOff}, &event{At: 40, Kind: filelog.Start}
	full := &event{At: 40, Kind: filelog.Start, Copies: value}
	for name, c := range map[string]struct {
		events []*event
		fate   rundir.Fate // "": no life
		found  bool
	}{
		"no restart":       {[]*event{write(11, value)}, "", false},
		"only in memory":   {[]*event{write(5, value), off, empty}, rundir.WrittenNowhere, false},
		"dropped":          {[]*event{write(11, value), off, call(30, filelog.Lose, 0, 10), empty}, rundir.Destroyed, true},
		"encrypted":        {[]*event{write(11, nil), off, call(30, filelog.Lose, 0, 10), empty}, rundir.Destroyed, false},
		"torn":             {[]*event{write(11, value), off, call(30, filelog.Lose, 8, 2), full}, rundir.Torn, true},
		"removed":          {[]*event{write(11, value), call(25, filelog.Remove, 0, 0), off, empty}, rundir.Discarded, true},
		"read":             {[]*event{write(11, value), off, full, call(41, filelog.Read, 0, 10)}, rundir.Survived, true},
		"read in part":     {[]*event{write(11, value), off, full, call(41, filelog.Read, 0, 2)}, rundir.SurvivedUnread, true},
		"cut off at start": {[]*event{write(11, value), off, full, call(41, filelog.Truncate, 0, 0)}, rundir.DiscardedByRecovery, true},
	} {
		t.Run(name, func(t *testing.T) {
			run := &results.Run{
				History: &history.History{Keys: []string{"r1"},
					Ops:    []history.Op{{F: history.Write, Arg: 57, Call: 10, Return: 20, Outcome: history.OK}},
					Faults: []history.Fault{{Kind: "power", Nodes: []int{0}, Start: 30, End: 40}}},
				Account: &harness.Account{Rejoins: []harness.Rejoin{{From: 40, To: 50}}},
			}
			k := Open(run, &checkers.Result{Claim: checkers.NoLostWrites, Lost: 1, Ops: []int{0}})
			k.Log.Nodes = [][]*event{c.events}
			l := k.Follow(0)
			if c.fate == "" {
				require.Nil(t, l)
				return
			}
			require.Equal(t, c.fate, l.Fate)
			require.Equal(t, c.found, l.Write.Found)
			require.Equal(t, c.fate == rundir.Destroyed || c.fate == rundir.Torn, l.Faults != nil)
		})
	}
}

func TestLaterWriteNamesTheOneItSupersedes(t *testing.T) {
	run := &results.Run{
		History: &history.History{Keys: []string{"r1"}, Ops: []history.Op{
			{F: history.Write, Arg: 56, Call: 1, Return: 2, Outcome: history.OK},
			{F: history.Write, Arg: 57, Call: 10, Return: 20, Outcome: history.OK},
		}},
		Account: &harness.Account{Rejoins: []harness.Rejoin{{From: 40, To: 50}}},
	}
	follow := func(lost int) *rundir.FollowedWrite {
		k := Open(run, &checkers.Result{Claim: checkers.NoLostWrites, Lost: 1, Ops: []int{lost}})
		k.Log.Nodes = [][]*event{{{At: 30, Kind: filelog.PowerOff}, {At: 40, Kind: filelog.Start}}}
		return k.Follow(0).Write
	}
	require.Contains(t, follow(0).Text, "wrote 57")
	require.Contains(t, follow(0).Supersedes, "wrote 56")
	require.Empty(t, follow(1).Supersedes)
}

// n1 forwards requests to n0. Both restart between the write and the read that misses it.
func TestBytesAreFollowedWhereTheyWereToBeWritten(t *testing.T) {
	value := []filelog.Copy{{File: 1, Path: "/log", Offset: 2, Length: 4}}
	kill, start := &event{At: 30, Kind: filelog.Kill}, &event{At: 40, Kind: filelog.Start}
	for fate, events := range map[rundir.Fate][]*event{
		rundir.WriteFailed: {{At: 11, Kind: filelog.Write, File: 1, Path: "/log", Failed: true}, kill, start},
		rundir.Discarded: {
			{At: 11, Kind: filelog.Write, File: 1, Path: "/log", Length: 10, Copies: value},
			{At: 25, Kind: filelog.Remove, File: 1, Path: "/log"}, kill, start,
		},
	} {
		run := &results.Run{
			History: &history.History{Keys: []string{"r1"}, Ops: []history.Op{
				{F: history.Write, Arg: 57, Node: 1, Call: 10, Return: 20, Outcome: history.OK},
				{F: history.Read, Out: history.Nil, Node: 1, Call: 60, Return: 70, Outcome: history.OK},
			}},
			Account: &harness.Account{Rejoins: []harness.Rejoin{{From: 40, To: 50}, {Node: 1, From: 40, To: 50}}},
		}
		k := Open(run, &checkers.Result{Claim: checkers.Linearizable, Ops: []int{0, 1}})
		k.Log.Nodes = [][]*event{events, {kill, start}}

		l := k.Follow(0)
		require.Equal(t, fate, l.Fate)
		require.Equal(t, 0, l.Node)
		require.Equal(t, filelog.Write, l.Steps[0].Kind)
		require.Empty(t, l.Write.AlsoLost)
	}
}

func TestHealthyFileIsNotBlamedWhileAnotherNodeIsDown(t *testing.T) {
	run := &results.Run{
		History: &history.History{Faults: []history.Fault{{Kind: "kill", Nodes: []int{0}, Start: 30, End: 40}}},
		Account: &harness.Account{Rejoins: []harness.Rejoin{{From: 40, To: history.Never}}},
	}
	follow := func() *rundir.Life {
		k := Open(run, &checkers.Result{Claim: checkers.Recovers, Key: -1})
		k.Log.Nodes = [][]*event{{
			{At: 1, Kind: filelog.Start}, {At: 11, Kind: filelog.Write, File: 1, Path: "/log", Length: 10},
			{At: 30, Kind: filelog.Kill}, {At: 40, Kind: filelog.Start},
			{At: 41, Kind: filelog.Read, File: 1, Path: "/log", Length: 10}, {At: 42, Kind: filelog.Exit},
		}}
		return k.Follow(0)
	}
	require.Equal(t, rundir.Undamaged, follow().Fate)

	run.History.Faults = append(run.History.Faults, history.Fault{ID: 1, Kind: "kill", Nodes: []int{1}, Start: 35, End: 60})
	require.Nil(t, follow())
}
