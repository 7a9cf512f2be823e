package harness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/assay-chaos/assay/internal/base/textfmt"
)

// A ZoneWorld is a [World] that supports [Test.Zones].
type ZoneWorld interface {
	WideArea() WideArea
}

// A WideArea is the network between zones. Its delays are not faults: they have no lease, faults add to them,
// and probes bypass them.
type WideArea interface {
	// SetDelays delays every later message on the given links, until the world is closed. It is called at most once.
	SetDelays(ctx context.Context, delays map[Link]time.Duration) error
	// LongestDelay returns the longest of those delays, or 0.
	LongestDelay() time.Duration
	// Transits returns the measurements of the delayed links.
	Transits(ctx context.Context) (map[Link]Transit, error)
}

// Transit is how long the system's own messages took on a link between zones. A simulated world times the whole
// link, including faults. A real world times only the part that delays packets between zones.
type Transit struct {
	Messages uint64        `json:"messages"`
	Shortest time.Duration `json:"shortest_ns"`
	Total    time.Duration `json:"total_ns"`
	// Bypassed counts the further messages that arrived without being delayed or timed.
	Bypassed uint64 `json:"bypassed,omitempty"`
}

// Add merges other measurements into t.
func (t *Transit) Add(other Transit) {
	if other.Messages > 0 && (t.Messages == 0 || other.Shortest < t.Shortest) {
		t.Shortest = other.Shortest
	}
	t.Messages += other.Messages
	t.Total += other.Total
	t.Bypassed += other.Bypassed
}

// ZoneRecord is the zones of a run, and the evidence for their delays.
type ZoneRecord struct {
	Zones Zones `json:"zones"`
	// Links has every link between two zones.
	Links []ZoneLink `json:"links,omitempty"`
	// Unmeasured is why the measurements could not be read, or "".
	Unmeasured string `json:"unmeasured,omitempty"`
}

// ZoneLink is a link between two zones, with its planned delay and its measurements.
type ZoneLink struct {
	Link  Link          `json:"link"`
	Delay time.Duration `json:"delay_ns"`
	Transit
}

// Verify returns an error unless some messages passed between the zones, and all of them were delayed. It
// returns nil for a nil record.
func (r *ZoneRecord) Verify() error {
	if r == nil || len(r.Links) == 0 {
		return nil
	}
	if r.Unmeasured != "" {
		return errors.New(r.Unmeasured)
	}
	var messages uint64
	for _, l := range r.Links {
		switch {
		case l.Bypassed > 0:
			return fmt.Errorf("%s on %s bypassed it", textfmt.Plural(int(l.Bypassed), "message"), l.Link)
		case l.Messages > 0 && l.Shortest < l.Delay:
			return fmt.Errorf("a message on %s took %v, less than %v", l.Link, l.Shortest, l.Delay)
		}
		messages += l.Messages
	}
	if messages == 0 {
		return errors.New("no message passed from one zone to another: " +
			"if clients contact the replicas themselves, place them with clients=ZONE")
	}
	return nil
}

// zoneDelays are the delays that a run has set in its world.
type zoneDelays struct {
	zones   Zones
	network WideArea
}

// setZoneDelays returns nil if there are no zones.
func setZoneDelays(ctx context.Context, w World, zones Zones) (*zoneDelays, error) {
	if len(zones) == 0 {
		return nil, nil
	}
	if err := zones.validate(w.Nodes() + w.Spares()); err != nil {
		return nil, err
	}
	world, ok := w.(ZoneWorld)
	if !ok {
		return nil, fmt.Errorf("the %s world has no zones: it must implement harness.ZoneWorld", w.Name())
	}
	d := &zoneDelays{zones: zones, network: world.WideArea()}
	if err := d.network.SetDelays(ctx, zones.Delays()); err != nil {
		return nil, fmt.Errorf("the %s world cannot delay messages between zones: %w", w.Name(), err)
	}
	return d, nil
}

// measure reads the measurements within a time limit, even if the run was interrupted.
func (d *zoneDelays) measure(ctx context.Context, limit time.Duration) *ZoneRecord {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), limit)
	defer cancel()
	record := &ZoneRecord{Zones: d.zones}
	transits, err := d.network.Transits(ctx)
	if err != nil {
		record.Unmeasured = errorText(err)
	}
	delays := d.zones.Delays()
	byEnds := func(a, b Link) int { return cmp.Or(a.From-b.From, a.To-b.To) }
	for _, l := range slices.SortedFunc(maps.Keys(delays), byEnds) {
		record.Links = append(record.Links, ZoneLink{Link: l, Delay: delays[l], Transit: transits[l]})
	}
	return record
}
