package experiment_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/subject"
)

// typeCounter counts its clients' calls by data type.
type typeCounter struct {
	sim.System
	calls map[harness.DataType]int
	world harness.World
}

func (c typeCounter) Open(_ context.Context, w harness.World, _ int) (harness.Client, error) {
	c.world = w
	return c, nil
}

func (typeCounter) Close() error { return nil }

func (c typeCounter) Invoke(ctx context.Context, _ string, _ *history.Op) error {
	c.calls[harness.DataTypeOf(ctx)]++
	return c.world.Sleep(ctx, time.Millisecond)
}

func (c typeCounter) InvokeAll(ctx context.Context, key string, op *history.Op) (history.List, error) {
	return nil, c.Invoke(ctx, key, op)
}

func TestOperationsAndFinalReadsCarryTheirDataType(t *testing.T) {
	for name, want := range map[string]harness.DataType{
		"register": harness.TypeRegister, "counter": harness.TypeCounter, "set": harness.TypeSet,
		"append": harness.TypeList, "priority-queue": harness.TypePriorityQueue,
	} {
		system := typeCounter{System: sut.New(sut.Profiles()[0]), calls: map[harness.DataType]int{}}
		s, names := spec("only", "", 1), []string{name}
		s.Workload = name
		s.Subject = &subject.Subject{Name: "types", Workloads: names,
			Settings: []subject.Setting{{Name: "only", Native: names, System: system}}}
		out := execute1(t, s)
		require.Len(t, system.calls, 1, name)
		require.Greater(t, system.calls[want], len(out.Run.History.Ops), name)
	}
}
