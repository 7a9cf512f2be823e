package experiment_test

import (
	"encoding/json"
	"math"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/checkers"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/internal/dev/testutil/testsize"
	"github.com/assay-chaos/assay/internal/run/experiment"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/results"
)

// Every number of a spec has a bound at either end: a new one cannot be forgotten. A
// seed may be anything, and a budget is no part of what is recorded.
func TestEveryNumberIsBounded(t *testing.T) {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[experiment.Spec]()) {
		var bad []any
		switch {
		case f.Name == "Seed" || f.Name == "Budget":
			continue
		case f.Type.Kind() == reflect.Int:
			bad = []any{-1, math.MinInt, math.MaxInt}
		case f.Type == reflect.TypeFor[time.Duration]():
			bad = []any{time.Duration(-1), time.Duration(math.MinInt64), time.Duration(math.MaxInt64)}
		case f.Type.Kind() == reflect.Float64:
			bad = []any{-0.5, math.NaN(), math.Inf(1), math.Inf(-1), math.MaxFloat64}
		default:
			require.NotContains(t, []reflect.Kind{reflect.Int64, reflect.Int32, reflect.Uint, reflect.Uint64, reflect.Float32}, f.Type.Kind(), "%s: say here what it may not be", f.Name)
			continue
		}
		for _, v := range bad {
			s := spec("abd", "kill", 1)
			reflect.ValueOf(&s).Elem().FieldByIndex(f.Index).Set(reflect.ValueOf(v))
			var out *rangecheck.Error
			require.ErrorAs(t, s.Validate(), &out, "%s is %v", f.Name, v)
		}
	}
}

// A run directory's numbers are those of flags, and are told by the names that they have
// in the file.
func TestRecordedNumbersAreBounded(t *testing.T) {
	const sound = `{"world": "sim", "profile": "abd", "nodes": 3, "clients": 6, "keys": 5, "rate": 500, "nemesis": "kill",
		"op_timeout_ns": 1000000000, "before_ns": 500000000, "during_ns": 2500000000, "recovery_ns": 1000000000, "settle_ns": 1000000000}`
	read := func(change string) error {
		var rec results.Test
		require.NoError(t, json.Unmarshal([]byte(sound), &rec))
		require.NoError(t, json.Unmarshal([]byte(change), &rec))
		_, err := experiment.FromRecord(rec, subjects)
		return rangecheck.InFile("x/test.json", err)
	}
	require.NoError(t, read(`{}`))
	for change, says := range map[string]string{
		`{"keys": 1000000000000}`:            `x/test.json: "keys" is 1000000000000, which is out of range: use 1 to 1000000`,
		`{"nodes": -3}`:                      `"nodes" is -3`,
		`{"during_ns": -1}`:                  `"during_ns" is -1ns`,
		`{"before_ns": 9000000000000000000}`: `before_ns`,
		`{"settle_ns": -5}`:                  `"settle_ns" is -5ns`,
		`{"op_timeout_ns": 0}`:               `"op_timeout_ns" is 0s, which is out of range: use 1ms to 1h`,
		`{"schedule": [{"kind": "kill", "at_ns": -1, "for_ns": 5, "fault": {"Targets": [0]}}]}`:                                       `episode 0`,
		`{"schedule": [{"kind": "kill", "at_ns": 1, "for_ns": 9000000000, "fault": {"Targets": [0]}}]}`:                               `episode 0`,
		`{"schedule": [{"kind": "join", "at_ns": 1, "for_ns": 5, "fault": {"What": "join", "Of": [0, 1, 2], "Add": [1000000000]}}]}`:  `the schedule uses node`,
		`{"schedule": [{"kind": "join", "at_ns": 1, "for_ns": 5, "fault": {"What": "join", "Of": [0, 1, 2], "Add": [2]}}]}`:           `already a member`,
		`{"schedule": [{"kind": "bitflip", "at_ns": 1, "for_ns": 5, "fault": {"Target": 0, "Every": 0}}]}`:                            `"Every" is 0s`,
		`{"schedule": [{"kind": "clock", "at_ns": 1, "for_ns": 5, "fault": {"Targets": [0], "Drift": -5}}]}`:                          `"Drift" is -5`,
		`{"schedule": [{"kind": "partition", "at_ns": 1, "for_ns": 5, "fault": {"Among": [0, 1], "Links": [{"From": 0, "To": 2}]}}]}`: `from n0 to n2`,
		`{"schedule": [{"kind": "kill", "at_ns": 1, "for_ns": 5, "fault": {"Targets": [0, 99]}}]}`:                                    `node 99`,
	} {
		require.ErrorContains(t, read(change), says, change)
	}
}

// What could only end for want of memory is refused before it begins.
func TestTooMuchForTheMachine(t *testing.T) {
	s := spec("abd", "", 1)
	s.Rate, s.Clients = 1_000_000, 10_000
	s.SetDuration(20 * 24 * time.Hour)
	require.ErrorContains(t, s.Validate(), "of memory, but this machine has")
	s.MaxOps = 10_000
	require.NoError(t, s.Validate())
	require.ErrorContains(t, s.FitsMemory(1_000_000), "1000000 of them at a time")
}

// Every schedule that is drawn can be read back and run again.
func TestDrawnSchedulesAreInBounds(t *testing.T) {
	testsize.Long(t)
	specs, err := nemesis.Parse("all,link,kill:stop,clock:timer-jump,disk,join,leave,replace")
	require.NoError(t, err)
	for _, nodes := range []int{3, 5, 7} {
		for seed := range uint64(300) {
			s := spec("abd", "", seed)
			s.Nodes, s.N = nodes, nodes-1
			s.Schedule, err = nemesis.Schedule(seed, specs, nodes, s.During)
			require.NoError(t, err)
			require.NotEmpty(t, s.Schedule)
			stored, err := nemesis.Encode(s.Schedule)
			require.NoError(t, err)
			s.Schedule, err = nemesis.Decode(stored)
			require.NoError(t, err, "%s", stored)
			require.NoError(t, s.Validate(), "%s", stored)
		}
	}
}

// A world that cannot do a variant says so before anything is started, and names one that can.
func TestVariantsThatAWorldLacks(t *testing.T) {
	for _, faults := range []string{"link:reset", "kill:stop"} {
		s := spec("abd", faults, 1)
		require.ErrorContains(t, s.Validate(), "use the program or docker world", faults)
	}
	for _, faults := range []string{"link", "link:reset", "link:duplicate", "kill:stop"} {
		s := spec("abd", faults, 1)
		s.World = experiment.Docker
		require.NoError(t, s.Validate(), faults)
	}
	s := spec("abd", "clock:timer-drift", 1)
	s.World = experiment.Docker
	require.ErrorContains(t, s.Validate(), "clock:timer-drift: it cannot be injected in containers")
}

func TestContainersLosePowerByDefault(t *testing.T) {
	s := spec("abd", "power:all,disk", 1)
	require.Contains(t, s.Usual("kill,power"), "power")
	s.World = experiment.Docker
	require.NoError(t, s.Validate())
	require.Equal(t, "kill,power", s.Felt("kill,power"))
	require.Equal(t, "kill,power", s.Usual("kill,power"))
	require.Equal(t, "all", s.Felt("all"))
}

func TestParseClaims(t *testing.T) {
	got, err := experiment.ParseClaims("converges, linearizable,converges")
	require.NoError(t, err)
	require.Equal(t, []checkers.Claim{checkers.Linearizable, checkers.Converges}, got)
	got, err = experiment.ParseClaims("all")
	require.NoError(t, err)
	require.Equal(t, checkers.UsualClaims(), got)
	_, err = experiment.ParseClaims("perfect")
	require.ErrorContains(t, err, "linearizable, no-stale-read")
	_, err = experiment.ParseClaims("")
	require.Error(t, err)
}

// The store may not recover from errors of a disk that has spoiled its files, and only the
// world of programs has such errors.
func TestPromisesAreOfWhatCanBeDrawn(t *testing.T) {
	for world, holds := range map[string]bool{experiment.Sim: true, experiment.Program: false} {
		for _, faults := range []string{"disk", "disk:slow,disk"} {
			s := spec("abd", faults, 1)
			s.World = world
			d, err := s.Deployed()
			require.NoError(t, err)
			require.Equal(t, holds, d.Expect(checkers.Recovers).Holds, "%s in %s", faults, world)
			require.False(t, d.Expect(checkers.Available).Holds)
		}
	}
}

func TestAContainersMemoryLimitsOnlyNewRuns(t *testing.T) {
	s := spec("abd", "none", 1)
	s.SetDuration(time.Second)
	record := executed(t, s).Record()

	actual := workpool.Memory
	defer func() { workpool.Memory = actual }()
	workpool.Memory = func() int64 { return 1 << 10 }
	require.ErrorContains(t, s.Validate(), "GiB of memory")
	_, err := experiment.FromRecord(record, subjects)
	require.NoError(t, err)
}
