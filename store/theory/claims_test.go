package theory_test

import (
	"flag"
	"fmt"
	"math/bits"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/simstore"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/store/theory"
	"github.com/assay-chaos/assay/subject"
)

var rewrite = flag.Bool("rewrite", false, "write the golden files anew")

// settingOf is what theory needs to know of a profile.
func settingOf(p simstore.Profile) theory.Setting { return p.Theory(p.Nodes()) }

// expectations writes what theory expects of a claim about a setting: a line for
// each mix of faults, with its reason where that is not the one above.
func expectations(t *testing.T, b *strings.Builder, s theory.Setting, c checkers.Claim, mixes ...string) {
	t.Helper()
	var last string
	for _, mix := range mixes {
		specs, err := nemesis.Parse(mix)
		require.NoError(t, err)
		x := theory.Expect(s, c, theory.FaultsOf(specs))
		require.NotEmpty(t, x.Reason)
		word := "breaks"
		if x.Holds {
			word = "holds"
		}
		line := fmt.Sprintf("%-6s %s", word, x.Reason)
		if line == last {
			line = "\""
		} else {
			last = line
		}
		fmt.Fprintf(b, "  %-19s %-9s %s\n", c, mix, line)
	}
}

// What theory expects of every profile, readable as a whole: each change to it
// is a change to what assay says is true.
func TestExpectations(t *testing.T) {
	var b strings.Builder
	for _, p := range simstore.Profiles() {
		s := settingOf(p)
		fmt.Fprintf(&b, "%s %d/%d/%d", p.Name, p.N, p.R, p.W)
		if p.Spare > 0 {
			fmt.Fprintf(&b, " on %d nodes", p.Nodes())
		}
		b.WriteByte('\n')
		for _, c := range checkers.ClaimsAbout(checkers.ModelRegister) {
			expectations(t, &b, s, c, "none", "partition", "kill", "power", "pause", "clock", "all", "disk:bitflip", "disk:slow", "disk:eio", "disk:zero", "disk:zero,kill", "disk:bitflip:all", "disk:lying,power", "disk:truncate", "disk:rollback", "join", "leave", "replace", "link", "clock:timer-drift")
		}
		b.WriteByte('\n')
	}
	const golden = "testdata/expected.txt"
	if *rewrite {
		require.NoError(t, os.MkdirAll("testdata", 0o755))
		require.NoError(t, os.WriteFile(golden, []byte(b.String()), 0o644))
	}
	want, err := os.ReadFile(golden)
	require.NoError(t, err)
	require.Equal(t, string(want), b.String())
}

// Nothing is promised under a fault that theory does not know.
func TestUnknownFaults(t *testing.T) {
	p, err := simstore.ProfileByName("abd")
	require.NoError(t, err)
	known, unknown := nemesis.Spec{Kind: "kill"}, nemesis.Spec{Kind: "flood"}
	require.True(t, theory.Expect(settingOf(p), checkers.Linearizable, theory.FaultsOf([]nemesis.Spec{known})).Holds)
	x := theory.Expect(settingOf(p), checkers.Linearizable, theory.FaultsOf([]nemesis.Spec{known, unknown}))
	require.Equal(t, subject.Expectation{Reason: `the theory does not cover the fault "flood"`}, x)
}

// With more nodes than replicas one thing changes: a coordinator may hold no copy.
func TestMoreNodesThanReplicas(t *testing.T) {
	for _, p := range simstore.Profiles() {
		s := settingOf(p)
		more := s
		more.Nodes += 2
		for _, c := range checkers.ClaimsAbout(checkers.ModelRegister) {
			for mask := range 16 {
				f := theory.Faults{Partition: mask&1 != 0, Kill: mask&2 != 0, Pause: mask&4 != 0, Clock: mask&8 != 0}
				want := theory.Expect(s, c, f)
				if c == checkers.Available && want.Holds && f.Partition {
					require.Contains(t, []string{"read-repair-only", "one-one"}, p.Name)
					want = subject.Expectation{Reason: "one replica is enough, but a coordinator that is not a replica may be partitioned from all 3"}
				}
				if c == checkers.Available && (f.Kill || f.Pause) && max(s.R, s.W) == 1 {
					want = subject.Expectation{Reason: "a running node cannot serve a key while all of its replicas are stopped"}
				}
				require.Equal(t, want, theory.Expect(more, c, f), "%s %s %+v", p.Name, c, f)
			}
		}
	}
}

// More faults never make a promise.
func TestFaultsOnlyTakeAway(t *testing.T) {
	kinds := []string{"partition", "power", "pause", "clock", "link", "clock:timer-drift", "join", "leave", "replace", "disk:bitflip", "disk:slow", "disk:eio"}
	most := testsize.Pick(2, 3) // kinds at a time
	all := 1 << len(kinds)
	faults := make([]theory.Faults, all)
	for mask := range faults {
		var specs []nemesis.Spec
		for i, k := range kinds {
			if mask&(1<<i) != 0 {
				kind, variant, _ := strings.Cut(k, ":")
				specs = append(specs, nemesis.Spec{Kind: kind, Variant: variant})
			}
		}
		faults[mask] = theory.FaultsOf(specs)
	}
	for n := 1; n <= 3; n++ {
		for r := 1; r <= n; r++ {
			for w := 1; w <= n; w++ {
				for set := range 128 {
					s := theory.Setting{
						N: n, R: r, W: w, Logical: set&1 != 0, WriteBack: set&2 != 0, Fsync: set&4 != 0,
						AntiEntropy: set&8 != 0, ReadRepair: set&16 != 0, Agreed: set&32 != 0,
						Sloppy: set&64 != 0, Nodes: n + 2,
					}
					majorities := r == n/2+1 && w == n/2+1
					if s.Agreed && (!majorities || s.AntiEntropy || s.ReadRepair || s.Sloppy) {
						continue // no cluster is configured so
					}
					for _, c := range checkers.ClaimsAbout(checkers.ModelRegister) {
						holds := make([]bool, all)
						for mask := range all {
							if bits.OnesCount(uint(mask)) <= most {
								holds[mask] = theory.Expect(s, c, faults[mask]).Holds
							}
						}
						for mask := range all {
							for k := range kinds {
								more := mask | 1<<k
								if bits.OnesCount(uint(more)) <= most && !holds[mask] && holds[more] {
									t.Fatalf("%+v %s %b %b", s, c, mask, more)
								}
							}
						}
					}
					// The stronger claim implies the weaker.
					for mask, f := range faults {
						if bits.OnesCount(uint(mask)) > most {
							continue
						}
						implies := func(strong checkers.Claim, weaker ...checkers.Claim) {
							if !theory.Expect(s, strong, f).Holds {
								return
							}
							for _, weak := range weaker {
								if !theory.Expect(s, weak, f).Holds {
									t.Fatalf("%s without %s: %+v %b", strong, weak, s, mask)
								}
							}
						}
						if !f.Bitflip { // a replica that refuses what it has lost tells nothing wrong
							implies(checkers.Linearizable, checkers.NoLostWrites)
						}
						implies(checkers.Linearizable, checkers.FreshReads,
							checkers.Sequential, checkers.MonotonicReads, checkers.MonotonicWrites, checkers.WritesFollowReads)
						implies(checkers.FreshReads, checkers.ReadYourWrites, checkers.BoundedStaleness, checkers.NoComebacks, checkers.NoResurrections)
					}
				}
			}
		}
	}
}

// What people say of each profile, and that it can be judged.
func TestClaimed(t *testing.T) {
	strong := []checkers.Claim{checkers.Linearizable, checkers.FreshReads, checkers.NoLostWrites, checkers.Recovers}
	eventual := []checkers.Claim{checkers.NoLostWrites, checkers.Converges, checkers.Recovers}
	want := map[string][]checkers.Claim{
		"read-repair-only": eventual, "one-one": eventual,
		"sloppy-majority": {checkers.FreshReads, checkers.NoLostWrites, checkers.Converges, checkers.Available, checkers.Recovers},
		"causal-siblings": {checkers.FreshReads, checkers.NoLostWrites, checkers.Converges, checkers.Recovers},
	}
	for _, p := range simstore.Profiles() {
		if want[p.Name] == nil {
			want[p.Name] = strong
		}
		require.Equal(t, want[p.Name], theory.Claimed(settingOf(p)), p.Name)
	}
}
