package nemesis

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Delay makes single goroutines sleep at the failpoints of a program, while the others keep running.
//
// Source: BUGGIFY, in Zhou et al., FoundationDB, SIGMOD 2021.
type Delay struct {
	Targets []int
	// Site selects failpoints that delay every pass. If it is empty, a quarter of all failpoints each
	// delay a quarter of their passes.
	Site harness.SitePattern `json:",omitempty"`
	// For is the length of each sleep. If it is 0, each failpoint has its own, from 1 ms to 1 s.
	For time.Duration `json:",omitempty"`
	// Choice seeds these choices.
	Choice uint64

	sites   map[string]*delayedSite
	lastEnd int64 // the latest end of any sleep so far
}

// delayedSite is the state of a Delay at one failpoint.
type delayedSite struct {
	rand    *rand.Rand
	longest time.Duration // 0: it is disabled
	sleeps  int
}

// atFailpoints is the variant of a pause that is a [Delay].
const atFailpoints = "failpoint"

const (
	// A failpoint is enabled, and an enabled one delays a pass, with a chance of 1 in buggifyOdds each.
	buggifyOdds  = 4
	longestSleep = 10 * time.Second
	// mostNamedSites is how many failpoints the evidence names.
	mostNamedSites = 8
)

var sleepOption = Duration("SLEEP", time.Millisecond, longestSleep)

func delayConflicts(d Draw) error { return validateFailpoints(siteOption.Or(d, "")) }

func validateFailpoints(p harness.SitePattern) error {
	if !p.MayMatch(harness.Failpoint) {
		return fmt.Errorf("the pattern %q matches no failpoint: use site=%s/NAME", p, harness.Failpoint)
	}
	return p.Validate()
}

func drawDelay(d Draw) harness.Fault {
	if t := d.armed(); t != nil {
		choice := d.Rand.Uint64() >> 11 // JSON readers keep 53 bits
		return &Delay{Targets: t, Site: siteOption.Or(d, ""), For: sleepOption.Or(d, 0), Choice: choice}
	}
	return nil
}

// Kind implements harness.Fault.
func (d *Delay) Kind() string { return pauseKind.Name }

// Variant returns "failpoint".
func (d *Delay) Variant() string { return atFailpoints }

func (d *Delay) String() string {
	text := atFailpoints + ": " + nodeList(d.Targets)
	if d.Site != "" {
		text += " at " + string(d.Site)
	}
	if d.For > 0 {
		text += " for " + textfmt.Span(d.For)
	}
	return text
}

// Nodes implements harness.Fault.
func (d *Delay) Nodes() []int { return d.Targets }

// Apply implements harness.Fault.
func (d *Delay) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	d.sites, d.lastEnd = map[string]*delayedSite{}, 0
	return d.set(ctx, w, harness.SiteDelay{Choose: func(site string) time.Duration {
		sleep := d.choose(site)
		d.lastEnd = max(d.lastEnd, w.Now()+int64(sleep))
		return sleep
	}}, lease)
}

func (d *Delay) set(ctx context.Context, w harness.World, delay harness.SiteDelay, lease time.Duration) error {
	world, ok := w.(harness.SiteWorld)
	if !ok {
		return harness.ErrNoSites
	}
	return each(ctx, w, d.Targets, func(ctx context.Context, _, n int) error {
		return world.SetDelay(ctx, n, delay, lease)
	})
}

// choose returns the sleep of one pass. Each failpoint has its own random stream, so that the choice of
// failpoints does not depend on the order in which they are passed.
func (d *Delay) choose(name string) time.Duration {
	s := d.sites[name]
	if s == nil {
		hash := fnv.New64a()
		hash.Write([]byte(name))
		s = &delayedSite{rand: rand.New(rand.NewPCG(d.Choice, hash.Sum64()))}
		if d.Site.Match(name) && (d.Site != "" || s.rand.IntN(buggifyOdds) == 0) {
			s.longest = logUniform(s.rand, 2*time.Millisecond, time.Second)
		}
		d.sites[name] = s
	}
	if s.longest == 0 || d.Site == "" && s.rand.IntN(buggifyOdds) != 0 {
		return 0
	}
	if s.sleeps++; d.For > 0 {
		return d.For
	}
	return Draw{Rand: s.rand}.Between(s.longest/2, s.longest)
}

// ProveApplied cannot observe anything yet: the nodes may pass no failpoint for a while.
func (d *Delay) ProveApplied(context.Context, harness.World) (string, error) {
	return "the failpoints of " + nodeList(d.Targets) + " are armed", nil
}

// ProveInForce verifies that goroutines have slept, and names the failpoints.
func (d *Delay) ProveInForce(context.Context, harness.World) (string, error) {
	var slept []string
	for _, name := range slices.Sorted(maps.Keys(d.sites)) {
		if n := d.sites[name].sleeps; n > 0 {
			slept = append(slept, fmt.Sprintf("%d at %s", n, strings.TrimPrefix(name, string(harness.Failpoint)+"/")))
		}
	}
	if more := len(slept) - mostNamedSites; more > 0 {
		slept = append(slept[:mostNamedSites], "and others at "+textfmt.Plural(more, "failpoint"))
	}
	if slept == nil && d.Site != "" && len(d.sites) > 0 {
		return "", idleError(fmt.Sprintf("no failpoint that matches %s delayed the nodes; they passed %s",
			d.Site, textfmt.Clip(textfmt.List(slices.Sorted(maps.Keys(d.sites))), 300)))
	}
	if slept == nil {
		return "", idleError("the nodes passed " + textfmt.Plural(len(d.sites), "failpoint") +
			", and none delayed them")
	}
	return "sleeps: " + strings.Join(slept, ", "), nil
}

// Heal disarms the failpoints, and waits until the last sleep has ended.
func (d *Delay) Heal(ctx context.Context, w harness.World) error {
	if err := d.set(ctx, w, harness.SiteDelay{}, 0); err != nil {
		return err
	}
	return w.Sleep(ctx, time.Duration(max(0, d.lastEnd-w.Now())))
}

// ProveHealed verifies that no sleep lasts.
func (d *Delay) ProveHealed(_ context.Context, w harness.World) (string, error) {
	if d.lastEnd > w.Now() {
		return "", errors.New("a goroutine still sleeps at a failpoint")
	}
	return "no goroutine sleeps at a failpoint", nil
}

// Validate returns an error if the fields of a stored fault are invalid.
func (d *Delay) Validate() error {
	return errors.Join(validateFailpoints(d.Site),
		rangecheck.Range[time.Duration]{Field: "For", Most: longestSleep}.Check(d.For))
}
