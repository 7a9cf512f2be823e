package nemesis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/rangecheck"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// SiteCrash is a kill or a power loss that is aimed at a [harness.Site]. It is armed on its targets for
// its episode, and crashes only the first of them that triggers it. It implements [harness.Triggered].
type SiteCrash struct {
	Targets []int
	// Power, Loss and Files are as in [Power].
	Power bool              `json:",omitempty"`
	Loss  harness.PowerLoss `json:",omitempty"`
	Files harness.Files     `json:",omitempty"`
	// Site, Rare and Lag are as in [harness.SiteTrap].
	Site harness.SitePattern `json:",omitempty"`
	Rare bool                `json:",omitempty"`
	Lag  time.Duration       `json:",omitempty"`
	// Pass, Seed and Corrupt are as in [harness.SiteTrap]. Fault lists cannot set them: a hunt does, to
	// reproduce one state of a disk.
	Pass    uint64        `json:",omitempty"`
	Seed    uint64        `json:",omitempty"`
	Corrupt harness.Files `json:",omitempty"`
	// Again, if not nil, is a second crash. The node is restarted for it at once. Its Targets and Down are ignored.
	Again *SiteCrash `json:",omitempty"`
	// Down is how long the node stays down.
	Down time.Duration

	untriggered
}

// rare is the variant of a crash that prefers rarely passed sites. Beside a different variant it is an option.
const rare = "rare"

const (
	siteTraits = harness.AtSite | harness.Brief
	// defaultLag bounds the lag of a crash at a rare site. Many bugs need a crash between an event and
	// the next periodic commit.
	defaultLag = 300 * time.Millisecond
	longestLag = 10 * time.Second
)

var (
	siteOption  = NewAmount("site=PATTERN", parseSites)
	againOption = NewAmount("again=PATTERN", parseSites)
	lagOption   = Duration("within=LAG", 0, longestLag)
)

func parseSites(pattern string) (harness.SitePattern, error) {
	return harness.SitePattern(pattern), harness.SitePattern(pattern).Validate()
}

// aimsAtSites reports whether the options aim a kill or a power loss at sites.
func (d Draw) aimsAtSites() bool {
	_, named := siteOption.In(d)
	return named || d.Has(rare)
}

// crashesAtSite reports whether the entry is a [SiteCrash].
func (s Spec) crashesAtSite() bool {
	return (builtin(s.Kind) == killKind.Name || builtin(s.Kind) == powerKind.Name) && s.draw().aimsAtSites()
}

func isSiteCrash(f harness.Fault) bool {
	_, ok := f.(*SiteCrash)
	return ok
}

// siteConflicts rejects the options that only a crash at a site has.
func siteConflicts(d Draw) error {
	if _, lags := lagOption.In(d); lags && !d.aimsAtSites() {
		return errors.New("within= is the time after a site: add rare or site=PATTERN")
	}
	return nil
}

// killConflicts is siteConflicts for a kill, which has a downtime only in some variants.
func killConflicts(d Draw) error {
	if _, down := quickDown.In(d); down && slices.Contains(plainKills, d.Variant) && !d.aimsAtSites() {
		return errors.New("a downtime needs a variant: use kill:quick, kill:syncing, kill:sending or kill:rare")
	}
	if _, again := againOption.In(d); again && !d.aimsAtSites() {
		return errors.New("again= follows a kill at a site: add rare or site=PATTERN")
	}
	return siteConflicts(d)
}

// armed returns the nodes on which a fault at sites is armed: all that are free, unless the entry has a target.
func (d Draw) armed() []int {
	if d.Target() != "" || d.chosen != nil {
		return d.Targets("one")
	}
	if d.among != nil {
		d.Free = common(d.Free, d.among)
	}
	return d.Pick(len(d.Free))
}

func drawSiteCrash(d Draw, power bool, loss harness.PowerLoss) harness.Fault {
	c := &SiteCrash{
		Targets: d.armed(), Power: power, Loss: loss, Files: d.files(), Site: siteOption.Or(d, ""), Rare: d.Has(rare),
		Down: drawQuick(d),
	}
	if within, ok := lagOption.In(d); ok && within > 0 {
		c.Lag = d.Between(0, within)
	} else if !ok && c.Rare && d.Rand.IntN(2) == 0 {
		c.Lag = logUniform(d.Rand, time.Millisecond, defaultLag)
	}
	if site, ok := againOption.In(d); ok {
		c.Again = &SiteCrash{Site: site}
	}
	if c.Targets == nil {
		return nil
	}
	return c
}

// logUniform draws a duration such that every doubling between the bounds is about equally likely. It
// avoids functions whose last bit differs between processors.
func logUniform(r *rand.Rand, least, most time.Duration) time.Duration {
	most >>= r.IntN(1 + math.Ilogb(float64(most/least)))
	return Draw{Rand: r}.Between(max(most/2, least), most+1)
}

// Kind implements harness.Fault.
func (c *SiteCrash) Kind() string {
	if c.Power {
		return powerKind.Name
	}
	return killKind.Name
}

// Variant returns Loss if that is set, "rare" if Rare is, and otherwise "".
func (c *SiteCrash) Variant() string {
	if c.Loss == harness.LoseAny && c.Rare {
		return rare
	}
	return string(c.Loss)
}

func (c *SiteCrash) String() string {
	site := "a site"
	if c.Rare {
		site = "a rare site"
	}
	if c.Site != "" {
		site += " matching " + string(c.Site)
	}
	return c.describe(c.Targets, c.Lag, site)
}

// describe returns a text such as "torn: n1 at after-write/data/log + 20 ms".
func (c *SiteCrash) describe(nodes []int, lag time.Duration, site string) string {
	text := nodeList(nodes) + " at " + site
	if c.Pass > 0 {
		text += fmt.Sprintf(" (pass %d)", c.Pass)
	}
	if lag > 0 {
		text += " + " + textfmt.Span(lag)
	}
	if c.Corrupt != "" {
		text += ", with a flipped bit" + inFiles(c.Corrupt)
	}
	if c.Again != nil {
		text += ", then " + c.Again.Kind() + " " + c.Again.describe(nodes, c.Again.Lag, string(c.Again.Site))
	}
	if c.Loss != harness.LoseAny {
		text = string(c.Loss) + inFiles(c.Files) + ": " + text
	}
	return text
}

// Nodes implements harness.Fault.
func (c *SiteCrash) Nodes() []int { return c.Targets }

func (c *SiteCrash) checkWorld(w harness.World) error {
	if _, holds := w.(harness.SiteHolder); holds {
		return cmp.Or(c.checkHoldable(), w.Supports(harness.CanAimAtSites))
	}
	return w.Supports(harness.CanAimAtSites)
}

// Await implements harness.Triggered.
func (c *SiteCrash) Await(
	ctx context.Context, w harness.World, window, margin time.Duration,
) (harness.Fault, time.Duration) {
	counter, ok := w.(harness.SiteCounter)
	if !ok {
		return &missedCrash{SiteCrash: c, why: harness.ErrNoSites}, 0
	}
	before := c.passes(counter)

	var crash *siteCrashed
	err := harness.ErrNoSites
	switch w := w.(type) {
	case harness.SiteWorld:
		crash, err = c.crash(ctx, w, window, margin)
	case harness.SiteHolder:
		crash, err = c.hold(ctx, w, window)
	}
	if err != nil {
		return &missedCrash{SiteCrash: c, why: err, unreached: c.passes(counter) == before}, 0
	}
	return crash, c.Down
}

// passes returns how often the targets have passed a matching site.
func (c *SiteCrash) passes(w harness.SiteCounter) (count uint64) {
	for _, s := range w.Sites() {
		if slices.Contains(c.Targets, s.Node) && c.Site.Match(s.Name) {
			count += s.Count
		}
	}
	return count
}

func (c *SiteCrash) crash(ctx context.Context, w harness.SiteWorld, window, margin time.Duration) (*siteCrashed, error) {
	felt, err := feltBy(ctx, w, c.Targets)
	if err != nil {
		return nil, err
	}
	pass, err := w.CrashAt(ctx, c.trap(c.Targets, window, c.Down+margin))
	if pass == nil && (err == nil || ctx.Err() != nil) {
		return nil, idleError(c.whyMissed(w.Sites()))
	} else if err != nil {
		return nil, err
	}
	status, err := w.Status(ctx, pass.Node)
	kill := Kill{Targets: []int{pass.Node}, before: []uint64{status.Incarnation}}
	if felt != nil {
		kill.felt = felt[slices.Index(c.Targets, pass.Node):][:1]
	}
	return c.crashed(kill, *pass, time.Duration(w.Now()-pass.At)), err
}

// crashed returns the fault that results from a pass.
func (c *SiteCrash) crashed(kill Kill, pass harness.SitePass, lag time.Duration) *siteCrashed {
	crash := &siteCrashed{Fault: &kill, kill: &kill, armed: c, pass: pass, lag: lag}
	if c.Power {
		power := &Power{Kill: kill, Loss: c.Loss, Files: c.Files}
		crash.Fault, crash.kill = power, &power.Kill
	}
	return crash
}

func (c *SiteCrash) trap(nodes []int, patience, lease time.Duration) harness.SiteTrap {
	return harness.SiteTrap{
		Nodes: nodes, Site: c.Site, Rare: c.Rare, Lag: c.Lag, Power: c.Power, Loss: lossIn(c.Loss, c.Files),
		Pass: c.Pass, Seed: c.Seed, Corrupt: c.Corrupt, Patience: patience, Lease: lease,
	}
}

// traits returns the traits of the crash and of the second one.
func (c *SiteCrash) traits() harness.Traits {
	t := SpecOf(c).Traits() | siteTraits
	if c.Corrupt != "" {
		t |= harness.Corrupts
	}
	if c.Again != nil {
		t |= c.Again.traits() &^ harness.ReordersNames // that trait changes the run before the first crash
	}
	return t
}

// idleError is [harness.ErrIdle] with a different text.
type idleError string

func (e idleError) Error() string { return string(e) }
func (idleError) Unwrap() error   { return harness.ErrIdle }

// whyMissed distinguishes a pattern that matches nothing from a window that came at the wrong time.
func (c *SiteCrash) whyMissed(passed []harness.Site) string {
	switch {
	case !slices.ContainsFunc(passed, func(s harness.Site) bool { return c.Site.Match(s.Name) }):
		return "no node has passed such a site in this run so far"
	case c.Loss != harness.LoseAny:
		return "no armed node passed such a site with something that power:" + string(c.Loss) + " removes"
	}
	return "no armed node passed such a site in time"
}

// Validate returns an error if the fields of a stored fault are invalid.
func (c *SiteCrash) Validate() error {
	if !c.Power && c.Loss != harness.LoseAny {
		return errors.New("a kill cannot have a Loss")
	}
	if c.Again != nil && c.Again.Again != nil {
		return errors.New("only the first crash can have Again")
	} else if c.Again != nil && c.Again.Validate() != nil {
		return fmt.Errorf("its second crash: %w", c.Again.Validate())
	}
	return errors.Join(validateLoss(c.Loss), c.Files.Validate(), c.Site.Validate(), c.Corrupt.Validate(),
		rangecheck.Range[time.Duration]{Field: "Lag", Most: longestLag}.Check(c.Lag),
		rangecheck.Range[time.Duration]{Field: "Down", Most: time.Minute}.Check(c.Down))
}

// untriggered has the steps of a [harness.Triggered] itself, which the runner does not call.
type untriggered struct{}

var errUntriggered = errors.New("the fault waits for a trigger: use the fault that its method Await returns")

func (untriggered) Apply(context.Context, harness.World, time.Duration) error { return errUntriggered }
func (untriggered) Heal(context.Context, harness.World) error                 { return nil }

func (untriggered) ProveApplied(context.Context, harness.World) (string, error) {
	return "", errUntriggered
}

func (untriggered) ProveInForce(context.Context, harness.World) (string, error) {
	return "", errUntriggered
}

func (untriggered) ProveHealed(context.Context, harness.World) (string, error) {
	return "no node has crashed", nil
}

// missedCrash is a SiteCrash that crashed no node.
type missedCrash struct {
	*SiteCrash
	why       error
	unreached bool
}

// Unreached returns [harness.PlannedFault.Unreached].
func (m *missedCrash) Unreached() bool { return m.unreached }

func (m *missedCrash) Nodes() []int                                                { return nil }
func (m *missedCrash) Apply(context.Context, harness.World, time.Duration) error   { return nil }
func (m *missedCrash) ProveApplied(context.Context, harness.World) (string, error) { return "", m.why }
func (m *missedCrash) ProveInForce(context.Context, harness.World) (string, error) { return "", m.why }

// siteCrashed is a SiteCrash that a node has triggered. It is verified and healed as a [Kill] or a [Power].
type siteCrashed struct {
	harness.Fault
	kill  *Kill // in Fault
	armed *SiteCrash
	pass  harness.SitePass
	lag   time.Duration

	againUnreached bool
	againSite      string // of the second crash, if there was one
}

// CrashSite returns [harness.PlannedFault.Site].
func (c *siteCrashed) CrashSite() string {
	if c.againSite == "" && c.armed.Lag == 0 {
		return c.pass.Site
	}
	return c.againSite
}

// Unreached returns [harness.PlannedFault.Unreached], which here concerns the site of the second crash.
func (c *siteCrashed) Unreached() bool { return c.againUnreached }

func (c *siteCrashed) Variant() string { return c.armed.Variant() }
func (c *siteCrashed) String() string  { return c.armed.describe(c.Nodes(), c.lag, c.pass.Site) }

func (c *siteCrashed) Apply(ctx context.Context, w harness.World, lease time.Duration) (err error) {
	if holder, ok := w.(harness.SiteHolder); ok {
		return c.applyHeld(ctx, holder, lease)
	}

	if p, ok := c.Fault.(*Power); ok {
		err = p.noteLostFiles(ctx, w)
	}
	if err != nil || c.armed.Again == nil {
		return err
	}
	return c.crashAgain(ctx, w.(harness.SiteWorld), lease)
}

// recoveryPatience is how long a second crash waits for its site.
const recoveryPatience = 10 * time.Second

// crashAgain restarts the node, and crashes it during its recovery.
func (c *siteCrashed) crashAgain(ctx context.Context, w harness.SiteWorld, lease time.Duration) error {
	again := c.armed.Again
	err := w.All(ctx, 2, func(ctx context.Context, i int) error {
		if i == 1 {
			_ = w.Start(ctx, c.pass.Node) // it may end before the start is reported
			return nil
		}
		pass, err := w.CrashAt(ctx, again.trap(c.Nodes(), recoveryPatience, lease))
		c.againUnreached = pass == nil
		if pass != nil {
			c.againSite = pass.Site
		}
		if err == nil && pass == nil {
			return fmt.Errorf("the restarted node did not pass %s", again.Site)
		}
		return err
	})
	if err != nil {
		return err
	}
	status, err := w.Status(ctx, c.pass.Node)
	if c.kill.before[0] = status.Incarnation; again.Power && !c.armed.Power {
		c.kill.felt = nil // a kill would otherwise be blamed for the lost writes
	}
	return err
}

func (c *siteCrashed) DataLoss() *harness.DataLoss {
	if p, ok := c.Fault.(*Power); ok {
		return p.DataLoss()
	}
	return nil
}

func (c *siteCrashed) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	evidence, err := c.Fault.ProveApplied(ctx, w)
	return proved(err, fmt.Sprintf("pass %d of %s; %s", c.pass.Count, c.pass.Site, evidence))
}
