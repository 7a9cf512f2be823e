package workloads_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/gen/gentest"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/workloads"
)

const slowWrite = 200 * time.Millisecond

// playFiveKeys plays a workload with six clients. The write of every 250th value is slow.
func playFiveKeys(t *testing.T, name string, cold bool) []gentest.Event {
	t.Helper()
	w, err := workloads.ByName(name)
	require.NoError(t, err)
	load := workloads.RegisterOptions{Keys: 5, Rate: 500, OpsPerKey: 1_000_000} // the same key stays hot
	made := w.Make(workloads.Options{RegisterOptions: load, ColdKeys: cold})
	outcome := func(op gen.Op) (time.Duration, history.Outcome) {
		if op.F != history.Read && max(op.Arg, op.Arg2)%250 == 0 {
			return slowWrite, history.OK
		}
		return 3 * time.Millisecond, history.OK
	}
	events, err := gentest.Play(made.Workload.Generator, gentest.Config{Workers: 6, Outcome: outcome})
	require.NoError(t, err)
	return events
}

// overlaps counts, by key, the writes that begin while the previous one is in flight.
func overlaps(events []gentest.Event) (byKey map[int32]int, total int) {
	byKey = map[int32]int{}
	busyUntil := map[int32]time.Duration{}
	for _, e := range events {
		if e.F == history.Read {
			continue
		}
		if e.Call < busyUntil[e.Key] {
			byKey[e.Key]++
			total++
		}
		busyUntil[e.Key] = e.Return
	}
	return byKey, total
}

func TestColdKeysMoveContentionToOneKey(t *testing.T) {
	for _, name := range []string{"register", "cas-register"} {
		_, even := overlaps(playFiveKeys(t, name, false))
		byKey, total := overlaps(playFiveKeys(t, name, true))
		require.Len(t, byKey, 1, name)
		require.InEpsilon(t, even, total, 0.2, name)
	}
}

func TestSlowWritesAreReadBack(t *testing.T) {
	for _, name := range []string{"register", "cas-register"} {
		events, slow := playFiveKeys(t, name, true), 0
		for _, write := range events[:len(events)-500] {
			if write.Return-write.Call != slowWrite {
				continue
			}
			slow++
			for other := 1; other < 6; other++ {
				next := events[slices.IndexFunc(events, func(e gentest.Event) bool {
					return e.Worker == (write.Worker+other)%6 && e.Call >= write.Return
				})]
				require.Equal(t, history.Read, next.F, name)
				require.Equal(t, write.Key, next.Key, name)
			}
		}
		require.Greater(t, slow, 10, name)
	}
}
