package subject_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
	"github.com/assay-chaos/assay/workloads"
)

var system = sut.New(sut.Profiles()[0])

func faults(t *testing.T, list string) []nemesis.Spec {
	specs, err := nemesis.Parse(list)
	require.NoError(t, err)
	return specs
}

// A table of promises says what is expected of every claim, under every fault.
func TestPromises(t *testing.T) {
	set := subject.Setting{Name: "only", System: system, Unfelt: "clock:drift,disk:bitflip", Promises: []subject.Promise{
		{Claim: checkers.Linearizable, Except: "clock,kill:all"},
		{Claim: checkers.Converges, Because: "replicas gossip"},
	}}
	for _, c := range []struct {
		claim         checkers.Claim
		faults        string
		holds, unsaid bool
		reason        string
	}{
		{checkers.Linearizable, "", true, false, "the setting promises it"},
		{checkers.Linearizable, "partition,kill:one", true, false, "the setting promises it"},
		{checkers.Linearizable, "partition,clock:jump", false, false, "does not promise it under clock"},
		{checkers.Linearizable, "kill", false, false, "does not promise it under kill"}, // it may kill all
		{checkers.Linearizable, "kill:all", false, false, "does not promise it under kill"},
		{checkers.Converges, "clock", true, false, "replicas gossip"},
		{checkers.FreshReads, "partition", true, true, "linearizable is promised, and implies it"},
		{checkers.NoPhantoms, "partition", true, true, "linearizable is promised, and implies it"},
		{checkers.FreshReads, "clock", false, true, "does not mention it"},
		{checkers.NoLostWrites, "", false, true, "does not mention it"},
		{checkers.NoCrash, "kill", true, false, "a process may stop only when a fault kills it"},
	} {
		d := set.In(subject.Deployment{Nodes: 3, Faults: faults(t, c.faults)})
		x := d.Expect(c.claim)
		require.Equal(t, []bool{c.holds, c.unsaid}, []bool{x.Holds, x.Unsaid}, "%s under %q: %s", c.claim, c.faults, x.Reason)
		require.Contains(t, x.Reason, c.reason)
		require.Equal(t, d.Expect(checkers.Linearizable).Holds, slices.Contains(d.Claimed, checkers.Linearizable), "nobody claims what is left out")
	}

	require.Equal(t, "partition,clock:jump", set.Felt("partition,clock:jump,clock:drift,disk:bitflip"))
	require.Equal(t, "partition,clock:jump", set.Felt("partition,clock,clock:jump"), "of a kind the variants that it feels")
	require.Equal(t, "disk:bitflip", set.Felt("disk:bitflip"), "nothing else is left, so it is refused")
	require.ErrorContains(t, set.In(subject.Deployment{Nodes: 3, Faults: faults(t, "disk:bitflip")}).Unfit, "the fault disk:bitflip does not apply")
	require.NoError(t, set.In(subject.Deployment{Nodes: 3, Faults: faults(t, "clock:jump")}).Unfit)
	require.ErrorContains(t, set.In(subject.Deployment{Nodes: 3, Faults: faults(t, "clock")}).Unfit, "or use a variant", "it may drift")
	require.ErrorContains(t, set.In(subject.Deployment{Nodes: 3, N: 3}).Wrong, "no configurable N, R and W")

	lock, err := workloads.ByName("lock")
	require.NoError(t, err)
	require.ErrorContains(t, set.In(subject.Deployment{Nodes: 3, Workload: &lock}).Unfit, "needs compare-and-set")
	set.CAS = true
	require.NoError(t, set.In(subject.Deployment{Nodes: 3, Workload: &lock}).Unfit)
}

// What a workload breaks by the way in which it uses a store accuses no store.
func TestWorkloadBreaksWhatIsPromised(t *testing.T) {
	set := subject.Setting{Name: "only", System: system, Promises: []subject.Promise{{Claim: checkers.Linearizable}}}
	counter, err := workloads.ByName("counter")
	require.NoError(t, err)
	x := set.In(subject.Deployment{Nodes: 3, Workload: &counter}).Expect(checkers.Linearizable)
	require.False(t, x.Holds, "without compare-and-set")
	require.Contains(t, x.Reason, "one client's put overwrites")
	set.CAS = true
	require.True(t, set.In(subject.Deployment{Nodes: 3, Workload: &counter}).Expect(checkers.Linearizable).Holds)

	lock, err := workloads.ByName("lock")
	require.NoError(t, err)
	require.True(t, set.In(subject.Deployment{Nodes: 3, Workload: &lock}).Expect(checkers.Linearizable).Holds)
	require.False(t, set.In(subject.Deployment{Nodes: 3, Workload: &lock, Faults: faults(t, "pause")}).Expect(checkers.Linearizable).Holds, "a lease can end unnoticed")
}

// A store of which nothing is said is held to the usual promises.
func TestWithoutPromises(t *testing.T) {
	set := subject.Setting{Name: "only", System: system}
	d := set.In(subject.Deployment{Nodes: 3, Faults: faults(t, "all")})
	require.Equal(t, []checkers.Claim{checkers.Linearizable, checkers.NoLostWrites, checkers.Converges, checkers.Recovers}, d.Claimed)
	for _, c := range d.Claimed {
		require.True(t, d.Expect(c).Holds, c)
	}
}

// What a subject lacks is said before anything runs, with what to do.
func TestValidate(t *testing.T) {
	require.NoError(t, sut.Subject().Validate())
	register, err := workloads.ByName("register")
	require.NoError(t, err)
	register.Name, register.Also = "misspelt", []checkers.Claim{"linearisable"}
	workloads.Define(register)
	good := func() subject.Subject {
		return subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "only", System: system}}}
	}
	s := good()
	require.NoError(t, s.Validate())
	require.ErrorContains(t, (*subject.Subject)(nil).Validate(), "the subject is nil")
	for says, change := range map[string]func(*subject.Subject){
		`"" is not a valid name for a subject`:          func(s *subject.Subject) { s.Name = "" },
		`"my kv" is not a valid name`:                   func(s *subject.Subject) { s.Name = "my kv" },
		"has no setting":                                func(s *subject.Subject) { s.Settings = nil },
		`"a,b" is not a valid name for a setting of kv`: func(s *subject.Subject) { s.Settings[0].Name = "a,b" },
		"has two settings named only":                   func(s *subject.Subject) { s.Settings = append(s.Settings, s.Settings[0]) },
		"has no System (got <nil>":                      func(s *subject.Subject) { s.Settings[0].System = nil },
		"has no System (got *sut.System":                func(s *subject.Subject) { s.Settings[0].System = (*sut.System)(nil) },
		"has no System (got struct":                     func(s *subject.Subject) { s.Settings[0].System = struct{ harness.System }{} },
		`unknown workload "casino"`:                     func(s *subject.Subject) { s.Workloads = []string{"casino"} },
		`checks "linearisable", which is not a claim`:   func(s *subject.Subject) { s.Workloads = []string{"misspelt"} },
		"names the workload bank, which is not among":   func(s *subject.Subject) { s.Settings[0].Workload = "bank" },
		`promises "perfection", which is not a claim`:   func(s *subject.Subject) { s.Settings[0].Promises = []subject.Promise{{Claim: "perfection"}} },
		"promises counted, which none of its workloads (register) can check": func(s *subject.Subject) {
			s.Settings[0].Promises = []subject.Promise{{Claim: checkers.Counted}}
		},
		"promises converges twice": func(s *subject.Subject) {
			s.Settings[0].Promises = []subject.Promise{{Claim: checkers.Converges}, {Claim: checkers.Converges, Except: "kill"}}
		},
		`unknown fault "meteor"`: func(s *subject.Subject) { s.Settings[0].Unfelt = "meteor" },
		`promises converges except under "kill:gently"`: func(s *subject.Subject) {
			s.Settings[0].Promises = []subject.Promise{{Claim: checkers.Converges, Except: "kill:gently"}}
		},
	} {
		s := good()
		change(&s)
		require.ErrorContains(t, s.Validate(), says)
	}
}

// Where there is a choice of settings, a workload may decide it.
func TestSettingForAWorkload(t *testing.T) {
	s := sut.Subject()
	require.Equal(t, "caspaxos", s.For("bank"))
	require.Equal(t, "abd", s.For("balance"))
	require.Equal(t, "caspaxos", s.For("register"), "the last")
	one := subject.Subject{Name: "kv", Settings: []subject.Setting{{Name: "only", System: system}}}
	require.Equal(t, "only", one.For("register"))

	set, err := s.Setting("caspaxos")
	require.NoError(t, err)
	w, err := s.Workload("", set)
	require.NoError(t, err)
	require.Equal(t, "cas-register", w.Name)
	_, err = one.Workload("bank", &one.Settings[0])
	require.ErrorContains(t, err, "no workload bank; it has: register (")
}
