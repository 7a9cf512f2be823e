//go:build unix

package gauntlet

import (
	"cmp"
	"context"
	"errors"
	"log"
	"os"
	"os/signal"
	"runtime"
	"sync"
	"syscall"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/dev/suites/gauntlet/store"
)

// A script says what happens to a campaign.
type script struct {
	World   string
	Nemesis string // "": the front end's default
	Except  string // the faults under which linearizability is not promised
	Defect  defect
	Onset   int // the number of healthy runs before the defect
	// Stop happens in a phase of the run with the number StopRun, counted from 0.
	Stop    stop
	StopRun int
	Phase   phase
	// Generated, if it is not nil, replaces the store with defects.
	Generated *variant `json:",omitempty"`
	// RunCost replaces runCost for a generated store.
	RunCost time.Duration `json:",omitzero"`
}

// A defect is a way to misbehave in every request.
type defect string

const (
	healthy    defect = "none"
	staleReads defect = "stale-reads"
	noSync     defect = "no-sync"
	panics     defect = "panic"
	divergence defect = "divergence"
	noAnswers  defect = "no-answers" // to reads and writes
)

var symptomOf = map[defect]store.Symptom{
	staleReads: store.Stale,
	noSync:     store.Unsynced,
	panics:     store.Panic,
	divergence: store.Withheld,
	noAnswers:  store.Hang,
}

type stop string

const (
	deadline  stop = "deadline"
	interrupt stop = "interrupt"
	kill      stop = "kill"
)

// A phase is a point in a run, as a percentage of its duration.
type phase int

const (
	connecting phase = 0
	before     phase = 11
	faults     phase = 50
	recovery   phase = 90
	settling   phase = 100
)

// runCost is how far each run advances the fake clock.
const runCost = 200 * time.Millisecond

// stopNotice is printed when the stop happens.
const stopNotice = "gauntlet: stopping the campaign"

func (s script) simulated() bool { return s.World == "sim" || s.World == "program" }

// fakesTime reports whether the campaign runs in a synctest bubble, which can receive no signal.
func (s script) fakesTime() bool {
	if s.Generated != nil {
		return s.simulated()
	}
	return s.World == "sim" && s.Stop != interrupt
}

func (s script) duration() time.Duration {
	if s.simulated() {
		return 2 * time.Second
	}
	return 5 * time.Second
}

// timeLimit is the value of --for. On the fake clock it is too short to look like a stalled simulation.
func (s script) timeLimit() time.Duration {
	switch {
	case s.fakesTime():
		return 60 * runCost
	case s.Stop == "":
		return 90 * time.Second
	}
	return time.Hour
}

// A director carries out a script, as the clients' calls show the progress of the campaign.
type director struct {
	script
	mu      sync.Mutex
	runs    map[harness.World]runStart
	stopped sync.Once
}

type runStart struct {
	number int
	at     int64 // on the world's clock
}

// position returns the number and the phase of a run, and whether this is its first call.
func (d *director) position(w harness.World) (run int, p phase, first bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	start, known := d.runs[w]
	if !known {
		start = runStart{len(d.runs), w.Now()}
		d.runs[w] = start
	}
	return start.number, phase(100 * (w.Now() - start.at) / int64(d.duration())), !known
}

func (d *director) connecting(w harness.World) {
	run, _, first := d.position(w)
	if first && d.fakesTime() {
		time.Sleep(runCost)
	}
	if d.isDue(run, connecting) {
		d.stop()
	}
}

func (d *director) call(ctx context.Context, w harness.World, node int, m store.Message) (store.Answer, error) {
	run, p, _ := d.position(w)
	current := d.defectAt(run, p)
	m.Symptom = symptomOf[current]

	// A stopped run has no final reads, so a lost write must not be overwritten.
	preservesLoss := current == noSync && d.Phase >= recovery && p >= before
	if preservesLoss && m.Kind == store.Execute && !m.Steps[0].Reads() {
		return nil, harness.Definite(errors.New("the script allows no more writes"))
	}

	reply, err := call(ctx, w, node, m)
	if d.isDue(run, p) && (current != panics || hasCrashed(ctx, w)) {
		d.stop()
	}
	return reply.Answer, err
}

// defectAt delays a panic until the phase of the stop, or else until the recovery.
func (d *director) defectAt(run int, p phase) defect {
	tooEarly := d.Defect == panics && p < cmp.Or(d.Phase, recovery)
	if run < d.Onset || tooEarly {
		return healthy
	}
	return d.Defect
}

func (d *director) isDue(run int, p phase) bool {
	return d.Stop != "" && run >= d.StopRun && p >= d.Phase
}

func hasCrashed(ctx context.Context, w harness.World) bool {
	crashes, _ := w.Crashes(ctx) // The next call asks again.
	return len(crashes) > 0
}

// stop returns when the campaign has been told to stop.
func (d *director) stop() {
	d.stopped.Do(func() {
		log.Print(stopNotice)
		switch d.Stop {
		case deadline:
			if d.fakesTime() { // Otherwise the run must last until the deadline.
				time.Sleep(d.timeLimit())
			}
		case kill:
			syscall.Kill(os.Getpid(), syscall.SIGKILL)
		case interrupt:
			received := make(chan os.Signal, 1)
			signal.Notify(received, os.Interrupt)
			syscall.Kill(os.Getpid(), syscall.SIGINT)
			<-received
			signal.Stop(received)
			runtime.Gosched() // The campaign's handler is runnable now.
		}
	})
}
