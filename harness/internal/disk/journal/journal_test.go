package journal

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/internal/disk/outage"
	"github.com/assay-chaos/assay/internal/dev/testutil/property"
)

// A journal behaves like a plain slice, also when it is long enough to be compacted.
func TestQueue(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		var j Journal[int]
		var model []Entry[int]
		var seq uint64
		commit := func(do func(func(*int)), due func(Entry[int]) bool) {
			var got, want []int
			do(func(c *int) { got = append(got, *c) })
			for ; len(model) > 0 && due(model[0]); model = model[1:] {
				want = append(want, model[0].Change)
			}
			require.Equal(t, want, got)
		}
		for range 20 {
			for range rapid.IntRange(0, 100).Draw(t, "adds") {
				seq++
				j.Add(int64(seq/2), int(seq))
				model = append(model, Entry[int]{seq, int64(seq / 2), int(seq)})
			}
			n := rapid.Uint64Range(0, seq).Draw(t, "n")
			match := func(e Entry[int]) bool { return e.Seq <= n && e.Change%3 == 0 }
			switch rapid.IntRange(0, 3).Draw(t, "step") {
			case 0:
				commit(func(f func(*int)) { j.CommitThrough(n, f) }, func(e Entry[int]) bool { return e.Seq <= n })
			case 1:
				commit(func(f func(*int)) { j.CommitBefore(int64(n/2), f) }, func(e Entry[int]) bool { return e.At < int64(n/2) })
			case 2:
				j.Remove(match)
				model = slices.DeleteFunc(model, match)
			case 3:
				j.Clear()
				model = nil
			}
			require.True(t, slices.Equal(model, j.Pending()))
			require.Equal(t, seq, j.Seq())
			var last Entry[int]
			for _, e := range model {
				if match(e) {
					last = e
				}
			}
			require.Equal(t, last, j.Last(match))
		}
	})
}

// write is a write of that many bytes at offset 0.
type write int

func (w write) Extent() outage.Extent { return outage.Extent{Length: int(w), Sector: 512} }

// It also stands for a change of names.
func (write) Needs(write) bool { return false }
func (write) Paths() []string  { return nil }

func TestPowerLoss(t *testing.T) {
	all := []write{1, 2, 513, 4}
	for _, c := range []struct {
		loss                      harness.PowerLoss
		writes, names             int // that survive when every draw is 1
		writesAtRisk, namesAtRisk bool
	}{
		{harness.LoseAny, 1, 1, false, false},
		{harness.LoseUnsynced, 0, 0, true, true},
		{harness.LoseSuffix, 1, 4, true, false},
		{harness.LoseTorn, 2, 4, true, false},
		{harness.LoseNames, 4, 0, false, true},
	} {
		check := func(survive int, wantRisk bool, atRisk func(*Journal[write], harness.PowerLoss) bool,
			lose func(*Journal[write], outage.Outage, func(*write)) []write) {
			var j Journal[write]
			require.False(t, atRisk(&j, c.loss), "%q", c.loss)
			for _, w := range all {
				j.Add(0, w)
			}
			require.Equal(t, wantRisk, atRisk(&j, c.loss), "%q", c.loss)
			var kept []write
			lost := lose(&j, outage.Outage{Loss: c.loss, UpTo: func(int) int { return 1 }}, func(w *write) { kept = append(kept, *w) })
			require.Len(t, kept, survive, "%q", c.loss)
			require.Equal(t, all, append(kept, lost...), "%q", c.loss)
			require.Zero(t, j.Len())
		}
		check(c.writes, c.writesAtRisk, WritesAtRisk, LoseWrites)
		check(c.names, c.namesAtRisk,
			func(j *Journal[write], loss harness.PowerLoss) bool { return (&Names[write]{Journal: *j}).AtRisk(loss) },
			func(j *Journal[write], o outage.Outage, committed func(*write)) []write {
				n := Names[write]{Journal: *j}
				lost, _ := n.Lose(o, committed)
				*j = n.Journal
				return lost
			})
	}
}
