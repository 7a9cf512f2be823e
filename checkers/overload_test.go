package checkers

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/code"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

func TestOverloadExplainsOnlyMissedBounds(t *testing.T) {
	const ms = time.Millisecond
	// load has the same measurements in each of some seconds.
	load := func(from, to int64, delay, longest, contention time.Duration) (all []harness.Overload) {
		for s := from; s < to; s++ {
			o := harness.Overload{From: s * 1e9, To: (s + 1) * 1e9, Delay: delay, Longest: longest, Pressure: 1e9}
			o.Contention = contention
			all = append(all, o)
		}
		return all
	}
	outage := func(from, to int64) func(*Input) {
		return func(in *Input) {
			for i := range in.History.Ops {
				if o := &in.History.Ops[i]; o.Node == 1 && from*1e6 <= o.Call && o.Call < to*1e6 {
					o.Outcome = history.Fail
				}
			}
		}
	}
	diverged := func(in *Input) {
		in.Replicas = [][]harness.Replica{{{Present: true, Value: 1}}, {{Present: true, Value: 2}}}
		in.ReadBack = in.Replicas
	}
	never, late := outage(2000, 3000), outage(2000, 2850)
	heavy, light := load(0, 5, 950*ms, 200*ms, 0), load(0, 5, 150*ms, 10*ms, 0)
	stalledDisk := func(length time.Duration) []harness.Overload {
		return []harness.Overload{{From: 2e9, To: 3e9, DiskStall: length}}
	}
	for name, c := range map[string]struct {
		claim     Claim
		violate   func(*Input)
		overloads []harness.Overload
		explained bool
	}{
		"no recovery":                   {Recovers, never, heavy, true},
		"no recovery, light load":       {Recovers, never, light, false},
		"no recovery, earlier load":     {Recovers, never, heavy[:2], false},
		"no recovery, some delay":       {Recovers, never, load(0, 5, 300*ms, 10*ms, 0), false},
		"no recovery, 20 tasks per CPU": {Recovers, never, load(0, 5, 0, 0, 950*ms), true},
		"no recovery, 3 tasks per CPU":  {Recovers, never, load(0, 5, 0, 0, 667*ms), false},
		"no recovery, stalled disk":     {Recovers, never, stalledDisk(950 * ms), true},
		"no recovery, one slow sync":    {Recovers, never, stalledDisk(300 * ms), false},
		"late recovery, light load":     {Recovers, late, light, true},
		"stall":                         {Progresses, never, heavy, true},
		"stall, light load":             {Progresses, never, light, false},
		"divergence":                    {Converges, diverged, heavy, true},
		"divergence, light load":        {Converges, diverged, light, false},
		"divergence, earlier load":      {Converges, diverged, heavy[:3], false},
		"divergence when read":          {ConvergesWhenRead, diverged, heavy[4:], true},
		"failures":                      {Available, never, heavy, true},
		"failures, short delays":        {Available, never, light, false},
		"failures, earlier load":        {Available, never, heavy[:2], false},
		"refusals during a fault":       {Available, outage(1000, 1900), heavy, false},
		"stale read":                    {Linearizable, func(in *Input) { in.History.Ops[99].Out = 1 }, heavy, false},
		"lost write":                    {NoLostWrites, diverged, heavy, false},
	} {
		t.Run(name, func(t *testing.T) {
			in := accounted()
			in.Account.OpTimeout, in.Account.RecoverWithin, in.Account.Settle = 100*ms, 800*ms, time.Second
			c.violate(&in)
			check := func() Result { return Check(in, []Claim{c.claim}, Budget{}, JudgeOptions{})[0] }
			broken := check()
			require.Equal(t, Broken, broken.Verdict, broken.Reason)
			if in.Account.Overloads = c.overloads; c.explained {
				r := check()
				require.Equal(t, Unknown, r.Verdict)
				require.Equal(t, code.Overloaded, r.Code)
				require.Contains(t, r.Reason, "the harness was delayed")
				in.Account.Crashes = []harness.Crash{{Node: 1, At: 3e9, How: "exited with status 1"}}
			}
			require.Equal(t, Broken, check().Verdict)
		})
	}
}

func TestDiskStallsExplainOnlyTheCallsThatTheyOverlap(t *testing.T) {
	const ms = time.Millisecond
	stall := func(from, to int64, length time.Duration) harness.Overload {
		return harness.Overload{From: from * 1e6, To: to * 1e6, DiskStall: length}
	}

	for name, c := range map[string]struct {
		stalls []harness.Overload
		want   Verdict
	}{
		"no stall":      {nil, Broken},
		"long stall":    {[]harness.Overload{stall(0, 1000, 300*ms)}, Unknown},
		"short stall":   {[]harness.Overload{stall(0, 1000, 120*ms)}, Broken},
		"later stall":   {[]harness.Overload{stall(1000, 2000, 900*ms)}, Broken},
		"divided stall": {[]harness.Overload{stall(0, 600, 120*ms), stall(600, 1600, 120*ms)}, Unknown},
	} {
		in := accounted()
		in.Account.OpTimeout = time.Second
		in.Account.Overloads = c.stalls
		for i := range in.History.Ops {
			if o := &in.History.Ops[i]; 200e6 <= o.Call && o.Call < 500e6 {
				o.Outcome = history.Fail
				o.Return = 700e6
			}
		}

		r := Check(in, []Claim{Available}, Budget{}, JudgeOptions{})[0]
		require.Equal(t, c.want, r.Verdict, "%s: %s", name, r.Reason)
		if c.want == Unknown {
			require.Equal(t, code.Overloaded, r.Code, name)
			require.Contains(t, r.Reason, "the disk stalled for up to", name)
		}
	}
}

func TestOverloadIsNotBlamedIfNothingEverSucceeded(t *testing.T) {
	in := accounted()
	in.Account.OpTimeout, in.Account.RecoverWithin = 100*time.Millisecond, 800*time.Millisecond
	in.Account.Overloads = []harness.Overload{{To: 5e9, Delay: 5 * time.Second, Longest: time.Second}}
	for i := range in.History.Ops {
		in.History.Ops[i].Outcome = history.Fail
	}
	r := Check(in, []Claim{Recovers}, Budget{}, JudgeOptions{})[0]
	require.Equal(t, Unknown, r.Verdict)
	require.Regexp(t, "^no operation succeeded in the whole run", r.Reason)
}

func TestContentionDoesNotExcuseResponsiveReplicas(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Input)
		want   Verdict
	}{
		"every request served": {func(*Input) {}, Broken},
		"failed final read":    {func(in *Input) { in.FinalReads[1][0].Unanswered = true }, Unknown},
		"failed request":       {func(in *Input) { in.History.Ops[len(in.History.Ops)-1].Outcome = history.Fail }, Unknown},
		"short bound":          {func(in *Input) { in.Account.Settle = 2 * time.Second }, Unknown},
		"late timers":          {func(in *Input) { in.Account.Overloads[0].Delay = 90 * time.Second }, Unknown},
	} {
		in := accounted()
		in.Account.OpTimeout, in.Account.Settle = time.Second, time.Minute
		in.Account.Overloads = []harness.Overload{{To: 100e9, Delay: 5e9, Pressure: 100e9, Contention: 85e9}}
		in.Replicas = [][]harness.Replica{{{Present: true, Value: 1}}, {{Present: true, Value: 2}}}
		in.FinalReads = [][]harness.Replica{{{Present: true, Value: 1}}, {{Present: true, Value: 2}}}
		c.change(&in)
		require.Equal(t, c.want, Check(in, []Claim{Converges}, Budget{}, JudgeOptions{})[0].Verdict, name)
	}
}
