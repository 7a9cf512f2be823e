package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
	"github.com/assay-chaos/assay/internal/campaign/rerun"
	"github.com/assay-chaos/assay/results"
)

// teller shows progress in a status line that it overwrites. If the output is not a terminal, it prints only
// permanent lines.
type teller struct {
	mu     sync.Mutex
	w      io.Writer
	quiet  bool
	screen func() int // the terminal's width; nil if lines cannot be overwritten
	live   bool       // the status line is visible
	over   bool       // the work was interrupted, so further updates are ignored
	end    func()     // removes the status line permanently
	logged time.Time  // when ongoing last printed a line
	pace
}

// pace tracks progress to estimate the remaining time.
type pace struct {
	text  string
	began time.Time
	done  float64 // from 0 to 1; it never decreases, even if more work appears
	// from and first are the time and the fraction of the first progress report. at is the time of the latest.
	from, at time.Time
	first    float64
}

// redrawn is the interval at which an unchanged status line is redrawn.
const redrawn = time.Second

// logInterval is how often long work reports its progress where lines cannot be overwritten.
const logInterval = 30 * time.Second

// newTeller returns a teller that reports an interruption when ctx ends.
func newTeller(ctx context.Context, w *os.File, quiet bool) *teller {
	t := &teller{w: w, quiet: quiet, pace: pace{began: time.Now()}, end: func() {}}
	if _, terminal := columns(w); quiet || !terminal {
		return t
	}
	t.screen = func() int { width, _ := columns(w); return width }
	untie := context.AfterFunc(ctx, t.stopping)
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		for tick := time.NewTicker(redrawn); ; {
			select {
			case <-tick.C:
				t.draw()
			case <-stop:
				tick.Stop()
				return
			}
		}
	}()
	t.end = sync.OnceFunc(func() {
		untie()
		close(stop)
		<-stopped
		t.mu.Lock()
		defer t.mu.Unlock()
		t.clear()
		t.text = ""
	})
	return t
}

// line prints a permanent line.
func (t *teller) line(format string, args ...any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.quiet {
		t.clear()
		text := fmt.Sprintf(format+"\n", args...)
		if t.screen != nil {
			text = textfmt.Fold(text, t.screen())
		}
		fmt.Fprint(t.w, textfmt.Terminal(text))
	}
}

// beside runs a function that may also print to the terminal.
func (t *teller) beside(print func() error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.clear()
	return print()
}

// update sets the text of the status line.
func (t *teller) update(text string) { t.part(0, text) }

// doing is like update, but also prints if the output is not a terminal.
func (t *teller) doing(text string) {
	if t.screen == nil {
		t.line("%s", text)
		return
	}
	t.update(text)
}

// ongoing is update for long work. A log gets a line once per logInterval, and none for work that
// ends sooner.
func (t *teller) ongoing(now time.Time, text string) {
	if t.screen != nil {
		t.update(text)
		return
	}
	t.mu.Lock()
	due := now.Sub(t.began) >= logInterval && now.Sub(t.logged) >= logInterval
	if due {
		t.logged = now
	}
	t.mu.Unlock()
	if due {
		t.line("%s", text)
	}
}

// stopping reports the interruption while the work shuts down.
func (t *teller) stopping() {
	t.set(func(p *pace) {
		*p = pace{began: time.Now(), text: results.Interrupted + ": cleaning up"}
	})
	t.mu.Lock()
	t.over = true
	t.mu.Unlock()
}

// set changes the status and redraws it.
func (t *teller) set(change func(*pace)) {
	t.mu.Lock()
	if !t.over {
		change(&t.pace)
	}
	t.mu.Unlock()
	t.draw()
}

// part is like update, with the completed fraction.
func (t *teller) part(done float64, text string) {
	t.set(func(p *pace) { p.tell(time.Now(), done, text) })
}

func (t *teller) draw() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.screen != nil && t.text != "" {
		t.clear()
		fmt.Fprint(t.w, textfmt.Printable(t.says(time.Now(), t.screen()-1)))
		t.live = true
	}
}

// clear erases the status line.
func (t *teller) clear() {
	if t.live {
		fmt.Fprint(t.w, clearLine)
		t.live = false
	}
}

func (p *pace) tell(now time.Time, done float64, text string) {
	p.text = text
	if done <= p.done {
		return
	}
	if p.done == 0 {
		p.from, p.first = now, done
	}
	p.done, p.at = min(done, 1), now
}

// says formats the status line for a time and a width.
func (p *pace) says(now time.Time, width int) string {
	s := textfmt.Count(int(now.Sub(p.began).Seconds())) + " s  " + p.text
	if p.done > 0 {
		s = fmt.Sprintf("%3.0f %%  %s", 100*p.done, s)
	}
	if p.done > p.first && p.done < 1 {
		took := p.at.Sub(p.from)
		left := time.Duration(float64(took)*(1-p.done)/(p.done-p.first)) - now.Sub(p.at)
		s = fmt.Sprintf("%3.0f %%  about %s left  %s", 100*p.done, textfmt.Span(max(left, time.Second).Round(time.Second)), p.text)
	}
	return textfmt.Clip(s, width-1)
}

// again shows the progress of the second run, which records the message diagram.
func (t *teller) again(done float64) {
	t.set(func(p *pace) {
		*p = pace{began: p.began, text: fmt.Sprintf("checked; repeating the run for its message diagram, %.0f %%", 100*done)}
	})
}

// snapshot shows the progress of a run.
func (t *teller) snapshot(s harness.Snapshot) {
	if s.Phase == harness.PhaseSettle {
		t.part(1, "waiting for the replicas, then checking the claims")
		return
	}
	text := fmt.Sprintf("%-8s  %s, %s fail, %s info",
		s.Phase, textfmt.Plural(s.Invoked, "operation"), textfmt.Count(s.Fail), textfmt.Count(s.Info))
	if len(s.Unready) > 0 {
		text = fmt.Sprintf("%-8s  %s", s.Phase, rerun.PositionOf(s))
	}
	if len(s.InForce) > 0 {
		text += "; " + strings.Join(s.InForce, " + ")
	}
	t.part(s.Elapsed.Seconds()/s.Total.Seconds(), text)
}
