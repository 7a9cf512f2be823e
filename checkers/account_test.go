package checkers

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers/internal/checktest"
	"github.com/assay-chaos/assay/checkers/internal/system"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// accounted is run() with the account of a run in which everything went as planned.
func accounted() Input {
	h := checktest.Run()
	h.Faults[0].InForce = history.Proof{OK: true, At: 1_890_000_000, Evidence: "still gone"}
	return Input{History: h, Account: &harness.Account{
		Nodes: 3, Members: []int{0, 1, 2}, Clients: 2, RecoverWithin: time.Second,
		Planned: []harness.PlannedFault{{ID: &h.Faults[0].ID, Kind: "kill", Detail: "node 2", Nodes: []int{2}, For: 900 * time.Millisecond}},
	}}
}

// manyFaults returns a run kills of 8 ms each, one every 9 ms.
func manyFaults(in *Input, n int) {
	fault, planned := in.History.Faults[0], in.Account.Planned[0]
	in.History.Faults, in.Account.Planned = nil, nil
	for i := range n {
		fault.ID, fault.Start = i, int64(1000+9*i)*1e6
		fault.End = fault.Start + 8e6
		fault.InForce.At = fault.End
		planned.ID, planned.At, planned.For = &i, time.Duration(9*i)*time.Millisecond, 8*time.Millisecond
		in.History.Faults, in.Account.Planned = append(in.History.Faults, fault), append(in.Account.Planned, planned)
	}
}

func idle(in *Input, fault int) {
	in.History.Faults[fault].InForce.OK, in.Account.Planned[fault].Idle = false, true
}

func TestIdleFaultsDoNotOutweighVerifiedOnes(t *testing.T) {
	in := accounted()
	manyFaults(&in, 3)
	idle(&in, 0)
	idle(&in, 2)
	r := system.TestedWith(TestedOptions{})(in, Budget{})
	require.Equal(t, Held, r.Verdict, r.Reason)
	require.Contains(t, r.Reason, "based on 1 fault that took effect and healed (1 kill), excluding 2 more")
}

func drop(h *history.History, gone func(o *history.Op) bool) {
	h.Ops = slices.DeleteFunc(h.Ops, func(o history.Op) bool { return gone(&o) })
}

// What happened is held against what was asked for: each of these runs lacks one
// thing, and would otherwise be held.
func TestTestedAgainstTheAccount(t *testing.T) {
	check := func(in Input, opts TestedOptions) Result {
		return system.TestedWith(opts)(in, Budget{})
	}
	r := check(accounted(), TestedOptions{FaultKinds: []string{"kill"}})
	require.Equal(t, Held, r.Verdict, r.Reason)
	require.Equal(t, "600 operations ok, 1 fault that took effect and healed", r.Reason)

	for _, c := range []struct {
		name   string
		change func(in *Input)
		opts   TestedOptions
		why    string
	}{
		{"a client alone", func(in *Input) { in.Account.Clients = 1 }, TestedOptions{}, "a single client has no concurrent operations"},
		{"a client that was never served", func(in *Input) { in.Account.Clients = 3 }, TestedOptions{}, "only 2 of 3 clients were ever served"},
		{"a node that nobody asked", func(in *Input) { in.Account.Nodes, in.Account.Members = 4, []int{0, 1, 2, 3} }, TestedOptions{}, "no client sent a request to n3"},
		{"clients that take turns", func(in *Input) {
			for i := range in.History.Ops {
				o := &in.History.Ops[i]
				o.Call = int64(i) * 5e6
				o.Return = o.Call + 5e6
			}
		}, TestedOptions{}, "only 0 operations overlapped another client's"},
		{"only reads overlap", func(in *Input) {
			for i := range in.History.Ops {
				if o := &in.History.Ops[i]; i%4 < 2 {
					o.F, o.Arg = history.Read, history.Nil
				} else if o.Process == 1 {
					o.Call, o.Return = o.Call+4e6, o.Return+4e6
				}
			}
		}, TestedOptions{Kinds: []history.F{history.Read}}, "only 0 operations overlapped another client's"},
		{"one process does two things", func(in *Input) { in.History.Ops[0].Return += 50e6 }, TestedOptions{}, "client 0 has overlapping operations"},
		{"a process goes on after an unknown outcome", func(in *Input) {
			in.History.Ops[0].Outcome = history.Info // its client gave up
		}, TestedOptions{}, "client 0 has overlapping operations"},
		{"a harness that slept", func(in *Input) {
			drop(in.History, func(o *history.Op) bool { return o.Call > 1_300_000_000 && o.Call < 1_700_000_000 })
		}, TestedOptions{}, `no operation was in flight for 396 ms of the 1 s of phase "faults"`},
		{"a fault undone half-way", func(in *Input) {
			in.History.Faults[0].InForce = history.Proof{At: 1_890_000_000, Evidence: "the process runs"}
		}, TestedOptions{}, "fault 1 (kill node 2) was not verified to stay active until it was healed: the process runs"},
		{"a fault that was never looked at again", func(in *Input) { in.History.Faults[0].InForce = history.Proof{} }, TestedOptions{},
			"was not verified to stay active until it was healed: no evidence"},
		{"a fault healed right after its proof", func(in *Input) { in.History.Faults[0].End = 1_100_000_000 }, TestedOptions{},
			"was not observed for the last 800 ms of the requested 900 ms"},
		{"a fault that was looked at again too soon", func(in *Input) { in.History.Faults[0].InForce.At = 1_700_000_000 }, TestedOptions{},
			"was not observed for the last 200 ms of the requested 900 ms"},
		{"a recovery that begins under a fault", func(in *Input) { in.History.Faults[0].End = 2_100_000_000 }, TestedOptions{},
			"was healed 100 ms after the fault phase"},
		{"a fault that nobody met", func(in *Input) {
			f := &in.History.Faults[0]
			f.Start, f.Effect.At, f.End = 1_006_000_000, 1_006_000_000, 1_009_000_000
			in.Account.Planned[0].For = 3 * time.Millisecond
		}, TestedOptions{}, "was active while no operation was in flight"},
		{"a fault that never began", func(in *Input) {
			in.Account.Planned = append(in.Account.Planned, harness.PlannedFault{Kind: "clock", Detail: "n1 +1s", At: time.Second})
		}, TestedOptions{}, "a fault (clock n1 +1s) was scheduled at 1 s of the fault phase, but never began"},
		{"a kind that the schedule left out", func(*Input) {}, TestedOptions{FaultKinds: []string{"kill", "pause"}}, "1 pause fault requested, but 0 injected"},
		{"mostly unproved", func(in *Input) {
			manyFaults(in, 5)
			for i := range 3 {
				in.History.Faults[i].Effect.OK = false
			}
		}, TestedOptions{}, "only 2 of 5 kill faults were verified, first fault 0 (kill node 2) was not verified to take effect"},
		{"half of a kind unproved", func(in *Input) {
			manyFaults(in, 2)
			in.History.Faults[1].InForce = history.Proof{Evidence: "the process runs"}
		}, TestedOptions{}, "only 1 of 2 kill faults were verified, first fault 1 (kill node 2) was not verified to stay active until it was healed"},
		{"only idle faults", func(in *Input) {
			manyFaults(in, 2)
			idle(in, 0)
			idle(in, 1)
		}, TestedOptions{}, "only 0 of 2 kill faults were verified"},
		{"an idle fault that was not healed", func(in *Input) {
			manyFaults(in, 2)
			idle(in, 1)
			in.History.Faults[1].Recovery.OK = false
		}, TestedOptions{}, "only 1 of 2 kill faults were verified"},
		{"an agent that died", func(in *Input) {
			in.Account.Losses = []harness.Loss{{At: 1_500_000_000, What: "the host agent ended"}}
		}, TestedOptions{}, "part of the test environment failed at 1.500000 s, so its behaviour is uncertain: the host agent ended"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := accounted()
			c.change(&in)
			r := check(in, c.opts)
			require.Equal(t, Unknown, r.Verdict, r.Reason)
			require.Contains(t, r.Reason, c.why)
			require.NotContains(t, r.Reason, "more reasons")
		})
	}
}

// A runner that leaves something out is noticed: each of these is a whole history but
// for one thing, which its account tells of.
func TestTestedAgainstWhatWasInvoked(t *testing.T) {
	const clients = 10
	planned := func() Input {
		in := accounted()
		in.Account.Clients, in.Account.Invoked = clients, len(in.History.Ops)
		in.Account.Phases = []harness.PlannedPhase{{Name: history.PhaseBefore, For: time.Second}, {Name: history.PhaseFaults, For: time.Second}, {Name: history.PhaseRecovery, For: time.Second}}
		in.History.Faults[0].Nodes = []int{2}
		for i := range in.History.Ops {
			in.History.Ops[i].Process = int32(i % clients)
		}
		return in
	}
	inForce := func(in *Input, o *history.Op) bool {
		return o.Call >= in.History.Faults[0].Start && o.Call <= in.History.Faults[0].End
	}
	for _, c := range []struct {
		name   string
		change func(in *Input)
		why    string // "": held
	}{
		{"nothing is missing", func(*Input) {}, ""},
		{"half of the reads", func(in *Input) {
			drop(in.History, func(o *history.Op) bool { return o.F == history.Read && o.Out%2 == 0 })
		}, "the history has 450 operations, but 600 were invoked"},
		{"all reads of a client", func(in *Input) {
			// But for one write, it would seem to have never worked.
			in.History.Ops[1].F, in.History.Ops[1].Arg, in.History.Ops[1].Out = history.Write, 1000, history.Nil
			drop(in.History, func(o *history.Op) bool { return o.F == history.Read && o.Process == 1 })
		}, "the history has 541 operations, but 600 were invoked"},
		{"clients talk to n0 only", func(in *Input) {
			for i := range in.History.Ops {
				if o := &in.History.Ops[i]; inForce(in, o) {
					o.Node = 0
				}
			}
		}, "was active while no client sent a request to n2, which it affected"},
		{"clients talk to the node that is struck only", func(in *Input) {
			for i := range in.History.Ops {
				if o := &in.History.Ops[i]; inForce(in, o) {
					o.Node = 2
				}
			}
		}, "was active while no client sent a request to n0 n1, which it did not affect"},
		{"clients leave the node that is struck", func(in *Input) {
			for i := range in.History.Ops {
				if o := &in.History.Ops[i]; inForce(in, o) && o.Node == 2 {
					o.Node = 1
				}
			}
		}, "was active while no client sent a request to n2, which it affected"},
		{"a client waits for a paused node", func(in *Input) {
			drop(in.History, func(o *history.Op) bool { return o.Node == 2 && inForce(in, o) })
			in.Account.Invoked = len(in.History.Ops)
			last := &in.History.Ops[199] // before the fault
			last.Node, last.Process, last.Return = 2, last.Process+clients, in.History.Faults[0].End-1e6
		}, ""},
		{"a node that joined since", func(in *Input) {
			in.Account.Members = []int{0, 1, 2, 3}
			in.History.Faults[0].Nodes = []int{2, 3}
			in.History.Ops[len(in.History.Ops)-1].Node = 3
		}, ""},
		{"a phase is skipped", func(in *Input) {
			begin := in.History.Phases[1].Start
			in.History.Phases = in.History.Phases[1:]
			drop(in.History, func(o *history.Op) bool { return o.Call < begin })
			in.Account.Invoked = len(in.History.Ops)
		}, `phase "before" was requested, but never began`},
		{"a phase is too short", func(in *Input) { in.Account.Phases[2].For = time.Minute }, `phase "recovery" lasted 1 s of the requested 60 s`},
		{"a client never works", func(in *Input) {
			drop(in.History, func(o *history.Op) bool { return o.Process == 9 })
			in.Account.Invoked = len(in.History.Ops)
		}, "only 9 of 10 clients were ever served"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := planned()
			c.change(&in)
			r := system.TestedWith(TestedOptions{})(in, Budget{})
			if c.why == "" {
				require.Equal(t, Held, r.Verdict, r.Reason)
				return
			}
			require.Equal(t, Unknown, r.Verdict, r.Reason)
			require.Contains(t, r.Reason, c.why)
			require.NotContains(t, r.Reason, "more reasons")
		})
	}
}

// One fault of many that could not be proved leaves the others to rest on.
func TestOneUnprovedFaultOfMany(t *testing.T) {
	in := accounted()
	manyFaults(&in, 111)
	in.History.Faults[7].Effect = history.Proof{Evidence: "the pid is the same"}
	r := system.TestedWith(TestedOptions{})(in, Budget{})
	require.Equal(t, Held, r.Verdict, r.Reason)
	require.Equal(t, "600 operations ok, based on 110 faults that took effect and healed (110 kill), excluding 1 more: "+
		"fault 7 (kill node 2) was not verified to take effect: the pid is the same", r.Reason)
}

// A run that was ended before its time is held against what was due by then.
func TestTestedOfAnInterruptedRun(t *testing.T) {
	in := accounted()
	in.Account.Interrupted = true
	in.History.Phases = in.History.Phases[:2]
	in.History.Phases[1].End = 1_500_000_000
	drop(in.History, func(o *history.Op) bool { return o.Call >= 1_490_000_000 })
	in.History.Faults[0].End = 1_500_000_000
	in.Account.Planned = append(in.Account.Planned, harness.PlannedFault{Kind: "kill", Detail: "node 0", At: 800 * time.Millisecond, For: time.Second})
	r := system.TestedWith(TestedOptions{})(in, Budget{})
	require.Equal(t, Held, r.Verdict, r.Reason)
	r = system.TestedWith(TestedOptions{FaultKinds: []string{"kill", "clock"}})(in, Budget{})
	require.Equal(t, Unknown, r.Verdict, "there was no clock fault yet")
}

// Histories that know one proof only are judged by that one.
func TestOldHistoriesHaveOneProof(t *testing.T) {
	require.Equal(t, Held, system.TestedWith(TestedOptions{})(Input{History: checktest.Run()}, Budget{}).Verdict)
}

// Who must serve again is known from the run, not from whom clients happened to ask.
func TestRecoversAsksForEveryMember(t *testing.T) {
	in := accounted()
	recovers := system.RecoversWith(RecoveryOptions{})
	require.Equal(t, Held, recovers(in, Budget{}).Verdict)
	drop(in.History, func(o *history.Op) bool { return o.Node != 0 })
	r := recovers(in, Budget{})
	require.Equal(t, Unknown, r.Verdict)
	require.Equal(t, "no client sent a request to n1 n2 after healing, so recovery was not tested", r.Reason)
	in.Account.Members = []int{0}
	require.Equal(t, Held, recovers(in, Budget{}).Verdict, "the others have left")
	in.Account, in.Replicas = nil, checktest.ReplicasOf("1", "1", "1")
	require.Equal(t, Unknown, recovers(in, Budget{}).Verdict, "there were replicas at other nodes")
}

// The system is not accused of what a fault still in force, or a lost world, explains.
func TestNobodyIsAccusedOfTheWorldsFaults(t *testing.T) {
	claims := []Claim{Recovers, Converges, Available, NoCrash, Linearizable}
	broken := func() Input {
		in := accounted()
		for i := range in.History.Ops {
			if o := &in.History.Ops[i]; o.Node == 1 && o.Call >= in.History.Phases[2].Start {
				o.Outcome = history.Fail
			}
		}
		in.History.Ops[3].Out = 77 // nobody wrote it
		in.Replicas, in.Settled = checktest.ReplicasOf("300", "299"), -1
		in.Account.Crashes = []harness.Crash{{Node: 1, How: "was killed"}}
		return in
	}
	verdicts := func(in Input) (got []Verdict) {
		for _, r := range Judge(in, claims, Budget{}, JudgeOptions{})[1:] {
			got = append(got, r.Verdict)
		}
		return got
	}
	require.Equal(t, []Verdict{Broken, Broken, Broken, Broken, Broken}, verdicts(broken()))
	in := broken()
	in.History.Faults[0].Recovery = history.Proof{Evidence: "the process is still gone"}
	require.Equal(t, []Verdict{Unknown, Unknown, Unknown, Broken, Broken}, verdicts(in))
	in = broken()
	in.Account.Losses = []harness.Loss{{What: "the reaper ended", Fatal: true}}
	require.Equal(t, []Verdict{Unknown, Unknown, Unknown, Unknown, Broken}, verdicts(in))
}

// Claims say what they rest on, and do not hold by a small part of what there is.
func TestHeldClaimsSayWhatTheyRestOn(t *testing.T) {
	in := accounted()
	met := func() int { return system.Overlaps(in) }
	r := weigh(in, Result{Claim: Linearizable, Verdict: Held, Checked: 600, Reason: "fine"}, met)
	require.Equal(t, "fine; 300 overlapped another client's", r.Reason)
	r = weigh(in, Result{Claim: Linearizable, Verdict: Held, Checked: 12, Reason: "fine"}, met)
	require.Equal(t, Unknown, r.Verdict)
	require.Equal(t, "only 12 of 600 ok operations relevant to the claim were checked: fine", r.Reason)
	require.Equal(t, Unknown, weigh(in, Result{Claim: NoLostWrites, Verdict: Held, Checked: 12}, met).Verdict)
	require.Equal(t, Held, weigh(in, Result{Claim: Converges, Verdict: Held, Checked: 1}, met).Verdict)
	in.History.Ops = slices.Clone(in.History.Ops)
	for i := range 400 {
		in.History.Ops[i].Outcome = history.Fail
	}
	require.Equal(t, Held, weigh(in, Result{Claim: Linearizable, Verdict: Held, Checked: 200}, met).Verdict, "nobody has to judge what failed")
	require.Equal(t, Unknown, weigh(in, Result{Claim: NoPhantoms, Verdict: Held}, met).Verdict)
	require.Equal(t, Held, weigh(in, Result{Claim: NoCrash, Verdict: Held}, met).Verdict, "it is about processes")
}

// What clients read at the end stands for replicas that cannot be read.
func TestLostWritesByFinalReads(t *testing.T) {
	for _, c := range []struct {
		name, history string
		reads         [][]harness.Replica
		want          Verdict
		reason        string
	}{
		{"everybody shows it", "w1@1-2 w2@3-4", checktest.ReplicasOf("2", "2"), Held, "none is missing from the final reads"},
		{"everything is gone", "w1@1-2 w2@3-4", checktest.ReplicasOf("nil", "nil"), Broken, "2 of 2 acknowledged writes lost"},
		{"an older one is back", "w1@1-2 w2@3-4", checktest.ReplicasOf("1", "1"), Broken, "1 of 2 acknowledged writes lost"},
		{"a node is out of date", "w1@1-2 w2@3-4", checktest.ReplicasOf("1", "2"), Held, "each is returned by at least one node, but they differ on 1 of 1 key"},
		{"a second look found it", "w1@1-2 w2@3-4", checktest.ReplicasOf("1", "1", "2"), Held, "they differ on 1 of 1 key"},
		{"who has it may not have answered", "w1@1-2 w2@3-4", checktest.ReplicasOf("1", "-"), Unknown, "1 acknowledged write is missing"},
		{"nobody answered", "w1@1-2 w2@3-4", checktest.ReplicasOf("-", "-"), Unknown, "no replica was inspected and no key"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := NoLostWritesWith(DurabilityOptions{})(Input{History: checktest.Parse(t, c.history), FinalReads: c.reads}, Budget{})
			require.Equal(t, c.want, r.Verdict, r.Reason)
			require.Contains(t, r.Reason, c.reason)
		})
	}
	// Replicas that differ everywhere miss something, and that is said.
	r := NoLostWritesWith(DurabilityOptions{})(Input{History: checktest.Parse(t, "w1@1-2 w2@3-4"), Replicas: checktest.ReplicasOf("1", "2")}, Budget{})
	require.Equal(t, "2 acknowledged writes; each is on at least one replica, but they differ on 1 of 1 key", r.Reason)
}

// Keys that nobody used agree without having done anything.
func TestConvergesCountsKeysThatWereUsed(t *testing.T) {
	h := checktest.Parse(t, "w1@1-2/0 w2@3-4/7 rnil@5-6/8 w3@7-8!/9")
	h.Keys = make([]string, 100_000)
	rows := [][]harness.Replica{make([]harness.Replica, 100_000), make([]harness.Replica, 100_000)}
	rows[0][0], rows[1][0] = harness.Replica{Present: true, Value: 1}, harness.Replica{Present: true, Value: 1}
	rows[0][7] = harness.Replica{Present: true, Value: 2}
	r := CheckConverges(Input{History: h, Replicas: rows, Settled: -1}, Budget{})
	require.Contains(t, r.Reason, "replicas differ on 1 of 2 keys")
	require.Equal(t, int32(7), r.Key)
	require.Equal(t, 2, r.Checked)
}

// Few overlaps are as good as none: the second client waits for the first but four times.
func TestTestedAsksForFiveOverlaps(t *testing.T) {
	for most, want := range map[int]Verdict{4: Unknown, 5: Held} {
		in := accounted()
		for i := 2*most + 1; i < len(in.History.Ops); i += 2 {
			o := &in.History.Ops[i]
			o.Call = in.History.Ops[i-1].Return
			o.Return = max(o.Return, o.Call)
		}
		require.Equal(t, most, system.Overlaps(in))
		r := system.TestedWith(TestedOptions{})(in, Budget{})
		require.Equal(t, want, r.Verdict, r.Reason)
	}
}

// A client that goes on as another process is still one, and does not stand for a client
// that never worked.
func TestClientsAreNotProcesses(t *testing.T) {
	in := accounted()
	in.Account.Clients = 3
	for i := len(in.History.Ops) / 2; i < len(in.History.Ops); i++ {
		if o := &in.History.Ops[i]; o.Process == 0 {
			o.Process = 3
		}
	}
	r := system.TestedWith(TestedOptions{})(in, Budget{})
	require.Equal(t, Unknown, r.Verdict)
	require.Equal(t, "only 2 of 3 clients were ever served", r.Reason)
}

// An operation of unknown outcome never ends, and would overlap all that follow.
func TestUnknownOutcomesOverlapNothing(t *testing.T) {
	in := accounted()
	for i := range in.History.Ops {
		o := &in.History.Ops[i]
		o.Call = int64(i) * 5e6
		o.Return = o.Call + 5e6
	}
	first := &in.History.Ops[0]
	first.Process, first.Outcome, first.Return = 8, history.Info, history.Never
	require.Zero(t, system.Overlaps(in))
}

// A lost agent does not explain why a node's process ended; a lost engine may.
func TestCrashesAreExcusedByFatalLossesOnly(t *testing.T) {
	for fatal, want := range map[bool]Verdict{false: Broken, true: Unknown} {
		in := accounted()
		in.Account.Crashes = []harness.Crash{{Node: 1, How: "was killed"}}
		in.Account.Losses = []harness.Loss{{What: "a part ended", Fatal: fatal}}
		r := Judge(in, []Claim{NoCrash}, Budget{}, JudgeOptions{})[1]
		require.Equal(t, want, r.Verdict, r.Reason)
	}
}

// A recovery phase that is as short as a few operations accuses nobody.
func TestRecoversNeedsTime(t *testing.T) {
	for _, c := range []struct {
		recovery int64
		want     Verdict
	}{{6, Unknown}, {600, Broken}} {
		h := &history.History{Keys: []string{"x"}, Phases: []history.Phase{{Name: history.PhaseRecovery, Start: 100, End: 100 + c.recovery}}}
		h.Ops = append(h.Ops, history.Op{F: history.Read, Outcome: history.OK, Call: 10, Return: 12, Out: history.Nil})
		for i := range int64(3) { // one after the other would take a client each
			h.Ops = append(h.Ops, history.Op{F: history.Read, Process: int32(i) + 1, Outcome: history.Fail, Call: 97 + c.recovery + i, Return: 98 + c.recovery + i, Out: history.Nil})
		}
		h.Ops = append(h.Ops, history.Op{F: history.Read, Process: 9, Outcome: history.OK, Call: 20, Return: 22, Out: history.Nil},
			history.Op{F: history.Read, Process: 9, Outcome: history.OK, Call: 30, Return: 32, Out: history.Nil},
			history.Op{F: history.Read, Process: 9, Outcome: history.OK, Call: 40, Return: 42, Out: history.Nil})
		r := Check(Input{History: h}, []Claim{Recovers}, Budget{}, JudgeOptions{Recovery: RecoveryOptions{Within: time.Duration(c.recovery)}})[0]
		require.Equal(t, c.want, r.Verdict, r.Reason)
	}
}

// Calls that fail together, such as those that wait for one key, are no three tries.
func TestRecoversNeedsSeveralTimeLimits(t *testing.T) {
	for bound, want := range map[int64]Verdict{250: Unknown, 350: Broken} {
		h := &history.History{Keys: []string{"x"}, Phases: []history.Phase{{Name: history.PhaseRecovery, Start: 100, End: 100 + bound}}}
		for i := range int32(3) {
			h.Ops = append(h.Ops, history.Op{F: history.Write, Arg: history.Value(i), Process: i, Outcome: history.Info, Call: bound, Return: 100 + bound, Out: history.Nil})
		}
		r := Check(Input{History: h}, []Claim{Recovers}, Budget{}, JudgeOptions{Recovery: RecoveryOptions{Within: time.Duration(bound)}})[0]
		require.Equal(t, want, r.Verdict, r.Reason)
	}
}

// A node is accused of not serving only after three tries.
func TestRecoversAsksForThreeTries(t *testing.T) {
	for tries, want := range map[int]Verdict{2: Unknown, 3: Broken} {
		in := accounted()
		left := tries
		tried := func(o *history.Op) bool {
			return o.Node == 1 && o.F == history.Write && o.Call >= in.History.Phases[2].Start
		}
		for i := range slices.Backward(in.History.Ops) {
			if o := &in.History.Ops[i]; tried(o) && left > 0 {
				o.Outcome = history.Fail
				left--
			}
		}
		drop(in.History, func(o *history.Op) bool { return tried(o) && o.Outcome == history.OK })
		r := system.RecoversWith(RecoveryOptions{})(in, Budget{})
		require.Equal(t, want, r.Verdict, r.Reason)
	}
}

// Three failures are no evidence where one call in five fails anywhere, as under contention.
func TestRecoversTellsFailuresFromChance(t *testing.T) {
	healed := accounted().History.Phases[2].Start
	for name, c := range map[string]struct {
		tries     int                      // writes at node 1, which all fail
		elsewhere func(o *history.Op) bool // whether a call to another node fails
		want      Verdict
	}{
		"writes fail everywhere": {3, func(o *history.Op) bool { return o.F == history.Write && o.Arg%5 == 0 }, Unknown},
		"but not so many":        {20, func(o *history.Op) bool { return o.F == history.Write && o.Arg%5 == 0 }, Broken},
		"reads do":               {3, func(o *history.Op) bool { return o.F == history.Read && o.Out%5 == 0 }, Broken},
		"the others come late":   {3, func(o *history.Op) bool { return o.Call < healed+300e6 }, Broken},
		"the others are stuck":   {3, func(*history.Op) bool { return true }, Broken},
	} {
		in := accounted()
		for i := range in.History.Ops {
			if o := &in.History.Ops[i]; o.Call >= healed && (o.Node == 1 && o.F == history.Write || o.Node != 1 && c.elsewhere(o)) {
				o.Outcome = history.Fail
			}
		}
		drop(in.History, func(o *history.Op) bool {
			if o.Call < healed || o.Node != 1 || o.F != history.Write {
				return false
			}
			return o.Call < int64(3000-30*c.tries)*1e6 // the last ones stay
		})
		r := system.RecoversWith(RecoveryOptions{})(in, Budget{})
		require.Equal(t, c.want, r.Verdict, "%s: %s", name, r.Reason)
		if c.want == Unknown {
			require.Contains(t, r.Reason, "3 write operations at node 1 failed after healing, possibly by chance")
		}
	}
}

// Proofs of one variant do not count for another that was asked for by name.
func TestTestedByVariant(t *testing.T) {
	for _, c := range []struct {
		asked         []string
		first, others string // variants; the first fault is not proved
		want          Verdict
		reason        string
	}{
		{[]string{"kill"}, "stop", "", Held, "(9 kill)"},
		{[]string{"kill", "kill:stop"}, "stop", "stop", Held, "(9 kill:stop)"},
		{[]string{"kill", "kill:stop"}, "stop", "", Unknown, "was not verified to take effect"},
		{[]string{"kill", "kill:stop"}, "", "stop", Unknown, "was not verified to take effect"},
		{[]string{"kill", "kill:stop"}, "", "", Unknown, "1 kill:stop fault requested, but 0 injected"},
	} {
		in := accounted()
		manyFaults(&in, 10)
		for i := range in.Account.Planned {
			in.Account.Planned[i].Variant = c.others
		}
		in.Account.Planned[0].Variant, in.History.Faults[0].Effect.OK = c.first, false
		check := system.TestedWith(TestedOptions{FaultKinds: c.asked})
		r := check(in, Budget{})
		require.Equal(t, c.want, r.Verdict, "%v: %s", c, r.Reason)
		require.Contains(t, r.Reason, c.reason)

		in.Account = nil
		require.Equal(t, Held, check(in, Budget{}).Verdict, "a history alone is judged by kinds")
	}
}

func TestOnlyDamageExcusesFromRecovery(t *testing.T) {
	for crash, want := range map[harness.Crash]Verdict{
		{Node: 1, Damaged: true}: Held, {Node: 1}: Broken, {Node: 1, OutOf: harness.Memory}: Broken, {Node: 0, Damaged: true}: Unknown,
	} {
		in := accounted()
		in.Account.Crashes = []harness.Crash{crash}
		for i := range in.History.Ops {
			if o := &in.History.Ops[i]; o.Node == 1 && o.Call >= in.History.Phases[2].Start {
				o.Outcome = history.Fail
			}
		}
		require.Equal(t, want, system.RecoversWith(RecoveryOptions{})(in, Budget{}).Verdict, "%+v", crash)
	}
}
