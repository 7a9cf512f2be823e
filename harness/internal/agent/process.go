package agent

import "github.com/assay-chaos/assay/harness"

// RoleProcess stops the nodes' processes, or limits their resources. It sits in the process
// namespace of the engine's machine.
const RoleProcess = "process"

// Cgroups is where that agent finds the control groups of the engine's machine.
const Cgroups = "/cgroup"

// Its operations. All take ProcessArgs.
const (
	OpStop     = "sigstop"   // → nil, when no thread runs
	OpContinue = "sigcont"   // → nil
	OpTryLimit = "try-limit" // → nil, if the resource can be limited
	OpLimit    = "limit"     // → nil
	OpPressure = "pressure"  // → harness.Pressure
	OpLift     = "lift"      // → harness.Pressure, as it was last
)

// ProcessArgs names a node by its main process, as the engine's machine numbers it.
type ProcessArgs struct {
	PID   int           `json:"pid"`
	Limit harness.Limit `json:"limit"`
}
