package experiment

import (
	"fmt"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/workpool"
	"github.com/assay-chaos/assay/nemesis"
)

// MaxNodes is the size of the largest cluster.
const MaxNodes = 64

// Workers is the valid range for the number of concurrent runs.
var Workers = rangecheck.Range[int]{Flag: "jobs", Most: 1024, Or: "0: one per processor"}

// checkRanges returns an error if a number of a flag or of the schedule is out of range. It reports the first flag in
// alphabetical order, so --n precedes the --nodes that may derive from it.
func (s *Spec) checkRanges() error {
	var first string
	var outside error
	for _, p := range s.parameters() {
		if p.check == nil || (outside != nil && first < p.flag) {
			continue
		}
		if err := p.check(p.flag); err != nil {
			first, outside = p.flag, err
		}
	}

	connections := rangecheck.Range[int]{Field: "connection_limit", Most: 10_000}
	warmUp := rangecheck.Range[time.Duration]{Field: "warm_up_ns", Most: time.Minute}
	return rangecheck.First(outside, connections.Check(s.ConnectionLimit), warmUp.Check(s.WarmUp), s.boundSchedule())
}

// boundSchedule rejects a schedule with faults that are outside the fault phase, out of order, or on nodes that
// do not exist.
func (s *Spec) boundSchedule() error {
	if s.scripted() { // its steps replace the schedule
		return s.boundScript()
	}
	nodes := s.Nodes + nemesis.Spares(s.Nodes, s.Schedule)
	if nodes > MaxNodes {
		return fmt.Errorf("the schedule uses node %d, but a cluster has at most %d nodes", nodes-1, MaxNodes)
	}
	last := time.Duration(0)
	for i, e := range s.Schedule {
		if err := s.boundEpisode(e, last, nodes); err != nil {
			return fmt.Errorf("episode %d of the schedule: %w", i, err)
		}
		last = e.At
	}
	return nil
}

func (s *Spec) boundScript() error {
	at := rangecheck.Range[time.Duration]{Field: "at_ns", Most: rangecheck.Longest}
	for i, step := range s.Script {
		if err := at.Check(step.At); err != nil {
			return fmt.Errorf("step %d of the script: %w", i, err)
		}
	}
	return nil
}

func (s *Spec) boundEpisode(e harness.Episode, last time.Duration, nodes int) error {
	at := rangecheck.Range[time.Duration]{Field: "at_ns", Least: last, Most: s.During}
	length := rangecheck.Range[time.Duration]{Field: "for_ns", Least: 1, Most: s.During - e.At}
	if err := rangecheck.First(at.Check(e.At), length.Check(e.For)); err != nil {
		return err
	}
	var struck []int
	for _, f := range e.Candidates() {
		struck = append(struck, harness.Reach(f)...)
	}
	for _, n := range struck {
		if n < 0 || n >= nodes {
			return fmt.Errorf("%s targets node %d, but the nodes are 0 to %d", e.Fault.Kind(), n, nodes-1)
		}
	}
	return nil
}

// The memory use of a run, measured with the default GODEBUG; see Memory.
const (
	bytesPerOp     = 400 // recorded, indexed and checked
	bytesPerRecord = 400 // of one key at one node
	bytesPerClient = 64 << 10
	// opsPerClient is the maximum rate of one client per second. The fastest operations take half a millisecond.
	opsPerClient = 2000
)

// Memory estimates how many bytes the run needs.
func (s *Spec) Memory() float64 {
	return float64(s.Clients)*bytesPerClient + float64(s.Keys)*float64(s.Nodes)*bytesPerRecord + s.mostOps()*bytesPerOp
}

// meanRate estimates the operations per second, including bursts. It is 0 if they are unlimited.
func (s *Spec) meanRate() float64 {
	if s.Burst <= 1 {
		return s.Rate
	}
	const typicalBursts = 20 // the schedule is drawn later, and changes when a run is shrunk
	share := min(1, typicalBursts*harness.BurstLength.Seconds()/s.Duration().Seconds())
	return s.Rate * (1 + share*float64(s.Burst-1))
}

// mostOps returns an upper bound on the operations of a run.
func (s *Spec) mostOps() float64 {
	rate := s.meanRate()
	if most := float64(s.Clients) * opsPerClient; rate == 0 || rate > most {
		rate = most
	}
	ops := rate * s.Duration().Seconds()
	if s.MaxOps > 0 {
		ops = min(ops, float64(s.MaxOps))
	}
	return ops
}

// FitsMemory returns an error if this many concurrent runs would exhaust the memory of the machine or the container.
func (s *Spec) FitsMemory(runs int) error {
	need := s.Memory() * float64(runs)
	have := float64(workpool.Memory())
	if s.stored || s.Rate == 0 { // Checking a run, or one without a rate, may need far less than the estimate.
		have = float64(rangecheck.Memory())
	}
	if need <= have {
		return nil
	}
	const gib = 1 << 30
	at := ""
	if runs > 1 {
		at = fmt.Sprintf(", %d of them at a time", runs)
	}
	return fmt.Errorf("up to %.0f operations on %d keys%s need about %.1f GiB of memory, but this machine has %.1f: "+
		"use a shorter --duration, a lower --rate, fewer --keys, or --max-ops",
		s.mostOps(), s.Keys, at, need/gib, have/gib)
}
