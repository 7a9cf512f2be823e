// Package sample builds synthetic runs for tests of results: [Run] a complete one, and [ViolationOf] one with a few
// operations. [Golden] compares a text with a golden file.
package sample

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/results/rundir"
)

// Options configure a synthetic run.
type Options struct {
	Clients int
	Pause   time.Duration // mean, between two operations of a client
	Stale   bool          // plant a stale read
	Lost    bool          // plant a lost write, seen long after it
}

const (
	MS  = int64(time.Millisecond)
	sec = int64(time.Second)
)

// Run returns a synthetic run of 30 s on five nodes, with two partitions, a kill, a pause and two clock faults, one of
// which did not take effect. It is deterministic.
func Run(o Options) *rundir.Run {
	const nodes, keys = 5, 8
	h := &history.History{
		Errors: []string{"", "timeout: 1 of 3 replicas answered", "connect: connection refused"},
		Phases: []history.Phase{
			{Name: history.PhaseBefore, Start: 0, End: 5 * sec},
			{Name: history.PhaseFaults, Start: 5 * sec, End: 25 * sec},
			{Name: history.PhaseRecovery, Start: 25 * sec, End: 30 * sec},
		},
		Faults: []history.Fault{
			Fault(1, "partition", "majority/minority: 0 1 2 | 3 4", []int{0, 1, 2, 3, 4}, 6*sec, 12*sec,
				"20 probes over 6 cut pairs: none arrived; 4 open pairs: all arrived"),
			Fault(2, "kill", "node 1", []int{1}, 9*sec, 11*sec, "pid 812 is gone"),
			Fault(3, "pause", "node 0", []int{0}, 13*sec, 14*sec+500*MS, "no CPU time used in 200 ms"),
			Fault(4, "clock", "node 2 +2s", []int{2}, 14*sec, 19*sec, "offset seen: 2.0001 s"),
			Fault(5, "partition", "one node: 4 | 0 1 2 3", []int{0, 1, 2, 3, 4}, 20*sec, 23*sec, "8 probes over 4 cut pairs: none arrived"),
			Fault(6, "clock", "node 0 drift +10%", []int{0}, 21*sec, 24*sec, ""),
		},
	}
	h.Faults[5].Effect = history.Proof{At: 22 * sec, Evidence: "asked for +10 %, but the offset stayed at 0 s"}
	for k := range keys {
		h.Keys = append(h.Keys, fmt.Sprintf("k%d", k))
	}
	rng := rand.New(rand.NewPCG(1, 2))
	next := history.Value(1)
	for c := range o.Clients {
		process, node := int32(c), int16(c%nodes)
		t := int64(rng.ExpFloat64() * float64(o.Pause))
		for t < 30*sec {
			op := history.Op{Process: process, Node: node, Key: int32(rng.IntN(keys)), Call: t,
				F: history.Read, Arg: history.Nil, Arg2: history.Nil, Out: history.Nil, Outcome: history.OK}
			if rng.IntN(2) == 0 {
				op.F, op.Arg = history.Write, next
				next++
			}
			delay := int64(2e6 * math.Exp(0.5*rng.NormFloat64()))
			cutOff := (t > 6*sec && t < 12*sec && node >= 3) || (t > 20*sec && t < 23*sec && node == 4)
			down := t > 9*sec && t < 11*sec && node == 1
			switch {
			case down:
				op.Outcome, op.Err, delay = history.Fail, 2, MS/2
			case cutOff:
				op.Err, delay = 1, 1000*MS
				op.Outcome = history.Fail
				if op.F == history.Write {
					op.Outcome = history.Info
					process += int32(o.Clients)
				}
			case t > 13*sec && t < 14*sec+500*MS && node == 0:
				delay = 14*sec + 500*MS - t + delay
			}
			op.Return = t + delay
			h.Ops = append(h.Ops, op)
			t = op.Return + int64(rng.ExpFloat64()*float64(o.Pause))
			if op.Outcome == history.Fail {
				t += 50 * MS
			}
		}
	}
	slices.SortStableFunc(h.Ops, func(a, b history.Op) int { return int(max(-1, min(1, a.Call-b.Call))) })
	last := fillReads(h, keys)
	run := &rundir.Run{Path: "runs/majority-lww-42", Test: sampleTest(o), History: h, Verdicts: &rundir.Verdicts{},
		Replicas: &rundir.Replicas{Settled: 340 * time.Millisecond}}
	for range nodes {
		row := make([]harness.Replica, keys)
		for k := range row {
			row[k] = harness.Replica{Present: true, Value: last[k], Stamp: fmt.Sprintf("%d.2.1.7", 1700000000+k)}
		}
		run.Replicas.States = append(run.Replicas.States, row)
	}
	sampleVerdicts(run, o)
	return run
}

func Fault(id int, kind, detail string, nodes []int, start, end int64, evidence string) history.Fault {
	return history.Fault{ID: id, Kind: kind, Detail: detail, Nodes: nodes, Start: start, End: end,
		Effect:   history.Proof{OK: evidence != "", At: start + 60*MS, Evidence: evidence},
		Recovery: history.Proof{OK: true, At: end, Evidence: "probes arrive again"}}
}

// fillReads lets each read see the last write that returned before it began.
func fillReads(h *history.History, keys int) []history.Value {
	type done struct {
		at int64
		v  history.Value
	}
	writes := make([][]done, keys)
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F == history.Write && o.Outcome == history.OK {
			writes[o.Key] = append(writes[o.Key], done{o.Return, o.Arg})
		}
	}
	last := make([]history.Value, keys)
	for k := range writes {
		slices.SortFunc(writes[k], func(a, b done) int { return int(max(-1, min(1, a.at-b.at))) })
		last[k] = writes[k][len(writes[k])-1].v
	}
	for i := range h.Ops {
		if o := &h.Ops[i]; o.F == history.Read && o.Outcome == history.OK {
			k, _ := slices.BinarySearchFunc(writes[o.Key], o.Call, func(d done, t int64) int { return int(max(-1, min(1, d.at-t))) })
			if k > 0 {
				o.Out = writes[o.Key][k-1].v
			}
		}
	}
	return last
}

func sampleTest(o Options) rundir.Test {
	return rundir.Test{Name: "register-majority-lww-partition-kill-pause-clock", World: "sim", System: "assay-store",
		Plan: rundir.Plan{Setting: "majority-lww", Workload: "register", Nemesis: "partition,kill,pause,clock",
			Nodes: 5, N: 5, R: 3, W: 3, Clients: o.Clients, Keys: 8, Rate: 500, Seed: 42, OpTimeout: time.Second,
			Before: 5 * time.Second, During: 20 * time.Second, Recovery: 5 * time.Second, Settle: 10 * time.Second},
		Started: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC),
		Assay:   rundir.Build{Version: "v0.1.0", Revision: "0123456789abcdef", Go: "go1.26.0"},
		Replay: []string{"assay", "run", "--world", "sim", "--setting", "majority-lww",
			"--nemesis", "partition,kill,pause,clock", "--duration", "30s", "--seed", "42"}}.Synced()
}

// sampleVerdicts plants the requested violations, and fills in the verdicts and statistics.
func sampleVerdicts(run *rundir.Run, o Options) {
	h, v := run.History, run.Verdicts
	held := func(c checkers.Claim, reason string) {
		v.Results = append(v.Results, checkers.Result{Claim: c, Verdict: checkers.Held, Reason: reason, Checked: len(h.Ops), Key: -1})
	}
	if o.Stale {
		ops := plantStaleRead(h, 16*sec)
		r := checkers.Result{Claim: checkers.Linearizable, Verdict: checkers.Broken, Code: "stale-read",
			Checked: len(h.Ops), Violations: 3, Key: h.Ops[ops[0]].Key, Ops: ops,
			Reason: "After a newer write was acknowledged and read, an older value was read again."}
		v.Results = append(v.Results, r)
		r.Claim, r.Violations = checkers.FreshReads, 1
		r.Reason = "A read returned a value older than a write that had been acknowledged before the read began."
		v.Results = append(v.Results, r)
	} else {
		held(checkers.Linearizable, fmt.Sprintf("%s operations on 8 keys, each in some order that explains it.", textfmt.Count(len(h.Ops))))
	}
	if o.Lost {
		w := slices.IndexFunc(h.Ops, func(p history.Op) bool {
			return p.Call > 15*sec && p.F == history.Write && p.Outcome == history.OK && p.Key == 5
		})
		last := len(h.Ops) - 1
		for h.Ops[last].Key != 5 || h.Ops[last].F != history.Read {
			last--
		}
		old := w - 1
		for h.Ops[old].Key != 5 || h.Ops[old].F != history.Write || h.Ops[old].Outcome != history.OK || h.Ops[old].Return >= h.Ops[w].Call {
			old--
		}
		h.Ops[last].Out = h.Ops[old].Arg
		for node := range run.Replicas.States {
			if node != 3 {
				run.Replicas.States[node][5].Value = h.Ops[old].Arg
			}
		}
		v.Results = append(v.Results, checkers.Result{Claim: checkers.NoLostWrites, Verdict: checkers.Broken,
			Code: "lost-write", Checked: len(h.Ops) / 2, Violations: 1, Key: 5, Ops: []int{old, w, last},
			Reason: fmt.Sprintf("The acknowledged write of %v is missing at the end.", h.Ops[w].Arg)})
	} else {
		held(checkers.NoLostWrites, "Every acknowledged write was read or overwritten.")
	}
	held(checkers.Converges, "All 5 replicas agreed 340 ms after the clients had stopped.")
	v.Results = append(v.Results, checkers.Result{Claim: checkers.Tested, Verdict: checkers.Unknown, Key: -1, Checked: len(h.Ops),
		Reason: "Fault #6, clock on node 0, did not take effect: asked for +10 %, but the offset stayed at 0 s."})
	v.Verdict = checkers.Overall(v.Results)
	for _, p := range h.Phases {
		for _, f := range []history.F{history.Read, history.Write} {
			s := rundir.PhaseStats{Phase: p.Name, Group: f.String()}
			var latencies []int64
			for i := range h.Ops {
				op := &h.Ops[i]
				if op.F != f || op.Call < p.Start || op.Call >= p.End {
					continue
				}
				switch op.Outcome {
				case history.OK:
					s.OK++
					latencies = append(latencies, op.Return-op.Call)
				case history.Fail:
					s.Fail++
				default:
					s.Info++
				}
			}
			slices.Sort(latencies)
			s.P50, s.P95 = time.Duration(rank(latencies, .5)), time.Duration(rank(latencies, .95))
			s.P99, s.Max = time.Duration(rank(latencies, .99)), time.Duration(rank(latencies, 1))
			v.Phases = append(v.Phases, s)
		}
	}
}

// plantStaleRead turns a read soon after a write into one of the value before.
func plantStaleRead(h *history.History, after int64) []int {
	for w := range h.Ops {
		op := &h.Ops[w]
		if op.Call < after || op.F != history.Write || op.Outcome != history.OK {
			continue
		}
		fresh := -1
		for i := w + 1; i < len(h.Ops) && h.Ops[i].Call < op.Return+400*MS; i++ {
			r := &h.Ops[i]
			if r.Key != op.Key || r.F != history.Read || r.Outcome != history.OK || r.Call <= op.Return {
				continue
			}
			if fresh < 0 {
				if r.Out != op.Arg {
					break
				}
				fresh = i
				continue
			}
			if r.Call <= h.Ops[fresh].Return {
				continue
			}
			for old := w - 1; old >= 0; old-- {
				if p := &h.Ops[old]; p.Key == op.Key && p.F == history.Write && p.Outcome == history.OK && p.Return < op.Call {
					r.Out = p.Arg
					return []int{old, w, fresh, i}
				}
			}
		}
	}
	panic("the sample has no place for a stale read")
}

var (
	Broken = Options{Clients: 10, Pause: 18 * time.Millisecond, Stale: true, Lost: true}
	Held   = Options{Clients: 10, Pause: 18 * time.Millisecond}
)

func Op(f history.F, arg, arg2, out history.Value, call, ret int64) history.Op {
	return history.Op{F: f, Arg: arg, Arg2: arg2, Out: out, Call: call * MS, Return: ret * MS, Outcome: history.OK}
}

// ViolationOf returns a run whose counterexample is all of h, a small history of one key. Each operation gets its own
// process.
func ViolationOf(h *history.History, reading checkers.Options) *rundir.Run {
	h.Keys = []string{"x"}
	r := checkers.Result{Claim: checkers.Linearizable, Verdict: checkers.Broken, Code: "stale-read", Reason: "wrong"}
	for i := range h.Ops {
		h.Ops[i].Process, h.Ops[i].Node = int32(i), -1
		r.Minimal = append(r.Minimal, i)
	}
	return &rundir.Run{History: h, Reading: reading, Verdicts: &rundir.Verdicts{Verdict: checkers.Broken, Results: []checkers.Result{r}}}
}

func Write(v history.Value, call, ret int64, o history.Outcome) history.Op {
	return history.Op{F: history.Write, Arg: v, Arg2: history.Nil, Out: history.Nil, Call: call * MS, Return: ret * MS, Outcome: o}
}

func Read(v history.Value, call, ret int64) history.Op {
	return history.Op{F: history.Read, Arg: history.Nil, Arg2: history.Nil, Out: v, Call: call * MS, Return: ret * MS, Outcome: history.OK}
}

var update = flag.Bool("update", false, "write the golden files anew")

// Golden compares with testdata/name; go test -update rewrites it.
func Golden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(got), 0o644))
	}
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, string(want), got)
}

// rank returns the nearest-rank quantile of sorted values.
func rank(sorted []int64, q float64) int64 {
	if len(sorted) == 0 {
		return -1
	}
	return sorted[max(0, int(math.Ceil(q*float64(len(sorted))))-1)]
}
