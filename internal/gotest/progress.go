package gotest

import (
	"fmt"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/planner"
	"github.com/assay-chaos/assay/internal/domain/label"
)

// The silence after which a test prints its activity. It grows with the age of the test, to keep a long log short.
const shortestSilence, longestSilence = 5 * time.Second, 30 * time.Second

// progress prints what a slow test is doing. It is safe for concurrent use.
type progress struct {
	out   io.Writer
	began time.Time

	mu       sync.Mutex
	timer    *time.Timer // nil after stop
	activity string
	runs     int // that have started
}

// showProgress prints only under go test -v. Otherwise the lines would appear after the end, in a failure report.
func showProgress(t *testing.T) *progress {
	if !testing.Verbose() {
		return newProgress(io.Discard)
	}
	return newProgress(t.Output())
}

func newProgress(out io.Writer) *progress {
	p := &progress{out: out, began: time.Now(), activity: "preparing the test"}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.timer = time.AfterFunc(shortestSilence, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.write(p.activity)
	})
	return p
}

// set names the current activity.
func (p *progress) set(format string, args ...any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.activity = fmt.Sprintf(format, args...)
}

// startRun makes a run the current activity.
func (p *progress) startRun(run *planner.Run) {
	name := fmt.Sprintf("random faults with seed %d", run.Spec.Seed)
	if run.Entry != nil {
		name = run.Entry.Name
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.runs++
	p.activity = fmt.Sprintf("run %d, in %s: %s", p.runs, label.World(run.Spec.World), name)
}

// print prints a line at once.
func (p *progress) print(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.write(text)
}

// write prints a line, and begins the next silence. The caller holds mu.
func (p *progress) write(text string) {
	if p.timer == nil {
		return
	}
	age := time.Since(p.began)
	fmt.Fprintf(p.out, "assay: [%v] %s\n", age.Round(time.Second), textfmt.Terminal(text))
	p.timer.Reset(min(max(age/4, shortestSilence), longestSilence))
}

// stop ends the output, which must not outlive the test.
func (p *progress) stop() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.timer.Stop()
	p.timer = nil
}
