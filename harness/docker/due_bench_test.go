//go:build chaos

package docker_test

import (
	"context"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/docker"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/nemesis"
	"github.com/assay-chaos/assay/store/sut"
	"github.com/assay-chaos/assay/workloads"
)

// timedPartition notes when the kernel has confirmed its cut, on the world's clock.
type timedPartition struct {
	*partition
	inForce int64
}

type partition = nemesis.Partition // as a field's name, Partition would hide the method

func (p *timedPartition) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	return p.partition.Apply(ctx, timedCuts{w, &p.inForce}, lease)
}

type timedCuts struct {
	harness.World
	done *int64
}

func (w timedCuts) Cut(ctx context.Context, id string, links []harness.Link, lease time.Duration) error {
	defer func() { *w.done = w.Now() }()
	return w.World.Cut(ctx, id, links, lease)
}

// BenchmarkPartitionDue measures the time from when a schedule wants a partition until it is in
// force, in runs of the reference store on five nodes under load.
func BenchmarkPartitionDue(b *testing.B) {
	var late []time.Duration
	for b.Loop() {
		late = append(late, partitionsLate(b)...)
	}
	slices.Sort(late)
	b.ReportMetric(1000*late[len(late)/2].Seconds(), "p50-ms")
	b.ReportMetric(1000*late[len(late)-1].Seconds(), "max-ms")
}

func partitionsLate(b *testing.B) (late []time.Duration) {
	const partitions, period = 20, time.Second
	profile, err := sut.ProfileByName("abd")
	require.NoError(b, err)
	system := sut.New(profile.For(5))
	w, err := docker.Start(b.Context(), docker.Config{System: system, Nodes: 5})
	require.NoError(b, err)
	defer func() { require.NoError(b, w.Close(context.Background())) }()

	test := harness.Test{
		Name: b.Name(), System: system, Clients: 10, OpTimeout: period, During: partitions * period,
		Workload: workloads.Register(workloads.RegisterOptions{Keys: 5, Rate: 200}),
	}
	for i := range partitions {
		p := &timedPartition{partition: nemesis.NewPartition(strconv.Itoa(i), "majority", []int{0, 1, 2, 3, 4})}
		test.Faults = append(test.Faults, harness.Episode{At: time.Duration(i)*period + period/2, For: period / 4, Fault: p})
	}
	res, err := harness.Run(b.Context(), test, w, harness.Options{})
	require.NoError(b, err)
	phase := res.History.Phases[0]
	require.Equal(b, history.PhaseFaults, phase.Name)
	for i, e := range test.Faults {
		require.True(b, res.History.Faults[i].Effect.OK, res.History.Faults[i].Effect.Evidence)
		late = append(late, time.Duration(e.Fault.(*timedPartition).inForce-res.Start-phase.Start)-e.At)
	}
	return late
}
