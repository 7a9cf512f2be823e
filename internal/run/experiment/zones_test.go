package experiment

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/trial"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

func zonedSpec(setting, zones, faults string) Spec {
	s := Default(sut.Subject(), Sim)
	s.Setting, s.Zones, s.Nemesis, s.Seed, s.Promised = setting, zones, faults, 1, true
	s.SetDuration(4 * time.Second)
	s.UseDefaults()
	return s
}

func requireHeld(t *testing.T, s Spec) *trial.Outcome {
	out, err := Execute(t.Context(), s, Options{})
	require.NoError(t, err)
	require.Equal(t, checkers.Held, out.Verdict, out.Story())
	return out
}

func TestZonesAddRoundTripsToLatency(t *testing.T) {
	const roundTrip = 100 * time.Millisecond
	for zones, want := range map[string][3]int{ // round trips of the fastest operation at each node
		"east,west,rtt=100ms":              {0, 1, 0},
		"east,west,rtt=100ms,clients=east": {0, 2, 0},
		"east,west,rtt=100ms,clients=west": {1, 1, 1},
	} {
		fastest := [3]int{99, 99, 99}
		for _, o := range requireHeld(t, zonedSpec("majority-lww", zones, "link,kill")).Run.History.Ops {
			if o.Outcome == history.OK {
				fastest[o.Node] = min(fastest[o.Node], int(time.Duration(o.Return-o.Call)/roundTrip))
			}
		}
		require.Equal(t, want, fastest, zones)
	}
}

func TestFaultsAreVerifiedBetweenZones(t *testing.T) {
	testsize.Long(t)
	for _, faults := range []string{
		"all", "partition:west", "partition:clients:east", "link:delay:5ms:west", "replace",
		"link:loss:100%:west@0s-50s,partition:n0",
	} {
		s := zonedSpec("one-one", "east,west,rtt=400ms", faults)
		s.Rate = 150
		for _, f := range requireHeld(t, s).Run.History.Faults {
			require.True(t, f.Effect.OK && f.InForce.OK && f.Recovery.OK, "%s: %+v", faults, f)
		}
	}
}

func TestReplacementStaysInItsZone(t *testing.T) {
	s := zonedSpec("abd", "a,b,c,rtt=20ms", "replace")
	r, err := s.Resolve()
	require.NoError(t, err)
	require.NotEmpty(t, r.schedule)
	for _, e := range r.schedule {
		c := e.Fault.(harness.Reconfiguration).Change()
		require.Equal(t, r.Zones().Of(c.Remove[0]).Name, r.Zones().Of(c.Add[0]).Name)
	}
}

func TestZonesAreSavedAndReplayed(t *testing.T) {
	s := zonedSpec("abd", "east,west,rtt=80ms", "kill:west")
	out := requireHeld(t, s)
	require.Contains(t, strings.Join(s.Command(), " "), "--duration 16s --zones east,west,rtt=80ms")
	stored, err := FromRecord(out.Record(), []*subject.Subject{s.Subject})
	require.NoError(t, err)
	require.Equal(t, out.Run.History.Ops, requireHeld(t, stored).Run.History.Ops)
}

func TestTimeoutMustFitTheZones(t *testing.T) {
	s := zonedSpec("abd", "east,west,rtt=200ms", "")
	for _, s.OpTimeout = range []time.Duration{200 * time.Millisecond, time.Second} {
		require.ErrorContains(t, s.Validate(), "too short")
	}
}
