package harness

import (
	"slices"

	"github.com/assay-chaos/assay/harness/gen"
	"github.com/assay-chaos/assay/harness/history"
	"github.com/assay-chaos/assay/internal/domain/uptime"
)

// run orders the phases of a run. Its parts own all other state.
type run struct {
	*env
	roster     *roster
	bursts     *bursts
	leaders    *leaders
	progress   *progress
	sampler    *sampler
	invariants *invariantMonitor
	inspected  *inspectionLog
	versions   *versionLog
	logs       *logScanner
	files      *fileMonitor
	overloads  *overloadMonitor
	faults     *injector
	quiet      *quiet
	timetable  *timetable
	stepper    *stepper
	startup    *startup
	stopping   *stopping
	recovery   *recovery
	clients    *clients
	load       *load
	director   *director
	failFast   *failFast
	settler    *settler
	removals   *removalProber
	manifest   *manifest

	result *Result
}

// newRun connects the parts of a run. Each refers only to parts that are created before it.
func newRun(t Test, w World, o Options, roles []Role) *run {
	env := newEnv(t, w, o)
	roster := newRoster(w.Nodes(), roles)
	episodes := new(episodeList)
	for _, e := range t.Faults {
		episodes.add(e, min(e.For, t.During-e.At))
	}
	activity := new(faultActivity)
	epochs := make(epochs, w.Nodes()+w.Spares())
	delay := newPlanDelay()
	bursts := &bursts{factor: t.Burst}

	// The observers.
	replicas := &replicaReader{env: env, roster: roster}
	crashes := &crashLog{env: env, roster: roster}
	ready := &readiness{env: env, roster: roster, activity: activity, crashes: crashes}
	leaders := &leaders{env: env, roster: roster}
	progress := &progress{env: env, ready: ready}
	sampler := &sampler{env: env, roster: roster, replicas: replicas}
	invariants := &invariantMonitor{env: env, roster: roster}
	inspected := &inspectionLog{env: env, roster: roster, replicas: replicas}
	versions := &versionLog{env: env, roster: roster}
	logs := &logScanner{env: env}
	files := &fileMonitor{env: env, episodes: episodes}
	overloads := &overloadMonitor{env: env}

	// The faults.
	outage := &outage{env: env, roster: roster, epochs: epochs, crashes: crashes, ready: ready}
	targets := &targeter{env: env, roster: roster, episodes: episodes, leaders: leaders}
	faults := &injector{
		env: env, roster: roster, episodes: episodes, activity: activity, epochs: epochs, replicas: replicas,
		ready: ready, leaders: leaders, inspected: inspected, outage: outage, targets: targets, crashes: crashes,
	}
	quiet := &quiet{env: env, roster: roster, delay: delay, bursts: bursts, replicas: replicas}
	timetable := &timetable{
		env: env, episodes: episodes, delay: delay, bursts: bursts, ready: ready, leaders: leaders, faults: faults,
		quiet: quiet,
	}
	traffic := &traffic{roster: roster, enabled: t.stepped()}
	stepper := &stepper{timetable: timetable, roster: roster, traffic: traffic}
	startup := &startup{env: env, roster: roster, episodes: episodes, ready: ready}

	// The clients and the load.
	places := roster.assign(t.Clients)
	var script *ScriptRecord
	var scriptNodes []int
	if t.Script != nil {
		script = new(ScriptRecord)
		for node := range w.Nodes() + w.Spares() {
			scriptNodes = append(scriptNodes, node)
		}
	}
	stopping := &stopping{
		env: env, episodes: episodes, delay: delay, crashes: crashes, ready: ready, progress: progress,
		invariants: invariants, outage: outage, quiet: quiet,
		rejections: &rejections{env: env, episodes: episodes, wasServed: map[requestKind]bool{}},
	}
	recovery := &recovery{
		env: env, roster: roster, delay: delay, bursts: bursts, ready: ready, patience: t.Recovery,
		activity: activity, services: uptime.NewTracker(int64(t.RecoverWithin)),
	}
	routes := &leaderRoutes{roster: roster, epochs: epochs, guesses: map[bool]int{}, detours: map[int]detour{}}
	conns := &connector{env: env, epochs: epochs, routes: routes}
	clients := &clients{
		env: env, roster: roster, leaders: leaders, sampler: sampler, quiet: quiet, stopping: stopping,
		recovery: recovery, conns: conns,
	}
	clients.addSlots(slices.Concat(places, scriptNodes), t.ScriptClients)
	load := &load{
		env: env, roster: roster, bursts: bursts, progress: progress, sampler: sampler, quiet: quiet,
		timetable: timetable, stopping: stopping, recovery: recovery, clients: clients, activity: activity,
		gen: t.Workload.Generator, idle: gen.NewSet(t.Clients), places: places, traffic: traffic,
	}
	director := &director{
		env: env, roster: roster, episodes: episodes, targets: targets, faults: faults, stopping: stopping,
		clients: clients, load: load, record: script,
	}

	// The final states and the result.
	result := &Result{Settled: -1}
	reader := &finalReader{env: env, roster: roster, crashes: crashes, progress: progress, conns: conns}
	failFast := &failFast{env: env, stopping: stopping, reader: reader, due: history.Never}
	settler := &settler{
		env: env, roster: roster, replicas: replicas, crashes: crashes, progress: progress, sampler: sampler,
		conns: conns, reader: reader, failFast: failFast,
		result: result,
	}
	removals := &removalProber{env: env, reader: reader}
	manifest := &manifest{
		env: env, roster: roster, episodes: episodes, delay: delay, replicas: replicas, crashes: crashes,
		ready: ready, leaders: leaders, invariants: invariants, versions: versions, logs: logs, files: files,
		overloads: overloads, outage: outage, quiet: quiet, stopping: stopping, clients: clients, failFast: failFast,
		script: script, director: director, stepper: stepper, large: &load.large, removals: removals,
	}
	return &run{
		env: env, roster: roster, bursts: bursts, leaders: leaders, progress: progress, sampler: sampler,
		invariants: invariants, inspected: inspected, versions: versions, logs: logs, files: files,
		overloads: overloads, faults: faults, quiet: quiet, timetable: timetable, startup: startup,
		stopping: stopping, recovery: recovery, clients: clients, load: load, failFast: failFast, settler: settler,
		manifest: manifest, director: director, stepper: stepper, removals: removals,
		result: result,
	}
}
