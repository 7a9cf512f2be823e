package linked

import (
	"context"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/program/instrument"
	"github.com/assay-chaos/assay/internal/domain/crashpoint"
	"github.com/assay-chaos/assay/internal/domain/filelog"
)

// ProgramWorld is the program world. Package program documents the functions of the same names.
type ProgramWorld interface {
	// Accepts reports whether a system is a program.System. Build, Start, Clients and Invariants require one.
	Accepts(harness.System) bool
	// WithImages adapts a program.System to the real worlds. It returns nil for any other system, and for one whose
	// clients work only in the program world.
	WithImages(harness.System) node.System
	Supports(harness.System, harness.Capability) error
	Build(context.Context, ProgramConfig) (Programs, error)
	Start(context.Context, ProgramConfig) (harness.World, error)
	// Bench is like Start, but starts no node.
	Bench(context.Context, ProgramConfig) (crashpoint.Bench, error)
	Clients(harness.System) harness.System
	Invariants(harness.System, []harness.Invariant) []harness.Invariant
	// Parted returns the number of the first host call in which two results of Start differ.
	Parted(a, b harness.World) (call int, parted bool)
	SourceOf(file string) (source string, ok bool)
}

// ProgramConfig describes a cluster of simulated programs; program.Config documents the fields.
type ProgramConfig struct {
	Cluster
	Args, Env  []string
	BootFaults []harness.BootInterruption
	Preempt    bool
	Cached     Programs
	Building   func(doing string)
	Logs       *harness.LogWatch
	Record     *instrument.Record
	Trace      *instrument.Trace
	Cover      *instrument.Cover
	Calls      *instrument.Calls
	Snapshots  []*instrument.Snapshot
	// ShuttingDown replaces [harness.ShuttingDown], unless it is 0.
	ShuttingDown time.Duration
	// CrashPoints, if not nil, receives the states that crashes could leave.
	CrashPoints *crashpoint.Recording
	// Files, if not nil, receives the nodes' file operations.
	Files *filelog.Log
}

// Programs has the hashes of the nodes' programs and of the client program.
type Programs struct{ Nodes, Clients string }
