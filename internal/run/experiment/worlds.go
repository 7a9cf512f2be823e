package experiment

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/harness/node"
	"github.com/assay-chaos/assay/harness/sim"
	"github.com/assay-chaos/assay/internal/base/sources"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/domain/label"
	"github.com/assay-chaos/assay/internal/domain/linked"
	"github.com/assay-chaos/assay/subject"
)

// The names of the worlds.
const (
	Sim     = "sim"
	Program = "program"
	Docker  = "docker"
	Local   = "local"
)

// World describes an environment in which a system runs and faults are injected.
type World struct {
	Name  string
	About string // one line of help
	Where string // the world within a sentence, such as "in containers"
	// Simulated means that a seed determines the whole run.
	Simulated bool
	// StateMachines means that nodes are state machines in this process. Their delays can be
	// configured, and inspecting them costs nothing. In other worlds nodes are whole programs.
	StateMachines bool
	// Compiled means that assay builds the nodes and the clients from source, and records their hashes.
	Compiled bool
	// Containers means that the world needs a container engine.
	Containers bool
	// Duration is the default length of a single run.
	Duration time.Duration
	// Campaign has the defaults of a matrix, a hunt, a nightly run and a Go test.
	Campaign CampaignDefaults

	accepts  func(harness.System) bool
	supports func(harness.System, harness.Capability) error
	// upgradable returns the nodes that have the variant [harness.Upgraded], without starting a world.
	upgradable func(system harness.System, nodes int) []int
	start      func(*Run, context.Context, startOptions) (harness.World, error)
}

// CampaignDefaults sizes a series of runs so that it takes a few minutes.
type CampaignDefaults struct {
	Duration, OpTimeout time.Duration
	Clients, Keys       int
	Rate                float64
	Runs                int           // per matrix cell or Go test
	HuntRuns            int           // per hunt
	Nodes               []int         // the cluster sizes of a matrix
	Shrink              time.Duration // how long a Go test shrinks a failure
}

// worlds is the only place that says how the worlds differ. The fastest comes first.
var worlds = []World{{
	Name: Sim, About: "a simulator for stores that are written as state machines", Where: "in the sim world",
	Simulated: true, StateMachines: true, Duration: 30 * time.Second,
	// Few keys and a high rate make operations overlap, and faults outlast the timeout.
	Campaign: CampaignDefaults{Duration: 3 * time.Second, OpTimeout: 200 * time.Millisecond, Clients: 12, Keys: 2, Rate: 1500,
		Runs: 20, HuntRuns: 2000, Nodes: []int{3, 5}, Shrink: 20 * time.Second},
	accepts: implements[sim.System], supports: sim.Supports,
	upgradable: upgradableMachines, start: (*Run).startSim,
}, {
	Name: Program, About: "a simulator for unmodified Go programs; the first build takes minutes", Where: "in the simulator",
	Simulated: true, Compiled: true, Duration: 10 * time.Second,
	// A run costs seconds of CPU time, and servers need a second or two to elect a leader.
	Campaign: CampaignDefaults{Duration: 8 * time.Second, OpTimeout: time.Second, Clients: 12, Keys: 2, Rate: 200,
		Runs: 3, HuntRuns: 150, Nodes: []int{3}, Shrink: 2 * time.Minute},
	accepts: isProgramSystem, supports: programSupports,
	upgradable: upgradableContainers, start: (*Run).startPrograms,
}, {
	Name: Docker, About: "containers, for any store; needs a container engine", Where: "in containers",
	Containers: true, Duration: 30 * time.Second, Campaign: realTimeCampaign,
	accepts: runsAsProcesses, supports: kernelSupports("in containers"),
	upgradable: upgradableContainers, start: (*Run).startProcesses,
}, {
	Name: Local, About: "the same images as local processes, without an engine; needs Linux", Where: "in the local world",
	Duration: 30 * time.Second, Campaign: realTimeCampaign,
	accepts: runsAsProcesses, supports: kernelSupports("in the local world"),
	upgradable: upgradableContainers, start: (*Run).startProcesses,
}}

var realTimeCampaign = CampaignDefaults{Duration: 16 * time.Second, OpTimeout: time.Second, Clients: defaultClients, Keys: 5, Rate: 500,
	Runs: 1, HuntRuns: 15, Nodes: []int{3}}

func implements[T any](system harness.System) bool {
	_, ok := system.(T)
	return ok
}

// isProgramSystem needs no check of the import: a program.System cannot be written without it.
func isProgramSystem(system harness.System) bool {
	return linked.Program != nil && linked.Program.Accepts(system)
}

// processSystem returns a system as the real worlds start it, or nil if they cannot.
func processSystem(system harness.System) node.System {
	if s, ok := system.(node.System); ok {
		return s
	}
	if linked.Program == nil {
		return nil
	}
	return linked.Program.WithImages(system)
}

func runsAsProcesses(system harness.System) bool { return processSystem(system) != nil }

func programSupports(system harness.System, c harness.Capability) error {
	if linked.Program == nil {
		return nil // checkSystem rejects every system
	}
	return linked.Program.Supports(system, c)
}

// processes returns the implementation of a world that is not simulated, or nil if it is not linked.
func (w *World) processes() linked.RealWorld {
	if w.Containers {
		return linked.Docker
	}
	return linked.Local
}

// checkLinked returns an error that names the missing import if the program lacks a real world.
func (w *World) checkLinked() error {
	if w.Simulated || w.processes() != nil {
		return nil
	}
	return fmt.Errorf("this program was built without the %s world: add import _ %q", w.Name,
		sources.Module+"/harness/"+w.Name)
}

// kernelSupports rejects what no real kernel can do. A started world reports what this machine lacks.
func kernelSupports(where string) func(harness.System, harness.Capability) error {
	return func(system harness.System, c harness.Capability) error {
		if adopted, ok := system.(linked.AdoptedSystem); ok {
			if err := adopted.Adopted().Supports(c); err != nil {
				return err
			}
		}
		if c == harness.CanInterruptBoot {
			return harness.ErrNoBootFaults
		}
		if c == harness.CanDelayFailpoints {
			return harness.ErrNoSites
		}
		if c == harness.CanSkewTimers || c == harness.CanChooseMoment {
			return fmt.Errorf("it cannot be injected %s, only in a simulated world: remove it from --nemesis", where)
		}
		return nil
	}
}

// AllWorlds returns every world, the fastest first.
func AllWorlds() []World { return slices.Clone(worlds) }

// WorldNamed describes a world. An unknown name, which [CheckWorld] rejects, gets the defaults of
// the first world.
func WorldNamed(name string) World {
	if i := slices.IndexFunc(worlds, func(w World) bool { return w.Name == name }); i >= 0 {
		return worlds[i]
	}
	w := worlds[0]
	w.Name, w.About, w.Where = name, "", "in the "+name+" world"
	return w
}

// CheckWorld returns an error if no world has the name.
func CheckWorld(name string) error {
	if names := worldsWhere(func(World) bool { return true }); !slices.Contains(names, name) {
		return textfmt.Unknown("world", name, names)
	}
	return nil
}

// AboutWorld describes a world in one line.
func AboutWorld(name string) string { return WorldNamed(name).About }

// Where names a world within a sentence, as in "in containers".
func Where(world string) string { return WorldNamed(world).Where }

// Simulated reports whether a seed determines a run in the world.
func Simulated(world string) bool { return WorldNamed(world).Simulated }

// Worlds returns the worlds in which at least one setting of a subject can run, the fastest first.
func Worlds(of *subject.Subject) []string {
	var systems []harness.System
	for i := range of.Settings {
		systems = append(systems, of.Settings[i].Default().System)
	}
	return worldsWhere(func(w World) bool { return slices.ContainsFunc(systems, w.accepts) })
}

// UsualWorlds selects the default worlds among the available ones: the first simulator, and
// containers if they are wanted.
func UsualWorlds(available []string, containers bool) (selected []string) {
	if i := slices.IndexFunc(available, Simulated); i >= 0 {
		selected = append(selected, available[i])
	}
	return append(selected, worldsWhere(func(w World) bool { return containers && w.Containers && slices.Contains(available, w.Name) })...)
}

func worldsWhere(keep func(World) bool) (names []string) {
	for _, w := range worlds {
		if keep(w) {
			names = append(names, w.Name)
		}
	}
	return names
}

// checkSystem returns an error if the system cannot run in the world.
func (w *World) checkSystem(system harness.System) error {
	if w.accepts(system) {
		return w.checkLinked()
	}
	others := worldsWhere(func(w World) bool { return w.accepts(system) })
	if others == nil {
		return fmt.Errorf("%s (a %T) runs in no world: it must be a sim.System, a program.System or a docker.System", system.Name(), system)
	}
	return fmt.Errorf("%s does not run in %s: use --world %s", system.Name(), label.World(w.Name), others[0])
}
