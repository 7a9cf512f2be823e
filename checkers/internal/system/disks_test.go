package system

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestANodeIsHeldOnlyToTheWritesThatItCouldStore(t *testing.T) {
	const s = int64(time.Second)
	on := func(kind string, from, to int64, nodes ...int) history.Fault {
		return history.Fault{Kind: kind, Start: from * s, End: to * s, Nodes: nodes}
	}
	for _, c := range []struct {
		name    string
		node    int
		fault   history.Fault
		members []int
		crashes []harness.Crash
		want    int
	}{
		{"the leader", 0, on("pause", 1, 9, 0), []int{0, 1}, nil, 100},
		{"a follower", 1, on("kill", 1, 9, 0), []int{0, 1}, nil, 50},
		{"a restart", 0, on("power", 2, 4, 0), []int{0, 1}, nil, 70},
		{"a node that joins", 2, on("replace", 4, 5, 1, 2), []int{0, 2}, nil, 20},
		{"a node that leaves", 1, on("replace", 4, 5, 1, 2), []int{0, 2}, nil, 20},
		{"a crash", 1, on("pause", 1, 2, 0), []int{0, 1}, []harness.Crash{{Node: 1, At: 2 * s}}, 10},
	} {
		h := &history.History{Faults: []history.Fault{c.fault}}
		for i := range int64(100) { // ten per second, all at node 0
			at := i*s/10 + 1
			h.Ops = append(h.Ops, history.Op{F: history.Write, Outcome: history.OK, Call: at, Return: at + 1},
				history.Op{F: history.Read, Outcome: history.OK, Call: at, Return: at + 1})
		}
		d := diskEvidence{in: verdict.Input{History: h, Account: &harness.Account{Nodes: 2, Members: c.members, Crashes: c.crashes}}}
		require.Equal(t, c.want, d.acknowledged(&harness.DiskUse{Node: c.node, StartUp: time.Second}), c.name)
	}
}

func TestDataOutsideIsReportedAlthoughFaultsWereVerified(t *testing.T) {
	account := &harness.Account{Disks: []harness.DiskUse{
		{Node: 0}, {Node: 1, Outside: []string{"/wal/1"}}, {Node: 2, Outside: []string{"/wal/2", "/raft/vote"}},
	}}
	found := injected{outside: dataOutside(account)}
	found.count("power", "")
	for _, sampled := range []bool{false, true} {
		why := found.missing(TestedOptions{Sampled: sampled})
		require.Len(t, why, 1)
		require.Regexp(t, `"/wal/1", "/raft/vote", .*key data, or to not-data`, why[0])
	}
	require.Empty(t, dataOutside(&harness.Account{Disks: account.Disks[:1]}))
}

func TestANodeThatRejectedItsFilesNeedNotReadThemBack(t *testing.T) {
	d := diskEvidence{in: verdict.Input{
		History: &history.History{Ops: []history.Op{{F: history.Write, Outcome: history.OK}}},
		Account: &harness.Account{Nodes: 1, Clients: 1, Crashes: []harness.Crash{{At: 1}}},
	}}
	use := &harness.DiskUse{Dir: "/data", Unread: []string{"/data/wal"}}
	require.Contains(t, d.judge(use), "never read back")
	d.in.Account.Crashes[0].Damaged = true
	require.Empty(t, d.judge(use))
}

func TestAdviceNamesAnUnreadFileThatAFaultRemoved(t *testing.T) {
	for lost, named := range map[harness.LostFile]bool{
		{Name: "/data/wal", Undone: true}:          true,
		{Name: "/data/wal", Bytes: 10}:             false,
		{Name: "/data/pid", Undone: true}:          false,
		{Node: 1, Name: "/data/wal", Undone: true}: false,
	} {
		planned := []harness.PlannedFault{{}, {Lost: &harness.DataLoss{Files: []harness.LostFile{lost}}}}
		d := diskEvidence{in: verdict.Input{
			History: &history.History{Ops: []history.Op{{F: history.Write, Outcome: history.OK}}},
			Account: &harness.Account{Nodes: 2, Clients: 1, Planned: planned},
		}}
		why := d.judge(&harness.DiskUse{Dir: "/data", Unread: []string{"/data/wal"}})
		require.Contains(t, why, "set the key data")
		require.Equal(t, named, strings.Contains(why, "must sync it"), "%+v: %s", lost, why)
	}
}

func TestOneFlushSufficesOnlyOnASimulatedDisk(t *testing.T) {
	h := new(history.History)
	for range 400 {
		h.Ops = append(h.Ops, history.Op{F: history.Write, Outcome: history.OK})
	}
	d := diskEvidence{in: verdict.Input{History: h, Account: &harness.Account{Nodes: 1, Clients: 1}}}
	require.True(t, d.exposedToPower(&harness.DiskUse{Writes: 1, Bytes: 4096}))
	require.False(t, d.exposedToPower(&harness.DiskUse{Writes: 1, Bytes: 100}))
	inDirectory := &harness.DiskUse{Dir: "/data", Writes: 1, Bytes: 4096}
	require.False(t, d.exposedToPower(inDirectory))
	require.Contains(t, d.judge(inDirectory), "buffers its writes")
}
