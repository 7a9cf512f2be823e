package nemesis

import (
	"math/bits"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// onFive draws a list for five nodes that survive two faulty ones.
func onFive(seed uint64, list string) ([]harness.Episode, error) {
	specs, err := Parse(list)
	if err != nil {
		return nil, err
	}
	two := 2
	if specs, err = Surviving(specs, &two); err != nil {
		return nil, err
	}
	return Schedule(seed, specs, 5, 20*time.Second)
}

// forSeeds checks schedules of a list, after they were stored and read.
func forSeeds(t *testing.T, list string, check func(eps []harness.Episode)) {
	for seed := range uint64(20) {
		eps, err := onFive(seed, list)
		require.NoError(t, err, "%s, seed %d", list, seed)
		data, err := Encode(eps)
		require.NoError(t, err)
		back, err := Decode(data)
		require.NoError(t, err)
		require.Equal(t, eps, back)
		check(back)
	}
}

func ofKind(eps []harness.Episode, kind string) []harness.Episode {
	return slices.DeleteFunc(slices.Clone(eps), func(e harness.Episode) bool { return e.Fault.Kind() != kind })
}

func TestLimitsOnFaultyNodes(t *testing.T) {
	for list, want := range map[string][]int{
		"all,link,disk,faulty=1":                      {1},
		"all,replace,kill@after=partition,survivable": {1, 2},
		"kill:leader@2s,partition,disk,survivable":    {1, 2},
		"kill:one,kill:one,kill:one,beyond":           {3},
	} {
		forSeeds(t, list, func(eps []harness.Episode) {
			var spans []span
			for i, e := range eps {
				all := e.Candidates()
				spans = append(spans, span{int64(e.At), int64(e.At + e.For), all[i%len(all)]})
			}
			require.Contains(t, want, len(peak(spans)), list)
		})
	}
}

func TestNumbersOfEpisodes(t *testing.T) {
	for list, want := range map[string]int{"kill@7x,pause": 7, "kill@1x": 1, "kill@2x@1s": 2, "pause@2s,kill@after=pause@3x": 3} {
		forSeeds(t, list, func(eps []harness.Episode) { require.Len(t, ofKind(eps, "kill"), want, list) })
	}
}

func TestSameNodesAgain(t *testing.T) {
	for list, follows := range map[string]bool{
		"partition:majority,kill:same@after=partition": true,
		"pause:minority,kill:same@2s":                  false,
		"pause@1s-2s,kill:same@9s-10s":                 false,
	} {
		forSeeds(t, list, func(eps []harness.Episode) {
			var before harness.Episode
			for _, e := range eps {
				if e.Fault.Kind() != "kill" {
					before = e
					continue
				}
				require.Equal(t, faulty(before.Fault), e.Fault.Nodes(), list)
				gap := e.At - before.At - before.For
				require.True(t, !follows || e.Waits && gap >= 0 && gap < catchUp, gap)
			}
		})
	}
	forSeeds(t, "kill:same@5x", func(eps []harness.Episode) {
		for _, e := range eps {
			require.Equal(t, eps[0].Fault, e.Fault)
		}
	})
}

func TestConstraintsAreRefused(t *testing.T) {
	for list, want := range map[string]string{
		"survivable":                    "needs faults to apply to",
		"kill,faulty=0":                 "1 or more",
		"kill,beyond,survivable":        "remove one of them",
		"kill:all,survivable":           "more than 2 nodes would be faulty",
		"kill:one,beyond":               "do not exceed the 2 faulty nodes",
		"kill@after=pause":              "list pause before it",
		"kill,join@after=kill":          "cannot follow",
		"kill@2s@3s":                    "has two timings",
		"kill@100x":                     "does not fit",
		"leave@2x":                      "only once per run",
		"kill@5s-6s,pause:same@1s-2s":   "no earlier fault has a target",
		"kill:leader@1s-5s,pause@2s-3s": "cannot be scheduled",
	} {
		_, err := onFive(1, list)
		require.ErrorContains(t, err, want, list)
	}
}

func TestConstraintsInFiles(t *testing.T) {
	list, err := ListOf("3x pause leader\n2x after pause kill same\n4x every 2s clock\nfaulty=2")
	require.NoError(t, err)
	require.Equal(t, "pause:leader@3x,kill:same@after=pause@2x,clock@2s@4x,faulty=2", list)
	specs, err := Parse(list)
	require.NoError(t, err)
	require.Equal(t, list, List(specs))
	require.Equal(t, "kill:same,faulty=2", List(specs[1:2]))
}

func TestCoverIsTheSmallest(t *testing.T) {
	const nodes = 7
	rng := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		var links []harness.Link
		for range rng.IntN(20) {
			p := rng.Perm(nodes)
			links = append(links, harness.Link{From: p[0], To: p[1]})
		}
		least := nodes
		for set := range uint(1 << nodes) {
			if !slices.ContainsFunc(links, func(l harness.Link) bool { return set&(1<<l.From|1<<l.To) == 0 }) {
				least = min(least, bits.OnesCount(set))
			}
		}
		require.Len(t, cover(links, nil), least, links)
	}
	require.Len(t, faulty(NewPartition("p", shapeRing, rng.Perm(64))), 47)
}

// Every variant that strikes nodes can be aimed, and strikes the node that it is aimed at.
func TestEveryVariantTakesTheLeader(t *testing.T) {
	for _, k := range Kinds() {
		for _, v := range append([]string{""}, k.Variants...) {
			s := Spec{Kind: k.Name, Variant: v, Options: leader}
			if s.Reconfigures() || ofSubject(s) || slices.Contains([]string{shapeHalves, shapeBridge, shapeRing}, v) || Target.matches(v) {
				continue
			}
			eps, err := onFive(1, s.String())
			require.NoError(t, err, s)
			for n, f := range eps[0].Aim.Faults {
				require.Equal(t, []int{n}, faulty(f), "%s: %s", s, f)
			}
		}
	}
	for list, want := range map[string]int{"partition:minority": 2, "partition:all": 4, "partition:majority:leader": 2, "clock:all": 5, "link:delay:minority": 2} {
		forSeeds(t, list, func(eps []harness.Episode) { require.Len(t, faulty(eps[0].Fault), want, list) })
	}
}

// A run that lacks one of its faults is unknown, so a crowded list is drawn until all fit.
func TestNoEntryIsCrowdedOut(t *testing.T) {
	for _, list := range []string{"link:corrupt,partition:clients,disk:slow,replace,kill:stop", "link:rate,link:loss,link:delay,partition:clients"} {
		specs, err := Parse(list)
		require.NoError(t, err)
		for seed := range uint64(20) {
			eps, err := Schedule(seed, specs, 3, 10*time.Second)
			require.NoError(t, err)
			for _, s := range specs {
				require.True(t, slices.ContainsFunc(eps, func(e harness.Episode) bool { return s.Overlaps(SpecOf(e.Fault)) }), "%s of %s, seed %d", s, list, seed)
			}
		}
	}
}

func TestWhoWasFaulty(t *testing.T) {
	kill := func(n int) harness.Fault { return &Kill{Targets: []int{n}} }
	one := 1
	cuts := &Amnesia{Targets: []int{0, 1}, Bytes: 1}
	onN1 := &harness.DiskHits{Hits: []harness.DiskHit{{Node: 1}}}
	flips, zeros := &Bitflip{Others: []int{1}, Count: 2}, &Bitflip{Others: []int{1}, Count: 2, Zero: true}
	for name, c := range map[string]struct {
		first             harness.Fault // is healed before n2 is killed, unless they overlap
		overlap, unproved bool
		leader            *int
		crashes           []harness.Crash
		hits              *harness.DiskHits
		want              []int
	}{
		"in turn":           {first: kill(0), want: []int{0}},
		"together":          {first: kill(0), overlap: true, want: []int{0, 2}},
		"without effect":    {first: kill(0), overlap: true, unproved: true, want: []int{2}},
		"the leader":        {first: kill(0), overlap: true, leader: &one, want: []int{1, 2}},
		"cut from clients":  {first: NewClientPartition("p", []int{0, 1}, []int{0, 1, 2}), want: []int{0, 1}},
		"partly flipped":    {first: flips, overlap: true, unproved: true, hits: onN1, want: []int{1, 2}},
		"flipped earlier":   {first: flips, unproved: true, hits: onN1, want: []int{1}},
		"partly zeroed":     {first: zeros, unproved: true, hits: onN1, want: []int{1, 2}},
		"partly truncated":  {first: cuts, unproved: true, hits: onN1, want: []int{1, 2}},
		"has forgotten":     {first: &Amnesia{Targets: []int{0}, Bytes: 1}, want: []int{0, 2}},
		"refuses its files": {first: &Bitflip{}, crashes: []harness.Crash{{At: 1, Damaged: true}}, want: []int{0, 2}},
	} {
		faults := []history.Fault{{End: 2, Effect: history.Proof{OK: !c.unproved}}, {ID: 1, Start: 3, End: 5, Effect: history.Proof{OK: true}}}
		if c.overlap {
			faults[0].End = 4
		}
		eps := []harness.Episode{{Fault: c.first, Aim: &harness.Aim{Faults: []harness.Fault{kill(0), kill(1)}}}, {Fault: kill(2)}}
		account := &harness.Account{Crashes: c.crashes, Planned: []harness.PlannedFault{{ID: &faults[0].ID, Leader: c.leader}, {ID: &faults[1].ID}}}
		account.Planned[0].Hits = c.hits
		require.Equal(t, c.want, MostFaulty(eps, &harness.Result{History: &history.History{Faults: faults}, Account: account}), name)
	}
}

func TestLimitOutlastsHealing(t *testing.T) {
	forSeeds(t, "disk:rollback,kill,faulty=1", func(eps []harness.Episode) {
		damage := ofKind(eps, diskKind)[0]
		for _, e := range eps {
			require.True(t, e.Waits, "a healing may be slow")
			require.True(t, e.At < damage.At || slices.Equal(e.Fault.Nodes(), damage.Fault.Nodes()), "another node is struck after the damage: %v", eps)
		}
	})
	forSeeds(t, "disk:lying,power,survivable", func(eps []harness.Episode) { require.NotEmpty(t, ofKind(eps, diskKind)) })
}

// What is planned for the leader holds whoever leads.
func TestAnyNodeMayLead(t *testing.T) {
	forSeeds(t, "disk:lying,power:leader", func(eps []harness.Episode) {
		for _, e := range ofKind(eps, diskKind) {
			require.Len(t, e.Fault.Nodes(), 5)
		}
	})
	_, err := onFive(1, "kill:leader@2s-4s,partition:minority@1s-9s,beyond")
	require.ErrorContains(t, err, "do not exceed")
}

func TestNoEntryHidesBehindAnother(t *testing.T) {
	_, err := onFive(1, "kill:one@0s-10s,kill:one@10s-20s,kill:all")
	require.ErrorContains(t, err, "kill:all cannot be scheduled")
}
