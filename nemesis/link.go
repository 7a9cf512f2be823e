package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/assay-chaos/assay/harness"
	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// Link impairs links, between nodes or between clients and nodes, without cutting them.
type Link struct {
	Links []harness.Link
	harness.Impairment

	set int64 // when the links were last impaired or healed
}

// The variants are the effects.
const (
	linkDelay     = string(harness.LinkDelay)
	linkLoss      = string(harness.LinkLoss)
	linkReset     = string(harness.LinkReset)
	linkDuplicate = string(harness.LinkDuplicate)
	linkReorder   = string(harness.LinkReorder)
	linkCorrupt   = string(harness.LinkCorrupt)
	linkRate      = string(harness.LinkRate)
	linkHold      = string(harness.LinkHold)
)

var linkKind = Kind{
	Name: "link",
	Doc:  "make links slow or unreliable",
	Variants: []string{
		linkDelay, linkLoss, linkReset, linkDuplicate, linkReorder, linkCorrupt, linkRate, linkHold,
	},
	// Over TCP, these have no effect or act as a loss or a delay.
	OnlyNamed:    []string{linkDuplicate, linkReorder, linkCorrupt, linkRate, linkHold},
	Options:      linkOptions,
	conflicts:    linkConflicts,
	Needs:        harness.CanImpair,
	VariantNeeds: map[string]harness.Capability{linkReset: harness.CanReset, linkDuplicate: harness.CanDuplicate},
	Traits:       harness.ImpairsLinks,
	VariantTraits: map[string]harness.Traits{
		linkRate: harness.ImpairsLinks | harness.NotHunted, linkHold: harness.ImpairsLinks | harness.NotHunted,
	},
	On:   Network,
	Draw: drawLink,
	New:  func() harness.Fault { return &Link{} },
}

// Kind implements harness.Fault.
func (l *Link) Kind() string { return linkKind.Name }

// Variant returns the effect, such as "delay" or "loss".
func (l *Link) Variant() string { return string(l.Effect) }

func (l *Link) String() string {
	var b strings.Builder
	b.WriteString(l.Variant())
	if l.Share < 1 {
		fmt.Fprintf(&b, " %.3g %%", 100*l.Share)
	}
	if l.Delay > 0 {
		b.WriteString(" +" + textfmt.Span(l.Delay))
	}
	if l.Jitter > 0 {
		b.WriteString(" to " + textfmt.Span(l.Delay+l.Jitter))
	}
	if l.Rate > 0 {
		fmt.Fprintf(&b, " %s kbit/s", textfmt.Count(int(l.Rate/1000)))
	}
	b.WriteByte(':')
	for _, k := range l.Links {
		fmt.Fprintf(&b, " %s", k)
	}
	return b.String()
}

// Nodes implements harness.Fault.
func (l *Link) Nodes() []int { return ends(l.Links) }

// Impaired implements harness.Impairing.
func (l *Link) Impaired() []harness.Link { return l.Links }

// Apply implements harness.Fault.
func (l *Link) Apply(ctx context.Context, w harness.World, lease time.Duration) error {
	return l.setAll(ctx, w, l.Impairment, lease)
}

// ProveApplied checks the system's first messages on the links, if there are any yet.
func (l *Link) ProveApplied(ctx context.Context, w harness.World) (string, error) {
	t, err := l.await(ctx, w, l.Impairment, feltWatch)
	return proved(err, t.String())
}

// ProveInForce checks all messages so far, and requires that some were impaired.
func (l *Link) ProveInForce(ctx context.Context, w harness.World) (string, error) {
	t, err := l.await(ctx, w, l.Impairment, feltPatience)
	if err == nil && t.met == 0 {
		err = fmt.Errorf("%s: it did not notice", t)
		if routesClients(w) { // its replicas may also exchange no messages
			err = fmt.Errorf("%s: %w", t, harness.ErrIdle)
		}
	}
	return proved(err, t.String())
}

// Heal implements harness.Fault.
func (l *Link) Heal(ctx context.Context, w harness.World) error {
	return l.setAll(ctx, w, harness.Impairment{}, 0)
}

// ProveHealed verifies that no message has been impaired since the fault was healed.
func (l *Link) ProveHealed(ctx context.Context, w harness.World) (string, error) {
	t, err := l.await(ctx, w, harness.Impairment{}, feltWatch)
	t.healed = true
	return proved(err, t.String())
}

func (l *Link) setAll(ctx context.Context, w harness.World, i harness.Impairment, lease time.Duration) (err error) {
	for _, k := range l.Links {
		err = errors.Join(err, w.SetLink(ctx, k, i, lease))
	}
	l.set = w.Now()
	return err
}

// await waits until a message shows the wanted impairment. It returns an error if any message contradicts it.
func (l *Link) await(
	ctx context.Context, w harness.World, want harness.Impairment, patience time.Duration,
) (t tally, err error) {
	if want.Delay <= longestAwaited {
		patience += want.Delay + want.Jitter
	}
	err = watch(ctx, w, patience+zoneDelay(w), func() (bool, error) {
		t = tally{whose: whose(l)}
		for _, k := range l.Links {
			c, err := w.Carried(ctx, k)
			if err == nil {
				err = l.fits(c, want, w.Now())
			}
			if err != nil {
				return false, fmt.Errorf("%s: %w", k, err)
			}
			t.add(c)
		}
		return t.met > 0, nil
	})
	return t, err
}

// fits returns an error unless a link has applied the wanted impairment throughout.
func (l *Link) fits(c harness.Carried, want harness.Impairment, now int64) error {
	lasted := time.Duration(now - c.Since)
	loses := want.Effect == harness.LinkLoss || want.Effect == harness.LinkCorrupt
	switch {
	case c.Impairment != want || c.Since > l.set:
		return errors.New("the link did not keep the requested impairment throughout")
	case want == harness.Impairment{} && c.Lost+c.Copies+c.Resets > 0:
		return fmt.Errorf("%s own messages are still impaired", whose(l))
	case want.Effect == harness.LinkDelay && tooMany(c.Arrived-c.Late, c.Sent, 1-want.Share):
		return fmt.Errorf("%d of %s own %d messages were not late", c.Arrived-c.Late, whose(l), c.Sent)
	case loses && tooMany(c.Arrived, c.Sent, 1-want.Share):
		return fmt.Errorf("%d of %s own %d messages have arrived", c.Arrived, whose(l), c.Sent)
	case loses && tooMany(c.Lost, c.Sent, want.Share):
		return fmt.Errorf("%d of %s own %d messages were lost, more than the requested share", c.Lost, whose(l), c.Sent)
	case want.Effect == harness.LinkRate && 8*float64(c.Bytes) > rateSlack*float64(want.Rate)*lasted.Seconds():
		return fmt.Errorf("%d bytes have arrived in %s, more than the rate allows", c.Bytes, textfmt.Span(lasted))
	case c.Bypassed > 0:
		return fmt.Errorf("%d of %s own %d messages have bypassed %s", c.Bypassed, whose(l), c.Sent, c.Mechanism)
	}
	return nil
}

// rateSlack allows for the difference between a remote engine's clock and the run's.
const rateSlack = 1.01

// tooMany reports whether k of n is more than a chance of p explains. By Hoeffding's inequality
// it is wrong less often than once in e²⁰ times.
func tooMany(k, n uint64, p float64) bool {
	return p == 0 && k > 0 || float64(k) > p*float64(n)+math.Sqrt(10*float64(n))
}

// tally sums up links that have the same impairment.
type tally struct {
	whose, mechanism string
	sent, arrived    uint64
	overflow         uint64 // messages dropped by a rate limit
	transit          time.Duration
	met              uint64 // messages that show the impairment
	how              string // what happened to those messages
	healed           bool
}

func (t *tally) add(c harness.Carried) {
	met, how := c.Arrived, "arrived unharmed"
	switch c.Effect {
	case harness.LinkDelay:
		met, how = c.Late, "arrived late"
		if c.Delay > longestAwaited {
			met, how = c.Sent-c.Arrived+c.Late, "were held back"
		}
	case harness.LinkLoss:
		met, how = c.Lost, "got lost"
	case harness.LinkReset:
		met, how = c.Resets, "ended in a reset that a node saw"
	case harness.LinkDuplicate:
		met, how = c.Copies, "arrived twice"
	case harness.LinkReorder:
		met, how = c.Overtaken, "arrived late and out of order"
	case harness.LinkCorrupt:
		met, how = c.Rejected, "failed the receiver's checksum"
	case harness.LinkHold:
		met, how = c.Late, "were held and then released"
	case harness.LinkRate:
		met, how = c.Late, "were held up"
		t.overflow += c.Lost
	}
	t.mechanism = c.Mechanism
	t.sent += c.Sent
	t.arrived += c.Arrived
	t.transit += c.Transit
	t.met += met
	t.how = how
}

func (t tally) String() string {
	if t.sent == 0 {
		return "the links are as they were set, and the system has sent nothing over them since"
	}
	text := fmt.Sprintf("of %s own messages on these links %d of %d %s", t.whose, t.met, t.sent, t.how)
	if t.healed && t.met < t.sent { // the others are in flight, or have no receiver
		text = fmt.Sprintf("of %s own %d messages on these links none was affected, and %d %s so far",
			t.whose, t.sent, t.met, t.how)
	}
	if t.overflow > 0 {
		text += fmt.Sprintf(", and %d found the queue full", t.overflow)
	}
	if t.transit > 0 { // not every world times a healthy link
		text += fmt.Sprintf("; the way took %s on average", textfmt.Span(t.transit/time.Duration(t.arrived)))
	}
	if t.mechanism != "" {
		text += " (by " + t.mechanism + ")"
	}
	return text
}

// Validate returns an error if the fields of a stored fault are invalid.
func (l *Link) Validate() error {
	if len(l.Links) == 0 || slices.ContainsFunc(l.Links, func(k harness.Link) bool { return k.From == k.To }) {
		return errors.New("a link fault needs Links, each between two different nodes")
	}
	for _, k := range l.Links {
		if err := l.ValidateOn(k); err != nil {
			return err
		}
	}
	return nil
}
