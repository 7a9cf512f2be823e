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

// teller tells people how far long work is, in one line of a terminal that is written over.
// Elsewhere it only prints the lines that stay.
type teller struct {
	mu     sync.Mutex
	w      io.Writer
	quiet  bool
	screen func() int // columns of the terminal; nil where nothing can be written over
	live   bool       // a line stands there to be written over
	over   bool       // the work was interrupted, and nothing else is told of it any more
	end    func()     // leaves the cursor at the start of an empty line; nothing is live after it
	logged time.Time  // when ongoing last printed a line
	pace
}

// pace is how far the work is, and what that says of the time it takes.
type pace struct {
	text  string
	began time.Time
	done  float64 // of 1; it never shrinks, also where more work turns up
	// from is when the first part was done that is told, and first how much that was; at is
	// when done was told.
	from, at time.Time
	first    float64
}

// redrawn is how often the line is written again while there is no news.
const redrawn = time.Second

// logInterval is how often long work reports its progress where lines cannot be overwritten.
const logInterval = 30 * time.Second

// newTeller also tells when ctx is done, which is the end of the work.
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

// line prints a line that stays.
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

// beside does something that may print elsewhere on the terminal.
func (t *teller) beside(print func() error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.clear()
	return print()
}

// update tells what is being done.
func (t *teller) update(text string) { t.part(0, text) }

// doing is update for what people have to know elsewhere than on a terminal too.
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

// stopping tells that the work was interrupted, as long as it takes to end it.
func (t *teller) stopping() {
	t.set(func(p *pace) {
		*p = pace{began: time.Now(), text: results.Interrupted + ": cleaning up"}
	})
	t.mu.Lock()
	t.over = true
	t.mu.Unlock()
}

// set changes what is told, and tells it.
func (t *teller) set(change func(*pace)) {
	t.mu.Lock()
	if !t.over {
		change(&t.pace)
	}
	t.mu.Unlock()
	t.draw()
}

// part tells how much of the work is done, of 1, too.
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

// clear removes the line that is there to be replaced.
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

// says is the line at a time, in so many characters.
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

// again tells how much, of 1, is done of the second run that a diagram is made of.
func (t *teller) again(done float64) {
	t.set(func(p *pace) {
		*p = pace{began: p.began, text: fmt.Sprintf("checked; repeating the run for its message diagram, %.0f %%", 100*done)}
	})
}

// snapshot tells how a run goes.
func (t *teller) snapshot(s harness.Snapshot) {
	if s.Phase == harness.PhaseSettle {
		t.part(1, "waiting for the replicas, then checking the claims")
		return
	}
	text := fmt.Sprintf("%-8s  %s, %s fail, %s info", s.Phase, textfmt.Plural(s.Invoked, "operation"), textfmt.Count(s.Fail), textfmt.Count(s.Info))
	if len(s.Unready) > 0 {
		text = fmt.Sprintf("%-8s  %s", s.Phase, rerun.PositionOf(s))
	}
	if len(s.InForce) > 0 {
		text += "; " + strings.Join(s.InForce, " + ")
	}
	t.part(s.Elapsed.Seconds()/s.Total.Seconds(), text)
}
