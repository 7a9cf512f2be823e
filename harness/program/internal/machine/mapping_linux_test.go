package machine

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/program/internal/build"
)

// startStoring runs a program that maps a file, stores to two pages after 100 ms, and makes a call.
func startStoring(t *testing.T, m *Machine, size, call string) {
	x := load(t, build.Program{Package: "./testdata/probe"})
	require.NoError(t, m.Start(x, Program{Args: []string{"probe", "store", size, call}}))
}

func TestWhichStoresSurvive(t *testing.T) {
	const both, neither = `"one" "two"`, `"" ""`
	power := func(m *Machine) { m.PowerOff(harness.LoseUnsynced) }
	for _, size := range []string{"16384", "134217728"} { // without and with a tracker
		for _, x := range []struct {
			call  string
			after time.Duration
			fault func(*Machine)
			found string
		}{
			{"none", 200 * time.Millisecond, (*Machine).Kill, both},
			{"exit", 200 * time.Millisecond, (*Machine).Kill, both},
			{"none", 200 * time.Millisecond, power, neither},
			{"none", 4 * time.Second, power, neither},
			{"none", 7 * time.Second, power, both},
			{"async", 200 * time.Millisecond, power, neither},
			{"munmap", 200 * time.Millisecond, power, neither},
			{"msync", 200 * time.Millisecond, power, both},
			{"fsync", 200 * time.Millisecond, power, both},
			{"range", 200 * time.Millisecond, power, `"" "two"`},
		} {
			c, clock := newCluster(t, 1, 1)
			m := c.Machine(0)
			startStoring(t, m, size, x.call)
			clock.run(x.after)
			x.fault(m)
			startStoring(t, m, size, "none")
			clock.run(x.after + 50*time.Millisecond)
			require.Regexp(t, `(?s)found "" "".*found `+x.found, string(m.Log()), "%s bytes, %s, %v", size, x.call, x.after)
		}
	}
}

func TestFailedMsyncIsReportedAndNotDurable(t *testing.T) {
	c, clock := newCluster(t, 1, 1)
	m := c.Machine(0)
	startStoring(t, m, "16384", "msync")
	clock.run(90 * time.Millisecond)
	var fault harness.Disk
	fault.Fails[harness.DiskSync] = true
	m.SetDisk(fault)
	clock.run(10 * time.Second)
	m.SetDisk(harness.Disk{})
	m.LosePower()
	startStoring(t, m, "16384", "none")
	clock.run(11 * time.Second)
	require.Regexp(t, `(?s)result: input/output error.*found "" ""`, string(m.Log()))
}

func TestSnapshotShowsStoresWithoutCollectingThem(t *testing.T) {
	c, clock := newCluster(t, 1, 1)
	m := c.Machine(0)
	startStoring(t, m, "16384", "none")
	clock.run(200 * time.Millisecond)
	before := c.Trail().Hash()
	written, durable := m.Files(clock.Now())
	mapped := func(files []File) File {
		return files[slices.IndexFunc(files, func(f File) bool { return f.Path == "/mapped" })]
	}
	require.Equal(t, "one", string(mapped(written).Data[0][:3]))
	require.EqualValues(t, 6, mapped(written).Unsynced)
	require.Empty(t, bytes.Trim(mapped(durable).Data[0], "\x00"))
	require.Zero(t, m.disk.root.entries["mapped"].unsynced.Len())
	require.Equal(t, before, c.Trail().Hash())
	require.True(t, m.Exposed(harness.LoseUnsynced))
}

func TestMappingThatDoesNotFitFailsTheSimulation(t *testing.T) {
	c, clock := newCluster(t, 1, 1)
	var failure error
	c.cfg.Fail = func(err error) { failure = err }
	startStoring(t, c.Machine(0), "2147483648", "none")
	clock.run(time.Second)
	require.ErrorContains(t, failure, "node0: cannot map 2048 MiB of /mapped")
	require.ErrorContains(t, failure, "--world local")
	require.Empty(t, c.Machine(0).Log(), "the program gets no error")
}
