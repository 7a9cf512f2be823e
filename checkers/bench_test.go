package checkers

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/cputime"
)

// BenchmarkLinearizable is the figure of the zone decision: ten million
// operations of 50 clients on one key, one in a hundred of unknown outcome, in
// 2 s and 100 bytes an operation at most, the 56 of the history included.
// peak-MB is the heap that the check added.
func BenchmarkLinearizable(b *testing.B) {
	for _, n := range []int{10_000, 100_000, 1_000_000, 10_000_000} {
		h := checktest.Load{Seed: 1, Ops: n, Clients: 50, Info: 0.01}.History()
		b.Run(fmt.Sprintf("zones/clients=50/ops=%d", n), func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				r := CheckModel(h, ModelRegister, Options{}, Budget{})
				require.Equal(b, Held, r.Verdict, r.Reason)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(n), "ns/operation")
			peak := added(func() { CheckModel(h, ModelRegister, Options{}, Budget{}) })
			b.ReportMetric(peak/1e6, "peak-MB")
			b.ReportMetric(peak/float64(n)+float64(unsafe.Sizeof(history.Op{})), "B/operation")
		})
	}
}

// BenchmarkLinearizableCAS is the same with a third of compare-and-sets, whose
// failures tell what they saw.
func BenchmarkLinearizableCAS(b *testing.B) {
	const n = 1_000_000
	h := checktest.Load{Seed: 2, Ops: n, Clients: 10, CAS: 1. / 3}.History()
	b.ReportAllocs()
	for b.Loop() {
		r := CheckModel(h, ModelCASRegister, Options{}, Budget{})
		require.Equal(b, Held, r.Verdict, r.Reason)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/n, "ns/operation")
}

// BenchmarkManyKeys judges a million operations on a thousand keys by every
// checker of registers, one after the other.
func BenchmarkManyKeys(b *testing.B) {
	const n, keys = 1_000_000, 1_000
	h := checktest.Load{Seed: 1, Ops: n, Clients: 50, Info: 0.01}.History()
	replicas := make([]harness.Replica, keys)
	h.Keys = make([]string, keys)
	// Ten of the values in turn go to each key, with the reads that saw them.
	for i := range h.Ops {
		o := &h.Ops[i]
		v := o.Arg
		if o.F == history.Read {
			if v = o.Out; v == history.Nil {
				v = 0
			}
		}
		o.Key = int32(v / 500 % keys)
		if o.F == history.Write && o.Outcome == history.OK {
			replicas[o.Key] = harness.Replica{Present: true, Value: v}
		}
	}
	in := Input{History: h, Replicas: [][]harness.Replica{replicas}}
	for b.Loop() {
		for _, c := range []Claim{Linearizable, FreshReads, NoLostWrites} {
			r := JudgeOptions{}.checker(c)(in, Budget{})
			require.NotEqual(b, Unknown, r.Verdict, r.Reason)
			if c == Linearizable {
				require.Equal(b, Held, r.Verdict, r.Reason)
			}
		}
	}
}

// BenchmarkOnline judges a million operations as they come.
func BenchmarkOnline(b *testing.B) {
	const n = 1_000_000
	all := checktest.Events(checktest.Load{Seed: 1, Ops: n, Clients: 50, Info: 0.01}.History().Ops)
	for b.Loop() {
		o := NewOnline(Options{})
		for i := range all {
			o.See(&all[i])
		}
		o.End()
		_, broken := o.Broken()
		require.False(b, broken)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/n, "ns/operation")
}

// BenchmarkCrashed judges one cas-register with 20,000 operations, a tenth of which have
// an unknown outcome. Porcupine does not finish a hundred of them.
func BenchmarkCrashed(b *testing.B) {
	for _, values := range []int{5, 20} {
		b.Run(fmt.Sprintf("values=%d", values), func(b *testing.B) {
			r := checktest.Crashed{Rand: rand.New(rand.NewPCG(5, 5)), Model: ModelCASRegister, Ops: 20_000, Clients: 5, Info: 0.1, Values: values, Late: 100}
			h := r.History()
			b.ReportAllocs()
			for b.Loop() {
				res := CheckModel(h, r.Model, r.Options(), Budget{Memory: 512 << 20})
				require.Equal(b, Held, res.Verdict, res.Reason)
			}
		})
	}
}

// BenchmarkFreshReads and the others judge a million operations on one key.
func BenchmarkFreshReads(b *testing.B) { benchmarkClaim(b, FreshReads) }

func BenchmarkNoLostWrites(b *testing.B) { benchmarkClaim(b, NoLostWrites) }

func BenchmarkAvailable(b *testing.B) { benchmarkClaim(b, Available) }

func BenchmarkTested(b *testing.B) { benchmarkClaim(b, Tested) }

func benchmarkClaim(b *testing.B, c Claim) {
	in := Input{History: checktest.Load{Seed: 1, Ops: 1_000_000, Clients: 50}.History()}
	last := in.History.Ops[0]
	for _, o := range in.History.Ops {
		if o.F == history.Read && o.Call > last.Call {
			last = o
		}
	}
	in.Replicas = [][]harness.Replica{{{Present: true, Value: last.Out}}}
	check := JudgeOptions{}.checker(c)
	b.ReportAllocs()
	for b.Loop() {
		r := check(in, Budget{})
		require.Equal(b, Held, r.Verdict, r.Reason)
	}
}

// added measures the heap that f allocates with the collector off: an upper
// bound of what it holds at any time.
func added(f func()) float64 {
	runtime.GC()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return float64(after.TotalAlloc - before.TotalAlloc)
}

// tour makes a history of many keys of which every session uses all: clients that
// go from key to key at random, operations of 1 ms mean. It is linearizable.
func tour(keys, ops, clients int) *history.History {
	h := &history.History{}
	r := rand.New(rand.NewPCG(9, 9))
	for k := range keys {
		h.Keys = append(h.Keys, fmt.Sprintf("k%d", k))
	}
	state := make([]history.Value, keys)
	for k := range state {
		state[k] = history.Nil
	}
	free := make([]int64, clients)
	next := history.Value(1)
	now := int64(0)
	for len(h.Ops) < ops {
		// Operations take effect one after the other, each a while before the
		// end of its interval.
		now += 1 + int64(r.ExpFloat64()*1e6/float64(clients))
		c := 0
		for i := range free {
			if free[i] < free[c] {
				c = i
			}
		}
		at := max(now, free[c])
		now = at
		o := history.Op{F: history.Read, Process: int32(c), Key: int32(r.IntN(keys)), Call: max(free[c], at-int64(r.ExpFloat64()*5e5)), Return: at + int64(r.ExpFloat64()*5e5), Arg: history.Nil, Arg2: history.Nil, Out: history.Nil, Outcome: history.OK}
		free[c] = o.Return + 1
		if r.IntN(2) == 0 {
			o.F, o.Arg = history.Write, next
			state[o.Key] = next
			next++
		} else {
			o.Out = state[o.Key]
		}
		h.Ops = append(h.Ops, o)
	}
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return cmp.Compare(a.Call, b.Call) })
	return h
}

// BenchmarkRegisters judges a million operations on 1,000 keys with all checkers
// of registers together, as one Judge does. It is asked to take 3 s at most on
// two cores. On a machine that others use, cpu-s tells more than s.
func BenchmarkRegisters(b *testing.B) {
	h := tour(1000, 1_000_000, 50)
	in := Input{History: h, Replicas: [][]harness.Replica{make([]harness.Replica, len(h.Keys))}}
	claims := []Claim{Linearizable, FreshReads, NoLostWrites, Sequential, ReadYourWrites, MonotonicReads, MonotonicWrites, WritesFollowReads,
		BoundedStaleness, NoPhantoms, NoComebacks, NoResurrections, NoDuplicates}
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F == history.Write {
			in.Replicas[0][o.Key] = harness.Replica{Present: true, Value: o.Arg}
		}
	}
	b.Run("all", func(b *testing.B) {
		spent := cputime.Spent(func() {
			for b.Loop() {
				for _, r := range Judge(in, claims, Budget{}, JudgeOptions{}) {
					require.NotEqual(b, Broken, r.Verdict, r.Reason)
				}
			}
		})
		b.ReportMetric(b.Elapsed().Seconds()/float64(b.N), "s")
		b.ReportMetric(spent.Seconds()/float64(b.N), "cpu-s")
	})
	for _, c := range claims {
		b.Run(string(c), func(b *testing.B) {
			for b.Loop() {
				require.NotEqual(b, Broken, JudgeOptions{}.checker(c)(in, Budget{}).Verdict)
			}
		})
	}
}
