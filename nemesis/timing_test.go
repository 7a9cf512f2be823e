package nemesis

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
)

func scheduleOfList(seed uint64, list string, phase time.Duration) ([]harness.Episode, error) {
	specs, err := Parse(list)
	if err != nil {
		return nil, err
	}
	return Schedule(seed, specs, 5, phase)
}

func TestOneFaultInEachPeriod(t *testing.T) {
	const period = time.Second
	kinds := []string{"partition", "kill", "power", "pause", "clock", "link", "disk"}
	for seed := range uint64(140) {
		episodes, err := scheduleOfList(seed, kinds[int(seed)%len(kinds)]+"@1s", 20500*time.Millisecond)
		require.NoError(t, err)
		require.Len(t, episodes, 20)
		for i, e := range episodes {
			require.EqualValues(t, i, e.At/period)
			require.EqualValues(t, i, (e.At+e.For+period/4)/period, "there is time to heal")
			require.GreaterOrEqual(t, e.For, period/4)
		}
	}
}

func TestFixedTimesGoBeforeDrawnOnes(t *testing.T) {
	for seed := range uint64(200) {
		episodes, err := scheduleOfList(seed, "pause:all,link,kill:one@0s-4s,kill@2s-3s,partition@4s-6s,partition:one@6s-7s,join@8s-9s", 20*time.Second)
		require.NoError(t, err)
		var fixed [][2]float64
		for _, e := range episodes {
			if kind := e.Fault.Kind(); kind != "pause" && kind != "link" {
				fixed = append(fixed, [2]float64{e.At.Seconds(), (e.At + e.For).Seconds()})
			}
		}
		require.Equal(t, [][2]float64{{0, 4}, {2, 3}, {4, 6}, {6, 7}, {8, 9}}, fixed)
		require.Greater(t, len(episodes), len(fixed))
	}
}

func TestTimingsThatAreRefused(t *testing.T) {
	for list, why := range map[string]string{
		"kill@":                            "kill@2s for one every 2 s",
		"kill@2":                           "kill@2s for one every 2 s",
		"kill@-2s":                         "kill@2s for one every 2 s",
		"kill@1s-":                         "kill@5s-15s",
		"kill@2s-2s":                       "end after it begins",
		"kill@0s":                          "500ms or more",
		"join@2s":                          "only once per run",
		"disk:bitflip@2s":                  "only once per run",
		"kill@2h":                          "longer --duration",
		"kill@59m-61m":                     "longer --duration",
		"kill@1s":                          "longer period",
		"partition@1s-5s,link:delay@4s-6s": "link:delay@4s-6s cannot be scheduled",
		"kill:all@1s-5s,pause@2s-3s":       "pause@2s-3s cannot be scheduled",
		"join@1s-5s,replace@2s-3s":         "replace@2s-3s cannot be scheduled",
	} {
		_, err := scheduleOfList(1, list, time.Hour)
		require.ErrorContains(t, err, why, list)
	}
}

func TestNamedNodeRestartsUnderSkew(t *testing.T) {
	for _, list := range []string{"clock:jump:-5s:n0@0s-12s,kill:n0@3s-4s", "power:n0@3s-4s,clock:jump:n0@0s-12s"} {
		episodes, err := scheduleOfList(1, list, time.Minute)
		require.NoError(t, err)
		require.Len(t, episodes, 2)
	}

	_, err := scheduleOfList(1, "clock:jump:n0@0s-4s,kill:n0@3s-5s", time.Minute)
	require.ErrorContains(t, err, "cannot be scheduled", "a stopped node cannot show that its clock was healed")
}

func TestScheduleFile(t *testing.T) {
	list, err := ListOf("\ufeff# a night\r\nat 5s for 10s partition majority\r\n\n  every\t2s kill:one # often\nat 0 for 1m disk eio sync")
	require.NoError(t, err)
	require.Equal(t, "partition:majority@5s-15s,kill:one@2s,disk:eio:sync@0s-1m0s", list)
	for text, why := range map[string]string{
		"# nothing":            "no fault",
		"\nat 5 for 10s kill":  "line 2",
		"at 5s for 0s kill":    "cannot parse",
		"at 5s kill":           "cannot parse",
		"every 0s kill":        "cannot parse",
		"every 2s kil":         `line 1`,
		"every 2s kill@1s-2s":  "line 1",
		"at 1s for 1s kill,oh": "line 1",
	} {
		_, err := ListOf(text)
		require.ErrorContains(t, err, why, text)
	}
}
