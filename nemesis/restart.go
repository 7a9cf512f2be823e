package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// The variants of a kill that say when the nodes are started again.
const (
	restartNow   = "now"   // as soon as they are seen to be gone
	restartQuick = "quick" // before requests and failure detectors time out
	restartLate  = "late"  // after half of the fault phase, with much to catch up on
	restartLoop  = "loop"  // at once, only to be killed again while they recover
)

var restartVariants = []string{restartNow, restartQuick, restartLate, restartLoop}

const (
	mostLives   = 20
	longestLife = 10 * time.Second
)

var (
	quickDown = Duration("DOWN", time.Millisecond, time.Minute)
	loopTimes = Count("TIMES", 1, mostLives)
	loopLife  = Duration("LIFE", time.Millisecond, longestLife)
)

// drawRestart makes a kill one of those variants, if one is asked for.
func (k *Kill) drawRestart(d Draw) *Kill {
	if slices.Contains(restartVariants, d.Variant) {
		k.Restart = d.Variant
	}
	switch k.Restart {
	case restartNow:
		k.down = time.Millisecond // an episode has a length
	case restartQuick:
		k.down = drawQuick(d)
	case restartLoop:
		k.down = time.Millisecond
		// How long recovery takes is not known, so lives are of several orders of magnitude.
		for range loopTimes.Or(d, 2+d.Rand.IntN(3)) {
			most := loopLife.Or(d, 200*time.Millisecond) >> d.Rand.IntN(7)
			k.Lives = append(k.Lives, d.Between(most/2, most))
		}
	}
	return k
}

func drawQuick(d Draw) time.Duration {
	return quickDown.Or(d, d.Between(20*time.Millisecond, 200*time.Millisecond))
}

// downOf returns after how long a fault was drawn to restart its nodes; 0: when its episode ends.
func downOf(f harness.Fault) time.Duration {
	switch f := f.(type) {
	case *Kill:
		return f.down
	case *Power:
		return f.down
	case *Action, *Upgrade, *Boot:
		return time.Millisecond // an episode has a length
	}
	return 0
}

// stretch gives a late restart its half of the fault phase, unless its entry says when. It
// reports false for all such episodes but the first, which leaves them no room.
func (p *planned) stretch(phase time.Duration) bool {
	if builtin(p.kind.Name) != killKind.Name || p.variant != restartLate ||
		p.when != (Timing{}) && p.when != (Timing{Times: 1}) {
		return true
	}
	p.at, p.length = min(p.at, phase/2), phase/2
	return p.first
}

// inForce is how long an episode lasts. A kill that is over sooner than planned keeps its nodes
// for all of that time: they need it to start.
func (p *planned) inForce() time.Duration {
	if down := downOf(p.fault); down > 0 {
		return min(down, p.length)
	}
	return p.length
}

// loop starts a target that was killed, and kills it again, once for each of its lives.
func (k *Kill) loop(ctx context.Context, w harness.World, i int, lease time.Duration) error {
	n := k.Targets[i]
	for _, life := range k.Lives {
		if err := w.Start(ctx, n); err != nil {
			return err
		}
		began := w.Now()
		if err := w.Sleep(ctx, life); err != nil {
			return err
		}
		k.lived[i] = append(k.lived[i], textfmt.Span(time.Duration(w.Now()-began)))
		if err := w.Kill(ctx, n, lease); err != nil {
			return err
		}
		// Only now: to look at a process may take longer than it is to live.
		switch s, err := w.Status(ctx, n); {
		case err != nil:
			return err
		case s.Up || s.Incarnation == k.before[i]:
			return errors.New("no new process was killed")
		default:
			k.before[i] = s.Incarnation
		}
	}
	return nil
}

// looped ends the evidence of a loop with how old each process became.
func (k *Kill) looped() (evidence string) {
	for i, ages := range k.lived {
		if ages != nil {
			evidence += fmt.Sprintf("; n%d had %s more, killed after %s", k.Targets[i], textfmt.Counted(len(ages), "process", "processes"), strings.Join(ages, ", "))
		}
	}
	return evidence
}

// downtime ends the evidence of a restart with how long it has really taken.
func (k *Kill) downtime() string {
	if k.Restart == "" {
		return ""
	}
	return ", " + textfmt.Span(time.Duration(k.back-k.gone)) + " after the kill"
}

func (k *Kill) validateRestart() error {
	switch {
	case k.Restart != "" && !slices.Contains(restartVariants, k.Restart):
		return textfmt.Unknown("restart", k.Restart, restartVariants)
	case k.Restart != "" && k.Grace > 0:
		return errors.New("a kill cannot have both Grace and Restart")
	case (k.Restart == restartLoop) != (len(k.Lives) > 0), len(k.Lives) > mostLives:
		return fmt.Errorf("a kill loop needs 1 to %d Lives, and other kills must have none", mostLives)
	}
	for _, life := range k.Lives {
		if err := (rangecheck.Range[time.Duration]{Field: "Lives", Most: longestLife}).Check(life); err != nil {
			return err
		}
	}
	return nil
}
