package nemesis

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func TestOptions(t *testing.T) {
	before := slices.Clone(registered)
	t.Cleanup(func() { registered = before })
	lag, every := Duration("LAG", -time.Minute, time.Minute), Duration("every=PERIOD", time.Second, time.Minute)
	share, size := Percent("SHARE", 0.01, 1), Bytes("SIZE", 1<<10, 1<<30)
	var seen string
	Register(Kind{Name: "flood", Variants: []string{"late", "big"}, New: killKind.New,
		Options: []Option{Target, OneOf("warm", "cold"), lag.For("late"), every.For("late"), share.Option, size.For("big")},
		Draw: func(d Draw) harness.Fault {
			seen = fmt.Sprint(len(d.Targets("one")), d.Has("warm"), lag.Or(d, 0), every.Or(d, 0), share.Or(d, 1), size.Or(d, 0))
			return nil
		}})
	for list, want := range map[string]string{
		"flood":                       "1 false 0s 0s 1 0",
		"flood:warm:20%":              "1 true 0s 0s 0.2 0",
		"flood:every=2s:-3s:late:all": "3 false -3s 2s 1 0",
		"flood:big:majority:1.5KiB":   "2 false 0s 0s 1 1536",
	} {
		specs, err := Parse(list)
		require.NoError(t, err)
		again, err := Parse(specs[0].String())
		require.NoError(t, err)
		require.Equal(t, specs, again)
		_, err = Schedule(1, specs, 3, time.Second)
		require.NoError(t, err)
		require.Equal(t, want, seen, list)
	}
	for list, want := range map[string]string{
		"flood:warm:cold": "has both warm and cold",
		"kill:one:all":    "has both one and all",
		"all@2s":          "all accepts no options or timing",
		"delay:50ms":      "use link:delay",
		"flood:3s":        "needs a variant: flood:late",
		"flood:big:3s":    "option of flood:big",
		"flood:big:2GiB":  "2GiB is out of range: use 1KiB to 1GiB",
		"flood:NaN%":      "use 1% to 100%",
	} {
		_, err := Parse(list)
		require.ErrorContains(t, err, want)
	}
	require.Contains(t, Help(), "options: TARGET, warm|cold, SHARE (1% to 100%)\n")
	require.Contains(t, Help(), "options of big: SIZE (1KiB to 1GiB)\n")
}

func TestLinkToANodeThatIsNotThereIsRefused(t *testing.T) {
	specs, err := Parse("link:delay:n0-n3")
	require.NoError(t, err)
	_, err = Schedule(1, specs, 3, time.Second)
	require.ErrorContains(t, err, "use n0 to n2")
	_, err = Schedule(1, specs, 4, time.Second)
	require.NoError(t, err)
}
