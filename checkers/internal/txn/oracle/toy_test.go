package oracle

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/verdict"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/toydb"
)

// play has four clients run n transactions, step by step in a random order. Some are rolled
// back, and of some the outcome is not heard.
func play(c toydb.Config, lists int32, n int) (all txns) {
	s := &source{Rand: rand.New(rand.NewPCG(1, 0)), keys: keys, lists: lists}
	db := toydb.New(c, s.Rand)
	clients := []struct {
		process   int32
		tx        *toydb.Tx
		txn, done int
	}{{process: 0}, {process: 1}, {process: 2}, {process: 3}}
	for now := int64(0); len(all) < n; now++ {
		switch c := &clients[s.IntN(len(clients))]; {
		case c.tx == nil:
			c.tx, c.txn, c.done = db.Begin(int(c.process)), len(all), 0
			all = append(all, txn{process: c.process, call: now, ret: history.Never, mops: s.mops()})
		case c.done < len(all[c.txn].mops):
			m := &all[c.txn].mops[c.done]
			asked := harness.Mop{F: m.F, Key: keyNames[m.Key], Value: m.Value}
			_ = c.tx.Do(&asked) // Commit tells it again
			m.Value, m.List = asked.Value, asked.List
			c.done++
		default:
			t := &all[c.txn]
			if t.ret, t.outcome = now, history.Fail; s.oneIn(20) {
				c.tx.Rollback()
			} else if _, err := c.tx.Commit(); err == nil {
				t.outcome = history.OK
			}
			if s.oneIn(20) {
				t.outcome = history.Info
				c.process += int32(len(clients))
			}
			c.tx = nil
		}
	}
	return all
}

// With lists a database is found to have just the levels that it has, and with registers no less.
func TestToyDatabases(t *testing.T) {
	for config, want := range map[toydb.Config]levels{
		{Level: toydb.ReadUncommitted}:                          always(ru),
		{Level: toydb.ReadCommitted, Recency: toydb.Stale}:      always(rc),
		{Level: toydb.AtomicView}:                               always(mav),
		{Level: toydb.ParallelSnapshot, Recency: toydb.Stale}:   {psi, mav, mav},
		{Level: toydb.ParallelSnapshot, Recency: toydb.Session}: {psi, psi, mav},
		{Level: toydb.Snapshot, Recency: toydb.Stale}:           {si, mav, mav},
		{Level: toydb.Snapshot, Recency: toydb.Session}:         {si, si, mav},
		{Level: toydb.Snapshot}:                                 always(si),
		{Level: toydb.Serializable, Recency: toydb.Stale}:       {ser, mav, mav},
		{Level: toydb.Serializable, Recency: toydb.Session}:     {ser, ser, mav},
		{Level: toydb.Serializable}:                             always(ser),
	} {
		t.Run(fmt.Sprint(config), func(t *testing.T) {
			requireLevels(t, play(config, keys, 2000), want, "")
			for lists := range int32(2) {
				for i, r := range check(play(config, lists, 1000), claims, "") {
					require.True(t, r.Verdict == verdict.Held || !want.hold(claims[i]), "%s: %s", r.Claim, r.Reason)
				}
			}
		})
	}
}

// A bug is found at every level that forbids what it does.
func TestBrokenToyDatabases(t *testing.T) {
	promised := []verdict.Claim{verdict.ReadUncommitted, verdict.ReadCommitted, verdict.MonotonicAtomicView,
		verdict.ParallelSnapshotIsolation, verdict.SnapshotIsolation, verdict.Serializable} // by toydb.Level
	for _, c := range []struct {
		bug     toydb.Bug
		from    toydb.Level
		lists   int32
		anomaly verdict.AnomalyName
	}{
		{toydb.WritesThrough, toydb.ReadUncommitted, keys, verdict.G0},
		{toydb.WritesThrough, toydb.ReadCommitted, 0, verdict.G1b},
		{toydb.AppendsTwice, toydb.ReadUncommitted, keys, verdict.DuplicateElements},
		{toydb.KeepsAborted, toydb.ReadCommitted, keys, verdict.G1a},
		{toydb.KeepsAborted, toydb.ReadCommitted, 0, verdict.G1a},
		{toydb.HidesOwnWrites, toydb.ReadCommitted, keys, verdict.Internal},
		{toydb.HidesOwnWrites, toydb.ReadCommitted, 0, verdict.Internal},
		{toydb.IgnoresConflict, toydb.ParallelSnapshot, keys, verdict.IncompatibleOrder},
		{toydb.IgnoresConflict, toydb.ParallelSnapshot, 0, verdict.LostUpdate},
	} {
		for level := c.from; level <= toydb.Serializable; level++ {
			t.Run(fmt.Sprint(c.anomaly, " at ", promised[level]), func(t *testing.T) {
				r := check(play(toydb.Config{Level: level, Bug: c.bug}, c.lists, 500), []claim{{name: promised[level]}}, "")[0]
				require.Equal(t, verdict.Broken, r.Verdict, r.Reason)
				require.Contains(t, anomalies(r), c.anomaly)
			})
		}
	}
}
