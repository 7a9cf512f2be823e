package nemesis

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
)

// everyEntry returns each kind alone and with each of its variants.
func everyEntry() (all []Spec) {
	for _, k := range Kinds() {
		for _, v := range append([]string{""}, k.Variants...) {
			all = append(all, Spec{Kind: k.Name, Variant: v})
		}
	}
	return all
}

// ofSubject reports whether only the subject can define the entry's faults. The suite roles tests those.
func ofSubject(s Spec) bool { return s.Traits().Any(harness.Operates | harness.Upgrades) }

func TestWithAndEveryAgreeWithParse(t *testing.T) {
	for _, s := range everyEntry() {
		check := func(suffix string, got Spec, ok bool) {
			want, err := Parse(s.String() + suffix)
			require.Equal(t, err == nil, ok, "%s%s", s, suffix)
			if err != nil {
				want = []Spec{s}
			}
			require.Equal(t, want, []Spec{got})
		}
		for _, option := range []string{"majority", "all", "5ms", "clients", "nonsense", ""} {
			got, ok := s.With(option)
			check(":"+option, got, ok)
		}
		for _, period := range []time.Duration{time.Millisecond, 500 * time.Millisecond} {
			got, ok := s.Every(period)
			check("@"+period.String(), got, ok)
		}
	}
}

// A run that was stored without traits is judged and drawn like one with them.
func TestUnrecordedTraitsMatchTheDeclaredOnes(t *testing.T) {
	used := []harness.Traits{
		harness.Partitions, harness.ImpairsLinks, harness.Kills, harness.Pauses, harness.SkewsClock | harness.SkewsTimers,
		harness.LosesUnsynced, harness.Corrupts, harness.Truncates, harness.RollsBack, harness.AddsNode, harness.RemovesNode,
		harness.Restarts, harness.OnFiles, harness.Brief,
	}
	// Newer faults have always been stored with their traits, so this list does not grow.
	released, err := Parse("partition:one,link:delay,kill:one,kill:now,kill:quick,kill:late,kill:loop,kill:stop," +
		"kill:syncing,kill:sending,power:unsynced,power:prefix,power:torn,power:padded,power:names,pause:one," +
		"pause:sigstop,clock:jump,clock:drift,clock:strobe,clock:timer-jump,clock:timer-drift,link:rate,link:hold," +
		"disk:eio,disk:full,disk:bitflip,disk:slow,disk:zero,disk:lying,disk:truncate,disk:rollback," +
		"resource:cpu,resource:memory,resource:files,join,leave,replace:lost,replace:live")
	require.NoError(t, err)
	for _, s := range released {
		old := harness.Account{Planned: []harness.PlannedFault{{ID: new(0), Kind: s.Kind, Variant: s.Variant}}}
		inferred := old.Traits(&history.Fault{Kind: s.Kind})
		for _, trait := range used {
			require.Equal(t, s.Traits().Any(trait), inferred.Any(trait), "%s of %s", trait, s)
		}
	}
}

func TestEntryWithoutVariantHasTheTraitsOfThoseDrawn(t *testing.T) {
	disk := Spec{Kind: diskKind}.Traits()
	require.True(t, disk.Any(harness.SlowsDisk) && disk.Any(harness.Corrupts))
	require.False(t, disk.Any(forgetting), "those variants have to be named")
	require.Zero(t, Spec{Kind: "unregistered"}.Traits())
}
