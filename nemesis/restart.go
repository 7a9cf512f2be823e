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

// The variants of a kill that determine when the nodes restart.
const (
	restartNow   = "now"   // as soon as the kill is verified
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

// drawRestart sets the restart of a kill if the entry's variant specifies one.
func (k *Kill) drawRestart(d Draw) *Kill {
	if slices.Contains(restartVariants, d.Variant) {
		k.Restart = d.Variant
	}
	switch k.Restart {
	case restartNow:
		k.down = time.Millisecond // an episode's length must be positive
	case restartQuick:
		k.down = drawQuick(d)
	case restartLoop:
		k.down = time.Millisecond
		// The recovery time is unknown, so the lifetimes span several orders of magnitude.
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

// downOf returns the downtime that was drawn for a fault, or 0 if it lasts for the whole episode.
func downOf(f harness.Fault) time.Duration {
	switch f := f.(type) {
	case *Kill:
		return f.down
	case *Power:
		return f.down
	case *Action, *Upgrade, *Boot:
		return time.Millisecond // an episode's length must be positive
	}
	return 0
}

// stretch extends a late restart to half of the fault phase, unless its entry has a timing. It returns false
// for all but the first such episode, because there is no room for more.
func (p *planned) stretch(phase time.Duration) bool {
	if builtin(p.kind.Name) != killKind.Name || p.variant != restartLate ||
		p.when != (Timing{}) && p.when != (Timing{Times: 1}) {
		return true
	}
	p.at, p.length = min(p.at, phase/2), phase/2
	return p.first
}

// inForce returns how long an episode's fault is active. A kill that ends early still reserves its nodes for
// the planned length, because they need time to start.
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
		// The status is read after the kill, because reading it may take longer than the process should live.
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

// looped returns the suffix of a loop's evidence, which lists the lifetime of each process.
func (k *Kill) looped() (evidence string) {
	for i, ages := range k.lived {
		if ages != nil {
			evidence += fmt.Sprintf("; n%d had %s more, killed after %s",
				k.Targets[i], textfmt.Counted(len(ages), "process", "processes"), strings.Join(ages, ", "))
		}
	}
	return evidence
}

// downtime returns the suffix of a restart's evidence, which gives the measured downtime.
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
